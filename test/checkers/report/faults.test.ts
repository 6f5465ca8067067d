import { expect, it } from "vitest";
import { toFaults } from "../../../src/checkers/report/history-summaries.ts";
import type { FaultEntry } from "../../../src/history/index.ts";

/** Returns two entries per name, as Jepsen logs them, on consecutive lines starting at 1. */
function twice(...names: readonly string[]): FaultEntry[] {
  return names.flatMap((f) => [f, f]).map((f, at) => ({ f, value: null, timeUs: at * 10, line: at + 1 }));
}

it.each([
  ["start, stop", ["start", "stop"], [{ name: "fault", fromLine: 1, fromUs: 0, toLine: 4, toUs: 30 }]],
  [
    "packages of several kinds",
    ["start-partition", "kill", "start", "stop-partition"],
    [
      { name: "partition", fromLine: 1, fromUs: 0, toLine: 8, toUs: 70 },
      { name: "kill", fromLine: 3, fromUs: 20, toLine: 6, toUs: 50 },
    ],
  ],
  ["a fault that never ends", ["pause"], [{ name: "pause", fromLine: 1, fromUs: 0 }]],
  [
    "several that end at the same time",
    ["bump-clock", "strobe-clock", "reset-clock"],
    [
      { name: "bump-clock", fromLine: 1, fromUs: 0, toLine: 6, toUs: 50 },
      { name: "strobe-clock", fromLine: 3, fromUs: 20, toLine: 6, toUs: 50 },
    ],
  ],
])("parses %s", (_what, names, faults) => {
  expect(toFaults(twice(...names))).toEqual(faults);
});

it("includes the value of the nemesis's completion entry", () => {
  const entries: FaultEntry[] = [
    { f: "start", value: null, line: 1 },
    { f: "start", value: "cut off n1", line: 2 },
  ];
  expect(toFaults(entries)).toEqual([{ name: "fault", text: "cut off n1", fromLine: 1 }]);
});
