import type { CallGroup } from "./call-graph.ts";
import type { RunLoad } from "./run-load.ts";

/** One component of a request's latency. */
export interface LatencyComponent {
  readonly name: string;
  readonly us: number;
}

/** Names of the latency components. Clients report each one as the measure `<name>-time`, such as `queue-time`. */
export const LATENCY_COMPONENTS = ["queue", "pool-wait", "service", "store", "network", "backoff", "retry"];

/**
 * Breaks down recent mean latency into additive components, for a client group or the clients of a service. The result
 * is empty if no request succeeded.
 */
export function clientLatencyBreakdown(
  load: RunLoad,
  group: CallGroup,
  row: number,
): readonly LatencyComponent[] {
  const clients = load.groups.filter(
    (one) => one === group || (one.kind === "clients" && one.calls.includes(group.name)),
  );
  const sumOf = (measure: string): number =>
    clients.reduce((sum, { name }) => sum + (load.rate(name, measure, row) ?? 0), 0);
  const successRate = sumOf("ok");
  return LATENCY_COMPONENTS.map((name) => ({ name, us: sumOf(`${name}-time`) / successRate })).filter(
    ({ us }) => us > 0,
  );
}

/**
 * Breaks down the mean time that requests spend in a service, including requests that their clients have abandoned.
 *
 * By Little's law, the time in each stage is the mean number of requests in that stage divided by the departure rate.
 * The law holds only in a steady state, so the result is empty while a backlog grows or drains.
 */
export function residenceTimeBreakdown(
  load: RunLoad,
  { name, calls }: CallGroup,
  row: number,
): readonly LatencyComponent[] {
  const { residenceUs, isSteady, inFlight } = load.service(name, row);
  if (residenceUs === undefined || !isSteady) return [];
  const usPerRequest = residenceUs / inFlight;
  const slotRate =
    (load.rate(name, "busy-slot-time", row) ?? 0) - (load.rate(name, "health-check-time", row) ?? 0);
  const slotUs = (slotRate / 1e6) * usPerRequest;
  // A request in the service is either holding a concurrency slot, waiting in the queue, or waiting for a downstream
  // call after releasing its slot (a non-blocking call). The time in a slot is measured exactly. The remainder is split
  // below between the other two states, using the sampled queue length.
  const restUs = residenceUs - slotUs;
  const [sampled, waiting] = [load.meanOf(name, "in-flight", row), load.meanOf(name, "queue-length", row)];
  // Telling queue time from time in non-blocking calls relies on periodic samples, which a periodic workload can bias.
  // To detect this, compare two means of the number of requests in flight: the one from the samples (`sampled`) and the
  // exact one (`inFlight`). If they are far apart, report the two times as one component.
  const isUnknown =
    calls.length > 0 && Math.max(sampled / inFlight, inFlight / sampled) > MAX_SAMPLING_FACTOR;
  const hasNonBlockingCalls =
    !isUnknown && calls.length > 0 && sampled > waiting + load.meanOf(name, "active", row) + 1e-9;
  const queueUs = hasNonBlockingCalls ? Math.min(restUs, waiting * usPerRequest) : restUs;
  return [
    { name: isUnknown ? "queue or calls" : "queue", us: queueUs },
    { name: "in service", us: slotUs },
    { name: "non-blocking calls", us: restUs - queueUs },
  ].filter(({ us }) => us > MIN_FRACTION * residenceUs);
}

/**
 * A component below this fraction of the mean time in the service is omitted, because it may be only sampling error.
 */
const MIN_FRACTION = 0.02;
/**
 * The periodic samples of the number of requests in flight are trusted if their mean is within this factor of the exact
 * time average, which the service tracks separately.
 */
const MAX_SAMPLING_FACTOR = 1.5;
