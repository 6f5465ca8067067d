import { EventKind, isDrop, type ClientRequest, type ClientResponse } from "../runtime/index.ts";
import type { Trace } from "../kernel/index.ts";
import type { Followed, FollowOf, HopInfo } from "./api.ts";
import { shortText } from "./short-text.ts";

/** Maximum number of records to scan per call, which takes a few tens of milliseconds. */
const MOST_RECORDS = 100_000;
/** Maximum number of recent requests to return for a key. */
const MOST_OF_KEY = 16;

type Payload = Partial<ClientRequest & ClientResponse> | undefined;
type Hop = { -readonly [key in keyof HopInfo]: HopInfo[key] };

/** Returns the requests that carry one update, or the newest requests for a key, each with its response. */
export function follow({ event, key, operationId, before }: FollowOf, trace: Trace): Followed {
  const isForKey = operationId === undefined;
  const isMeant = (message: Payload): boolean =>
    message?.f !== undefined && message.key === key && (isForKey || message.operationId === operationId);
  const from = isForKey ? firstOfNewest(trace, event, isMeant) : (before?.untilEvent ?? event - 1) + 1;
  const end = Math.min(trace.length, isForKey ? event + 1 : from + MOST_RECORDS);
  const hops = (before?.hops ?? []).map((hop): Hop => ({ ...hop }));
  for (let at = from; at < end; at++) {
    const message = messageAt(trace, at);
    if (message === undefined) continue;
    if (isMeant(message)) hops.push(hopOf(trace, at, message));
    else if (message.outcome !== undefined && trace.kind(at) === EventKind.deliver)
      answer(hops, trace, at, message);
  }
  return {
    hops: hops.sort((a, b) => a.event - b.event),
    untilEvent: isForKey ? Infinity : end - 1,
  };
}

/** Returns the record of the oldest among the most recent matching requests up to `event`. */
function firstOfNewest(trace: Trace, event: number, isMeant: (message: Payload) => boolean): number {
  let first = event;
  let found = 0;
  const last = Math.min(event, trace.length - 1);
  for (let at = last; at >= 0 && last - at < MOST_RECORDS && found < MOST_OF_KEY; at--) {
    if (!isMeant(messageAt(trace, at))) continue;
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
    asks: [f, shortText(value)].filter(Boolean).join(" "),
    isLost: trace.kind(at) !== EventKind.deliver,
  };
}

/** Attaches a response to the oldest matching request that has none, because a server responds to attempts in order. */
function answer(hops: readonly Hop[], trace: Trace, at: number, message: NonNullable<Payload>): void {
  const { session, id, outcome, error, value } = message;
  const [from, to] = [trace.node(at), trace.peer(at)];
  const hop = hops.find(
    (one) =>
      one.id === id &&
      one.session === session &&
      one.from === from &&
      one.to === to &&
      !one.isLost &&
      one.answer === undefined,
  );
  if (hop === undefined) return;
  hop.answeredUs = trace.timeUs(at);
  hop.answer =
    outcome === "ok" && hop.asks === "read" ? `= ${shortText(value) || "null"}` : (error ?? outcome!);
}
