import {
  conditionSettings,
  isSatisfied,
  rangeValue,
  parseSearchCondition,
  type LoadSearchPlan,
  type SweepJob,
  type SweepRow,
  type SweepSource,
} from "../../../experiments/index.ts";

/** Bounds on the load that a system sustains without faults, in requests per second. */
export interface Capacity {
  /** Lower bound: a load that the system sustained according to its measured goodput, or 0 if no such load is known. */
  readonly low: number;
  /** The lowest load at which a run failed, or Infinity if none did. */
  readonly high: number;
}

export const UNKNOWN_CAPACITY: Capacity = { low: 0, high: Infinity };

const LOADS_PER_ROUND = 4;
const MAX_ROUNDS = 6;
/** The search ends when a passing and a failing load are this close, relative to the failing one. */
const RESOLUTION = 0.05;

/**
 * Estimates the capacity with one fault-free run per load, searching from `from` up to twice the top of the search
 * range. A short run can pass under slight overload, so the lower bound comes from the measured goodput, not from the
 * load that passed.
 */
export async function findCapacity(
  source: SweepSource,
  { vary: [parameter, range], unharmed, untilUs }: LoadSearchPlan,
  from: number,
  run: (source: SweepSource, jobs: readonly SweepJob[]) => Promise<readonly SweepRow[]>,
): Promise<Capacity> {
  if (unharmed === undefined) return UNKNOWN_CAPACITY;
  const condition = parseSearchCondition(`recovered from ${untilUs / 2e6}s`);
  const metrics = ["metrics", JSON.stringify([condition.text, "goodput", "availability"])] as const;
  const settings = conditionSettings(condition).filter(([path]) => path !== "metrics");
  const faultFree = { ...source, set: [...source.set, ...unharmed, ...settings, metrics] };
  let { low, high } = UNKNOWN_CAPACITY;
  let passed = from;
  let baseline: number | undefined;
  for (let round = 0; round < MAX_ROUNDS && passed < (1 - RESOLUTION) * high; round++) {
    const step = (Math.min(high, 2 * range.high) - passed) / LOADS_PER_ROUND;
    const loads = Array.from({ length: LOADS_PER_ROUND }, (_, index) =>
      Number((passed + (index + 1) * step).toPrecision(3)),
    );
    if (round === 0 && from > 0) loads.unshift(Number(from.toPrecision(3)));
    const rows = await run(
      faultFree,
      loads.map((load, index) => ({ index, seed: "1", set: [[parameter, rangeValue(range, load)]] })),
    );
    for (const [index, row] of rows.entries()) {
      const load = loads[index]!;
      baseline ??= row.metrics["availability"] ?? 0;
      const hasFailed = isSatisfied(condition, row) === false || isShedding(row, baseline);
      // The search for the recovery threshold has already classified the load `from`. The run at that load is used only
      // to measure goodput and never counts as a failure.
      if (load > from * 1.01 && hasFailed) {
        high = load;
        break;
      }
      passed = load;
      low = Math.max(low, sustainedLoad(load, row));
    }
    if (high === Infinity) break;
  }
  return { low: Math.min(low, high), high };
}

/**
 * Returns whether the system is shedding load. Such a system is stable, so the recovery check alone would pass it.
 *
 * Availability must be below `baseline`, the availability at the lowest load. The drop must exceed both three standard
 * errors and `RESOLUTION`.
 */
function isShedding({ metrics, coverage }: SweepRow, baseline: number): boolean {
  const completed = coverage?.["availability"]?.covered ?? 0;
  return baseline - (metrics["availability"] ?? 0) > Math.max(RESOLUTION, 3 / Math.sqrt(completed));
}

/**
 * Returns a conservative estimate of the load that a run sustained. It subtracts two terms from `load`:
 *
 * - the rate of failed or unfinished requests across all clients
 * - a margin of three standard errors
 */
function sustainedLoad(load: number, { metrics, coverage, exceededLimit }: SweepRow): number {
  const goodput = metrics["goodput"] ?? 0;
  const counts = coverage?.["availability"];
  if (goodput === 0 || counts === undefined || exceededLimit !== undefined) return 0;
  const succeeded = counts.covered * (metrics["availability"] ?? 0);
  // Arrivals and exponential service times each add a variance equal to the count.
  const shortfall = counts.requests - succeeded + 3 * Math.sqrt(2 * counts.requests);
  return load - (shortfall * goodput) / succeeded;
}
