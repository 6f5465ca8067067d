import { expect, test } from "vitest";
import { columnsOf } from "../../src/scenario/index.ts";
import { open, resultOf } from "./open.ts";

const SOURCE = `lightcone: 2
title: T
cluster: { program: raft, nodes: 3, options: { initialLeader: n1 } }
workload: { clients: 1, rate: 20/s }
run: { until: 2s }
checks: [linearizable]
metrics: [operations, operations to 1s]
claims:
  - { description: n1 leads, expect: leader() == n1 }
  - { description: n1 leads, expect: leader() == n2 }
`;

test("a scenario's table has a uniquely named column for each metric, check and claim", () => {
  const scenario = open(SOURCE);
  const result = resultOf(scenario);
  const row = columnsOf(scenario).map((column) => [column.kind, column.name, column.valueOf(result)]);
  const { operations } = result.metrics;
  expect(operations).toBeGreaterThan(20);
  expect(row).toEqual([
    ["metric", "operations", operations],
    ["metric", "operations to 1s", expect.any(Number)],
    ["check", "linearizable", "valid"],
    ["claim", "n1 leads", "valid"],
    ["claim", "n1 leads (2)", "invalid"],
  ]);
  expect(row[1]![2]).toBeLessThan(operations!);
});
