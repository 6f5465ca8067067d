import { expect, it } from "vitest";
import { formatUnattainable } from "../../src/cli/output/format-interval.ts";
import { addRow, createCell, summarizeCell } from "../../src/experiments/sweep/cell.ts";
import { planSweep, Replication, runJobs, RunWarnings, type SweepRow } from "../../src/experiments/index.ts";
import {
  differencesBySeed,
  recordBySeed,
  type ValuesBySeed,
} from "../../src/experiments/sweep/cell-sweep.ts";

const SOURCE = `lightcone: 2
title: T
services: { q: { program: queue, consumer: w }, w: { concurrency: 1, serviceTime: constant(250ms) } }
clients: { c: { calls: q, rate: 2/s, arrivals: constant, mix: { write: 1 }, policy: {} } }
network: { latency: 1ms }
faults: [{ at: 11s, pause: w1, for: 4s }]
run: { until: 650s }
metrics: [queue-age max, recovery-time]
`;

function rowsOf(path: string, values: string[], text = SOURCE): SweepRow[] {
  const rows = runJobs({ file: "a.yaml", text, set: [] }, planSweep([[path, values]], ["1", "2"]));
  if (!rows.ok) throw new Error(JSON.stringify(rows.error));
  // `merge` and resumed sweeps read their rows from JSON.
  return JSON.parse(JSON.stringify(rows.value)) as SweepRow[];
}

function warningsOf(rows: readonly SweepRow[]): string[] {
  const found = new RunWarnings();
  found.take(rows.toReversed());
  return found.warnings();
}

/** Compares the last two rows with the first two. */
function differenceOf(rows: readonly SweepRow[], metric: string) {
  const [one, other]: [ValuesBySeed, ValuesBySeed] = [new Map(), new Map()];
  rows.forEach((row, index) => recordBySeed(index < 2 ? one : other, row));
  return differencesBySeed(one, other, [metric], 0.95)[metric];
}

it("reports bounds for recovery times from coarse samples, and finds no effect of the fault time", () => {
  const rows = rowsOf("faults[0].at", ["11s", "611s"]);
  expect(warningsOf(rows)).toEqual([
    expect.stringContaining(
      '"recovery-time" is known only within bounds in 2 of 4 runs, such as 3 to 4 s with faults[0].at=611s seed=1.',
    ),
  ]);
  expect(differenceOf(rows, "recovery-time")).toEqual({
    pairs: 2,
    bounded: 2,
    value: 700,
    low: -300,
    high: 700,
  });
  expect(differenceOf([...rows.slice(2), ...rows.slice(0, 2)], "recovery-time")).toMatchObject({
    value: -700,
    low: -700,
    high: 300,
  });
  expect(differenceOf(rows, "queue-age max")).not.toHaveProperty("bounded");

  const cell = createCell([{ kind: "metric", name: "recovery-time" }]);
  for (const row of rows) addRow(cell, row);
  expect(summarizeCell(cell, 0.95).metrics["recovery-time"]).toMatchObject({ runs: 4, bounded: 2 });
});

it("reports an age that is still rising, and does not compare it", () => {
  const rows = rowsOf("faults[0].for", ["4s", "1000s"]);
  expect(warningsOf(rows)).toEqual([
    expect.stringMatching(
      /^"queue-age max" is known only within bounds in 2 of 4 runs, such as at least 638\.999 s/,
    ),
  ]);
  expect(differenceOf(rows, "queue-age max")).toEqual({ pairs: 2, bounded: 2 });
});

it("does not drop runs that end before their event", () => {
  const text = `lightcone: 2
title: T
services: { s: { serviceTime: 10ms } }
clients: { c: { calls: s, rate: 20/s, arrivals: constant, policy: { timeout: 100ms } } }
faults: [{ at: 5s, crash: s }]
run: { until: 60s }
metrics: [time-to-detect 1h]
`;
  // The alert fires 52 s after the crash.
  const rows = rowsOf("faults[0].at", ["5s", "10s"], text);
  expect(warningsOf(rows)).toEqual([expect.stringContaining("in 2 of 4 runs, such as at least 50 s")]);
  expect(differenceOf(rows, "time-to-detect 1h")).toEqual({ pairs: 2, bounded: 2 });

  const replication = new Replication([{ kind: "metric", name: "time-to-detect 1h" }], {
    confidence: 0.95,
    precision: 0.2,
    maxRuns: 1000,
  });
  for (let count = 0; count < 20; count++) replication.take(rows);
  expect(replication.result().isPrecise).toBe(false);
  expect(formatUnattainable(replication.result())).toEqual([
    "time-to-detect 1h is known only within wide bounds",
  ]);
});
