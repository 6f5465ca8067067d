import { expect, test } from "vitest";
import type { BranchInfo } from "../../../../src/session/index.ts";
import { describeUserChanges } from "../../../../src/ui/views/inspector/user-changes.ts";
import { infoOf } from "../../../session/analysis/run-info.ts";

const branch = (id: number, edit?: BranchInfo["edits"][number], parent?: number, seed = "1"): BranchInfo => ({
  id,
  name: "",
  description: "",
  edits: edit === undefined ? [] : [edit],
  seed,
  divergeUs: 0,
  computedUs: 0,
  done: true,
  ...(parent === undefined ? {} : { parent }),
});

test("reports no changes for an unmodified scenario", () => {
  expect(describeUserChanges(infoOf(["n1"], { branches: [branch(0)] }), "1")).toEqual([]);
});

test("names a parameter by its label, whether a URL or a branch changed it", () => {
  const info = infoOf(["n1"], {
    params: [{ name: "drift", path: "faults[0].by", value: "-100ppm", label: "drift of n1" }],
    set: [["faults[0].by", "-100ppm"]],
    branches: [branch(0), branch(1, "setting", 0)],
    branch: 1,
  });
  expect(describeUserChanges(info, "1")).toEqual(["“drift of n1” to -100ppm"]);
});

test("lists faults, text and seed once each across all ancestor branches", () => {
  const info = infoOf(["n1"], {
    seed: "7",
    branches: [
      branch(0),
      branch(1, "fault", 0),
      branch(2, "fault", 1),
      branch(3, "text", 2),
      branch(4, "seed", 3, "7"),
    ],
    branch: 4,
  });
  expect(describeUserChanges(info)).toEqual(["the seed", "the scenario's text", "the faults"]);
});
