import { expect, test } from "vitest";
import { tabsOf } from "../../../../src/ui/run/link/link-state.ts";
import { positionSchema } from "../../../../src/ui/run/link/position-schema.ts";
import { viewOf } from "../../../../src/ui/run/link/readable.ts";
import { parseRoute, withWorkspaceTab } from "../../../../src/ui/shared/navigation/route.ts";

test.each([
  ["#/run/a/b", { workspace: "run", inspector: "results" }],
  ["#/lesson/a/b", { workspace: "lesson" }],
  ["#/run/a/b?workspace=edit&editor=yaml", { workspace: "edit", editor: "yaml" }],
  ["#/run/a/b?tab=events", { workspace: "run", tab: "events" }],
  ["#/run/a/b?tab=scenario", { workspace: "edit", editor: "yaml", tab: "" }],
  ["#/run/a/b?tab=lesson", { workspace: "lesson" }],
  ["#/run/a/b?tab=parameters", { workspace: "run", inspector: "settings" }],
  ["#/run/a/b?hide=changes", { workspace: "lesson" }],
  ["#/run/a/b?hide=", { workspace: "lesson" }],
  ["#/run/a/b?hide=lesson", { workspace: "run" }],
  ["#/run/a/b?course=start-here", { workspace: "lesson" }],
  ["#/run/a/b?course=start-here&workspace=run", { workspace: "run" }],
  ["#/run/a/b?workspace=nonsense", { workspace: "run" }],
])("%s opens %o", (hash, expected) => {
  const route = parseRoute(hash, "");
  if (route.page !== "run") throw new Error(`not a run: ${route.page}`);
  expect(tabsOf({ view: viewOf(route), selection: { kind: "none" } })).toMatchObject(expected);
});

test.each([
  [{ view: { isLessonOpen: true } }, "run"],
  [{ view: { isBuilding: true } }, "edit"],
  [{ view: { isLessonOpen: false }, compared: 1 }, "compare"],
  [{ view: { hide: "changes" }, compared: 1 }, "lesson"],
])("a packed position of version 0.6, %j, opens the %s tab", (position, workspace) => {
  expect(tabsOf(positionSchema.parse(position)).workspace).toBe(workspace);
});

test("links to another tab of the same run", () => {
  expect(withWorkspaceTab("#/run/a/b?seed=3&workspace=edit", "lesson")).toBe("#/lesson/a/b?seed=3");
  expect(withWorkspaceTab("#/lesson/a/b?seed=3", "edit")).toBe("#/run/a/b?seed=3&workspace=edit");
  expect(parseRoute(withWorkspaceTab("#/x/abc", "edit"), "")).toEqual({
    page: "link",
    packed: "abc",
    workspace: "edit",
  });
});
