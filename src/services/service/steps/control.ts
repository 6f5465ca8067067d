/** The steps that only decide which other steps run. */
import { deriveKey } from "../../../rpc/index.ts";
import { isReadOnly, keyName } from "../../../runtime/index.ts";
import type { StepOf } from "./step.ts";
import {
  abort,
  childrenOf,
  createTask,
  DONE,
  jobOf,
  openSpan,
  stepKey,
  waitFor,
  wake,
  type Execution,
  type Frame,
  type Handler,
  type StepError,
  type Task,
} from "./task.ts";

export const onSequence: Handler<StepOf<"sequence">> = (_execution, _task, frame, { steps }, error) =>
  error ?? steps[frame.count++] ?? DONE;

/** Draws a random number even if `only` excludes the request, so that reads and writes consume the same numbers. */
export const onChance: Handler<StepOf<"chance">> = (
  { state, ctx },
  task,
  frame,
  { probability, only, body },
  error,
) => {
  if (frame.phase++ > 0) return error ?? DONE;
  const { request, hasMismatch } = jobOf(state, task);
  const applies = only === undefined || (only === "reads") === isReadOnly(request);
  return (hasMismatch || ctx.random() < probability) && applies ? body : DONE;
};

export const onKey: Handler<StepOf<"key">> = ({ state }, task, frame, { key, salt, body }, error) => {
  if (frame.phase++ > 0) {
    task.key = frame.data as string;
    return error ?? DONE;
  }
  frame.data = task.key;
  task.key = typeof key === "string" ? key : keyName(-stepKey(jobOf(state, task), task, salt) % key, key);
  return body;
};

export const onFallback: Handler<StepOf<"fallback">> = (
  execution,
  task,
  frame,
  { body, fallback },
  error,
) => {
  const phase = frame.phase++;
  if (phase === 0) return body;
  if (phase > 1 || error === undefined || error === "announced" || task.isAborted) return error ?? DONE;
  jobOf(execution.state, task).isDegraded = true;
  openSpan(execution, task, frame, "fallback", { cause: error });
  return fallback ?? DONE;
};

export const onParallel: Handler<StepOf<"parallel">> = (execution, task, frame, { branches }, error) => {
  if (frame.phase++ > 0) return error ?? DONE;
  frame.data = new Set();
  for (const branch of branches) spawn(execution, task, branch);
  return waitFor(execution, task, "children");
};

const REPEAT = { start: 0, inSequence: 1, inParallel: 2, lane: 3 };

/** The settings that each run of a repeated step derives its own from. */
type Base = Pick<Task, "key" | "iteration" | "batchSize">;

/** Runs a step once per batch of items. Concurrent runs share the items through lanes, each of which takes the next. */
export const onRepeat: Handler<StepOf<"repeat">> = (execution, task, frame, step, error) => {
  const { items, batch, concurrency, body } = step;
  const runs = Math.ceil(items / batch);
  if (frame.phase === REPEAT.inParallel) return error ?? DONE;
  if (frame.phase === REPEAT.start && Math.min(runs, concurrency) > 1) {
    Object.assign(frame, { phase: REPEAT.inParallel, data: new Set() });
    for (let lane = 0; lane < Math.min(runs, concurrency); lane++)
      spawn(execution, task, frame.step).frames[0]!.phase = REPEAT.lane;
    return waitFor(execution, task, "children");
  }
  if (frame.phase === REPEAT.start) frame.phase = REPEAT.inSequence;
  const base = (frame.data ??= {
    key: task.key,
    iteration: task.iteration,
    batchSize: task.batchSize,
  }) as Base;
  const counter = frame.phase === REPEAT.lane ? parentFrame(execution, task) : frame;
  if (error !== undefined || counter === undefined || counter.count === runs) {
    Object.assign(task, base);
    return error ?? DONE;
  }
  const run = counter.count++;
  task.key = `${base.key}/${run + 1}`;
  task.iteration = deriveKey(base.iteration, run);
  task.batchSize = batch === 1 ? undefined : Math.min(batch, items - run * batch);
  return body;
};

/** Returns the frame that waits for a task, or undefined if it has stopped waiting. */
function parentFrame({ state }: Execution, { parent }: Task): Frame | undefined {
  return parent === undefined ? undefined : state.tasks.items[parent]!.frames.at(-1);
}

function spawn(execution: Execution, parent: Task, step: number): Task {
  const child = createTask(execution, parent.job, step, parent);
  child.parent = parent.handle;
  childrenOf(parent).add(child.handle);
  wake(execution.state, child);
  return child;
}

/**
 * Resumes a task when its last child has ended or its first child has failed. The child that resumes it was on the
 * critical path, so its latency breakdown counts.
 */
export function onChildEnded(execution: Execution, child: Task, error: StepError | undefined): void {
  const { state, ctx } = execution;
  const parent = state.tasks.items[child.parent!]!;
  const siblings = childrenOf(parent);
  siblings.delete(child.handle);
  if (siblings.size > 0 && (error === undefined || parent.isAborted)) return;
  for (const handle of siblings) {
    const sibling = state.tasks.items[handle]!;
    sibling.parent = undefined;
    if (state.options.cancellable) abort(execution, sibling);
  }
  child.latency.forEach((us, component) => (parent.latency[component]! += us));
  parent.recordedUs = ctx.monotonicTime();
  wake(state, parent, error);
}
