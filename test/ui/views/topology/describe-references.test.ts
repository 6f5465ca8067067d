import { expect, test } from "vitest";
import { describeReferences } from "../../../../src/ui/views/topology/editing/edit-cluster.ts";
import { parseScenario, removeNode } from "../../../../src/scenario/index.ts";

const text = `lightcone: 2
title: T
cluster: { program: raft, nodes: 3, options: { initialLeader: n1 } }
workload:
  clients: 1
  rate: 1/s
  overrides: { c1: { target: n1 } }
faults:
  - at: 1s # cut off
    partition: [[n1, c1], [n2, n3]]
  - { at: 2s, crash: n1, for: 1s }
run: { until: 3s }
claims:
  - { description: One, expect: "role(n1, 2s) == leader" }
  - { description: Two, expect: "check(linearizable) == valid" }
`;

test("lists each reference to a node once", () => {
  const edited = removeNode(text, "f.yaml", new Set(), "n1");
  if (!edited.ok) throw new Error("it can be taken out");
  const parsed = parseScenario(edited.value, "f.yaml");
  const errors = parsed.ok ? [] : parsed.error;
  expect(describeReferences(edited.value, errors)).toBe(
    "initialLeader, c1's target, the partition, the crash and a claim",
  );
});

test("counts references in list entries", () => {
  const places = [14, 15].map((line) => ({ line, column: 27 }));
  expect(describeReferences(text, places)).toBe("two claims");
  expect(describeReferences(text, [...places.slice(0, 1), { line: 11, column: 22 }])).toBe(
    "the crash and a claim",
  );
  expect(describeReferences(text, [{ line: 0, column: 0 }])).toBe("");
});
