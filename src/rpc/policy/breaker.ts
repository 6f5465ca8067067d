import { addTo, createTimeSlots, emptySlots, turnTo, type TimeSlots, type Window } from "./time-slots.ts";

/**
 * A circuit breaker: it refuses calls for a while after too many have failed, then lets a few through to see.
 *
 * Libraries agree on these three states and on little more. Each knob is here because one of them decides otherwise without it.
 */
export interface BreakerPolicy extends Window {
  /** Results that are looked at: failures in a `row`, the last `size` calls, or those of the last while. */
  readonly windowKind: "row" | "calls" | "time";
  readonly size: number;
  /** It opens at so many failures; with `isShare` when so large a share of the calls has failed, 0 to 1. */
  readonly threshold: number;
  readonly isRate: boolean;
  /** The share opens it when it is reached, not only when it is exceeded. */
  readonly inclusiveThreshold: boolean;
  /** Calls in the window before the share is looked at. */
  readonly minCalls: number;
  /** The share is looked at after successes, too. */
  readonly evaluateOnSuccess: boolean;
  /** Calls that it refused are calls of the window. */
  readonly countShortCircuited: boolean;
  /** Calls that a limit or a bulkhead behind it refused are failures. */
  readonly countLocalRejections: boolean;
  /** For how long it opens, µs: the first time, the next time without a success between, …; the last one holds from there on. */
  readonly openDurationUs: readonly number[];
  readonly openTimerStart: "opening" | "failure";
  /** Calls let through half-open; with 0 it closes by itself. */
  readonly halfOpenCalls: number;
  /** Share of failures among the tries that opens it again; 0: the first result decides. */
  readonly halfOpenFailureThreshold: number;
  /** Half-open from the first call after that time on, otherwise as soon as it has passed. */
  readonly lazyHalfOpen: boolean;
  /** What it remembers of the window when it closes. */
  readonly retainOnClose: "nothing" | "try" | "all";
  /** A result of a call from before the last change of state: decides like any other, counts in the window, or only if good. */
  readonly lateResults: "decides" | "counts" | "good-counts";
  /** A late success closes an open breaker. */
  readonly closeOnLateSuccess: boolean;
  /** The values that would apply if the scenario did not set them: those of its presets, or the defaults. No decision uses them. */
  readonly inherited: { readonly minCalls: number; readonly halfOpenCalls: number };
}

export interface Breaker {
  state: "closed" | "open" | "half-open";
  /** Changes of state so far, and one: a call's ticket tells before which of them it began. */
  era: number;
  /** Openings without a success between. */
  openings: number;
  /** Transitions from closed to open since the process started. */
  trips: number;
  openedUs: number;
  failedUs: number;
  /** Half-open: calls let through, those that have ended, and those that failed. */
  tried: number;
  ended: number;
  triesBad: number;
  /** Failures in a row. */
  row: number;
  /** The last calls, true for failures, and where the next one goes. */
  readonly last: boolean[];
  lastAt: number;
  lastBad: number;
  readonly slots: TimeSlots;
  /** The failures have reached the threshold with fewer calls than `atLeast`, or than the value that it replaces. */
  hadFewCalls: boolean;
}

export function createBreaker(policy: BreakerPolicy, nowUs: number): Breaker {
  return {
    state: "closed",
    era: 1,
    openings: 0,
    trips: 0,
    openedUs: 0,
    failedUs: 0,
    tried: 0,
    ended: 0,
    triesBad: 0,
    row: 0,
    last: [],
    lastAt: 0,
    lastBad: 0,
    slots: createTimeSlots(policy, nowUs),
    hadFewCalls: false,
  };
}

/** Asks for a call's way through: its ticket, or 0 when it is refused. */
export function askBreaker(breaker: Breaker, policy: BreakerPolicy, nowUs: number): number {
  if (breaker.state === "open") halfOpenIfDue(breaker, policy, nowUs);
  if (policy.countShortCircuited && policy.windowKind === "time") {
    turnTo(breaker.slots, policy, nowUs);
    addTo(breaker.slots, 1, 0);
  }
  if (breaker.state === "closed") return breaker.era;
  if (breaker.state === "open" || breaker.tried >= policy.halfOpenCalls) return 0;
  breaker.tried++;
  return breaker.era;
}

/** Takes a ticket back whose call was never sent, or is given up for a reason of the caller's own. */
export function returnTicket(breaker: Breaker, ticket: number): void {
  if (breaker.state === "half-open" && ticket === breaker.era) breaker.tried--;
}

/** Tells how a call ended that had a ticket. */
export function tellBreaker(
  breaker: Breaker,
  policy: BreakerPolicy,
  ticket: number,
  isGood: boolean,
  nowUs: number,
): void {
  if (breaker.state === "open" && !policy.lazyHalfOpen) halfOpenIfDue(breaker, policy, nowUs);
  const isLate = ticket !== breaker.era;
  if (isLate && policy.lateResults === "good-counts" && !isGood) return;
  if (!isGood) breaker.failedUs = nowUs;
  else if (breaker.state === "closed") breaker.openings = 0;
  const isBad = count(breaker, policy, isGood, nowUs);
  if (breaker.state === "half-open" && (!isLate || policy.lateResults === "decides")) {
    judgeTry(breaker, policy, isGood, nowUs);
  } else if (breaker.state !== "open") {
    if (!isBad || (isGood && !policy.evaluateOnSuccess)) return;
    changeState(breaker, "open", nowUs);
    if (policy.halfOpenFailureThreshold > 0) forget(breaker);
  } else if (isGood && policy.closeOnLateSuccess) close(breaker, policy, isGood, nowUs);
}

/** Returns the state at `nowUs`. The stored state changes only when a call starts or ends. */
export function describeBreaker(breaker: Breaker, policy: BreakerPolicy, nowUs: number): string {
  if (breaker.state !== "open" || !isDue(breaker, policy, nowUs)) return breaker.state;
  const next = policy.halfOpenCalls === 0 ? "closed" : "half-open";
  return policy.lazyHalfOpen ? `${next} at the next call` : next;
}

/** Whether a closed breaker has counted enough failures to open, and only lacks the minimum number of calls. */
export function awaitsMinimumCalls({ state, last, lastBad, slots }: Breaker, policy: BreakerPolicy): boolean {
  const [bad, calls] =
    policy.windowKind === "calls" ? [lastBad, last.length] : [slots.sumMarked, slots.sumAll];
  return state === "closed" && bad > 0 && calls < policy.minCalls && isTooBad(policy, bad, policy.minCalls);
}

/** Returns the share of failures in the window; NaN if it is empty. */
export function failureShare({ last, lastBad, slots }: Breaker, policy: BreakerPolicy): number {
  return policy.windowKind === "calls" ? lastBad / last.length : slots.sumMarked / slots.sumAll;
}

/** Shorter runs of consecutive failures come and go by chance. */
const MIN_FAILURE_RUN = 10;

/**
 * Returns how many more failures would open a closed breaker. If it has enough failures but fewer calls than its minimum, returns
 * the number of missing calls. Returns 0 if the breaker is not closed or is not approaching either threshold.
 */
export function remainingUntilOpen(
  { state, row, last, lastBad, slots }: Breaker,
  policy: BreakerPolicy,
): number {
  if (state !== "closed") return 0;
  if (policy.windowKind === "row") return policy.threshold - (row < MIN_FAILURE_RUN ? 0 : row);
  const [bad, calls] =
    policy.windowKind === "calls" ? [lastBad, last.length] : [slots.sumMarked, slots.sumAll];
  if (policy.windowKind === "calls" && calls === policy.size) return 0;
  if (policy.isRate) return bad >= policy.threshold * calls ? Math.max(0, policy.minCalls - calls) : 0;
  return Math.max(0, bad < policy.threshold ? policy.threshold - bad : policy.minCalls - calls);
}

function judgeTry(breaker: Breaker, policy: BreakerPolicy, isGood: boolean, nowUs: number): void {
  if (policy.halfOpenFailureThreshold === 0) {
    if (isGood) close(breaker, policy, isGood, nowUs);
    else changeState(breaker, "open", nowUs);
    return;
  }
  breaker.ended++;
  if (!isGood) breaker.triesBad++;
  if (breaker.ended < policy.halfOpenCalls) return;
  const reopens = breaker.triesBad / policy.halfOpenCalls >= policy.halfOpenFailureThreshold;
  changeState(breaker, reopens ? "open" : "closed", nowUs);
  if (!reopens) breaker.openings = 0;
  forget(breaker);
}

function close(breaker: Breaker, policy: BreakerPolicy, isGood: boolean, nowUs: number): void {
  changeState(breaker, "closed", nowUs);
  breaker.openings = 0;
  if (policy.retainOnClose !== "all") forget(breaker);
  if (policy.retainOnClose === "try") count(breaker, policy, isGood, nowUs);
}

function changeState(breaker: Breaker, state: Breaker["state"], nowUs: number): void {
  breaker.state = state;
  breaker.era++;
  breaker.tried = 0;
  breaker.ended = 0;
  breaker.triesBad = 0;
  if (state === "open") {
    breaker.openedUs = nowUs;
    if (breaker.openings === 0) breaker.trips++;
    breaker.openings++;
  }
}

/** Ends the open state once its duration has passed. A breaker without trial calls closes directly. */
function halfOpenIfDue(breaker: Breaker, policy: BreakerPolicy, nowUs: number): void {
  if (!isDue(breaker, policy, nowUs)) return;
  changeState(breaker, policy.halfOpenCalls === 0 ? "closed" : "half-open", nowUs);
  if (policy.halfOpenCalls === 0) forget(breaker);
}

/** Whether the time for which the breaker last opened has passed. */
export function isDue(
  { openedUs, failedUs, openings }: Breaker,
  { openDurationUs, openTimerStart }: Pick<BreakerPolicy, "openDurationUs" | "openTimerStart">,
  nowUs: number,
): boolean {
  const sinceUs = openTimerStart === "opening" ? openedUs : failedUs;
  return nowUs - sinceUs >= openDurationUs[Math.min(openings, openDurationUs.length) - 1]!;
}

/** Counts a result, and tells whether there are too many failures now. */
function count(breaker: Breaker, policy: BreakerPolicy, isGood: boolean, nowUs: number): boolean {
  if (policy.windowKind === "row") {
    breaker.row = isGood ? 0 : breaker.row + 1;
    return breaker.row >= policy.threshold;
  }
  if (policy.windowKind === "calls") {
    countLast(breaker, policy.size, !isGood);
    return shouldOpen(breaker, policy, breaker.lastBad, breaker.last.length);
  }
  const { slots } = breaker;
  turnTo(slots, policy, nowUs);
  addTo(slots, policy.countShortCircuited ? 0 : 1, isGood ? 0 : 1);
  return shouldOpen(breaker, policy, slots.sumMarked, slots.sumAll);
}

function shouldOpen(breaker: Breaker, policy: BreakerPolicy, bad: number, calls: number): boolean {
  if (!isTooBad(policy, bad, calls)) return false;
  breaker.hadFewCalls ||= calls < Math.max(policy.minCalls, policy.inherited.minCalls);
  return calls >= policy.minCalls;
}

function countLast(breaker: Breaker, size: number, isBad: boolean): void {
  const { last, lastAt } = breaker;
  if (last[lastAt] === true) breaker.lastBad--;
  if (isBad) breaker.lastBad++;
  last[lastAt] = isBad;
  breaker.lastAt = lastAt + 1 === size ? 0 : lastAt + 1;
}

function isTooBad(
  { threshold, isRate, inclusiveThreshold }: BreakerPolicy,
  bad: number,
  calls: number,
): boolean {
  if (!isRate) return bad >= threshold;
  return inclusiveThreshold ? bad / calls >= threshold : bad / calls > threshold;
}

function forget(breaker: Breaker): void {
  breaker.row = 0;
  breaker.last.length = 0;
  breaker.lastAt = 0;
  breaker.lastBad = 0;
  emptySlots(breaker.slots);
}
