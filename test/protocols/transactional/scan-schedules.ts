/** Schedules with range scans on `transactional`, in which each statement takes 100 ms. */
import { createRun, type RunResult } from "../../../src/scenario/index.ts";
import { open } from "../../scenario/open.ts";

const SCAN_METRICS = ["phantom-rows", "duplicate-rows", "transaction-aborts"];

/** Runs transactions, each given as its start in milliseconds and its steps, after k2, k4, k6 and k8 were inserted. */
export function runSchedule(
  options: string,
  ...transactions: (readonly [atMs: number, steps: string])[]
): RunResult {
  const script = transactions.map(([atMs, steps]) => `{ at: ${1_000 + atMs}ms, client: c, txn: [${steps}] }`);
  const run = createRun(
    open(`lightcone: 2
title: Scans
network: { latency: 0 }
cluster: { nodes: 1, program: transactional, options: { operationTime: 100ms, ${options} } }
workload:
  kind: transactions
  style: rw-register
  clients: [c]
  policy: {}
  script: [{ at: 1ms, client: c, txn: [[w, k2, 2], [w, k4, 4], [w, k6, 6], [w, k8, 8]] }, ${script.join()}]
checks: [serializable, repeatable-read]
metrics: [${SCAN_METRICS.join()}]
run: { until: 5s }`),
  );
  run.advance();
  return run.result();
}

/** One transaction scans twice, and another inserts a row in between. This is PMP in Hermitage. */
export function seesPhantom(options: string): boolean {
  const { metrics } = runSchedule(options, [0, "[scan, k1, k9], [scan, k1, k9]"], [50, "[w, k3, 3]"]);
  return metrics["phantom-rows"]! > 0;
}

/** Two transactions scan the same range, and then each inserts a row into it. This is G2 in Hermitage. */
export function commitsWriteSkew(options: string): boolean {
  const { operations } = runSchedule(
    options,
    [0, "[scan, k1, k9], [w, k3, 3]"],
    [10, "[scan, k1, k9], [w, k5, 5]"],
  );
  return operations.ok === 3;
}

/** One transaction reads pages of two rows, and another inserts a row before them after the first page. */
export function countDuplicates(options: string, pagination: string): number {
  const scan = `[scan, k1, k9, { pageSize: 2, pagination: ${pagination} }]`;
  return runSchedule(options, [0, scan], [50, "[w, k1, 1]"]).metrics["duplicate-rows"]!;
}
