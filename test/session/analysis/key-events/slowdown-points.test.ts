import { expect, test } from "vitest";
import { KeyEventIndex } from "../../../../src/session/analysis/key-events/key-events.ts";
import { paceAt, slowdownPoints } from "../../../../src/session/analysis/key-events/pace.ts";

const FLIGHT_US = 5_000;
const MINUTE_US = 60e6;

function momentsOf(notes: readonly (readonly [timeUs: number, kind: string, text: string])[]): KeyEventIndex {
  const keyEvents = new KeyEventIndex(String, []);
  notes.forEach(([timeUs, kind, text], event) =>
    keyEvents.addNote({ event, timeUs, node: 0, kind, text, value: 0 }),
  );
  return keyEvents;
}

/** A run with a crash after 10 minutes, and a 2-minute partition during which the minority keeps starting elections. */
const hour = momentsOf([
  [180_000, "role", "leader"],
  [10 * MINUTE_US, "fault", "crash n1"],
  [10 * MINUTE_US + 170_000, "role", "candidate"],
  [10 * MINUTE_US + 180_000, "role", "leader"],
  [30 * MINUTE_US, "fault", "partition n1 n2"],
  ...Array.from({ length: 500 }, (_, at): [number, string, string] => [
    30 * MINUTE_US + 240_000 * (at + 1),
    "role",
    at % 2 === 0 ? "candidate" : "follower",
  ]),
  [32 * MINUTE_US, "fault-end", "partition"],
]);

test("slows down only for faults and leaders if there are too many role changes", () => {
  expect(slowdownPoints(hour, 60 * MINUTE_US, FLIGHT_US)).toEqual([
    180_000,
    10 * MINUTE_US,
    10 * MINUTE_US + 180_000,
    30 * MINUTE_US,
    32 * MINUTE_US,
  ]);
  expect(slowdownPoints(hour, 11 * MINUTE_US, FLIGHT_US)).toContain(10 * MINUTE_US + 170_000);
});

test("thins out the slowdown points if there are too many faults", () => {
  const many = momentsOf(Array.from({ length: 300 }, (_, at) => [(at + 1) * 1e6, "fault", "crash n1"]));
  const points = slowdownPoints(many, 300e6, 0);
  expect(points.length).toBeLessThanOrEqual(12);
  expect(points.length).toBeGreaterThan(5);
});

test("plays an hour in about a minute, slowly enough to show an election", () => {
  const toUs = 60 * MINUTE_US;
  const points = slowdownPoints(hour, toUs, FLIGHT_US);
  const seconds: number[] = [];
  for (let us = 0; us < toUs && seconds.length < 10_000;) {
    const lastUs = points.findLast((at) => at <= us) ?? -Infinity;
    const nextUs = points.find((at) => at > us) ?? Infinity;
    us +=
      (paceAt({ lastUs, nextUs }, us, FLIGHT_US, { toUs, seconds: 60, keyEvents: points.length }) * 1e6) / 60;
    seconds.push(us / 1e6);
  }
  expect(seconds.length / 60).toBeGreaterThan(30);
  expect(seconds.length / 60).toBeLessThan(72);
  const election = seconds.filter((at) => at > 600 && at < 600.5);
  expect(election.length / 60).toBeGreaterThan(3);
});
