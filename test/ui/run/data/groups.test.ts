import { expect, test } from "vitest";
import { groupsOf, nameInGroup, spokenName } from "../../../../src/ui/run/data/groups.ts";
import { groupInfos } from "./group-infos.ts";
import { infoOf } from "../../../session/analysis/run-info.ts";

test("groups nodes only if there are several systems", () => {
  const nodes = groupInfos([
    ["store", 3, "people", 2],
    ["backup", 2, "robots", 1],
  ]);
  expect(groupsOf(nodes)).toEqual([
    { name: "store", nodes: [0, 1, 2], calls: undefined },
    { name: "backup", nodes: [3, 4], calls: undefined },
    { name: "people", nodes: [5, 6], calls: "store" },
    { name: "robots", nodes: [7], calls: "backup" },
  ]);
  expect(groupsOf(groupInfos([["store", 3, "people", 2]]))).toEqual([]);
  expect(groupsOf(infoOf(["n1", "n2", "c1"]).nodes)).toEqual([]);
});

test("shortens a numbered node to its number within its group", () => {
  expect(nameInGroup({ name: "store12", group: "store" })).toBe("12");
  expect(nameInGroup({ name: "store-a", group: "store" })).toBe("store-a");
  expect(nameInGroup({ name: "n1" })).toBe("n1");
  expect(spokenName("store12", "12")).toBe("store 12");
  expect(spokenName("n1", "n1")).toBe("n1");
});
