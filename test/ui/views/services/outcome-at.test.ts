import { expect, test } from "vitest";
import type { Recovery } from "../../../../src/metrics/index.ts";
import type { Summary } from "../../../../src/scenario/index.ts";
import { outcomeAt } from "../../../../src/ui/views/services/data/outcome-at.ts";
import { open, resultOf } from "../../../scenario/open.ts";

const HEALTHY: Summary = { status: "ok", title: "", detail: "", others: [] };

const at = (recovery: Recovery, untilUs: number, summary = HEALTHY): unknown[] =>
  [20e6, 24e6, 28e6].map((timeUs) => outcomeAt({ recovery, summary }, timeUs, untilUs));

test.each([
  ["pause: s, for: 2s", "inapplicable"],
  ["slow-node: s, factor: 1.001, for: 2s", "valid"],
])("marks a recovery between repetitions of { %s } as %s", (fault, mark) => {
  const { recovery, summary } = resultOf(
    open(`lightcone: 2
title: T
services: { s: { serviceTime: 20ms } }
clients: { p: { calls: s, rate: 30/s, arrivals: constant, policy: {} } }
faults: [{ at: 5s, every: 15s, ${fault} }]
run: { until: 30s }`),
  );
  expect(at(recovery!, 30e6, summary).at(-1)).toBe(mark);
});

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

test("shows a failure to recover five seconds after the fault", () => {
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
