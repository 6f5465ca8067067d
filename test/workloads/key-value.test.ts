import { describe, expect, it } from "vitest";
import { toOperations, type Operation } from "../../src/history/index.ts";
import { valuesOf } from "../../src/base/index.ts";
import { createRun, type Run } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";

const HEAD = `lightcone: 2
title: T
cluster: { nodes: 3, program: raft }
checks: [linearizable]
metrics: [stale-reads, writes]
run: { until: 5s }
`;

function runOf(rest: string): Run {
  const run = createRun(open(HEAD + rest));
  run.advance();
  expect(run.result().verdict).toBe("valid");
  return run;
}

const operationsOf = ({ cluster }: Run): Operation[] => toOperations(valuesOf(cluster.history));

describe("a deletion", () => {
  it("writes null from a script or a fault, so the key reads as never written", () => {
    const run = runOf(`workload:
  clients: 1
  script:
    - { at: 1s, client: c1, write: [x, 1] }
    - { at: 2s, client: c1, delete: x }
    - { at: 3s, client: c1, read: x }
    - { at: 3s, client: c1, read: y }
    - { at: 4s, client: c1, write: [x, 2] }
    - { at: 4.8s, client: c1, read: x }
faults: [{ at: 4.5s, operation: c1, do: { delete: x } }]
`);
    expect(operationsOf(run).map(({ f, key, output }) => [f, key, output])).toEqual([
      ["write", "x", 1],
      ["write", "x", null],
      ["read", "x", null],
      ["read", "y", null],
      ["write", "x", 2],
      ["write", "x", null],
      ["read", "x", null],
    ]);
  });

  it("is generated according to its weight, and reads of a deleted key are not stale", () => {
    const run = runOf("workload: { rate: 100/s, mix: { read: 40, write: 20, cas: 20, delete: 20 } }\n");
    const operations = operationsOf(run);
    const deletions = operations.filter(({ f, input }) => f === "write" && input === null);
    expect(deletions.length / operations.length).toBeGreaterThan(0.1);
    expect(deletions.length / operations.length).toBeLessThan(0.3);
    expect(run.result().metrics["stale-reads"]).toBe(0);
  });
});
