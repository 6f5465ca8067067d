import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { createStore } from "zustand";
import { frameLoop } from "../../../../src/ui/run/engine/pump.ts";
import * as link from "../../../../src/ui/run/engine/connection.ts";
import { emptyRun, type RunState } from "../../../../src/ui/run/state/run-store.ts";
import { infoOf } from "../../../session/analysis/run-info.ts";

const worker = { latencyMs: 0 };
const api = {
  frame: ({ event }: { event: number }) =>
    new Promise((resolve) => {
      setTimeout(() => resolve({ event }), worker.latencyMs);
    }),
};

beforeEach(() => {
  vi.useFakeTimers();
  vi.spyOn(link, "hasEngine").mockReturnValue(true);
  vi.spyOn(link, "queryEngine").mockImplementation(async (request) => request(api as never));
});

afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

/** Shows the frame of event 50, then records every change of `isFrameStale`. */
async function setUp(latencyMs: number) {
  const store = createStore<RunState>(() => ({ ...emptyRun, info: infoOf(["n1"]) }));
  let playhead: number | undefined;
  const request = frameLoop(store, () => playhead);
  const seek = async (event: number | undefined, waitMs: number): Promise<void> => {
    playhead = event;
    request();
    await vi.advanceTimersByTimeAsync(waitMs);
  };
  worker.latencyMs = 1;
  await seek(50, 1000);
  worker.latencyMs = latencyMs;
  const marks: boolean[] = [];
  store.subscribe((now, before) => {
    if (now.isFrameStale !== before.isFrameStale) marks.push(now.isFrameStale);
  });
  return { store, seek, marks };
}

test("marks a frame as stale until a busy worker replaces it", async () => {
  const { store, seek } = await setUp(5000);
  await seek(15, 300);
  expect(store.getState()).toMatchObject({ frame: { event: 50 }, isFrameStale: true });
  await vi.advanceTimersByTimeAsync(5000);
  expect(store.getState()).toMatchObject({ frame: { event: 15 }, isFrameStale: false });
});

test("marks a frame as stale while the playhead is ahead of the computed run", async () => {
  const { seek, marks } = await setUp(1);
  await seek(undefined, 300);
  expect(marks).toEqual([true]);
});

test.each([
  [40, []],
  [400, [true, false]],
])(
  "does not flicker the stale indicator during playback with a latency of %d ms",
  async (latencyMs, expected) => {
    const { seek, marks } = await setUp(latencyMs);
    for (let event = 51; event < 250; event++) await seek(event, 16);
    await vi.advanceTimersByTimeAsync(2000);
    expect(marks).toEqual(expected);
  },
);
