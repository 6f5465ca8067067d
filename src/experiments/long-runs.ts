/**
 * A search's conclusion covers only runs of the scenario's duration. These checks repeat the settings that decide the
 * conclusion with much longer runs. They do not look for a particular cause, so they catch any slow effect, such as a
 * slight overload, a buffer that fills slowly or a warm-up.
 */
import { pluralize, formatDuration, parseDuration } from "../base/index.ts";
import { proportionInterval } from "./statistics/confidence-intervals.ts";
import type { LongRun, SweepRow } from "./sweep/sweep.ts";

/** The outcome of the long runs at one setting. */
export interface LongRunResult {
  readonly untilUs: number;
  /** Number of runs in which the condition held over the whole run and did not fail in the run's final time window. */
  readonly passed: number;
  /** Total number of runs, including `undecided` ones. */
  readonly runs: number;
  readonly undecided: number;
  /**
   * How the long runs contradict the runs of the scenario's own duration:
   *
   * - `fails-later`: the condition holds in short runs but not in long ones.
   * - `fails-early`: the condition fails in short runs but holds in long ones.
   */
  readonly contradiction?: "fails-later" | "fails-early";
  /** Evidence from the first contradicting run. */
  readonly evidence?: string;
}

/**
 * The expected outcome of long runs.
 *
 * - `reliable`: the condition holds in at least the fraction `probability` of the runs. Contradicted if the whole
 *   confidence interval of the long runs' pass rate is below `probability`.
 * - `holds`, `fails`: most runs have this outcome. Contradicted only if no long run has it.
 */
export type Expectation =
  | { readonly kind: "reliable"; readonly probability: number; readonly confidence: number }
  | { readonly kind: "holds" | "fails" };

/** The check ends after this many long runs if they all have the same outcome. */
const MIN_RUNS = 8;
const MAX_RUNS = 32;
/** Long runs are expensive, and a few of them often decide a check. */
const BATCH_SIZE = 4;

/** Checks sequentially whether long runs at one setting meet an expectation. */
export class LongRunCheck {
  readonly #expectation: Expectation;
  readonly #runs: { readonly passed: boolean | undefined; readonly evidence: string | undefined }[] = [];
  #untilUs = 0;
  #isApplicable = true;
  #skipReason: string | undefined;

  constructor(expectation: Expectation) {
    this.#expectation = expectation;
  }

  /** The number of runs to execute next, or 0 when the check is finished. */
  get nextBatchSize(): number {
    const { length } = this.#runs;
    if (!this.#isApplicable || this.#contradicts()) return 0;
    // The first run shows whether the condition can be checked at all.
    if (length === 0) return 1;
    const contrary = this.#unexpectedRuns().length;
    const isReliable = this.#expectation.kind === "reliable";
    if (!isReliable && contrary < length) return 0;
    const maxRuns = isReliable && contrary > 0 ? MAX_RUNS : MIN_RUNS;
    return Math.min(BATCH_SIZE - (length % BATCH_SIZE), maxRuns - length);
  }

  /** The result. Undefined until the check is finished, or if the condition cannot be evaluated in a long run. */
  get result(): LongRunResult | undefined {
    if (!this.#isApplicable || this.nextBatchSize > 0) return undefined;
    const evidence = this.#unexpectedRuns()[0]?.evidence;
    return {
      untilUs: this.#untilUs,
      passed: this.#count(true),
      runs: this.#runs.length,
      undecided: this.#count(undefined),
      ...(this.#contradicts() && {
        contradiction: this.#expectation.kind === "fails" ? "fails-early" : "fails-later",
      }),
      ...(evidence === undefined ? {} : { evidence }),
    };
  }

  /** The reason that the check could not run, if its first run was skipped. */
  get skipReason(): string | undefined {
    return this.#skipReason;
  }

  /** Records the result of one long run (a job with `isLong` set). */
  take({ longRun, longRunSkipped, evidence }: SweepRow): void {
    // This run was skipped although earlier long runs stayed within the limits, so the system may have collapsed. Count
    // it as undecided.
    if (longRunSkipped !== undefined && this.#runs.length > 0) {
      this.#runs.push({ passed: undefined, evidence: longRunSkipped });
      return;
    }
    if (longRun === undefined) {
      this.#isApplicable = false;
      this.#skipReason = longRunSkipped;
      return;
    }
    this.#untilUs = longRun.untilUs;
    this.#runs.push({ passed: outcomeOf(longRun, this.#expectation), evidence });
  }

  #unexpectedRuns(): readonly { readonly evidence: string | undefined }[] {
    return this.#runs.filter(({ passed }) => passed !== (this.#expectation.kind !== "fails"));
  }

  #contradicts(): boolean {
    const expectation = this.#expectation;
    const { length } = this.#runs;
    // A failure was expected, so only a passing run can show that the failure is temporary. Undecided runs cannot.
    if (expectation.kind === "fails" && this.#count(true) === 0) return false;
    if (expectation.kind !== "reliable")
      return length >= MIN_RUNS && this.#unexpectedRuns().length === length;
    const interval = proportionInterval(this.#count(true), length, expectation.confidence);
    return interval !== undefined && interval.high < expectation.probability;
  }

  #count(outcome: boolean | undefined): number {
    return this.#runs.filter(({ passed }) => passed === outcome).length;
  }
}

/**
 * Returns whether the condition held in a long run, or undefined if that is undecided. The condition is evaluated over
 * the whole run and over its final time window.
 *
 * - Fails over the whole run: false.
 * - Holds over the whole run and does not fail in the final window: true.
 * - Holds over the whole run but fails in the final window: undecided, because the whole run can dilute a late failure.
 *
 * If the condition is expected to fail, a failing final window alone gives false. The whole run may then pass only
 * because it has more requests, as when the condition is a lower bound on a count.
 */
function outcomeOf({ whole, last }: LongRun, { kind }: Expectation): boolean | undefined {
  if (whole === "invalid" || (kind === "fails" && last === "invalid")) return false;
  return whole === "valid" && last !== "invalid" ? true : undefined;
}

/** The durations of the runs that a search's conclusion is based on. */
export interface Scope {
  /** The scenario's duration; absent if it is varied. */
  readonly untilUs?: number;
  /** The duration of the longest run that was extended because it ended in a transient; absent if none was. */
  readonly extendedToUs?: number;
}

/** Returns `scope` updated with the duration of the run in `row`. */
export function widenScope(scope: Scope, { untilUs, extendedTo }: SweepRow): Scope {
  if (untilUs === undefined) return scope;
  const extended = extendedTo === undefined ? undefined : parseDuration(extendedTo);
  return extended?.ok === true
    ? { untilUs, extendedToUs: Math.max(extended.value, scope.extendedToUs ?? 0) }
    : { ...scope, untilUs };
}

/** Returns the scope of a conclusion, such as " for runs of 30s"; empty if the duration is unknown or varies. */
export function formatScope({ untilUs, extendedToUs }: Scope): string {
  if (untilUs === undefined) return "";
  const extension =
    extendedToUs === undefined
      ? ""
      : ` (extended to as much as ${formatDuration(extendedToUs)} if not yet settled)`;
  return ` for runs of ${formatDuration(untilUs)}${extension}`;
}

/** A note that explains why a search and a sweep can report different pass counts for the same condition. */
export const COUNTING_NOTE =
  "A search evaluates runs differently from a sweep. Failed requests count as infinitely slow unless the condition allows them (a condition on a mean allows 1%). Requests in flight at the end count with their eventual outcome. A run that has not settled by its end is extended or counts as undecided.";

/** Formats the outcomes of long runs, such as "6 of 8 runs of 100s, with 1 undecided". */
export function formatLongRuns({ passed, runs, undecided, untilUs }: LongRunResult): string {
  const undecidedNote = undecided === 0 ? "" : `, with ${undecided} undecided`;
  return `${passed} of ${pluralize(runs, "run")} of ${formatDuration(untilUs)}${undecidedNote}`;
}

/** Describes the long runs that checked a recommended setting. */
export function formatConfirmation(longRuns: LongRunResult | undefined, skipped?: string): string {
  if (longRuns === undefined)
    return `Longer runs were not checked${skipped === undefined ? "" : `: ${skipped}`}.`;
  return longRuns.passed === longRuns.runs
    ? `It also passed in ${formatLongRuns(longRuns)}.`
    : `Longer runs do not confirm this result: it passed in ${formatLongRuns(longRuns)} (${longRuns.evidence}).`;
}

/** Returns a warning about a growing backlog at a setting that meets the condition. */
export function formatBacklogWarning(setting: string, growingBacklog: string): string {
  return `Warning: with ${setting}, ${growingBacklog}. The condition does not measure this backlog.`;
}

/** Explains long runs that contradict the runs of the scenario's duration at a setting. */
export function formatContradiction(setting: string, longRuns: LongRunResult): string {
  const { undecided, contradiction, evidence } = longRuns;
  const counts = formatLongRuns(longRuns);
  return contradiction === "fails-early"
    ? `With ${setting}, the condition does better in longer runs: it passed in ${counts} (${evidence}). A fault, a warm-up or the sampling error of a short run can cause that. To exclude a warm-up, give the metric a start time with from=.`
    : `With ${setting}, the condition ${undecided === 0 ? "does" : "may"} not hold in longer runs: it passed in ${counts} (${evidence}). To measure only the start, give the metric an end time with to=.`;
}
