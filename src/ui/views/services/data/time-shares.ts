import type { CallGroup } from "./call-graph.ts";
import type { RunLoad } from "./run-load.ts";

/** One part of the time that a request takes. */
export interface TimeShare {
  readonly name: string;
  readonly us: number;
}

/** Clients measure each as `queue-time` and so on. */
export const PARTS = ["queue", "pool-wait", "service", "store", "network", "backoff", "retry"];

/**
 * Where the time to an answer goes, the mean of the last seconds: parts that add up to the whole. Of clients, or of those that call a
 * service; nothing while nobody is answered.
 */
export function answerShares(load: RunLoad, group: CallGroup, row: number): readonly TimeShare[] {
  const clients = load.groups.filter(
    (one) => one === group || (one.kind === "clients" && one.calls.includes(group.name)),
  );
  const sumOf = (measure: string): number =>
    clients.reduce((sum, { name }) => sum + (load.rate(name, measure, row) ?? 0), 0);
  const answered = sumOf("ok");
  return PARTS.map((name) => ({ name, us: sumOf(`${name}-time`) / answered })).filter(({ us }) => us > 0);
}

/**
 * Where the time inside a service goes, whether anybody still waits for it or not. By Little's law each part is the number of requests in
 * it over the number that leave in a second, so that there are none while a service fills up or runs empty.
 */
export function insideShares(load: RunLoad, { name, calls }: CallGroup, row: number): readonly TimeShare[] {
  const { staysUs, isSteady, inside } = load.service(name, row);
  if (staysUs === undefined || !isSteady) return [];
  const each = staysUs / inside;
  const slotRate =
    (load.rate(name, "time in slots", row) ?? 0) - (load.rate(name, "time in checks", row) ?? 0);
  const slotUs = (slotRate / 1e6) * each;
  // Slot time is exact, but queue lengths are sampled. They only divide the remaining time.
  const restUs = staysUs - slotUs;
  const [sampled, waiting] = [load.meanOf(name, "in flight", row), load.meanOf(name, "queue-length", row)];
  // Samples that miss the exact mean, as with a periodic workload, cannot divide it.
  const isUnknown = calls.length > 0 && Math.max(sampled / inside, inside / sampled) > MAX_SAMPLING_FACTOR;
  const hasFreeCalls =
    !isUnknown && calls.length > 0 && sampled > waiting + load.meanOf(name, "active", row) + 1e-9;
  const queueUs = hasFreeCalls ? Math.min(restUs, waiting * each) : restUs;
  return [
    { name: isUnknown ? "queue or calls" : "queue", us: queueUs },
    { name: "in a slot", us: slotUs },
    { name: "calls without a slot", us: restUs - queueUs },
  ].filter(({ us }) => us > LEAST * staysUs);
}

/** A fraction below this is treated as zero, because means of samples are not exact. */
const LEAST = 0.02;
/** Samples represent a level if their mean is within this factor of the exact one. */
const MAX_SAMPLING_FACTOR = 1.5;
