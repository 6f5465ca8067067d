/** Entry point of the worker thread that `withTaskThread` starts. */
import { isMainThread, type MessagePort } from "node:worker_threads";
import { pipedInputs } from "../files.ts";

/**
 * The tasks that can run in the worker thread. Each module exports a function with two parameters: the task's input,
 * and a callback that publishes partial results. Inputs and results cross threads, so they must support structured
 * cloning.
 */
const TASKS = {
  cache: () => import("./cache.ts"),
  check: () => import("./check.ts"),
  import: () => import("./import.ts"),
  observe: () => import("./observe.ts"),
  shrink: () => import("./shrink.ts"),
  symptom: () => import("./symptom.ts"),
  traces: () => import("./traces.ts"),
  validate: () => import("./validate.ts"),
  verify: () => import("./verify.ts"),
};

export type Tasks = { [Name in keyof typeof TASKS]: Awaited<ReturnType<(typeof TASKS)[Name]>>["default"] };

export interface TaskJob {
  readonly name: keyof Tasks;
  readonly input: unknown;
  /** The contents of the pipes that the main thread has read. */
  readonly pipes: typeof pipedInputs;
  /** The port on which the task sends its partial results to the main thread while it runs. */
  readonly port: MessagePort;
}

export default async function runTask({ name, input, pipes, port }: TaskJob): Promise<unknown> {
  for (const [file, bytes] of pipes) pipedInputs.set(file, bytes);
  const { default: task } = await TASKS[name]();
  const result = await task(input as never, (update: unknown) => port.postMessage(update, []));
  // Flush stderr, because it is asynchronous in a worker thread and the thread may be terminated as soon as it returns.
  if (!isMainThread) await new Promise((resolve) => process.stderr.write("", resolve));
  return result;
}
