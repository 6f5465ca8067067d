/** The steps that spend service time, call other systems or update a value. */
import { deriveKey, originOf, suppressesOn } from "../../../rpc/index.ts";
import { FENCED_READ, isReadOnly, payloadOf, type Operation } from "../../../runtime/index.ts";
import type { Job } from "../job.ts";
import { decode, encode } from "../records.ts";
import { isZero, type StepOf } from "./step.ts";
import {
  closeSpan,
  DONE,
  isPastDeadline,
  jobOf,
  openSpan,
  provideValue,
  scopedKey,
  startCall,
  stepKey,
  WAIT,
  type Execution,
  type Handler,
  type Next,
  type Task,
} from "./task.ts";

export const onWork: Handler<StepOf<"work">> = (execution, task, frame, step, error) => {
  const { state, ctx } = execution;
  const { serviceTime, errorRate = 0 } = step.isCommon ? state.options : step;
  const { crashRate = 0 } = step;
  if (frame.phase++ === 0) {
    // With `endpoints`, the service's own `serviceTime` is usually 0. Avoid scheduling an event in that case.
    const hasWork = step.isCommon
      ? state.options.endpoints === undefined || state.isScaledToZero || !isZero(serviceTime!)
      : (serviceTime ?? step.serviceTimePerItem) !== undefined || crashRate > 0;
    if (hasWork) {
      openSpan(execution, task, frame, "work");
      execution.workers.work(execution, task);
      return WAIT;
    }
  }
  if (error === undefined && crashRate > 0 && ctx.random() < crashRate) {
    // The step has waited for a timer even if it takes no time, so the process exits at the end of a timer's handler.
    state.crashedBy = jobOf(state, task).request;
    return WAIT;
  }
  const readsRequest = step.isCommon && error === undefined && state.options.readerSchema !== undefined;
  if (readsRequest && decode(state, jobOf(state, task).request.value) === undefined) return "decode-error";
  if (error !== undefined || errorRate === 0 || jobOf(state, task).isProbe) return error ?? DONE;
  if (ctx.random() >= errorRate) return DONE;
  state.injectedErrors++;
  return "internal";
};

/** Samples the duration of a work step, in microseconds. */
export function drawWorkUs({ state, ctx }: Execution, { batchSize = 1 }: Task, step: StepOf<"work">): number {
  const { serviceTime } = step.isCommon ? state.options : step;
  let workUs = serviceTime === undefined ? 0 : ctx.sampleUs(serviceTime);
  const { serviceTimePerItem, itemsOf } = step;
  if (serviceTimePerItem === undefined) return workUs;
  // One sample covers all items of a system, so that the cost of simulating the step does not grow with their number.
  if (itemsOf !== undefined) return workUs + ctx.sampleUs(serviceTimePerItem) * ctx.sizeOf(itemsOf);
  for (let item = 0; item < batchSize; item++) workUs += ctx.sampleUs(serviceTimePerItem);
  return workUs;
}

export const onCall: Handler<StepOf<"call">> = (execution, task, frame, step, error) => {
  const { state, ctx, rpc } = execution;
  const job = jobOf(state, task);
  if (frame.phase++ > 0) {
    const { type, call, response } = task.result!;
    if (type === "fail" && !call.isReadOnly) task.effects--;
    if (error !== undefined) return error;
    // The response to a write repeats the record that was sent.
    const value = call.isReadOnly ? decode(state, task.result!.value) : payloadOf(task.result!.value);
    if (value === undefined) return "decode-error";
    task.hasFoundValue = value !== null;
    if (type === "fail") job.hasMismatch = true;
    else if (
      response!.isStateless !== true &&
      step.returnsValue &&
      (step.f ?? job.request.f) === job.request.f
    )
      provideValue(task, frame.step, value);
    return DONE;
  }
  task.hasFoundValue = false;
  job.lastCall = Math.max(job.lastCall, frame.step);
  if (job.hasMismatch) {
    ctx.annotate("skipped-call", rpc.edges[step.edge]!.options.to!, job.request.operationId);
    return DONE;
  }
  if (isPastDeadline(execution, task)) return "deadline-exceeded";
  const operation = withRecord(state, operationOf(job, task, step));
  if (!isReadOnly(operation)) task.effects++;
  const origin = step.relays && state.options.forwardSession ? originOf(job.request) : undefined;
  // Each call has its own session, so that a store does not mistake two calls for one request as duplicates.
  return startCall(
    execution,
    task,
    step.edge,
    operation,
    origin && { ...origin, session: deriveKey(origin.session, step.salt) },
  );
};

function withRecord(state: Execution["state"], operation: Operation): Operation {
  return state.options.writerSchema === undefined || operation.f !== "write"
    ? operation
    : { ...operation, value: encode(state, operation.value) };
}

function operationOf(job: Job, task: Task, step: StepOf<"call">): Operation {
  const { request } = job;
  if (step.relays && step.endpoint === undefined && step.f === undefined) return request;
  const { f = request.f, undoes } = step;
  // A write needs a value even if the request has none, because a write of null is a delete.
  const value = f === request.f ? request.value : f === "read" ? null : (request.operationId ?? 0);
  return {
    f,
    key: task.key,
    value: step.deletes ? null : value,
    operationId: request.operationId,
    endpoint: step.endpoint,
    idempotencyKey: stepKey(job, task, step.salt),
    compensates: undoes && scopedKey(stepKey(job, task, undoes.callSalt), undoes.endpointSalt),
    batchSize: task.batchSize,
    fence: task.fence,
    scans: f === request.f ? request.scans : undefined,
  };
}

const UPDATE = { read: 0, modify: 1, write: 2, written: 3 };

/**
 * Runs a read-modify-write. `write: cas` uses optimistic concurrency control (Kung & Robinson 1981). Unless the store
 * has applied the write, the `write` span ends with the error `not-applied` or `unknown`.
 */
export const onUpdate: Handler<StepOf<"update">> = (execution, task, frame, step, error) => {
  const job = jobOf(execution.state, task);
  const { key, fence } = task;
  if (frame.phase === UPDATE.written) {
    const { type } = task.result!;
    closeSpan(execution, task, frame, { ok: undefined, fail: "not-applied", info: "unknown" }[type]);
    if (type === "fail") task.effects--;
    if (error !== undefined || type === "ok") return error ?? DONE;
    execution.state.conflicts++;
    const isSuppressed = suppressesOn(execution.rpc.edges[step.edge]!, "repeats", execution.ctx);
    if (++frame.count === step.maxAttempts || isSuppressed) return "conflict";
    frame.phase = UPDATE.read;
  }
  if (error !== undefined) return error;
  const send = (operation: Operation): Next =>
    isPastDeadline(execution, task) ? "deadline-exceeded" : startCall(execution, task, step.edge, operation);
  if (frame.phase === UPDATE.read) {
    frame.phase = UPDATE.modify;
    return send({ f: fence === undefined ? "read" : FENCED_READ, key, value: null, fence });
  }
  if (frame.phase === UPDATE.modify) {
    frame.data = task.result!.value;
    if (decode(execution.state, task.result!.value) === undefined) return "decode-error";
    frame.phase = UPDATE.write;
    if (step.body !== undefined) return step.body;
  }
  if (isPastDeadline(execution, task)) return "deadline-exceeded";
  const before = frame.data as Operation["value"];
  const payload = payloadOf(before);
  const after = (typeof payload === "number" ? payload : 0) + step.amount;
  const record = encode(execution.state, after);
  const system = execution.rpc.edges[step.edge]!.options.to!;
  frame.phase = UPDATE.written;
  task.effects++;
  openSpan(execution, task, frame, "write", {
    system,
    key,
    amount: step.amount,
    value: after,
    idempotencyKey: stepKey(job, task, frame.step),
  });
  return send(
    step.usesCas
      ? { f: "cas", key, value: [before, record], fence }
      : { f: "write", key, value: record, fence },
  );
};
