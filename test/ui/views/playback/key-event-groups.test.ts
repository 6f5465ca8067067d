import { scaleLinear } from "d3";
import { expect, test } from "vitest";
import { KeyEventIndex } from "../../../../src/session/analysis/key-events/key-events.ts";
import { groupKeyEvents } from "../../../../src/ui/views/common/key-event-groups.ts";

const x = scaleLinear([0, 1_000_000], [0, 1_000]);

function elections(times: readonly number[]): KeyEventIndex {
  const keyEvents = new KeyEventIndex((node) => `n${node}`, []);
  times.forEach((timeUs, event) =>
    keyEvents.addNote({ event, timeUs, node: 1, kind: "role", text: "leader", value: 1 }),
  );
  return keyEvents;
}

test("groups nearby key events into one mark", () => {
  const groups = groupKeyEvents(elections([100_000, 500_000, 504_000, 900_000]), "leader", 4, x);
  expect(groups.map(({ first, count }) => [first.timeUs, count])).toEqual([
    [100_000, 1],
    [500_000, 2],
    [900_000, 1],
  ]);
});

test("limits 100,000 key events to the number of marks that fit", () => {
  const many = elections(Array.from({ length: 100_000 }, (_, index) => index * 10));
  const groups = groupKeyEvents(many, "leader", 100_000, x);
  expect(groups.length).toBeLessThanOrEqual(1_000 / 9 + 1);
  expect(groups.reduce((sum, { count }) => sum + count, 0)).toBe(100_000);
});
