import { PersistentMap } from "../../base/index.ts";
import { toCanonicalJson, type Value } from "../../runtime/index.ts";

/** The committed versions of each key, oldest first. Versions that no read can reach are pruned. */
export type Versions = PersistentMap<string, readonly Version[]>;

export interface Version {
  readonly timestamp: number;
  readonly value: Value;
}

/** Returns a key's newest value with a timestamp of at most `upTo`, or null if there is none. */
export function committedValue(versions: Versions, key: string, upTo = Infinity): Value {
  const list = versions.get(key);
  if (list === undefined) return null;
  for (let at = list.length - 1; at >= 0; at--) if (list[at]!.timestamp <= upTo) return list[at]!.value;
  return null;
}

/** Returns the timestamp of a key's newest version, or 0 if there is none. */
export function newestTimestamp(versions: Versions, key: string): number {
  return versions.get(key)?.at(-1)?.timestamp ?? 0;
}

/** Adds a version and prunes those that no snapshot at or after `oldest` can see. */
export function addVersion(versions: Versions, key: string, version: Version, oldest: number): void {
  const list = [...(versions.get(key) ?? []), version];
  let firstVisible = 0;
  while (firstVisible + 1 < list.length && list[firstVisible + 1]!.timestamp <= oldest) firstVisible++;
  versions.set(key, firstVisible === 0 ? list : list.slice(firstVisible));
}

export function newestValues(versions: Versions): ReadonlyMap<string, Value> {
  return new Map(Array.from(versions, ([key, list]) => [key, list.at(-1)!.value] as const));
}

/** Describes the last three versions, newest first, such as `5 at 3, 4 at 2`. */
export function describeVersions(list: readonly Version[]): string {
  return list
    .slice(-3)
    .reverse()
    .map(({ timestamp, value }) => `${toCanonicalJson(value)} at ${timestamp}`)
    .join(", ");
}
