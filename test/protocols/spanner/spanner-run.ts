import type { Value } from "../../../src/history/index.ts";
import { createRun, type Run } from "../../../src/scenario/index.ts";
import { open } from "../../scenario/open.ts";
import { operationsOf, readsOf, scriptOf, type ScriptedTransaction } from "../transaction-scripts.ts";

export interface Setup {
  readonly options?: object;
  readonly clocks?: object;
  readonly workload?: object;
  readonly faults?: readonly object[];
  readonly more?: object;
}

/** Runs three shards, with x on n1, y on n2 and z on n3. Network and fsync latencies are 1 ms. */
export function runOf(setup: Setup, seed = "1"): Run {
  const { options = {}, clocks = {}, workload = {}, faults = [], more = {} } = setup;
  const document = {
    lightcone: 2,
    title: "T",
    cluster: { nodes: 3, program: "spanner", options, clocks, disk: { fsyncLatency: "1ms" } },
    network: { latency: "1ms" },
    workload: { kind: "transactions", clients: 3, ...workload },
    faults,
    run: { until: "3s" },
    checks: ["spanner/*"],
    ...more,
  };
  const run = createRun(open(JSON.stringify(document)), { seed });
  run.advance();
  return run;
}

/** Returns the reads of each scripted transaction, or its error. c1 targets n1, c2 targets n2 and c3 targets n3. */
export function outcomesOf(
  transactions: readonly ScriptedTransaction[],
  setup: Setup = {},
): readonly (readonly Value[] | string)[] {
  const overrides = { c1: { target: "n1" }, c2: { target: "n2" }, c3: { target: "n3" } };
  const workload = { overrides, script: scriptOf(transactions), ...setup.workload };
  return operationsOf(runOf({ ...setup, workload })).map(readsOf);
}
