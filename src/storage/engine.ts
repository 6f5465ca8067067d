/**
 * A storage engine, which turns reads and writes of keys into I/O. It models only where records are and what it costs
 * to reach them. The values stay in the program's state.
 *
 * `S` is the engine's state and `R` the result of a background job. Both are plain data.
 */
export interface Engine<S = unknown, R = unknown> {
  /** The size of one random read, in bytes. */
  readonly pageBytes: number;
  readonly preloadedPages: number;
  create(): S;
  /** Looks up a key by its position in the `KeySpace`. `isScan` is set if it is part of a range of adjacent keys. */
  read(state: S, position: number, pages: Pages, isScan: boolean): void;
  /** Stores a record. Returns true if a background job may now be due. */
  write(state: S, position: number, pages: Pages): boolean;
  /** Returns the reason why the engine accepts no writes until a job ends, if any. */
  whyStalled?(state: S): string | undefined;
  /** Returns the next job of one of the `THREADS`, if it has any work. */
  plan(state: S, thread: number, pages: Pages): Job<R> | undefined;
  finish(state: S, result: R): void;
  /** Returns the size of the log that a restart has to replay, in bytes. */
  logBytes?(state: S): number;
  /** Returns the disk space that the engine uses, in bytes. */
  storedBytes(state: S): number;
  /** Returns the engine's counters and gauges. */
  measure(state: S): EngineMeasures;
}

/** The number of background jobs that an engine can run concurrently. */
export const THREADS = 2;

/** Background work, such as a compaction. A crash discards it. */
export interface Job<R = unknown> {
  readonly readBytes: number;
  readonly writeBytes: number;
  /** The free space that the job needs until it ends, in bytes. */
  readonly spaceBytes: number;
  /** Set if each page is a separate operation. By default, the I/O is sequential. */
  readonly isRandom?: true;
  /** The time to wait before the job starts, in microseconds. */
  readonly delayUs?: number;
  readonly result: R;
}

/** An engine's access to the disk, through the page cache. */
export interface Pages {
  /**
   * Reads a page unless it is cached.
   *
   * @param origin - A `new` page is created in memory, and a `held` one has just been read. The others say how likely
   *   the page is to be cached when it is first used: always (`hot`), like any page of the preloaded data (`preloaded`), or never (`written`).
   */
  access(id: number, origin: PageOrigin, isWrite?: boolean): void;
  /** Marks all changed pages as clean, and returns their number. */
  takeDirty(): number;
  readonly dirtyCount: number;
}

export type PageOrigin = "new" | "held" | "hot" | "preloaded" | "written";

/** Sizes are in bytes. A measure that an engine omits is 0. */
export interface EngineMeasures {
  readonly live: number;
  /** Bytes that the engine has written as part of the log. */
  readonly logged?: number;
  /** Bytes in memtables. */
  readonly unflushed?: number;
  readonly compactions?: number;
  /** Bytes by which the levels are larger than they are while compaction keeps up. */
  readonly debt?: number;
  /** Bytes of old versions that a merge of the whole data set will have to remove. */
  readonly outdated?: number;
  /** Bloom filter probes for keys that are not in the file, and those of them that passed. */
  readonly absentProbes?: number;
  readonly falsePositives?: number;
  /** The number of records that the leaves of the table can hold, times the size of a record. */
  readonly leafCapacity?: number;
}
