import type { Budget } from "../../budget.ts";
import { findOlder } from "../versions.ts";
import type { ObservedHistory } from "../observed-history.ts";
import type { Violation } from "../violation.ts";
import { countLeading } from "../../../base/index.ts";

/**
 * Checks monotonic writes (Terry et al., PDIS 1994): all processes must see one process's writes in the order in which
 * it issued them.
 *
 * Suppose that a process writes x = 1 and then y = 2. A process that has read y = 2 must not later read a value of x
 * from before x = 1 (see `findOlder`). If the second write is x = 2 instead, a process that has read x = 2 must not
 * later read x = 1.
 */
export function findMonotonicWritesViolation(
  history: ObservedHistory,
  budget: Budget,
): Violation | undefined {
  const { layout, reads } = history;
  for (const operations of layout.byProcess) {
    const observations = new Observations(history);
    for (const read of operations) {
      if (reads[read]! < 0) continue;
      for (const observation of observations.all) {
        const { process, write } = observation;
        const before = layout.rankWithin(process, layout.key[read]!, layout.position[write]!);
        const missing = findOlder(history, read, process, before);
        if (missing !== undefined) return toViolation(read, missing, observation);
        const earlier = findEarlier(history, read, observation);
        if (earlier !== undefined) return toOverwritten(read, earlier, observation);
      }
      observations.add(read);
      if (!budget.spend(1 + observations.size)) return undefined;
    }
  }
  return undefined;
}

/**
 * Detects a reader that sees one process's writes to a key in reverse order. For example, a process writes x = 1 and
 * then x = 2, but the reader reads 2 and then 1.
 *
 * `write` is a write that the reader has already observed (x = 2), and `read` is the reader's current read. Returns the
 * older write that `read` observed instead (x = 1), or undefined if there is none.
 */
function findEarlier(
  history: ObservedHistory,
  read: number,
  { process, write }: Observation,
): number | undefined {
  const { layout, versions, reads } = history;
  if (layout.key[read] !== layout.key[write] || versions.contains(reads[read]!, write)) return undefined;
  const span = versions.spansOf(reads[read]!).find((one) => one.process === process);
  if (span === undefined || span.oldest > layout.rank[write]!) return undefined;
  return layout.writesOf(process, layout.key[read]!)[span.oldest];
}

function toOverwritten(read: number, earlier: number, { write, read: observer }: Observation): Violation {
  return {
    pattern: "monotonic-writes",
    operations: [earlier, write, observer, read],
    arrows: [],
    explain: (name) =>
      `${name(earlier)} and then ${name(write)} were issued by the same process. The later write is visible to ${name(observer)}, but a subsequent read, ${name(read)}, returns the earlier write without it.`,
  };
}

function toViolation(read: number, missing: number, { write, read: observer }: Observation): Violation {
  return {
    pattern: "monotonic-writes",
    operations: [missing, write, observer, read],
    arrows: [],
    explain: (name) =>
      `${name(missing)} and then ${name(write)} were issued by the same process. The later write is visible to ${name(observer)}, but a subsequent read, ${name(read)}, returns a value older than the earlier write.`,
  };
}

/**
 * Checks writes follow reads (Terry et al., PDIS 1994). Suppose that process P reads the result of write w0 and then
 * issues write w2, possibly to a different key. Once any process has read w2, these rules apply to its later reads:
 *
 * - It must not read a value of w0's key that is older than w0 (see `findOlder`).
 * - If w0 and w2 are to the same key, it must not read the value that P read, because w2 replaced that value.
 */
export function findWritesFollowReadsViolation(
  history: ObservedHistory,
  budget: Budget,
): Violation | undefined {
  const past = new PastReads(history);
  for (const operations of history.layout.byProcess) {
    const observations = new Observations(history);
    const ofKey = new Map<number, Observations>();
    for (const read of operations) {
      if (history.reads[read]! < 0) continue;
      const key = history.layout.key[read]!;
      const toKey = ofKey.get(key) ?? new Observations(history);
      ofKey.set(key, toKey);
      for (const observation of observations.all) {
        const violation = findMissing(history, read, observation, past, budget);
        if (violation !== undefined) return violation;
      }
      for (const observation of toKey.all) {
        const violation = findOverwritten(history, read, observation, past);
        if (violation !== undefined) return violation;
      }
      observations.add(read);
      toKey.add(read);
      if (!budget.spend(1 + observations.size)) return undefined;
    }
  }
  return undefined;
}

/** An index of what each process has read from each key, up to any point in its process order. */
class PastReads {
  readonly #history: ObservedHistory;
  readonly #reads = new Map<number, ReadOfKey[]>();
  readonly #first = new Map<number, number>();

  constructor(history: ObservedHistory) {
    const { layout, versions, reads } = history;
    this.#history = history;
    for (const read of layout.byProcess.flat()) {
      const version = reads[read]!;
      if (version < 0) continue;
      const name = this.#indexOf(layout.process[read]!, layout.key[read]!);
      const list = this.#reads.get(name) ?? [];
      this.#reads.set(name, list);
      const newest = new Map(list.at(-1)?.newest);
      for (const span of versions.spansOf(version)) {
        if (span.newest > (newest.get(span.process)?.rank ?? -1))
          newest.set(span.process, { rank: span.newest, read });
      }
      list.push({ position: layout.position[read]!, newest });
      const firstName = version * layout.processes + layout.process[read]!;
      if (!this.#first.has(firstName)) this.#first.set(firstName, read);
    }
  }

  /**
   * Returns what `process` had seen of `key` at a given point: for each writing process, the latest write that it had
   * read.
   *
   * @param position - The point, as an index into the operations of `process`. A read at that index counts, so that the
   *   read half of a cas is treated as preceding its write half.
   */
  newestBy(process: number, key: number, position: number): ReadOfKey["newest"] | undefined {
    const list = this.#reads.get(this.#indexOf(process, key)) ?? [];
    const count = countLeading(list.length, (index) => list[index]!.position <= position);
    return list[count - 1]?.newest;
  }

  /** Returns the process's first read of the version. */
  firstOf(version: number, process: number): number | undefined {
    return this.#first.get(version * this.#history.layout.processes + process);
  }

  #indexOf(process: number, key: number): number {
    return process * this.#history.layout.keys + key;
  }
}

interface ReadOfKey {
  readonly position: number;
  /**
   * For each writing process, the latest of its writes observed so far and the read that observed it. `rank` is the
   * write's position among that process's writes to the key.
   */
  readonly newest: ReadonlyMap<number, { readonly rank: number; readonly read: number }>;
}

function findMissing(
  history: ObservedHistory,
  read: number,
  { process, write, read: observer }: Observation,
  past: PastReads,
  budget: Budget,
): Violation | undefined {
  const { layout } = history;
  const newest = past.newestBy(process, layout.key[read]!, layout.position[write]!);
  if (newest === undefined) return undefined;
  budget.spend(newest.size);
  for (const [author, { rank, read: earlierRead }] of newest) {
    const missing = findOlder(history, read, author, rank);
    if (missing === undefined) continue;
    return {
      pattern: "writes-follow-reads",
      operations: [missing, earlierRead, write, observer, read],
      arrows: [],
      explain: (name) =>
        `After ${name(earlierRead)}, the same process issued ${name(write)}. That write is visible to ${name(observer)}, but a subsequent read, ${name(read)}, returns a value older than ${name(missing)}.`,
    };
  }
  return undefined;
}

function findOverwritten(
  { layout, reads }: ObservedHistory,
  read: number,
  { process, write, read: observer }: Observation,
  past: PastReads,
): Violation | undefined {
  const first = past.firstOf(reads[read]!, process);
  if (first === undefined || layout.position[first]! > layout.position[write]!) return undefined;
  return {
    pattern: "writes-follow-reads",
    operations: [first, write, observer, read],
    arrows: [],
    explain: (name) =>
      first === write
        ? `${name(write)} overwrote a value. That write is visible to ${name(observer)}, but a subsequent read, ${name(read)}, returns the overwritten value.`
        : `After ${name(first)}, the same process issued ${name(write)}. That write is visible to ${name(observer)}, but a subsequent read, ${name(read)}, returns a value that was overwritten.`,
  };
}

/**
 * What one reader has observed from the writer `process`. `write` is the writer's latest write that the reader has
 * seen, and `read` is the reader's first read that saw it.
 */
interface Observation {
  readonly process: number;
  readonly write: number;
  readonly read: number;
}

/** Tracks the latest write, in process order, that one process has observed from each process. */
class Observations {
  readonly #history: ObservedHistory;
  readonly #byProcess = new Map<number, Observation>();

  constructor(history: ObservedHistory) {
    this.#history = history;
  }

  get all(): Iterable<Observation> {
    return this.#byProcess.values();
  }

  get size(): number {
    return this.#byProcess.size;
  }

  /** Records the writes that a read observed. */
  add(read: number): void {
    const { layout, versions, reads } = this.#history;
    for (const { process, newest } of versions.spansOf(reads[read]!)) {
      const write = layout.writesOf(process, layout.key[read]!)[newest]!;
      const known = this.#byProcess.get(process);
      if (known === undefined || layout.position[known.write]! < layout.position[write]!)
        this.#byProcess.set(process, { process, write, read });
    }
  }
}
