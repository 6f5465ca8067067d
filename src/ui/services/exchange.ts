import { countText } from "../format/time.ts";
import type { CallGroup } from "./call-graph.ts";
import type { RunLoad } from "./run-load.ts";

/** What clients and the system that they call exchange, a second. */
export interface Exchange {
  /** Operations that begin. */
  readonly first: number;
  /** Requests that were sent before. */
  readonly again: number;
  /** Attempts that are sent to the system. */
  readonly sent: number;
  readonly refused: number;
  /** The part of `refused` that found the queue full. */
  readonly overflowed: number;
  /** Answers that nobody waits for any more. */
  readonly late: number;
  readonly inTime: number;
  /** Operations that end without an answer. */
  readonly errors: number;
}

/** Says why a service rejects requests. A cause that accounts for less than half a request per second is left out. */
export function rejectionCause({ refused, overflowed }: Exchange): string {
  if (refused - overflowed < 0.5) return "no room left";
  return overflowed < 0.5 ? "throttled or shed" : "full, throttled or shed";
}

/**
 * Formats the rate of sent attempts so that it adds up with the rounded rates of new requests and retries. Attempts are held back
 * while a retry waits for its backoff, or when the client's policy queues or rejects them. Other attempts were held back earlier,
 * or are further requests of one operation. Returns undefined if only new requests are sent.
 */
export function formatSent({ first, again, sent }: Exchange, isWide: boolean): string | undefined {
  const heldBack = Math.round(first + again - sent);
  if (again < 0.5 && heldBack <= 0) return undefined;
  const wanted = Math.round(first) + Math.round(again);
  const shown = countText(Math.max(0, wanted - heldBack));
  if (heldBack === 0) return `${shown} sent`;
  if (heldBack < 0) return `${shown} sent (${countText(-heldBack)} ${isWide ? "other attempts" : "other"})`;
  return isWide ? `${shown} sent, ${countText(heldBack)} held back` : `${shown} of ${countText(wanted)} sent`;
}

/** Answers that are on their way make so much of a difference, as a share. */
const UNDER_WAY = 0.02;

/**
 * The exchange of a group of clients at a row. A service does not know whose request it repeats or refuses: where several call it, each
 * has its part in proportion to what it asks for. Of any other system only what the clients count is known.
 */
export function exchangeOf(load: RunLoad, clients: CallGroup, row: number): Exchange {
  const target = clients.calls[0]!;
  const own = load.clients(clients.name, row);
  const known = { first: own.begun, inTime: own.ok, errors: own.failed };
  if (load.groups.find(({ name }) => name === target)?.kind !== "service")
    return { ...known, again: own.repeated, sent: own.sent, refused: 0, overflowed: 0, late: 0 };
  const { offered, repeated, refused, overflowed, served } = load.service(target, row);
  const callers = load.groups.filter(({ kind, calls }) => kind === "clients" && calls[0] === target);
  const all = callers.map(({ name }) => load.clients(name, row));
  const begun = all.reduce((sum, one) => sum + one.begun, 0);
  const ok = all.reduce((sum, one) => sum + one.ok, 0);
  const share = begun === 0 ? 0 : own.begun / begun;
  // A load balancer may add retries of its own.
  const again = Math.max(own.repeated, Math.min(repeated, offered) * share);
  return {
    ...known,
    again,
    sent: own.sent + again - own.repeated,
    refused: refused * share,
    overflowed: overflowed * share,
    late: served - ok > UNDER_WAY * served ? (served - ok) * share : 0,
  };
}
