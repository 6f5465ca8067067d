import type { ObservedHistory } from "./observed-history.ts";

/** The latest write by `process` that the tracked process has observed, and the first read that observed it. */
export interface Observation {
  readonly process: number;
  readonly write: number;
  readonly read: number;
}

/** Tracks the latest write, in process order, that one process has observed from each process. */
export class Observations {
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
