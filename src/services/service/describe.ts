import { meanValue, quantileValue } from "../../base/index.ts";
import type { NodeDescription } from "../../runtime/index.ts";
import type { ServiceState } from "./state.ts";

export function describeService(state: ServiceState): NodeDescription {
  const { options, queue, sojourn, arrived, repeated, refused, throttled, shed, expired, failed } = state;
  const busy = state.inUse.present;
  const waiting = queue.length - queue.checks;
  return {
    brief: waiting > 0 ? `${busy} busy, ${waiting} queued` : `${busy} of ${options.concurrency} busy`,
    rows: [
      ["slots in use", `${busy} of ${options.concurrency}`],
      ["waiting", String(waiting)],
      ["in flight", formatInFlight(state)],
      ...(state.checks.inside > 0 ? [["health checks in flight", String(state.checks.inside)] as const] : []),
      ["arrived", repeated > 0 ? `${arrived}, ${repeated} of them retries` : String(arrived)],
      ["rejected", String(refused)],
      ...(throttled > 0 ? [["over the rate limit", String(throttled)] as const] : []),
      ...(shed > 0 ? [["shed", String(shed)] as const] : []),
      ...(expired > 0 ? [["expired or canceled", String(expired)] as const] : []),
      ...(failed > 0 ? [["failed downstream", String(failed)] as const] : []),
      ["mean time in system", formatMs(meanValue(sojourn))],
      ["p99 time in system", formatMs(quantileValue(sojourn, 0.99))],
      ...state.downstream.map(({ to, caller }) => [`calls to ${to}`, String(caller.calls.size)] as const),
    ],
  };
}

function formatMs(us: number): string {
  return Number.isNaN(us) ? "–" : `${(us / 1000).toFixed(1)} ms`;
}

function formatInFlight({ occupancy, adaptiveLimit }: ServiceState): string {
  return adaptiveLimit === undefined
    ? String(occupancy.present)
    : `${occupancy.present} of ${Math.floor(adaptiveLimit.size)}`;
}
