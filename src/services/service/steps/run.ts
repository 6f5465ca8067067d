/** The interpreter of steps. */
import { dequeue, slabRemove } from "../../../base/index.ts";
import { addCallLatency, LATENCY_COMPONENT, takeResult, type CallResult } from "../../../rpc/index.ts";
import { onRenewalEnded, RENEWAL_HANDLE } from "../../serving-lease.ts";
import { FIRST_PERIODIC_HANDLE, onPeriodicCallEnded } from "../periodic.ts";
import { onCall, onUpdate, onWork } from "./actions.ts";
import {
  onChance,
  onChildEnded,
  onFallback,
  onFlag,
  onIfValue,
  onKey,
  onParallel,
  onRepeat,
  onSequence,
} from "./control.ts";
import { onLease, onRenew } from "./lease.ts";
import { onHold } from "./resources.ts";
import { onCache, onIdempotent } from "./reuse.ts";
import { onAnnounce, onSaga, onSagaSpan } from "./saga.ts";
import type { Step } from "./step.ts";
import {
  closeSpan,
  createFrame,
  jobOf,
  recordLatency,
  WAIT,
  type Execution,
  type Frame,
  type Next,
  type StepError,
  type Task,
} from "./task.ts";

/** Runs all ready tasks, and resumes each task whose call has ended. Must be called after every event. */
export function settle(execution: Execution): void {
  const { state, rpc } = execution;
  for (;;) {
    const handle = dequeue(state.ready);
    if (handle !== undefined) {
      const task = state.tasks.items[handle]!;
      advance(execution, task, task.error);
      continue;
    }
    const result = takeResult(rpc);
    if (result === undefined) return;
    if (result.call.handle === RENEWAL_HANDLE) onRenewalEnded(execution, result);
    else if (result.call.handle <= FIRST_PERIODIC_HANDLE) onPeriodicCallEnded(execution, result);
    else onCallEnded(execution, state.tasks.items[result.call.handle]!, result);
  }
}

function onCallEnded(execution: Execution, task: Task, result: CallResult): void {
  const { call, error, response } = result;
  const job = jobOf(execution.state, task);
  const nowUs = execution.ctx.monotonicTime();
  if (error === undefined) {
    addCallLatency(task.latency, result, nowUs);
    task.recordedUs = nowUs;
  } else recordLatency(task, LATENCY_COMPONENT.retry, nowUs);
  if (call.newTokens !== undefined) job.tokens = { ...job.tokens, ...call.newTokens };
  if (response?.isDegraded === true) task.isDegraded = true;
  if (error === "throttled") task.retryAfterUs = response?.retryAfterUs;
  task.result = result;
  advance(execution, task, error);
}

/** Runs a task until it waits or ends. `error` is set if the task's previous wait ended with an error. */
export function advance(execution: Execution, task: Task, error?: StepError): void {
  const { steps } = execution.state.plan;
  task.waitsFor = undefined;
  let input = error;
  for (;;) {
    const { frame } = task;
    if (task.isAborted) input ??= "canceled";
    const isSkipped = task.isAborted && frame.phase === 0 && frame.count === 0;
    const next = isSkipped ? "canceled" : advanceStep(execution, task, frame, steps[frame.step]!, input);
    if (next === WAIT) return;
    input = typeof next === "string" ? next : undefined;
    if (typeof next === "number" && next >= 0) {
      task.frame = createFrame(next, frame);
      continue;
    }
    if (frame.outerSpan !== undefined) closeSpan(execution, task, frame, input);
    if (frame.outer === undefined) break;
    task.frame = frame.outer;
  }
  slabRemove(execution.state.tasks, task.handle);
  if (task.parent !== undefined) onChildEnded(execution, task, input);
  execution.workers.onTaskEnded(execution, task, input);
}

function advanceStep(
  execution: Execution,
  task: Task,
  frame: Frame,
  step: Step,
  error: StepError | undefined,
): Next {
  switch (step.kind) {
    case "sequence":
      return onSequence(execution, task, frame, step, error);
    case "work":
      return onWork(execution, task, frame, step, error);
    case "call":
      return onCall(execution, task, frame, step, error);
    case "flag":
      return onFlag(execution, task, frame, step, error);
    case "if-value":
      return onIfValue(execution, task, frame, step, error);
    case "chance":
      return onChance(execution, task, frame, step, error);
    case "parallel":
      return onParallel(execution, task, frame, step, error);
    case "repeat":
      return onRepeat(execution, task, frame, step, error);
    case "key":
      return onKey(execution, task, frame, step, error);
    case "fallback":
      return onFallback(execution, task, frame, step, error);
    case "update":
      return onUpdate(execution, task, frame, step, error);
    case "cache":
      return onCache(execution, task, frame, step, error);
    case "idempotent":
      return onIdempotent(execution, task, frame, step, error);
    case "hold":
      return onHold(execution, task, frame, step, error);
    case "lease":
      return onLease(execution, task, frame, step, error);
    case "renew":
      return onRenew(execution, task, frame, step, error);
    case "saga":
      return onSaga(execution, task, frame, step, error);
    case "span":
      return onSagaSpan(execution, task, frame, step, error);
    case "announce":
      return onAnnounce(execution, task, frame, step, error);
  }
}
