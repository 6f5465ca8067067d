/** Classifies the calls of a graph: timeouts, outages, background calls, retries and recursion. */
import { formatList, groupDigits, pluralize, sum } from "../../base/index.ts";
import { alignProcesses, markClockSteps } from "./clock-steps.ts";
import { markPauses } from "./pauses.ts";
import {
  callTimeOf,
  linkRetries,
  markOutages,
  markTimeouts,
  markUntracedTimeouts,
  medianOf,
} from "./policies.ts";
import {
  callsOf,
  endpointsOf,
  labelOf,
  moveRequests,
  requestsOf,
  type CallGraph,
  type Endpoint,
  type Request,
  type Service,
} from "./requests.ts";
import { findShedding, type Shedding } from "./shedding.ts";

/** The deepest recursion that the scenario reproduces. */
const MAX_DEPTH = 8;

export const isSynchronous = ({ caller, topic }: Request): boolean =>
  caller !== undefined && topic === undefined;

/** Returns the attempts that a service received from other services, by caller. */
export const attemptsByCaller = (service: Service): Map<Service, Request[]> =>
  Map.groupBy(requestsOf(service).filter(isSynchronous), ({ caller }) => caller!.endpoint.service);

/** Classifies the calls, adds to the graph's notes, and returns the services that reject requests under load. */
export function refineCalls({ services, toleranceUs, notes, repeats }: CallGraph): Map<Service, Shedding> {
  alignProcesses(services);
  for (const service of services)
    for (const attempts of attemptsByCaller(service).values()) {
      markTimeouts(attempts);
      markUntracedTimeouts(attempts, toleranceUs);
    }
  const late = services.flatMap((service) => {
    const count = sum(endpointsOf([service]).map(trimLateEnds));
    return count === 0 ? [] : `${pluralize(count, "span")} of ${labelOf(service)}`;
  });
  if (late.length > 0)
    notes.push(
      `Server spans end long after their callers received the response: ${formatList(late)}. Their end times were replaced with those of the client spans.`,
    );
  const stepped = markClockSteps(services, repeats).map(labelOf);
  if (stepped.length > 0)
    notes.push(
      `The clock of ${formatList(stepped)} was set back during the recording, or one instance ID stands for several hosts. Requests whose times are ambiguous do not count toward limits or service times.`,
    );
  const shedding = new Map<Service, Shedding>();
  for (const service of services) {
    const found = findShedding(service, toleranceUs);
    if (found !== undefined) shedding.set(service, found);
  }
  const outages = services.flatMap((service) => {
    const count = markOutages(requestsOf(service));
    return count === 0 ? [] : `${labelOf(service)} (${pluralize(count, "request")})`;
  });
  if (outages.length > 0)
    notes.push(
      `The traces include an outage of ${formatList(outages)}. These requests show timeouts and retries, but do not count toward service times, error rates or limits. If the real system recovered but the scenario does not, the scenario lacks a protection, and its recovery threshold is too low.`,
    );
  const paused = services.flatMap((service) => {
    const count = markPauses(service, toleranceUs);
    return count === 0 ? [] : `${labelOf(service)} (${pluralize(count, "request")})`;
  });
  if (paused.length > 0)
    notes.push(
      `The traces include a pause of ${formatList(paused)}, during which no request ended. A clock that was set forward looks the same. The stalled requests do not count toward service times or limits. If such pauses are usual, add a \`pause\` fault.`,
    );
  const hidden = services.flatMap(describeAbandoned);
  if (hidden.length > 0)
    notes.push(
      `Spans report no error for requests that their callers had abandoned: ${formatList(hidden)}. They count as timeouts.`,
    );
  for (const note of describeGaps(services)) notes.push(note);
  const background = endpointsOf(services).flatMap((endpoint) => markBackground(endpoint, toleranceUs));
  if (background.length > 0)
    notes.push(
      `These calls outlive the request that made them, so they go through a queue: ${formatList([...new Set(background)])}. A task queue or a retrying HTTP agent can also put a call into the wrong trace, so check them.`,
    );
  const strays = endpointsOf(services).reduce((count, one) => count + detachStrays(one, toleranceUs), 0);
  if (strays > 0)
    notes.push(
      `${pluralize(strays, "call")} started after the successful end of the request in whose trace they are, and were left out of its steps. A task queue or a retrying HTTP agent can put a call into an earlier request's trace, so the load and the attempts may be higher than shown.`,
    );
  for (const endpoint of endpointsOf(services)) linkRetries(endpoint, toleranceUs);
  const tooDeep = unrollRecursion(services);
  if (tooDeep > 0)
    notes.push(
      `${pluralize(tooDeep, "call")} below recursion depth ${MAX_DEPTH} count as work of their callers.`,
    );
  return shedding;
}

/** A server span ends late if it outlasts its client span by this time, and by the median time of a call. */
const MIN_LATE_US = 20_000;
/** If a larger fraction of an endpoint's spans ends late, it may work after it has responded. */
const MAX_LATE = 0.02;

const hasResponse = (one: Request): boolean =>
  one.source === "server" && one.hasClientSpan && isSynchronous(one) && one.outcome === "ok";
const excessOf = (call: Request): number => call.endUs - call.startUs - callTimeOf(call);

/** Returns the requests whose server spans are much longer than their successful calls. */
export function lateEndsOf({ requests }: Endpoint): Request[] {
  const suspects = requests.filter((call) => excessOf(call) > MIN_LATE_US && hasResponse(call));
  if (suspects.length === 0) return [];
  const typicalUs = medianOf(requests.filter(hasResponse).map(callTimeOf));
  return suspects.filter((call) => excessOf(call) > typicalUs);
}

/** Shortens the spans that end late if they are rare, and returns their number. */
function trimLateEnds(endpoint: Endpoint): number {
  const late = lateEndsOf(endpoint);
  if (late.length === 0 || late.length > Math.max(1, MAX_LATE * endpoint.requests.length)) return 0;
  const usualUs = Math.min(0, medianOf(endpoint.requests.filter(hasResponse).map(excessOf)));
  for (const call of late) call.endUs = call.startUs + Math.max(0, callTimeOf(call) + usualUs);
  return late.length;
}

/** Describes the calls and messages of which only one end is in the traces. */
function describeGaps(services: readonly Service[]): string[] {
  const [unserved, unconsumed] = (["call", "message"] as const).map((noun) =>
    services.flatMap((service) => {
      const { length } = requestsOf(service).filter(
        ({ source, outcome, topic }) =>
          source === "lost" && outcome === "ok" && (topic === undefined) === (noun === "call"),
      );
      return length === 0 ? [] : `${pluralize(length, noun)} to ${labelOf(service)}`;
    }),
  ) as [string[], string[]];
  const unlinked = new Set(
    services.flatMap((service) =>
      requestsOf(service)
        .filter(({ caller, topic }) => caller === undefined && topic !== undefined)
        .map(({ topic }) => topic || labelOf(service)),
    ),
  );
  return [
    unserved.length > 0 &&
      `Successful calls have no usable server span: ${formatList(unserved)}. An exporter drops spans when a burst fills its buffer. The traces may then also show too little load and queueing.`,
    unconsumed.length > 0 &&
      `Messages have no consumer span: ${formatList(unconsumed)}. They were still queued at the end of the recording, or were dropped, or their spans are missing.`,
    unlinked.size > 0 &&
      `Some consumers of ${formatList([...unlinked])} have no link to a producer, so their messages count as load from outside. Zipkin's format, for example, has no links.`,
  ].filter((note) => note !== false);
}

function describeAbandoned(service: Service): string[] {
  const served = requestsOf(service).filter(({ source }) => source === "server");
  const count = served.filter(({ outcome, hasFailed }) => outcome === "timeout" && !hasFailed).length;
  return count === 0 ? [] : [`${groupDigits(count)} of ${labelOf(service)}`];
}

/** A caller that failed or was abandoned can end before its calls do. */
const wasAwaited = ({ outcome, hasFailed, outage }: Request): boolean =>
  outcome === "ok" && !hasFailed && outage === undefined;

/** Marks the calls of an endpoint that it usually does not wait for, and returns their descriptions. */
function markBackground(endpoint: Endpoint, toleranceUs: number): string[] {
  for (const request of endpoint.requests) alignClocks(request);
  const calls = callsOf(endpoint.requests).filter(isSynchronous);
  const outliving = new Set(
    calls.filter(
      (call) => call.hasClientSpan && wasAwaited(call.caller!) && outlivesCaller(call, toleranceUs),
    ),
  );
  // With a quorum or a race, each of several calls sometimes outlives the request.
  const isOnlyTarget = new Set(Array.from(outliving, (call) => call.endpoint)).size === 1;
  return [...Map.groupBy(calls, (call) => call.endpoint)].flatMap(([target, own]) => {
    const judged = own.filter(({ caller }) => wasAwaited(caller!));
    const late = judged.filter(
      (call) => call.receivedUs - call.caller!.endUs > toleranceUs + callTimeOf(call) / 2,
    );
    if (2 * late.length <= judged.length && !(isOnlyTarget && isIgnored(judged, outliving, toleranceUs)))
      return [];
    for (const call of own) {
      call.topic = "";
      // The time until a call that starts after the response is not the caller's work.
      const lateUs = Math.max(0, call.sentUs - call.caller!.endUs);
      [call.sentUs, call.receivedUs] = [call.sentUs - lateUs, call.receivedUs - lateUs];
    }
    return `${labelOf(endpoint.service)} → ${labelOf(target.service)}`;
  });
}

/** Fewer calls that outlive their request, or a smaller fraction, can be due to wrong times. */
export const [MIN_OUTLIVING, MIN_OUTLIVING_SHARE] = [5, 0.01];

/** Returns whether a call clearly ends after the request that made it. */
export const outlivesCaller = (call: Request, toleranceUs: number): boolean =>
  call.topic === undefined && call.receivedUs - call.caller!.endUs > toleranceUs + callTimeOf(call) / 10;

/** Returns whether requests end no later if their one call to a target is slow. They would if they waited for a while. */
function isIgnored(calls: readonly Request[], outliving: ReadonlySet<Request>, toleranceUs: number): boolean {
  const late = calls.filter((call) => outliving.has(call));
  if (late.length < Math.max(MIN_OUTLIVING, MIN_OUTLIVING_SHARE * calls.length)) return false;
  if (new Set(calls.map(({ caller }) => caller)).size < calls.length) return false;
  const tailOf = (call: Request): number => {
    const { calls: all, startUs, endUs } = call.caller!;
    return endUs - all.reduce((us, one) => (one === call ? us : Math.max(us, one.receivedUs)), startUs);
  };
  return medianOf(late.map(tailOf)) <= 1.25 * medianOf(calls.map(tailOf)) + toleranceUs;
}

/** Moves each call that has only its server's times into its caller's span, if it fits there. */
function alignClocks({ calls, startUs, endUs }: Request): void {
  const foreign = calls.filter(({ hasClientSpan, topic }) => !hasClientSpan && topic === undefined);
  if (foreign.length === 0) return;
  for (const own of Map.groupBy(foreign, ({ instance }) => instance).values()) {
    const [fromUs, toUs] = [
      own[0]!.sentUs,
      own.reduce((latest, call) => Math.max(latest, call.receivedUs), -Infinity),
    ];
    const slackUs = endUs - startUs - (toUs - fromUs);
    if (fromUs >= startUs && (toUs <= endUs || slackUs < 0)) continue;
    const shiftUs = startUs + Math.round(Math.max(0, slackUs) / 2) - fromUs;
    for (const call of own)
      [call.sentUs, call.receivedUs] = [call.sentUs + shiftUs, call.receivedUs + shiftUs];
  }
  calls.sort((a, b) => a.sentUs - b.sentUs);
}

/** Removes the calls that start after their caller has succeeded, and returns their number. */
function detachStrays({ requests }: Endpoint, toleranceUs: number): number {
  let count = 0;
  for (const request of requests) {
    const isStray = (call: Request): boolean =>
      call.topic === undefined && call.sentUs > request.endUs + toleranceUs;
    if (!wasAwaited(request) || !request.calls.some(isStray)) continue;
    count += request.calls.filter(isStray).length;
    request.calls = request.calls.filter((call) => !isStray(call));
  }
  return count;
}

/** Returns the endpoints that are on or between cycles of calls. */
function cyclicEndpoints(endpoints: readonly Endpoint[]): Set<Endpoint> {
  const left = new Set(endpoints);
  const edges = endpoints.flatMap((to) => {
    const callers = new Set(to.requests.map(({ caller }) => caller?.endpoint));
    return [...callers].flatMap((from) => (from === undefined ? [] : { from, to }));
  });
  for (const [near, far] of [
    ["from", "to"],
    ["to", "from"],
  ] as const) {
    const remaining = edges.filter(({ from, to }) => left.has(from) && left.has(to));
    const outgoing = Map.groupBy(remaining, (edge) => edge[near]);
    const incoming = new Map(
      Array.from(
        Map.groupBy(remaining, (edge) => edge[far]),
        ([one, { length }]) => [one, length],
      ),
    );
    const free = [...left].filter((one) => !incoming.has(one));
    for (const one of free) {
      left.delete(one);
      for (const { [far]: next } of outgoing.get(one) ?? []) {
        incoming.set(next, incoming.get(next)! - 1);
        if (incoming.get(next) === 0) free.push(next);
      }
    }
  }
  return left;
}

/** Gives a recursive endpoint one copy per depth, because an endpoint cannot call itself. Returns the number of calls cut off. */
function unrollRecursion(services: readonly Service[]): number {
  const cyclic = cyclicEndpoints(endpointsOf(services));
  const depths = new Map<Request, number>();
  for (const { requests } of cyclic)
    for (const request of requests) {
      const path: Request[] = [];
      let above: Request | undefined = request;
      for (; above !== undefined && cyclic.has(above.endpoint) && !depths.has(above); above = above.caller)
        path.push(above);
      let depth = (above && depths.get(above)) ?? 0;
      for (const one of path.reverse()) depths.set(one, ++depth);
    }
  let cut = 0;
  for (const [request, depth] of depths) {
    if (depth === MAX_DEPTH) request.calls = request.calls.filter((call) => !depths.has(call));
    if (depth > MAX_DEPTH) cut++;
  }
  for (const endpoint of cyclic) {
    const { words } = endpoint;
    endpoint.requests = endpoint.requests.filter((request) => depths.get(request)! <= MAX_DEPTH);
    moveRequests(endpoint, (request) =>
      depths.get(request) === 1 ? words : [...words, `depth${depths.get(request)}`],
    );
  }
  return cut;
}
