import { countLeading } from "../../../base/index.ts";
import type { Budget } from "../../budget.ts";
import { Observations, type Observation } from "../observations.ts";
import { findOlder } from "../older.ts";
import type { ObservedHistory } from "../observed-history.ts";
import type { Violation } from "../violation.ts";

/**
 * Checks writes follow reads (Terry et al., PDIS 1994). If a process reads w0 and then writes w2, to any keys, a
 * process that has read w2 must not later read a value older than w0 (see `findOlder`). If both writes are to the same
 * key, it must also not read the value that w2's process read and then overwrote.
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
   * Returns, for each writer, the newest write to the key that `process` had read by `position`. The position is
   * inclusive because a cas reads before it writes.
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
