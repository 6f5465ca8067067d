/**
 * Computes the totals of each endpoint and edge. Kept separate from `call-metrics.ts`, which the web app loads on
 * demand.
 */
import { quantileValue } from "../../base/index.ts";
import { sumCallCounts, UNNAMED, type CallCounts, type Cluster } from "../../runtime/index.ts";

interface Totals {
  /** The requests that have ended, with any outcome. */
  readonly requests: number;
  readonly errors: number;
  readonly degraded: number;
  /** The median latency of successful requests, or null if none succeeded. */
  readonly p50Ms: number | null;
  /** The 99th percentile latency of successful requests, or null if none succeeded. */
  readonly p99Ms: number | null;
}

/** The requests that the replicas of a service have served. Every attempt counts. */
export interface EndpointTotals extends Totals {
  readonly service: string;
  /** Null for a service without `endpoints`, a load balancer, a cache, a queue or a stream. */
  readonly endpoint: string | null;
  /** Set for a store, whose endpoints are its operations. */
  readonly isOperation?: true;
}

/** The calls from a system or client group to a system. Each call counts once, regardless of its number of attempts. */
export interface EdgeTotals extends Totals {
  readonly caller: string;
  readonly callee: string;
  readonly attempts: number;
}

/** Returns the totals of every endpoint and edge, or nothing if the run does not record them. */
export function callTotalsOf({ recorder: { calls }, nodes }: Cluster): {
  readonly endpoints?: readonly EndpointTotals[];
  readonly edges?: readonly EdgeTotals[];
} {
  if (calls === undefined) return {};
  const systems = Map.groupBy(
    nodes.filter(({ isReplica }) => isReplica),
    ({ spec }) => spec.group ?? UNNAMED.replica,
  );
  const endpoints = Array.from(systems).flatMap(([service, replicas]) => {
    const rows = replicas.flatMap(({ id }) => calls.endpoints.get(id) ?? []);
    const { program, spec } = replicas[0]!;
    const names =
      program.server?.endpoints?.(spec.options)?.keys() ??
      new Set(rows.flatMap((row) => Array.from(row.keys())).sort());
    return Array.from(names, (name) => ({
      service,
      endpoint: name === "" ? null : name,
      ...(program.store !== undefined && { isOperation: true as const }),
      ...totalsOf(sumCallCounts(rows.flatMap((row) => row.get(name)?.[0] ?? []))),
    }));
  });
  const edges = Array.from(calls.edges).flatMap(([caller, row]) =>
    Array.from(row, ([callee, [counts]]) => ({
      caller,
      callee,
      attempts: counts!.attempts,
      ...totalsOf(counts!),
    })),
  );
  return { endpoints, edges };
}

function totalsOf(counts: CallCounts): Totals {
  const { errors, degraded, latency } = counts;
  const quantileMs = (fraction: number): number | null =>
    latency.count === 0 ? null : quantileValue(latency, fraction) / 1000;
  const [p50Ms, p99Ms] = [quantileMs(0.5), quantileMs(0.99)];
  return { requests: countEnded(counts), errors, degraded, p50Ms, p99Ms };
}

export function countEnded({ errors, latency }: CallCounts): number {
  return errors + latency.count;
}
