// Types of operations and options, so that programs need no other room.
export {
  isReadOnlyTransaction,
  keyText,
  microOperationsOf,
  TRANSACTION,
  transactionText,
  valueText,
  type MicroOperation,
  type Value,
} from "../history/index.ts";
export { meanUs, type Distribution } from "../kernel/index.ts";
export * from "./clock.ts";
export * from "./cluster.ts";
export { willBeDropped, type ConnectionSpec } from "./connection-table.ts";
export { connectionAssumptions, hasConnections, loadConnections } from "./connections.ts";
export * from "./disk.ts";
export { failureOutcome } from "./duplicates.ts";
export * from "./event-kind.ts";
export { pendingMessages, type PendingMessage } from "./message-fate.ts";
export * from "./fault.ts";
export * from "./fields.ts";
export type { FaultPayload } from "./fault-schedule.ts";
export { Groups, replicasByGroup } from "./groups.ts";
export * from "./keyed-union.ts";
export { eachLink, hasLink, linksAcross, linksBetween, type LinkSet } from "./link-set.ts";
export { unmetCondition, type Violation } from "./monitors.ts";
export type { Condition, LinkSpec, NetworkSpec } from "./network.ts";
export { untriggeredOptions, type Node, type NodeSpec, type NodeStatus } from "./node.ts";
export * from "./program.ts";
export * from "./program-entry.ts";
export * from "./program-facts.ts";
export type * from "./program-view.ts";
export type { ClientEntry, FaultNote, Note, RecordedEntry, UpdateStep } from "./recorder.ts";
export type { Observer, Recording } from "./recording.ts";
export {
  hasServices,
  isLoad,
  isProbe,
  isRetry,
  wasHeld,
  measureNode,
  stepAt,
  type Sample,
  type SampleColumn,
  type Samples,
} from "./samples.ts";
export { isRandom, resolveNodes } from "./select-nodes.ts";
export { stateBytes } from "./state-size.ts";
export * from "./sync-queue.ts";
export { isUnitFactor } from "./outages.ts";
export { whyMissed } from "./unused-faults.ts";
export { readWorkClock } from "./work-clock.ts";
export type { TrackedLevel } from "./levels.ts";
export { HEARTBEAT, type HeartbeatReply } from "./heartbeat.ts";
