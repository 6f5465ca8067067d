import { expect, test } from "vitest";
import { packLabels } from "../../../../src/ui/views/services/graph/pack-labels.ts";

const words = [["300 new a second", "300 new"], ["12 answered"], ["288 errors"]];

test("packs labels into lines, each in its longest variant that fits", () => {
  expect(packLabels(words, 40, 1)).toEqual([["300 new a second", "12 answered"]]);
  expect(packLabels(words, 20, 2)).toEqual([["300 new a second"], ["12 answered"]]);
  expect(packLabels(words, 12, 3)).toEqual([["300 new"], ["12 answered"], ["288 errors"]]);
});

test("omits a label that is too long for any line", () => {
  expect(packLabels(words, 10, 3)).toEqual([["300 new"], ["288 errors"]]);
});
