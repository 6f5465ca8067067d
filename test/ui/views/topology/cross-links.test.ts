import { expect, test } from "vitest";
import type { LinkFrame } from "../../../../src/session/index.ts";
import { groupsOf } from "../../../../src/ui/run/data/groups.ts";
import { crossings, findFreeLabelPosition } from "../../../../src/ui/views/topology/cross-links.tsx";
import { groupInfos } from "../../run/data/group-infos.ts";

const groups = groupsOf(
  groupInfos([
    ["store", 2, "people", 1],
    ["backup", 2, "robots", 1],
  ]),
);
const cut = (from: number, to: number): LinkFrame => ({ from, to, kind: "cut" });

test("draws one line for a fault on all links between two systems, and one per link otherwise", () => {
  const all = [cut(0, 2), cut(0, 3), cut(1, 2), cut(1, 3)];
  expect(crossings(groups, all)).toEqual([{ from: [0, 1], to: [2, 3], kind: "cut" }]);
  expect(crossings(groups, all.slice(1))).toHaveLength(3);
  expect(crossings(groups, [cut(0, 1)])).toEqual([]);
});

test("keeps a fault's label clear of clients between the two systems", () => {
  const [from, to] = [
    { x: 0, y: 100 },
    { x: 600, y: 100 },
  ];
  expect(findFreeLabelPosition(from, to, [])).toBe(0.62);
  expect(findFreeLabelPosition(from, to, [{ x: 370, y: 100 }])).toBe(0.5);
  expect(findFreeLabelPosition(from, to, [{ x: 370, y: 300 }])).toBe(0.62);
});
