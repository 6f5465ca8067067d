import { expect, test } from "vitest";
import {
  CapacitySearch,
  createInlineExecutor,
  planLoadSearch,
  runExperiment,
  scenarioJobs,
} from "../../../src/experiments/index.ts";

const RETRIES = "{ timeout: 1s, retry: { maxAttempts: 3 } }";

test.each([
  { name: "retries", slots: 4, workMs: 20, more: "", policy: RETRIES, other: 0 },
  { name: "a long timeout", slots: 2, workMs: 20, more: "", policy: "{ timeout: 5s }", other: 0 },
  {
    name: "a bounded queue",
    slots: 8,
    workMs: 50,
    more: ", maxInFlight: 40",
    policy: "{ timeout: 1s }",
    other: 0,
  },
  { name: "other clients", slots: 3, workMs: 20, more: "", policy: RETRIES, other: 50 },
])(
  "finds capacity bounds that contain concurrency / service time with $name",
  async ({ slots, workMs, more, policy, other }) => {
    const expected = (slots * 1000) / workMs - other;
    const text = `lightcone: 2
title: Capacity
services:
  api: { concurrency: ${slots}, serviceTime: ${workMs}ms${more} }
clients:
  users: { calls: api, rate: ${0.75 * expected}/s, policy: ${policy} }
${other > 0 ? `  batch: { calls: api, rate: ${other}/s, policy: ${policy} }` : ""}
faults: [{ at: 10s, pause: api, for: 3s }]
run: { until: 40s }
`;
    const source = { text, file: "capacity.yaml", set: [] };
    const question = planLoadSearch(source);
    if (!question.ok) throw new Error(question.error);
    const search = new CapacitySearch(source, question.value, 0.35 * expected);
    await runExperiment(search, createInlineExecutor(scenarioJobs(search.source), Date.now));
    const { low, high } = search.result();
    expect(low).toBeLessThanOrEqual(expected);
    expect(low).toBeGreaterThan(0.8 * expected);
    expect(high).toBeGreaterThanOrEqual(expected);
    expect(high).toBeLessThan(1.25 * expected);
  },
);
