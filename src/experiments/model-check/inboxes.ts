import { PairTable } from "./pair-table.ts";

/** Interns inboxes: unordered multisets of the messages in flight to one node. The empty inbox has ID 0. */
export class Inboxes {
  /** The sorted message IDs of each inbox. */
  readonly lists: (readonly number[])[] = [[]];
  readonly #numbers = new Map([["", 0]]);
  readonly #withOne = new PairTable();
  readonly #withoutOne = new PairTable();

  numberOf(messages: readonly number[]): number {
    const sorted = messages.toSorted((a, b) => a - b);
    const key = sorted.join();
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    this.#numbers.set(key, this.lists.length);
    return this.lists.push(sorted) - 1;
  }

  withOne(inbox: number, message: number): number {
    const known = this.#withOne.get(inbox, message);
    if (known >= 0) return known;
    const next = this.numberOf([...this.lists[inbox]!, message]);
    this.#withOne.add(inbox, message, next);
    return next;
  }

  withoutOne(inbox: number, message: number): number {
    const known = this.#withoutOne.get(inbox, message);
    if (known >= 0) return known;
    const list = this.lists[inbox]!;
    const next = this.numberOf(list.toSpliced(list.indexOf(message), 1));
    this.#withoutOne.add(inbox, message, next);
    return next;
  }
}
