import { formatPercent } from "../../base/index.ts";
import type { MeasuredSpan, ProgramMetric } from "../../runtime/index.ts";
import { hitRatio } from "../hit-ratio.ts";

export const serviceMetrics: readonly ProgramMetric[] = [
  {
    name: "requests-expired",
    scaling: "proportional",
    kind: "counter",
    measure: "expired",
    description:
      "Requests that a service dropped because their `queueTimeout` ran out, their propagated deadline passed or their caller canceled them, whether they were queued or had started.",
  },
  {
    name: "requests-shed",
    scaling: "proportional",
    kind: "counter",
    measure: "shed",
    description: "Requests that a service shed from its queue to reduce queueing delay.",
  },
  {
    name: "requests-served",
    scaling: "proportional",
    kind: "counter",
    measure: "served",
    description:
      "Requests that services completed successfully, whether or not the caller was still waiting, including a cas that found another value.",
  },
  {
    name: "requests-failed",
    scaling: "proportional",
    kind: "counter",
    measure: "failed",
    excludesClients: true,
    description:
      "Requests that services admitted and then failed, because of a call, a step or `errorRate`, and `lease-rejections`.",
  },
  {
    name: "requests-degraded",
    scaling: "proportional",
    kind: "counter",
    measure: "degraded",
    excludesClients: true,
    description:
      "Degraded responses that services sent. A response is degraded if an `optional` step failed or a `fallback` ran, at that service or downstream.",
  },
  {
    name: "requests-deduplicated",
    kind: "counter",
    measure: "deduplicated",
    description:
      "Times that services skipped an `idempotent` step or a saga because they had already run it for the same idempotency key.",
  },
  {
    name: "update-conflicts",
    kind: "counter",
    measure: "conflicts",
    description:
      "Attempts of `update` steps with `write: cas` that failed because the value had changed since the read.",
  },
  {
    name: "records-read",
    kind: "counter",
    measure: "records-read",
    description:
      "Times that services read a record with their `readerSchema`, with any outcome. Retries and redeliveries count again.",
  },
  {
    name: "records-defaulted",
    kind: "counter",
    measure: "records-defaulted",
    description:
      "Those `records-read` in which a field was missing or unusable, so that the reader used a default.",
  },
  {
    name: "records-misread",
    kind: "counter",
    measure: "records-misread",
    description: "Those `records-read` in which a field got a wrong value without an error.",
  },
  {
    name: "decode-errors",
    kind: "counter",
    measure: "decode-errors",
    description: "Those `records-read` that the reader rejected. Each fails its step with `decode-error`.",
  },
  {
    name: "local-cache-hits",
    kind: "counter",
    measure: "local-hits",
    description: "Times that services reused the cached result of a step.",
  },
  {
    name: "local-cache-misses",
    kind: "counter",
    measure: "local-misses",
    description:
      "Times that services ran a step with `cache` because they had no fresh result. Background refreshes are not counted.",
  },
  hitRatio,
  {
    name: "acquire-waits",
    scaling: "proportional",
    kind: "counter",
    measure: "acquire-waits",
    description: "Times that a step had to wait for a pool or a lock.",
  },
  {
    name: "acquire-timeouts",
    scaling: "proportional",
    kind: "counter",
    measure: "acquire-timeouts",
    description: "Waits for a pool or a lock that ended at their `acquireTimeout`.",
  },
  {
    name: "lease-expirations",
    kind: "counter",
    measure: "lease-expirations",
    description: "Times that a replica's `lease` expired before it was renewed.",
  },
  {
    name: "lease-rejections",
    kind: "counter",
    measure: "lease-rejections",
    description:
      "Requests and lookups that replicas rejected because they had no `lease`. The requests also count in `requests-failed`.",
  },
  {
    name: "sagas-completed",
    kind: "counter",
    measure: "sagas-completed",
    description: "Orchestrated sagas whose steps all succeeded.",
  },
  {
    name: "sagas-compensated",
    kind: "counter",
    measure: "sagas-compensated",
    description:
      "Orchestrated sagas that ended after a step failed, including those that gave up on a compensation.",
  },
  {
    name: "compensations",
    kind: "counter",
    measure: "compensations",
    description:
      "Compensations started by orchestrated sagas, excluding retries, plus successful `sagaCompensation` steps in choreographed sagas.",
  },
  {
    name: "compensations-failed",
    kind: "counter",
    measure: "compensations-failed",
    description: "Failed compensation calls in orchestrated sagas.",
  },
  {
    name: "utilization",
    scaling: "independent",
    kind: "derived",
    isFraction: true,
    description:
      "The mean fraction of slots in use. Time during which a replica is down, or its shard is not in use, is excluded. A paused replica keeps the slots that it was using. Every slot has the same weight, so a service with many slots can hide a saturated service with few. This metric ignores `cores`; see `cpu-utilization`. For pools and locks, see `resource-utilization`.",
    compute: (span) => fractionInUse(span, "slot"),
    note: describeBusierCores,
    whyUnknown: (span) =>
      span.increase("available-slot-time") === null
        ? 'it measures the slots of services, and none of these nodes has slots; "queue-length max" shows the requests that wait for a CPU'
        : whyUnavailable(span, "slot"),
  },
  {
    name: "cpu-utilization",
    scaling: "independent",
    kind: "derived",
    isFraction: true,
    description:
      "The mean fraction of the `cores` of services in use, while their replicas were not down. A request uses a core for its `serviceTime`, including the time that `slow-node` with a `factor`, `contention`, `warmUp`, `coldStart` and `pauses` add to it, but not while it waits for a call. A paused replica uses none. Without `cores`, it counts one core per slot, and omits the work of parallel branches beyond that. It is weighted by core time. CPU time per event is not measured: the metric is unknown for nodes with `cpuPerEvent`, and leaves out the `add` of `slow-node`.",
    compute: (span) => (hasEventCost(span) ? null : fractionInUse(span, "core")),
    whyUnknown: (span) =>
      span.increase("available-core-time") === null
        ? "it measures the cores of services, and none of these nodes has cores"
        : hasEventCost(span)
          ? "it measures the `serviceTime` of services, but these nodes also spend `cpuPerEvent` time on each event"
          : whyUnavailable(span, "core"),
  },
  {
    name: "in-flight mean",
    kind: "derived",
    isBacklog: true,
    description:
      "The mean number of requests in flight at services: running, queued, waiting for a call, or waiting for a pause to end. A request that waits for the node's `cpuPerEvent` has not entered yet.",
    compute(span) {
      const inFlightUs = span.increase("in-flight-time");
      return inFlightUs === null || span.durationUs === 0 ? null : inFlightUs / span.durationUs;
    },
  },
  {
    name: "time-until active",
    kind: "time-until",
    measure: "active",
    description: "a given number of slots are in use",
  },
  {
    name: "time-until in-flight",
    kind: "time-until",
    measure: "in-flight",
    description: "a given number of requests are in a service, whether queued, running or waiting for a call",
  },
  {
    name: "time-until resource-waiters",
    kind: "time-until",
    measure: "acquire-queue-length",
    description: "a given number of steps wait for a pool or a local lock",
  },
];

function fractionInUse(span: MeasuredSpan, resource: "slot" | "core", nodes = span.nodes): number | null {
  const available = span.increaseInUse(`available-${resource}-time`, nodes);
  return available === null || available === 0
    ? null
    : span.increaseInUse(`busy-${resource}-time`, nodes)! / available;
}

function whyUnavailable(span: MeasuredSpan, resource: "slot" | "core"): string | undefined {
  const measure = `available-${resource}-time`;
  if (span.increaseInUse(measure) !== 0 || span.durationUs <= 0) return undefined;
  return span.increase(measure) === 0
    ? "the replicas were down throughout this time span"
    : "no running replica belonged to a shard in use during this time span";
}

function hasEventCost({ nodes }: MeasuredSpan): boolean {
  return nodes.some(({ spec }) => spec.costUs !== undefined);
}

/**
 * Names the services whose CPU utilization is higher than the fraction of their concurrency slots in use. The
 * `utilization` metric counts only slots, so it understates the load of these services.
 */
function describeBusierCores(span: MeasuredSpan): string {
  const systems = new Set(span.nodes.map(({ spec }) => spec.group));
  const notes = Array.from(systems).flatMap((system) => {
    const nodes = span.nodes.filter(({ spec }) => spec.group === system);
    const cores = fractionInUse(span, "core", nodes);
    if (cores === null || cores <= fractionInUse(span, "slot", nodes)!) return [];
    return `the cores of "${system ?? nodes[0]!.name}" are ${formatPercent(cores)} busy`;
  });
  return notes.length === 0
    ? ""
    : `counts concurrency slots only; ${notes.join(", ")}: see "cpu-utilization"`;
}
