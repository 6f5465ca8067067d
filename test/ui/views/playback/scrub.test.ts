import { expect, test, vi } from "vitest";
import { Scrub } from "../../../../src/ui/views/playback/scrub.ts";

function pressed(isOnMark: boolean): {
  scrub: Scrub;
  sought: number[];
  jump: () => void;
} {
  const sought: number[] = [];
  const jump = vi.fn<() => void>();
  const scrub = new Scrub(100, (px) => sought.push(px), isOnMark ? jump : undefined);
  return { scrub, sought, jump };
}

test("seeks immediately on a press outside the marks, and follows the drag", () => {
  const { scrub, sought, jump } = pressed(false);
  scrub.move(101);
  scrub.move(150);
  scrub.release();
  expect(sought).toEqual([100, 101, 150]);
  expect(jump).not.toHaveBeenCalled();
});

test("jumps to a mark that is pressed and released in place", () => {
  const { scrub, sought, jump } = pressed(true);
  scrub.move(103);
  scrub.release();
  expect(sought).toEqual([]);
  expect(jump).toHaveBeenCalledTimes(1);
});

test("scrubs instead of jumping if a press on a mark is dragged", () => {
  const { scrub, sought, jump } = pressed(true);
  scrub.move(103);
  scrub.move(140);
  scrub.move(101);
  scrub.release();
  expect(sought).toEqual([140, 101]);
  expect(jump).not.toHaveBeenCalled();
});
