/** The steps that reuse an earlier result: locally cached steps and idempotent steps. */
import { deriveKey, addIdempotencyKey, findOriginal, LATENCY_COMPONENT } from "../../../rpc/index.ts";
import type { Value } from "../../../runtime/index.ts";
import { tenantOf } from "../../tenants.ts";
import { acquire, release, waitForPermit, type Claim } from "./resources.ts";
import type { StepOf } from "./step.ts";
import {
  closeSpan,
  createTask,
  DONE,
  jobOf,
  mayWrite,
  mergeOutput,
  openSpan,
  provideValue,
  recordLatency,
  stepKey,
  syncDisk,
  wake,
  type Execution,
  type Frame,
  type Handler,
  type Next,
  type Output,
  type StepError,
  type Task,
} from "./task.ts";

export interface CachedResult {
  readonly storedUs: number;
  /** The value that the step provided for the response, if any. */
  readonly value: Value | undefined;
  readonly isRefreshing: boolean;
}

const CACHE = { lookUp: 0, refresh: 1, running: 2 };

export const onCache: Handler<StepOf<"cache">> = (execution, task, frame, step, error) => {
  const { state, ctx } = execution;
  const job = jobOf(state, task);
  const nowUs = ctx.monotonicTime();
  const owner = step.per === "all" ? "" : step.per === "key" ? task.key : tenantOf(job, ctx);
  const name = `${frame.step} ${owner}`;
  const entry = state.cachedResults.get(name);
  if (frame.phase === CACHE.running) {
    const { isDegraded } = task;
    const value = task.valueStep >= 0 && job.request.f === "read" ? task.value : undefined;
    mergeOutput(task, frame.data as Output);
    // A degraded result is not cached, because it would outlast the failure that caused it.
    if (error === undefined && !isDegraded) {
      state.cachedResults.set(name, { storedUs: nowUs, value, isRefreshing: false });
      const { startUs = nowUs, entries = 0 } = state.cacheFill ?? {};
      if (entry === undefined && nowUs - startUs < step.ttl)
        state.cacheFill = { startUs, entries: entries + 1 };
    } else if (entry !== undefined) state.cachedResults.set(name, { ...entry, isRefreshing: false });
    return error ?? DONE;
  }
  const ageUs = nowUs - (entry?.storedUs ?? -Infinity);
  if (frame.phase === CACHE.refresh || ageUs >= step.ttl) {
    if (frame.phase === CACHE.lookUp) state.cacheMisses++;
    frame.phase = CACHE.running;
    // Save the output of earlier steps, so that the cache entry contains only this step's output.
    frame.data = {
      value: task.value,
      valueStep: task.valueStep,
      isDegraded: task.isDegraded,
    } satisfies Output;
    task.valueStep = -1;
    task.isDegraded = false;
    return step.body;
  }
  state.cacheHits++;
  state.cachedAgeUs += ageUs;
  if (entry!.value !== undefined) provideValue(task, step.body, entry!.value);
  if (ageUs >= (step.refreshAhead ?? 1) * step.ttl && !entry!.isRefreshing) {
    state.cachedResults.set(name, { ...entry!, isRefreshing: true });
    const refresh = createTask(execution, task.job, frame.step, task);
    refresh.isShielded = true;
    refresh.frame.phase = CACHE.refresh;
    wake(state, refresh);
    if (mayWrite(state, task, step.body)) task.effects++;
  }
  return DONE;
};

const IDEMPOTENT = { start: 0, claimed: 1, running: 2, syncing: 3 };

/** The salts of the derived idempotency keys that record a failure and a degraded success. */
const FAILURE_SALT = 1;
const DEGRADED_SALT = 2;

/** The data of an idempotent step's frame. */
interface KeyClaim extends Claim {
  /** Whether an earlier step had already degraded the response. */
  wasDegraded?: boolean;
}

const KEY_RESOURCE = "idempotency key";

/**
 * Runs a step once per idempotency key (Helland, "Idempotence is not a medical condition", 2012).
 *
 * A compensation can overtake the call that it undoes, if that call timed out. The compensation then has nothing to
 * undo. It stores the call's idempotency key, so that the late call is skipped as a duplicate.
 */
export const onIdempotent: Handler<StepOf<"idempotent">> = (execution, task, frame, step, error) => {
  const { state, ctx } = execution;
  const job = jobOf(state, task);
  const key = stepKey(job, task, step.salt);
  const undone = step.isWholeEndpoint ? job.request.compensates : undefined;
  if (frame.phase === IDEMPOTENT.start) {
    frame.phase = IDEMPOTENT.claimed;
    frame.data = acquire(state, task, `key ${undone ?? key}`, 1);
    if (!(frame.data as Claim).isHeld) {
      openSpan(execution, task, frame, "wait", { resource: KEY_RESOURCE, instance: undone ?? key, size: 1 });
      return waitForPermit(execution, task);
    }
  }
  if (frame.phase === IDEMPOTENT.running) {
    const { isDegraded } = task;
    task.isDegraded ||= (frame.data as KeyClaim).wasDegraded!;
    const isFinal =
      error === undefined ||
      (step.storesFailure && (error === "compensated" || task.effects === frame.count));
    if (!isFinal || task.isAborted) return finish(execution, frame, error);
    frame.error = error;
    if (error !== undefined) return remember(execution, task, frame, [deriveKey(key, FAILURE_SALT)]);
    task.effects++;
    return remember(execution, task, frame, isDegraded ? [deriveKey(key, DEGRADED_SALT), key] : [key]);
  }
  const isSyncing = frame.phase === IDEMPOTENT.syncing;
  recordLatency(task, LATENCY_COMPONENT[isSyncing ? "store" : "pool-wait"], ctx.monotonicTime());
  if (isSyncing || error !== undefined) return finish(execution, frame, frame.error ?? error);
  if (!(frame.data as Claim).isHeld) return finish(execution, frame, "deadline-exceeded");
  closeSpan(execution, task, frame);
  const isKnown = (idempotencyKey: number): boolean =>
    findOriginal(state.idempotencyKeys!, { idempotencyKey }, ctx.monotonicTime()) !== undefined;
  const hasFailed = step.storesFailure && isKnown(deriveKey(key, FAILURE_SALT));
  const hasNothingToUndo = undone !== undefined && !isKnown(undone);
  if (!isKnown(key) && !hasFailed && !hasNothingToUndo) {
    frame.phase = IDEMPOTENT.running;
    frame.count = task.effects;
    (frame.data as KeyClaim).wasDegraded = task.isDegraded;
    task.isDegraded = false;
    openSpan(execution, task, frame, "hold", { resource: KEY_RESOURCE, instance: undone ?? key });
    return step.body;
  }
  openSpan(execution, task, frame, "deduplicated");
  if (hasNothingToUndo && !isKnown(key)) return remember(execution, task, frame, [undone, key]);
  state.deduplicated++;
  task.isDegraded ||= isKnown(deriveKey(key, DEGRADED_SALT));
  // The original request took effect, so a later failure of the duplicate is indeterminate.
  if (!hasFailed || state.plan.steps[step.body]!.kind === "saga") task.effects++;
  return finish(execution, frame, hasFailed ? "compensated" : undefined);
};

function remember(execution: Execution, task: Task, frame: Frame, keys: readonly number[]): Next {
  const { state, ctx } = execution;
  const { session, id } = jobOf(state, task).request;
  for (const idempotencyKey of keys)
    addIdempotencyKey(state.idempotencyKeys!, { idempotencyKey, session, id }, ctx.monotonicTime(), ctx.disk);
  frame.phase = IDEMPOTENT.syncing;
  return syncDisk(execution, task);
}

function finish(execution: Execution, frame: Frame, error: StepError | undefined): Next {
  release(execution, frame.data as Claim);
  return error ?? DONE;
}
