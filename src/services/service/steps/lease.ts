/**
 * A lock that is held as a lease in a key-value store (Gray & Cheriton 1989), with optional fencing tokens (Kleppmann,
 * "How to do distributed locking", 2016).
 *
 * The store has one record per lock, `token@expiration`, which nodes change by compare-and-set. The model omits clock
 * skew: expiration is judged by true time, as if by the store. A holder is not told that its lease has expired.
 */
import { LATENCY_COMPONENT } from "../../../rpc/index.ts";
import type { Fence, Value } from "../../../runtime/index.ts";
import type { StepOf } from "./step.ts";
import {
  abort,
  closeSpan,
  createTask,
  DONE,
  openSpan,
  recordLatency,
  sleep,
  startCall,
  wake,
  type Execution,
  type Frame,
  type Handler,
  type Next,
  type Task,
} from "./task.ts";

const DEFAULT_TTL_US = 10_000_000;
const DEFAULT_RETRY_INTERVAL_US = 100_000;

interface Lease {
  /** The key of the lock's record. */
  readonly key: string;
  readonly giveUpUs: number;
  token: number;
  /** The record that this node last wrote or tried to write. */
  record: string;
  readonly outerFence: Fence | undefined;
  /** The handle of the task that renews the lease. */
  renewer: number | undefined;
}

const LEASE = { start: 0, read: 1, claim: 2, sleep: 3, holding: 4, release: 5 };

export const onLease: Handler<StepOf<"lease">> = (execution, task, frame, step, error) => {
  const { state, ctx } = execution;
  const { name, lock, edge } = step;
  const nowUs = ctx.monotonicTime();
  if (frame.phase === LEASE.start) {
    const key = lock.perKey ? `lock:${name}/${task.key}` : `lock:${name}`;
    const giveUpUs = nowUs + (lock.acquireTimeout ?? Infinity);
    frame.data = {
      key,
      giveUpUs,
      token: 0,
      record: "",
      outerFence: task.fence,
      renewer: undefined,
    } satisfies Lease;
    openSpan(execution, task, frame, "wait", {
      resource: resourceOf(execution, step, frame),
      size: 1,
      shared: 1,
    });
  }
  const lease = frame.data as Lease;
  if (frame.phase === LEASE.holding) return releaseLease(execution, task, frame, step, error);
  if (frame.phase === LEASE.release) return frame.error ?? DONE;
  if (frame.phase === LEASE.sleep) recordLatency(task, LATENCY_COMPONENT["pool-wait"], nowUs);
  if (error !== undefined) return error;
  if (frame.phase === LEASE.claim && task.result!.type === "ok") return hold(execution, task, frame, step);
  if (frame.phase === LEASE.start || (frame.phase === LEASE.sleep && nowUs < lease.giveUpUs)) {
    frame.phase = LEASE.read;
    return startCall(execution, task, edge, { f: "read", key: lease.key, value: null });
  }
  if (frame.phase === LEASE.read) {
    const { value } = task.result!;
    const [token = 0, expiresUs = 0] = typeof value === "string" ? value.split("@").map(Number) : [];
    if (expiresUs <= nowUs) {
      frame.phase = LEASE.claim;
      lease.token = token + 1;
      lease.record = recordOf(lease, step, nowUs);
      return swap(execution, task, step, lease, value, lease.record);
    }
  }
  if (frame.count++ === 0) state.resourceWaits++;
  state.contended.add(`locks.${name}`);
  if (nowUs >= lease.giveUpUs) {
    state.acquireTimeouts.add(`locks.${name}`);
    state.acquireTimeoutCount++;
    return "lock-timeout";
  }
  frame.phase = LEASE.sleep;
  return sleep(
    execution,
    task,
    Math.min(lock.retryInterval ?? DEFAULT_RETRY_INTERVAL_US, lease.giveUpUs - nowUs),
  );
};

function hold(execution: Execution, task: Task, frame: Frame, step: StepOf<"lease">): Next {
  const lease = frame.data as Lease;
  const resource = resourceOf(execution, step, frame);
  closeSpan(execution, task, frame);
  openSpan(execution, task, frame, "hold", {
    resource,
    shared: 1,
    token: lease.token,
    fenced: Number(step.lock.fencing === true),
  });
  frame.phase = LEASE.holding;
  if (step.lock.fencing === true) task.fence = { lock: lease.key, token: lease.token };
  if (step.renew !== undefined) {
    const renewer = createTask(execution, task.job, step.renew, task);
    renewer.isShielded = false;
    renewer.frames[0]!.data = {
      holder: task.handle,
      depth: task.frames.length - 1,
      record: "",
    } satisfies Renewal;
    lease.renewer = renewer.handle;
    wake(execution.state, renewer);
  }
  return step.body;
}

/** Releases a lease, and keeps its token so that the next one is higher. If that fails, the lease expires. */
function releaseLease(
  execution: Execution,
  task: Task,
  frame: Frame,
  step: StepOf<"lease">,
  error: Frame["error"],
): Next {
  const lease = frame.data as Lease;
  closeSpan(execution, task, frame, error);
  task.fence = lease.outerFence;
  if (lease.renewer !== undefined) abort(execution, execution.state.tasks.items[lease.renewer]!);
  frame.phase = LEASE.release;
  frame.error = error;
  // The release must not fail merely because the request's deadline has passed.
  const { isShielded } = task;
  task.isShielded = true;
  const next = swap(execution, task, step, lease, lease.record, `${lease.token}@0`);
  task.isShielded = isShielded;
  return next;
}

interface Renewal {
  /** The holder's task, and the position of the lease in its frames. */
  readonly holder: number;
  readonly depth: number;
  record: string;
}

/** Extends a lease periodically, until its holder aborts this task. */
export const onRenew: Handler<StepOf<"renew">> = (execution, task, frame, { lease: leaseStep }) => {
  if (task.isAborted) return DONE;
  const { state, ctx } = execution;
  const step = state.plan.steps[leaseStep] as StepOf<"lease">;
  const renewal = frame.data as Renewal;
  const lease = state.tasks.items[renewal.holder]!.frames[renewal.depth]!.data as Lease;
  const phase = frame.phase++;
  if (phase % 2 === 1) {
    renewal.record = recordOf(lease, step, ctx.monotonicTime());
    return swap(execution, task, step, lease, lease.record, renewal.record);
  }
  if (phase > 0 && task.result!.type === "ok") lease.record = renewal.record;
  return sleep(execution, task, step.lock.renewInterval!);
};

function recordOf({ token }: Lease, { lock }: StepOf<"lease">, nowUs: number): string {
  return `${token}@${nowUs + (lock.ttl ?? DEFAULT_TTL_US)}`;
}

function swap(
  execution: Execution,
  task: Task,
  { edge }: StepOf<"lease">,
  { key }: Lease,
  from: Value,
  to: string,
): Next {
  return startCall(execution, task, edge, { f: "cas", key, value: [from, to] });
}

function resourceOf({ rpc }: Execution, { edge }: StepOf<"lease">, frame: Frame): string {
  return `lease ${(frame.data as Lease).key.slice("lock:".length)} in ${rpc.edges[edge]!.options.to!}`;
}
