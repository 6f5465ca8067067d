import type { CallGroup } from "./call-graph.ts";
import { BIN_US } from "./latencies.ts";
import type { RunLoad } from "./run-load.ts";

/** The numbers of one service and its clients over one time span. Rates are per second. */
export interface ServicePoint {
  readonly asked: number;
  readonly again: number;
  /** What its slots can do; undefined where nothing was done. */
  readonly capacity: number | undefined;
  readonly done: number;
  /** Of these, the ones that a client still waited for; undefined if other systems call it too. */
  readonly inTime: number | undefined;
  readonly waiting: number;
  readonly p50: number | undefined;
  readonly p99: number | undefined;
  /** The fraction of the completed requests that the percentiles cover: the successful ones. */
  readonly coverage: number | undefined;
  /** Mean time in the service of the requests that left it, where it completed requests but no client latency is known. */
  readonly stays: number | undefined;
  /** Mean attempts of the requests that completed, so it never exceeds the policy's limit. */
  readonly attempts: number | undefined;
  /** How many times faster than allowed the clients' error budget was used; undefined where nothing ended. */
  readonly burn: number | undefined;
}

/** Returns the client groups that call a service; none if only other services do. */
export function clientsOf(load: RunLoad, service: string): readonly CallGroup[] {
  return load.callersOf(service).filter(({ kind }) => kind === "clients");
}

/** Returns the numbers of a service over the `meanUs` that end at a sample row. */
export function servicePoint(load: RunLoad, service: string, row: number, meanUs: number): ServicePoint {
  const groups = clientsOf(load, service);
  const now = load.service(service, row, meanUs);
  const clients = groups.map(({ name }) => load.clients(name, row, meanUs));
  const sumOf = (what: "ok" | "failed" | "completedAttempts"): number =>
    clients.reduce((sum, one) => sum + one[what], 0);
  const [ok, failed] = [sumOf("ok"), sumOf("failed")];
  const { capacity } = load.service(service, row);
  const endUs = load.timeAt(row);
  const [from, to] = [
    Math.round(load.timeAt(load.rowAt(endUs - meanUs)) / BIN_US),
    Math.round(endUs / BIN_US),
  ];
  const took = (fraction: number): number | undefined => load.latencyQuantile(groups, fraction, from, to);
  const p50 = took(0.5);
  const burnRates = clients.map((one, index) =>
    one.failed === 0 ? 0 : one.failed / (one.ok + one.failed) / (1 - load.objectiveOf(groups[index]!)),
  );
  return {
    asked: now.offered,
    again: now.repeated,
    capacity,
    done: now.served,
    inTime: load.callersOf(service).length === groups.length ? Math.min(now.served, ok) : undefined,
    waiting: now.waiting,
    p50,
    p99: took(0.99),
    coverage: ok + failed > 0 ? ok / (ok + failed) : undefined,
    stays: p50 === undefined && now.served + now.failed > 0 ? now.staysUs : undefined,
    attempts: ok + failed > 0 ? sumOf("completedAttempts") / (ok + failed) : undefined,
    burn: ok + failed > 0 ? Math.max(...burnRates) : undefined,
  };
}
