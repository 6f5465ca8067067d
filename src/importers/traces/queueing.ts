/** Finds where requests waited: for a service's slots, or for a connection of their caller's pool. */
import { groupBy, percentile, popFromHeap, pushOnHeap } from "../../base/index.ts";
import { findLimit, peakOverlap, type Limit } from "./concurrency-limit.ts";
import { callTimeOf, sortedOf } from "./policies.ts";
import { requestsOf, type Request, type Service } from "./requests.ts";
import { quickFailuresOf } from "./shedding.ts";

/** The waits that have been found in the caller's view of a request. */
export interface CallWaits {
  /** The part of each call's time that was a wait before its server span. */
  readonly insideUs: Map<Request, number>;
  /** The calls that waited for an unknown time before their client span. */
  readonly delayed: Set<Request>;
}

export type ReachedLimit = Pick<Limit, "atLeast" | "isExact"> & { readonly hasContention?: boolean };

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
  const replicas = [...groupBy(requests, replicaOf).values()];
  const visits = replicas.map((unsorted, replica) => {
    // Requests are scattered in memory, so each pass over them is slow.
    const keys = new Float64Array(unsorted.length).map((_, at) => arrivalOf(unsorted[at]!));
    const order = Array.from(keys, (_, at) => at).sort((a, b) => keys[a]! - keys[b]!);
    const own = (replicas[replica] = order.map((at) => unsorted[at]!));
    const [arrivalsUs, endsUs, elapsedUs] = [keys.slice(), keys.slice(), keys.slice()];
    const classes = own.map((request, at) => {
      arrivalsUs[at] = keys[order[at]!]!;
      endsUs[at] = endOf(request);
      elapsedUs[at] = isCutShort(request) || request.isMistimed ? NaN : elapsedOf(request);
      return request.endpoint;
    });
    return { arrivalsUs, endsUs, elapsedUs, classes };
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

export interface ServerLimit extends Limit {
  /** Whether a request releases it before its first call, as it does a lock. Otherwise, it limits the slots. */
  readonly isLock?: boolean;
}

/** Returns the time at which a request makes its first call, or ends without one. */
export const leadEndOf = ({ endUs, calls }: Request): number => Math.min(endUs, calls[0]?.sentUs ?? endUs);

/** Returns the limit of a service whose spans include the time in its queue, and sets `queuedUs`. */
export function findServerLimit(service: Service, { delayed }: CallWaits, toleranceUs: number): ServerLimit {
  const all = requestsOf(service);
  const quick = quickFailuresOf(service);
  const requests = all.filter((request) => request.source !== "lost" && !quick.has(request));
  const heldUntil = (endOf: View["endOf"]): Limit => {
    for (const request of all) request.queuedUs = 0;
    return limitOf(
      requests,
      {
        replicaOf: ({ instance }) => instance,
        arrivalOf: ({ startUs }) => startUs,
        endOf,
        elapsedOf: (request) => (delayed.has(request.calls[0]!) ? NaN : leadEndOf(request) - request.startUs),
      },
      (request, waitUs) => (request.queuedUs = waitUs),
      toleranceUs,
    );
  };
  const slots = heldUntil(({ endUs }) => endUs);
  if (!(slots.isReached || slots.hasContention) || requests.every(({ calls }) => calls.length === 0))
    return slots;
  const queuedUs = Float64Array.from(requests, (request) => request.queuedUs);
  const lock = heldUntil(leadEndOf);
  if (lock.isExact && !lock.isLifo && lock.residual < slots.residual) return { ...lock, isLock: true };
  for (const [at, request] of requests.entries()) request.queuedUs = Math.round(queuedUs[at]!);
  return slots;
}

/** Returns whether both spans of a synchronous call are known. */
export const hasBothSpans = ({ source, hasClientSpan, topic }: Request): boolean =>
  source === "server" && hasClientSpan && topic === undefined;

/** Returns the part of a call's time that is outside its server span and is not a known wait. */
export const overheadOf = (call: Request, { insideUs }: CallWaits): number =>
  callTimeOf(call) - (call.endUs - call.startUs) - (insideUs.get(call) ?? 0);

/** Returns the limit of a service whose spans start only once a request has a slot, as with a thread pool or a consumer. */
export function findLimitBeforeSpans(
  requests: readonly Request[],
  waits: CallWaits,
  toleranceUs: number,
): Limit {
  const isMessage = ({ source, hasClientSpan, topic }: Request): boolean =>
    source === "server" && hasClientSpan && topic !== undefined;
  // A message waits in its broker. The time since it was sent includes the offset of the clocks, as `transitUs` does.
  const isConsumer = 2 * requests.filter(isMessage).length > requests.length;
  const calls = requests.filter(
    isConsumer ? isMessage : (request) => hasBothSpans(request) && !request.isShed,
  );
  const delayOf = (call: Request): number =>
    isConsumer ? call.startUs - call.sentUs : overheadOf(call, waits);
  const transitUs = calls.length === 0 ? 0 : percentile(sortedOf(calls.map(delayOf)), 0.1);
  const leastUs = isConsumer ? calls.reduce((least, call) => Math.min(least, delayOf(call)), 0) : 0;
  return limitOf(
    calls,
    {
      replicaOf: ({ instance }) => instance,
      arrivalOf: (call) => call.startUs - delayOf(call) + transitUs,
      endOf: ({ endUs }) => endUs,
      elapsedOf: (call) => delayOf(call) - leastUs,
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
): ReachedLimit | undefined {
  const limit = limitOf(
    attempts.filter((call) => hasBothSpans(call) && !call.caller!.isMistimed),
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
const MAX_LEADS = 10_000;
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
): ReachedLimit | undefined {
  const replicas = Array.from(
    groupBy(
      attempts.filter(({ hasClientSpan, caller }) => hasClientSpan && !caller!.isMistimed),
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
  const leadsUs = attempts
    .slice(0, MAX_LEADS)
    .filter(({ caller }) => caller!.queuedUs === 0)
    .map(({ caller }) => leadEndOf(caller!) - caller!.startUs);
  const hasLead = leadsUs.length > 0 && percentile(sortedOf(leadsUs), 0.05) > 2 * (HANDOFF_US + toleranceUs);
  let [handoffs, filled] = [0, 0];
  const delayed: Request[] = [];
  const endsFirst = (a: Request, b: Request): boolean => a.receivedUs < b.receivedUs;
  for (const calls of replicas) {
    const active: Request[] = [];
    let released: Request | undefined;
    let fullUntilUs = -Infinity;
    for (const call of calls) {
      if (active.length >= size) fullUntilUs = active[0]!.receivedUs;
      while (active.length > 0 && active[0]!.receivedUs <= call.sentUs + toleranceUs)
        released = popFromHeap(active, endsFirst);
      pushOnHeap(active, call, endsFirst);
      // If two connections are released together, the first of two waiters does not fill the pool.
      if (active.length >= size || call.sentUs - fullUntilUs <= HANDOFF_US + toleranceUs) delayed.push(call);
      if (active.length < size) continue;
      filled++;
      const { caller } = call;
      // A caller that only now got a slot of its own service did not wait for a connection, unless it had work to do first.
      const wasWaiting =
        released !== undefined &&
        released.caller !== caller &&
        caller!.startUs + (hasLead ? 0 : caller!.queuedUs) < released.receivedUs - toleranceUs;
      if (wasWaiting && call.sentUs - released!.receivedUs <= HANDOFF_US + toleranceUs) handoffs++;
    }
  }
  if (handoffs < MIN_HANDOFFS) return undefined;
  // By chance, a call starts that soon after an end about as often as the window fits between two ends.
  const typicalUs = percentile(sortedOf(attempts.map(callTimeOf)), 0.5);
  const chance = (size * (HANDOFF_US + 2 * toleranceUs)) / typicalUs;
  if (handoffs < Math.max(0.15, 4 * chance) * filled) return undefined;
  for (const call of delayed) waits.delayed.add(call);
  return { atLeast: size, isExact: true };
}
