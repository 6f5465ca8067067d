import type { Operation } from "../../history/index.ts";

/** The number of times that an anomaly was found, and the range of transactions in which it occurs. */
export class Occurrence {
  /** The anomaly's name. */
  readonly name: string;
  /** The number of reads, or of disjoint cycles, that show the anomaly. */
  count = 1;
  /** The first and last transactions that show the anomaly, in invocation order. */
  first: Operation;
  last: Operation;

  constructor(name: string, operation: Operation) {
    this.name = name;
    this.first = operation;
    this.last = operation;
  }

  add(operation: Operation): void {
    this.count++;
    if (operation.index < this.first.index) this.first = operation;
    if (operation.index > this.last.index) this.last = operation;
  }
}
