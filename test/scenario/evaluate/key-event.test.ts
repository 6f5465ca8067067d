import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { createRun, findKeyEvent, parseScenario, type RunPosition } from "../../../src/scenario/index.ts";

function positionOf(more: string, metric: string): RunPosition {
  const text = `lightcone: 2
title: A small cluster
cluster: { nodes: 3, program: raft }
run: { until: 4s }
metrics: [time-to-leader, latency max, goodput]
${more}`;
  const parsed = parseScenario(text, "small.yaml");
  if (!parsed.ok) throw new Error(parsed.error[0]!.problem);
  return findKeyEvent(parsed.value, "1", metric);
}

const crash = "faults: [{ at: 2s, crash: leader }]\n";

it("the key event for time-to-leader is the election of the new leader", () => {
  const { atUs } = positionOf(crash, "time-to-leader");
  expect(atUs).toBeGreaterThan(2_000_000);
  expect(atUs).toBeLessThan(3_000_000);
});

it("the key event is the slowest operation's end for a latency, and the first fault or the start for a rate", () => {
  const workload = "workload: { clients: 1, rate: 20/s }\n";
  const { atUs } = positionOf(crash + workload, "latency max");
  expect(atUs).toBeGreaterThan(2_000_000);
  expect(positionOf(crash + workload, "goodput")).toEqual({ atUs: 2_000_000 });
  expect(positionOf(workload, "goodput")).toEqual({ atUs: 0 });
});

it("the key event is the first violation if there is one", () => {
  const file = "scenarios/known-bad/skip-log-check.yaml";
  const parsed = parseScenario(readFileSync(file, "utf8"), file);
  if (!parsed.ok) throw new Error(parsed.error[0]!.problem);
  const run = createRun(parsed.value, { seed: "1" });
  run.advance();
  const events = run.result().checks.flatMap(({ verdict, event }) => (verdict === "invalid" ? [event!] : []));
  const { atUs, event } = findKeyEvent(parsed.value, "1", "operations-ok");
  expect(event).toBe(Math.min(...events));
  // n5 rejoins at 1.001 s, and n1's write is read at 1.5 s.
  expect(atUs).toBeGreaterThan(1_001_000);
  expect(atUs).toBeLessThan(1_500_000);
});
