/** The control-flow steps, which determine how other steps run. */
import type { Context } from "../../../runtime/index.ts";
import type { ServiceOptions } from "../options.ts";
import { hashToUnit } from "../../../base/index.ts";
import { deriveKey } from "../../../rpc/index.ts";
import { isReadOnly, keyName, routingKeyOf } from "../../../runtime/index.ts";
import { tenantOf } from "../../tenants.ts";
import type { Forking, StepOf } from "./step.ts";
import {
  abort,
  childrenOf,
  createTask,
  DONE,
  findFrame,
  jobOf,
  mayWrite,
  mergeOutput,
  openSpan,
  stepKey,
  WAIT,
  waitFor,
  wake,
  type Execution,
  type Fork,
  type Frame,
  type Handler,
  type Next,
  type StepError,
  type Task,
} from "./task.ts";

export const onSequence: Handler<StepOf<"sequence">> = (_execution, _task, frame, { steps }, error) =>
  error ?? steps[frame.count++] ?? DONE;

/**
 * Runs a step with some probability. Draws a random number even if `only` excludes the request, so that reads and
 * writes consume the same random numbers.
 */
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

/**
 * Runs a step depending on a feature flag. Each key or tenant has a fixed position in [0, 1) for each flag name, and the
 * flag is on below its percentage. So all replicas and services agree, and raising the percentage turns it off for none.
 */
export const onFlag: Handler<StepOf<"flag">> = (
  { state, ctx },
  task,
  frame,
  { name, runsIfOn, body },
  error,
) => {
  if (frame.phase++ > 0) return error ?? DONE;
  const job = jobOf(state, task);
  const unit = state.options.flagStickiness === "tenant" ? tenantOf(job, ctx) : routingKeyOf(job.request);
  return isFlagOn(state.options, name, unit, ctx) === runsIfOn ? body : DONE;
};

/** Returns whether a feature flag is on for a key, a tenant or a replica. */
export function isFlagOn({ flags }: ServiceOptions, name: string, unit: string, ctx: Context): boolean {
  return hashToUnit(`${ctx.seedHash} ${name} ${unit}`) < flags![name]!;
}

/** Runs a step depending on the preceding read. The step's own calls do not affect a later test of the same read. */
export const onIfValue: Handler<StepOf<"if-value">> = (
  _execution,
  task,
  frame,
  { runsIfPresent, body },
  error,
) => {
  if (frame.phase++ === 0) return task.hasFoundValue === runsIfPresent ? body : DONE;
  task.hasFoundValue = runsIfPresent;
  return error ?? DONE;
};

export const onKey: Handler<StepOf<"key">> = ({ state, ctx }, task, frame, { key, salt, body }, error) => {
  if (frame.phase++ > 0) {
    task.key = frame.data as string;
    return error ?? DONE;
  }
  frame.data = task.key;
  // A hash instead of a random draw, so that a retry uses the same key on any replica. The hash is negative.
  task.key =
    typeof key === "string"
      ? key
      : keyName(-stepKey(jobOf(state, task), task, salt ^ ctx.seedHash) % key, key);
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
  task.isDegraded = true;
  if (error === "deadline-exceeded") execution.state.hadExpiredStep = true;
  openSpan(execution, task, frame, "fallback", { cause: error });
  return fallback ?? DONE;
};

/**
 * The maximum number of branches and `repeat` runs that start in one event. The rest start in later events at the same
 * virtual time. Simulation limits are checked only between events, so without this cap they could not stop a huge
 * fan-out.
 */
const MAX_STARTS_PER_EVENT = 100;

export const onParallel: Handler<StepOf<"parallel">> = (execution, task, frame, { branches }, error) => {
  frame.phase = 1;
  return fork(execution, task, frame, error, branches);
};

const REPEAT = { start: 0, inSequence: 1, inParallel: 2, lane: 3 };

/** The task's fields from before a `repeat`. Each run derives its own values from them. */
type Base = Pick<Task, "key" | "iteration" | "batchSize">;

/**
 * Runs a step once per batch of items. With `concurrency`, the runs are divided among child tasks called lanes. Each
 * lane repeatedly takes the next unprocessed batch.
 */
export const onRepeat: Handler<StepOf<"repeat">> = (execution, task, frame, step, error) => {
  const { items, batch, concurrency, body } = step;
  const runs = Math.ceil(items / batch);
  const lanes = Math.min(runs, concurrency);
  if (frame.phase === REPEAT.start) frame.phase = lanes > 1 ? REPEAT.inParallel : REPEAT.inSequence;
  if (frame.phase === REPEAT.inParallel) return fork(execution, task, frame, error, lanes);
  const isFirstRun = frame.data === undefined;
  const base = (frame.data ??= {
    key: task.key,
    iteration: task.iteration,
    batchSize: task.batchSize,
  }) as Base;
  const counter = frame.phase === REPEAT.lane ? parentFrame(execution, task) : frame;
  if (error !== undefined || counter === undefined || counter.error !== undefined || counter.count === runs) {
    Object.assign(task, base);
    return error ?? DONE;
  }
  if (!isFirstRun && ++execution.started > MAX_STARTS_PER_EVENT) {
    // Unlike `sleep`, this keeps the task's slot.
    execution.ctx.setTimer("step", 0, task.handle);
    task.waitsFor = "timer";
    return WAIT;
  }
  const run = counter.count++;
  task.key = `${base.key}/${run + 1}`;
  task.iteration = deriveKey(base.iteration, run);
  task.batchSize = batch === 1 ? undefined : Math.min(batch, items - run * batch);
  return body;
};

/** Returns the parent's frame that is waiting for a child task, or undefined if the parent has stopped waiting. */
function parentFrame({ state }: Execution, { parent }: Task): Frame | undefined {
  return parent === undefined ? undefined : state.tasks.items[parent]!.frame;
}

/**
 * Starts child tasks and waits for all of them to end. Stops waiting at the first failure, unless `waitsForAll` is set.
 *
 * @param branches - For `parallel`, the step that each child runs. For `repeat`, the number of lanes.
 */
function fork(
  execution: Execution,
  task: Task,
  frame: Frame,
  error: StepError | undefined,
  branches: readonly number[] | number,
): Next {
  const { state, ctx } = execution;
  const areLanes = typeof branches === "number";
  const count = areLanes ? branches : branches.length;
  const progress = (frame.data ??= { children: new Set(), started: 0 } satisfies Fork) as Fork;
  if (progress.started < count) ctx.cancelTimer("step", task.handle);
  const failure = frame.error ?? error;
  if (failure !== undefined) {
    if (progress.children.size > 0 && waitsForAll(execution, frame))
      return waitFor(execution, task, "children");
    for (const handle of progress.children) {
      const child = state.tasks.items[handle]!;
      child.parent = undefined;
      if (mayWrite(state, child, findFrame(child).step)) task.effects++;
    }
    return failure;
  }
  for (; progress.started < count; progress.started++) {
    if (execution.started++ >= MAX_STARTS_PER_EVENT) break;
    const child = createTask(execution, task.job, areLanes ? frame.step : branches[progress.started]!, task);
    if (areLanes) child.frame.phase = REPEAT.lane;
    child.parent = task.handle;
    progress.children.add(child.handle);
    wake(state, child);
  }
  if (progress.started < count) ctx.setTimer("step", 0, task.handle);
  else if (progress.children.size === 0) return DONE;
  return waitFor(execution, task, "children");
}

function waitsForAll({ state }: Execution, { step }: Frame): boolean {
  return (state.plan.steps[step] as Forking).waitsForAll;
}

/**
 * Handles the end of a child task. If the parent has no more children to wait for, it resumes with the first error of
 * any child. The parent takes this child's latency breakdown, because this child was on the critical path.
 */
export function onChildEnded(execution: Execution, child: Task, error: StepError | undefined): void {
  const { state, ctx } = execution;
  const parent = state.tasks.items[child.parent!]!;
  const siblings = childrenOf(parent);
  siblings.delete(child.handle);
  parent.effects += child.effects;
  mergeOutput(parent, child);
  if (parent.waitsFor === "ready") return;
  const { frame } = parent;
  if (error !== undefined && frame.error === undefined) {
    frame.error = error;
    parent.retryAfterUs = child.retryAfterUs;
    if (state.options.cancellable)
      for (const handle of siblings) abort(execution, state.tasks.items[handle]!);
  }
  if (siblings.size > 0 && (frame.error === undefined || parent.isAborted || waitsForAll(execution, frame)))
    return;
  child.latency.forEach((us, component) => (parent.latency[component]! += us));
  parent.recordedUs = ctx.monotonicTime();
  wake(state, parent, frame.error);
}
