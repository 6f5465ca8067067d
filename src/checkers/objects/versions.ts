import type { ObservedHistory } from "./observed-history.ts";

/** The position of a write: its process and the number of earlier writes by that process to the same key. */
export interface WritePosition {
  readonly process: number;
  readonly rank: number;
}

/**
 * The first and last write that one process contributed to a value (a value built by appends has several writes).
 * `oldest` and `newest` are indexes into the list of that process's writes to the key. The value may lack writes
 * between those two.
 */
export interface Span {
  readonly process: number;
  readonly oldest: number;
  readonly newest: number;
}

/**
 * A write index higher than any real one. `firstStaleRank` returns it when none of the given process's writes is known
 * to be newer than the given value.
 */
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
  /**
   * Deduplicates versions. Maps the combination of a parent version and the write that extends it, packed into one
   * number, to the ID of the resulting version. Initial values use negative map keys.
   */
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

  /** Returns the ID of the value produced by a write that replaces the key's whole value (a put, not an append). */
  base(write: number): number {
    return this.#intern(packKey(-1, write), -1, write, write);
  }

  /** Returns `version` extended by one write. */
  append(version: number, write: number): number {
    return this.#intern(packKey(version, write), version, write, this.#bases[version]!);
  }

  /**
   * Returns the ID of the value that results from appending `write` to the value `version`. Unlike `append`, this never
   * creates an ID. It returns -1 if the resulting value was not encountered while analyzing the reads.
   */
  seenAfter(version: number, write: number): number {
    return this.#numbers.get(packKey(version, write)) ?? -1;
  }

  parentOf(version: number): number {
    return this.#parents[version]!;
  }

  /**
   * A value (version) is produced by a put or the initial value, followed by any appends. Returns the last of these
   * writes, or -1 if the value is just the initial value.
   */
  lastOf(version: number): number {
    return this.#writes[version]!;
  }

  /**
   * Returns the put that produced the value `version` before any appends were added to it. Returns -1 if the value
   * builds on the key's initial value instead.
   */
  baseOf(version: number): number {
    return this.#bases[version]!;
  }

  /** Returns the writes that produced the value `version`, oldest first: the put, if any, and then the appends. */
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

  /**
   * Returns the last write that `process` contributed to the value `version`, as an index into that process's writes to
   * the key. Returns -1 if it contributed none.
   */
  newest(version: number, process: number): number {
    const rows = this.#rows[version];
    if (rows !== undefined) return rows.get(process)?.newest ?? -1;
    return this.#isBy(version, process) ? this.#rankOf(version) : -1;
  }

  /**
   * Returns the first write by `process` that is definitely newer than the value `version`, as an index into that
   * process's writes to the key. A write is definitely newer if the value does not include it and one of these holds:
   *
   * - The value builds on the key's initial value.
   * - The value includes an earlier write by the same process.
   */
  firstStaleRank(version: number, process: number): number {
    const fromInitial = this.#bases[version]! < 0;
    const rows = this.#rows[version];
    if (rows !== undefined) return rows.get(process)?.firstGap ?? (fromInitial ? 0 : NONE);
    if (fromInitial) return 0;
    return this.#isBy(version, process) ? this.#rankOf(version) + 1 : NONE;
  }

  /**
   * Returns the last write by `process` that did not contribute to the value `version`, or -1 if there is none. Writes
   * are identified by their index among that process's writes to the key. Only indexes up to and including `limit` are
   * considered.
   */
  newestMissing(version: number, process: number, limit: number): number {
    const newest = this.newest(version, process);
    if (limit > newest) return limit;
    if (limit < 0) return -1;
    const runFrom = this.#rows[version]?.get(process)?.runFrom ?? newest;
    return limit >= runFrom ? runFrom - 1 : this.#findMissing(version, process, limit);
  }

  /**
   * Returns the first write by `process` that did not contribute to the value `version`. Writes are identified by their
   * index among that process's writes to the key. The search starts at index `rank`.
   */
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

  /** Returns, for each process that contributed writes to the value `version`, the first and last of those writes. */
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

/**
 * A summary of the writes that one process contributed to a value built by appends. Each field is an index into the
 * list of that process's writes to the key.
 */
interface Row {
  readonly oldest: number;
  readonly newest: number;
  /**
   * The start of the final run of consecutive writes that the value includes. For example, it is 3 if the value
   * includes the process's writes number 0, 3 and 4.
   */
  readonly runFrom: number;
  /**
   * The index of this process's first write that the value lacks, counting from `oldest` (or from 0 if the value builds
   * on the initial value). That write is definitely newer than the value.
   */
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

/**
 * Updates the summary of a process's writes in a value after one more append. Handles the common case in which the
 * append's index (`rank`) is higher than that of all the summarized writes.
 */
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

/**
 * Packs a value's ID (or -1 for none) and the index of a write applied to that value into one number, for use as a map
 * key.
 */
function packKey(version: number, write: number): number {
  return (version + 1) * MAX_WRITES + write;
}

/**
 * Returns the last write by `process` that is definitely newer than the value that `reader` read, or undefined if there
 * is none. All four session guarantees are defined in terms of this relation.
 *
 * A value is definitely older than a write w to its key if it is the initial value, or if w's process wrote it before
 * w. Without a common clock, no other ordering holds for all observers.
 *
 * For example, suppose that a process reads v and then writes w. This function does not treat v as older than w,
 * because PRAM lets other processes observe w before v. The checks for read your writes and writes follow reads handle
 * that case separately.
 *
 * With appends, a value is older than w if it skips a write m, which is w itself or an earlier write to the key by w's
 * process. The value skips m if it lacks m although one of these holds:
 *
 * - The value builds on the initial value.
 * - The value includes a write that the same process made before m.
 *
 * @param limit - The last write to consider, as an index into the list of the process's writes to the key.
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
