import { expect, test } from "vitest";
import { recentKeyEvents } from "../../../../src/session/analysis/key-events/select-key-events.ts";
import { MAJOR_EVENT_KINDS } from "../../../../src/session/analysis/key-events/key-events.ts";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import { infoOf } from "../run-info.ts";
import { chunkOf } from "../records.ts";

test("lists the most recent key events up to the playhead in time order", () => {
  const data = new RunData(infoOf(["n1", "n2"]));
  data.append({
    columns: chunkOf(Array.from({ length: 40 }, (_, index) => ({ timeUs: index, node: 0 }))),
    notes: Array.from({ length: 20 }, (_, index) => ({
      node: index % 2,
      kind: "role",
      text: "leader",
      value: index,
      event: index * 2,
      timeUs: index * 2,
    })),
    history: [],
    violations: [],
  });
  const events = (at: number): number[] =>
    recentKeyEvents(data.keyEvents, at, MAJOR_EVENT_KINDS).map(({ event }) => event);
  expect(events(5)).toEqual([0, 2, 4]);
  expect(events(39)).toEqual([24, 26, 28, 30, 32, 34, 36, 38]);
  expect(events(-1)).toEqual([]);
});
