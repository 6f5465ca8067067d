import { describe, expect, it } from "vitest";
import {
  CellSweep,
  combinationsOf,
  type SweepJob,
  type SweepRow,
  type Variations,
} from "../../../../src/experiments/index.ts";
import { SweepRuns } from "../../../../src/ui/pages/sweep/sweep-runs.ts";
import { withSeeds } from "../../../../src/ui/pages/sweep/use-sweep.ts";

const vary: Variations = [
  ["loss", ["0", "0.1"]],
  ["nodes", ["3", "5", "7"]],
];
const columns = {
  parameters: ["loss", "nodes"],
  quantities: [],
  withCoverage: [],
  results: [{ kind: "metric", name: "elections" } as const],
};

/**
 * Returns a row whose metric depends on the combination and seed. The values are fractions, so their floating-point sum
 * depends on the order.
 */
function rowOf({ index, seed, set }: SweepJob): SweepRow {
  const elections = Number(seed) / 3 + Number(set[0]![1]) + Number(set[1]![1]) / 7;
  const common = { fingerprint: "", events: 0, verdicts: {}, claims: {}, verdict: "valid" } as const;
  return { index, seed, set, metrics: { elections }, ...common };
}

describe("the runs of a sweep", () => {
  it("start with two seeds per combination and match the CLI's results in any completion order", () => {
    const runs = new SweepRuns({ vary, seeds: 40 }, columns);
    const parts = runs.remainingJobs();
    expect(parts[0]!.map(({ set, seed }) => [set, seed])).toEqual(
      runs.points.flatMap((set) => [
        [set, "1"],
        [set, "2"],
      ]),
    );
    for (const jobs of parts.toReversed()) runs.addRows(jobs.map(rowOf).toReversed());
    expect([runs.done, runs.total, runs.remainingJobs()]).toEqual([240, 240, []]);

    const command = new CellSweep(columns.results, {
      points: combinationsOf(vary),
      replication: { confidence: 0.95, maxRuns: 40 },
    });
    for (let jobs = command.next(); jobs.length > 0; jobs = command.next()) command.take(jobs.map(rowOf));
    expect(runs.points.map((_, cell) => runs.summaryOf(cell).metrics)).toEqual(
      command.result().map(({ metrics }) => metrics),
    );
  });

  it("are reused when the number of seeds changes", () => {
    const before = new SweepRuns({ vary, seeds: 4 }, columns);
    before.addRows(before.remainingJobs().flat().map(rowOf));
    for (const seeds of [2, 6]) {
      const now = new SweepRuns({ vary, seeds }, columns);
      now.addRows(before.rows.flatMap((row) => withSeeds(row, 4, seeds)));
      expect(now.done).toBe(6 * Math.min(4, seeds));
      now.addRows(now.remainingJobs().flat().map(rowOf));
      expect(now.rows.map(({ seed, set }) => [seed, set])).toEqual(
        now.points.flatMap((set) => Array.from({ length: seeds }, (_, seed) => [String(seed + 1), set])),
      );
    }
  });
});
