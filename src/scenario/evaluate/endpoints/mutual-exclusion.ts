/**
 * Checks that a lease has one holder at a time.
 *
 * Fencing cannot stop a holder from running after its lease has expired. It guarantees only that the protected systems
 * see the holders in order (Kleppmann, "How to do distributed locking", 2016). For a fenced lease, this module checks that
 * order instead.
 */
import { formatInstant, pluralize } from "../../../base/index.ts";
import type { Span } from "../../../runtime/index.ts";
import { endOrderOf, isInternal, type Outcome, type Traces } from "./traces.ts";

export function checkMutualExclusion(traces: Traces): Outcome {
  const holds = traces.named("hold").filter(({ attributes }) => attributes!["shared"] === 1);
  if (holds.length === 0) return { verdict: "inapplicable", why: "no request held a lease" };
  const overlaps = findOverlaps(traces, holds);
  const unfenced = overlaps.find((pair) => !pair.every(isFenced));
  const describe = ({ node, attributes }: Span): string =>
    `${traces.cluster.nameOf(node)} (token ${attributes!["token"]})`;
  if (unfenced !== undefined) {
    const [earlier, later] = unfenced;
    const why = `${describe(later)} acquired ${traces.resourceOf(later)} at ${formatInstant(later.startUs)}, while ${describe(earlier)} was still in its critical section`;
    return traces.violation(why, later.startEvent, unfenced);
  }
  const stale = findStaleWrite(traces);
  if (stale !== undefined) return stale;
  const doubt = describeUnprotected(traces, holds, overlaps);
  if (doubt !== undefined) return { verdict: "unknown", why: doubt };
  const why =
    overlaps.length === 0
      ? `no holders overlapped in ${pluralize(holds.length, "critical section")}`
      : `holders overlapped ${pluralize(overlaps.length, "time")}, but no system accepted a write with a stale fencing token`;
  return { verdict: "valid", why };
}

function isFenced({ attributes }: Span): boolean {
  return attributes!["fenced"] === 1;
}

/** Describes a case in which fenced holders overlapped and their tokens protected nothing. */
function describeUnprotected(
  traces: Traces,
  holds: readonly Span[],
  overlaps: readonly (readonly [Span, Span])[],
): string | undefined {
  if (overlaps.length === 0) return undefined;
  const describe = (hold: Span): string =>
    `holders of ${traces.resourceOf(hold)} overlapped at ${formatInstant(hold.startUs)}`;
  const isFencedWrite = ({ request }: Span): boolean => request?.fence !== undefined && request.f !== "read";
  const writesIn = (hold: Span): boolean => traces.subtreeOf(hold).some(isFencedWrite);
  for (const [earlier, later] of overlaps) {
    const inner = traces
      .subtreeOf(earlier, ({ kind }) => kind === "client")
      .find(
        (span) =>
          span !== earlier &&
          isInternal(span, "hold") &&
          isFenced(span) &&
          endOrderOf(span) > later.startOrder &&
          writesIn(span),
      );
    if (inner !== undefined)
      return `${describe(later)}, and the earlier holder's writes carried only the token of ${traces.resourceOf(inner)}`;
  }
  return holds.some(writesIn)
    ? undefined
    : `${describe(overlaps[0]![1])}, and no holder sent a write that a fencing token could protect`;
}

/** Returns the pairs of overlapping critical sections, in chronological order. */
function findOverlaps(traces: Traces, holds: readonly Span[]): (readonly [earlier: Span, later: Span])[] {
  const overlaps: (readonly [Span, Span])[] = [];
  // Track the latest-ending critical section separately for fenced and unfenced holders, so that a fenced overlap
  // cannot hide an unfenced one.
  for (const own of Map.groupBy(holds, (hold) => traces.resourceOf(hold)).values()) {
    const longest: (Span | undefined)[] = [undefined, undefined];
    for (const hold of own) {
      const earlier = longest.find((one) => one !== undefined && endOrderOf(one) > hold.startOrder);
      if (earlier !== undefined) overlaps.push([earlier, hold]);
      const slot = Number(isFenced(hold));
      if (longest[slot] === undefined || endOrderOf(hold) > endOrderOf(longest[slot])) longest[slot] = hold;
    }
  }
  return overlaps.sort(([, a], [, b]) => a.startOrder - b.startOrder);
}

/**
 * Finds an accepted write that first arrived after the receiving system had served a later holder. Only the first
 * arrival matters, because a retry may return the stored result of an earlier attempt.
 */
function findStaleWrite(traces: Traces): Outcome | undefined {
  /** The request of the latest holder that each system has served, by system and lock. */
  const newest = new Map<string, Span>();
  /** For each call, the entry of `newest` at the time when the call first arrived. */
  const newestAtArrival = new Map<string, Span | undefined>();
  for (const { span: server, isStart } of traces.timeline()) {
    traces.step();
    const fence = server.request?.fence;
    // A queue or stream only passes the token on.
    if (fence === undefined || traces.isAtBroker(server)) continue;
    const request = server.request!;
    const system = traces.systemOf(server);
    const [scope, { session, id }] = [`${system} ${fence.lock}`, request.origin ?? request];
    const call = `${scope} ${session} ${id}`;
    if (isStart) {
      if (!newestAtArrival.has(call)) newestAtArrival.set(call, newest.get(scope));
    } else if (server.end!.outcome === "ok") {
      const later = newestAtArrival.get(call);
      if (
        later !== undefined &&
        isFromLaterHolder(traces, later, server) &&
        request.f !== "read" &&
        isOwnWrite(traces, server)
      ) {
        const served =
          tokenOf(later) > fence.token
            ? `token ${tokenOf(later)}`
            : `a later holder with token ${tokenOf(later)}; the lock's store issued tokens that did not increase`;
        const why = `"${system}" accepted a write with token ${fence.token} of ${fence.lock} at ${formatInstant(server.end!.timeUs)}, after it had served ${served}`;
        return traces.violation(why, server.end!.event, [server, later]);
      }
      if (!newest.has(scope) || isFromLaterHolder(traces, server, newest.get(scope)!))
        newest.set(scope, server);
    }
  }
  return undefined;
}

/**
 * Orders two fenced requests by their holders. Tokens alone do not suffice, because a store that loses the lock's record
 * issues old tokens again. They decide only between holders that overlapped.
 */
function isFromLaterHolder(traces: Traces, request: Span, other: Span): boolean {
  const [hold, otherHold] = [holdOf(traces, request), holdOf(traces, other)];
  if (hold === undefined || otherHold === undefined) return tokenOf(request) > tokenOf(other);
  const overlap = hold.startOrder < endOrderOf(otherHold) && otherHold.startOrder < endOrderOf(hold);
  return overlap && tokenOf(request) !== tokenOf(other)
    ? tokenOf(request) > tokenOf(other)
    : hold.startOrder > otherHold.startOrder;
}

/** Returns the critical section whose token a request carries, which is the innermost fenced one. */
function holdOf(traces: Traces, request: Span): Span | undefined {
  let span = traces.parentOf(request);
  while (span !== undefined && !(isInternal(span, "hold") && isFenced(span))) span = traces.parentOf(span);
  return span;
}

/**
 * Returns whether a request had an effect of its own. A deduplicated request has none. If a request forwarded its token
 * with a write, the check examines that write instead.
 */
function isOwnWrite(traces: Traces, server: Span): boolean {
  if (traces.isAtStore(server)) return true;
  const { lock } = server.request!.fence!;
  const passesOn = ({ request }: Span): boolean => request?.fence?.lock === lock && request.f !== "read";
  return !traces
    .subtreeOf(server)
    .some((span) => span !== server && (passesOn(span) || isInternal(span, "deduplicated")));
}

function tokenOf({ request }: Span): number {
  return request!.fence!.token;
}
