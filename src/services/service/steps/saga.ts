/**
 * Sagas (Garcia-Molina & Salem 1987): a sequence of steps, each of which commits on its own. If one fails, those before
 * it are compensated in reverse order. The model provides no isolation, so other requests see the intermediate states.
 */
import { createSlab, slabInsert, slabRemove, type Slab } from "../../../base/index.ts";
import { LATENCY_COMPONENT } from "../../../rpc/index.ts";
import type { ClientRequest, Durable } from "../../../runtime/index.ts";
import type { StepOf } from "./step.ts";
import {
  closeSpan,
  DONE,
  jobOf,
  openSpan,
  recordLatency,
  sleep,
  stepKey,
  syncDisk,
  type Execution,
  type Frame,
  type Handler,
  type Next,
  type Task,
} from "./task.ts";

/** The log record of an orchestrated saga in progress. The record is written before each step or compensation runs. */
export interface SagaRecord {
  readonly request: ClientRequest;
  readonly key: string;
  /** The index of the `idempotent` step that encloses the saga. */
  readonly entry: number;
  /** The position of the step to run or compensate next. */
  readonly position: number;
  readonly isCompensating: boolean;
}

interface Progress {
  /** The saga's handle in `ServiceState.sagas`. The name of the saga's disk cell also contains this handle. */
  readonly handle: number;
  readonly wasShielded: boolean;
  /**
   * A separate frame that tracks the span of the whole saga. The step's own frame tracks the span of the current
   * action.
   */
  readonly spans: Frame;
  /** The value of `Task.effects` before the current action. */
  effects: number;
}

const CELL_PREFIX = "saga ";

/** Returns the sagas that were in progress at a crash. Each saga keeps its original handle. */
export function restoreSagas(durable: Durable | undefined): Slab<SagaRecord> {
  const sagas = createSlab<SagaRecord>();
  for (const [cell, record] of Object.entries(durable?.cells ?? {}))
    if (cell.startsWith(CELL_PREFIX) && record !== null)
      sagas.items[Number(cell.slice(CELL_PREFIX.length))] = record as SagaRecord;
  for (let handle = sagas.items.length - 1; handle >= 0; handle--) {
    if (sagas.items[handle] !== undefined) continue;
    sagas.items[handle] = undefined;
    sagas.free.push(handle);
  }
  return sagas;
}

const SAGA = { start: 0, logged: 1, acted: 2, slept: 3 };

export const onSaga: Handler<StepOf<"saga">> = (execution, task, frame, step, error) => {
  const { state, ctx } = execution;
  if (frame.phase === SAGA.start) return begin(execution, task, frame, step);
  if (frame.phase !== SAGA.acted) {
    recordLatency(
      task,
      LATENCY_COMPONENT[frame.phase === SAGA.logged ? "store" : "backoff"],
      ctx.monotonicTime(),
    );
    return act(execution, task, frame, step);
  }
  const progress = frame.data as Progress;
  const { position, isCompensating } = state.sagas.items[progress.handle]!;
  closeSpan(execution, task, frame, error);
  if (error === undefined)
    return moveTo(execution, task, frame, step, position + (isCompensating ? -1 : 1), isCompensating);
  if (!isCompensating) {
    const mayHaveEffect = task.effects > progress.effects || frame.count > 0;
    const includesFailed =
      step.compensateFailedStep === "always" || (step.compensateFailedStep !== "never" && mayHaveEffect);
    return moveTo(execution, task, frame, step, includesFailed ? position : position - 1, true);
  }
  state.failedCompensations++;
  if (step.onCompensationFailure !== "retry")
    return moveTo(
      execution,
      task,
      frame,
      step,
      step.onCompensationFailure === "stop" ? -1 : position - 1,
      true,
    );
  frame.phase = SAGA.slept;
  return sleep(execution, task, step.retryIntervalUs);
};

/**
 * Starts a saga, or resumes it at the action recorded in the log. That action may already have run before the crash.
 */
function begin(execution: Execution, task: Task, frame: Frame, step: StepOf<"saga">): Next {
  const { state } = execution;
  const job = jobOf(state, task);
  const record = {
    request: job.request,
    key: task.key,
    entry: task.frame.outer!.step,
    position: 0,
    isCompensating: false,
  };
  const handle = job.resumedSaga ?? slabInsert(state.sagas, record);
  if (job.resumedSaga === undefined) state.startedSagas++;
  const spans = { ...frame };
  frame.data = { handle, wasShielded: task.isShielded, spans, effects: 0 } satisfies Progress;
  task.isShielded = true;
  const attributes = { saga: step.name, instance: stepKey(job, task, frame.step), steps: step.steps.length };
  openSpan(execution, task, spans, "saga", attributes);
  if (job.resumedSaga === undefined) return moveTo(execution, task, frame, step, 0, false);
  // The crash may have interrupted this action after it took effect.
  frame.count = 1;
  return act(execution, task, frame, step);
}

/** Logs the next action and then runs it, or ends the saga if there is none. */
function moveTo(
  execution: Execution,
  task: Task,
  frame: Frame,
  step: StepOf<"saga">,
  next: number,
  isCompensating: boolean,
): Next {
  const { state, ctx } = execution;
  const { handle, wasShielded, spans } = frame.data as Progress;
  let position = next;
  if (isCompensating) while (position >= 0 && step.steps[position]!.compensation === undefined) position--;
  frame.count = 0;
  if (position < 0 || position === step.steps.length) {
    // The enclosing `idempotent` step stores the outcome and syncs the disk.
    if (step.isDurable) ctx.disk.write(CELL_PREFIX + handle, null);
    slabRemove(state.sagas, handle);
    state[isCompensating ? "compensatedSagas" : "completedSagas"]++;
    task.isShielded = wasShielded;
    closeSpan(execution, task, spans, isCompensating ? "compensated" : undefined);
    return isCompensating ? "compensated" : DONE;
  }
  const record = (state.sagas.items[handle] = { ...state.sagas.items[handle]!, position, isCompensating });
  if (!step.isDurable) return act(execution, task, frame, step);
  ctx.disk.write(CELL_PREFIX + handle, record);
  frame.phase = SAGA.logged;
  return syncDisk(execution, task);
}

function act(execution: Execution, task: Task, frame: Frame, step: StepOf<"saga">): Next {
  const { state } = execution;
  const progress = frame.data as Progress;
  const { position, isCompensating } = state.sagas.items[progress.handle]!;
  const { action, compensation, label, isOneCall } = step.steps[position]!;
  if (isCompensating && frame.phase !== SAGA.slept) state.compensations++;
  frame.phase = SAGA.acted;
  progress.effects = task.effects;
  const attributes = {
    position,
    step: label,
    compensable: compensation === undefined ? 0 : 1,
    isOneCall: Number(isCompensating || isOneCall),
  };
  openSpan(execution, task, frame, isCompensating ? "saga-undo" : "saga-action", attributes);
  return isCompensating ? compensation! : action;
}

/**
 * Records a span for a step or compensation of a choreographed saga.
 */
export const onSagaSpan: Handler<StepOf<"span">> = (
  execution,
  task,
  frame,
  { name, saga, path, body },
  error,
) => {
  const { state } = execution;
  const job = jobOf(state, task);
  if (frame.phase++ === 0) {
    frame.count = task.effects;
    openSpan(execution, task, frame, name, {
      saga,
      path,
      instance: job.request.operationId ?? -1,
      idempotencyKey: stepKey(job, task, frame.step),
    });
    return body;
  }
  if (error !== undefined)
    closeSpan(execution, task, frame, task.effects > frame.count ? "unknown" : "not-applied");
  else if (name === "saga-compensation") state.compensations++;
  // The step has committed, so a later failure of the request is indeterminate.
  if (error === undefined) task.effects++;
  return error ?? DONE;
};

/**
 * Runs `onFailure` if a step of a choreographed saga has definitely failed. An indeterminate failure fails the request
 * instead, so that its message is redelivered.
 */
export const onAnnounce: Handler<StepOf<"announce">> = (
  _execution,
  task,
  frame,
  { body, onFailure },
  error,
) => {
  const { effects } = task;
  const phase = frame.phase++;
  if (phase === 0) {
    frame.count = effects;
    return body;
  }
  if (phase > 1) return error ?? "announced";
  if (error === undefined || task.isAborted || effects > frame.count) return error ?? DONE;
  return onFailure ?? "announced";
};
