// Re-exports the types of operations and options, so that programs need to import only this module.
export {
  toKeyString,
  microOperationsOf,
  TRANSACTION,
  formatTransactionSteps,
  toCanonicalJson,
  type MicroOperation,
  type Value,
} from "../history/index.ts";
export { isLightTailed, meanUs, NO_NODE, type Distribution } from "../kernel/index.ts";
export * from "./node/clock.ts";
export * from "./cluster.ts";
export {
  connectionIdOf,
  endOf,
  extraOf,
  peerEnd,
  willBeDropped,
  type Connection,
  type ConnectionEvent,
  type ConnectionSpec,
  type UnsentMessage,
} from "./network/connection-table.ts";
export {
  awaitAcknowledgment,
  closeConnection,
  connectionAssumptions,
  transmit,
  tryAccept,
} from "./network/connections.ts";
export { dropUnsent } from "./network/disconnects.ts";
export { scheduleSignal } from "./network/liveness.ts";
export { isCut } from "./network/packets.ts";
export { markUsed } from "./faults/unused-faults.ts";
export type { ConnectionLimit, ConnectionQueue, Transport } from "./network/transport.ts";
export type { Condition, Members, ReplicaPhase, ReplicaSlot, Signal, TrafficSplit } from "./node/control.ts";
export * from "./node/disk.ts";
export type * from "./node/device.ts";
export { failureOutcome, pendingMessages, type PendingMessage } from "./network/message-outcome.ts";
export * from "./event-kind.ts";
export * from "./faults/fault.ts";
export * from "./lease-record.ts";
export * from "./program/errors.ts";
export * from "./program/fields.ts";
export type { FaultPayload } from "./faults/fault-schedule.ts";
export { Groups, replicasByGroup } from "./groups.ts";
export {
  eachLink,
  hasLink,
  linksAcross,
  linksBetween,
  representativeLinks,
  type LinkSet,
} from "./network/link-set.ts";
export { unmetCondition } from "./monitors.ts";
export type { LinkSpec, NetworkSpec } from "./network/network.ts";
export { countClients, untriggeredOptions, type Node, type NodeSpec } from "./node/node.ts";
export { isUnusedShard } from "./node/shard-use.ts";
export * from "./program/program.ts";
export * from "./program/demand.ts";
export * from "./program/record.ts";
export * from "./program/scaling.ts";
export * from "./program/program-entry.ts";
export type * from "./program/program-metric.ts";
export * from "./program/capabilities.ts";
export { DEFAULT_MESSAGE_BYTES, type ExchangeSizes, type StatedSizes } from "./network/message-size.ts";
export {
  boundaryBetween,
  type Billing,
  type Location,
  type NodePrices,
  type NodeUsage,
} from "./recording/usage.ts";
export type * from "./program/program-view.ts";
export { commonLength, currentMembers } from "./program/replication-progress.ts";
export type {
  FaultNote,
  Note,
  RecordedEntry,
  UpdateStep,
  Observer,
  Recording,
} from "./recording/recorder.ts";
export {
  hasServices,
  isLoad,
  isSuccess,
  isProbe,
  isRetry,
  wasHeld,
  addToTotals,
  measureNode,
  stepAt,
  type Sample,
} from "./recording/samples.ts";
export {
  soleEndpointOf,
  sumCallCounts,
  UNNAMED,
  type CallCounts,
  type CallOutcome,
} from "./recording/calls.ts";
export type { CallWindow } from "./recording/resources.ts";
export { NO_SPAN, serverSpanOf, type Span, type SpanAttributes } from "./recording/spans.ts";
export { isRandom, resolveNodes, selectorsOfSlot } from "./faults/select-nodes.ts";
export { checkpointBytes, pendingBytes, stateBytes } from "./recording/state-size.ts";
export * from "./node/sync-queue.ts";
export { isUnitFactor } from "./faults/outages.ts";
export { explainSkippedFault } from "./faults/skipped-faults.ts";
export { defaultResult, type TrackedGauge } from "./recording/gauges.ts";
export {
  DEEP_CHECK_KEY,
  healthCheckOf,
  HEARTBEAT,
  isHeartbeat,
  type HeartbeatReply,
} from "./program/heartbeat.ts";
export { completeSettings, currentOptions, partsOfSettings, valueOfPart } from "./node/settings.ts";
export type { SettingPart } from "./program/capabilities.ts";
