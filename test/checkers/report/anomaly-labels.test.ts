import { expect, test } from "vitest";
import { formatAnomalyPattern } from "../../../src/checkers/report/index.ts";

test("an anomaly's name comes with its meaning, and a pattern without one stays as it is", () => {
  expect(formatAnomalyPattern("G2-item")).toContain("write skew");
  expect(formatAnomalyPattern("CyclicCO")).toBe("CyclicCO");
});
