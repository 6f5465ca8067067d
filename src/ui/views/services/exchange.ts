import { formatInteger, formatRate } from "../../shared/format/time.ts";
import { RATE_WINDOW_US, type CallGroup, type RunLoad } from "../../../session/index.ts";

/** Traffic between a client group and the system that it calls, per second. */
export interface Exchange {
  /** Operations started per second, not counting retries. */
  readonly first: number;
  /** Retries that the clients send per second. */
  readonly retries: number;
  /** Requests per second that the clients actually send, including retries. */
  readonly sent: number;
  /** Attempts that a load balancer forwards to the system. Undefined if there is no load balancer. */
  readonly forwarded: Attempts | undefined;
  readonly rejected: number;
  /** The part of `rejected` caused by a full queue. */
  readonly overflowed: number;
  /** Successful responses that arrived after their request had ended. Only clients with a call policy count them. */
  readonly late: number;
  readonly inTime: number;
  /** Operations that end without a successful response. */
  readonly errors: number;
}

/** Attempts per second on one edge, and the retries among them. */
type Attempts = Pick<Exchange, "sent" | "retries">;

/** Formats the rate of successful requests. */
export function formatGoodput({ inTime }: Exchange): string {
  return `goodput ${formatRate(inTime)}`;
}

/** Describes why a service rejects requests. */
export function rejectionCause({ rejected, overflowed }: Exchange): string {
  if (rejected === overflowed) return "queue full";
  return overflowed === 0 ? "throttled or shed" : "full, throttled or shed";
}

/**
 * Rounds the clients' request rates for display so that they add up: new requests (`first`) + `retries` - `unsent` =
 * `sent`.
 *
 * `unsent` is the difference that balances the sum:
 *
 * - It is positive if the clients queued or rejected new requests instead of sending them.
 * - It is negative if they sent extra requests, such as ones queued earlier or several for one operation.
 */
export function roundAttempts({
  first,
  retries,
  sent,
}: Exchange): Record<"retries" | "unsent" | "sent", number> {
  const firstSent = Math.round(Math.abs(first + retries - sent) < 0.5 ? first : sent - retries);
  return {
    retries: Math.round(sent) - firstSent,
    unsent: Math.round(first) - firstSent,
    sent: Math.round(sent),
  };
}

/**
 * Formats a label for the rate of requests that are actually sent. Retries, client-side limits, and load balancers can
 * make it differ from the rate at which operations start. Returns undefined if none of these has an effect.
 *
 * Examples:
 *
 * - `120/s sent`: first attempts and retries add up to 120.
 * - `120/s sent, 30/s client-limited`: the clients also queued or rejected 30 requests locally.
 * - `120/s sent (30/s other attempts)`: new operations and retries explain only 90. The other 30 may have been queued
 *   earlier.
 * - `90/s forwarded`: a load balancer passed on 90, although the clients sent a different number.
 */
export function formatSent(exchange: Exchange, isWide: boolean): string | undefined {
  const forwarded = exchange.forwarded?.sent ?? exchange.sent;
  // Show the load balancer's forwarding rate only if it differs from the clients' sending rate by more than 5% and more
  // than 1 per second. A smaller difference can be caused by requests that are still in flight to the load balancer.
  if (Math.abs(forwarded - exchange.sent) > Math.max(1, 0.05 * exchange.sent))
    return `${formatRate(forwarded)} forwarded`;
  const { retries, unsent, sent } = roundAttempts(exchange);
  if (retries <= 0 && unsent <= 0) return undefined;
  const shown = formatInteger(sent);
  if (unsent === 0) return `${shown}/s sent`;
  if (unsent < 0)
    return `${shown}/s sent (${formatInteger(-unsent)}/s ${isWide ? "other attempts" : "other"})`;
  return isWide
    ? `${shown}/s sent, ${formatInteger(unsent)}/s client-limited`
    : `${shown} of ${formatInteger(sent + unsent)}/s sent`;
}

/**
 * Returns a client group's traffic at the metrics sample with index `row`.
 *
 * A service keeps only totals of retries and rejections, without a breakdown per caller. The totals are therefore
 * divided among the client groups in proportion to their request rates. If the target is not a service, or other
 * systems also call it, only client-side counts are available.
 */
export function exchangeOf(load: RunLoad, clients: CallGroup, row: number): Exchange {
  const target = clients.calls[0]!;
  const own = load.clients(clients.name, row);
  const balancer = clients.through.get(target);
  const clientSide = {
    first: own.started,
    retries: own.repeated,
    sent: own.sent,
    inTime: own.ok,
    errors: own.failed,
    late: own.late,
  };
  const callers = load.callersOf(target);
  const isService = load.group(target)?.kind === "service";
  if (!isService || callers.some(({ kind }) => kind !== "clients"))
    return {
      ...clientSide,
      forwarded: balancer === undefined ? undefined : estimateForwarded(load, balancer, clientSide, row),
      rejected: 0,
      overflowed: 0,
    };
  const { offered, repeated, rejected, overflowed } = load.service(target, row);
  const totalStarted = load.callerRequestRate(target, row);
  const fraction = totalStarted === 0 ? 1 / callers.length : own.started / totalStarted;
  return {
    ...clientSide,
    forwarded:
      balancer === undefined ? undefined : { sent: offered * fraction, retries: repeated * fraction },
    rejected: rejected * fraction,
    overflowed: overflowed * fraction,
  };
}

/**
 * Estimates the traffic that a load balancer forwards, using its own counters. The estimate is the requests that it
 * admitted while it had a healthy backend, plus its own retries.
 */
function estimateForwarded(
  load: RunLoad,
  balancer: string,
  { sent, retries }: Attempts,
  row: number,
): Attempts {
  const rate = (measure: string): number => load.rate(balancer, measure, row) ?? 0;
  const offered = rate("offered");
  if (offered === 0) return { sent: 0, retries: 0 };
  const series = load.series(balancer);
  const from = load.rowAt(load.timeAt(row) - RATE_WINDOW_US);
  let admitted = 0;
  for (let at = from + 1; at <= row; at++)
    if (load.serversInUse(balancer, at) > 0)
      admitted += series.between("arrived", at - 1, at) - series.between("throttled", at - 1, at);
  const passed = admitted / series.between("offered", from, row);
  const retried = (rate("retried") * sent) / offered;
  return { sent: sent * passed + retried, retries: retries * passed + retried };
}
