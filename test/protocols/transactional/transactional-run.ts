import type { Value } from "../../../src/history/index.ts";
import { createRun, type Run } from "../../../src/scenario/index.ts";
import { open } from "../../scenario/open.ts";
import { operationsOf, readsOf, scriptOf, type ScriptedTransaction } from "../transaction-scripts.ts";

interface Setup {
  readonly options?: object;
  readonly workload?: object;
  readonly more?: object;
}

/** Runs one database with 1 ms network latency, 10 ms per micro-operation and 1 ms per fsync. */
export function runOf({ options = {}, workload = {}, more = {} }: Setup, seed = "1"): Run {
  const document = {
    lightcone: 2,
    title: "T",
    cluster: {
      nodes: 2,
      program: "transactional",
      options: { operationTime: "10ms", ...options },
      disk: { fsyncLatency: "1ms" },
    },
    network: { latency: "1ms" },
    workload: { kind: "transactions", style: "rw-register", clients: 3, ...workload },
    run: { until: "2s" },
    checks: ["transactional/*"],
    ...more,
  };
  const run = createRun(open(JSON.stringify(document)), { seed });
  run.advance();
  return run;
}

/** Returns the reads of each transaction, or its error. */
export function outcomesOf(
  options: object,
  transactions: readonly ScriptedTransaction[],
  workload: object = {},
): readonly (readonly Value[] | string)[] {
  return operationsOf(runOf({ options, workload: { script: scriptOf(transactions), ...workload } })).map(
    readsOf,
  );
}
