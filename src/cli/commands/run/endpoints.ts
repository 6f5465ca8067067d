import type { RunResult } from "../../../scenario/index.ts";
import { formatMetric } from "../../../session/index.ts";
import { formatTable } from "../../output/format-table.ts";
import { formatThousands } from "../../output/print.ts";

const MAX_ENDPOINT_ROWS = 50;

/** Formats a table of request statistics for the busiest endpoints. Returns no lines if no service has named endpoints. */
export function formatEndpoints({ endpoints = [] }: RunResult): string[] {
  if (endpoints.every(({ endpoint, isOperation }) => endpoint === null || isOperation)) return [];
  const busiest = new Set(endpoints.toSorted((a, b) => b.requests - a.requests).slice(0, MAX_ENDPOINT_ROWS));
  const omitted = endpoints.length - busiest.size;
  const table = formatTable([
    ["at the server", "finished", "errors", "degraded", "≈p50 (ok)", "≈p99 (ok)"],
    ...endpoints
      .filter((one) => busiest.has(one))
      .map(({ service, endpoint, requests, errors, degraded, p50Ms, p99Ms }) => [
        endpoint === null ? service : `${service}.${endpoint}`,
        ...[requests, errors, degraded].map((count) => formatThousands(count)),
        ...[p50Ms, p99Ms].map((ms) => (ms === null ? "–" : formatMetric("server-latency p50", ms))),
      ]),
  ]);
  return omitted === 0
    ? table
    : [...table, `and ${formatThousands(omitted)} with fewer requests; --json lists all`];
}

/** Formats a table of the use of each pool and local lock. */
export function formatResources({ resources = [] }: RunResult): string[] {
  if (resources.length === 0) return [];
  return formatTable([
    ["resource", "utilization", "mean waiters", "max waiters"],
    ...resources.map(({ service, kind, name, utilization, meanWaiters, maxWaiters }) => [
      `${kind} ${name} of ${service}`,
      utilization === null ? "–" : formatMetric("resource-utilization", utilization),
      formatMetric("resource-waiters mean", meanWaiters),
      formatThousands(maxWaiters),
    ]),
  ]);
}
