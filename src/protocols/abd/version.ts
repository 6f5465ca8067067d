import type { NodeId, Value } from "../../runtime/index.ts";

/** A value and its tag. Tags are ordered by `number`, then `writer`, then `call`. */
export interface Version {
  readonly number: number;
  readonly writer: NodeId;
  /** The writer's call number. It breaks the tie when concurrent calls of one writer choose the same tag number. */
  readonly call: number;
  readonly value: Value;
}

/** The version of a key that was never written. */
export const INITIAL_VERSION: Version = { number: 0, writer: -1, call: 0, value: null };

export function isNewer(a: Version, b: Version): boolean {
  if (a.number !== b.number) return a.number > b.number;
  return a.writer !== b.writer ? a.writer > b.writer : a.call > b.call;
}
