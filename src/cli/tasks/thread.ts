import { setTimeout } from "node:timers/promises";
import { MessageChannel, receiveMessageOnPort } from "node:worker_threads";
import { Tinypool } from "tinypool";
import { withCancellation, type Cancellation } from "../cancellation.ts";
import { pipedInputs } from "../files.ts";
import { closePool, whenThreadExits } from "../execution/threads.ts";
import type { TaskJob, Tasks } from "./entry.ts";

/**
 * Runs a task in the worker thread. `onUpdate` receives every partial result that the task has published.
 * Resolves to undefined after a termination signal, unless the task finishes within `graceMs` of it (default: 0).
 */
export type RunTask = <Name extends keyof Tasks>(
  name: Name,
  input: Parameters<Tasks[Name]>[0],
  onUpdate?: Parameters<Tasks[Name]>[1],
  graceMs?: number,
) => Promise<ReturnType<Tasks[Name]> | undefined>;

/**
 * Calls `work` with a worker thread for synchronous tasks. The main thread stays free, so any termination signal can
 * stop a task at any point. For objects that cannot be cloned, such as a run, use `Cancellation.runInterruptibly`
 * instead.
 */
export function withTaskThread<T>(work: (runTask: RunTask, ending: Cancellation) => Promise<T>): Promise<T> {
  return withCancellation(async (cancellation) => {
    const filename = new URL("./tasks.js", import.meta.url).href;
    const pool = new Tinypool({ filename, minThreads: 1, maxThreads: 1 });
    const exited = whenThreadExits(pool);
    const runTask: RunTask = async (name, input, onUpdate, graceMs = 0) => {
      if (cancellation.why !== undefined) return undefined;
      const { port1: updates, port2: port } = new MessageChannel();
      const deliver = (update: unknown): void => onUpdate?.(update as never);
      updates.on("message", deliver);
      try {
        const job: TaskJob = { name, input, pipes: pipedInputs, port };
        // Tinypool infers the type of `transferList` from the wrong overload of `postMessage`.
        const result = pool.run(job, {
          transferList: [port] as never,
        }) as Promise<never>;
        return await Promise.race([
          result,
          exited,
          cancellation.whenCanceled.then(() => setTimeout(graceMs, undefined, { ref: false })),
        ]);
      } finally {
        for (let next; (next = receiveMessageOnPort(updates));) deliver(next.message);
        updates.close();
      }
    };
    try {
      return await work(runTask, cancellation);
    } finally {
      await closePool(pool);
    }
  });
}
