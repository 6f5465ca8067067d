import { expect, test } from "vitest";
import { columnsNear, runColumns } from "../../../../src/ui/pages/threshold/chart-data.ts";

const run = (at: number, seed: number, didHold: boolean | undefined) => ({ at, seed: String(seed), didHold });

test("sorts columns by load, with recovered runs first in each", () => {
  const runs = [
    run(90, 1, false),
    run(50, 10, true),
    run(90, 3, undefined),
    run(90, 12, true),
    run(90, 4, true),
  ];
  const columns = runColumns(runs);
  expect(columns.map(({ at, recovered }) => [at, recovered])).toEqual([
    [50, 1],
    [90, 2],
  ]);
  expect(columns[1]!.runs.map(({ seed }) => seed)).toEqual(["4", "12", "1", "3"]);
});

test("selects the loads at which runs disagree, plus three on each side", () => {
  const runs = [10, 20, 30, 40, 50, 60, 70, 80, 90, 100].flatMap((at) => [
    run(at, 1, at < 50),
    run(at, 2, at < 50 || at === 60),
  ]);
  const near = (point: number | undefined, most: number): number[] =>
    columnsNear(runColumns(runs), point, most).map(({ at }) => at);
  expect(near(48, 9)).toEqual([20, 30, 40, 50, 60, 70, 80, 90]);
  expect(near(48, 3)).toEqual([40, 50, 60]);
  expect(near(undefined, 3)).toEqual([10, 20, 30]);
});
