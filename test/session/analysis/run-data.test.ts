import { expect, test } from "vitest";
import type { FaultNote } from "../../../src/runtime/index.ts";
import type { Progress } from "../../../src/session/index.ts";
import { faultsAt, partitionsAt } from "../../../src/session/analysis/trace/active-faults.ts";
import { NARRATED_KINDS } from "../../../src/session/analysis/key-events/key-events.ts";
import {
  Operations,
  formatClientOperation,
  outcomeAt,
} from "../../../src/session/analysis/trace/operations.ts";
import { NO_NODE } from "../../../src/kernel/index.ts";
import { RunData } from "../../../src/session/analysis/run-data.ts";
import { infoOf } from "./run-info.ts";
import { chunkOf } from "./records.ts";

const info = infoOf(["n1", "n2", "n3", "c1"]);

const PARTITION: FaultNote = {
  fault: { do: "partition", groups: [["leader"], ["rest"]] },
  nodes: [0, 1, 2],
  groups: [[0], [1, 2]],
};

const note = (
  event: number,
  node: number,
  kind: string,
  text: string,
  value = 0,
): Progress["notes"][number] => ({
  event,
  timeUs: event * 10,
  node,
  kind,
  text,
  value,
});

/** Returns the annotation that a run records when a fault takes effect. */
const strike = (event: number, text: string, details: FaultNote, id = event): Progress["notes"][number] => ({
  ...note(event, NO_NODE, "fault", text, id),
  fault: details,
});

const progress: Progress = {
  columns: chunkOf(Array.from({ length: 8 }, (_, index) => ({ timeUs: index * 10, node: index % 4 }))),
  notes: [
    note(1, 0, "role", "leader", 3),
    strike(2, "partition leader | rest [n1 | n2 n3]", PARTITION, 1),
    strike(3, "crash n3 for 20us", { fault: { do: "crash", nodes: ["n3"], forUs: 20 }, nodes: [2] }, 2),
    note(3, 2, "status", "down"),
    note(5, 2, "status", "up"),
    note(6, NO_NODE, "fault-end", "heal all", 1),
  ],
  history: [
    { type: "invoke", process: 0, f: "write", key: "x", value: 7, timeUs: 10, event: 1, node: 3 },
    { type: "ok", process: 0, f: "write", key: "x", value: 7, timeUs: 40, event: 4, node: 3 },
    { type: "invoke", process: 0, f: "read", key: "x", value: null, timeUs: 50, event: 5, node: 3 },
    {
      type: "fail",
      process: 0,
      f: "read",
      key: "x",
      value: null,
      error: "not-leader",
      timeUs: 70,
      event: 7,
      node: 3,
    },
  ],
  faults: [
    {
      id: 1,
      event: 2,
      startUs: 20,
      endUs: 60,
      endEvent: 6,
      text: "partition",
      kind: "partition",
      nodes: [0, 1, 2],
      groups: [[0], [1, 2]],
    },
    {
      id: 2,
      event: 3,
      startUs: 30,
      endUs: 50,
      endEvent: 5,
      text: "crash n3 for 20us",
      kind: "crash",
      nodes: [2],
    },
  ],
  violations: [{ invariant: "p/safe", event: 6, timeUs: 60, node: 0, message: "two leaders" }],
  computedUs: 70,
  events: 8,
  done: false,
};

function filled(): RunData {
  const data = new RunData(info);
  data.append(progress);
  return data;
}

test("applies a role or status from its event onward", () => {
  const { nodes } = filled();
  expect(nodes.at(0, 0).role).toBe("");
  expect(nodes.at(0, 1)).toMatchObject({ role: "leader", term: 3, status: "up" });
  expect([2, 3, 4, 5].map((event) => nodes.at(2, event).status)).toEqual(["up", "down", "down", "up"]);
});

test("keeps a fault active until it ends or its node restarts", () => {
  const { faults } = filled();
  expect(partitionsAt(faults, 1)).toEqual([]);
  expect(partitionsAt(faults, 2)).toEqual([[[0], [1, 2]]]);
  expect(partitionsAt(faults, 6)).toEqual([]);
  expect(faultsAt(faults, 4).map((span) => span.kind)).toEqual(["partition", "crash"]);
  expect(faultsAt(faults, 5).map((span) => span.kind)).toEqual(["partition"]);
});

test("reveals an operation's outcome once the playhead reaches its completion", () => {
  const [write, read] = filled().operations.all;
  expect(outcomeAt(write!, 3)).toBe("open");
  expect(outcomeAt(write!, 4)).toBe("ok");
  expect(formatClientOperation(write!, "ok")).toBe("write x 7");
  expect(read).toMatchObject({ outcome: "fail", error: "not-leader", invokeEntry: 2, completeEntry: 3 });
});

test("counts a client's outcomes by event range, including in a branch", () => {
  const counts = (data: RunData): (number | undefined)[] =>
    (["ok", "fail", "info"] as const).map(
      (ended) => data.operations.outcomesOf(3)?.countBetween(ended, Uint32Array.of(0, 8))[0],
    );
  expect(counts(filled())).toEqual([1, 1, 0]);
  expect(
    filled()
      .operations.outcomesOf(3)
      ?.countBetween("ok", Uint32Array.of(0, 4, 5, 8)),
  ).toEqual(Uint32Array.of(0, 1, 0));
  const branch = new RunData(info);
  branch.copyPrefix(filled(), { keepRecords: 7, keepNotes: 6, keepHistory: 3 });
  expect(counts(branch)).toEqual([1, 0, 0]);
  branch.append({
    ...progress,
    columns: chunkOf([{ timeUs: 70, node: 1 }], 7),
    notes: [],
    history: progress.history.slice(3),
  });
  expect(counts(branch)).toEqual([1, 1, 0]);
});

test("starts a branch from the shared prefix and then diverges", () => {
  const data = new RunData(info);
  data.copyPrefix(filled(), { keepRecords: 5, keepNotes: 4, keepHistory: 2 });
  expect(data.columns.length).toBe(5);
  expect(data.nodes.at(2, 7).status).toBe("down");
  expect(faultsAt(data.faults, 7).map((span) => span.kind)).toEqual(["partition", "crash"]);
  expect(data.operations.all.map((operation) => operation.outcome)).toEqual(["ok"]);
  expect(data.violations).toEqual([]);
  data.append({
    ...progress,
    columns: chunkOf([{ timeUs: 50, node: 1 }], 5),
    notes: [],
    history: progress.history.slice(2),
    violations: [],
  });
  expect(data.operations.ofEntry(3)?.outcome).toBe("fail");
  expect(data.lanes.next(1, 1)).toBe(5);
});

test("lists key events in order", () => {
  const { keyEvents } = filled();
  const story: string[] = [];
  let at = keyEvents.next(-1, NARRATED_KINDS);
  for (; at !== undefined; at = keyEvents.next(at.event, NARRATED_KINDS))
    story.push(`${at.event} ${at.kind}`);
  expect(story).toEqual(["1 leader", "2 fault", "3 fault", "6 fault"]);
  expect(keyEvents.at("violation", 0)).toMatchObject({ event: 6, text: "two leaders" });
  expect(keyEvents.at("operation", 0)).toMatchObject({ event: 4, text: "c1: write x 7, ok after 30 µs" });
});

test("treats a client as several processes once its operations overlap", () => {
  const operations = new Operations(true);
  const call = { f: "read", key: "x", value: null, timeUs: 1, event: 1 };
  operations.add({ type: "invoke", process: 0, node: 3, ...call });
  operations.add({ type: "invoke", process: 1, node: 4, ...call });
  expect([3, 4].map((node) => operations.hasMultipleProcesses(node))).toEqual([false, false]);
  operations.add({ type: "invoke", process: 2, node: 3, ...call });
  expect([3, 4].map((node) => operations.hasMultipleProcesses(node))).toEqual([true, false]);
});

test.each([
  ["n2", 1],
  ["c2", 0],
])("counts a leader as elected only if its system has other replicas: n1 with %s", (other, leaders) => {
  const data = new RunData(infoOf(["n1", other, "c3", "c1"]));
  data.append(progress);
  expect(data.keyEvents.count("leader")).toBe(leaders);
});
