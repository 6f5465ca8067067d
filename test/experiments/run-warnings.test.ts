import { expect, it } from "vitest";
import {
  planSweep,
  runJobs,
  RunWarnings,
  type SweepRow,
  type Variations,
} from "../../src/experiments/index.ts";

// No election ends before 150 ms, and there is a leader after 1 s.
const SOURCE = `lightcone: 2
title: T
cluster: { nodes: 3, program: raft, options: { electionTimeout: 150ms..300ms } }
network: { latency: 1ms }
run: { until: 2s }
`;
const EARLY = "{ at: 1ms, crash: leader }";
const LATE = "{ at: 1s, crash: leader }";
const NEMESIS = "nemesis: { every: 50ms, quietPeriod: 0s, kinds: [crash] }";

function rowsOf(lines: string, vary: Variations = []): SweepRow[] {
  const rows = runJobs({ file: "a.yaml", text: SOURCE + lines, set: [] }, planSweep(vary, ["1", "2"]));
  if (!rows.ok) throw new Error(JSON.stringify(rows.error));
  return rows.value;
}

function warningsOf(rows: readonly SweepRow[]): string[] {
  const found = new RunWarnings();
  found.take(rows);
  return found.warnings();
}

it.each([
  [`faults: [${EARLY}]`, "no fault had an effect"],
  [`faults: [${EARLY}, { at: 1s, crash: leader, disabled: true }]`, "no fault had an effect"],
  ["faults: [{ at: 1ms, every: 10ms, until: 100ms, crash: leader }]", "no fault had an effect"],
  [`faults: [${EARLY}, ${LATE}]`, "a fault had no effect"],
  [`faults: [${EARLY}]\n${NEMESIS}`, "a fault had no effect"],
])("counts the runs of %s", (lines, subject) => {
  expect(warningsOf(rowsOf(lines))).toEqual([
    `${subject} in 2 of 2 runs, such as "crash leader" with seed=1.`,
  ]);
});

it.each([
  "",
  `faults: [${LATE}]`,
  "faults: [{ at: 1ms, every: 1s, crash: leader }]",
  "faults: [{ at: 1ms, crash: leader, disabled: true }]",
  NEMESIS,
])("does not warn about %j", (lines) => {
  expect(warningsOf(rowsOf(lines))).toEqual([]);
});

it("counts a repair as part of the fault that it ends", () => {
  const rows = rowsOf("faults: [{ at: 1ms, cut: [n1, n2] }, { at: 2ms, heal: all }]");
  expect(warningsOf(rows)).toEqual([expect.stringContaining("no fault had an effect in 2 of 2 runs")]);
});

it("excludes runs that stopped early", () => {
  const rows = rowsOf(`faults: [${EARLY}]`, [["run.limits.events", ["10", "100000"]]]);
  expect(warningsOf(rows)).toEqual([expect.stringContaining("in 2 of 2 runs")]);
});

it("names a run in which no fault had an effect, regardless of row order", () => {
  const rows = rowsOf(`faults: [${EARLY}, ${LATE}]`, [["faults[1].at", ["1s", "2ms"]]]);
  for (const ordered of [rows, rows.toReversed()])
    expect(warningsOf(ordered)).toEqual([
      'a fault had no effect in 4 of 4 runs (all faults in 2), such as "crash leader" with faults[1].at=2ms seed=1.',
    ]);
});
