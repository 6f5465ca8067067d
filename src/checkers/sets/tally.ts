import type { SetHistory } from "./set-history.ts";

/** Selects which add a read observed among several adds of the same element. Returns -1 to ignore the element. */
export type ChooseAdd = (read: number, first: number) => number;

/**
 * The adds that a read observed, grouped by process. One instance is reused for successive reads. Loading a read takes
 * time linear in the size of its result.
 */
export class Tally {
  readonly #history: SetHistory;
  readonly #choose: ChooseAdd;
  /** The processes with at least one observed add. */
  readonly writers: number[] = [];
  /** For each process, the number of observed adds and the latest of them in process order. */
  readonly #counts: Int32Array;
  readonly #newest: Int32Array;
  #read = -1;

  constructor(history: SetHistory, choose: ChooseAdd = () => -1) {
    this.#history = history;
    this.#choose = choose;
    this.#counts = new Int32Array(history.layout.processes);
    this.#newest = new Int32Array(history.layout.processes);
  }

  /** Returns the latest observed add by a process in `writers`. */
  newestOf(process: number): number {
    return this.#newest[process]!;
  }

  loadRead(read: number): void {
    const { layout, reads, startOf, adds, nextDuplicate, hasDuplicates, buffer } = this.#history;
    const { process, position } = layout;
    const start = startOf[layout.key[read]!]!;
    for (const writer of this.writers) this.#counts[writer] = 0;
    this.writers.length = 0;
    this.#read = read;
    const count = reads[read]!.copyTo(buffer);
    for (let index = 0; index < count; index++) {
      let add = adds[start + buffer[index]!]!;
      if (add >= 0 && hasDuplicates && nextDuplicate[add]! >= 0) add = this.#choose(read, add);
      if (add < 0) continue;
      const writer = process[add]!;
      if (this.#counts[writer]!++ === 0) this.writers.push(writer);
      else if (position[this.#newest[writer]!]! > position[add]!) continue;
      this.#newest[writer] = add;
    }
  }

  /**
   * Returns an add that the loaded read lacks, among the process's first `limit` adds to the key. Returns -1 if the
   * read has them all.
   */
  findMissing(process: number, limit: number): number {
    const { layout, hasDuplicates } = this.#history;
    const count = this.#counts[process]!;
    const hasAll =
      !hasDuplicates && count === limit && (count === 0 || layout.rank[this.#newest[process]!]! < limit);
    return hasAll ? -1 : findMissingAdd(this.#history, this.#read, process, limit);
  }
}

/**
 * Returns the earliest add that the read lacks, among the process's first `limit` adds to the key. Returns -1 if the
 * read has them all. Does not require a `Tally`.
 */
export function findMissingAdd(
  { layout, reads, elementOf }: SetHistory,
  read: number,
  process: number,
  limit: number,
): number {
  const adds = layout.writesOf(process, layout.key[read]!);
  for (let rank = 0; rank < limit; rank++) if (!reads[read]!.has(elementOf[adds[rank]!]!)) return adds[rank]!;
  return -1;
}
