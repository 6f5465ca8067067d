import {
  addCounts,
  createRollingCounts,
  resetCounts,
  advanceWindow,
  type RollingCounts,
  type RollingWindow,
} from "./rolling-counts.ts";

/**
 * A circuit breaker. After too many failures it rejects calls for a while, then admits a few trial calls.
 *
 * Libraries agree on the three states and little else. Each option is needed to match the behavior of at least one
 * library.
 */
export interface BreakerPolicy extends RollingWindow {
  /**
   * The results to evaluate: consecutive failures (`row`), the last `size` calls (`calls`), or a sliding time window
   * (`time`).
   */
  readonly windowKind: "row" | "calls" | "time";
  readonly size: number;
  /** The number of failures that opens the breaker or, with `isRate`, the failure rate in [0, 1]. */
  readonly threshold: number;
  readonly isRate: boolean;
  /** Whether the breaker opens when the failure rate equals the threshold, not only above it. */
  readonly inclusiveThreshold: boolean;
  /** The minimum number of calls in the window before the failure rate is evaluated. */
  readonly minCalls: number;
  /** Whether the failure rate is also evaluated after a success. */
  readonly evaluateOnSuccess: boolean;
  /**
   * Whether calls that the breaker rejects are included in the total number of calls in a time-based window. They never
   * count as failures, so including them lowers the failure rate.
   */
  readonly countShortCircuited: boolean;
  /** Whether rejections by a rate limit, bulkhead or throttle layered inside the breaker count as failures. */
  readonly countLocalRejections: boolean;
  /**
   * How long the breaker stays open, in microseconds. The first value applies when it first opens, the second if it
   * reopens before any call succeeds, and so on. The last value repeats.
   */
  readonly openDurationUs: readonly number[];
  readonly openTimerStart: "opening" | "failure";
  /** The number of trial calls in the half-open state. With 0, the breaker closes without trials. */
  readonly halfOpenCalls: number;
  /**
   * The failure rate among the trial calls at which a half-open breaker reopens. The value 0 is special: the first
   * trial call to finish closes the breaker if it succeeded, and reopens it if it failed.
   */
  readonly halfOpenFailureThreshold: number;
  /**
   * Whether the breaker becomes half-open only on the first call after the open duration, rather than as soon as it
   * elapses.
   */
  readonly lazyHalfOpen: boolean;
  /**
   * Which call results stay in the breaker's window when the breaker closes: none (`nothing`), only the result of the
   * call that closed it (`try`), or every result (`all`).
   */
  readonly retainOnClose: "nothing" | "try" | "all";
  /**
   * How to handle a late result, meaning one whose call started before the breaker's last state change:
   * - `decides`: treat it like any other result. If the breaker is half-open, the result counts as a trial call and can
   *   close or reopen it.
   * - `counts`: include it in the failure statistics, but do not count it as a trial call.
   * - `good-counts`: handle a success as with `counts`, and ignore a failure.
   */
  readonly lateResults: "decides" | "counts" | "good-counts";
  /** Whether an open breaker closes when a call that started before it opened succeeds. */
  readonly closeOnLateSuccess: boolean;
  /**
   * The values of `minCalls` and `halfOpenCalls` from the presets or defaults, before the scenario's own settings
   * override them. Used only to report settings that had no effect.
   */
  readonly inherited: { readonly minCalls: number; readonly halfOpenCalls: number };
}

export interface Breaker {
  state: "closed" | "open" | "half-open";
  /**
   * The generation, which starts at 1 and increases on every state change. A permit records the generation in which its
   * call started.
   */
  generation: number;
  /**
   * How many times the breaker has opened since it last saw a success. Unlike `trips`, this includes reopening after a
   * failed trial call. The count determines how long the breaker stays open: the nth opening uses the nth duration in
   * the list `openDurationUs`.
   */
  openings: number;
  /** Transitions from closed to open since the process started. */
  trips: number;
  openedUs: number;
  failedUs: number;
  /** Counts of trial calls in the half-open state: admitted, finished and failed. */
  trialsAdmitted: number;
  trialsFinished: number;
  trialsFailed: number;
  /** The number of consecutive failures. */
  consecutiveFailures: number;
  /** A ring buffer of recent results (true for a failure), its next write position, and its failure count. */
  readonly recentResults: boolean[];
  recentIndex: number;
  recentFailures: number;
  readonly timeWindow: RollingCounts;
  /**
   * True if the scenario's `minCalls` setting may have made the breaker open earlier or later than the default (or
   * preset) value would have. Used only to report settings that had no effect.
   *
   * For example, suppose that `minCalls` is 5 and the default is 10. The flag is set if the failure threshold is
   * reached in fewer than 10 calls, the larger of the two values.
   */
  hadFewCalls: boolean;
}

export function createBreaker(policy: BreakerPolicy, nowUs: number): Breaker {
  return {
    state: "closed",
    generation: 1,
    openings: 0,
    trips: 0,
    openedUs: 0,
    failedUs: 0,
    trialsAdmitted: 0,
    trialsFinished: 0,
    trialsFailed: 0,
    consecutiveFailures: 0,
    recentResults: [],
    recentIndex: 0,
    recentFailures: 0,
    timeWindow: createRollingCounts(policy, nowUs),
    hadFewCalls: false,
  };
}

/** Requests permission for a call. Returns a permit, or 0 if the call is rejected. */
export function tryAcquire(breaker: Breaker, policy: BreakerPolicy, nowUs: number): number {
  if (breaker.state === "open") halfOpenIfDue(breaker, policy, nowUs);
  if (policy.countShortCircuited && policy.windowKind === "time") {
    advanceWindow(breaker.timeWindow, policy, nowUs);
    addCounts(breaker.timeWindow, 1, 0);
  }
  if (breaker.state === "closed") return breaker.generation;
  if (breaker.state === "open" || breaker.trialsAdmitted >= policy.halfOpenCalls) return 0;
  breaker.trialsAdmitted++;
  return breaker.generation;
}

/** Releases the permit of a call that was never sent or that the caller abandoned for a local reason. */
export function releasePermit(breaker: Breaker, permit: number): void {
  if (breaker.state === "half-open" && permit === breaker.generation) breaker.trialsAdmitted--;
}

/**
 * Records the result of a call that the breaker admitted. `permit` is the value that `tryAcquire` returned for the
 * call. It shows whether the breaker has changed state since the call started.
 */
export function recordResult(
  breaker: Breaker,
  policy: BreakerPolicy,
  permit: number,
  succeeded: boolean,
  nowUs: number,
): void {
  if (breaker.state === "open" && !policy.lazyHalfOpen) halfOpenIfDue(breaker, policy, nowUs);
  const isLate = permit !== breaker.generation;
  if (isLate && policy.lateResults === "good-counts" && !succeeded) return;
  if (!succeeded) breaker.failedUs = nowUs;
  else if (breaker.state === "closed") breaker.openings = 0;
  const isBad = addToWindow(breaker, policy, succeeded, nowUs);
  if (breaker.state === "half-open" && (!isLate || policy.lateResults === "decides")) {
    recordTrial(breaker, policy, succeeded, nowUs);
  } else if (breaker.state !== "open") {
    if (!isBad || (succeeded && !policy.evaluateOnSuccess)) return;
    changeState(breaker, "open", nowUs);
    if (policy.halfOpenFailureThreshold > 0) resetWindow(breaker);
  } else if (succeeded && policy.closeOnLateSuccess) close(breaker, policy, succeeded, nowUs);
}

/** Returns the state at `nowUs`. The stored state changes only when a call starts or ends. */
export function describeBreaker(breaker: Breaker, policy: BreakerPolicy, nowUs: number): string {
  if (breaker.state !== "open" || !hasOpenDurationElapsed(breaker, policy, nowUs)) return breaker.state;
  const next = policy.halfOpenCalls === 0 ? "closed" : "half-open";
  return policy.lazyHalfOpen ? `${next} at the next call` : next;
}

/** Whether a closed breaker has enough failures to open and lacks only the minimum number of calls. */
export function awaitsMinimumCalls(
  { state, recentResults, recentFailures, timeWindow }: Breaker,
  policy: BreakerPolicy,
): boolean {
  const [failures, calls] =
    policy.windowKind === "calls"
      ? [recentFailures, recentResults.length]
      : [timeWindow.sumMarked, timeWindow.sumAll];
  return (
    state === "closed" &&
    failures > 0 &&
    calls < policy.minCalls &&
    reachesThreshold(policy, failures, policy.minCalls)
  );
}

/** Returns the failure rate in the window, or NaN if the window is empty. */
export function breakerFailureRate(
  { recentResults, recentFailures, timeWindow }: Breaker,
  policy: BreakerPolicy,
): number {
  return policy.windowKind === "calls"
    ? recentFailures / recentResults.length
    : timeWindow.sumMarked / timeWindow.sumAll;
}

/**
 * The recovery analysis ignores streaks of fewer than this many failures when it predicts whether a breaker will open,
 * because short streaks occur by chance. This constant does not affect when the breaker actually opens.
 */
const MIN_FAILURE_RUN = 10;

/**
 * Returns how many more failures or calls a closed breaker needs before it opens. The recovery analysis watches this
 * number to predict an opening. For example, with a threshold of 20 failures and 15 so far, the result is 5. Once there
 * are enough failures, the result is the number of calls still needed to reach `minCalls`.
 *
 * Returns 0 if no such prediction is possible:
 * - The breaker is already open or half-open.
 * - The threshold is a failure rate, and the current rate is below it.
 * - The window of the last `size` calls is full. Each new result then evicts an old one, so failures no longer
 *   accumulate.
 */
export function remainingUntilOpen(
  { state, consecutiveFailures, recentResults, recentFailures, timeWindow }: Breaker,
  policy: BreakerPolicy,
): number {
  if (state !== "closed") return 0;
  if (policy.windowKind === "row")
    return policy.threshold - (consecutiveFailures < MIN_FAILURE_RUN ? 0 : consecutiveFailures);
  const [failures, calls] =
    policy.windowKind === "calls"
      ? [recentFailures, recentResults.length]
      : [timeWindow.sumMarked, timeWindow.sumAll];
  if (policy.windowKind === "calls" && calls === policy.size) return 0;
  if (policy.isRate) return failures >= policy.threshold * calls ? Math.max(0, policy.minCalls - calls) : 0;
  return Math.max(0, failures < policy.threshold ? policy.threshold - failures : policy.minCalls - calls);
}

function recordTrial(breaker: Breaker, policy: BreakerPolicy, succeeded: boolean, nowUs: number): void {
  if (policy.halfOpenFailureThreshold === 0) {
    if (succeeded) close(breaker, policy, succeeded, nowUs);
    else changeState(breaker, "open", nowUs);
    return;
  }
  breaker.trialsFinished++;
  if (!succeeded) breaker.trialsFailed++;
  if (breaker.trialsFinished < policy.halfOpenCalls) return;
  const reopens = breaker.trialsFailed / policy.halfOpenCalls >= policy.halfOpenFailureThreshold;
  changeState(breaker, reopens ? "open" : "closed", nowUs);
  if (!reopens) breaker.openings = 0;
  resetWindow(breaker);
}

function close(breaker: Breaker, policy: BreakerPolicy, succeeded: boolean, nowUs: number): void {
  changeState(breaker, "closed", nowUs);
  breaker.openings = 0;
  if (policy.retainOnClose !== "all") resetWindow(breaker);
  if (policy.retainOnClose === "try") addToWindow(breaker, policy, succeeded, nowUs);
}

function changeState(breaker: Breaker, state: Breaker["state"], nowUs: number): void {
  breaker.state = state;
  breaker.generation++;
  breaker.trialsAdmitted = 0;
  breaker.trialsFinished = 0;
  breaker.trialsFailed = 0;
  if (state === "open") {
    breaker.openedUs = nowUs;
    if (breaker.openings === 0) breaker.trips++;
    breaker.openings++;
  }
}

/** Ends the open state once its duration has passed. A breaker without trial calls closes directly. */
function halfOpenIfDue(breaker: Breaker, policy: BreakerPolicy, nowUs: number): void {
  if (!hasOpenDurationElapsed(breaker, policy, nowUs)) return;
  changeState(breaker, policy.halfOpenCalls === 0 ? "closed" : "half-open", nowUs);
  if (policy.halfOpenCalls === 0) resetWindow(breaker);
}

/** Whether the current open duration has elapsed. */
export function hasOpenDurationElapsed(
  { openedUs, failedUs, openings }: Breaker,
  { openDurationUs, openTimerStart }: Pick<BreakerPolicy, "openDurationUs" | "openTimerStart">,
  nowUs: number,
): boolean {
  const sinceUs = openTimerStart === "opening" ? openedUs : failedUs;
  return nowUs - sinceUs >= openDurationUs[Math.min(openings, openDurationUs.length) - 1]!;
}

/** Adds a result to the window and returns whether the breaker should open. */
function addToWindow(breaker: Breaker, policy: BreakerPolicy, succeeded: boolean, nowUs: number): boolean {
  if (policy.windowKind === "row") {
    breaker.consecutiveFailures = succeeded ? 0 : breaker.consecutiveFailures + 1;
    return breaker.consecutiveFailures >= policy.threshold;
  }
  if (policy.windowKind === "calls") {
    addToRingBuffer(breaker, policy.size, !succeeded);
    return shouldOpen(breaker, policy, breaker.recentFailures, breaker.recentResults.length);
  }
  const { timeWindow } = breaker;
  advanceWindow(timeWindow, policy, nowUs);
  addCounts(timeWindow, policy.countShortCircuited ? 0 : 1, succeeded ? 0 : 1);
  return shouldOpen(breaker, policy, timeWindow.sumMarked, timeWindow.sumAll);
}

function shouldOpen(breaker: Breaker, policy: BreakerPolicy, failures: number, calls: number): boolean {
  if (!reachesThreshold(policy, failures, calls)) return false;
  breaker.hadFewCalls ||= calls < Math.max(policy.minCalls, policy.inherited.minCalls);
  return calls >= policy.minCalls;
}

function addToRingBuffer(breaker: Breaker, size: number, isBad: boolean): void {
  const { recentResults, recentIndex } = breaker;
  if (recentResults[recentIndex] === true) breaker.recentFailures--;
  if (isBad) breaker.recentFailures++;
  recentResults[recentIndex] = isBad;
  breaker.recentIndex = recentIndex + 1 === size ? 0 : recentIndex + 1;
}

function reachesThreshold(
  { threshold, isRate, inclusiveThreshold }: BreakerPolicy,
  failures: number,
  calls: number,
): boolean {
  if (!isRate) return failures >= threshold;
  return inclusiveThreshold ? failures / calls >= threshold : failures / calls > threshold;
}

function resetWindow(breaker: Breaker): void {
  breaker.consecutiveFailures = 0;
  breaker.recentResults.length = 0;
  breaker.recentIndex = 0;
  breaker.recentFailures = 0;
  resetCounts(breaker.timeWindow);
}
