import { createRun, type Run } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";

export interface Setup {
  /** The keys of the store `db`, apart from `program` and `nodes`. */
  readonly db: string;
  /** The keys of the client group `users`, apart from `calls`. */
  readonly users: string;
  /** Default: one node of `single-node`. */
  readonly program?: string;
  readonly faults?: string;
  readonly until?: string;
  readonly record?: "full";
}

export function scenarioText(setup: Setup, metrics: readonly string[] = []): string {
  const {
    db,
    users,
    program = "single-node, nodes: 1",
    faults = "",
    until = "10s",
    record = "metrics",
  } = setup;
  return `lightcone: 2
title: Storage
network: { latency: 0 }
services:
  db: { program: ${program}, ${db} }
clients:
  users: { calls: db, ${users} }
faults: [${faults}]
metrics: ${JSON.stringify(metrics)}
run: { until: ${until}, record: ${record} }`;
}

export function runOf(setup: Setup, metrics: readonly string[] = []): Run {
  const run = createRun(open(scenarioText(setup, metrics)));
  run.advance();
  return run;
}

/** Returns the values of metrics in the order of their names. A metric without a value is NaN. */
export function measure(setup: Setup, ...metrics: string[]): number[] {
  const values = runOf(setup, metrics).result({ omitsRecovery: true }).metrics;
  return metrics.map((name) => values[name] ?? Number.NaN);
}

/** Returns the keys of a client that writes `count` new keys in order, one per millisecond. */
export function inserts(count: number): string {
  return `rate: 1000/s, arrivals: constant, maxOperations: ${count}, keys: 1000000, keyDistribution: sequential, mix: { write: 100 }, policy: {}`;
}

export function uniform(f: "read" | "write", rate: number, keys = 1_000_000): string {
  return `rate: ${rate}/s, keys: ${keys}, mix: { ${f}: 100 }, policy: {}`;
}
