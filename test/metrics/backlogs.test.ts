import { expect, it } from "vitest";
import { checkTrend } from "../../src/metrics/recovery/backlogs.ts";
import type { RecoveryEvidence } from "../../src/metrics/recovery/evidence.ts";

const sampleTimesUs = Array.from({ length: 600 }, (_, row) => (row + 1) * 100_000);
const timing = { baselineStartUs: 0, faultStartUs: 5e6, faultEndUs: 6e6, endUs: 60e6, sampleTimesUs };

/** A sawtooth that grows by 10 per sample. In each 3 s cycle, it falls up to 30% below that trend and then recovers. */
const sawtooth = (row: number): number => 10 * row * (1 - 0.01 * (row % 30));

it.each([
  ["a rising sawtooth that ends in a trough", sawtooth, "growing"],
  ["a backlog that has begun to fall", (row: number) => 10 * Math.min(row, 3_480 - 5 * row), "improving"],
])("classifies %s", (_, lengthAt, state) => {
  const lengths = sampleTimesUs.map((us, row) => (us > timing.faultStartUs ? lengthAt(row) : 0));
  expect(checkTrend("the backlog", lengths, timing as unknown as RecoveryEvidence).state).toBe(state);
});
