import { expect, test } from "vitest";
import { checkHistory } from "../../../../src/checkers/report/index.ts";
import { createAxis, defaultAxisKind } from "../../../../src/ui/views/check-report/axis.ts";
import { layoutChart } from "../../../../src/ui/views/check-report/chart-layout.ts";
import { drawnOperations } from "../../../../src/ui/views/check-report/drawn-operations.ts";
import { zoomRange } from "../../../../src/ui/views/check-report/use-visible-range.ts";
import { staleReadReport, violatedLevel, withoutTimes } from "./fixtures.ts";

const space = { width: 800, textSize: 12, widthOf: (words: string) => words.length * 6, hasLabels: false };
const witness = violatedLevel.witness!;
const drawn = drawnOperations(witness, witness.around);
const axis = createAxis("time", drawn, staleReadReport.read.startUs);

test("puts the witness's clients above the others and orders operations by time", () => {
  const { lanes, bars } = layoutChart(drawn, [], axis, axis.whole, space);
  expect(lanes.map(({ caller, isWitness }) => [caller, isWitness])).toEqual([
    ["alice", true],
    ["bob", true],
    ["carol", false],
  ]);
  const [write, read] = ["write 2", "read = 1"].map((text) =>
    bars.find((bar) => bar.drawn.operation.text === text),
  );
  expect(write!.label).toBe("write 2");
  expect(write!.x + write!.width).toBeLessThan(read!.x);
  // Both operations took 10 ms.
  expect(write!.width).toBeCloseTo(read!.width);
});

test("draws a fault as a band from its start to its end, unless it is out of view", () => {
  const fault = { name: "partition", fromLine: 3, fromUs: 30_000, toLine: 4, toUs: 40_000 };
  const [band] = layoutChart(drawn, [fault], axis, axis.whole, space).faults;
  const { bars } = layoutChart(drawn, [], axis, axis.whole, space);
  const write = bars.find((bar) => bar.drawn.operation.text === "write 2")!;
  expect([band!.label, band!.x, band!.width]).toEqual(["partition", write.x, write.width]);
  const atEnd = { from: 41_000, to: 60_000 };
  expect(layoutChart(drawn, [fault], axis, atEnd, space).faults).toEqual([]);
});

test("labels ticks in a single unit without overlap", () => {
  const inSight = [7, 7_000, 70_000, 7_000_000, 700_000_000].map((to) => {
    const { ticks } = layoutChart(drawn, [], axis, { from: 0, to }, space);
    ticks.slice(1).forEach(({ x, text }, index) => {
      const before = ticks[index]!;
      expect(x - before.x).toBeGreaterThan((space.widthOf(text) + space.widthOf(before.text)) / 2);
    });
    return ticks.at(-1)!.text;
  });
  expect(inSight).toEqual(["6 µs", "6000 µs", "60 ms", "6 s", "600 s"]);
});

test("lays out operations by order and labels ticks with line numbers if there are no timestamps", () => {
  const { around, operations, relations } = withoutTimes.levels["linearizable"]!.witness!;
  const all = drawnOperations({ operations, relations }, around);
  expect(defaultAxisKind(all)).toBe("order");
  const order = createAxis("order", all);
  const ends = all.flatMap(({ begin, end }) => [order.positionOf(begin), order.positionOf(end!)]);
  expect(ends).toEqual(ends.toSorted((a, b) => a - b));
  expect(order.ticks(order.whole, 3)[0]!.text).toBe(`line ${all[0]!.begin.line}`);
});

test("keeps the position under the pointer fixed when zooming and stays within the history", () => {
  const whole = { from: 0, to: 100 };
  expect(zoomRange(whole, 4, 20, whole)).toEqual({ from: 15, to: 40 });
  expect(zoomRange({ from: 15, to: 40 }, 1 / 100, 20, whole)).toEqual(whole);
});

test("highlights at least one operation as wrong, even if no other result would be valid", () => {
  const wrong = drawn.filter(({ isWrong }) => isWrong).map(({ operation }) => operation.text);
  expect(wrong).toEqual(["read = 1"]);
  const acquire = ["a", "b"].flatMap((process) => [
    { type: "invoke" as const, process, f: "acquire", value: null },
    { type: "ok" as const, process, f: "acquire", value: null },
  ]);
  const held = checkHistory(acquire, "mutex").levels["linearizable"]!.witness!;
  expect(drawnOperations(held).map(({ isWrong }) => isWrong)).toEqual([false, true]);
});

test("keeps the bold label of a wrong result within the chart", () => {
  const long = drawn.map((one) => ({ ...one, operation: { ...one.operation, text: "read account-0 = 0" } }));
  const { bars } = layoutChart(long, [], axis, axis.whole, { ...space, width: 300 });
  const wrong = bars.find((bar) => bar.drawn.isWrong)!;
  expect(wrong.label).not.toBe("");
  expect(wrong.labelX + space.widthOf(wrong.label) * 1.06).toBeLessThanOrEqual(300);
});
