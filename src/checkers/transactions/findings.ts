import { describeValue } from "../describe.ts";
import type { Operation, Value } from "../../history/index.ts";
import { Occurrence, type Finding } from "./inference.ts";

/**
 * Collects the anomalies found while inferring dependencies, such as aborted reads. Stores the first instance of each
 * anomaly, which is enough to violate a level, and counts the rest.
 */
export class Findings {
  readonly #found = new Map<string, Finding>();
  readonly #operations: readonly Operation[];

  constructor(operations: readonly Operation[]) {
    this.#operations = operations;
  }

  get all(): Finding[] {
    return [...this.#found.values()];
  }

  /**
   * Records a finding. `indexes` lists the operations involved, starting with the one that observed the anomaly. The
   * callback receives their display names and returns complete sentences. The endpoints in `relations` are positions in
   * `indexes`.
   */
  add(
    anomaly: string,
    violatedLevel: Finding["violatedLevel"],
    indexes: readonly number[],
    explain: (names: readonly string[]) => string,
    relations: readonly (readonly [from: number, to: number, kind: string])[] = [],
  ): void {
    const seenBy = this.#operations[indexes[0]!]!;
    const known = this.#found.get(anomaly);
    if (known !== undefined) {
      known.occurrence.add(seenBy);
      return;
    }
    const sorted = [...new Set(indexes)].sort((a, b) => a - b);
    const witnessIndexOf = (at: number): number => sorted.indexOf(indexes[at]!);
    this.#found.set(anomaly, {
      anomaly,
      occurrence: new Occurrence(anomaly, seenBy),
      violatedLevel,
      why: explain(indexes.map((_, at) => `T${witnessIndexOf(at) + 1}`)),
      operations: sorted.map((index) => this.#operations[index]!),
      relations: relations.map(([from, to, kind]) => ({
        from: witnessIndexOf(from),
        to: witnessIndexOf(to),
        kind,
      })),
    });
  }

  /** Records a read of a value that an aborted transaction wrote (G1a). */
  addAbortedRead(reader: number, writer: number, key: string, value: Value): void {
    this.add(
      "G1a",
      "read-committed",
      [reader, writer],
      ([t1, t2]) =>
        `${t1} read ${describeValue(value)} from ${key}, but ${t2}, which wrote that value, aborted (G1a, an aborted read).`,
      [[1, 0, "wr"]],
    );
  }

  /** Records a read of a value that its writer later overwrote in the same transaction (G1b). */
  addIntermediateRead(reader: number, writer: number, key: string, value: Value): void {
    this.add(
      "G1b",
      "read-committed",
      [reader, writer],
      ([t1, t2]) =>
        `${t1} read ${describeValue(value)} as the last write to ${key}, but its writer, ${t2}, wrote to ${key} again in the same transaction (G1b, an intermediate read).`,
      [[1, 0, "wr"]],
    );
  }

  /** Records a read of a value that was never written. */
  addGarbageRead(reader: number, key: string, value: Value): void {
    this.add(
      "garbage-read",
      "read-committed",
      [reader],
      ([t1]) => `${t1} read ${describeValue(value)} from ${key}, which no transaction wrote.`,
    );
  }

  /** Records a read of a value that the same transaction wrote only later. */
  addFutureRead(reader: number, key: string, value: Value): void {
    this.add(
      "future-read",
      "read-committed",
      [reader],
      ([t1]) => `${t1} read ${describeValue(value)} from ${key} before writing that value itself.`,
    );
  }

  /** Records a read that contradicts the same transaction's earlier reads or writes. */
  addInternal(reader: number, key: string, read: Value, expected: string): void {
    this.add(
      "internal",
      "read-atomic",
      [reader],
      ([t1]) =>
        `${t1} read ${describeValue(read)} from ${key}, but its own earlier reads and writes require ${expected} (internal inconsistency).`,
    );
  }
}
