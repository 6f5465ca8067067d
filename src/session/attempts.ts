import {
  EventKind,
  isDrop,
  pendingMessages,
  type ClientRequest,
  type ClientResponse,
  type Cluster,
} from "../runtime/index.ts";
import type { Trace } from "../kernel/index.ts";
import type { AttemptInfo, AttemptsQuery } from "./api.ts";

/** How long after a call completes to search for late responses, in microseconds. */
const LATE_RESPONSE_WINDOW_US = 10_000_000;
/** Maximum number of causal steps from a request's arrival at a load balancer to its arrival at the backend. */
const MAX_HOPS = 3;

/**
 * Returns the requests that a client sent for one operation, in order, with their responses. Includes responses that
 * arrived after the operation completed. Requests are matched in the trace by session and call ID.
 */
export function attemptsOf(
  { event, process, node, untilUs }: AttemptsQuery,
  cluster: Cluster,
  trace: Trace,
): AttemptInfo[] {
  const attempts: { -readonly [key in keyof AttemptInfo]: AttemptInfo[key] }[] = [];
  let id: number | undefined;
  for (let at = event; at < trace.length && trace.timeUs(at) <= untilUs + LATE_RESPONSE_WINDOW_US; at++) {
    const kind = trace.kind(at);
    if (kind !== EventKind.deliver && !isDrop(kind)) continue;
    const isRequest = trace.peer(at) === node;
    if (!isRequest && trace.node(at) !== node) continue;
    const message = trace.payload(at) as Partial<ClientRequest & ClientResponse> | undefined;
    if (message?.session !== process || (id !== undefined && message.id !== id)) continue;
    if (isRequest && message.f !== undefined) {
      // Skip a request that was sent before this operation started. It belongs to an earlier operation of the same
      // client process.
      if (trace.cause(at) < event) continue;
      id = message.id;
      const number = message.attempt ?? 1;
      if (attempts.some((known) => known.number === number)) continue;
      const isLost = kind !== EventKind.deliver;
      const to = isLost ? trace.node(at) : findHandlingNode(cluster, trace, at);
      attempts.push({
        number,
        event: at,
        sentUs: trace.timeUs(trace.cause(at)),
        to: cluster.nameOf(to),
        isLost,
      });
    } else if (!isRequest && message.outcome !== undefined && kind === EventKind.deliver) {
      const attempt = attempts.find(({ number }) => number === (message.attempt ?? attempts.length));
      if (attempt === undefined || attempt.respondedUs !== undefined) continue;
      attempt.respondedUs = trace.timeUs(at);
      attempt.result = message.error ?? message.outcome;
    }
  }
  for (const { from, to, cause, payload } of pendingMessages(cluster)) {
    const message = payload as Partial<ClientRequest> | undefined;
    if (from !== node || cause < event || message?.session !== process || message.f === undefined) continue;
    const sentUs = trace.timeUs(cause);
    id ??= message.id;
    const number = message.attempt ?? 1;
    if (message.id !== id || sentUs > untilUs || attempts.some((known) => known.number === number)) continue;
    attempts.push({ number, event: cause, sentUs, to: cluster.nameOf(to), isLost: false });
  }
  return attempts;
}

/** Returns the node that handles a request, following it through a load balancer if there is one. */
function findHandlingNode(cluster: Cluster, trace: Trace, at: number): number {
  const first = trace.node(at);
  if (cluster.nodes[first]!.program.display.kind !== "load-balancer") return first;
  const reached = new Set([at]);
  const end = Math.min(trace.length, at + MAX_LOOKAHEAD);
  for (let next = at + 1, hops = 0; next < end && hops < MAX_HOPS; next++) {
    if (!reached.has(trace.cause(next))) continue;
    if (trace.kind(next) === EventKind.deliver && trace.peer(next) === first) return trace.node(next);
    reached.add(next);
    hops++;
  }
  return first;
}

/** The number of trace records to search, after a request arrives at a load balancer, for its delivery to a backend. */
const MAX_LOOKAHEAD = 5_000;
