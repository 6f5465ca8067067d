import { expect, test } from "vitest";
import type { FaultInfo, FaultSpan } from "../../../../src/session/index.ts";
import { faultMarks, stackBars, thinMarks } from "../../../../src/ui/views/playback/fault-mark-list.ts";

const spans: FaultSpan[] = [
  { id: 1, event: 10, startUs: 1_000, text: "crash leader [n1]", kind: "crash", nodes: [0] },
  {
    id: 2,
    event: 20,
    startUs: 2_000,
    endUs: 5_000,
    endEvent: 30,
    text: "pause n2",
    kind: "pause",
    nodes: [1],
  },
];

const fault = (atUs: number, text: string, entry?: number, disabled = false): FaultInfo => ({
  atUs,
  text,
  disabled,
  isManual: false,
  ...(entry === undefined ? {} : { entry, yaml: `{ ${text} }` }),
});

test("shows an applied fault with its actual span, and future or disabled faults as points", () => {
  const plan = [
    fault(1_000, "crash leader", 0),
    fault(2_000, "pause n3", 1, true),
    fault(2_000, "pause n2", 2),
    fault(9_000, "heal all", 3),
  ];
  const marks = faultMarks(plan, spans, 6_000);
  expect(marks.map(({ fromUs, toUs, isInstant }) => [fromUs, toUs, isInstant])).toEqual([
    [1_000, 6_000, false],
    [2_000, 2_000, true],
    [2_000, 5_000, false],
    [9_000, 9_000, true],
  ]);
  expect(marks[0]!.text).toBe("crash leader");
  expect(marks.map(({ isDisabled }) => isDisabled)).toEqual([false, true, false, false]);
});

test("makes only the first occurrence of a repeating fault editable, and no nemesis fault", () => {
  const plan = [fault(1_000, "crash n1", 0), fault(3_000, "crash n1", 0), fault(4_000, "crash n2")];
  expect(faultMarks(plan, [], 0).map(({ entry }) => entry)).toEqual([0, undefined, undefined]);
});

test("shows faults that occurred but are not in the schedule", () => {
  expect(faultMarks([], spans, 6_000).map(({ text }) => text)).toEqual(["crash leader", "pause n2"]);
});

test("shows a temporary load change as a bar and a permanent one as a point", () => {
  const load = { text: "load people to 100/s", kind: "load", nodes: [0] };
  const loads = [
    { ...load, id: 1, event: 1, startUs: 10, endUs: 30, endEvent: 3 },
    { ...load, id: 2, event: 5, startUs: 50, endUs: 50, endEvent: 5 },
  ];
  const marks = faultMarks([], loads, 100);
  expect(marks.map(({ fromUs, toUs, isInstant }) => [fromUs, toUs, isInstant])).toEqual([
    [10, 30, false],
    [50, 50, true],
  ]);
});

test("thins 10,000 repetitions across their whole span without hiding a later entry", () => {
  const crashes = Array.from({ length: 10_000 }, (_, index) => fault(10e6 + index * 100_000, "crash s1", 0));
  const plan = [...crashes, fault(500e6, "crash s2", 1), fault(500e6, "pause s3")];
  const marks = thinMarks(faultMarks(plan, [], 0), 1040e6);
  expect(marks.length).toBeLessThan(400);
  expect(marks.flatMap(({ entry }) => entry ?? [])).toEqual([0, 1]);
  expect(marks.map(({ text }) => text)).toContain("pause s3");
  const times = marks.filter(({ text }) => text === "crash s1").map(({ fromUs }) => fromUs);
  expect([times[0], times.at(-1)]).toEqual([10e6, 1009.9e6]);
  expect(Math.max(...times.slice(1).map((us, index) => us - times[index]!))).toBeLessThan(1040e6 / 300);
});

test("stacks overlapping bars in separate rows", () => {
  const marks = faultMarks([], spans, 6_000);
  expect([...stackBars(marks).values()]).toEqual([0, 1]);
});

test("shortens fault labels for the timeline and distinguishes injected operations from faults", () => {
  const labels = [
    "drop-message n1 to n2 sent at 2.097331s [AppendEntries]",
    "drop-message Vote n1 to n2 sent at 2s [no such message is in flight]",
    "delay-message AppendEntries n1 to n2 sent at 2.1s no. 2 by 5ms [AppendEntries]",
    "partition leader | rest [n1 | n2 n3]",
    "operation c1 write x 7",
  ].map((text) => faultMarks([fault(1_000, text)], [], 0)[0]!);
  expect(labels.map(({ label }) => label)).toEqual([
    "Drop AppendEntries n1→n2",
    "Drop Vote n1→n2",
    "Delay AppendEntries n1→n2 by 5 ms",
    "Partition",
    "c1 write x 7",
  ]);
  expect(labels.map(({ isOperation }) => isOperation)).toEqual([false, false, false, false, true]);
});
