import type { CallSide, Scope, Unit } from "./metric.ts";

type KnownMetrics = readonly [
  unit: Unit,
  hasWindow: boolean,
  scope: Scope | undefined,
  needs: "history" | "samples" | "level" | "recovery" | "prices" | CallSide | undefined,
  tally: "exact" | "estimate" | undefined,
  names: readonly string[],
];

/** Generated from the metric definitions. See test/scenario/generated.test.ts. */
// prettier-ignore
export const KNOWN_METRICS: readonly KnownMetrics[] = [
  ["ms", true, "replicas", undefined, undefined, ["time-to-leader", "time-to-leader-known", "leaderless", "split-brain"]],
  ["", true, "replicas", undefined, undefined, ["elections", "leaders", "terms", "max-term", "ready-replicas min", "ready-replicas mean", "ready-replicas max", "replicas min", "replicas mean", "replicas max", "desired-replicas min", "desired-replicas mean", "desired-replicas max", "restarts"]],
  ["", true, undefined, undefined, undefined, ["split-votes", "term-increase", "skipped-faults"]],
  ["1 or 0", true, undefined, undefined, undefined, ["first-election-split"]],
  ["ms", false, undefined, undefined, undefined, ["in-doubt max"]],
  ["", false, undefined, undefined, undefined, ["timestamp-inversions", "undetected-concurrency", "messages", "network-delivered", "network-dropped", "network-dropped loss", "network-dropped partition", "network-dropped down", "network-dropped overflow", "network-dropped closed", "network-dropped fault", "handshakes", "handshakes-resumed", "events"]],
  ["ms", true, "clients", undefined, "estimate", ["latency mean", "latency sd", "latency p10", "latency p25", "latency p50", "latency p75", "latency p90", "latency p95", "latency p99", "latency p99.9", "read-latency mean", "read-latency sd", "read-latency p10", "read-latency p25", "read-latency p50", "read-latency p75", "read-latency p90", "read-latency p95", "read-latency p99", "read-latency p99.9", "write-latency mean", "write-latency sd", "write-latency p10", "write-latency p25", "write-latency p50", "write-latency p75", "write-latency p90", "write-latency p95", "write-latency p99", "write-latency p99.9", "cas-latency mean", "cas-latency sd", "cas-latency p10", "cas-latency p25", "cas-latency p50", "cas-latency p75", "cas-latency p90", "cas-latency p95", "cas-latency p99", "cas-latency p99.9"]],
  ["ms", true, "clients", undefined, "exact", ["latency min", "latency max", "read-latency min", "read-latency max", "write-latency min", "write-latency max", "cas-latency min", "cas-latency max", "queue-time", "service-time", "network-time", "backoff-time", "pool-wait-time", "store-time", "retry-time"]],
  ["per s", true, "clients", undefined, "exact", ["goodput", "throughput", "request-rate"]],
  ["", true, "clients", undefined, "exact", ["availability", "error-rate", "degraded-rate", "operations-in-flight", "operations", "operations-ok", "operations-fail", "operations-info", "reads", "reads-ok", "reads-fail", "reads-info", "writes", "writes-ok", "writes-fail", "writes-info", "cas", "cas-ok", "cas-fail", "cas-info"]],
  ["ms", true, "clients", "history", undefined, ["completion-time", "staleness mean", "staleness p50", "staleness p90", "staleness p95", "staleness p99", "staleness p99.9", "staleness max", "time-to-erase"]],
  ["", true, "clients", "history", undefined, ["stale-reads", "fresh-reads", "staleness-versions mean", "staleness-versions p50", "staleness-versions p90", "staleness-versions p95", "staleness-versions p99", "staleness-versions p99.9", "staleness-versions max", "resurrected-keys", "discarded-writes"]],
  ["", false, undefined, "history", undefined, ["lost-updates", "lost-increments"]],
  ["", false, "replicas", "history", undefined, ["updates-undelivered", "updates-duplicated", "updates-reordered"]],
  ["ms", false, undefined, "history", undefined, ["rpo"]],
  ["ms", false, "clients", "history", undefined, ["rto"]],
  ["ms", true, undefined, "recovery", undefined, ["recovery-time"]],
  ["1 or 0", true, undefined, "recovery", undefined, ["recovered"]],
  ["", true, "replicas", "samples", undefined, ["requests", "requests-retried", "requests-queued", "requests-rejected", "requests-throttled", "queue-length max", "messages-lost"]],
  ["", true, undefined, "samples", undefined, ["attempts", "late-responses", "wasted-work"]],
  ["per s", true, "clients", "samples", undefined, ["offered-load"]],
  ["ms", true, "replicas", "level", undefined, ["time-until queue-length"]],
  ["", true, "replicas", "server", undefined, ["server-requests", "server-errors", "server-error-rate", "server-degraded-rate"]],
  ["per s", true, "replicas", "server", undefined, ["server-request-rate"]],
  ["ms", true, "replicas", "server", undefined, ["server-latency mean", "server-latency sd", "server-latency min", "server-latency p10", "server-latency p25", "server-latency p50", "server-latency p75", "server-latency p90", "server-latency p95", "server-latency p99", "server-latency p99.9", "server-latency max"]],
  ["", true, undefined, "caller", undefined, ["calls", "call-attempts", "call-errors", "call-error-rate", "call-degraded-rate"]],
  ["per s", true, undefined, "caller", undefined, ["call-rate"]],
  ["ms", true, undefined, "caller", undefined, ["call-latency mean", "call-latency sd", "call-latency min", "call-latency p10", "call-latency p25", "call-latency p50", "call-latency p75", "call-latency p90", "call-latency p95", "call-latency p99", "call-latency p99.9", "call-latency max"]],
  ["", true, "replicas", "resource", undefined, ["resource-utilization", "resource-waiters mean", "resource-waiters max"]],
  ["", false, undefined, "samples", "exact", ["error-budget"]],
  ["ms", false, undefined, "samples", undefined, ["time-to-detect 1h", "time-to-detect 6h", "time-to-detect 3d"]],
  ["", true, "replicas", "prices", undefined, ["cost", "replica-cost", "request-cost", "storage-cost", "traffic-cost"]],
  ["", true, undefined, "prices", "exact", ["cost-per-million-requests"]],
];

/** Generated from the entries of the built-in programs, for threads that do not load them. */
// prettier-ignore
export const PROGRAM_METRIC_UNITS: ReadonlyMap<string, Unit> = new Map([["phantom-rows", ""], ["duplicate-rows", ""], ["transaction-aborts", ""], ["ejections", ""], ["unrouted-requests", ""], ["mirrored-requests", ""], ["cache-hits", ""], ["cache-misses", ""], ["cache-fetches", ""], ["cache-duplicate-fetches", ""], ["cache-evictions", ""], ["hit-ratio", ""], ["server-connections max", ""], ["connect-failures", ""], ["messages-published", ""], ["buffer-overflows", ""], ["buffered-messages max", ""], ["subscriber-lag max", ""], ["messages-processed", ""], ["messages-redelivered", ""], ["queue-age max", "ms"], ["message-age max", "ms"], ["messages-dropped", ""], ["dead-letters", ""], ["lookups", ""], ["lookups-failed", ""], ["stale-answers", ""], ["requests-expired", ""], ["requests-shed", ""], ["requests-served", ""], ["requests-failed", ""], ["requests-degraded", ""], ["requests-deduplicated", ""], ["update-conflicts", ""], ["records-read", ""], ["records-defaulted", ""], ["records-misread", ""], ["decode-errors", ""], ["local-cache-hits", ""], ["local-cache-misses", ""], ["acquire-waits", ""], ["acquire-timeouts", ""], ["lease-expirations", ""], ["lease-rejections", ""], ["sagas-completed", ""], ["sagas-compensated", ""], ["compensations", ""], ["compensations-failed", ""], ["utilization", ""], ["cpu-utilization", ""], ["in-flight mean", ""], ["time-until active", "ms"], ["time-until in-flight", "ms"], ["time-until resource-waiters", "ms"], ["keys-moved", ""], ["rebalances", ""], ["messages-truncated", ""], ["consumer-lag max", ""], ["time-until consumer-lag", "ms"], ["offline-partitions max", ""], ["under-replicated-partitions max", ""], ["messages-delivered", ""], ["messages-missed", ""], ["subscriber-requests", ""], ["reconnects", ""], ["delivery-latency mean", "ms"], ["delivery-latency max", "ms"], ["connected-subscribers", ""], ["time-until connected-subscribers", "ms"], ["time-until reconnects", "ms"], ["rule-triggers", ""], ["disk-utilization", ""], ["disk-reads", ""], ["disk-writes", ""], ["disk-bytes-read", ""], ["disk-bytes-written", ""], ["write-amplification", ""], ["read-amplification", ""], ["space-amplification", ""], ["page-hit-ratio", ""], ["leaf-fill", ""], ["bloom-false-positive-rate", ""], ["compactions", ""], ["write-stalls", ""], ["write-stall-time", "ms"]]);

// prettier-ignore
export const FRACTION_METRICS: readonly string[] = ["availability", "error-rate", "degraded-rate", "fresh-reads", "wasted-work", "server-error-rate", "server-degraded-rate", "call-error-rate", "call-degraded-rate", "resource-utilization", "hit-ratio", "utilization", "cpu-utilization", "disk-utilization", "page-hit-ratio", "leaf-fill", "bloom-false-positive-rate"];
