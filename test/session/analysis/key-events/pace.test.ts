import { expect, test } from "vitest";
import { paceAt } from "../../../../src/session/analysis/key-events/pace.ts";

const FRAME_S = 1 / 60;

/** Returns the playback speed of each animation frame for a run with key events at the given times. */
function speedsOf(keyEvents: readonly number[], toUs: number, flightUs: number, seconds: number): number[] {
  const way = { toUs, seconds, keyEvents: keyEvents.length };
  const speeds: number[] = [];
  for (let us = 0; us < toUs && speeds.length < 100_000; us += speeds.at(-1)! * FRAME_S * 1e6) {
    const lastUs = Math.max(-Infinity, ...keyEvents.filter((at) => at <= us));
    const nextUs = Math.min(Infinity, ...keyEvents.filter((at) => at > us));
    speeds.push(paceAt({ lastUs, nextUs }, us, flightUs, way));
  }
  return speeds;
}

test("slows down at a key event so that a message takes about a third of a second", () => {
  const way = { toUs: 3_000_000, keyEvents: 1, seconds: 60 };
  const pace = paceAt({ lastUs: 1_000_000, nextUs: Infinity }, 1_000_000, 5_000, way);
  expect(5_000 / 1e6 / pace).toBeCloseTo(0.33, 2);
});

test("plays quiet periods at least 16 times faster and changes speed gradually", () => {
  const speeds = speedsOf([1_000_000, 3_000_000], 4_000_000, 5_000, 60);
  expect(Math.max(...speeds) / Math.min(...speeds)).toBeGreaterThan(16);
  const jumps = speeds
    .slice(1)
    .map((speed, frame) => Math.max(speed / speeds[frame]!, speeds[frame]! / speed));
  expect(Math.max(...jumps)).toBeLessThan(1.2);
});

test.for([
  ["short flights in a long run", [2e6, 2e6, 3.5e6], 5.9e6, 200, 15],
  ["one late key event", [50e6], 60e6, 500, 60],
  ["no key events", [], 600e6, 1_000, 60],
  ["many key events", Array.from({ length: 200 }, (_, index) => index * 1e6 + 1), 200e6, 1_000, 60],
] as const)(
  "plays a run of any length in about the target duration or less: %s",
  ([, keyEvents, toUs, flightUs, seconds]) => {
    const speeds = speedsOf(keyEvents, toUs, flightUs, seconds);
    expect(speeds.length * FRAME_S).toBeGreaterThan(1);
    expect(speeds.length * FRAME_S).toBeLessThan(seconds * 1.2);
  },
);

test("keeps the speed within the slider's range at any time scale", () => {
  const none = { lastUs: -Infinity, nextUs: Infinity };
  const way = { toUs: 1e6, keyEvents: 0, seconds: 60 };
  expect(paceAt(none, 0, 1, way)).toBeGreaterThanOrEqual(0.001);
  expect(paceAt(none, 0, 1e12, way)).toBeLessThanOrEqual(1000);
});
