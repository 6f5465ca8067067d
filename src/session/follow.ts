import {
  EventKind,
  isDrop,
  operationName,
  type ClientRequest,
  type ClientResponse,
} from "../runtime/index.ts";
import type { Trace } from "../kernel/index.ts";
import type { FollowResult, FollowQuery, HopInfo } from "./api.ts";
import { formatShortValue } from "./text/short-text.ts";

/** Maximum number of records to scan per call, which takes a few tens of milliseconds. */
const MAX_RECORDS = 100_000;
/** Maximum number of recent requests to return for a key. */
const MAX_REQUESTS_PER_KEY = 16;

type Payload = Partial<ClientRequest & ClientResponse> | undefined;
type Hop = { -readonly [key in keyof HopInfo]: HopInfo[key] };

/**
 * Returns the requests that match a query, each with its response. With `operationId`, these are the requests that pass
 * one client write from system to system. Otherwise, they are the newest requests for the key.
 */
export function follow({ event, key, operationId, before }: FollowQuery, trace: Trace): FollowResult {
  const isForKey = operationId === undefined;
  const matches = (message: Payload): boolean =>
    message?.f !== undefined && message.key === key && (isForKey || message.operationId === operationId);
  const from = isForKey ? findWindowStart(trace, event, matches) : (before?.untilEvent ?? event - 1) + 1;
  const end = Math.min(trace.length, isForKey ? event + 1 : from + MAX_RECORDS);
  const hops = (before?.hops ?? []).map((hop): Hop => ({ ...hop }));
  for (let at = from; at < end; at++) {
    const message = messageAt(trace, at);
    if (message === undefined) continue;
    if (matches(message)) hops.push(hopOf(trace, at, message));
    else if (message.outcome !== undefined && trace.kind(at) === EventKind.deliver)
      attachResponse(hops, trace, at, message);
  }
  return {
    hops: hops.sort((a, b) => a.event - b.event),
    untilEvent: isForKey ? Infinity : end - 1,
  };
}

/**
 * Searches the trace backward from the index `event` for requests that satisfy `matches`, and stops after
 * `MAX_REQUESTS_PER_KEY` of them. Returns the trace index of the oldest one found, or `event` if there is none.
 */
function findWindowStart(trace: Trace, event: number, matches: (message: Payload) => boolean): number {
  let first = event;
  let found = 0;
  const last = Math.min(event, trace.length - 1);
  for (let at = last; at >= 0 && last - at < MAX_RECORDS && found < MAX_REQUESTS_PER_KEY; at--) {
    if (!matches(messageAt(trace, at))) continue;
    first = at;
    found++;
  }
  return first;
}

function messageAt(trace: Trace, at: number): Payload {
  const kind = trace.kind(at);
  return kind === EventKind.deliver || isDrop(kind) ? (trace.payload(at) as Payload) : undefined;
}

function hopOf(trace: Trace, at: number, { session, id, f, value }: NonNullable<Payload>): Hop {
  return {
    event: trace.cause(at),
    sentUs: trace.timeUs(trace.cause(at)),
    from: trace.peer(at),
    to: trace.node(at),
    session: session!,
    id: id!,
    request: [f && operationName(f), formatShortValue(value)].filter(Boolean).join(" "),
    isLost: trace.kind(at) !== EventKind.deliver,
  };
}

/** Attaches a response to the oldest matching request that has none, because a server responds to attempts in order. */
function attachResponse(hops: readonly Hop[], trace: Trace, at: number, message: NonNullable<Payload>): void {
  const { session, id, outcome, error, value } = message;
  const [from, to] = [trace.node(at), trace.peer(at)];
  const hop = hops.find(
    (one) =>
      one.id === id &&
      one.session === session &&
      one.from === from &&
      one.to === to &&
      !one.isLost &&
      one.result === undefined,
  );
  if (hop === undefined) return;
  hop.respondedUs = trace.timeUs(at);
  hop.result =
    outcome === "ok" && hop.request === "read"
      ? `= ${formatShortValue(value) || "null"}`
      : (error ?? outcome!);
}
