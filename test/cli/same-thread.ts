import { basename } from "node:path";
import type { Transferable } from "node:worker_threads";

const workers: Readonly<Record<string, () => Promise<{ readonly default: (job: never) => unknown }>>> = {
  experiment: () => import("../../workers/experiment.node.ts"),
  tasks: () => import("../../src/cli/tasks/entry.ts"),
};

/**
 * A same-thread replacement for `tinypool`, for tests that run commands in the test process. Starting a process and
 * threads that each compile the engine takes much longer than a test's runs.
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
    // Complete jobs out of order, as threads do, and let `--time-limit` expire between them.
    for (let turns = this.#jobs++ % 3; turns >= 0; turns--) await new Promise(setImmediate);
    // Clone the job and the result as a real thread would, so that values such as functions are rejected.
    if (this.#isOver) return new Promise(() => undefined);
    return structuredClone(await work(structuredClone(job as never, { transfer: transferList })));
  }

  cancelPendingTasks(): void {
    this.#isOver = true;
  }
}
