import { isDeepEqual } from "../../base/index.ts";
import type { Context, Value } from "../../runtime/index.ts";
import { triggersBug } from "../bug.ts";
import type { Assignment } from "../crdt/lww-register.ts";
import { compareHybrid } from "../timestamps.ts";
import { dataTypeOf } from "./options.ts";
import { receiveStamp } from "./clock.ts";
import type { DataType } from "./data-types.ts";
import type { MultiLeaderState } from "./state.ts";

export function typeOf({ options: { crdt, bug } }: MultiLeaderState): DataType {
  return dataTypeOf(crdt, bug);
}

/** Returns a key's CRDT state on this replica, which is the empty state before the first update. */
export function contentOf(state: MultiLeaderState, key: string): unknown {
  return state.contents.get(key) ?? typeOf(state).empty;
}

export function valueOf(state: MultiLeaderState, key: string): Value {
  return typeOf(state).valueOf(contentOf(state, key));
}

/** Returns the value of every key that has been updated. */
export function valuesOfKeys(state: MultiLeaderState): ReadonlyMap<string, Value> {
  return new Map(Array.from(state.contents.keys(), (key) => [key, valueOf(state, key)]));
}

/**
 * Collects evidence for the warnings about options that had no effect, by comparing an incoming register value with the
 * stored one:
 * - If different replicas wrote the two values, the `clock` option may have mattered.
 * - If their timestamps are equal, the injected bug `tie-by-arrival` may have mattered.
 */
export function observeWriter(state: MultiLeaderState, key: string, incoming: unknown): void {
  const { stampOf } = typeOf(state);
  const [stored, other] = [stampOf?.(contentOf(state, key)), stampOf?.(incoming)];
  if (stored === undefined || other === undefined) return;
  if (stored.node !== other.node) state.observed.hasSeveralWriters = true;
  if (compareHybrid(stored, other) === 0) triggersBug(state, "tie-by-arrival");
}

/**
 * Records in the trace that last-write-wins dropped the register write `loser` in favor of the key's current value.
 * Does nothing if both are the same write, or if the data type has no timestamps.
 */
export function noteLoser(state: MultiLeaderState, key: string, loser: unknown, ctx: Context): void {
  const { stampOf } = typeOf(state);
  const winner = contentOf(state, key);
  const stamp = stampOf?.(loser);
  if (stamp === undefined || isDeepEqual(stamp, stampOf?.(winner))) return;
  ctx.noteDiscard(key, loser as Assignment, winner as Assignment);
}

/** Advances the clock past a key's current timestamp after a remote update. */
export function observeKeyStamp(state: MultiLeaderState, key: string, ctx: Context): void {
  const stamp = typeOf(state).stampOf?.(contentOf(state, key));
  if (stamp !== undefined) state.clock = receiveStamp(state.options.clock, state.clock, stamp, ctx);
}
