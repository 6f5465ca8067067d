import { toKeyString, microOperationsOf, type Operation } from "../../history/index.ts";

/**
 * Returns the keys that an operation or its transaction steps access. The key of a single unnamed object is undefined.
 */
export function objectsOf({ key, input }: Operation): readonly (string | undefined)[] {
  return key === undefined
    ? (microOperationsOf(input)?.map(([, name]) => toKeyString(name)) ?? [key])
    : [key];
}

/** Returns the keys that at least two of the operations access. */
export function sharedObjects(operations: readonly Operation[]): ReadonlySet<string | undefined> {
  const seen = new Set<string | undefined>();
  const shared = new Set<string | undefined>();
  for (const operation of operations) {
    const keys = new Set(objectsOf(operation));
    for (const key of keys) if (seen.has(key)) shared.add(key);
    for (const key of keys) seen.add(key);
  }
  return shared;
}
