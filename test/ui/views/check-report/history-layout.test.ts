import { expect, test } from "vitest";
import {
  checkHistory,
  type ReportedOperation,
  type RecordedEntry,
} from "../../../../src/checkers/report/index.ts";
import { createAxis } from "../../../../src/ui/views/check-report/axis.ts";
import {
  laneByCaller,
  laneName,
  layoutHistory,
  operationAt,
  placeLanes,
  type HistoryLayout,
  type PlacedLane,
} from "../../../../src/ui/views/check-report/history-layout.ts";
import { drawnOperations, NO_WITNESS } from "../../../../src/ui/views/check-report/drawn-operations.ts";
import { violatedAbove } from "../../../../src/ui/views/check-report/check-report-view.tsx";

const space = { width: 800, textSize: 12, widthOf: (words: string) => words.length * 6 };

/** Returns a history in which the processes take turns writing. Each write takes 1 ms. */
function historyOf(
  processes: number,
  each: number,
  type: "ok" | "info" = "ok",
): readonly ReportedOperation[] {
  const entries: RecordedEntry[] = [];
  for (let turn = 0; turn < each; turn++)
    for (let process = 0; process < processes; process++) {
      const timeUs = (turn * processes + process) * 1_000;
      entries.push({ type: "invoke", process, f: "write", value: turn, timeUs });
      entries.push({ type, process, f: "write", value: turn, timeUs: timeUs + 1_000 });
    }
  return checkHistory(entries, "register", "linearizable", { operations: processes * each }).operations!;
}

function layoutOf(
  operations: readonly ReportedOperation[],
  lengthUs?: number,
): { lanes: readonly PlacedLane[]; layout: HistoryLayout } {
  const drawn = drawnOperations(NO_WITNESS, operations);
  const axis = createAxis("time", drawn, operations[0]!.invokeUs);
  const lanes = placeLanes(laneByCaller(operations), drawn, axis);
  const shown = lengthUs === undefined ? axis.whole : { from: 0, to: lengthUs };
  return { lanes, layout: layoutHistory(lanes, [], axis, shown, space) };
}

const barsOf = ({ rows }: HistoryLayout): number =>
  rows.flatMap(({ paths }) => paths.map(([, path]) => path.split("M").length - 1)).reduce((a, b) => a + b, 0);

test("gives each process a lane and each operation a labeled bar", () => {
  const { layout, lanes } = layoutOf(historyOf(2, 3));
  expect(layout.rows.map(({ name }) => name)).toEqual(["process 0", "process 1"]);
  expect(layout.rows[1]!.labels.map(({ text }) => text)).toEqual(["write 0", "write 1", "write 2"]);
  const [first] = layout.rows[1]!.labels;
  expect(operationAt(layout, lanes, { x: first!.x, y: layout.rows[1]!.y })).toMatchObject({ index: 1 });
  expect(operationAt(layout, lanes, { x: first!.x, y: layout.height + 50 })).toBeUndefined();
});

test("sorts lanes by name in natural order", () => {
  const entries: RecordedEntry[] = ["n10", "n2", "n1"].flatMap((process) => [
    { type: "invoke" as const, process, f: "write", value: process },
    { type: "ok" as const, process, f: "write", value: process },
  ]);
  const { operations } = checkHistory(entries, "register", "linearizable", { operations: 3 });
  expect(laneByCaller(operations!).map(laneName)).toEqual(["n1", "n2", "n10"]);
});

test("merges operations that are too close into one bar, and separates them when zoomed in", () => {
  const operations = historyOf(2, 500);
  expect(barsOf(layoutOf(operations).layout)).toBeLessThan(10);
  const near = layoutOf(operations, 10_000).layout;
  expect(near.rows[0]!.labels.length).toBe(5);
});

test("puts processes that replace each other in one lane", () => {
  const entries: RecordedEntry[] = Array.from({ length: 40 }, (_, process) => [
    { type: "invoke" as const, process, f: "write", value: process },
    { type: "info" as const, process, f: "write", value: process },
  ]).flat();
  const { operations } = checkHistory(entries, "register", "linearizable", { operations: 40 });
  const lanes = laneByCaller(operations!);
  expect(lanes).toHaveLength(1);
  expect(laneName(lanes[0]!)).toBe(
    `process ${Array.from({ length: 30 }, (_, index) => index).join(", ")}, …`,
  );
});

test("finds the weakest violated level above a satisfied one", () => {
  const stale: RecordedEntry[] = [
    { type: "invoke", process: "a", f: "write", value: 1 },
    { type: "ok", process: "a", f: "write", value: 1 },
    { type: "invoke", process: "b", f: "read" },
    { type: "ok", process: "b", f: "read", value: null },
  ];
  const { family, levels } = checkHistory(stale, "register", "all");
  expect(violatedAbove(family, levels, "sequential")).toBe("linearizable");
  expect(violatedAbove(family, levels, "linearizable")).toBeUndefined();
});
