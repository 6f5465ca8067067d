import type { CallGroup } from "./call-graph.ts";
import { RATE_WINDOW_US, type RateWindow, type RunLoad } from "./run-load.ts";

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

/**
 * Returns a client group's traffic at the metrics sample with index `row`.
 *
 * A service keeps only totals of retries and rejections, without a breakdown per caller. The totals are therefore
 * divided among the client groups in proportion to their request rates. If the target is not a service, or other
 * systems also call it, only client-side counts are available.
 */
export function exchangeOf(
  load: RunLoad,
  clients: CallGroup,
  row: number,
  window: RateWindow = RATE_WINDOW_US,
): Exchange {
  const target = clients.calls[0]!;
  const own = load.clients(clients.name, row, window);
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
      forwarded:
        balancer === undefined ? undefined : estimateForwarded(load, balancer, clientSide, row, window),
      rejected: 0,
      overflowed: 0,
    };
  const { offered, repeated, rejected, overflowed } = load.service(target, row, window);
  const totalStarted = load.callerRequestRate(target, row);
  const fraction =
    totalStarted === 0 ? 1 / callers.length : load.clients(clients.name, row).started / totalStarted;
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
  window: RateWindow,
): Attempts {
  const rate = (measure: string): number => load.rate(balancer, measure, row, window) ?? 0;
  const offered = rate("offered");
  if (offered === 0) return { sent: 0, retries: 0 };
  const series = load.series(balancer);
  const [from, to] = load.rowsOf(row, window);
  let admitted = 0;
  for (let at = from + 1; at <= to; at++)
    if (load.serversInUse(balancer, at) > 0)
      admitted += series.between("arrived", at - 1, at) - series.between("throttled", at - 1, at);
  const passed = admitted / series.between("offered", from, to);
  const retried = (rate("retried") * sent) / offered;
  return { sent: sent * passed + retried, retries: retries * passed + retried };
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
