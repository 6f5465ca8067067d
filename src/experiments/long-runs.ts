/**
 * Double-checks the results of the `threshold` and `optimize` searches with much longer runs.
 *
 * Those searches look for parameter values at which a user's condition holds, such as a latency limit. They use runs of
 * the scenario's duration, which can miss a slow effect: a slight overload, a buffer that fills slowly or a warm-up.
 * Running the decisive values, such as the recommended ones, for much longer reveals any such effect, whatever its
 * cause.
 */
import { pluralize, formatDuration, parseDuration } from "../base/index.ts";
import { proportionInterval } from "./statistics/confidence-intervals.ts";
import type { LongRun, SweepRow } from "./sweep/sweep.ts";

/** The outcome of testing one set of parameter values again with runs much longer than the scenario's duration. */
export interface LongRunResult {
  readonly untilUs: number;
  /**
   * How many of these longer runs met the user's condition, such as a latency limit. The condition is checked both over
   * the whole run and over its final time window, because a whole-run metric can hide a late failure. A run that fails
   * either check is not counted.
   */
  readonly passed: number;
  /** Total number of runs, including `undecided` ones. */
  readonly runs: number;
  readonly undecided: number;
  /**
   * Set if running for much longer changes whether the search's condition, such as a latency limit, holds:
   *
   * - `fails-later`: it holds in runs of the scenario's duration, but fails in the longer runs.
   * - `fails-early`: it fails in runs of the scenario's duration, but holds in the longer runs.
   */
  readonly contradiction?: "fails-later" | "fails-early";
  /**
   * A sentence that explains the first long run with an unexpected outcome. For example, if the short runs passed, it
   * says why this long run failed or was undecided. If the short runs failed, it may say why this one passed.
   */
  readonly evidence?: string;
}

/**
 * The conclusion that a search drew about its condition (such as a latency limit), which much longer runs must now
 * confirm or refute.
 *
 * - `reliable`: the condition holds in at least the fraction `probability` of runs. Refuted if the long runs pass less
 *   often than that, with the given `confidence`.
 * - `holds`: the condition usually holds. Refuted if it holds in none of the long runs.
 * - `fails`: the condition usually fails. Refuted if it holds in at least one long run and fails in none.
 */
export type Expectation =
  | { readonly kind: "reliable"; readonly probability: number; readonly confidence: number }
  | { readonly kind: "holds" | "fails" };

/** The number of long runs that is enough to confirm or refute a search's result, provided that they all agree. */
const MIN_RUNS = 8;
const MAX_RUNS = 32;
/**
 * Maximum number of verification runs to start at a time. It is small because these runs are much longer than normal
 * ones, and the first few often settle the outcome.
 */
const BATCH_SIZE = 4;

/**
 * Verifies a search's result for one set of parameter values, using runs much longer than the scenario's duration. It
 * requests small batches of runs until it can tell whether they have the outcome that the search expects.
 */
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
    // Start with a single run, because some conditions cannot be evaluated once the scenario's duration is extended.
    // One run is enough to find that out.
    if (length === 0) return 1;
    const contrary = this.#unexpectedRuns().length;
    const isReliable = this.#expectation.kind === "reliable";
    if (!isReliable && contrary < length) return 0;
    const maxRuns = isReliable && contrary > 0 ? MAX_RUNS : MIN_RUNS;
    return Math.min(BATCH_SIZE - (length % BATCH_SIZE), maxRuns - length);
  }

  /**
   * The outcome of the longer runs. Undefined while more runs are needed, or if the search condition cannot be
   * evaluated in a longer run.
   */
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

  /**
   * The reason that the first long run could not finish, such as exceeding `run.limits`. No further long runs are tried
   * in that case. Undefined if there was no such problem.
   */
  get skipReason(): string | undefined {
    return this.#skipReason;
  }

  /** Records the result of one of the longer runs that this check requested. */
  take({ longRun, longRunSkipped, evidence }: SweepRow): void {
    // This long run was abandoned, for example because it exceeded `run.limits`. Earlier long runs did finish, so the
    // cause may be an overload in this particular run. Count it as undecided instead of ending the check.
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
    // The short runs failed, so only a long run that passes can contradict them. Undecided runs prove nothing.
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
 * Returns whether a long run met the user's condition, such as a latency limit, or undefined if that is undecided.
 *
 * The condition is evaluated over the whole run (`whole`) and over its final time window (`last`). Passing the first
 * but failing the second is weak evidence, so it never counts as a pass:
 *
 * - If the short runs passed, the run is undecided, because the whole-run metric may hide a late failure.
 * - If the short runs failed (`kind` is `fails`), the run fails too, because its length alone may explain the whole-run
 *   pass. For example, any long enough run satisfies "at least 1,000 requests succeed".
 */
function outcomeOf({ whole, last }: LongRun, { kind }: Expectation): boolean | undefined {
  if (whole === "invalid" || (kind === "fails" && last === "invalid")) return false;
  return whole === "valid" && last !== "invalid" ? true : undefined;
}

/**
 * The simulated duration of each run in a `threshold` or `optimize` search. The search's conclusion is valid only for
 * that duration.
 */
export interface Scope {
  /** The scenario's duration. Absent if the duration is one of the parameters that the search varies. */
  readonly untilUs?: number;
  /**
   * A run is extended past the scenario's duration if the system has not settled by then. This is the longest such
   * extended duration. Absent if no run was extended.
   */
  readonly extendedToUs?: number;
}

/**
 * Updates a search's record of how long its runs were, given the result of one more run. For example, if a 30 s run had
 * to be repeated for 60 s because the system had not settled, `untilUs` becomes 30 s and `extendedToUs` at least 60 s.
 */
export function widenScope(scope: Scope, { untilUs, extendedTo }: SweepRow): Scope {
  if (untilUs === undefined) return scope;
  const extended = extendedTo === undefined ? undefined : parseDuration(extendedTo);
  return extended?.ok === true
    ? { untilUs, extendedToUs: Math.max(extended.value, scope.extendedToUs ?? 0) }
    : { ...scope, untilUs };
}

/**
 * Returns a phrase that says which run duration a search's conclusion applies to, such as " for runs of 30s". Empty if
 * the duration is unknown or varies.
 */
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

/**
 * Describes whether the parameter values that a search recommends also passed in runs much longer than the scenario's
 * duration.
 */
export function formatConfirmation(longRuns: LongRunResult | undefined, skipped?: string): string {
  if (longRuns === undefined)
    return `Longer runs were not checked${skipped === undefined ? "" : `: ${skipped}`}.`;
  return longRuns.passed === longRuns.runs
    ? `It also passed in ${formatLongRuns(longRuns)}.`
    : `Longer runs do not confirm this result: it passed in ${formatLongRuns(longRuns)} (${longRuns.evidence}).`;
}

/**
 * Returns a warning that a backlog keeps growing with the parameter values in `setting`, even though they satisfy the
 * search's condition (such as a latency limit).
 */
export function formatBacklogWarning(setting: string, growingBacklog: string): string {
  return `Warning: with ${setting}, ${growingBacklog}. The condition does not measure this backlog.`;
}

/**
 * Returns a message that says that the search's condition, such as a latency limit, gives a different result in much
 * longer runs. `setting` is the text of the parameter values for which that happened.
 */
export function formatContradiction(setting: string, longRuns: LongRunResult): string {
  const { undecided, contradiction, evidence } = longRuns;
  const counts = formatLongRuns(longRuns);
  return contradiction === "fails-early"
    ? `With ${setting}, the condition does better in longer runs: it passed in ${counts} (${evidence}). A fault, a warm-up or the sampling error of a short run can cause that. To exclude a warm-up, give the metric a start time with from=.`
    : `With ${setting}, the condition ${undecided === 0 ? "does" : "may"} not hold in longer runs: it passed in ${counts} (${evidence}). To measure only the start, give the metric an end time with to=.`;
}
