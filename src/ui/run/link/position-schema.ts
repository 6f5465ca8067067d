import * as z from "zod";
import { INSPECTOR_TABS, LESSON_STEPS, WORKSPACE_TABS } from "../state/view-store.ts";
import { DEFAULT_SAVED_VIEW } from "./link-state.ts";

// JSON schema of a position in a run. A run can be opened without any of these fields, so each one is optional or has a
// default.

const name = z.string().max(1_000);
const names = z.array(name).max(1_000);
const count = z.int().nonnegative();
const time = z.number().nonnegative();
const event = z.int().min(-1);

const selection = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("none") }),
  z.object({ kind: z.literal("node"), node: count }),
  z.object({ kind: z.literal("group"), name }),
  z.object({ kind: z.literal("link"), from: count, to: count }),
  z.object({ kind: z.literal("event"), event: count }),
  z.object({ kind: z.literal("operation"), index: count }),
]);

const view = z.object({
  tab: name.default(DEFAULT_SAVED_VIEW.tab),
  workspace: z.enum(WORKSPACE_TABS).optional(),
  inspector: z.enum(INSPECTOR_TABS).optional(),
  editor: z.enum(["diagram", "yaml"]).optional(),
  isFollowing: z.boolean().default(DEFAULT_SAVED_VIEW.isFollowing),
  fromUs: z.number().default(DEFAULT_SAVED_VIEW.fromUs),
  spanUs: time.default(DEFAULT_SAVED_VIEW.spanUs),
  models: name.optional(),
  // Up to version 0.6, this field selected what is now the Edit tab.
  isBuilding: z.boolean().optional(),
  report: name.optional(),
  step: z.enum(LESSON_STEPS).optional(),
  course: name.optional(),
  hide: name.optional(),
  group: name.optional(),
});

const filter = z.object({
  hiddenTags: names.default([]),
  hiddenNodes: names.default([]),
  thinNodes: names.default([]),
  search: name.default(""),
  timestamps: z.enum(["own", "none", "lamport", "vector"]).default("own"),
});

export const positionSchema = z.object({
  event: event.exactOptional(),
  timeUs: time.default(0),
  seenUs: time.exactOptional(),
  selection: selection.default({ kind: "none" }),
  view: view
    .prefault({})
    .transform(({ isBuilding, ...rest }) =>
      isBuilding === true ? { ...rest, workspace: "edit" as const } : rest,
    ),
  filter: filter.exactOptional(),
  marks: z
    .array(z.object({ event, timeUs: time, name }))
    .max(1_000)
    .exactOptional(),
  compared: count.exactOptional(),
  stateHash: name.exactOptional(),
});
