import type { CallGroup } from "./call-graph.ts";
import { BIN_US } from "./latencies.ts";
import type { RunLoad } from "./run-load.ts";

/** Metrics of a service and its clients over one time span. Rates are per second. */
export interface ServicePoint {
  readonly offered: number;
  readonly retries: number;
  /** Estimated capacity, or undefined if there is no estimate. */
  readonly capacity: number | undefined;
  readonly done: number;
  /**
   * Goodput: the rate of completions that a client was still waiting for. Undefined if other systems also call the
   * service.
   */
  readonly inTime: number | undefined;
  readonly waiting: number;
  readonly p50: number | undefined;
  readonly p99: number | undefined;
  /** Fraction of completed requests that succeeded. The percentiles cover only those. */
  readonly coverage: number | undefined;
  /**
   * Mean time that departing requests spent in the service. It is a fallback for the latency percentiles, set only if
   * the service completed requests but no client latency is known.
   */
  readonly residenceUs: number | undefined;
  /** Mean number of attempts per completed request. It never exceeds the policy's limit. */
  readonly attempts: number | undefined;
  /** The clients' error budget burn rate, or undefined if no request completed. */
  readonly burn: number | undefined;
}

/** Returns the client groups that call a service. The list is empty if only other services call it. */
export function clientsOf(load: RunLoad, service: string): readonly CallGroup[] {
  return load.callersOf(service).filter(({ kind }) => kind === "clients");
}

/** Returns a service's metrics, averaged over a window of `meanUs` microseconds that ends at a sample row. */
export function servicePoint(load: RunLoad, service: string, row: number, meanUs: number): ServicePoint {
  const groups = clientsOf(load, service);
  const now = load.service(service, row, meanUs);
  const clients = groups.map(({ name }) => load.clients(name, row, meanUs));
  const sumOf = (field: "ok" | "failed" | "completedAttempts"): number =>
    clients.reduce((sum, one) => sum + one[field], 0);
  const [ok, failed] = [sumOf("ok"), sumOf("failed")];
  const { capacity } = load.service(service, row);
  const endUs = load.timeAt(row);
  const [from, to] = [
    Math.round(load.timeAt(load.rowAt(endUs - meanUs)) / BIN_US),
    Math.round(endUs / BIN_US),
  ];
  const latencyAt = (fraction: number): number | undefined =>
    load.latencyQuantile(groups, fraction, from, to);
  const p50 = latencyAt(0.5);
  const burnRates = clients.map((one, index) =>
    one.failed === 0 ? 0 : one.failed / (one.ok + one.failed) / (1 - load.objectiveOf(groups[index]!)),
  );
  return {
    offered: now.offered,
    retries: now.repeated,
    capacity,
    done: now.served,
    inTime: load.callersOf(service).length === groups.length ? Math.min(now.served, ok) : undefined,
    waiting: now.waiting,
    p50,
    p99: latencyAt(0.99),
    coverage: ok + failed > 0 ? ok / (ok + failed) : undefined,
    residenceUs: p50 === undefined && now.served + now.failed > 0 ? now.residenceUs : undefined,
    attempts: ok + failed > 0 ? sumOf("completedAttempts") / (ok + failed) : undefined,
    burn: ok + failed > 0 ? Math.max(...burnRates) : undefined,
  };
}
