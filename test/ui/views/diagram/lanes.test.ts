import { expect, test } from "vitest";
import { layoutLanes, wallHeights } from "../../../../src/ui/views/diagram/lanes.ts";
import type { FaultSpan } from "../../../../src/session/index.ts";
import { groupInfos } from "../../run/data/group-infos.ts";
import { infoOf } from "../../../session/analysis/run-info.ts";

const { nodes } = infoOf(["n1", "n2", "n3", "c1", "c2"]);
const partition = { groups: [[1], [0, 2]] } as unknown as FaultSpan;
const names = (lanes: readonly { readonly name: string }[]): string =>
  lanes.map(({ name }) => name).join(" ");

test("puts clients around the replicas and groups replicas by partition side, with one divider", () => {
  const lanes = layoutLanes(nodes, partition, 0, 500);
  expect(names(lanes)).toBe("c1 n2 n1 n3 c2");
  const walls = wallHeights(lanes, partition.groups!);
  expect(walls).toEqual([(lanes[1]!.y + lanes[2]!.y) / 2]);
});

test("puts clients on the same side of the divider as their replicas", () => {
  const order = (...groups: number[][]): string =>
    names(layoutLanes(nodes, { groups } as unknown as FaultSpan, 0, 500));
  expect(order([0, 1, 4], [2, 3])).toBe("c2 n1 n2 n3 c1");
  expect(order([0, 3, 4], [1, 2])).toBe("c1 c2 n1 n2 n3");
  expect(order([0], [1, 2, 3, 4])).toBe("n1 n2 n3 c1 c2");
  expect(order([0, 4], [1, 2])).toBe("c2 n1 n2 n3 c1");
});

test("omits hidden lanes, shrinks thin ones, and divides the remaining height among the others", () => {
  const all = layoutLanes(nodes, undefined, 10, 510);
  const some = layoutLanes(nodes, undefined, 10, 510, { hiddenNodes: ["n2", "unknown"], thinNodes: ["n3"] });
  expect(names(some)).toBe("c1 n1 n3 c2");
  const heightOf = (name: string): number => some.find((lane) => lane.name === name)!.height;
  expect(heightOf("n3")).toBeLessThan(heightOf("n1") / 2);
  expect(heightOf("n1")).toBeGreaterThan(all.find(({ name }) => name === "n1")!.height);
  expect(some.reduce((sum, { height }) => sum + height, 0)).toBeCloseTo(500);
  expect(
    layoutLanes(nodes, undefined, 0, 100, { hiddenNodes: nodes.map(({ name }) => name), thinNodes: [] }),
  ).toEqual([]);
});

test("groups each system's lanes under its clients, with one divider for a partition between systems", () => {
  const systems = groupInfos([
    ["store", 2, "people", 1],
    ["backup", 1, "robots", 1],
  ]);
  const lanes = layoutLanes(systems, undefined, 0, 500);
  expect(names(lanes)).toBe("people1 store1 store2 robots1 backup1");
  const headed = lanes.filter(({ label }) => label?.isFirst).map(({ label }) => label!.group);
  expect(headed).toEqual(["people", "store", "robots", "backup"]);
  expect(wallHeights(lanes, [[0, 1], [2]])).toEqual([(lanes[2]!.y + lanes[3]!.y) / 2]);
  const across = { groups: [[2], [0, 1]] } as unknown as FaultSpan;
  expect(names(layoutLanes(systems, across, 0, 500))).toBe("robots1 backup1 people1 store1 store2");
});
