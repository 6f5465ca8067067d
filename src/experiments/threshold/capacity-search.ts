import type { Experiment, ExperimentProgress } from "../experiment.ts";
import type { LoadSearchPlan } from "../load-search.ts";
import type { SweepJob, SweepRow, SweepSource } from "../sweep/sweep.ts";
import { conditionSettings, isSatisfied, parseSearchCondition, type Condition } from "./condition.ts";
import { rangeValue } from "./range.ts";

/** Bounds on the load that a system sustains without faults, in requests per second. */
export interface Capacity {
  /** Lower bound: a load that the system sustained according to its measured goodput, or 0 if no such load is known. */
  readonly low: number;
  /** The lowest load at which a fault-free run was overloaded or shed requests, or Infinity if none did. */
  readonly high: number;
}

export const UNKNOWN_CAPACITY: Capacity = { low: 0, high: Infinity };

const LOADS_PER_ROUND = 4;
const MAX_ROUNDS = 6;
/** The search ends when a passing and a failing load are this close, relative to the failing one. */
const RESOLUTION = 0.05;

/**
 * Estimates the highest request rate that the system sustains without faults, using one run per rate. It starts at the
 * rate `from` and goes up to twice the highest rate in `plan.vary`.
 *
 * A short run can look healthy under slight overload: it may be offered 1,000 requests per second and serve only 980.
 * So the lower bound on the capacity is based on the rate served, not the rate offered.
 */
export class CapacitySearch implements Experiment {
  /** The scenario that the jobs run: without faults, and with the metrics that the search needs. */
  readonly source: SweepSource;
  readonly #plan: LoadSearchPlan;
  readonly #from: number;
  readonly #condition: Condition;
  #low = UNKNOWN_CAPACITY.low;
  #high = UNKNOWN_CAPACITY.high;
  /** The highest load at which a run passed. */
  #highestPassingLoad: number;
  /** The availability at the lowest load. */
  #baseline: number | undefined;
  /** The request rates, per second, of the jobs that the last call to `next` returned. */
  #loads: number[] = [];
  #rounds = 0;
  #runs = 0;

  constructor(source: SweepSource, plan: LoadSearchPlan, from: number) {
    this.#plan = plan;
    this.#from = from;
    this.#highestPassingLoad = from;
    this.#condition = parseSearchCondition(`recovered from ${plan.untilUs / 2e6}s`);
    const metrics = ["metrics", JSON.stringify([this.#condition.text, "goodput", "availability"])] as const;
    const settings = conditionSettings(this.#condition).filter(([path]) => path !== "metrics");
    this.source = {
      ...source,
      set: [...source.set, ...(plan.faultFreeSettings ?? []), ...settings, metrics],
    };
  }

  get progress(): ExperimentProgress {
    return { runs: this.#runs, expected: MAX_ROUNDS * LOADS_PER_ROUND + 1 };
  }

  next(): SweepJob[] {
    if (this.#isFinished()) return [];
    const [parameter, range] = this.#plan.vary;
    const step = (Math.min(this.#high, 2 * range.high) - this.#highestPassingLoad) / LOADS_PER_ROUND;
    this.#loads = Array.from({ length: LOADS_PER_ROUND }, (_, index) =>
      Number((this.#highestPassingLoad + (index + 1) * step).toPrecision(3)),
    );
    if (this.#rounds++ === 0 && this.#from > 0) this.#loads.unshift(Number(this.#from.toPrecision(3)));
    return this.#loads.map((load, index) => ({
      index,
      seed: "1",
      set: [[parameter, rangeValue(range, load)]],
    }));
  }

  take(rows: readonly SweepRow[]): void {
    this.#runs += rows.length;
    for (const [index, row] of rows.entries()) {
      const load = this.#loads[index]!;
      this.#baseline ??= row.metrics["availability"] ?? 0;
      const hasFailed =
        isSatisfied(this.#condition, row) === false || isShedding(row, "availability", this.#baseline);
      // Ignore a failure at the starting rate (`#from`), because an earlier search already showed that the system can
      // handle that rate. A failure at a higher rate is an upper bound on the capacity.
      if (load > this.#from * 1.01 && hasFailed) {
        this.#high = load;
        return;
      }
      this.#highestPassingLoad = load;
      this.#low = Math.max(this.#low, sustainedLoad(load, row));
    }
  }

  result(): Capacity {
    return { low: Math.min(this.#low, this.#high), high: this.#high };
  }

  #isFinished(): boolean {
    // Skip the capacity search if the scenario generates random faults. Capacity is measured without faults, and random
    // ones cannot be turned off.
    if (this.#plan.faultFreeSettings === undefined) return true;
    if (this.#rounds > 0 && this.#high === Infinity) return true;
    return this.#rounds === MAX_ROUNDS || this.#highestPassingLoad >= (1 - RESOLUTION) * this.#high;
  }
}

/**
 * Returns whether the system is shedding load. Such a system is stable, so the recovery check alone would pass it.
 *
 * It counts as shedding if its availability is below `baseline`, the availability at the lowest load, by more than
 * three standard errors and by more than `RESOLUTION`.
 *
 * @param availability - The text of the availability metric.
 */
export function isShedding(
  { metrics, coverage }: Pick<SweepRow, "metrics" | "coverage">,
  availability: string,
  baseline: number,
): boolean {
  const completed = coverage?.[availability]?.covered ?? 0;
  return baseline - (metrics[availability] ?? 0) > Math.max(RESOLUTION, 3 / Math.sqrt(completed));
}

/**
 * Returns a conservative estimate of the request rate that a run sustained. It subtracts two terms from the offered
 * rate, `load`:
 *
 * - the rate of failed or unfinished requests across all clients
 * - a safety margin, because the number of unfinished requests varies randomly between runs
 */
export function sustainedLoad(
  load: number,
  { metrics, coverage, exceededLimit }: Pick<SweepRow, "metrics" | "coverage" | "exceededLimit">,
): number {
  const goodput = metrics["goodput"] ?? 0;
  const counts = coverage?.["availability"];
  if (goodput === 0 || counts === undefined || exceededLimit !== undefined) return 0;
  const succeeded = counts.covered * (metrics["availability"] ?? 0);
  // Add three standard errors to the number of requests that did not succeed, to allow for random variation. With n
  // requests, random arrivals and exponential service times each contribute a variance of n, so the standard error is
  // √(2n).
  const shortfall = counts.requests - succeeded + 3 * Math.sqrt(2 * counts.requests);
  return load - (shortfall * goodput) / succeeded;
}
