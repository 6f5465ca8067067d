import type { ObservedHistory } from "./observed-history.ts";

/** The position of a write: its process and the number of earlier writes by that process to the same key. */
export interface WritePosition {
  readonly process: number;
  readonly rank: number;
}

/**
 * The first and last of one process's writes in a version, as ranks (see `WritePosition`). The version may lack writes
 * between those two.
 */
export interface Span {
  readonly process: number;
  readonly oldest: number;
  readonly newest: number;
}

/** The result of `firstStaleRank` when no write by the process can prove that a version is stale. */
const NONE = 0x7fffffff;

/**
 * The values that reads observed, called versions. Each is represented as the list of writes that produced it. A
 * register's version is a single write. The version of an object that supports appends is a starting value followed by
 * appends. The starting value is either the initial value or an overwriting write, called the base.
 *
 * Versions form a tree in which each version is its parent plus one write. Queries identify a write by its process and
 * its rank, which is its zero-based position among that process's writes to the key.
 */
export class Versions {
  readonly #parents: number[] = [];
  readonly #writes: number[] = [];
  readonly #bases: number[] = [];
  readonly #rows: (Rows | undefined)[] = [];
  /** Version numbers, keyed by `packKey`. */
  readonly #numbers = new Map<number, number>();
  readonly #positionOf: (write: number) => WritePosition;

  constructor(positionOf: (write: number) => WritePosition) {
    this.#positionOf = positionOf;
  }

  get count(): number {
    return this.#parents.length;
  }

  /** Returns the initial version of a key. */
  initial(key: number): number {
    return this.#intern(-1 - key, -1, -1, -1);
  }

  /** Returns the version that an overwriting write produces. */
  base(write: number): number {
    return this.#intern(packKey(-1, write), -1, write, write);
  }

  /** Returns `version` extended by one write. */
  append(version: number, write: number): number {
    return this.#intern(packKey(version, write), version, write, this.#bases[version]!);
  }

  /** Returns `version` extended by one write if that version has been observed, or else -1. */
  seenAfter(version: number, write: number): number {
    return this.#numbers.get(packKey(version, write)) ?? -1;
  }

  parentOf(version: number): number {
    return this.#parents[version]!;
  }

  /** Returns a version's last write, or -1 for an initial value. */
  lastOf(version: number): number {
    return this.#writes[version]!;
  }

  /** Returns a version's base write, or -1 if it starts with the initial value. */
  baseOf(version: number): number {
    return this.#bases[version]!;
  }

  /** Returns a version's writes, oldest first. */
  writesOf(version: number): number[] {
    const writes: number[] = [];
    for (let at = version; at >= 0; at = this.#parents[at]!)
      if (this.#writes[at]! >= 0) writes.push(this.#writes[at]!);
    return writes.reverse();
  }

  /** Returns whether a version contains the write. */
  contains(version: number, write: number): boolean {
    const { process, rank } = this.#positionOf(write);
    return this.newestMissing(version, process, rank) < rank;
  }

  /** Returns the highest rank of the process's writes in the version, or -1 if there are none. */
  newest(version: number, process: number): number {
    const rows = this.#rows[version];
    if (rows !== undefined) return rows.get(process)?.newest ?? -1;
    return this.#isBy(version, process) ? this.#rankOf(version) : -1;
  }

  /**
   * Returns the rank of the process's first write that proves the version is stale. A write proves this if the version
   * lacks it and one of these holds:
   *
   * - The version starts with the initial value.
   * - The version contains an earlier write by the same process.
   */
  firstStaleRank(version: number, process: number): number {
    const fromInitial = this.#bases[version]! < 0;
    const rows = this.#rows[version];
    if (rows !== undefined) return rows.get(process)?.firstGap ?? (fromInitial ? 0 : NONE);
    if (fromInitial) return 0;
    return this.#isBy(version, process) ? this.#rankOf(version) + 1 : NONE;
  }

  /**
   * Returns the rank of the process's last write, at or below `limit`, that is missing from the version. Returns -1 if
   * none is missing.
   */
  newestMissing(version: number, process: number, limit: number): number {
    const newest = this.newest(version, process);
    if (limit > newest) return limit;
    if (limit < 0) return -1;
    const runFrom = this.#rows[version]?.get(process)?.runFrom ?? newest;
    return limit >= runFrom ? runFrom - 1 : this.#findMissing(version, process, limit);
  }

  /** Returns the rank of the process's first write, at or above `rank`, that is missing from the version. */
  nextMissing(version: number, process: number, rank: number): number {
    const newest = this.newest(version, process);
    if (rank > newest) return rank;
    const runFrom = this.#rows[version]?.get(process)?.runFrom ?? newest;
    if (rank >= runFrom) return newest + 1;
    const presentRanks = new Set(this.#ranksOf(version, process));
    let missing = rank;
    while (presentRanks.has(missing)) missing++;
    return missing;
  }

  /** Returns the range of ranks for each process that has a write in the version. */
  spansOf(version: number): readonly Span[] {
    const rows = this.#rows[version];
    if (rows !== undefined)
      return Array.from(rows, ([process, { oldest, newest }]) => ({ process, oldest, newest }));
    if (this.#writes[version]! < 0) return [];
    const { process, rank } = this.#positionOf(this.#writes[version]!);
    return [{ process, oldest: rank, newest: rank }];
  }

  #intern(name: number, parent: number, write: number, base: number): number {
    const known = this.#numbers.get(name);
    if (known !== undefined) return known;
    const version = this.#parents.length;
    this.#numbers.set(name, version);
    this.#parents.push(parent);
    this.#writes.push(write);
    this.#bases.push(base);
    this.#rows.push(parent < 0 ? undefined : this.#extend(parent, write, base));
    return version;
  }

  #extend(parent: number, write: number, base: number): Rows {
    const { process, rank } = this.#positionOf(write);
    const rows: Rows = new Map(this.#rows[parent] ?? this.#firstRows(parent));
    const row = rows.get(process);
    if (row === undefined) rows.set(process, toRow([rank], base < 0));
    else if (rank > row.newest) rows.set(process, extendRow(row, rank));
    else rows.set(process, toRow([...this.#ranksOf(parent, process), rank], base < 0));
    return rows;
  }

  #firstRows(version: number): Rows {
    if (this.#writes[version]! < 0) return new Map();
    const { process, rank } = this.#positionOf(this.#writes[version]!);
    return new Map([[process, toRow([rank], false)]]);
  }

  #ranksOf(version: number, process: number): number[] {
    const positions = this.writesOf(version).map(this.#positionOf);
    return positions.filter((position) => position.process === process).map(({ rank }) => rank);
  }

  #findMissing(version: number, process: number, limit: number): number {
    const presentRanks = new Set(this.#ranksOf(version, process));
    let rank = limit;
    while (presentRanks.has(rank)) rank--;
    return rank;
  }

  #isBy(version: number, process: number): boolean {
    const write = this.#writes[version]!;
    return write >= 0 && this.#positionOf(write).process === process;
  }

  #rankOf(version: number): number {
    return this.#positionOf(this.#writes[version]!).rank;
  }
}

/** A summary of one process's writes in a multi-write version. */
interface Row {
  readonly oldest: number;
  readonly newest: number;
  /** The lowest rank such that the version contains every write from this rank through `newest`. */
  readonly runFrom: number;
  /** The rank of the process's first write whose absence proves that the version is stale (see `firstStaleRank`). */
  readonly firstGap: number;
}

type Rows = Map<number, Row>;

function toRow(ranks: readonly number[], fromInitial: boolean): Row {
  const presentRanks = new Set(ranks);
  const sorted = ranks.toSorted((a, b) => a - b);
  const oldest = sorted[0]!;
  const newest = sorted.at(-1)!;
  let runFrom = newest;
  while (presentRanks.has(runFrom - 1)) runFrom--;
  let firstGap = fromInitial ? 0 : oldest;
  while (presentRanks.has(firstGap)) firstGap++;
  return { oldest, newest, runFrom, firstGap };
}

/** Extends a row with a rank above `newest`, which is the common case. */
function extendRow({ oldest, newest, runFrom, firstGap }: Row, rank: number): Row {
  return {
    oldest,
    newest: rank,
    runFrom: rank === newest + 1 ? runFrom : rank,
    firstGap: firstGap === rank ? rank + 1 : firstGap,
  };
}

/** The maximum number of operations in a history. */
const MAX_WRITES = 1 << 26;

/** Packs a version (or -1 for none) and the write that extends it into one number. */
function packKey(version: number, write: number): number {
  return (version + 1) * MAX_WRITES + write;
}

/**
 * Returns the newest write by `process` that is definitely newer than the value `reader` observed, or undefined if
 * there is none. Only the process's writes to the key up to the zero-based position `limit` are considered. All four
 * session guarantees are defined in terms of this relation.
 *
 * A value is definitely older than a write w to its key if it is the initial value, or if w's process wrote it before
 * w. Without a common clock, no other ordering holds for all observers.
 *
 * For example, suppose that a process reads v and then writes w. Then v is older than w only for that process (read
 * your writes) and under writes follow reads. PRAM lets other processes observe w before v.
 *
 * A value built by appends is older than w if both of these hold:
 *
 * - It lacks w, or lacks an earlier write to the key by w's process.
 * - It starts with the initial value, or contains a write that the process made before the missing write.
 */
export function findOlder(
  { layout, versions, reads }: ObservedHistory,
  reader: number,
  process: number,
  limit: number,
): number | undefined {
  const version = reads[reader]!;
  if (limit < 0 || versions.firstStaleRank(version, process) > limit) return undefined;
  return layout.writesOf(process, layout.key[reader]!)[versions.newestMissing(version, process, limit)];
}
