import type { ClientRequest, Value } from "../../runtime/index.ts";
import type { Stamp } from "../crdt/lww-register.ts";

/**
 * A replicated data type in both its operation-based and state-based forms (Shapiro et al. 2011, §2). Contents are
 * immutable plain data.
 *
 * An implementation must satisfy these laws:
 *
 * - `merge` is commutative, associative and idempotent.
 * - Concurrent effects commute.
 * - The same effects produce the same content, whether they are applied directly or arrive through merges.
 */
export interface DataType<Content = unknown, Effect = unknown> {
  readonly empty: Content;
  /** Whether effects require causal delivery. */
  readonly isCausal: boolean;
  /**
   * Converts a client's update into an effect on `content`. Returns undefined if the type does not support the
   * operation.
   */
  prepare(content: Content, request: ClientRequest, origin: UpdateOrigin): Prepared<Effect> | undefined;
  /** Applies an effect, for operation-based replication. */
  effect(content: Content, effect: Effect): Content;
  /** Merges two contents, for state-based replication. */
  merge(content: Content, other: Content): Content;
  /** Returns the value that a client reads. */
  valueOf(content: Content): Value;
  /** Returns the timestamp of the content, for types that have timestamps. */
  stampOf?(content: Content): Stamp | undefined;
}

export interface Prepared<Effect> {
  readonly effect: Effect;
  /** The result returned to the client. Default: the request's value. */
  readonly result?: Value;
}

/** The source of an update: the replica's index in its group and the update's sequence number there, starting at 1. */
export interface UpdateOrigin {
  readonly node: number;
  readonly count: number;
  /** Advances the replica's clock and returns a new timestamp. */
  stamp(): Stamp;
}

/** Type-checks a data type and erases its type parameters. The program treats contents and effects as opaque. */
export function createDataType<Content, Effect>(type: DataType<Content, Effect>): DataType {
  return type;
}
