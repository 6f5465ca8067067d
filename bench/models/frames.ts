import type { Browser, Page } from "playwright-core";
import { mainThreadWhile, type MainThread } from "../../test/browser/main-thread.ts";

/** Timing of the frames rendered during a measurement. */
export interface Frames {
  /** Intervals between animation frames, in milliseconds. */
  readonly intervals: readonly number[];
  /** Main-thread CPU time per frame, in milliseconds. Includes events, scripts, style, layout and paint. */
  readonly busy: readonly number[];
}

/**
 * Measures the frames rendered while `work` runs. Runs it twice, because tracing adds overhead: once without tracing
 * for frame intervals, and once with tracing for main-thread time.
 */
export async function measureFrames(
  browser: Browser,
  page: Page,
  work: () => Promise<void>,
): Promise<Frames> {
  await page.evaluate(watchFrames);
  await work();
  const intervals = await page.evaluate<number[]>("stopWatchingFrames()");
  return { intervals, busy: busyPerFrame(await mainThreadWhile(browser, page, work)) };
}

const watchFrames = `(() => {
  const intervals = [];
  let last, request;
  const onFrame = (now) => {
    // The browser gives tenths of a ms, with the rounding of floating-point numbers.
    if (last !== undefined) intervals.push(Math.round((now - last) * 10) / 10);
    last = now;
    request = requestAnimationFrame(onFrame);
  };
  request = requestAnimationFrame(onFrame);
  window.stopWatchingFrames = () => {
    cancelAnimationFrame(request);
    return intervals;
  };
})()`;

/** Sums CPU time per frame, attributing each task to the frame in which it ends. */
function busyPerFrame({ tasks, frameStartsMs }: MainThread): number[] {
  const busy = frameStartsMs.slice(1).map(() => 0);
  let frame = 0;
  for (const { startMs, wallMs, cpuMs } of tasks) {
    const endMs = startMs + wallMs;
    while (frame < busy.length && endMs >= frameStartsMs[frame + 1]!) frame++;
    if (frame < busy.length && endMs > frameStartsMs[0]!) busy[frame]! += cpuMs;
  }
  return busy;
}
