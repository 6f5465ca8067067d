import * as fc from "fast-check";
import { expect, test } from "vitest";
import { placeBarLabels } from "../../../../src/ui/views/charts/kit/history-labels.ts";
import { spread } from "../../../../src/ui/views/charts/kit/labels.ts";
import { thin, type Wish } from "../../../../src/ui/views/charts/kit/thin-labels.ts";

const wish = fc.record({
  at: fc.integer({ min: 0, max: 400 }),
  size: fc.integer({ min: 5, max: 40 }),
  isImportant: fc.boolean(),
});

function expectApart(wishes: readonly Wish[], centers: readonly (number | undefined)[]): void {
  const spans = centers
    .flatMap((at, index) =>
      at === undefined ? [] : { from: at - wishes[index]!.size / 2, to: at + wishes[index]!.size / 2 },
    )
    .sort((a, b) => a.from - b.from);
  for (const [index, { from, to }] of spans.entries()) {
    expect(from).toBeGreaterThanOrEqual((spans[index - 1]?.to ?? 0) - 1e-6);
    expect(to).toBeLessThanOrEqual(400 + 1e-6);
  }
}

test("moves labels apart symmetrically, and leaves a free one in place", () => {
  const wishes = [50, 200, 50].map((at) => ({ at, size: 20 }));
  expect(spread(wishes, 0, 400)).toEqual([40, 200, 60]);
});

test("labels never overlap or leave their range", async () => {
  await fc.assert(
    fc.property(fc.array(wish, { maxLength: 10 }), (all) => expectApart(all, spread(all, 0, 400))),
  );
  await fc.assert(
    fc.property(fc.array(wish, { maxLength: 40 }), (all) => expectApart(all, thin(all, 0, 400))),
  );
});

test("the labels of a history's lane never overlap within a row", async () => {
  await fc.assert(
    fc.property(fc.array(wish, { maxLength: 40, size: "max" }), (all) => {
      const places = placeBarLabels(all, 2, 0, 400);
      for (const row of [0, 1])
        expectApart(
          all,
          places.map((place) => (place?.row === row ? place.at : undefined)),
        );
    }),
  );
});

test("drops an overlapping label, and moves one only to keep it in range", () => {
  const labels = [25, 55, 125, 395].map((at) => ({ at, size: 50 }));
  expect(thin(labels, 0, 400)).toEqual([25, undefined, 125, 375]);
});
