import { countLeading } from "../../base/index.ts";
import type { Operation } from "../../history/index.ts";
import type { WritePosition } from "./versions.ts";

/**
 * Indexes operations by process and key. Processes and keys are numbered in order of appearance, and operations by
 * their index. Each process's operations are in invocation order, which defines process order.
 */
export class Layout {
  readonly operations: readonly Operation[];
  readonly process: Int32Array;
  /** Each operation's zero-based position within its process. */
  readonly position: Int32Array;
  readonly key: Int32Array;
  readonly keys: number;
  /** Each write's zero-based position among its process's writes to the same key, or -1 for other operations. */
  readonly rank: Int32Array;
  /** The operations of each process. */
  readonly byProcess: readonly (readonly number[])[];
  readonly #writes: Map<number, number[]>[] = [];

  constructor(operations: readonly Operation[], isWrite: (operation: Operation) => boolean) {
    const count = operations.length;
    const byProcess: number[][] = [];
    this.operations = operations;
    this.process = numberOf(operations.map(({ process }) => process));
    this.key = numberOf(operations.map(({ key }) => key));
    this.keys = this.key.reduce((max, key) => Math.max(max, key + 1), 0);
    this.position = new Int32Array(count);
    this.rank = new Int32Array(count).fill(-1);
    for (let index = 0; index < count; index++) {
      const process = this.process[index]!;
      const own = (byProcess[process] ??= []);
      this.position[index] = own.push(index) - 1;
      if (isWrite(operations[index]!)) this.rank[index] = this.#addWrite(index, process) - 1;
    }
    this.byProcess = byProcess;
  }

  get processes(): number {
    return this.byProcess.length;
  }

  isWrite(operation: number): boolean {
    return this.rank[operation]! >= 0;
  }

  /** Returns a process's writes to a key, in process order. A write's index in this list is its `rank`. */
  writesOf(process: number, key: number): readonly number[] {
    return this.#writes[process]?.get(key) ?? [];
  }

  /** Returns the rank of a process's last write to a key among its first `count` operations, or -1 if there is none. */
  rankWithin(process: number, key: number, count: number): number {
    const writes = this.writesOf(process, key);
    return countLeading(writes.length, (rank) => this.position[writes[rank]!]! < count) - 1;
  }

  positionOfWrite(write: number): WritePosition {
    return { process: this.process[write]!, rank: this.rank[write]! };
  }

  #addWrite(index: number, process: number): number {
    const byKey = (this.#writes[process] ??= new Map<number, number[]>());
    const own = byKey.get(this.key[index]!);
    if (own !== undefined) return own.push(index);
    byKey.set(this.key[index]!, [index]);
    return 1;
  }
}

function numberOf(names: readonly (number | string | undefined)[]): Int32Array {
  const numbers = new Map<number | string | undefined, number>();
  return Int32Array.from(names, (name) => {
    const known = numbers.get(name);
    if (known !== undefined) return known;
    numbers.set(name, numbers.size);
    return numbers.size - 1;
  });
}
