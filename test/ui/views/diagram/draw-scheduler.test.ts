import { afterEach, expect, test, vi } from "vitest";
import { DrawScheduler } from "../../../../src/ui/views/diagram/drawing/draw.ts";

const frames: (() => void)[] = [];
vi.stubGlobal("requestAnimationFrame", (run: () => void) => frames.push(run));
vi.stubGlobal("cancelAnimationFrame", (id: number) => (frames[id - 1] = () => undefined));
const nextFrame = (): void => frames.splice(0).forEach((run) => run());

afterEach(() => frames.splice(0));

test("draws playback changes once, in the current frame", async () => {
  const paint = vi.fn<() => void>();
  const frame = new DrawScheduler(paint);
  frame.drawInNextFrame();
  frame.drawInCurrentFrame();
  frame.drawInCurrentFrame();
  expect(paint).not.toHaveBeenCalled();
  await Promise.resolve();
  expect(paint).toHaveBeenCalledTimes(1);
  nextFrame();
  expect(paint).toHaveBeenCalledTimes(1);
});

test("draws other changes once, in the next frame, and nothing after it is stopped", async () => {
  const paint = vi.fn<() => void>();
  const frame = new DrawScheduler(paint);
  frame.drawInNextFrame();
  frame.drawInNextFrame();
  await Promise.resolve();
  expect(paint).not.toHaveBeenCalled();
  nextFrame();
  expect(paint).toHaveBeenCalledTimes(1);
  frame.drawInNextFrame();
  frame.drawInCurrentFrame();
  frame.stop();
  await Promise.resolve();
  nextFrame();
  expect(paint).toHaveBeenCalledTimes(1);
});
