/** Link format migrations. `migrations[v]` converts version v to version v + 1. */
export const migrations: readonly ((json: JsonObject) => JsonObject)[] = [treeFromList];

export type JsonObject = Readonly<Record<string, unknown>>;

/** Migrates version 0, which had a linear list of changes instead of branches, and a time without an event. */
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

function asObject(value: unknown): JsonObject {
  return typeof value === "object" && value !== null ? (value as JsonObject) : {};
}
