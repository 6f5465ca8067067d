/** The series that a time series figure can show. This module does not load the engine, so the web app can import it. */

export interface SeriesDefinition {
  readonly label: string;
  readonly unit: string;
  /** The nodes that it can describe. Without `of`, these are all clients, or all replicas if it cannot describe clients. */
  readonly scope: "clients" | "replicas" | "both";
  /** For a series that only some programs report, one of the measures that it is computed from. */
  readonly measure?: string;
  readonly description: string;
}

const define = (
  label: string,
  unit: string,
  scope: SeriesDefinition["scope"],
  description: string,
  measure?: string,
): SeriesDefinition => ({ label, unit, scope, description, ...(measure !== undefined && { measure }) });

const push = (label: string, unit: string, description: string, measure = "reconnects"): SeriesDefinition =>
  define(label, unit, "replicas", description, measure);

/** The unit of the series that `cumulative` can sum. */
export const RATE_UNIT = "req/s";

/** The unit of the series that require a replica set. */
export const REPLICA_UNIT = "replicas";

export const SERIES = {
  "offered-load": define(
    "Offered load",
    RATE_UNIT,
    "both",
    "Requests sent, including retries. For clients or a whole system, also the attempts that found no ready replica or whose lookup failed. For replicas, also the copies that the network makes.",
  ),
  "new-requests": define("New requests", RATE_UNIT, "clients", "Operations started, excluding retries."),
  goodput: define("Goodput", RATE_UNIT, "clients", "Operations that succeeded."),
  errors: define("Errors", RATE_UNIT, "clients", "Operations that failed or timed out."),
  "decode-errors": define("Rejected", RATE_UNIT, "replicas", "Unreadable records.", "records-read"),
  "records-defaulted": define(
    "Defaulted",
    RATE_UNIT,
    "replicas",
    "Records that lack a field.",
    "records-read",
  ),
  "records-misread": define("Misread", RATE_UNIT, "replicas", "Records read wrongly.", "records-read"),
  retries: define("Retries", RATE_UNIT, "replicas", "Incoming requests that are retries.", "arrived-retries"),
  throughput: define(
    "Throughput",
    RATE_UNIT,
    "replicas",
    "Requests or messages completed, even if too late.",
  ),
  capacity: define("Capacity", RATE_UNIT, "both", "The estimated load at which a service or CPU saturates."),
  rejected: define("Rejected", RATE_UNIT, "both", "Requests rejected, throttled, shed or dropped."),
  "server-errors": define("Errors", RATE_UNIT, "replicas", "Requests that failed.", "failed"),
  "cache-hits": define("Hits", RATE_UNIT, "replicas", "Reads served with a fresh value.", "hits"),
  "cache-misses": define("Misses", RATE_UNIT, "replicas", "Reads that required the backend.", "hits"),
  "cache-fetches": define("Backend fetches", RATE_UNIT, "replicas", "Reads sent to the backend.", "hits"),
  "stale-hits": define("Stale hits", RATE_UNIT, "replicas", "Reads served with an expired value.", "hits"),
  evictions: define("Evictions", RATE_UNIT, "replicas", "Entries evicted.", "hits"),
  redeliveries: define("Redeliveries", RATE_UNIT, "replicas", "Messages delivered again.", "redelivered"),
  reads: define("Reads", RATE_UNIT, "clients", "Reads that succeeded."),
  "stale-reads": define("Stale reads", RATE_UNIT, "clients", "Reads that missed an acknowledged write."),
  "delivery-violations": define(
    "Delivery violations",
    RATE_UNIT,
    "clients",
    "Updates that a delivery check in `checks` reports as lost, duplicated or reordered, by start time. It covers all clients.",
  ),
  "latency-p50": define("p50", "ms", "clients", "Median latency of successful operations."),
  "latency-p99": define(
    "p99",
    "ms",
    "clients",
    "99th percentile. If none succeeds, the age of the oldest one.",
  ),
  "latency-mean": define("Mean latency", "ms", "clients", "Mean latency of successful operations."),
  "time-in-system": define("Time in system", "ms", "replicas", "Mean time in the service.", "residence-time"),
  "message-age": define("Message age", "ms", "replicas", "Peak age of the oldest message.", "age"),
  "queue-length": define(
    "Queue length",
    "requests",
    "replicas",
    "Peak number of waiting requests. For several replicas, the sum of their peaks, which need not coincide.",
  ),
  "longest-queue": define(
    "Longest queue",
    "requests",
    "replicas",
    "Peak queue length at any one node.",
    "active",
  ),
  "queue-limit": define("Queue limit", "requests", "replicas", "The `maxLength` of a queue.", "dead-letters"),
  active: define("In progress", "requests", "replicas", "Concurrency slots in use.", "active"),
  concurrency: define("Concurrency", "requests", "replicas", "Concurrency slots.", "concurrency"),
  unacknowledged: define("Unacknowledged", "requests", "replicas", "Deliveries in flight.", "dead-letters"),
  "resource-holders": define(
    "Holders",
    "requests",
    "replicas",
    "Holders of pools, locks and leases.",
    "holders",
  ),
  "resource-waiters": define("Waiters", "requests", "replicas", "Waiters for pools and locks.", "holders"),
  "pool-size": define("Pool size", "requests", "replicas", "The total size of the pools.", "holders"),
  "consumer-lag": define(
    "Consumer lag",
    "messages",
    "replicas",
    "Peak unprocessed messages.",
    "consumer-lag",
  ),
  "dead-letters": define("Dead letters", "messages", "replicas", "Dead letters so far.", "dead-letters"),
  rebalances: define("Rebalances", "total", "replicas", "Rebalances so far.", "rebalances"),
  deliveries: push("Delivered", RATE_UNIT, "Messages that subscribers processed."),
  "messages-missed": push("Missed", "messages", "Messages that subscribers missed so far."),
  "subscriber-requests": push("Requests", RATE_UNIT, "Polls and connection attempts."),
  "connected-subscribers": push("Connected", "subscribers", "Subscribers that are connected."),
  "delivery-latency": push("Delivery latency", "ms", "Mean latency of deliveries."),
  "buffered-messages": push("Buffered", "messages", "Messages in send buffers.", "buffered-messages"),
  "in-sync-replicas": define(
    "In-sync replicas",
    "nodes",
    "replicas",
    "The smallest in-sync replica set of a stream, at its controller. 0 while a partition has no leader. No value while the controller is down or paused.",
    "in-sync",
  ),
  "cache-size": define("Cache size", "entries", "replicas", "Peak number of entries.", "hits"),
  "unflushed-writes": define(
    "Unflushed keys",
    "entries",
    "replicas",
    "Keys whose latest write is not yet in the store.",
    "hits",
  ),
  "healthy-backends": define("Backends in rotation", "nodes", "replicas", "Backends in rotation.", "healthy"),
  "desired-replicas": define("Desired", REPLICA_UNIT, "replicas", "The desired number of replicas."),
  "ready-replicas": define("Ready", REPLICA_UNIT, "replicas", "Replicas that are ready."),
  replicas: define(
    "Replicas",
    REPLICA_UNIT,
    "replicas",
    "Replicas, whether ready or not, without those that drain.",
  ),
  "keys-moved": define("Moved", "keys", "replicas", "Keys moved between shards so far.", "keys-moved"),
  "sagas-completed": define("Completed", "sagas", "replicas", "Sagas that succeeded so far.", "holders"),
  "sagas-compensated": define("Compensated", "sagas", "replicas", "Sagas rolled back so far.", "holders"),
  "sagas-unfinished": define("Unfinished", "sagas", "replicas", "Sagas in progress or lost.", "holders"),
  availability: define("Availability", "%", "clients", "Completed operations that succeeded."),
  utilization: define("Slots in use", "%", "replicas", "Concurrency in use.", "busy-slot-time"),
  "cpu-utilization": define("CPU", "%", "replicas", "Cores in use.", "busy-core-time"),
  "disk-utilization": define("Disk", "%", "replicas", "Mean use of the disks' limits.", "disk-busy-time"),
  "write-stall": define("Writes stalled", "%", "replicas", "Time in write stalls.", "write-stall-time"),
  "autoscaler-utilization": define(
    "Seen by the autoscaler",
    "%",
    "replicas",
    "The mean that the autoscaler last compared with its target.",
  ),
  "hit-ratio": define("Hit ratio", "%", "replicas", "Reads served from the cache.", "hits"),
  attempts: define("Attempts", "per request", "clients", "Attempts per completed operation."),
  "burn-rate": define("Burn rate", "× budget", "clients", "Rate at which the error budget is spent."),
} satisfies Record<string, SeriesDefinition>;

export type SeriesName = keyof typeof SERIES;

/** A parsed entry of `view.figure.series`: `NAME [of TARGET] [by node | as LABEL]`. */
export interface SeriesRequest {
  readonly name: string;
  /** A system, client group or node, or a version or zone of a replica set. */
  readonly of: string | undefined;
  /** Whether to draw one line for each node. */
  readonly isByNode: boolean;
  readonly label: string | undefined;
}

/** Returns undefined if the text is malformed. The names in it are not validated. */
export function parseSeries(text: string): SeriesRequest | undefined {
  const [, name, of, byNode, label] = /^(\S+)(?: of (\S+))?(?:( by node)| as (.+))?$/.exec(text.trim()) ?? [];
  return name === undefined ? undefined : { name, of, isByNode: byNode !== undefined, label };
}

/** Splits an entry of `view.figure.annotations`: `KIND [as LABEL]`. */
export function parseAnnotation(text: string): { kind: string; label: string | undefined } {
  const [, kind = text, label] = /^(\S+) as (.+)$/.exec(text) ?? [];
  return { kind, label };
}

/** The series that are drawn as dashed limits instead of lines. */
export const LIMIT_SERIES: readonly string[] = ["capacity", "queue-limit", "concurrency", "pool-size"];

/** Splits an entry of `view.figure.metrics`: `METRIC [as LABEL]`. */
export function parseFigureMetric(text: string): { readonly metric: string; readonly label?: string } {
  const [, metric = text, label] = /^(.+?) as (.+)$/.exec(text) ?? [];
  return { metric, ...(label !== undefined && { label }) };
}
