import type { Value } from "../../runtime/index.ts";
import { includes, merge as join, type VectorClock } from "../timestamps/vector.ts";
import { isDeleted, newestOf, type Copy } from "./copies.ts";

/**
 * The newest version of a key that a session has seen (Dynamo's context, §4.4). The client passes this context from
 * each response to the next request. A write supersedes that version, and a read waits for a result that is at least as
 * new.
 */
export interface KeyContext {
  readonly time: number;
  readonly coordinator: number;
  readonly seen: VectorClock;
  /**
   * Whether the version is a tombstone. An empty result is then acceptable too, because replicas may have purged it.
   */
  readonly isDeleted?: true;
}

const EMPTY_CONTEXT: KeyContext = { time: 0, coordinator: -1, seen: [] };

export function contextOf(token: Value | undefined, key: string): KeyContext {
  if (token === undefined || token === null) return EMPTY_CONTEXT;
  return Object.hasOwn(token as object, key)
    ? (token as unknown as Readonly<Record<string, KeyContext>>)[key]!
    : EMPTY_CONTEXT;
}

/** Returns whether `copy` is at least as new as everything that the session has seen. */
export function coversContext(copy: Copy | undefined, context: KeyContext): boolean {
  if (context === EMPTY_CONTEXT) return true;
  if (copy === undefined) return context.isDeleted === true;
  if (context.seen.length > 0) return includes(copy.seen, context.seen);
  const { time, coordinator } = newestOf(copy);
  return time > context.time || (time === context.time && coordinator >= context.coordinator);
}

/**
 * Returns the token field for a response that read or wrote `copy`. It is omitted if the client does not use tokens.
 */
export function tokenAfter(token: Value | undefined, key: string, copy: Copy | undefined): { token?: Value } {
  if (token === undefined) return {};
  const before = (token ?? {}) as Readonly<Record<string, Value>>;
  if (copy === undefined) return { token: before };
  const { time, coordinator } = newestOf(copy);
  const { seen } = contextOf(token, key);
  const context = {
    time,
    coordinator,
    seen: seen.length === 0 ? copy.seen : join(seen, copy.seen),
    ...(isDeleted(copy) ? { isDeleted: true as const } : {}),
  };
  return { token: { ...before, [key]: context } };
}
