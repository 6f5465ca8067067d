import type { Value } from "../../history/index.ts";
import type { ElementOutcome } from "./describe-elements.ts";
import { elementsOf, type SetHistory } from "./set-history.ts";

/**
 * Per-element read statistics, in arrays indexed like `SetHistory.adds`. Each value is an index into
 * `layout.operations`, or -1 for none.
 */
export class ElementColumns {
  /** Among the reads that contained the element, the read that completed first. */
  readonly firstRead: Int32Array;
  /**
   * The most recently invoked read among those that contained the element (`lastRead`) and among those that lacked it
   * (`lastMissing`).
   */
  readonly lastRead: Int32Array;
  readonly lastMissing: Int32Array;
  /** The read in which the element reappeared. */
  readonly reappeared: Int32Array;
  /** Maps an element's index to a read whose result contained that element more than once. */
  readonly duplicated = new Map<number, number>();
  readonly #history: SetHistory;

  constructor(history: SetHistory) {
    const count = history.adds.length;
    this.#history = history;
    this.firstRead = new Int32Array(count).fill(-1);
    this.lastRead = new Int32Array(count).fill(-1);
    this.lastMissing = new Int32Array(count).fill(-1);
    this.reappeared = new Int32Array(count).fill(-1);
    const byKey: number[][] = Array.from({ length: history.layout.keys }, () => []);
    history.reads.forEach((set, read) => {
      if (set !== undefined) byKey[history.layout.key[read]!]!.push(read);
    });
    for (const [key, reads] of byKey.entries()) {
      this.#findPresent(key, reads);
      this.#findMissing(key, reads);
    }
  }

  /** Scans the reads of a key in invocation order and records the elements that they contain. */
  #findPresent(key: number, reads: readonly number[]): void {
    const { startOf, buffer, layout, reads: sets } = this.#history;
    const { operations } = layout;
    const start = startOf[key]!;
    const last = new Int32Array(startOf[key + 1]! - start).fill(-1);
    for (const [readIndex, read] of reads.entries()) {
      const count = sets[read]!.copyTo(buffer);
      for (let index = 0; index < count; index++) {
        const element = buffer[index]!;
        const elementIndex = start + element;
        const first = this.firstRead[elementIndex]!;
        const isGap = first >= 0 && last[element]! < readIndex - 1 && this.reappeared[elementIndex]! < 0;
        if (isGap && operations[reads[readIndex - 1]!]!.invokeEntry > operations[first]!.completeEntry)
          this.reappeared[elementIndex] = read;
        if (first < 0 || operations[read]!.completeEntry < operations[first]!.completeEntry)
          this.firstRead[elementIndex] = read;
        last[element] = readIndex;
        this.lastRead[elementIndex] = read;
      }
      if (count < elementsOf(operations[read]!).length) this.#findDuplicates(read, start);
    }
  }

  #findDuplicates(read: number, start: number): void {
    const { layout, numberOf } = this.#history;
    const seen = new Set<number>();
    for (const value of elementsOf(layout.operations[read]!)) {
      const element = numberOf(read, value);
      if (seen.has(element)) this.duplicated.set(start + element, read);
      seen.add(element);
    }
  }

  /**
   * Records, for each element of the set `key`, the last read that lacked it. Scans the reads from last to first and
   * stops tracking an element as soon as a read lacks it.
   */
  #findMissing(key: number, reads: readonly number[]): void {
    const { startOf, reads: sets } = this.#history;
    const start = startOf[key]!;
    let remaining = Int32Array.from({ length: startOf[key + 1]! - start }, (_, element) => element);
    for (let readIndex = reads.length - 1; readIndex >= 0 && remaining.length > 0; readIndex--) {
      const read = reads[readIndex]!;
      const set = sets[read]!;
      if (set.size === startOf[key + 1]! - start) continue;
      remaining = remaining.filter((element) => {
        const isPresent = set.has(element);
        if (!isPresent) this.lastMissing[start + element] = read;
        return isPresent;
      });
    }
  }

  outcomeOf(elementIndex: number): ElementOutcome {
    if (this.#history.adds[elementIndex]! < 0) return "unexpected";
    const missing = this.#invokeEntryOf(this.lastMissing[elementIndex]!);
    const present = this.#invokeEntryOf(this.lastRead[elementIndex]!);
    if (present > missing) return "stable";
    return this.#knownEntry(elementIndex) < missing ? "lost" : "never-read";
  }

  isStale(elementIndex: number, outcome: ElementOutcome): boolean {
    return (
      outcome === "stable" &&
      this.#invokeEntryOf(this.lastMissing[elementIndex]!) > this.#knownEntry(elementIndex)
    );
  }

  /**
   * Returns how long an element took to settle, in microseconds. The interval starts when the element's add was
   * acknowledged or a read returned it, whichever came first. It ends at the invocation of:
   *
   * - The last read that lacked the element, if the outcome is `stable`.
   * - The last read that contained the element, if the outcome is `lost`.
   *
   * Returns undefined for other outcomes or if the history has no timestamps.
   */
  latencyOf(elementIndex: number, outcome: ElementOutcome): number | undefined {
    if (outcome !== "stable" && outcome !== "lost") return undefined;
    const { operations } = this.#history.layout;
    const knownUs = this.#knownUs(elementIndex);
    const last = (outcome === "stable" ? this.lastMissing : this.lastRead)[elementIndex]!;
    const lastUs = last < 0 ? knownUs : operations[last]!.invokeUs;
    return knownUs === undefined || lastUs === undefined ? undefined : Math.max(0, lastUs - knownUs);
  }

  /** Looks up an element's value in the result of its first read. */
  valueOf(elementIndex: number, values: readonly Value[]): Value {
    const { startOf, numberOf, layout } = this.#history;
    const read = this.firstRead[elementIndex]!;
    return values.find((value) => startOf[layout.key[read]!]! + numberOf(read, value) === elementIndex)!;
  }

  #invokeEntryOf(operation: number): number {
    return operation < 0 ? -1 : this.#history.layout.operations[operation]!.invokeEntry;
  }

  /**
   * Returns the index of the history entry that first proves that the element is present: the completion of a
   * successful add or of a read that contains the element. Returns Infinity if there is no such entry.
   */
  #knownEntry(elementIndex: number): number {
    const { layout, adds, nextDuplicate } = this.#history;
    const first = layout.operations[this.firstRead[elementIndex]!];
    let known = first?.completeEntry ?? Infinity;
    for (let add = adds[elementIndex]!; add >= 0; add = nextDuplicate[add]!) {
      const { type, completeEntry } = layout.operations[add]!;
      if (type === "ok") known = Math.min(known, completeEntry);
    }
    return known;
  }

  #knownUs(elementIndex: number): number | undefined {
    const { layout, adds, nextDuplicate } = this.#history;
    let knownUs = layout.operations[this.firstRead[elementIndex]!]?.completeUs;
    for (let add = adds[elementIndex]!; add >= 0; add = nextDuplicate[add]!) {
      const { type, completeUs } = layout.operations[add]!;
      if (type === "ok" && completeUs !== undefined) knownUs = Math.min(knownUs ?? Infinity, completeUs);
    }
    return knownUs;
  }
}
