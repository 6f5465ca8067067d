import { groupDigits, pluralize } from "../../base/index.ts";
import { unitOfMetric } from "../../scenario/index.ts";
import { observedBounds } from "./cell.ts";
import type { SweepRow } from "./sweep.ts";

/**
 * Tracks a varied parameter that has not changed any run's results so far. It stores the results of earlier runs, to
 * compare them with later runs that differ only in this parameter.
 */
interface Candidate {
  /**
   * The first run seen for each combination of seed and other parameters. A later run with the same combination is
   * compared with it. `value` is this parameter's value in the first run, and `outcome` is that run's serialized
   * results.
   */
  readonly first: Map<string, { readonly value: string; readonly outcome: string }>;
  /**
   * The values of this parameter that have taken part in a comparison. For example, comparing a run with `loss=0` to an
   * otherwise identical run with `loss=0.1` adds both values.
   */
  readonly compared: Set<string>;
}

/**
 * Maximum number of run results to store per varied parameter while checking whether the parameter has any effect. This
 * bounds memory use. Beyond this limit, the check is abandoned and gives no warning for that parameter.
 */
const MAX_STORED_RUNS = 50_000;

/**
 * Detects parameters of a sweep that have no effect on the results. It compares runs that have the same seed and differ
 * in only one parameter.
 */
class IdenticalRuns {
  /**
   * For each varied parameter, by path, the earlier results that new runs are compared with. The entry becomes null
   * once the parameter is known to affect the results, or can no longer be checked.
   */
  readonly #candidates = new Map<string, Candidate | null>();

  take(rows: readonly SweepRow[]): void {
    for (const row of rows) for (const [path, value] of row.set) this.#compare(row, path, value);
  }

  /**
   * Returns a warning for each varied parameter that had no effect: all runs that differed only in that parameter gave
   * identical results.
   */
  warnings(): string[] {
    return Array.from(this.#candidates).flatMap(([path, candidate]) =>
      candidate === null || candidate.compared.size === 0
        ? []
        : `\`${path}\` changed no run: the ${candidate.compared.size} values that were compared gave identical fingerprints and results when the seed and all other settings were the same.`,
    );
  }

  #compare(row: SweepRow, path: string, value: string): void {
    if (!this.#candidates.has(path)) this.#candidates.set(path, { first: new Map(), compared: new Set() });
    const candidate = this.#candidates.get(path)!;
    if (candidate === null) return;
    const { seed, set, longRun, fingerprint, metrics, verdicts, claims, evidence } = row;
    const key = JSON.stringify([seed, longRun?.untilUs, set.filter(([other]) => other !== path)]);
    const outcome = JSON.stringify([fingerprint, metrics, verdicts, claims, evidence]);
    const first = candidate.first.get(key);
    if (first === undefined) candidate.first.set(key, { value, outcome });
    else if (first.value !== value) candidate.compared.add(first.value).add(value);
    // Drop the "changed no run" warning for this parameter if it did change a result. Also drop it if a run stopped
    // early, because the parameter might have mattered in the part that was never simulated.
    const isRuledOut = (first !== undefined && first.outcome !== outcome) || row.exceededLimit !== undefined;
    if (isRuledOut || candidate.first.size > MAX_STORED_RUNS) this.#candidates.set(path, null);
  }
}

/** How many of an experiment's runs had a scheduled fault that did nothing, out of how many runs in total. */
export interface SkippedFaultRuns {
  /** Number of runs in which at least one entry of `faults` had no effect. */
  readonly some: number;
  /**
   * Number of runs in which none of the faults had an effect. This is a subset of the runs in which at least one fault
   * had no effect.
   */
  readonly all: number;
  /** Number of finished runs. */
  readonly total: number;
}

/** Collects the warnings that only the runs of an experiment reveal. The order of the rows does not matter. */
export class RunWarnings {
  readonly #identical = new IdenticalRuns();
  readonly #skippedCounts = { some: 0, all: 0, total: 0 };
  /**
   * The run to cite in the warning about faults without effect. A run in which all faults had no effect is preferred.
   */
  #example: SweepRow | undefined;
  /**
   * For each metric, the number of runs in which its value is censored (known only within bounds), and the first such
   * run.
   */
  readonly #censored = new Map<string, { readonly runs: number; readonly example: SweepRow }>();

  take(rows: readonly SweepRow[]): void {
    this.#identical.take(rows);
    for (const row of rows) {
      if (row.exceededLimit === undefined) this.#skippedCounts.total++;
      this.#countBounds(row);
      if (row.skippedFault === undefined) continue;
      this.#skippedCounts.some++;
      if (row.skippedFault.areAllMissed) this.#skippedCounts.all++;
      if (this.#example === undefined || isBetterExample(row, this.#example)) this.#example = row;
    }
  }

  /**
   * The numbers of runs in which some or all faults had no effect. Undefined if every fault had an effect in every run.
   */
  get skippedFaultRuns(): SkippedFaultRuns | undefined {
    return this.#skippedCounts.some === 0 ? undefined : { ...this.#skippedCounts };
  }

  /** Returns one sentence for each warning. */
  warnings(): string[] {
    const missed =
      this.#example === undefined ? [] : [formatSkippedFaults(this.#skippedCounts, this.#example)];
    const bounded = Array.from(this.#censored.keys())
      .sort()
      .map((metric) => {
        const { runs, example } = this.#censored.get(metric)!;
        return formatBounded(metric, runs, this.#skippedCounts.total, example);
      });
    return [...this.#identical.warnings(), ...missed, ...bounded];
  }

  #countBounds(row: SweepRow): void {
    for (const metric of Object.keys(row.metricBounds ?? {})) {
      if (observedBounds(row, metric) === undefined) continue;
      const { runs = 0, example = row } = this.#censored.get(metric) ?? {};
      this.#censored.set(metric, { runs: runs + 1, example: row.index < example.index ? row : example });
    }
  }
}

function isBetterExample(row: SweepRow, other: SweepRow): boolean {
  const { areAllMissed } = row.skippedFault!;
  return areAllMissed === other.skippedFault!.areAllMissed ? row.index < other.index : areAllMissed;
}

function formatSkippedFaults({ some, all, total }: SkippedFaultRuns, example: SweepRow): string {
  const subject = all === some ? "no fault had an effect" : "a fault had no effect";
  const ofAll = all === some || all === 0 ? "" : ` (all faults in ${groupDigits(all)})`;
  return `${subject} in ${groupDigits(some)} of ${pluralize(total, "run")}${ofAll}, such as "${example.skippedFault!.text}" with ${formatRun(example)}.`;
}

function formatBounded(metric: string, runs: number, total: number, example: SweepRow): string {
  const [low, high] = observedBounds(example, metric)!;
  const unit = unitOfMetric(metric);
  const range =
    unit === "ms" && (high === Infinity ? low : high) >= 1_000
      ? `${formatBounds(low / 1_000, high / 1_000)} s`
      : `${formatBounds(low, high)} ${unit}`.trimEnd();
  return `"${metric}" is known only within bounds in ${groupDigits(runs)} of ${pluralize(total, "run")}, such as ${range} with ${formatRun(example)}. The reported means can be biased, and differences between them may not be real.`;
}

/** Formats the bounds of a censored value, such as `0 to 1000` or `at least 5`. */
export function formatBounds(low: number, high: number): string {
  const [from, to] = [low, high].map((end) => Number(end.toPrecision(6)));
  return high === Infinity ? `at least ${from}` : `${from} to ${to}`;
}

/** Formats the values and the seed of a run, such as `loss=0.1 seed=1`. */
export function formatRun({ set, seed }: Pick<SweepRow, "set" | "seed">): string {
  return [...set.map((pair) => pair.join("=")), `seed=${seed}`].join(" ");
}
