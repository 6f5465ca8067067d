import { basename } from "node:path";
import type { Transferable } from "node:worker_threads";

const workers: Readonly<Record<string, () => Promise<{ readonly default: (job: never) => unknown }>>> = {
  sweep: () => import("../../workers/sweep.node.ts"),
  tasks: () => import("../../src/cli/tasks/entry.ts"),
  fuzz: () => import("../../workers/fuzz.node.ts"),
  rare: () => import("../../workers/rare.node.ts"),
};

/**
 * In the place of `tinypool` where a test calls the command in its own process: starting a process and its threads, each of which
 * translates the engine again, takes many times longer than the runs of a test.
 */
export class Tinypool {
  readonly threads = [];
  readonly #name: string;
  #jobs = 0;
  #isOver = false;

  constructor({ filename }: { readonly filename: string }) {
    this.#name = basename(filename, ".js");
  }

  async run(job: unknown, { transferList = [] }: { transferList?: Transferable[] } = {}): Promise<unknown> {
    const { default: work } = await workers[this.#name]!();
    // Answers come in another order than their jobs, as from threads, and the time of `--time-limit` may be up between two.
    for (let turns = this.#jobs++ % 3; turns >= 0; turns--) await new Promise(setImmediate);
    // What a thread is sent, and what it answers, is copied: a function would be refused.
    if (this.#isOver) return new Promise(() => undefined);
    return structuredClone(await work(structuredClone(job as never, { transfer: transferList })));
  }

  cancelPendingTasks(): void {
    this.#isOver = true;
  }
}
