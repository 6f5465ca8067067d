import { isRecord } from "../../../base/index.ts";

/** Link format migrations. `migrations[v]` converts version v to version v + 1. */
export const migrations: readonly ((json: JsonObject) => JsonObject)[] = [treeFromList, renamePosition];

export type JsonObject = Readonly<Record<string, unknown>>;

/**
 * Migrates a link from format version 0. That version stored edits as a flat list instead of a tree of branches. It
 * stored the playback position as a time only, with no event index.
 */
function treeFromList(json: JsonObject): JsonObject {
  const { run, timeUs } = json;
  const { changes, ...rest } = asObject(run);
  const hasChanges = Array.isArray(changes) && changes.length > 0;
  return {
    link: 1,
    run: {
      ...rest,
      branches: hasChanges ? [{ name: "changed", parent: 0, changes }] : [],
      shown: hasChanges ? 1 : 0,
    },
    place: { timeUs },
  };
}

/** Migrates version 1, in which `position` was named `place` and `view.course` was named `view.path`. */
function renamePosition(json: JsonObject): JsonObject {
  return { ...migratePageState(json), link: 2 };
}

/**
 * Applies the version 2 renames (`place` to `position`, `view.path` to `view.course`). The input is a link payload or
 * the unversioned `page` field of a run file.
 */
export function migratePageState(json: JsonObject): JsonObject {
  const { place, ...rest } = json;
  if (!isRecord(place)) return json;
  const { path, ...view } = asObject(place["view"]);
  return { ...rest, position: { ...place, view: path === undefined ? view : { ...view, course: path } } };
}

function asObject(value: unknown): JsonObject {
  return typeof value === "object" && value !== null ? (value as JsonObject) : {};
}
