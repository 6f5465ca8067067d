import { expect, test } from "vitest";
import { findHistory } from "../../../../src/experiments/index.ts";
import { EXAM_PAIRS, examSheet } from "../../../../src/ui/pages/find-history/exam-pairs.ts";

test("finds a different history for each pair of models", () => {
  const histories = EXAM_PAIRS.map((wanted) => findHistory(wanted)).flatMap((one) =>
    one.kind === "found"
      ? [
          JSON.stringify(
            one.operations.map(({ process, f, key, input, output }) => [process, f, key, input, output]),
          ),
        ]
      : [],
  );
  expect(new Set(histories).size).toBe(EXAM_PAIRS.length);
});

test("repeats no question within a sheet and starts the next sheet with a different one", () => {
  for (const sheet of [0, 1, 7])
    expect(new Set(examSheet(sheet, EXAM_PAIRS.length)).size).toBe(EXAM_PAIRS.length);
  expect(examSheet(1, 1)).not.toEqual(examSheet(0, 1));
});

// Derived by hand from the definitions of the models, in the order of `EXAM_PAIRS`.
const ORDERS = [
  ["p2 reads x = null, then p1 writes x = 1."],
  [
    "For p1: p1 writes x = 1, then p2 writes x = 2, then p1 reads x = 2.",
    "For p2: p2 writes x = 2, then p1 writes x = 1, then p2 reads x = 1.",
  ],
  [
    "p1's transaction takes its snapshot, then p2's transaction takes its snapshot, then p1's transaction commits",
  ],
  ["p1 writes y = 2, then p1 reads y = 2, then p1 reads x = null, then p1 writes x = 1."],
  ["p2 reads x = null, then p1 writes x = 1, then p2 reads x = 1."],
  ["p2's transaction, then p1's transaction."],
  ["p1 reads x = null, then p1 writes x = 1."],
  ["p1's transaction reads x = null, then p2's transaction commits, then p1's transaction reads y = 2"],
  [
    "For p2: p1 writes x = 1, then p2 reads x = 1, then p2 writes x = 2.",
    "For p3: p2 writes x = 2, then p3 reads x = 2, then p1 writes x = 1, then p3 reads x = 1.",
  ],
  ["p1 writes x = 1, then p1 reads y = null, then p2 writes y = 2, then p2 reads x = null."],
];

test.each(EXAM_PAIRS)("the key for $holds but not $broken gives the order of operations", (query) => {
  const found = findHistory(query);
  for (const order of ORDERS[EXAM_PAIRS.indexOf(query)]!)
    expect(found.kind === "found" && found.holds.why).toContain(order);
});
