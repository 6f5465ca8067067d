import { expect, test } from "vitest";
import { groupsOf, isSystem } from "../../../../src/ui/run/data/groups.ts";
import { rivalsOf } from "../../../../src/ui/views/topology/rival-leaders.tsx";
import { groupInfos } from "../../run/data/group-infos.ts";

const systems = groupsOf(
  groupInfos([
    ["store", 3, "people", 1],
    ["backup", 2, "robots", 1],
  ]),
).filter(isSystem);

/** Roles by node: `!` after one that is paused. */
const phasesOf = (roles: string) => (node: number) => {
  const role = roles.split(" ")[node] ?? "";
  return { role: role.replace("!", ""), status: role.endsWith("!") ? "paused" : "up" } as const;
};

test("two that lead are rivals in one system only, and while both run", () => {
  expect(systems.map(({ nodes }) => nodes)).toEqual([
    [0, 1, 2],
    [3, 4],
  ]);
  expect(rivalsOf(systems, phasesOf("primary primary replica primary backup"))).toEqual([[0, 1]]);
  expect(rivalsOf(systems, phasesOf("primary! primary replica primary backup"))).toEqual([]);
});
