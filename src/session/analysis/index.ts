export { coneCounts } from "./causality/cone-counts.ts";
export { coneOf, extendCone, extendPast, isFlightInCone, type LightCone } from "./causality/light-cone.ts";
export { LogicalTime } from "./causality/logical-time.ts";
export { differingNodes, differingRows } from "./compare/differing-nodes.ts";
export { differingOperation, type DifferingOperation } from "./compare/differing-operation.ts";
export { LaneDivergence, type LaneSide } from "./compare/lane-divergence.ts";
export { measureCost, type AvailabilityStats, type Latency } from "./cost.ts";
export {
  KEY_EVENT_KINDS,
  KeyEventIndex,
  MAJOR_EVENT_KINDS,
  NARRATED_KINDS,
  type KeyEvent,
  type KeyEventKind,
} from "./key-events/key-events.ts";
export { mostRelevantEvent } from "./key-events/most-relevant-event.ts";
export { narratedKinds, recentKeyEvents } from "./key-events/recent-key-events.ts";
export { estimateThroughputLimit, limitApplies, type ThroughputLimit } from "./load/bottleneck.ts";
export { callGraphOf, isMeasured, layersOf, type CallGroup } from "./load/call-graph.ts";
export {
  cacheLoad,
  hitRatio,
  queueLoad,
  readsOf,
  streamLoad,
  type CacheLoad,
  type QueueLoad,
  type StreamLoad,
} from "./load/component-load.ts";
export { findOverloadOnset, latestIncidentFaults } from "./load/incident.ts";
export { BIN_US } from "./load/latencies.ts";
export { clientLatencyBreakdown, residenceTimeBreakdown } from "./load/latency-breakdown.ts";
export { loadOf, RATE_WINDOW_US, RunLoad, type ChartedGauge, type ServiceLoad } from "./load/run-load.ts";
export { clientsOf, servicePoint, type ServicePoint } from "./load/service-point.ts";
export { MESSAGE_FAMILIES, RunBins, type Completion, type MessageFamily } from "./run-bins.ts";
export { RunData } from "./run-data.ts";
export { BinCounter, binOf, timeBins, type TimeBins } from "./time-bins.ts";
export { faultsAt, isInstant, partitionsAt } from "./trace/active-faults.ts";
export { Columns } from "./trace/columns.ts";
export { findEntryTransition, type EntryState, type LogEntry } from "./trace/entry-search.ts";
export { EventClasses, type EventClass } from "./trace/event-classes.ts";
export { recordOfFault, recordOfFlight, recordOfTimer } from "./trace/find-record.ts";
export { flightOf, flightsAt, progressOf, type Flight } from "./trace/in-flight.ts";
export { LinkRecords } from "./trace/link-records.ts";
export { type NodePhase, type NodeStatus } from "./trace/node-history.ts";
export {
  formatClientOperation,
  hasValidResponse,
  Operations,
  outcomeAt,
  type Operation,
  type Outcome,
} from "./trace/operations.ts";
export { isActiveLeader, phaseAt } from "./trace/phase-at.ts";
export { rank } from "./trace/rank.ts";
