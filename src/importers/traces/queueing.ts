/** Finds where requests waited: for a service's slots, or for a connection of their caller's pool. */
import { groupBy, percentile, popFromHeap, pushOnHeap } from "../../base/index.ts";
import { findLimit, peakOverlap, type Limit } from "./concurrency-limit.ts";
import { callTimeOf, sortedOf } from "./policies.ts";
import type { Request } from "./requests.ts";

/** The waits that have been found in the caller's view of a request. */
export interface CallWaits {
  /** The part of each call's time that was a wait before its server span. */
  readonly insideUs: Map<Request, number>;
  /** The calls that waited for an unknown time before their client span. */
  readonly delayed: Set<Request>;
}

/** Reads the columns of `Visits` from a request. */
interface View {
  readonly replicaOf: (request: Request) => number;
  readonly arrivalOf: (request: Request) => number;
  readonly endOf: (request: Request) => number;
  readonly elapsedOf: (request: Request) => number;
}

/** Applies `findLimit` to requests, and reports each one's wait if the limit was reached. */
function limitOf(
  requests: readonly Request[],
  { replicaOf, arrivalOf, endOf, elapsedOf }: View,
  onWait: (request: Request, waitUs: number) => void,
  toleranceUs: number,
): Limit {
  const replicas = Array.from(groupBy(requests, replicaOf).values(), (own) =>
    own.sort((a, b) => arrivalOf(a) - arrivalOf(b)),
  );
  const visits = replicas.map((own) => {
    const columnOf = (valueOf: (request: Request) => number): Float64Array =>
      new Float64Array(own.length).map((_, at) => valueOf(own[at]!));
    return {
      arrivalsUs: columnOf(arrivalOf),
      endsUs: columnOf(endOf),
      elapsedUs: columnOf((request) => (isCutShort(request) ? NaN : elapsedOf(request))),
      classes: own.map(({ endpoint }) => endpoint),
    };
  });
  const limit = findLimit(visits, toleranceUs);
  for (const [replica, waitsUs] of limit.waitsUs?.entries() ?? [])
    for (const [at, waitUs] of waitsUs.entries()) {
      const elapsedUs = visits[replica]!.elapsedUs[at]!;
      if (waitUs > 0)
        onWait(
          replicas[replica]![at]!,
          Math.round(Number.isNaN(elapsedUs) ? waitUs : Math.min(waitUs, Math.max(0, elapsedUs))),
        );
    }
  return limit;
}

/** A span can end when its caller hangs up while the work goes on, and a rejected request does not wait for a slot. */
const isCutShort = ({ outcome, outage, hasFailed, calls }: Request): boolean =>
  outcome === "timeout" || outage === "timeout" || (outage !== undefined && hasFailed && calls.length === 0);

/** Returns the limit of a service whose spans include the time in its queue, and sets `queuedUs`. */
export function findServerLimit(
  requests: readonly Request[],
  { delayed }: CallWaits,
  toleranceUs: number,
): Limit {
  for (const request of requests) request.queuedUs = 0;
  return limitOf(
    requests.filter(({ source }) => source !== "lost"),
    {
      replicaOf: ({ instance }) => instance,
      arrivalOf: ({ startUs }) => startUs,
      endOf: ({ endUs }) => endUs,
      elapsedOf: ({ startUs, endUs, calls }) =>
        delayed.has(calls[0]!) ? NaN : Math.min(endUs, calls[0]?.sentUs ?? endUs) - startUs,
    },
    (request, waitUs) => (request.queuedUs = waitUs),
    toleranceUs,
  );
}

/** Returns whether both spans of a synchronous call are known. */
export const hasBothSpans = ({ source, hasClientSpan, topic }: Request): boolean =>
  source === "server" && hasClientSpan && topic === undefined;

/** Returns the part of a call's time that is outside its server span and is not a known wait. */
export const overheadOf = (call: Request, { insideUs }: CallWaits): number =>
  callTimeOf(call) - (call.endUs - call.startUs) - (insideUs.get(call) ?? 0);

/** Returns the limit of a service whose spans start only once a request has a slot, as with a thread pool. */
export function findLimitBeforeSpans(
  requests: readonly Request[],
  waits: CallWaits,
  toleranceUs: number,
): Limit {
  const calls = requests.filter(hasBothSpans);
  const transitUs =
    calls.length === 0 ? 0 : percentile(sortedOf(calls.map((call) => overheadOf(call, waits))), 0.1);
  return limitOf(
    calls,
    {
      replicaOf: ({ instance }) => instance,
      arrivalOf: (call) => call.startUs - overheadOf(call, waits) + transitUs,
      endOf: ({ endUs }) => endUs,
      elapsedOf: (call) => overheadOf(call, waits),
    },
    (call, waitUs) => waits.insideUs.set(call, (waits.insideUs.get(call) ?? 0) + waitUs),
    toleranceUs,
  );
}

/** Returns the size of the pool that one service has for its calls to another, or undefined if none was exhausted. */
export function findPool(
  attempts: readonly Request[],
  waits: CallWaits,
  toleranceUs: number,
): Pick<Limit, "atLeast" | "isExact"> | undefined {
  const limit = limitOf(
    attempts.filter(hasBothSpans),
    {
      replicaOf: ({ caller }) => caller!.instance,
      arrivalOf: ({ sentUs }) => sentUs,
      endOf: ({ receivedUs }) => receivedUs,
      elapsedOf: (call) => overheadOf(call, waits),
    },
    (call, waitUs) => waits.insideUs.set(call, waitUs),
    toleranceUs,
  );
  return limit.isReached ? limit : findPoolBeforeSpans(attempts, waits, toleranceUs);
}

const MIN_HANDOFFS = 10;
/** The time within which a pool passes a connection on, in addition to the tolerance. */
const HANDOFF_US = 500;

/**
 * Finds a pool whose wait precedes the client span. The calls then never exceed its size, and at that size they start
 * just as the call of another request ends, much more often than they do below it.
 */
function findPoolBeforeSpans(
  attempts: readonly Request[],
  waits: CallWaits,
  toleranceUs: number,
): Pick<Limit, "atLeast" | "isExact"> | undefined {
  const replicas = Array.from(
    groupBy(
      attempts.filter(({ hasClientSpan }) => hasClientSpan),
      ({ caller }) => caller!.instance,
    ).values(),
    (own) => own.toSorted((a, b) => a.sentUs - b.sentUs),
  );
  const size = replicas.reduce(
    (most, calls) =>
      Math.max(
        most,
        peakOverlap(
          calls.map(({ sentUs }) => sentUs),
          calls.map(({ receivedUs }) => receivedUs),
          toleranceUs,
        ),
      ),
    0,
  );
  let handoffs = 0;
  const filled: Request[] = [];
  const endsFirst = (a: Request, b: Request): boolean => a.receivedUs < b.receivedUs;
  for (const calls of replicas) {
    const active: Request[] = [];
    let released: Request | undefined;
    for (const call of calls) {
      while (active.length > 0 && active[0]!.receivedUs <= call.sentUs + toleranceUs)
        released = popFromHeap(active, endsFirst);
      pushOnHeap(active, call, endsFirst);
      if (active.length < size) continue;
      filled.push(call);
      const { caller } = call;
      // A caller that only now got a slot of its own service did not wait for a connection.
      const wasWaiting =
        released !== undefined &&
        released.caller !== caller &&
        caller!.startUs + caller!.queuedUs < released.receivedUs - toleranceUs;
      if (wasWaiting && call.sentUs - released!.receivedUs <= HANDOFF_US + toleranceUs) handoffs++;
    }
  }
  // By chance, a call starts that soon after an end about as often as the window fits between two ends.
  const typicalUs = attempts.length === 0 ? 0 : percentile(sortedOf(attempts.map(callTimeOf)), 0.5);
  const chance = (size * (HANDOFF_US + 2 * toleranceUs)) / typicalUs;
  if (handoffs < MIN_HANDOFFS || handoffs < Math.max(0.15, 4 * chance) * filled.length) return undefined;
  for (const call of filled) waits.delayed.add(call);
  return { atLeast: size, isExact: true };
}
