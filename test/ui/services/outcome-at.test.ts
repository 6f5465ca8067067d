import { expect, test } from "vitest";
import type { Recovery } from "../../../src/metrics/index.ts";
import { outcomeAt } from "../../../src/ui/services/outcome-at.ts";

const at = (recovery: Recovery, untilUs: number): unknown[] =>
  [20e6, 24e6, 28e6].map((timeUs) => outcomeAt(recovery, timeUs, untilUs));

test("shows a recovery from the time at which it happens", () => {
  expect(at({ kind: "recovered", faultEndUs: 20e6, recoveryTimeUs: 4e6, faults: 1 }, 40e6)).toEqual([
    undefined,
    "valid",
    "valid",
  ]);
});

test("does not show a run without an effective fault as a recovery", () => {
  const recovery: Recovery = {
    kind: "recovered",
    faultEndUs: 20e6,
    recoveryTimeUs: 0,
    faults: 1,
    isWithoutEffect: true,
  };
  expect(at(recovery, 40e6)).toEqual(["unknown", "unknown", "unknown"]);
});

test("shows a missing recovery five seconds after the fault", () => {
  const recovery: Recovery = {
    kind: "not-recovered",
    faultEndUs: 20e6,
    withinUs: 20e6,
    faults: 1,
    reason: "",
  };
  expect(at(recovery, 40e6)).toEqual([undefined, undefined, "invalid"]);
});

test("shows an inconclusive verdict at the end of a run that is too short", () => {
  const recovery: Recovery = { kind: "inconclusive", faultEndUs: 23e6, reason: "", needsLongerRun: true };
  expect(at(recovery, 24e6)).toEqual([undefined, "unknown", "unknown"]);
});
