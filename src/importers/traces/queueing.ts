/** Finds where requests waited: for a service's slots, or for a connection of their caller's pool. */
import {
  addToGroup,
  addValue,
  countLeading,
  createMoments,
  exp,
  mean,
  percentile,
  popFromHeap,
  pushOnHeap,
  sum,
  type Moments,
} from "../../base/index.ts";
import {
  findLimit,
  hasLock,
  type Visits,
  overlapsOf,
  peakOverlap,
  residualOfWork,
  Z,
  type Limit,
} from "./concurrency-limit.ts";
import { dependsOnLoad, MAX_OBSERVATIONS, SLACK, type Observation } from "./independence.ts";
import {
  attemptsOf,
  callTimeOf,
  durationOf,
  endsAtTimeout,
  lastAttemptOf,
  medianOf,
  sortedOf,
} from "./policies.ts";
import { requestsOf, type Endpoint, type Request, type Service } from "./requests.ts";
import { quickFailuresOf } from "./shedding.ts";

/** The waits that have been found in the caller's view of a request. */
export interface CallWaits {
  /** The part of each call's time that was a wait before its server span. */
  readonly insideUs: Map<Request, number>;
  /** The calls that waited for an unknown time before their client span. */
  readonly delayed: Set<Request>;
  /** Whether the traces are a sample, in which most of the requests that caused a wait can be missing. */
  readonly isSampled: boolean;
}

export type ReachedLimit = Pick<Limit, "atLeast" | "isExact" | "highest" | "releaseOffsetUs" | "rival"> & {
  readonly hasContention?: boolean;
  /** Whether a request holds a connection from its first call to its last. */
  readonly isTransaction?: boolean;
};

/** Reads the columns of `Visits` from a request. */
interface View {
  readonly replicaOf: (request: Request) => number;
  readonly arrivalOf: (request: Request) => number;
  readonly endOf: (request: Request) => number;
  readonly elapsedOf: (request: Request) => number;
  /** Whether other requests used the same limit, but their spans are missing. */
  readonly hasLost: boolean;
}

/** Returns the result for waits whose limit the scenario must not use. */
const unexplained = ({ residual }: Limit, atLeast: number): Limit => ({
  atLeast,
  isReached: false,
  isExact: false,
  isLifo: false,
  hasContention: true,
  residual,
  waitsUs: undefined,
});

/** Applies `findLimit` to requests, and reports each one's wait if the limit was reached. */
function limitOf(
  requests: readonly Request[],
  { replicaOf, arrivalOf, endOf, elapsedOf, hasLost }: View,
  onWait: (request: Request, waitUs: number) => void,
  { isSampled }: CallWaits,
  toleranceUs: number,
): Limit {
  const replicas = [...Map.groupBy(requests, replicaOf).values()];
  const visits = replicas.map((unsorted, replica) => {
    // Requests are scattered in memory, so each pass over them is slow.
    const keys = new Float64Array(unsorted.length).map((_, at) => arrivalOf(unsorted[at]!));
    const order = Array.from(keys, (_, at) => at).sort((a, b) => keys[a]! - keys[b]!);
    const own = (replicas[replica] = order.map((at) => unsorted[at]!));
    const [arrivalsUs, endsUs, elapsedUs] = [keys.slice(), keys.slice(), keys.slice()];
    const classes = own.map((request, at) => {
      arrivalsUs[at] = keys[order[at]!]!;
      endsUs[at] = endOf(request);
      elapsedUs[at] = isUntimed(request) ? NaN : elapsedOf(request);
      return request.endpoint;
    });
    return { arrivalsUs, endsUs, elapsedUs, classes };
  });
  const limit = findLimit(visits, toleranceUs, !isSampled && !hasLost);
  // A sample fits a smaller limit than the true one, which could not carry the whole load.
  if (isSampled && (limit.isReached || limit.hasContention))
    return unexplained(limit, limit.isReached ? limit.atLeast : 1);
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

/** With a larger fraction of a service's spans missing, its limit can be higher than it seems. */
const MAX_LOST = 0.02;

export const hasLostSpans = (requests: readonly Request[]): boolean =>
  requests.filter(({ source, outcome }) => source === "lost" && outcome === "ok").length >
  MAX_LOST * requests.length;

/** A span can end when its caller hangs up while the work goes on, and a rejected request does not wait for a slot. */
const isCutShort = (one: Request): boolean =>
  endsAtTimeout(one) ||
  one.outage === "timeout" ||
  (one.outage !== undefined && one.hasFailed && one.calls.length === 0);

const isUntimed = (request: Request): boolean => isCutShort(request) || request.isMistimed;

export interface ServerLimit extends Limit {
  /** Whether a request releases it before its first call, as it does a lock. Otherwise, it limits the slots. */
  readonly isLock?: boolean;
  /** Set if the endpoints do not share one queue, to the limit of each. Endpoints that share one have the same object. */
  readonly byEndpoint?: ReadonlyMap<Endpoint, ServerLimit>;
  /** The endpoints that take no slot, and that would use too little of the limit to matter. */
  readonly bypassing?: ReadonlySet<Endpoint>;
  /** The mean wait of a consumer's messages, if no limit explains it. */
  readonly brokerWaitUs?: number;
  /** The requests whose spans are too long to have held a slot, unlike the others of their endpoints. */
  readonly overlong?: ReadonlySet<Request>;
}

/** Returns the time at which a request makes its first call, or ends without one. */
export const leadEndOf = ({ endUs, calls }: Request): number => Math.min(endUs, calls[0]?.sentUs ?? endUs);

/** Requests that are taken to share a queue, with its limit and their waits. */
interface Part {
  readonly requests: readonly Request[];
  readonly limit: ServerLimit;
  readonly queuedUs: Float64Array;
}

/** A span can be a stream, or have a wrong end, if it is this many times as long as the 99th percentile. */
const OVERLONG = 3;
/** If at most this fraction of a service's busy time bypasses its slots, the scenario ignores the bypass. */
const MAX_BYPASS = 0.02;
/** The number of the busiest endpoints that are tried with a queue of their own. */
const MAX_QUEUES = 8;

const endpointOf = ({ endpoint }: Request): Endpoint => endpoint;
const busyOf = (parts: readonly Part[]): number =>
  sum(parts.map(({ requests, queuedUs }) => sum(requests.map((one, at) => durationOf(one) - queuedUs[at]!))));

/**
 * Returns the limit of a service whose spans include the time in its queue, and sets `queuedUs`. It compares one queue
 * for all requests with one that some of them bypass, and with a queue for each endpoint.
 */
export function findServerLimit(service: Service, waits: CallWaits, toleranceUs: number): ServerLimit {
  const all = requestsOf(service);
  const quick = quickFailuresOf(service);
  const requests = all.filter((request) => request.source !== "lost" && !quick.has(request));
  const longUs = requests.length === 0 ? 0 : OVERLONG * percentile(sortedOf(requests.map(durationOf)), 0.99);
  const isLong = (request: Request): boolean => durationOf(request) > longUs;
  // Without the quick failures, the remaining ones are those that waited, which would bias the fit.
  const isOutlier = (one: Request): boolean =>
    isLong(one) || (quick.size > 0 && one.hasFailed && one.calls.length === 0);
  const hasLost = hasLostSpans(all);
  const partOf = (some: readonly Request[]): Part => fitPart(some, waits, toleranceUs, isOutlier, hasLost);
  const shared = partOf(requests);
  const withoutBypass = (part: Part): Part[] => {
    const bypasses = (one: Request): boolean =>
      part.limit.unaffected?.has(one.endpoint) === true || isLong(one);
    const others = part.requests.filter(bypasses);
    if (others.length === 0 || others.length === part.requests.length) return [part];
    const rest = partOf(part.requests.filter((one) => !bypasses(one)));
    const parts = [rest, partOf(others)];
    return rest.limit.isReached && isBetter(parts, [part]) ? parts : [part];
  };
  // Long spans are left out, because they would dominate the variance of their endpoint.
  const residualOf = (parts: readonly Part[]): number => {
    const works = new Map<Endpoint, Moments>();
    for (const part of parts)
      for (const [at, request] of part.requests.entries()) {
        const elapsedUs = isLong(request) || isUntimed(request) ? NaN : leadOf(request, waits);
        if (!works.has(request.endpoint)) works.set(request.endpoint, createMoments());
        if (!Number.isNaN(elapsedUs)) addValue(works.get(request.endpoint)!, elapsedUs - part.queuedUs[at]!);
      }
    return sum(Array.from(works.values(), (work) => residualOfWork(work, toleranceUs)));
  };
  const isBetter = (parts: readonly Part[], others: readonly Part[]): boolean =>
    residualOf(parts) + Z * Z * Math.max(1, parts.length - others.length) < residualOf(others);
  // An endpoint that shares a queue can seem to have a smaller one of its own.
  const addPart = (parts: Part[], part: Part): void => {
    const [best] = parts
      .map((other, at) => {
        const joined = withoutBypass(partOf([...other.requests, ...part.requests]));
        return { at, joined, loss: residualOf(joined) - residualOf([other, part]) };
      })
      .sort((a, b) => a.loss - b.loss);
    if (best !== undefined && best.loss <= Z * Z) parts.splice(best.at, 1, ...best.joined);
    else parts.unshift(part);
  };
  let parts = withoutBypass(shared);
  if (service.endpoints.size > 1 && shared.limit.unaffected !== undefined) {
    const own = [...Map.groupBy(requests, endpointOf).values()]
      .sort((a, b) => b.length - a.length)
      .slice(0, MAX_QUEUES)
      .map(partOf)
      .filter(({ limit }) => limit.isReached || limit.hasContention);
    const separate = new Set(own.map((part) => part.requests[0]!.endpoint));
    const rest = requests.filter(({ endpoint }) => !separate.has(endpoint));
    const others = own.length > 0 && rest.length > 0 ? withoutBypass(partOf(rest)) : [];
    if (own.length > 0 && (!parts[0]!.limit.isExact || isBetter([...own, ...others], parts))) {
      const split: Part[] = [];
      for (const part of [...own, ...others.slice(0, 1)]) addPart(split, part);
      split.push(...others.slice(1));
      if (split.some(({ limit }) => limit.isExact) && isBetter(split, parts)) parts = split;
    }
  }
  for (const request of all) request.queuedUs = 0;
  for (const part of parts)
    for (const [at, request] of part.requests.entries()) request.queuedUs = Math.round(part.queuedUs[at]!);
  return parts.length === 1 ? parts[0]!.limit : joinParts(parts);
}

/** An endpoint belongs to the first part that has one of its requests. */
function joinParts(parts: readonly Part[]): ServerLimit {
  const owners = new Map<Endpoint, Part>();
  const overlong = new Set<Request>();
  for (const part of parts)
    for (const request of part.requests)
      if (!owners.has(request.endpoint)) owners.set(request.endpoint, part);
      else if (owners.get(request.endpoint) !== part) overlong.add(request);
  const [main, ...others] = [...new Set(owners.values())].sort(
    (a, b) => Number(b.limit.isReached) - Number(a.limit.isReached),
  ) as [Part, ...Part[]];
  const light = others.map((part) => ({
    ...part,
    requests: part.requests.filter((request) => !overlong.has(request)),
  }));
  if (light.every(({ limit }) => !limit.isReached) && busyOf(light) <= MAX_BYPASS * busyOf([main]))
    return {
      ...main.limit,
      overlong,
      bypassing: new Set(light.flatMap((part) => part.requests.map(endpointOf))),
    };
  // Unexplained waits can be for a queue that another part shares.
  const hasContention = [main, ...others].some(({ limit }) => limit.hasContention);
  const limits = new Map(
    parts.map((part) => [
      part,
      { ...part.limit, hasContention, isExact: part.limit.isExact && !hasContention },
    ]),
  );
  return {
    ...main.limit,
    isLock: false,
    isLifo: false,
    hasContention,
    byEndpoint: new Map(Array.from(owners, ([endpoint, part]) => [endpoint, limits.get(part)!])),
    overlong,
  };
}

/** Returns the time before a request's first call, or NaN if it includes the wait for a connection. */
export const leadOf = (request: Request, { delayed }: CallWaits): number =>
  delayed.has(request.calls[0]!) ? NaN : leadEndOf(request) - request.startUs;

/** The fraction by which an early release can exceed the work around a request's calls. */
const MAX_EXCESS = 0.1;

/** Returns whether a slot is released before a request's last call. The scenario would hold it for too long. */
const isReleasedBetweenCalls = ({ releaseOffsetUs }: Limit, requests: readonly Request[]): boolean =>
  releaseOffsetUs !== undefined &&
  -releaseOffsetUs > (1 + MAX_EXCESS) * mean(requests.map((one) => sum(outerWorkOf(one))));

/** @param isOutlier - Selects requests that hold a slot, but whose times would distort the fit. */
function fitPart(
  requests: readonly Request[],
  waits: CallWaits,
  toleranceUs: number,
  isOutlier: (request: Request) => boolean,
  hasLost: boolean,
): Part {
  const heldUntil = (endOf: View["endOf"]): Part => {
    for (const request of requests) request.queuedUs = 0;
    const limit = limitOf(
      requests,
      {
        replicaOf: ({ instance }) => instance,
        arrivalOf: ({ startUs }) => startUs,
        endOf,
        elapsedOf: (request) => (isOutlier(request) ? NaN : leadOf(request, waits)),
        hasLost,
      },
      (request, waitUs) => (request.queuedUs = waitUs),
      waits,
      toleranceUs,
    );
    const queuedUs = new Float64Array(requests.length);
    return {
      requests,
      limit,
      queuedUs: limit.isReached ? queuedUs.map((_, at) => requests[at]!.queuedUs) : queuedUs,
    };
  };
  let slots = heldUntil(({ endUs }) => endUs);
  const { isReached, isExact, hasContention, residual, releaseOffsetUs } = slots.limit;
  if (!(isReached || hasContention) || requests.every(({ calls }) => calls.length === 0)) return slots;
  // A pool hides the time before a call unless that time outlasts the congestion, which mimics a queue.
  const isCensored = !isExact && requests.some(({ calls }) => waits.delayed.has(calls[0]!));
  if (isCensored || isReleasedBetweenCalls(slots.limit, requests))
    slots = {
      requests,
      limit: { ...unexplained(slots.limit, slots.limit.atLeast), hasContention: !isCensored },
      queuedUs: new Float64Array(requests.length),
    };
  const { limit, queuedUs } = heldUntil(leadEndOf);
  return limit.isExact &&
    !limit.isLifo &&
    limit.residual < residual + (releaseOffsetUs === undefined ? 0 : Z * Z)
    ? { requests, limit: { ...limit, isLock: true }, queuedUs }
    : slots;
}

/**
 * Returns whether the time between an endpoint's calls includes waits that have not been found, as for a lock. Such a
 * gap lasts longer if other requests are in the same gap.
 */
export function hasWaitsBetweenCalls(
  { requests }: Endpoint,
  { delayed }: CallWaits,
  toleranceUs: number,
): boolean {
  if (requests.every(({ calls }) => calls.length === 0)) return false;
  const timed = requests.slice(0, MAX_OBSERVATIONS).filter((one) => one.source !== "lost" && !isUntimed(one));
  // A gap is identified by the endpoints that are called before and after it.
  const gaps = new Map<Endpoint | undefined, Map<Endpoint | undefined, Gap[]>>();
  for (const { instance, startUs, queuedUs, endUs, calls } of timed) {
    let fromUs = startUs + queuedUs;
    let before: Endpoint | undefined;
    for (const call of [...calls, undefined]) {
      if (!gaps.has(before)) gaps.set(before, new Map());
      const toUs = call?.sentUs ?? endUs;
      if (toUs >= fromUs - toleranceUs && !delayed.has(call!))
        addToGroup(gaps.get(before)!, call?.endpoint, { instance, fromUs, toUs });
      if (call === undefined) break;
      fromUs = Math.max(fromUs, call.topic === undefined ? lastAttemptOf(call).receivedUs : call.sentUs);
      before = call.endpoint;
    }
  }
  const slackUs = SLACK * mean(timed.map((one) => durationOf(one) - one.queuedUs)) + toleranceUs;
  return [...gaps].some(([before, byNext]) =>
    [...byNext.values()].some((same) => {
      const replicas = Array.from(Map.groupBy(same, ({ instance }) => instance).values(), visitsOf);
      const observations = replicas.flatMap((one) => observationsOf(one, toleranceUs));
      // `findServerLimit` has tested the work before the first call for a lock.
      return (
        dependsOnLoad(observations, slackUs) ||
        (before !== undefined && hasLock(replicas, toleranceUs + HANDOFF_US))
      );
    }),
  );
}

interface Gap {
  readonly instance: number;
  readonly fromUs: number;
  readonly toUs: number;
}

function visitsOf(gaps: Gap[]): Visits {
  gaps.sort((a, b) => a.fromUs - b.fromUs);
  return {
    arrivalsUs: new Float64Array(gaps.map(({ fromUs }) => fromUs)),
    endsUs: new Float64Array(gaps.map(({ toUs }) => toUs)),
    elapsedUs: new Float64Array(gaps.map(({ fromUs, toUs }) => toUs - fromUs)),
    classes: gaps.map(() => 0),
  };
}

const observationsOf = ({ arrivalsUs, endsUs, elapsedUs }: Visits, toleranceUs: number): Observation[] =>
  Array.from(overlapsOf(arrivalsUs, endsUs, toleranceUs), (load, at) => ({ us: elapsedUs[at]!, load }));

/** Returns the time that a request works before its first call and after its last. */
function outerWorkOf(request: Request): [leadUs: number, tailUs: number] {
  const { startUs, queuedUs, endUs, calls } = request;
  const doneUs = calls.reduce(
    (latest, call) =>
      Math.max(latest, call.topic === undefined ? lastAttemptOf(call).receivedUs : call.sentUs),
    startUs + queuedUs,
  );
  return [
    calls.length === 0 ? 0 : Math.max(0, leadEndOf(request) - startUs - queuedUs),
    Math.max(0, endUs - doneUs),
  ];
}

/** Returns copies of requests without some work at their end or else at their start, and the mean that was removed. */
export function withoutOuterWork(
  requests: readonly Request[],
  meanUs: number,
): { requests: Request[]; removedUs: number } {
  const outer = requests.map(outerWorkOf);
  const totalsUs = outer.map(sum);
  const removedUs = Math.min(meanUs, mean(totalsUs));
  // Some requests have less work than the mean that is removed, so the others make up for it.
  const scale = (mean(totalsUs) - removedUs) / (mean(totalsUs.map((us) => Math.max(0, us - removedUs))) || 1);
  return {
    removedUs,
    requests: requests.map((request, at) => {
      const cutUs = totalsUs[at]! - scale * Math.max(0, totalsUs[at]! - removedUs);
      const fromTailUs = Math.min(cutUs, outer[at]![1]);
      return {
        ...request,
        endUs: request.endUs - fromTailUs,
        queuedUs: request.queuedUs + cutUs - fromTailUs,
      };
    }),
  };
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
): ServerLimit {
  const isMessage = ({ source, hasClientSpan, topic }: Request): boolean =>
    source === "server" && hasClientSpan && topic !== undefined;
  // A message waits in its broker. The time since it was sent includes the offset of the clocks, as `transitUs` does.
  const isConsumer = 2 * requests.filter(isMessage).length > requests.length;
  const calls = requests.filter(
    isConsumer ? isMessage : (request) => hasBothSpans(request) && !request.isShed,
  );
  const delayOf = (call: Request): number =>
    isConsumer ? call.startUs - call.sentUs : overheadOf(call, waits);
  const delaysUs = sortedOf(calls.map(delayOf));
  // If nearly all requests wait, even a low percentile includes a wait.
  const transitUs =
    calls.length === 0
      ? 0
      : Math.min(percentile(delaysUs, 0.1), delaysUs[0]! + (SLACK / 2) * mean(calls.map(durationOf)));
  const leastUs = isConsumer ? Math.min(0, delaysUs[0] ?? 0) : 0;
  const limit = limitOf(
    calls,
    {
      replicaOf: ({ instance }) => instance,
      arrivalOf: (call) => call.startUs - delayOf(call) + transitUs,
      endOf: ({ endUs }) => endUs,
      elapsedOf: (call) => delayOf(call) - leastUs,
      hasLost: hasLostSpans(requests),
    },
    (call, waitUs) => waits.insideUs.set(call, (waits.insideUs.get(call) ?? 0) + waitUs),
    waits,
    toleranceUs,
  );
  if (isReleasedBetweenCalls(limit, calls)) return unexplained(limit, 1);
  if (!isConsumer || limit.releaseOffsetUs !== undefined) return limit;
  if (!limit.isReached) {
    const waitUs = mean(calls.map(delayOf)) - transitUs;
    const isLong =
      waitUs > Math.max(MIN_BROKER_WAIT * mean(calls.map(durationOf)), 2 * (HANDOFF_US + toleranceUs));
    return calls.length >= MIN_MESSAGES && isLong ? { ...limit, brokerWaitUs: waitUs } : limit;
  }
  // Behind a lasting backlog, any limit explains the waits. The spans then show how many workers were busy.
  const [busy] = sortedOf(
    Array.from(Map.groupBy(calls, ({ instance }) => instance).values(), (own) => {
      own.sort((a, b) => a.startUs - b.startUs);
      return peakOverlap(
        own.map(({ startUs }) => startUs),
        own.map(({ endUs }) => endUs),
        toleranceUs,
      );
    }),
  );
  return busy! > limit.atLeast ? { ...limit, atLeast: busy! } : limit;
}

/** Messages wait for a worker if their mean delay exceeds this fraction of their work, among at least this many. */
const [MIN_BROKER_WAIT, MIN_MESSAGES] = [0.25, 30];

/**
 * Returns the size of the pool that one service has for its calls to another, or undefined if none was exhausted.
 *
 * @param hasWaits - Whether the caller's requests wait for something that its own limit does not explain.
 */
export function findPool(
  attempts: readonly Request[],
  waits: CallWaits,
  toleranceUs: number,
  hasWaits: boolean,
): ReachedLimit | undefined {
  const limit = limitOf(
    attempts.filter((call) => hasBothSpans(call) && !call.caller!.isMistimed),
    {
      replicaOf: ({ caller }) => caller!.instance,
      arrivalOf: ({ sentUs }) => sentUs,
      endOf: ({ receivedUs }) => receivedUs,
      elapsedOf: (call) => overheadOf(call, waits),
      hasLost: hasLostSpans(attempts),
    },
    (call, waitUs) => waits.insideUs.set(call, waitUs),
    waits,
    toleranceUs,
  );
  if (limit.isReached) return limit;
  const transactions = transactionsOf(attempts);
  const findWith = (find: typeof findPoolBeforeSpans): ReachedLimit | undefined => {
    const delayed = new Set<Request>();
    const held = transactions && find([...transactions.keys()], { ...waits, delayed }, toleranceUs);
    if (held === undefined) return find(attempts, waits, toleranceUs);
    for (const transaction of delayed) waits.delayed.add(transactions!.get(transaction)!);
    return { ...held, isTransaction: true };
  };
  return findWith(findPoolBeforeSpans) ?? (hasWaits ? findWith(findPoolInGaps) : undefined);
}

/**
 * Returns each request's attempts as one call that lasts from the first to the last, mapped to the first. Returns
 * undefined if few requests have several.
 */
function transactionsOf(attempts: readonly Request[]): Map<Request, Request> | undefined {
  if (new Set(attempts.map(({ caller }) => caller)).size > (1 - MIN_TRANSACTIONS) * attempts.length)
    return undefined;
  const firstCalls = new Map<Request, Request>();
  for (const own of Map.groupBy(attempts, ({ caller }) => caller).values()) {
    const first = own.reduce((earliest, call) => (call.sentUs < earliest.sentUs ? call : earliest));
    const receivedUs = own.reduce((latest, call) => Math.max(latest, call.receivedUs), -Infinity);
    firstCalls.set({ ...first, receivedUs }, first);
  }
  return firstCalls;
}

/**
 * Finds a pool from the time between a call and the step before it. Unlike `findPoolBeforeSpans`, this tolerates calls
 * that are too short, and hosts that are too busy, to show the moment at which a connection is passed on.
 */
function findPoolInGaps(
  attempts: readonly Request[],
  waits: CallWaits,
  toleranceUs: number,
): ReachedLimit | undefined {
  const calls = byReplica(attempts).flat();
  const gapsUs = new Map<Request, number>();
  for (const [caller, own] of Map.groupBy(calls, (call) => call.caller!)) {
    const endsUs = sortedOf(caller.calls.flatMap(attemptsOf).map(({ receivedUs }) => receivedUs));
    for (const call of own) {
      const endUs = Math.min(call.sentUs + toleranceUs, call.receivedUs);
      const readyUs = endsUs[countLeading(endsUs.length, (at) => endsUs[at]! < endUs) - 1] ?? caller.startUs;
      gapsUs.set(call, Math.max(0, call.sentUs - readyUs));
    }
  }
  const workUs = calls.length === 0 ? 0 : percentile(sortedOf([...gapsUs.values()]), 0.1);
  const delayed: Request[] = [];
  const limit = limitOf(
    calls,
    {
      replicaOf: ({ caller }) => caller!.instance,
      arrivalOf: (call) => call.sentUs - Math.max(0, gapsUs.get(call)! - workUs),
      endOf: ({ receivedUs }) => receivedUs,
      elapsedOf: (call) => gapsUs.get(call)!,
      hasLost: false,
    },
    (call) => delayed.push(call),
    waits,
    toleranceUs,
  );
  // With an offset, the limit covers more or less than the call, which a pool step cannot express.
  if (!limit.isReached || limit.hasContention || limit.releaseOffsetUs !== undefined) return undefined;
  if (
    !isQueueing(
      delayed.map((call) => gapsUs.get(call)!),
      calls,
      limit.atLeast,
    )
  )
    return undefined;
  for (const call of delayed) waits.delayed.add(call);
  return limit;
}

/**
 * Returns whether some waits come close to the time in which a full pool frees a connection. If none does, requests skip
 * or share a call while others are in flight, as with a try-lock or request coalescing.
 */
function isQueueing(waitsUs: readonly number[], calls: readonly Request[], size: number): boolean {
  return percentile(sortedOf(waitsUs), 0.9) >= (0.25 * medianOf(calls.map(callTimeOf))) / size;
}

/** Transactions are tested if this fraction of the attempts follow another one of their request. */
const MIN_TRANSACTIONS = 0.05;
const MIN_HANDOFFS = 10;
const MAX_LEADS = 10_000;
/** The time within which a pool passes a connection on, in addition to the tolerance. */
const HANDOFF_US = 500;

/** Returns the calls that have client spans, for each replica of their caller and in order of their start. */
const byReplica = (attempts: readonly Request[]): Request[][] =>
  Array.from(
    Map.groupBy(
      attempts.filter(({ hasClientSpan, caller }) => hasClientSpan && !caller!.isMistimed),
      ({ caller }) => caller!.instance,
    ).values(),
    (own) => own.sort((a, b) => a.sentUs - b.sentUs),
  );

const peakOf = (replicas: readonly Request[][], toleranceUs: number): number =>
  replicas.reduce(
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

/**
 * Finds the pools that one service uses for its calls to several others.
 *
 * @param attempts - The service's attempts, by their target.
 * @param sizes - The size of the pool that each target appears to have by itself.
 */
export function findSharedPools(
  attempts: ReadonlyMap<Service, readonly Request[]>,
  sizes: ReadonlyMap<Service, number>,
  waits: CallWaits,
  toleranceUs: number,
): { targets: Service[]; limit: ReachedLimit }[] {
  const left = new Set(attempts.keys());
  const callsTo = (targets: readonly Service[]): Request[] => targets.flatMap((one) => attempts.get(one)!);
  const poolOf = (targets: Service[]): { targets: Service[]; limit: ReachedLimit }[] => {
    const limit = targets.length < 2 ? undefined : findPoolBeforeSpans(callsTo(targets), waits, toleranceUs);
    if (limit === undefined) return [];
    for (const target of targets) left.delete(target);
    return [{ targets, limit }];
  };
  const pools = poolOf([...left]);
  for (const [first, size] of sizes) {
    if (!left.has(first)) continue;
    const targets = [first];
    for (const other of left)
      if (other !== first && peakOf(byReplica(callsTo([...targets, other])), toleranceUs) <= size)
        targets.push(other);
    pools.push(...poolOf(targets));
  }
  return pools;
}

/**
 * Finds a pool whose wait precedes the client span. The calls then never exceed its size, and at that size they start
 * just as the call of another request ends, much more often than they do below it.
 */
function findPoolBeforeSpans(
  attempts: readonly Request[],
  waits: CallWaits,
  toleranceUs: number,
): ReachedLimit | undefined {
  if (waits.isSampled) return undefined;
  const replicas = byReplica(attempts);
  if (replicas.length === 0) return undefined;
  const size = peakOf(replicas, toleranceUs);
  const poolOf = (calls: readonly Request[]): number =>
    findPoolBeforeSpans(calls, waits, toleranceUs)?.atLeast ?? size;
  const smaller = replicas.filter((calls) => peakOf([calls], toleranceUs) < size);
  if (smaller.some((calls) => poolOf(calls) < size))
    return { atLeast: sortedOf(replicas.map(poolOf))[0]!, isExact: false, highest: size };
  const leadsUs = attempts
    .slice(0, MAX_LEADS)
    .filter(({ caller }) => caller!.queuedUs === 0)
    .map(({ caller }) => leadEndOf(caller!) - caller!.startUs);
  const hasLead = leadsUs.length > 0 && percentile(sortedOf(leadsUs), 0.05) > 2 * (HANDOFF_US + toleranceUs);
  const typicalUs = medianOf(attempts.map(callTimeOf));
  let [handoffs, crossings, filled] = [0, 0, 0];
  const delayed: Request[] = [];
  /** For each handoff, the longest that its call can have waited. */
  const waitsUs: number[] = [];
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
      if (call.sentUs - fullUntilUs <= SLACK * typicalUs + HANDOFF_US + toleranceUs) delayed.push(call);
      if (active.length < size) continue;
      filled++;
      const { caller } = call;
      // A caller that only now got a slot of its own service did not wait for a connection, unless it had work to do first.
      const wasWaiting =
        released !== undefined &&
        released.caller !== caller &&
        caller!.startUs + (hasLead ? 0 : caller!.queuedUs) < released.receivedUs - toleranceUs;
      if (!wasWaiting || call.sentUs - released!.receivedUs > HANDOFF_US + toleranceUs) continue;
      handoffs++;
      waitsUs.push(call.sentUs - caller!.startUs);
      if (released!.endpoint.service !== call.endpoint.service) crossings++;
    }
  }
  if (handoffs < MIN_HANDOFFS || !isQueueing(waitsUs, attempts, size)) return undefined;
  // A pool for several services passes connections between them, and separate pools do not.
  const shares = Array.from(
    Map.groupBy(attempts, ({ endpoint }) => endpoint.service).values(),
    ({ length }) => length / attempts.length,
  );
  const expected = handoffs * (1 - sum(shares.map((share) => share * share)));
  if (shares.length > 1 && crossings < Math.max(MIN_HANDOFFS, expected / 2)) return undefined;
  // By chance, a call starts that soon after an end about as often as the window fits between two ends.
  const chance = (size * (HANDOFF_US + 2 * toleranceUs)) / typicalUs;
  // The threshold is the probability of an end within the window if calls ended four times as often.
  if (handoffs < Math.max(0.15, 1 - exp(-4 * chance)) * filled) return undefined;
  for (const call of delayed) waits.delayed.add(call);
  return { atLeast: size, isExact: true };
}
