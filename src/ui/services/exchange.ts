import { countText, formatMean } from "../format/time.ts";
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
  /** Successful responses that arrived after their request had ended, as counted by clients with a policy. */
  readonly late: number;
  readonly inTime: number;
  readonly hasTimeout: boolean;
  /** Operations that end without an answer. */
  readonly errors: number;
}

/** Formats the rate of successful requests. */
export function formatAnswered({ inTime, hasTimeout }: Exchange, isWide = true): string {
  return `${formatMean(inTime)} answered${isWide && hasTimeout ? " in time" : ""}`;
}

/** Says why a service rejects requests. */
export function rejectionCause({ refused, overflowed }: Exchange): string {
  if (refused === overflowed) return "no room left";
  return overflowed === 0 ? "throttled or shed" : "full, throttled or shed";
}

/**
 * Rounds the rates so that `first + again - heldBack = sent`. `heldBack` counts new requests that the client queued or rejected.
 * It is negative if the client sends requests that it queued earlier, or several requests for one operation.
 */
export function roundAttempts({
  first,
  again,
  sent,
}: Exchange): Record<"again" | "heldBack" | "sent", number> {
  const firstSent = Math.round(Math.abs(first + again - sent) < 0.5 ? first : sent - again);
  return {
    again: Math.round(sent) - firstSent,
    heldBack: Math.round(first) - firstSent,
    sent: Math.round(sent),
  };
}

/** Formats the rate of sent attempts, and what it lacks or has beyond new requests and retries. Returns undefined if only new requests are sent. */
export function formatSent(exchange: Exchange, isWide: boolean): string | undefined {
  const { again, heldBack, sent } = roundAttempts(exchange);
  if (again <= 0 && heldBack <= 0) return undefined;
  const shown = countText(sent);
  if (heldBack === 0) return `${shown} sent`;
  if (heldBack < 0) {
    const noun = heldBack === -1 ? "other attempt" : "other attempts";
    return `${shown} sent (${countText(-heldBack)} ${isWide ? noun : "other"})`;
  }
  return isWide
    ? `${shown} sent, ${countText(heldBack)} held back`
    : `${shown} of ${countText(sent + heldBack)} sent`;
}

/**
 * The exchange of a group of clients at a row. A service does not know whose request it repeats or refuses: where several call it, each
 * has its part in proportion to what it asks for. Of any other system, and of a service that other systems call too, only what the clients count is known.
 */
export function exchangeOf(load: RunLoad, clients: CallGroup, row: number): Exchange {
  const target = clients.calls[0]!;
  const own = load.clients(clients.name, row);
  const known = {
    first: own.begun,
    inTime: own.ok,
    errors: own.failed,
    late: own.late,
    hasTimeout: load.hasTimeout(clients),
  };
  const callers = load.callersOf(target);
  const isService = load.groups.find(({ name }) => name === target)?.kind === "service";
  if (!isService || callers.some(({ kind }) => kind !== "clients"))
    return { ...known, again: own.repeated, sent: own.sent, refused: 0, overflowed: 0 };
  const { repeated, refused, overflowed } = load.service(target, row);
  const all = callers.map(({ name }) => load.clients(name, row));
  const begun = all.reduce((sum, one) => sum + one.begun, 0);
  const share = begun === 0 ? 0 : own.begun / begun;
  // A load balancer may add retries of its own.
  const added = Math.max(0, repeated - all.reduce((sum, one) => sum + one.repeated, 0)) * share;
  return {
    ...known,
    again: own.repeated + added,
    sent: own.sent + added,
    refused: refused * share,
    overflowed: overflowed * share,
  };
}
