import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { RunData } from "../../../../src/session/analysis/run-data.ts";
import { playheadNow, startOfRun, usePlayhead } from "../../../../src/ui/run/state/playhead-store.ts";
import {
  pause,
  play,
  resetPlayhead,
  seek,
  setGate,
  setSpeed,
  settle,
  stepKeyEvent,
  toEnd,
  unsettle,
} from "../../../../src/ui/run/state/player.ts";
import { useRun } from "../../../../src/ui/run/state/run-store.ts";
import { setView } from "../../../../src/ui/run/state/view-store.ts";
import { KEY_EVENT_KINDS } from "../../../../src/session/analysis/key-events/key-events.ts";
import { infoOf } from "../../../session/analysis/run-info.ts";
import { chunkOf } from "../../../session/analysis/records.ts";

/** The fake wall clock, in milliseconds. */
let nowMs = 0;
let waiting: FrameRequestCallback | undefined;

/** Renders animation frames 10 ms apart until playback stops, up to `most` frames. */
function pictures(most: number): void {
  for (let count = 0; count < most && waiting !== undefined; count++) {
    const call = waiting;
    waiting = undefined;
    nowMs += 10;
    call(nowMs);
  }
}

beforeEach(() => {
  nowMs = 0;
  waiting = undefined;
  vi.stubGlobal("performance", { now: () => nowMs });
  vi.stubGlobal("requestAnimationFrame", (call: FrameRequestCallback) => ((waiting = call), 1));
  vi.stubGlobal("cancelAnimationFrame", () => (waiting = undefined));
  const info = infoOf(["n1", "n2"], { untilUs: 1_000_000 });
  const data = new RunData(info);
  const note = { node: 0, kind: "role", text: "leader", value: 1 };
  data.append({
    columns: chunkOf(
      Array.from({ length: 100 }, (_, index) => ({ timeUs: index * 10_000, node: index % 2 })),
    ),
    notes: [
      { ...note, event: 20, timeUs: 200_000 },
      { ...note, event: 60, timeUs: 600_000 },
    ],
    history: [],
    violations: [],
  });
  useRun.setState({ info, data, computedUs: 1_000_000, done: true });
  usePlayhead.setState(startOfRun);
  setView({ keyEventKinds: KEY_EVENT_KINDS, stopsAtKeyEvents: false });
  setSpeed(1);
});

afterEach(() => {
  pause();
  vi.unstubAllGlobals();
});

test("plays backward and forward at the configured speed", () => {
  seek(500_000);
  play(-1);
  pictures(10);
  expect(playheadNow()).toMatchObject({ timeUs: 400_000, event: 40, isPlaying: true, direction: -1 });
  play();
  pictures(5);
  expect(playheadNow()).toMatchObject({ timeUs: 450_000, event: 45, direction: 1 });
});

test("stops playing backward before the first event", () => {
  seek(35_000);
  play(-1);
  pictures(100);
  expect(playheadNow()).toMatchObject({ timeUs: 0, event: -1, isPlaying: false });
  play(-1);
  expect(playheadNow().isPlaying).toBe(false);
});

test("stops at the end of the run, and restarts from the beginning when played again", () => {
  seek(980_000);
  play();
  pictures(100);
  expect(playheadNow()).toMatchObject({ timeUs: 1_000_000, event: 99, isPlaying: false });
  play();
  pictures(3);
  expect(playheadNow()).toMatchObject({ timeUs: 30_000, event: 3 });
});

test.for([1, -1] as const)("stops at each key event if that option is on (direction %i)", (direction) => {
  setView({ stopsAtKeyEvents: true });
  seek(direction > 0 ? 0 : 990_000);
  const stops: number[] = [];
  for (let round = 0; round < 3; round++) {
    const from = playheadNow().timeUs;
    play(direction);
    // Playback continues between key events.
    pictures(5);
    expect(playheadNow()).toMatchObject({ timeUs: from + direction * 50_000, isPlaying: true });
    pictures(200);
    stops.push(playheadNow().event);
  }
  expect(stops).toEqual(direction > 0 ? [20, 60, 99] : [60, 20, -1]);
});

test("stops at a question when playing forward, but not backward", () => {
  usePlayhead.setState({ gateUs: 300_000 });
  seek(250_000);
  play();
  pictures(100);
  expect(playheadNow()).toMatchObject({ timeUs: 300_000, isPlaying: false });
  play();
  expect(playheadNow().isPlaying).toBe(false);
  play(-1);
  pictures(3);
  expect(playheadNow()).toMatchObject({ timeUs: 270_000, isPlaying: true });
});

test("steps to key events of the selected kinds", () => {
  expect(stepKeyEvent(1)?.event).toBe(20);
  expect(stepKeyEvent(1)?.event).toBe(60);
  expect(stepKeyEvent(1)).toBeUndefined();
  expect(stepKeyEvent(-1)?.event).toBe(20);
  setView({ keyEventKinds: ["fault"] });
  expect(stepKeyEvent(1)).toBeUndefined();
  expect(playheadNow().event).toBe(20);
});

test("clamps the playhead to the end of a run that became shorter", () => {
  seek(1_000_000);
  useRun.setState({ info: infoOf(["n1", "n2"], { untilUs: 400_000 }) });
  unsettle(0, playheadNow().timeUs);
  settle();
  expect(playheadNow()).toMatchObject({ timeUs: 400_000, event: 40, isProvisional: false });
  resetPlayhead(900_000);
  expect(playheadNow().timeUs).toBe(400_000);
});

test("stops at an unanswered question when stepping to the next key event", () => {
  setGate(500_000);
  stepKeyEvent(1);
  expect(playheadNow().timeUs).toBe(200_000);
  stepKeyEvent(1);
  expect(playheadNow().timeUs).toBe(500_000);
  stepKeyEvent(1);
  expect(playheadNow().timeUs).toBe(600_000);
});

test("stops at a question when seeking to the end, until it is answered", () => {
  setGate(500_000);
  toEnd();
  toEnd();
  expect(playheadNow().timeUs).toBe(500_000);
  setGate(Infinity);
  toEnd();
  expect(playheadNow().timeUs).toBe(useRun.getState().computedUs);
});

test("seeks to a question that the simulation has not reached yet", () => {
  useRun.setState({ computedUs: 100_000, done: false });
  setGate(500_000);
  toEnd();
  expect(playheadNow()).toMatchObject({ timeUs: 500_000, isProvisional: true });
  useRun.setState({ computedUs: 1_000_000, done: true });
  settle();
  expect(playheadNow()).toMatchObject({ timeUs: 500_000, event: 50, isProvisional: false });
});
