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
