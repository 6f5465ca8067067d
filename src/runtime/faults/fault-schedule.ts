import { assert, createDigest, mixString } from "../../base/index.ts";
import { NO_CAUSE, NO_NODE } from "../../kernel/index.ts";
import type { Cluster } from "../cluster.ts";
import { EventKind } from "../event-kind.ts";
import { describeFault, type PlannedFault } from "./fault.ts";
import type { Effect } from "./fault-effects.ts";

/** The payload of a queued fault event: either a scheduled fault or the end of one. */
export interface FaultPayload {
  readonly text: string;
  readonly planned?: PlannedFault;
  readonly effects?: readonly Effect[];
  readonly id: number;
  /** See `FaultNote.issuer`. */
  readonly issuer?: number;
  /** The reason why the fault is skipped, if that is known before it starts. */
  readonly missed?: string;
}

/**
 * Sequence numbers below this value are reserved for scheduled faults, so that adding a fault never reorders other
 * events. Start events have negative sequence numbers, so nodes start before any fault.
 */
export const FAULT_SEQUENCES = 65_536;
const FIRST_NEMESIS_SEQUENCE = 32_768;

/** Schedules the cluster's faults that start after `afterUs`. */
export function planFaults(cluster: Cluster, afterUs: number): void {
  const { faults, drawnFaults = [] } = cluster.spec;
  schedule(cluster, faults, 0, afterUs);
  schedule(cluster, drawnFaults, FIRST_NEMESIS_SEQUENCE, afterUs);
}

/** Replaces the queued faults that start after `nowUs` with those from this cluster's spec. */
export function replanFaults(cluster: Cluster, nowUs: number): void {
  const { queue } = cluster.kernel;
  const isReplaced = (slot: number): boolean =>
    queue.kind[slot] === EventKind.fault &&
    queue.time[slot]! > nowUs &&
    (queue.payload[slot] as FaultPayload).planned !== undefined;
  for (const slot of queue.pendingSlots(isReplaced)) queue.cancel(slot);
  planFaults(cluster, nowUs);
}

/** Schedules the end of a fault, or an action of a rule, as an effect of the current event. */
export function scheduleCausedFault(cluster: Cluster, delayUs: number, payload: FaultPayload): void {
  const { queue, current } = cluster.kernel;
  const tag = hashTag(payload.text);
  queue.schedule(queue.nowUs + delayUs, EventKind.fault, NO_NODE, NO_NODE, tag, 0, current, payload);
}

/** Schedules faults so that simultaneous ones run in list order. */
function schedule(
  cluster: Cluster,
  faults: readonly PlannedFault[],
  firstSequence: number,
  afterUs: number,
): void {
  assert(faults.length <= FIRST_NEMESIS_SEQUENCE, "a plan must have at most 32768 faults");
  faults.forEach((planned, index) => {
    if (planned.atUs > afterUs) scheduleFault(cluster, planned, firstSequence + index);
  });
}

export function scheduleFault(cluster: Cluster, planned: PlannedFault, sequence: number): void {
  const text = describeFault(planned.fault);
  cluster.kernel.queue.scheduleRanked(planned.atUs, sequence, {
    kind: EventKind.fault,
    node: NO_NODE,
    peer: NO_NODE,
    tag: hashTag(text),
    extra: 0,
    cause: NO_CAUSE,
    payload: { text, planned, id: -1 } satisfies FaultPayload,
  });
}

/**
 * Returns a 16-bit hash of a fault's description, such as the result of `describeFault`. The hash identifies the fault
 * in the `tag` field of trace records. Unlike an index into the fault schedule, it stays the same when other faults are
 * added or removed.
 */
function hashTag(text: string): number {
  const digest = createDigest();
  mixString(digest, text);
  return (digest.low ^ (digest.low >>> 16)) & 0xffff;
}
