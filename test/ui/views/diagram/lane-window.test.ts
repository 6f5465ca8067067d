import { afterEach, expect, test } from "vitest";
import {
  applyLaneScroll,
  heightOfLanes,
  layoutLanes,
  scrollLanes,
  useLaneWindow,
} from "../../../../src/ui/views/diagram/lanes.ts";
import { infoOf } from "../../../session/analysis/run-info.ts";

const VIEWPORT_HEIGHT = 150;
const names = (letter: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${letter}${index + 1}`);
const { nodes } = infoOf([...names("n", 30), ...names("c", 40)]);

const shown = (): ReturnType<typeof applyLaneScroll> => {
  const height = heightOfLanes(nodes.length, VIEWPORT_HEIGHT, 12);
  return applyLaneScroll(layoutLanes(nodes, undefined, 20, 20 + height), height, VIEWPORT_HEIGHT);
};
const inSight = (): string[] =>
  shown()
    .lanes.filter(({ y }) => y >= 20 && y <= 20 + VIEWPORT_HEIGHT)
    .map(({ name }) => name);

afterEach(() => useLaneWindow.setState({ isTall: false, fromPx: undefined }));

test("fits all lanes in view by default, and starts at the replicas when lanes are expanded", () => {
  expect(inSight()).toHaveLength(70);
  expect(scrollLanes(shown().overflow, 50)).toBe(false);
  useLaneWindow.setState({ isTall: true });
  expect(inSight().slice(0, 3)).toEqual(["n1", "n2", "n3"]);
  const ys = shown().lanes.map(({ y }) => y);
  expect(Math.min(...ys.slice(1).map((y, index) => y - ys[index]!))).toBeGreaterThanOrEqual(14);
});

test("stops scrolling at the first and last lanes", () => {
  useLaneWindow.setState({ isTall: true });
  scrollLanes(shown().overflow, -1e6);
  expect(inSight()[0]).toBe("c1");
  scrollLanes(shown().overflow, 45);
  expect(inSight()[0]).toBe("c4");
  scrollLanes(shown().overflow, 1e6);
  expect(inSight().at(-1)).toBe("c40");
});

test("does not expand a few lanes that already fit", () => {
  useLaneWindow.setState({ isTall: true });
  expect(heightOfLanes(5, VIEWPORT_HEIGHT, 12)).toBe(VIEWPORT_HEIGHT);
});
