import { expect, it } from "vitest";
import { warningsOf } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../open.ts";

const scenarioWith = (load: string, run: string) =>
  open(`lightcone: 2
title: T
services: { api: { concurrency: 100, serviceTime: 1ms } }
clients: { users: { calls: api, mix: { read: 100 }, ${load} } }
checks: []
run: { ${run} }
`);

it("warns that the history of a long run exceeds the default memory limit", () => {
  const scenario = scenarioWith("rate: 1000/s", "until: 1h");
  expect(warningsOf(scenario)).toEqual([
    "The run will stop early: a history of about 3,600,000 operations needs 1440 MB, and `run.limits.memory` is 1000 MB. Set `run.record: metrics`, or raise the limit.",
  ]);
  expect(warningsOf(scenario, { recordsLeast: true })).toEqual([]);
});

it("estimates the operations of a closed loop from its think time", () => {
  expect(warningsOf(scenarioWith("count: 1000, thinkTime: 9s", "until: 10h"))).toEqual([
    expect.stringContaining("about 3,600,000 operations"),
  ]);
  expect(warningsOf(scenarioWith("count: 1000, thinkTime: 9s", "until: 1h"))).toEqual([]);
});

it.each([
  ["rate: 1000/s", "until: 10s", true],
  ["rate: 1000/s", "until: 10s, record: metrics", false],
  ["rate: 1000/s, from: 8s", "until: 10s", false],
  ["rate: 1000/s, until: 2s", "until: 10s", false],
  ["rate: 1000/s, count: 2, maxOperations: 500", "until: 10s", false],
  ["rate: [[0s, 0/s], [10s, 1500/s]]", "until: 10s", true],
  ["rate: [[0s, 0/s], [10s, 600/s]]", "until: 10s", false],
])("warns if the run then stops at its memory limit: %s, %s", (load, run, stops) => {
  const scenario = scenarioWith(load, `${run}, limits: { memory: 2MB }`);
  expect(warningsOf(scenario).some((warning) => warning.includes("will stop early"))).toBe(stops);
  expect(resultOf(scenario).exceededLimit).toBe(stops ? "2 MB of memory" : undefined);
});
