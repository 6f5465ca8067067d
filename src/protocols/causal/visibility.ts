import { valueAt } from "../../base/index.ts";
import { toCanonicalJson, type Context } from "../../runtime/index.ts";
import { compareLamport, entryOf, includes, type VectorClock } from "../timestamps.ts";
import type { Write } from "./messages.ts";
import type { CausalState } from "./state.ts";

/** Identifies a write that is not yet visible. */
export interface Missing {
  readonly origin: number;
  readonly number: number;
}

/**
 * Applies every durable write whose dependencies, and whose origin's earlier writes, are visible. One write may unblock
 * another, so the loop runs to a fixed point.
 *
 * This is the delivery rule of causal broadcast (Birman, Schiper & Stephenson 1991) and the condition for an update to
 * be ready in lazy replication (Ladin et al. 1992).
 */
export function applyReadyWrites(state: CausalState, ctx?: Context): void {
  for (let hasApplied = true; hasApplied;) {
    hasApplied = false;
    for (let origin = 0; origin < state.logs.length; origin++) {
      while (applyNext(state, origin, ctx)) hasApplied = true;
    }
  }
}

function applyNext(state: CausalState, origin: number, ctx: Context | undefined): boolean {
  const position = state.visible[origin]!;
  if (position >= state.durable[origin]!) return false;
  const write = valueAt(state.logs[origin]!, position)!;
  if (state.options.dependencies && !includes(state.visible, write.dependencies)) return false;
  state.visible[origin] = position + 1;
  apply(state, write, ctx);
  return true;
}

/**
 * Applies a write to the store. With `conflicts: lww`, the greater timestamp wins regardless of arrival order, so all
 * replicas converge (causal+, COPS §3). With `conflicts: arrival`, each replica keeps the write that it received last,
 * as in causal memory (Ahamad et al. 1995).
 */
export function apply(state: CausalState, write: Write, ctx?: Context): void {
  const { key, value, operationId, stamp } = write;
  const stored = state.store.get(key);
  if (stored !== undefined && compareLamport(stored.stamp, stamp) > 0) state.observed.hasConflict = true;
  if (stamp.node >= state.logs.length) state.observed.hasSessionWrite = true;
  const isSuperseded =
    state.options.conflicts === "lww"
      ? stored !== undefined && compareLamport(stored.stamp, stamp) >= 0
      : isDuplicate(state, write);
  if (!isSuperseded) state.store.set(key, { value, operationId, stamp });
  if (ctx === undefined || stored === undefined || state.options.conflicts !== "lww") return;
  if (isSuperseded && stored.stamp !== stamp) ctx.noteDiscard(key, write, stored);
  // The incoming write won. If it came from elsewhere and overwrote a write made on this replica, record in the trace
  // that the local write was discarded. The two writes may have been concurrent, in which case the local write is lost.
  else if (stored.stamp.node === state.index && stamp.node !== state.index)
    ctx.noteDiscard(key, stored, write);
}

/**
 * Returns whether a write duplicates one that is already applied, and records its request ID if it does not.
 *
 * A duplicate arises when a client times out and retries on a second replica, and both replicas accept the write. Only
 * clients that use session tokens are checked. Their writes are applied in request order, so a request ID at or below
 * the session's last applied ID marks a duplicate.
 */
function isDuplicate({ applied, logs }: CausalState, { session, id, stamp }: Write): boolean {
  if (stamp.node < logs.length) return false;
  if (id <= (applied.get(session) ?? 0)) return true;
  applied.set(session, id);
  return false;
}

/**
 * Returns a write that the vector clock `wanted` includes but that is not yet visible here, or undefined if all are
 * visible.
 */
export function firstMissing({ visible }: CausalState, wanted: VectorClock): Missing | undefined {
  for (let origin = 0; origin < wanted.length; origin++) {
    if (wanted[origin]! > visible[origin]!) return { origin, number: wanted[origin]! };
  }
  return undefined;
}

/** Returns the first missing write that blocks the given write. */
export function awaitedBy(state: CausalState, { origin, number, dependencies }: Write): Missing | undefined {
  const before = number - 1 > entryOf(state.visible, origin) ? { origin, number: number - 1 } : undefined;
  return firstMissing(state, dependencies) ?? before;
}

/** Annotates the diagram to show that a write has arrived but is held back. */
export function noteHeld(state: CausalState, write: Write, ctx: Context): void {
  const missing = awaitedBy(state, write);
  if (missing === undefined) return;
  const { origin, number } = missing;
  ctx.annotate(
    "held",
    `holds ${describeWrite(write)} back: write ${number} of ${ctx.nameOf(ctx.replicas[origin]!)} is missing`,
  );
}

/** Formats a write as its key and value, such as `x 7`. */
export function describeWrite({ key, value }: Write): string {
  return `${key} ${toCanonicalJson(value)}`;
}
