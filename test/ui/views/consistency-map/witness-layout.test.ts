import * as fc from "fast-check";
import { expect, test } from "vitest";
import { pointsOf } from "../../../../src/ui/views/consistency-map/witness/witness-arrow.ts";
import {
  layoutWitness,
  type WitnessBar,
} from "../../../../src/ui/views/consistency-map/witness/witness-layout.ts";

const measures = { width: 336, textSize: 12, widthOf: (words: string): number => words.length * 6.2 };

const someBar: fc.Arbitrary<WitnessBar> = fc
  .record({
    caller: fc.constantFrom("c1", "c2", "c3"),
    label: fc.constantFrom("write x 2", "read x = 17", "cas x 3 to 4: fail"),
    fromUs: fc.nat(1e6),
    lengthUs: fc.oneof(fc.nat(1e5), fc.constant(Infinity)),
  })
  .map(({ caller, label, fromUs, lengthUs }) => ({ caller, label, fromUs, endUs: fromUs + lengthUs }));

const someBars = fc.array(someBar, { minLength: 1, maxLength: 10 });

test("preserves time order from left to right regardless of durations", async () => {
  await fc.assert(
    fc.property(someBars, (bars) => {
      const { bars: placed } = layoutWitness(bars, [], measures);
      const isRight = (one: number, other: number): boolean => {
        const [a, b] = [bars[one]!, bars[other]!];
        const isBegunLater = a.fromUs >= b.fromUs || placed[one]!.x < placed[other]!.x;
        const end = placed[one]!.x + placed[one]!.width;
        return isBegunLater && (a.endUs >= b.fromUs || end < placed[other]!.x + 3);
      };
      const indexes = bars.map((_, index) => index);
      expect(indexes.every((one) => indexes.every((other) => isRight(one, other)))).toBe(true);
    }),
  );
});

test("keeps bars and labels within bounds, without overlapping labels", async () => {
  await fc.assert(
    fc.property(someBars, (bars) => {
      const { bars: placed, height, left } = layoutWitness(bars, [], measures);
      const words = placed.map(({ labelX, y }, index) => ({
        from: labelX,
        end: labelX + measures.widthOf(bars[index]!.label),
        y,
      }));
      for (const [index, { from, end, y }] of words.entries()) {
        expect(from).toBeGreaterThanOrEqual(0);
        expect(end).toBeLessThanOrEqual(measures.width + 0.001);
        expect(placed[index]!.x).toBeGreaterThanOrEqual(left);
        expect(y).toBeLessThan(height);
        const isOnOther = words.some(
          (other, at) => at !== index && other.y === y && other.from < end && from < other.end,
        );
        expect(isOnOther).toBe(false);
      }
    }),
  );
});

test("gives each client one lane and draws a bracket from one bar's end to another's start", () => {
  const bars: WitnessBar[] = [
    { caller: "c1", label: "write x 2", fromUs: 0, endUs: 100 },
    { caller: "c2", label: "read x = 2", fromUs: 10, endUs: 40 },
    { caller: "c3", label: "read x = 1", fromUs: 60, endUs: 90 },
  ];
  const layout = layoutWitness(
    bars,
    [{ from: 1, to: 2, label: "ended 20 µs before", isBracket: true }],
    measures,
  );
  expect(layout.lanes.map(({ caller }) => caller)).toEqual(["c1", "c2", "c3"]);
  const [, second, third] = layout.bars;
  expect(layout.joins[0]!.path).toContain(`H${third!.x}`);
  expect(layout.joins[0]!.path).toContain(`M${second!.x + second!.width} `);
});

test("keeps the label of an arrow below the last lane within bounds and above the brackets", () => {
  const bars: WitnessBar[] = [
    { caller: "c1", label: "a", fromUs: 0, endUs: 10 },
    { caller: "c1", label: "b", fromUs: 200, endUs: 210 },
  ];
  const arrow = { from: 0, to: 1, label: "process order", isBracket: false };
  const bracket = { from: 0, to: 1, label: "ended before", isBracket: true };
  const { height, joins } = layoutWitness(bars, [arrow, bracket], measures);
  const [below, lowest] = joins;
  expect(height).toBeGreaterThan(lowest!.labelY + measures.textSize / 3);
  expect(lowest!.labelY).toBeGreaterThan(below!.labelY + measures.textSize);
  const alone = layoutWitness(bars, [arrow], measures);
  expect(alone.height).toBeGreaterThan(alone.joins[0]!.labelY + measures.textSize / 3);
});

test("ends a downward arrow to an earlier bar at its side, clear of its label", () => {
  const bars: WitnessBar[] = [
    { caller: "c1", label: "a", fromUs: 100, endUs: 210 },
    { caller: "c2", label: "b", fromUs: 0, endUs: 110 },
  ];
  const { joins, bars: placed } = layoutWitness(
    bars,
    [{ from: 0, to: 1, label: "rw", isBracket: false }],
    measures,
  );
  const { x, y } = placed[1]!;
  expect(joins[0]!.path.endsWith(` ${x - 1} ${y}`)).toBe(true);
});

test("draws a two-operation cycle as two arrows that do not cross their labels", () => {
  const bars: WitnessBar[] = [
    { caller: "c1", label: "r x, w y", fromUs: 0, endUs: 100 },
    { caller: "c2", label: "r y, w x", fromUs: 10, endUs: 90 },
  ];
  const joins = [
    { from: 0, to: 1, label: "rw", isBracket: false },
    { from: 1, to: 0, label: "rw", isBracket: false },
  ];
  const { joins: placed, bars: drawn } = layoutWitness(bars, joins, measures);
  const [down, up] = placed.map(({ path }) => Number(/^M([\d.]+)/.exec(path)![1]));
  expect(down).toBeLessThan(drawn[1]!.x);
  expect(up).toBeGreaterThan(drawn[1]!.labelEnd);
  for (const { labelX, label } of placed) {
    const half = measures.widthOf(label) / 2;
    for (const x of [down!, up!]) expect(Math.abs(labelX - x)).toBeGreaterThan(half);
  }
});

test("routes an upward arrow around a label that fills the lower bar, and keeps the arrow labels apart", () => {
  const label = "r ann = in, r ben = in, w ben out";
  const bars: WitnessBar[] = [
    { caller: "ann", label, fromUs: 0, endUs: 100 },
    { caller: "ben", label, fromUs: 10, endUs: 110 },
  ];
  const joins = [
    { from: 0, to: 1, label: "read before (rw)", isBracket: false },
    { from: 1, to: 0, label: "read before (rw)", isBracket: false },
  ];
  const { joins: placed, bars: drawn } = layoutWitness(bars, joins, measures);
  expect(placed[1]!.path.startsWith(`M${drawn[1]!.x + drawn[1]!.width} `)).toBe(true);
  const half = measures.widthOf("read before (rw)") / 2;
  const [down, up] = placed as [(typeof placed)[number], (typeof placed)[number]];
  const isApart = Math.abs(down.labelX - up.labelX) > 2 * half || Math.abs(down.labelY - up.labelY) >= 12;
  expect(isApart).toBe(true);
});

const inSequence = (...callers: string[]): WitnessBar[] =>
  callers.map((caller, at) => ({ caller, label: "read x = 1", fromUs: 20 * at, endUs: 20 * at + 10 }));

test.each([
  [3, 0],
  [0, 3],
])("routes an arrow from bar %i to bar %i clear of the other bars", (from, to) => {
  const join = { from, to, label: "rw", isBracket: false };
  const { joins, bars } = layoutWitness(inSequence("p1", "p1", "p2", "p2"), [join], measures);
  const curve = joins[0]!.path.match(/[\d.]+/g)!.map(Number) as unknown as Parameters<typeof pointsOf>[0];
  for (const bar of bars.slice(1, 3))
    expect(
      pointsOf(curve).filter(([x, y]) => x > bar.x && x < bar.x + bar.width && Math.abs(y - bar.y) < 8),
    ).toEqual([]);
});

test("stacks the labels of two arrows between the same bars", () => {
  const joins = [0, 1, 2].map((from) => ({ from, to: from + 1, label: "process order", isBracket: false }));
  joins.push({ ...joins[1]!, label: "reads from" });
  const placed = layoutWitness(inSequence("p1", "p1", "p1", "p1"), joins, { ...measures, width: 420 }).joins;
  expect(placed[3]!.labelX).toBeCloseTo(placed[1]!.labelX);
  expect(placed[3]!.labelY - placed[1]!.labelY).toBeGreaterThanOrEqual(measures.textSize);
});
