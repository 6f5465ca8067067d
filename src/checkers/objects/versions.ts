import type { ObservedHistory } from "./observed-history.ts";

/** The position of a write: its process and the number of earlier writes by that process to the same key. */
export interface WritePosition {
  readonly process: number;
  readonly rank: number;
}

/**
 * The first and last of one process's writes that are part of a value. A process's writes to a key are numbered from 0.
 * For example, if a value built by appends includes that process's writes 1, 2 and 5, then `oldest` is 1 and `newest`
 * is 5.
 */
export interface Span {
  readonly process: number;
  readonly oldest: number;
  readonly newest: number;
}

/** Means "no such write". It is larger than any real write index, so it works like infinity in comparisons. */
const NONE = 0x7fffffff;

/**
 * Assigns an ID to each value that reads observed and records which writes produced the value. Such a value is called a
 * version.
 *
 * For example, after put "a" and append "b", "ab" is a version:
 * - Its parent is the version "a", which is one write shorter.
 * - Its base is put "a", the write that it starts with. A version that starts with the key's initial value has no base.
 *
 * For a plain register, a version is just one write or the initial value.
 *
 * Several methods identify a write by its process and its rank. A process's first write to a key has rank 0, its second
 * has rank 1, and so on.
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
   * Returns the put that a value starts with. For example, if put "a" and append "b" produced "ab", the result is put
   * "a". Returns -1 if the value starts with the key's initial value instead.
   *
   * @param version - The value's ID.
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

  /**
   * Returns whether `write` is one of the writes that produced the value with ID `version`. For example, "ab" may have
   * been produced by put "a" and append "b".
   */
  contains(version: number, write: number): boolean {
    const { process, rank } = this.#positionOf(write);
    return this.newestMissing(version, process, rank) < rank;
  }

  /**
   * Finds the last write that `process` contributed to the value with ID `version`, or returns -1 if it contributed
   * none. A process's writes to a key are numbered from 0, and the result is that number. For example, if the value
   * includes the process's writes 0 and 2, the result is 2.
   */
  newest(version: number, process: number): number {
    const rows = this.#rows[version];
    if (rows !== undefined) return rows.get(process)?.newest ?? -1;
    return this.#isBy(version, process) ? this.#rankOf(version) : -1;
  }

  /**
   * Returns the number of the first write by `process` that is provably newer than the value with ID `version`. A
   * process's writes to a key are numbered from 0. For example:
   *
   * - The value is the key's initial value: the result is 0.
   * - The value came from write 2 of `process`: the result is 3.
   * - The value came from write 2 (a put) and write 3 (an append) of `process`: the result is 4.
   * - The value came from another process's put: the result is `NONE`, because the order is unknown.
   */
  firstStaleRank(version: number, process: number): number {
    const fromInitial = this.#bases[version]! < 0;
    const rows = this.#rows[version];
    if (rows !== undefined) return rows.get(process)?.firstGap ?? (fromInitial ? 0 : NONE);
    if (fromInitial) return 0;
    return this.#isBy(version, process) ? this.#rankOf(version) + 1 : NONE;
  }

  /**
   * Returns the latest write by `process`, up to and including index `limit`, that is not part of a value. Returns -1
   * if there is none. A process's writes to a key are numbered from 0. For example, if the value was built from writes
   * 0, 2 and 3, and `limit` is 3, the result is 1.
   *
   * @param version - The value's ID.
   */
  newestMissing(version: number, process: number, limit: number): number {
    const newest = this.newest(version, process);
    if (limit > newest) return limit;
    if (limit < 0) return -1;
    const runFrom = this.#rows[version]?.get(process)?.runFrom ?? newest;
    return limit >= runFrom ? runFrom - 1 : this.#findMissing(version, process, limit);
  }

  /**
   * Returns the number of the first write by `process` that is missing from the value with ID `version`. A process's
   * writes to a key are numbered from 0, and the search starts at the number `rank`. For example, if the value includes
   * writes 0, 1 and 3, and `rank` is 0, the result is 2.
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
 * Summarizes which of one process's writes are part of a value that was built by appends, so that most queries need not
 * scan the value. The process's writes to the key are numbered from 0. For example, if the value includes writes 0, 3
 * and 4, then `oldest` is 0 and `newest` is 4.
 */
interface Row {
  readonly oldest: number;
  readonly newest: number;
  /**
   * The lowest index such that all of one process's writes from that index through `newest` are part of the value. For
   * example, it is 3 if the value includes that process's writes 0, 3 and 4.
   */
  readonly runFrom: number;
  /**
   * The number of the first of the process's writes that the value lacks. Writes that may have been overwritten by the
   * put that starts the value do not count. For example, if the value includes the process's writes 2, 3 and 5:
   * - If the value starts with a put, this is 4.
   * - If the value starts with the key's initial value, nothing was overwritten, so this is 0.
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
 * Updates the summary of which of a process's writes a value includes, after the process appends its write number
 * `rank`. Returns a new summary.
 *
 * This is a shortcut for the usual case, in which `rank` is higher than every write number already included. For other
 * cases, use `toRow`.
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
 * Tests whether a read is provably stale because it missed a write by `process`. All four session guarantees use this
 * test. Without a common clock, staleness is provable in only these cases:
 *
 * - `process` wrote the key, but the read returned the initial value.
 * - `process` wrote 1 and then 2, but the read returned 1.
 * - `process` issued put "a", append "b" and append "c", but the read returned "ac".
 *
 * If `process` only read 1 and then wrote 2, this test accepts a read of 1, because PRAM lets other processes see the 2
 * first. The checkers for read your writes and writes follow reads have their own tests for that pattern.
 *
 * @param reader - The read operation.
 * @param limit - The last write to consider, as an index into the writes that `process` made to the key.
 * @returns The latest write that the stale read lacks, or undefined if the read is not provably stale.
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
