import { expect, test } from "vitest";
import { formatAnomalyPattern } from "../../../src/checkers/report/index.ts";

test("formats an anomaly with its explanation, and leaves a pattern without one unchanged", () => {
  expect(formatAnomalyPattern("G2-item")).toContain("write skew");
  expect(formatAnomalyPattern("CyclicCO")).toBe("CyclicCO");
});
