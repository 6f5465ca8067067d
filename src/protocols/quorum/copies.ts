import {
  toCanonicalJson,
  type Context,
  type NodeId,
  type Value,
  type WrittenValue,
} from "../../runtime/index.ts";
import { entryOf, includes, increment, merge as join, type VectorClock } from "../timestamps.ts";

/**
 * A replica's copy of one key. Copies are immutable, and are shared between messages, disks and replicas.
 *
 * With timestamps, a copy has one version and the later version wins.
 *
 * With version vectors, a copy can hold several concurrent versions (siblings). Each version has a unique ID called a
 * dot, such as (A, 3) for the third write of the key that node A coordinated. The version vector `seen` summarizes the
 * copy's history. For example, an entry of 3 for A means that each of A's first three writes is either in the copy or
 * superseded.
 *
 * For that summary to be correct, A must know all of its earlier writes when it creates a dot. A crash can lose some,
 * so a node takes a new ID after each restart (see `coordinatorId`).
 *
 * Dots are needed to recognize two writes through the same coordinator as concurrent. A plain version vector would
 * either lose one of them or accumulate false siblings. See Preguiça et al., Dotted Version Vectors, arXiv:1011.5808,
 * 2010. For the form with one shared vector that is used here, see Almeida et al., Scalable and Accurate Causality
 * Tracking for Eventually Consistent Stores, DAIS 2014.
 */
export interface Copy {
  /** The versions, ordered by `compareVersions`. Never empty, and has more than one only if siblings are retained. */
  readonly versions: readonly Version[];
  /** The version vector. Empty if versions are ordered by timestamp. */
  readonly seen: VectorClock;
}

/** One write of a key. */
export interface Version extends WrittenValue {
  /** The coordinator's Lamport or physical time at the write. */
  readonly time: number;
  /**
   * The ID of the node that coordinated the write. It orders two versions that have the same `time`. With version
   * vectors, it and `dot` together identify the version.
   */
  readonly coordinator: number;
  /**
   * The coordinator's write counter for this key: 1 for its first write of the key, 2 for its second, and so on. With
   * `coordinator`, it forms the version's unique ID. It is 0 if versions are ordered by timestamp instead of by version
   * vector.
   */
  readonly dot: number;
}

/** Orders versions by time, then coordinator, then dot. The greatest version wins. */
function compareVersions(a: Version, b: Version): number {
  return a.time - b.time || a.coordinator - b.coordinator || a.dot - b.dot;
}

export function newestOf(copy: Copy): Version {
  return copy.versions[copy.versions.length - 1]!;
}

/** Returns whether the copy is a tombstone with no concurrent live version. */
export function isDeleted({ versions }: Copy): boolean {
  return versions.every(({ value }) => value === null);
}

/** Returns whether `a` is at least as new as `b`, so that merging `b` into `a` would change nothing. */
export function subsumes(a: Copy, b: Copy): boolean {
  if (a.seen.length > 0) return includes(a.seen, b.seen);
  return compareVersions(newestOf(a), newestOf(b)) >= 0;
}

/** Merges two copies. If one subsumes the other, returns that same object. */
export function mergeCopies(a: Copy, b: Copy, keepSiblings: boolean): Copy {
  if (subsumes(a, b)) return a;
  if (subsumes(b, a)) return b;
  const versions = [
    ...a.versions.filter((version) => !isSuperseded(version, b)),
    ...b.versions.filter((version) => !isDotOf(version, a) && !isSuperseded(version, a)),
  ];
  versions.sort(compareVersions);
  return { versions: keepSiblings ? versions : versions.slice(-1), seen: join(a.seen, b.seen) };
}

/** Merges two copies, either of which may be missing. */
export function mergeWith(a: Copy | undefined, b: Copy | null | undefined, keepSiblings: boolean) {
  if (a === undefined) return b ?? undefined;
  return b === null || b === undefined ? a : mergeCopies(a, b, keepSiblings);
}

/** Creates a copy for a write that is ordered by timestamp. */
export function stampedCopy({ value, operationId }: WrittenValue, time: number, coordinator: NodeId): Copy {
  return { versions: [{ time, coordinator, dot: 0, value, operationId }], seen: [] };
}

/**
 * Applies a write to `held`, the versions of the key that the coordinator stores, and returns the resulting versions
 * and version vector. The write supersedes the versions that its client has seen (`context`) and is concurrent with the
 * rest.
 */
export function dottedCopy(
  held: Copy | undefined,
  context: VectorClock,
  write: Omit<Version, "dot">,
  keepSiblings: boolean,
): Copy {
  const { coordinator } = write;
  const seen = increment(held === undefined ? context : join(held.seen, context), coordinator);
  const version: Version = { ...write, dot: entryOf(seen, coordinator) };
  if (!keepSiblings || held === undefined) return { versions: [version], seen };
  const siblings = held.versions.filter((other) => other.dot > entryOf(context, other.coordinator));
  return { versions: [...siblings, version].sort(compareVersions), seen };
}

/** Returns whether the other copy has seen the version and no longer holds it. */
function isSuperseded(version: Version, other: Copy): boolean {
  return entryOf(other.seen, version.coordinator) >= version.dot && !isDotOf(version, other);
}

function isDotOf(version: Version, { versions }: Copy): boolean {
  return versions.some(({ coordinator, dot }) => coordinator === version.coordinator && dot === version.dot);
}

/** Returns the value for a client, or the sorted siblings if concurrent writes left different values. */
export function valueOf({ versions }: Copy): Value {
  if (versions.length === 1) return versions[0]!.value;
  const byText = new Map(versions.map(({ value }) => [toCanonicalJson(value), value]));
  if (byText.size === 1) return versions[0]!.value;
  return {
    siblings: Array.from(byText.keys())
      .sort()
      .map((text) => byText.get(text)!),
  };
}

/** Annotates a write that created siblings because its client had not seen all of the coordinator's versions. */
export function noteSiblings(key: string, { versions }: Copy, ctx: Context): void {
  if (versions.length === 1) return;
  ctx.annotate(
    "conflict",
    `${key}: a write creates a sibling, keeps ${formatValues(versions)}`,
    versions.length,
  );
}

/** Annotates the merge of two concurrent writes on this replica. */
export function noteConflict(
  held: Copy | undefined,
  arrived: Copy,
  key: string,
  merged: Copy,
  ctx: Context,
): void {
  if (held === undefined || merged === arrived) return;
  const lost = merged.versions.length === 1 ? ", the last write wins" : "";
  ctx.annotate(
    "conflict",
    `${key}: concurrent writes, keeps ${formatValues(merged.versions)}${lost}`,
    merged.versions.length,
  );
}

function formatValues(versions: Copy["versions"]): string {
  return versions.map(({ value }) => toCanonicalJson(value)).join(" and ");
}
