import { isSame } from "../../base/index.ts";
import type { Context, Value } from "../../runtime/index.ts";
import { triggersBug } from "../bug.ts";
import type { Assignment } from "../crdt/lww-register.ts";
import { compareHybrid } from "../timestamps/hybrid.ts";
import { dataTypeOf } from "./bugs.ts";
import { hear } from "./clock.ts";
import type { DataType } from "./data-type.ts";
import type { MultiLeaderState } from "./state.ts";

export function typeOf({ options: { crdt, bug } }: MultiLeaderState): DataType {
  return dataTypeOf(crdt, bug);
}

/** A key's content at this replica; the type's empty content before the first update. */
export function contentOf(state: MultiLeaderState, key: string): unknown {
  return state.contents.get(key) ?? typeOf(state).empty;
}

export function valueOf(state: MultiLeaderState, key: string): Value {
  return typeOf(state).valueOf(contentOf(state, key));
}

/** Of all keys that hold something. */
export function valuesOfKeys(state: MultiLeaderState): ReadonlyMap<string, Value> {
  return new Map(Array.from(state.contents.keys(), (key) => [key, valueOf(state, key)]));
}

/** Records whether an assignment is about to be compared with one from another replica. */
export function observeWriter(state: MultiLeaderState, key: string, incoming: unknown): void {
  const { stampOf } = typeOf(state);
  const [held, other] = [stampOf?.(contentOf(state, key)), stampOf?.(incoming)];
  if (held === undefined || other === undefined) return;
  if (held.node !== other.node) state.observed.hasSeveralWriters = true;
  if (compareHybrid(held, other) === 0) triggersBug(state, "tie-by-arrival");
}

/** Notes the assignment that loses by its stamp; types without stamps lose none. */
export function noteLoser(state: MultiLeaderState, key: string, loser: unknown, ctx: Context): void {
  const { stampOf } = typeOf(state);
  const kept = contentOf(state, key);
  const stamp = stampOf?.(loser);
  if (stamp === undefined || isSame(stamp, stampOf?.(kept))) return;
  ctx.noteDiscard(key, loser as Assignment, kept as Assignment);
}

/** The clock hears of what a key has come to by updates of others. */
export function hearOf(state: MultiLeaderState, key: string, ctx: Context): void {
  const stamp = typeOf(state).stampOf?.(contentOf(state, key));
  if (stamp !== undefined) state.clock = hear(state.options.clock, state.clock, stamp, ctx);
}
