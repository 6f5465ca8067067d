/** Finds timeouts, retries and outages in the calls between services. */
import {
  formatPercent,
  ln,
  mean,
  percentile,
  pluralize,
  pow,
  standardDeviation,
  sum,
} from "../../base/index.ts";
import { Z } from "./concurrency-limit.ts";
import { formatMeasured } from "./distribution.ts";
import { callsOf, rootOf, type Endpoint, type Request } from "./requests.ts";
import { findingOf, measured, type Finding, type Findings } from "./setting.ts";
import type { Period } from "./span-order.ts";

export const callTimeOf = ({ sentUs, receivedUs }: Request): number => receivedUs - sentUs;
export const durationOf = ({ startUs, endUs }: Request): number => endUs - startUs;
export const sortedOf = (values: readonly number[]): Float64Array => new Float64Array(values).sort();
export const medianOf = (values: readonly number[]): number => percentile(sortedOf(values), 0.5);

/** A server span that outlasts its abandoned call by this fraction, and by this time, did not end with it. */
const [OUTLASTING, MIN_OUTLASTING_US] = [1.05, 5_000];

/** Returns whether a request's span may have ended when its caller hung up, although the work went on. */
export const endsAtTimeout = (request: Request): boolean =>
  request.outcome === "timeout" &&
  request.endUs - request.startUs <= OUTLASTING * callTimeOf(request) + MIN_OUTLASTING_US;

export function attemptsOf(call: Request): Request[] {
  const attempts = [call];
  for (let next = call.retry; next !== undefined; next = next.retry) attempts.push(next);
  return attempts;
}

export function lastAttemptOf(call: Request): Request {
  while (call.retry !== undefined) call = call.retry;
  return call;
}

/** The durations of attempts that one timeout ended differ by less than this fraction. */
const TIMEOUT_SPREAD = 0.05;
/** A server-side timeout must explain more than this fraction of the server's failures. */
const MIN_TIMED_OUT = 0.2;

/** Decides which attempts from one service to another timed out, where their spans do not say. */
export function markTimeouts(attempts: readonly Request[]): void {
  // Some instrumentation never records a status code.
  const hasStatus = attempts.some(({ outcome, hasClientSpan }) => hasClientSpan && outcome !== "unanswered");
  for (const attempt of attempts)
    if (attempt.outcome === "unanswered")
      attempt.outcome = hasStatus ? "timeout" : attempt.hasFailed ? "error" : "ok";
  markRelayedTimeouts(attempts);
  const errors = attempts.filter(
    (one) => one.outcome === "error" && !(one.source === "server" && one.hasFailed),
  );
  for (const attempt of findTimedOut(errors, attempts, callTimeOf)) attempt.outcome = "timeout";
}

/**
 * Finds the timeouts of attempts that have no client span, as those of a proxy do. The server completes such an attempt,
 * but another one follows if, and only if, it lasts longer than some time.
 */
export function markUntracedTimeouts(attempts: readonly Request[], toleranceUs: number): void {
  if (attempts.every(({ hasClientSpan }) => hasClientSpan)) return;
  const followed = new Map<Request, Request>();
  const ok = attempts.filter(({ outcome, source }) => outcome === "ok" && source === "server");
  for (const one of ok.filter(({ hasClientSpan }) => !hasClientSpan)) {
    const { calls } = one.caller!;
    // A request with more calls than this has a loop.
    if (calls.length > MAX_UNTRACED_CALLS) continue;
    const next = calls.slice(calls.indexOf(one) + 1).find(({ endpoint }) => endpoint === one.endpoint);
    if (next !== undefined) followed.set(one, next);
  }
  if (followed.size < MIN_OWN_FAILURES) return;
  const timeoutUs = Array.from(followed).reduce(
    (us, [one, next]) => Math.min(us, durationOf(one), next.startUs - one.startUs),
    Infinity,
  );
  const targets = new Set(Array.from(followed.keys(), ({ endpoint }) => endpoint));
  const others = ok.filter((one) => targets.has(one.endpoint) && !followed.has(one));
  const retries = new Set(followed.values());
  const isLong = (one: Request): boolean => durationOf(one) > (1 + TIMEOUT_SPREAD) * timeoutUs + toleranceUs;
  const single = others.filter((one) => !retries.has(one));
  // With hedging, a request succeeds without its later attempts.
  const unawaited = others.filter(
    (one) => retries.has(one) && !one.caller!.hasFailed && one.endUs > one.caller!.endUs + toleranceUs,
  );
  if (
    single.length < MIN_OWN_FAILURES ||
    single.filter(isLong).length > 0.01 * single.length ||
    unawaited.length > MIN_TIMED_OUT * retries.size
  )
    return;
  for (const one of [
    ...followed.keys(),
    ...others.filter((last) => retries.has(last) && durationOf(last) > timeoutUs),
  ])
    [one.outcome, one.receivedUs] = ["timeout", one.sentUs + timeoutUs];
}

const MAX_UNTRACED_CALLS = 100;

/** Returns the failures that share one duration, which the successes among `all` hardly reach. */
function findTimedOut(
  failures: readonly Request[],
  all: readonly Request[],
  timeOf: (request: Request) => number,
): Request[] {
  if (failures.length === 0) return [];
  const successes = sortedOf(all.filter(({ outcome }) => outcome === "ok").map(timeOf));
  const slowestUs = successes.length === 0 ? Infinity : percentile(successes, 0.995);
  const late = failures.filter((one) => timeOf(one) >= (1 - TIMEOUT_SPREAD) * slowestUs);
  const times = sortedOf(late.map(timeOf));
  if (late.length < 3 || percentile(times, 0.75) > (1 + TIMEOUT_SPREAD) * times[0]!) return [];
  // If all calls take about the same time, errors do too. A timeout would leave few successes that take as long.
  const medianUs = percentile(times, 0.5);
  return 2 * successes.filter((us) => us >= medianUs).length < late.length ? late : [];
}

/** Returns the time after which an endpoint fails requests itself, if it does. */
export function serverTimeoutOf(requests: readonly Request[]): number | undefined {
  const failed = requests.filter(
    ({ hasFailed, outcome, source, calls }) =>
      hasFailed && outcome === "error" && source === "server" && calls.every((call) => call.outcome === "ok"),
  );
  const late = findTimedOut(failed, requests, durationOf);
  // Some random failures are as slow as the slowest successes.
  return late.length <= MIN_TIMED_OUT * failed.length ? undefined : medianOf(late.map(durationOf));
}

/**
 * Turns timeouts into errors if the server responded with the timeout of its own call, as with DEADLINE_EXCEEDED. If
 * the caller's timer had fired instead, the caller's times would vary less than those of the server's call.
 */
function markRelayedTimeouts(attempts: readonly Request[]): void {
  const relayed = attempts.flatMap((outer) => {
    const { outcome, hasFailed, source, startUs, endUs, calls } = outer;
    if (outcome !== "timeout" || !hasFailed || source !== "server" || endUs - startUs > callTimeOf(outer))
      return [];
    const inner = calls.findLast((call) => call.outcome !== "ok");
    return inner === undefined ? [] : { outer, inner };
  });
  if (relayed.length === 0) return;
  const [outerUs, innerUs] = (["outer", "inner"] as const).map((side) => {
    const times = sortedOf(relayed.map((pair) => callTimeOf(pair[side])));
    return percentile(times, 0.75) - percentile(times, 0.25);
  }) as [number, number];
  if (innerUs <= outerUs) for (const { outer } of relayed) outer.outcome = "error";
}

/** An outage has this many failures among consecutive requests. */
const [OUTAGE_FAILURES, OUTAGE_WINDOW] = [7, 10];
/** If this fraction of the other requests fails too, the failures are steady and not an outage. */
const STEADY_FAILURES = 0.25;

/** The negative logarithm of the probability below which a run of failures is not chance. */
export const MIN_SURPRISE = 7;

const isCausedByShedding = (request: Request): boolean =>
  request.isShed || request.calls.some(({ isShed }) => isShed);

/** Returns the Chernoff bound on the negative log-probability of so many failures at a steady rate. */
export function surpriseOf(failures: number, count: number, rate: number): number {
  const termOf = (seen: number, expected: number): number => (seen === 0 ? 0 : seen * ln(seen / expected));
  return termOf(failures, count * rate) + termOf(count - failures, count * (1 - rate));
}

/** Returns whether some indexes below `count` form fewer runs than chance explains (Wald and Wolfowitz 1940). */
function areClustered(indexes: readonly number[], count: number): boolean {
  const own = indexes.filter((index, at) => index - 1 !== indexes[at - 1]).length;
  const runs = 2 * own + 1 - Number(indexes[0] === 0) - Number(indexes.at(-1) === count - 1);
  const expected = 1 + (2 * indexes.length * (count - indexes.length)) / count;
  return runs < expected - Z * Math.sqrt(((expected - 1) * (expected - 2)) / (count - 1));
}

/** Marks the requests of a service that arrived during an outage, and returns their number. */
export function markOutages(requests: readonly Request[]): number {
  if (requests.every(({ outcome }) => outcome === "ok")) return 0;
  const sorted = requests.filter((one) => !isCausedByShedding(one)).sort((a, b) => a.sentUs - b.sentUs);
  const failures = [...sorted.keys()].filter((at) => sorted[at]!.outcome !== "ok");
  if (failures.length >= STEADY_FAILURES * sorted.length && !areClustered(failures, sorted.length)) return 0;
  /** `from` and `to` are indexes of `failures`. */
  const bursts: { fromUs: number; toUs: number; from: number; to: number; kind: "error" | "timeout" }[] = [];
  for (const [index, at] of failures.entries()) {
    const to = index + OUTAGE_FAILURES - 1;
    const lastAt = failures[to] ?? Infinity;
    if (lastAt - at >= OUTAGE_WINDOW) continue;
    const [first, last] = [sorted[at]!, sorted[lastAt]!];
    // Abandoned requests still hold slots after their spans have ended.
    const [fromUs, toUs] = [first.sentUs - callTimeOf(first), last.receivedUs + callTimeOf(last)];
    if ((bursts.at(-1)?.toUs ?? -Infinity) < fromUs)
      bursts.push({ fromUs, toUs, from: index, to, kind: "error" });
    const burst = bursts.at(-1)!;
    [burst.toUs, burst.to] = [Math.max(burst.toUs, toUs), to];
    if (first.outcome === "timeout") burst.kind = "timeout";
  }
  // The attempts for one bad input all fail, so only the first failure in a trace is independent evidence.
  const failedTraces = new Set<Request>();
  const tracesBefore = [0, ...failures.map((at) => failedTraces.add(rootOf(sorted[at]!)).size)];
  const counts = bursts.map(({ from, to }) => {
    const failed = tracesBefore[to + 1]! - tracesBefore[from]!;
    return [failed, failed + failures[to]! - failures[from]! - (to - from)] as const;
  });
  const otherFailures = failedTraces.size - sum(counts.map(([failed]) => failed));
  const others = sorted.length - failures.length + failedTraces.size - sum(counts.map(([, all]) => all));
  if (otherFailures >= STEADY_FAILURES * others) return 0;
  const rate = Math.max(0, otherFailures) / others;
  const outages = bursts.filter(
    (_, at) => surpriseOf(...counts[at]!, rate) > ln(sorted.length) + MIN_SURPRISE,
  );
  let [next, marked] = [0, 0];
  for (const request of sorted) {
    while (next < outages.length && outages[next]!.toUs < request.sentUs) next++;
    if ((outages[next]?.fromUs ?? Infinity) > request.sentUs) continue;
    request.outage = outages[next]!.kind;
    marked++;
  }
  if (marked < sorted.length) return marked;
  for (const request of sorted) request.outage = undefined;
  return 0;
}

type Pair = readonly [earlier: Request, later: Request];

const NO_PAIRS: readonly Pair[] = [];
const gapOfPair = ([earlier, later]: Pair): number => later.sentUs - earlier.receivedUs;

/** Links each retry among the calls of an endpoint to its failed attempt, and removes it from the calls. */
export function linkRetries(from: Endpoint, toleranceUs: number): void {
  const retries = new Set<Request>();
  const targets = new Set(
    callsOf(from.requests)
      .filter(({ outcome }) => outcome !== "ok")
      .map(({ endpoint }) => endpoint),
  );
  for (const target of targets) {
    const lists = from.requests
      .map(({ calls }) => calls.filter(({ endpoint, topic }) => endpoint === target && topic === undefined))
      .filter(({ length }) => length > 0);
    const pairsAfter = (hasFailed: boolean) =>
      lists.map((calls) => (calls.length === 1 ? NO_PAIRS : pairCalls(calls, hasFailed, toleranceUs)));
    let pairs = pairsAfter(true);
    // In a loop, the next item also follows a failure. Only a backoff tells a retry from it.
    const itemGaps = sortedOf(pairsAfter(false).flat().map(gapOfPair));
    const isRepeated = itemGaps.length >= 0.1 * lists.length;
    const backoffUs = isRepeated ? 2 * Math.max(0, percentile(itemGaps, 0.95)) + toleranceUs : Infinity;
    const delayed = pairs.map((own) => own.filter((pair) => gapOfPair(pair) > backoffUs));
    const hasBackoff = delayed.flat().length >= Math.max(1, 0.25 * pairs.flat().length);
    if (hasBackoff) pairs = delayed;
    if (isLoop(lists, pairs, hasBackoff)) continue;
    if (isRepeated && !hasBackoff) (from.uncertainRetries ??= new Set()).add(target);
    for (const [failed, retry] of pairs.flat()) retries.add((failed.retry = retry));
  }
  for (const caller of new Set(Array.from(retries, (retry) => retry.caller!)))
    caller.calls = caller.calls.filter((call) => !retries.has(call));
}

/** Pairs each failed call, or each successful one, with the next call that starts after it and has no other partner. */
function pairCalls(calls: readonly Request[], hasFailed: boolean, toleranceUs: number): Pair[] {
  const ended = calls
    .filter(({ outcome }) => (outcome !== "ok") === hasFailed)
    .sort((a, b) => a.receivedUs - b.receivedUs);
  const pairs: Pair[] = [];
  const seen = new Set<Request>();
  for (const call of calls) {
    const first = ended[pairs.length];
    if (first !== undefined && seen.has(first) && first.receivedUs <= call.sentUs + toleranceUs)
      pairs.push([first, call]);
    seen.add(call);
  }
  return pairs;
}

/** Returns whether the calls after failures are the next items of a loop, in which a failure adds no call. */
function isLoop(
  lists: readonly (readonly Request[])[],
  pairs: readonly (readonly Pair[])[],
  hasBackoff: boolean,
): boolean {
  // A final failure can end a loop early.
  const complete = [...lists.keys()].filter((at) => lists[at]!.at(-1)!.outcome === "ok");
  const counts = complete.map((at) => lists[at]!.length);
  const items = complete.map((at) => lists[at]!.length - pairs[at]!.length);
  const [withRetries, without] = [counts, items].map(standardDeviation) as [number, number];
  if (withRetries < without) return true;
  if (hasBackoff || (without === 0 && withRetries > 0)) return false;
  // With retries, the last call of a loop fails much less often than the others.
  const failureRateOf = (calls: readonly Request[]): number =>
    mean(calls.map(({ outcome }) => Number(outcome !== "ok")));
  return (
    mean(items) >= 2 &&
    failureRateOf(lists.map((calls) => calls.at(-1)!)) > 0.75 * failureRateOf(lists.flat())
  );
}

/** Returns a round timeout well above the slowest call, for calls that appear to have no timeout. */
export function longTimeoutOf(slowestUs: number): string {
  return slowestUs < 15e6 ? "30s" : `${Math.ceil(slowestUs / 30e6)}min`;
}

/** Returns the lowest plausible timeout that the traces allow. */
const tightTimeoutOf = (slowestUs: number): string =>
  formatMeasured(Number(Math.max(10_000, 1.5 * slowestUs).toPrecision(2)));

/**
 * The policy of calls of which none has failed. Such calls say nothing about retries.
 *
 * @param isTraced - Whether the caller records spans. A server's span can outlast the timeout, so it gives no bound.
 */
export function unknownPolicyOf(slowestUs: number, isTraced = true): Finding {
  const detail = isTraced ? "no call failed" : "the clients record no spans";
  const timeout = { ...unknownTimeoutOf(slowestUs), ...(!isTraced && { detail, atLeast: undefined }) };
  const maxAttempts: Finding = { value: 1, basis: "lower bound", detail, alternative: 3 };
  return {
    value: { timeout: timeout.value },
    basis: "assumed",
    detail: isTraced
      ? `lower bounds are a timeout of ${formatMeasured(slowestUs)} and 1 attempt`
      : `${detail}; slow requests in normal operation took ${formatMeasured(slowestUs)}`,
    alternative: { timeout: timeout.alternative, retry: { maxAttempts: maxAttempts.alternative } },
    parts: new Map<string, Finding | Findings>([
      ["timeout", timeout],
      ["retry", new Map([["maxAttempts", maxAttempts]])],
    ]),
  };
}

function unknownTimeoutOf(slowestUs: number): Finding {
  return {
    value: longTimeoutOf(slowestUs),
    basis: "assumed",
    detail: "never fired",
    atLeast: formatMeasured(slowestUs),
    alternative: tightTimeoutOf(slowestUs),
  };
}

const slowestOf = (attempts: readonly Request[]): number =>
  attempts.reduce((slowest, one) => Math.max(slowest, callTimeOf(one)), 0);

/** A clock that is set forward by less than this hardly changes a bound. */
const MIN_STEP_US = 50_000;

/**
 * Returns the answered attempts whose duration shows that any timeout is longer. An attempt that spans a pause or a step
 * of the caller's clock does not, because its timer did not run for that long.
 */
function reliablyTimed(attempts: readonly Request[]): Request[] {
  const gapOf = (one: Request): number => callTimeOf(one) - (one.endUs - one.startUs);
  const gaps = sortedOf(attempts.map(gapOf));
  const maxGapUs = gaps.length === 0 ? 0 : 3 * Math.max(0, percentile(gaps, 0.9)) + MIN_STEP_US;
  // A server span that is longer than the request that made the call was not awaited.
  const wasAwaited = (one: Request): boolean =>
    one.hasClientSpan || one.caller === undefined || callTimeOf(one) <= durationOf(one.caller);
  return attempts.filter(
    (one) => (one.outage ?? one.caller?.outage) !== "timeout" && gapOf(one) <= maxGapUs && wasAwaited(one),
  );
}

/**
 * Returns the longest duration that some periods reach on two separate occasions, if there are two. An unnoticed step
 * of all clocks lengthens only the periods that contain it, and these overlap.
 */
function longestRepeated(periods: readonly Period[]): number {
  const lengthOf = ([fromUs, toUs]: Period): number => toUs - fromUs;
  const longestOf = (some: readonly Period[]): Period =>
    some.reduce((most, one) => (lengthOf(one) > lengthOf(most) ? one : most), [0, 0]);
  const longest = longestOf(periods);
  const others = periods.filter(([fromUs, toUs]) => toUs < longest[0] || fromUs > longest[1]);
  return lengthOf(others.length === 0 ? longest : longestOf(others));
}

const periodOf = ({ sentUs, receivedUs }: Request): Period => [sentUs, receivedUs];

/** Returns the longest time for which some attempts certainly waited without a timeout. */
export const minTimeoutOf = (attempts: readonly Request[]): number =>
  longestRepeated(reliablyTimed(attempts).map(periodOf));

/** Returns the policy of the calls from one service to another, or undefined if no attempt has failed. */
export function inferPolicy(calls: readonly Request[], toleranceUs: number): Findings | undefined {
  const chains = calls.filter(({ outcome }) => outcome !== "ok").map(attemptsOf);
  if (chains.length === 0) return undefined;
  const attempts = calls.concat(chains.flatMap((chain) => chain.slice(1)));
  const cut = findCutAttempts(chains, toleranceUs);
  const whole = cut.size === 0 ? attempts : attempts.filter((one) => !cut.has(one));
  const policy: Findings = new Map([
    ["timeout", findGrowingTimeout(calls, chains, toleranceUs) ?? latestTimeoutOf(whole, toleranceUs)],
  ]);
  if (cut.size >= MIN_OWN_FAILURES) policy.set("deadline", deadlineOf(calls, cut, toleranceUs));
  const retry = retryOf(chains, calls.length, cut);
  const timeout = findingOf(policy, "timeout")!;
  if (timeout.basis === "measured" && endWithCallers(whole, toleranceUs)) {
    policy.set("timeout", {
      value: timeout.value,
      basis: "assumed",
      detail: "the calls ended when their request ran out of time, as with a propagated deadline",
      alternative: longTimeoutOf(slowestOf(attempts)),
    });
    if (chains.every(({ length }) => length === 1))
      retry.set("maxAttempts", {
        value: 1,
        basis: "lower bound",
        detail: "no time was left for a retry",
        alternative: 3,
      });
  }
  return policy.set("retry", retry);
}

/** Returns whether abandoned attempts ended at the timeout of the request that made them, or a fixed time after its start. */
function endWithCallers(attempts: readonly Request[], toleranceUs: number): boolean {
  const abandoned = attempts.filter(({ outcome }) => outcome === "timeout");
  const inherited = abandoned.filter(
    (one) =>
      endsAtTimeout(one.caller!) &&
      one.caller!.endUs - one.receivedUs <= TIMEOUT_SPREAD * callTimeOf(one) + toleranceUs,
  );
  const spreadOf = (timeOf: (one: Request) => number): number => {
    const times = sortedOf(abandoned.map(timeOf));
    return percentile(times, 0.75) - percentile(times, 0.25);
  };
  return (
    2 * inherited.length > abandoned.length ||
    (abandoned.length >= MIN_OWN_FAILURES &&
      spreadOf(callTimeOf) >
        2 * spreadOf(({ receivedUs, caller }) => receivedUs - caller!.startUs) + toleranceUs)
  );
}

/** What the calls from one service to another show about any policy that a manifest states for them. */
export interface PolicyBounds {
  /** A shorter timeout would have ended an attempt that got a response. */
  readonly minTimeoutUs: number;
  /** A shorter deadline would have ended a call that got a response. */
  readonly minDeadlineUs: number;
  /** Most abandoned attempts ended within this time. Infinity if few were abandoned. */
  readonly maxTimeoutUs: number;
  /** The usual number of attempts of a call that ended with an error. Infinity if few did. */
  readonly attemptsOnError: number;
  /** Whether some retry has a client span of its own. */
  readonly hasTracedRetries: boolean;
  /** For each outcome that was retried, the failures that it stands for. */
  readonly retried: readonly (readonly string[])[];
}

export function policyBoundsOf(calls: readonly Request[], toleranceUs: number): PolicyBounds {
  const timed = new Set(reliablyTimed(calls.map(lastAttemptOf)));
  const answered = calls.filter((call) => {
    const last = lastAttemptOf(call);
    // Another error can come from a proxy, after several timeouts.
    const isFromServer = last.outcome === "error" && last.source === "server" && last.hasFailed;
    // During an outage, a server span can end after its untraced caller has hung up.
    return (
      (last.outcome === "ok" || isFromServer) &&
      timed.has(last) &&
      (last.hasClientSpan || last.outage === undefined)
    );
  });
  const attemptUs = longestRepeated(answered.map((call) => periodOf(lastAttemptOf(call))));
  const callUs = longestRepeated(answered.map((call) => [call.sentUs, lastAttemptOf(call).receivedUs]));
  const errors = calls.filter((call) => call.caller !== undefined && lastAttemptOf(call).outcome === "error");
  const failed = calls.filter(({ outcome }) => outcome !== "ok").flatMap(attemptsOf);
  const abandoned = sortedOf(failed.filter(({ outcome }) => outcome === "timeout").map(callTimeOf));
  return {
    minTimeoutUs: (1 - TIMEOUT_SPREAD) * attemptUs - toleranceUs,
    minDeadlineUs: (1 - TIMEOUT_SPREAD) * callUs - toleranceUs,
    maxTimeoutUs:
      abandoned.length < MIN_OWN_FAILURES
        ? Infinity
        : (1 + TIMEOUT_SPREAD) * percentile(abandoned, 0.9) + toleranceUs,
    attemptsOnError:
      errors.length < MIN_OWN_FAILURES ? Infinity : medianOf(errors.map((call) => attemptsOf(call).length)),
    hasTracedRetries: failed.some(({ retry }) => retry?.hasClientSpan === true),
    retried: (["timeout", "error"] as const)
      .filter((kind) => failed.some(({ outcome, retry }) => outcome === kind && retry !== undefined))
      .map((kind) => FAILURES[kind]),
  };
}

/** Returns the timeout of first attempts as an assumption, if retries often last longer than that. */
function findGrowingTimeout(
  calls: readonly Request[],
  chains: readonly (readonly Request[])[],
  toleranceUs: number,
): Finding | undefined {
  const retried = chains.filter((chain) => chain.length > 1 && chain[0]!.outcome === "timeout");
  const longer = retried.filter(([first, second]) => callTimeOf(second!) > 1.25 * callTimeOf(first!));
  if (longer.length < Math.max(MIN_OWN_FAILURES, 0.05 * retried.length)) return undefined;
  const timeout = timeoutOf(calls, toleranceUs);
  if (timeout.basis !== "measured") return undefined;
  const alternative = formatMeasured(slowestOf(retried.flat()));
  return {
    ...timeout,
    basis: "assumed",
    detail: "that of the first attempt; retries waited longer",
    alternative,
  };
}

/** Returns the last attempts that were abandoned sooner than the timeout of the attempts before them. */
function findCutAttempts(chains: readonly (readonly Request[])[], toleranceUs: number): Set<Request> {
  const earlierOf = (chain: readonly Request[]): number[] =>
    chain
      .slice(0, -1)
      .filter(({ outcome }) => outcome === "timeout")
      .map(callTimeOf);
  const times = sortedOf(chains.flatMap(earlierOf));
  const cut = chains.filter((chain) => {
    const [last, earlier] = [chain.at(-1)!, sortedOf(earlierOf(chain))];
    if (last.outcome !== "timeout" || earlier.length === 0) return false;
    // One timer can fire late, and another endpoint can have a longer timeout.
    const timeoutUs = Math.min(earlier[0]!, percentile(times, 0.5));
    return callTimeOf(last) < (1 - TIMEOUT_SPREAD) * timeoutUs - toleranceUs;
  });
  return new Set(cut.map((chain) => chain.at(-1)!));
}

function deadlineOf(calls: readonly Request[], cut: ReadonlySet<Request>, toleranceUs: number): Finding {
  const totalOf = (call: Request): number => lastAttemptOf(call).receivedUs - call.sentUs;
  const times = sortedOf(calls.filter((call) => cut.has(lastAttemptOf(call))).map(totalOf));
  const limitUs = (1 + TIMEOUT_SPREAD) * percentile(times, 0.1) + toleranceUs;
  const evidence = `cut short the last attempt of ${pluralize(cut.size, "call")}`;
  if (calls.filter((call) => totalOf(call) > limitUs).length <= 0.2 * cut.size)
    return measured(formatMeasured(percentile(times, 0.5)), evidence);
  return {
    value: formatMeasured(calls.reduce((longest, call) => Math.max(longest, totalOf(call)), 0)),
    basis: "assumed",
    detail: `${evidence}, after different times`,
    alternative: formatMeasured(percentile(times, 0.1)),
  };
}

/** Fewer failed calls do not show that an endpoint has a policy of its own. */
const MIN_OWN_FAILURES = 5;

/** Returns the measured policy settings that are stricter for one endpoint than for another of the same service. */
export function findStricterPolicies(
  calls: readonly Request[],
  toleranceUs: number,
): Map<Endpoint, Findings> {
  const stricter = new Map<Endpoint, Findings>();
  const groups = Map.groupBy(
    calls.filter(({ outcome }) => outcome !== "ok"),
    ({ endpoint }) => endpoint,
  );
  for (const [endpoint, failed] of groups) {
    if (failed.length < MIN_OWN_FAILURES || endpoint.service.endpoints.size === 1) continue;
    const policy = inferPolicy(
      calls.filter((call) => call.endpoint === endpoint),
      toleranceUs,
    )!;
    policy.delete("deadline");
    const others = calls.filter((call) => call.endpoint !== endpoint);
    const abandoned = failed.flatMap(attemptsOf).filter(({ outcome }) => outcome === "timeout");
    const limitUs =
      abandoned.length < MIN_OWN_FAILURES
        ? Infinity
        : 1.25 * medianOf(abandoned.map(callTimeOf)) + toleranceUs;
    const slower = others.filter((call) => call.outage === undefined && callTimeOf(call) > limitUs);
    if (findingOf(policy, "timeout")!.basis !== "measured" || slower.length < MIN_OWN_FAILURES)
      policy.delete("timeout");
    const { value, basis } = findingOf(policy.get("retry") as Findings, "maxAttempts")!;
    const failures = new Set(failed.map((call) => lastAttemptOf(call).outcome));
    const longer = others.filter(
      (call) =>
        call.retry !== undefined && failures.has(call.outcome) && attemptsOf(call).length > (value as number),
    );
    if (basis !== "measured" || longer.length < MIN_OWN_FAILURES) policy.delete("retry");
    if (policy.size > 0) stricter.set(endpoint, policy);
  }
  return stricter;
}

/** The number of most recent timeouts that must agree to show a changed setting. */
const MIN_LATEST_TIMEOUTS = 20;

/** Returns the timeout of all attempts or, if they do not agree, that of the latest ones. */
function latestTimeoutOf(attempts: readonly Request[], toleranceUs: number): Finding {
  const overall = timeoutOf(attempts, toleranceUs);
  if (overall.basis === "measured") return overall;
  const abandoned = attempts.filter(({ outcome }) => outcome === "timeout");
  const fromUs = sortedOf(abandoned.map(({ sentUs }) => sentUs)).at(-MIN_LATEST_TIMEOUTS) ?? Infinity;
  const { value, basis } = timeoutOf(
    attempts.filter(({ sentUs }) => sentUs >= fromUs),
    toleranceUs,
  );
  return basis === "measured"
    ? {
        value,
        basis: "assumed",
        detail: `that of the last ${MIN_LATEST_TIMEOUTS} timeouts; other calls do not fit it`,
        alternative: overall.alternative === value ? overall.value : overall.alternative,
      }
    : overall;
}

/** More occasions on which calls outlast a timeout are not due to pauses of the caller. */
const MAX_PAUSES = 3;

function timeoutOf(attempts: readonly Request[], toleranceUs: number): Finding {
  const times = sortedOf(attempts.filter(({ outcome }) => outcome === "timeout").map(callTimeOf));
  const answered = attempts.filter(({ outcome }) => outcome !== "timeout");
  if (times.length > 0) {
    // A timer fires late, but never early. A call can also end early for other reasons, so the minimum is not used.
    const firedUs = percentile(times, 0.1);
    const roundUs = Number(firedUs.toPrecision(2));
    const timeoutUs = Math.abs(firedUs - roundUs) <= 0.01 * roundUs + toleranceUs ? roundUs : firedUs;
    const isLate = (one: Request): boolean =>
      callTimeOf(one) > (1 + TIMEOUT_SPREAD) * timeoutUs + toleranceUs;
    const later = answered.filter(isLate).length;
    // The calls that one pause delays end together. Those with a longer timeout end at unrelated times.
    const occasionsOf = (some: readonly Request[]): number =>
      sortedOf(
        some.filter((one) => one.hasClientSpan && isLate(one)).map(({ receivedUs }) => receivedUs),
      ).filter((us, at, all) => at === 0 || us - all[at - 1]! > TIMEOUT_SPREAD * timeoutUs + toleranceUs)
        .length;
    const pauses = occasionsOf(answered);
    const longer = attempts.filter((one) => one.outcome === "timeout" && callTimeOf(one) > 1.25 * timeoutUs);
    // If the caller's process pauses, a response can be handled before the timer that has expired.
    const mayBeLater = (times.length >= 5 ? 0.2 * times.length : 0) + 0.001 * answered.length;
    const isSharp =
      percentile(times, 0.75) <= (1 + TIMEOUT_SPREAD) * firedUs + toleranceUs &&
      occasionsOf(longer) <= Math.max(MAX_PAUSES, 0.02 * times.length);
    if (isSharp && later <= mayBeLater && pauses <= MAX_PAUSES)
      return measured(formatMeasured(timeoutUs), `fired ${pluralize(times.length, "time")}`);
    const when = isSharp ? formatMeasured(timeoutUs) : "different times";
    return {
      value: longTimeoutOf(slowestOf(attempts)),
      basis: "assumed",
      detail: `calls were abandoned after ${when}, but some took ${formatMeasured(slowestOf(attempts))}`,
      alternative: isSharp ? formatMeasured(timeoutUs) : tightTimeoutOf(slowestOf(attempts)),
    };
  }
  return unknownTimeoutOf(minTimeoutOf(attempts));
}

/** The failures of the scenario format that each outcome stands for. */
export const FAILURES = {
  timeout: ["timeout"],
  error: ["error", "throttled", "rejected", "disconnected"],
} as const;

/**
 * @param chains - The attempts of each call whose first attempt failed.
 * @param cut - The attempts that a deadline ended. More might have followed them.
 */
function retryOf(
  chains: readonly (readonly Request[])[],
  calls: number,
  cut: ReadonlySet<Request>,
): Findings {
  const most = chains.reduce((longest, { length }) => Math.max(longest, length), 1);
  const retried = new Set(chains.flatMap((chain) => chain.slice(0, -1).map(({ outcome }) => outcome)));
  const failed = chains.filter((chain) => chain.at(-1)!.outcome !== "ok");
  const exhausted = failed.filter((chain) => most === 1 || retried.has(chain.at(-1)!.outcome));
  const full = exhausted.filter((chain) => chain.length === most && !cut.has(chain.at(-1)!)).length;
  // Calls that end after fewer attempts point to a deadline or a retry budget, which hides the limit.
  const isExact = full > 0 && 2 * full >= exhausted.length;
  // Many callers retry timeouts, but not errors.
  const isUntested = most === 1 && failed.every(([first]) => first!.outcome === "error");
  const detail = `${pluralize(failed.length, "error")} not retried, but no call timed out`;
  if (isUntested)
    return new Map([["maxAttempts", { value: 1, basis: "lower bound", detail, alternative: 3 }]]);
  const ended = exhausted.filter((chain) => !cut.has(chain.at(-1)!));
  const unknown = unknownAttemptsOf(calls, chains.length / calls, most, ended.length + cut.size === 0);
  const maxAttempts =
    findAttemptsInLoop(chains, ended, most, unknown.value as number) ??
    findLoweredAttempts(chains, ended, most) ??
    findUnevenAttempts(chains, ended) ??
    (isExact
      ? measured(
          most,
          `${pluralize(full, "call")} failed after ${most === 1 ? "one attempt" : "all of them"}${most > 1 && !retried.has("timeout") ? ", unless a time limit ended the retries" : ""}`,
        )
      : unknown);
  const retry: Findings = new Map([["maxAttempts", maxAttempts]]);
  if (most === 1) return retry;
  for (const [key, finding] of backoffOf(chains)) retry.set(key, finding);
  if (most === 2 && maxAttempts.basis === "measured") retry.delete("multiplier");
  if (retried.size === 1) {
    const outcome = retried.has("timeout") ? "timeout" : "error";
    if (failed.length > exhausted.length)
      retry.set("retryOn", measured(FAILURES[outcome], "other failures were not retried"));
    else if (outcome === "error")
      retry.set("retryOn", {
        value: [...FAILURES.error, ...FAILURES.timeout],
        basis: "assumed",
        detail: "errors were retried, but no call timed out",
        alternative: FAILURES.error,
      });
  }
  const unretried = exhausted.filter((chain) => chain.length === 1 && chain[0]!.outcome === "error").length;
  if (unretried >= MIN_OWN_FAILURES)
    retry.set("retryOn", {
      value: findingOf(retry, "retryOn")?.value ?? [...FAILURES.error, ...FAILURES.timeout],
      basis: "assumed",
      detail: `${unretried} of ${chains.length} failed calls were not retried, as with a retry budget or a list of status codes`,
      alternative: FAILURES.timeout,
    });
  return retry;
}

/**
 * Returns the fewest attempts after which a call failed, if the longest chains can include further items of a loop.
 *
 * @param enough - The result if no call failed.
 */
function findAttemptsInLoop(
  chains: readonly (readonly Request[])[],
  exhausted: readonly (readonly Request[])[],
  most: number,
  enough: number,
): Finding | undefined {
  const isUncertain = ([first]: readonly Request[]): boolean =>
    first!.caller?.endpoint.uncertainRetries?.has(first!.endpoint) === true;
  if (most === 1 || !chains.filter(({ length }) => length === most).every(isUncertain)) return undefined;
  const value = exhausted.reduce((fewest, { length }) => Math.min(fewest, length), enough);
  const detail = "without a backoff, a retry looks like the next item of a loop";
  return { value, basis: "assumed", detail, alternative: value === most ? most + 2 : most };
}

/** Returns the attempts of the latest failed calls, if earlier calls made more too often for that to be chance. */
function findLoweredAttempts(
  chains: readonly (readonly Request[])[],
  exhausted: readonly (readonly Request[])[],
  most: number,
): Finding | undefined {
  const sentOf = (chain: readonly Request[]): number => chain[0]!.sentUs;
  const value = exhausted.toSorted((a, b) => sentOf(a) - sentOf(b)).at(-1)?.length ?? most;
  if (value === most) return undefined;
  const longer = chains.filter(({ length }) => length > value);
  const changeUs = longer.reduce((latest, chain) => Math.max(latest, sentOf(chain)), -Infinity);
  const stopped = exhausted.filter(({ length }) => length === value);
  const later = stopped.filter((chain) => sentOf(chain) > changeUs).length;
  // Without a change, any order of these calls is equally likely.
  let surprise = 0;
  for (let at = 0; at < later; at++)
    surprise += ln((stopped.length + longer.length - at) / (stopped.length - at));
  if (surprise < MIN_SURPRISE) return undefined;
  const detail = `that of the last ${pluralize(later, "failed call")}; earlier calls made up to ${most}`;
  return { value, basis: "assumed", detail, alternative: most };
}

/** Returns the attempts of one of the caller's endpoints, if another makes more to the same callee. */
function findUnevenAttempts(
  chains: readonly (readonly Request[])[],
  exhausted: readonly (readonly Request[])[],
): Finding | undefined {
  const mostOf = (some: typeof chains): number =>
    some.reduce((most, { length }) => Math.max(most, length), 0);
  const isExhausted = new Set(exhausted);
  for (const same of Map.groupBy(chains, ([first]) => first!.endpoint).values()) {
    const most = mostOf(same);
    for (const own of Map.groupBy(same, ([first]) => first!.caller?.endpoint).values()) {
      const value = mostOf(own);
      const full = own.filter((chain) => chain.length === value && isExhausted.has(chain)).length;
      if (value === most || full < MIN_OWN_FAILURES) continue;
      const detail = `${pluralize(full, "call")} of one endpoint failed after all of them, but another made up to ${most}`;
      return { value, basis: "assumed", detail, alternative: most };
    }
  }
  return undefined;
}

function unknownAttemptsOf(calls: number, failureRate: number, most: number, isUnused: boolean): Finding {
  const failuresWith = (attempts: number): number => calls * pow(failureRate, attempts);
  const detail = isUnused
    ? "no call failed after all of them"
    : "most failed calls ended sooner, as at a deadline, or as replicas with fewer attempts do";
  if (!isUnused || failuresWith(most) < 3 || failureRate > 0.9)
    return { value: most, basis: "lower bound", detail, alternative: most + 2 };
  // Simulated attempts fail independently, so the lower bound would fail calls that the real system completed.
  let value = most;
  while (failuresWith(value) > 0.5) value++;
  return {
    value,
    basis: "assumed",
    detail: "enough for no call to fail, as in the traces",
    atLeast: most,
    alternative: most,
  };
}

/** Fewer waits do not show their spread or their growth. */
const MIN_BACKOFFS = 10;

/** A larger uncertainty does not separate the usual multipliers of a backoff, such as 1.5, 2 and 2.5. */
const MAX_MULTIPLIER_ERROR = 0.5;

function backoffOf(chains: readonly (readonly Request[])[]): [string, Finding][] {
  const waits = chains.flatMap((chain) =>
    chain.slice(1).map((retry, index) => ({
      index,
      us: Math.max(0, retry.sentUs - chain[index]!.receivedUs),
      atUs: retry.sentUs,
    })),
  );
  const [first, second, ...later] = Array.from(Map.groupBy(waits, ({ index }) => index).values(), (group) =>
    sortedOf(group.map(({ us }) => us)),
  );
  // The ends of a uniform range, from two quantiles that a late timer does not move.
  const [lowUs, highUs] = [percentile(first!, 0.1), percentile(first!, 0.9)];
  const marginUs = (highUs - lowUs) / 8;
  const lowest = Math.round((20 * Math.max(0, lowUs - marginUs)) / Math.max(1, highUs + marginUs)) / 20;
  const hasJitter = lowest < 0.85 && highUs >= 1_000;
  const isGrowthKnown = second !== undefined && second.length >= (hasJitter ? MIN_BACKOFFS : 1);
  const growth = isGrowthKnown ? percentile(second, 0.5) / Math.max(1, percentile(first!, 0.5)) : undefined;
  const backoffUs = hasJitter ? highUs + marginUs : percentile(first!, 0.5);
  // Among waits that grew, the latest one with enough samples shows any cap.
  const last = later.findLastIndex(({ length }) => length >= (hasJitter ? MIN_BACKOFFS : 1));
  const lastGrowth =
    last < 0 ? Infinity : percentile(later[last]!, 0.5) / Math.max(1, percentile(first!, 0.5));
  const isCapped = growth !== undefined && growth > 1.25 && lastGrowth < 0.7 * pow(growth, last + 2);
  const cap = formatMeasured(Number((backoffUs * Math.max(1, isCapped ? lastGrowth : 1)).toPrecision(2)));
  const hasStopped =
    isCapped && percentile(later[last]!, 0.5) < 1.25 * percentile(later[last - 1] ?? second!, 0.5);
  const maxBackoff: Finding = hasStopped
    ? measured(cap, "later waits stopped growing")
    : { value: cap, basis: "assumed", detail: "later waits grew more slowly" };
  // Use a round factor unless it differs by more than late timers and chance can explain.
  const error = 0.04 + (hasJitter ? (2 * (1 - lowest)) / Math.sqrt(second?.length ?? 1) : 0);
  const ratio = Math.max(1, growth ?? 2);
  const isRough = error * ratio > MAX_MULTIPLIER_ERROR;
  const round = isRough && Math.abs(ratio - 2) <= error * ratio ? 2 : Math.round(2 * ratio) / 2;
  const multiplier = Math.abs(round - ratio) <= error * ratio ? round : Number(ratio.toFixed(1));
  const findings: [string, Finding][] = [
    ...(isCapped ? [["maxBackoff", maxBackoff] as [string, Finding]] : []),
    [
      "initialBackoff",
      measured(
        formatMeasured(Number(backoffUs.toPrecision(2))),
        pluralize(first!.length, "first retry", "first retries"),
      ),
    ],
    [
      "jitter",
      {
        value: hasJitter ? `${formatPercent(lowest)}..100%` : "100%",
        basis: first!.length < MIN_BACKOFFS ? "assumed" : "measured",
        ...(!hasJitter && { detail: "each wait is 100% of the backoff, without randomness" }),
      },
    ],
    ["multiplier", { value: multiplier, basis: growth === undefined || isRough ? "assumed" : "measured" }],
  ];
  const fits = Array.from(Map.groupBy(waits, ({ index }) => index)).every(([index, group]) => {
    if (index > 0 && growth === undefined) return true;
    const longestUs = backoffUs * Math.min(pow(multiplier, index), isCapped ? lastGrowth : Infinity);
    const all = group.toSorted((a, b) => a.atUs - b.atUs).map(({ us }) => us);
    // Also test the latest waits alone, because a late change hardly affects the overall quantiles.
    return [all, all.slice(-2 * MIN_BACKOFFS)].every((some) =>
      isUniform(sortedOf(some), (hasJitter ? lowest : 1) * longestUs, longestUs),
    );
  });
  const filled = chains.filter(([failed, retry]) =>
    failed!.caller?.calls.some(
      (call) =>
        retry !== undefined &&
        call.sentUs >= failed!.receivedUs &&
        call.receivedUs <= retry.sentUs &&
        callTimeOf(call) > TIMEOUT_SPREAD * (retry.sentUs - failed!.receivedUs),
    ),
  );
  const isBusy = 2 * filled.length > first!.length;
  const detail = isBusy
    ? "other calls fill the time between the attempts"
    : "the waits fit no single exponential backoff; it may have changed";
  return fits && !isBusy
    ? findings
    : findings.map(([key, { value }]) => [key, { value, basis: "assumed", detail }]);
}

/** Returns whether sorted waits can come from a uniform range, given their number and the delay of timers. */
function isUniform(waitsUs: Float64Array, lowUs: number, highUs: number): boolean {
  // The critical value of the Kolmogorov-Smirnov test at a level of 0.1%.
  const slackUs = (2 * (highUs - lowUs)) / Math.sqrt(waitsUs.length) + 0.15 * highUs + MIN_OUTLASTING_US;
  return (waitsUs.length < MIN_BACKOFFS ? [0.5] : [0.15, 0.3, 0.5, 0.7, 0.85]).every(
    (at) => Math.abs(percentile(waitsUs, at) - lowUs - at * (highUs - lowUs)) <= slackUs,
  );
}
