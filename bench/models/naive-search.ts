import type { MicroOperation, Operation, Value } from "../../src/history/index.ts";

interface Transaction {
  /** The first external read and the last write of each key. */
  readonly reads: ReadonlyMap<Value, Value>;
  readonly writes: ReadonlyMap<Value, Value>;
}

/**
 * Checks snapshot isolation with a depth-first search over session interleavings that memoizes failed states. This is
 * dbcop's search (Biswas & Enea, OOPSLA 2019) without any preliminary inference. Returns undefined on timeout.
 */
export function searchNaively(
  operations: readonly Operation[],
  shouldStop: () => boolean,
): boolean | undefined {
  const sessions = new Map<number, Transaction[]>();
  for (const { process, output } of operations) {
    const session = sessions.get(process) ?? [];
    sessions.set(process, session);
    session.push(toTransaction(output as unknown as readonly MicroOperation[]));
  }
  return new NaiveSearch([...sessions.values()], shouldStop).run();
}

function toTransaction(steps: readonly MicroOperation[]): Transaction {
  const reads = new Map<Value, Value>();
  const writes = new Map<Value, Value>();
  for (const [f, key, value] of steps) {
    if (f !== "r") writes.set(key, value);
    else if (!writes.has(key) && !reads.has(key)) reads.set(key, value);
  }
  return { reads, writes };
}

/** A search stack frame: the next session to try, and a function that undoes the frame's snapshot or commit. */
interface Frame {
  next: number;
  readonly takeBack: () => void;
}

class NaiveSearch {
  readonly #sessions: readonly (readonly Transaction[])[];
  readonly #shouldStop: () => boolean;
  /** Number of snapshots and commits executed so far in each session. */
  readonly #positions: number[];
  readonly #held = new Map<Value, Value>();
  readonly #writing = new Set<Value>();
  readonly #failed = new Set<string>();

  constructor(sessions: readonly (readonly Transaction[])[], shouldStop: () => boolean) {
    this.#sessions = sessions;
    this.#shouldStop = shouldStop;
    this.#positions = sessions.map(() => 0);
  }

  run(): boolean | undefined {
    const events = 2 * this.#sessions.reduce((sum, { length }) => sum + length, 0);
    const frames: Frame[] = [{ next: 0, takeBack: () => undefined }];
    while (frames.length <= events) {
      const frame = frames.at(-1);
      if (frame === undefined) return false;
      if (this.#shouldStop()) return undefined;
      if (frame.next === this.#sessions.length) {
        this.#failed.add(this.#state());
        frames.pop()!.takeBack();
        continue;
      }
      const takeBack = this.#advance(frame.next++);
      if (takeBack === undefined) continue;
      if (this.#failed.has(this.#state())) takeBack();
      else frames.push({ next: 0, takeBack });
    }
    return true;
  }

  #state(): string {
    return `${this.#positions.join()} ${JSON.stringify([...this.#held.values()])}`;
  }

  /**
   * Executes a session's next snapshot or commit. Returns an undo function, or undefined if the step is not enabled.
   */
  #advance(session: number): (() => void) | undefined {
    const position = this.#positions[session]!;
    const transaction = this.#sessions[session]![position >> 1];
    if (transaction === undefined) return undefined;
    const { reads, writes } = transaction;
    return position % 2 === 0 ? this.#begin(session, reads, [...writes.keys()]) : this.#end(session, writes);
  }

  #begin(session: number, reads: Transaction["reads"], written: readonly Value[]): (() => void) | undefined {
    for (const [key, value] of reads) if ((this.#held.get(key) ?? null) !== value) return undefined;
    if (written.some((key) => this.#writing.has(key))) return undefined;
    for (const key of written) this.#writing.add(key);
    this.#positions[session]!++;
    return () => {
      this.#positions[session]!--;
      for (const key of written) this.#writing.delete(key);
    };
  }

  #end(session: number, writes: Transaction["writes"]): () => void {
    const before = [...writes.keys()].map((key) => [key, this.#held.get(key) ?? null] as const);
    for (const [key, value] of writes) {
      this.#held.set(key, value);
      this.#writing.delete(key);
    }
    this.#positions[session]!++;
    return () => {
      this.#positions[session]!--;
      for (const [key, value] of before) {
        this.#held.set(key, value);
        this.#writing.add(key);
      }
    };
  }
}
