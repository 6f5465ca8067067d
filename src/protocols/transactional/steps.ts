import { toKeyString, type Context, type MicroOperation } from "../../runtime/index.ts";
import { acquire, type Grant } from "../locks/lock-table.ts";
import { abort, commit } from "./commit.ts";
import { lockOf, valueSeen } from "./isolation.ts";
import { appendElement } from "../multi-version/requests.ts";
import type { Transaction, TransactionalState } from "./state.ts";

/** Schedules the next step after `operationTime`, or commits if no steps remain. */
export function scheduleStep(state: TransactionalState, transaction: Transaction, ctx: Context): void {
  transaction.status = "running";
  if (transaction.results.length === transaction.steps.length) {
    resume(state, commit(state, transaction, ctx), ctx);
    return;
  }
  ctx.setTimer("step", ctx.sampleUs(state.options.operationTime), transaction.number);
}

/**
 * Executes the next step, immediately or once its lock is granted. Younger lock holders that are still active are
 * aborted (wound-wait).
 */
export function takeStep(state: TransactionalState, transaction: Transaction, ctx: Context): void {
  const step = nextStep(transaction);
  const mode = lockOf(state, step);
  if (mode === undefined) {
    executeStep(state, transaction, ctx);
    return;
  }
  const { granted, wounded } = acquire(state.locks, toKeyString(step[1]), transaction.number, mode);
  if (granted) {
    executeStep(state, transaction, ctx);
    return;
  }
  transaction.status = "waiting";
  for (const number of wounded) {
    const holder = state.active.get(number);
    if (holder?.status === "running" || holder?.status === "waiting")
      resume(state, abort(state, holder, `T${transaction.number} is older`, ctx), ctx);
  }
}

/** Resumes the transactions that have been granted their locks. */
export function resume(state: TransactionalState, grants: readonly Grant[], ctx: Context): void {
  for (const { owner } of grants) executeStep(state, state.active.get(owner)!, ctx);
}

function executeStep(state: TransactionalState, transaction: Transaction, ctx: Context): void {
  transaction.results.push(resultOf(state, transaction, nextStep(transaction)));
  scheduleStep(state, transaction, ctx);
}

/** Executes one step and returns its result. An append reads the list and writes a longer one. */
function resultOf(
  state: TransactionalState,
  transaction: Transaction,
  [f, name, value]: MicroOperation,
): MicroOperation {
  const key = toKeyString(name);
  if (f === "r") return ["r", name, valueSeen(state, transaction, key)];
  transaction.writes.set(key, f === "w" ? value : appendElement(valueSeen(state, transaction, key), value));
  return [f, name, value];
}

function nextStep({ steps, results }: Transaction): MicroOperation {
  return steps[results.length]!;
}
