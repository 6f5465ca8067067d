import { wrap } from "comlink";
import type { SessionApi } from "../../src/session/index.ts";

/**
 * This script runs in a Chromium page. It sends the production session worker the same requests as the web app and
 * measures their round-trip times. The benchmark calls its functions by name through `window`.
 */
let session: SessionApi;
let events = 0;

/** Runs a scenario to completion and returns its event count. */
async function openAndRun(workerUrl: string, text: string): Promise<number> {
  session = wrap(new Worker(workerUrl, { type: "module" })) as unknown as SessionApi;
  const opened = await session.open({ file: "million.yaml", text });
  if (!opened.ok) throw new Error(opened.error.map(({ problem }) => problem).join("; "));
  let progress = await session.advance(200);
  while (!progress.done) progress = await session.advance(200);
  events = progress.events;
  return events;
}

const timed = async (work: () => Promise<unknown>): Promise<number> => {
  const start = performance.now();
  await work();
  return performance.now() - start;
};

/** Seeks to random events and returns the duration of each seek in milliseconds. */
async function seek(count: number): Promise<number[]> {
  const times: number[] = [];
  for (let index = 0; index < count; index++) {
    const event = Math.floor(Math.random() * events);
    times.push(await timed(() => session.frame({ event })));
  }
  return times;
}

/** Steps backward from the middle of the run and returns the duration of each step in milliseconds. */
async function stepBack(count: number): Promise<number[]> {
  const times: number[] = [];
  const middle = Math.floor(events / 2);
  await session.frame({ event: middle });
  for (let index = 1; index <= count; index++)
    times.push(await timed(() => session.frame({ event: middle - index })));
  return times;
}

/**
 * Repeatedly injects a crash of the node that `leader` selects in the middle of the run. Returns the time from each
 * edit until the frame at the playhead is ready, which requires simulating only up to the playhead.
 */
async function edit(count: number, leader: string): Promise<number[]> {
  const times: number[] = [];
  const { timeUs } = await session.frame({ event: Math.floor(events / 2) });
  for (let index = 0; index < count; index++) {
    const atUs = Math.ceil(timeUs) + index;
    times.push(await timed(() => editAndAwaitFrame(atUs, leader)));
    await session.show(0);
  }
  return times;
}

async function editAndAwaitFrame(atUs: number, leader: string): Promise<void> {
  const edited = await session.edit({ do: "inject", atUs, yaml: `{ crash: ${leader}, for: 1s }` });
  if (!edited.ok) throw new Error(edited.error.map(({ problem }) => problem).join("; "));
  let progress = await session.advance(5);
  while (progress.computedUs <= atUs) progress = await session.advance(5);
  const { nodes } = await session.frame({ event: lastAt(progress.columns, atUs) });
  if (!nodes.some(({ status }) => status === "down")) throw new Error("the fault is not in the frame");
}

/** Returns the index of the last trace record at or before `atUs`. */
function lastAt({ from, timeUs }: { from: number; timeUs: Float64Array }, atUs: number): number {
  const after = timeUs.findIndex((time) => time > atUs);
  return from + (after < 0 ? timeUs.length : after) - 1;
}

/** Counts the frames whose state hash differs from that of a forward-only run. */
async function wrongHashes(samples: readonly (readonly [event: number, hash: string])[]): Promise<number> {
  let wrong = 0;
  for (const [event, hash] of samples)
    if ((await session.frame({ event, hash: true })).stateHash !== hash) wrong++;
  return wrong;
}

Object.assign(window, { openAndRun, seek, stepBack, edit, wrongHashes });
