import { expect, it } from "vitest";
import { prepareSweep, type Variations } from "../../src/experiments/index.ts";

const text = `lightcone: 2
title: Two nodes
cluster: { nodes: 5, program: raft }
run: { until: 1s }
`;

it("validates a sample of a large grid, in which any pair of values can occur", () => {
  // One of the ten leaders, n10, does not exist in a nine-node cluster. Every value is valid in combination with the
  // first values of the other parameters.
  const vary: Variations = [
    ["cluster.nodes", ["10", "9"]],
    ["cluster.options.initialLeader", Array.from({ length: 10 }, (_, index) => `n${index + 1}`)],
    ["run.until", Array.from({ length: 100 }, (_, index) => `${index + 1}s`)],
  ];
  const prepared = prepareSweep({ file: "two.yaml", text, set: [] }, vary, 40);
  expect(prepared).toMatchObject({ ok: false, error: { checkedCount: 2 + 10 + 40 + 40 } });
  if (prepared.ok) return;
  const { invalidCount, validExamples, errors } = prepared.error;
  expect(invalidCount).toBeGreaterThanOrEqual(1);
  expect(invalidCount).toBeLessThanOrEqual(4);
  expect(validExamples).toHaveLength(3);
  expect(errors[0]!.problem).toContain('no replica "n10"');
});

it.each([
  ["utilization", ["1", "2"], 0],
  ["utilization", ["2", "3", "4"], 1],
  ["cpu-utilization", ["2", "3"], 0],
])("a sweep of %s with 2 cores and concurrency %j produces %i warnings", (metric, slots, count) => {
  const service = `lightcone: 2
title: T
services: { s: { serviceTime: 1ms, cores: 2 } }
clients: { p: { calls: s, rate: 10/s } }
run: { until: 1s }
metrics: [${metric}]`;
  const prepared = prepareSweep({ file: "a.yaml", text: service, set: [] }, [
    ["services.s.concurrency", slots],
  ]);
  expect(prepared).toHaveProperty("value.warnings.length", count);
});
