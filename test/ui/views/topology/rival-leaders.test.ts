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

/** Parses a space-separated list of roles by node. A trailing `!` marks a paused node. */
const phasesOf = (roles: string) => (node: number) => {
  const role = roles.split(" ")[node] ?? "";
  return { role: role.replace("!", ""), status: role.endsWith("!") ? "paused" : "up" } as const;
};

test("treats two leaders as rivals only if they are in the same system and both are running", () => {
  expect(systems.map(({ nodes }) => nodes)).toEqual([
    [0, 1, 2],
    [3, 4],
  ]);
  expect(rivalsOf(systems, phasesOf("primary primary replica primary backup"))).toEqual([[0, 1]]);
  expect(rivalsOf(systems, phasesOf("primary! primary replica primary backup"))).toEqual([]);
});
