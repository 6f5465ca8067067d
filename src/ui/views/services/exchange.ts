import { roundAttempts, type Exchange } from "../../../session/index.ts";
import { formatInteger, formatRate } from "../../shared/format/time.ts";

/** Describes why a service rejects requests. */
export function rejectionCause({ rejected, overflowed }: Exchange): string {
  if (rejected === overflowed) return "queue full";
  return overflowed === 0 ? "throttled or shed" : "full, throttled or shed";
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
export function formatSent(exchange: Exchange): string | undefined {
  const forwarded = exchange.forwarded?.sent ?? exchange.sent;
  // Show the load balancer's forwarding rate only if it differs from the clients' sending rate by more than 5% and more
  // than 1 per second. A smaller difference can be caused by requests that are still in flight to the load balancer.
  if (Math.abs(forwarded - exchange.sent) > Math.max(1, 0.05 * exchange.sent))
    return `${formatRate(forwarded)} forwarded`;
  const { retries, unsent, sent } = roundAttempts(exchange);
  if (retries <= 0 && unsent <= 0) return undefined;
  const shown = formatInteger(sent);
  if (unsent === 0) return `${shown}/s sent`;
  if (unsent < 0) return `${shown}/s sent (${formatInteger(-unsent)}/s other attempts)`;
  return `${shown}/s sent, ${formatInteger(unsent)}/s client-limited`;
}
