import type { ClientRequest, Value } from "../../runtime/index.ts";
import {
  applyToText,
  charactersOf,
  deletionAt,
  EMPTY_TEXT,
  insertionAt,
  mergeTexts,
  textOf,
} from "../crdt/fugue.ts";
import {
  addTo,
  balanceOf,
  changeBy,
  EMPTY_G_COUNTER,
  EMPTY_PN_COUNTER,
  mergeGCounters,
  mergePnCounters,
  totalOf,
} from "../crdt/counters.ts";
import { latestOf, type LwwRegister, type Stamp } from "../crdt/lww-register.ts";
import {
  applyToSet,
  describeTags,
  elementsOf,
  EMPTY_OR_SET,
  mergeOrSets,
  removalOf,
  type OrSet,
  type SetEffect,
} from "../crdt/or-set.ts";

const lwwRegister = createDataType<LwwRegister, LwwRegister>({
  empty: null,
  isCausal: false,
  prepare: (_content, { f, value, operationId }, origin) =>
    f === "write" ? { effect: { value, operationId, stamp: origin.stamp() } } : undefined,
  effect: latestOf,
  merge: latestOf,
  valueOf: (content) => content?.value ?? null,
  stampOf: (content) => content?.stamp,
});

const gCounter = createDataType({
  empty: EMPTY_G_COUNTER,
  isCausal: false,
  prepare(_content, { f, value }, { node }) {
    return f === "add" && isAmount(value) && value >= 0 ? { effect: { node, amount: value } } : undefined;
  },
  effect: addTo,
  merge: mergeGCounters,
  valueOf: totalOf,
});

const pnCounter = createDataType({
  empty: EMPTY_PN_COUNTER,
  isCausal: false,
  prepare(_content, { f, value }, { node }) {
    return f === "add" && isAmount(value) ? { effect: { node, amount: value } } : undefined;
  },
  effect: changeBy,
  merge: mergePnCounters,
  valueOf: balanceOf,
});

const orSet = createDataType<OrSet, SetEffect>({
  empty: EMPTY_OR_SET,
  isCausal: true,
  prepare(content, { f, value }, { node, count }) {
    if (f === "add") return { effect: { do: "add", element: value, node, count } };
    return f === "remove" ? { effect: removalOf(content, value) } : undefined;
  },
  effect: applyToSet,
  merge: mergeOrSets,
  describeTags,
  valueOf: elementsOf,
});

const text = createDataType({
  empty: EMPTY_TEXT,
  isCausal: true,
  prepare(content, { f, value }, { node, count }) {
    const [position, argument] = Array.isArray(value) ? (value as readonly Value[]) : [];
    if (!isPosition(position)) return undefined;
    if (f === "insert" && typeof argument === "string")
      return { effect: insertionAt(content, position, argument, `${node}.${count}`) };
    if (f !== "delete" || !isPosition(argument)) return undefined;
    const effect = deletionAt(content, position, argument);
    return { effect, result: charactersOf(content, effect.ids) };
  },
  effect: applyToText,
  merge: mergeTexts,
  valueOf: textOf,
});

/** The data types, by value of the `crdt` option. */
export const DATA_TYPES = {
  "lww-register": lwwRegister,
  "g-counter": gCounter,
  "pn-counter": pnCounter,
  "or-set": orSet,
  text,
} as const satisfies Readonly<Record<string, DataType>>;

export type DataName = keyof typeof DATA_TYPES;

function isAmount(value: Value): value is number {
  return typeof value === "number" && Number.isSafeInteger(value);
}

function isPosition(value: Value | undefined): value is number {
  return value !== undefined && isAmount(value) && value >= 0;
}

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
  /**
   * Applies one update to a key's state and returns the new state, for operation-based replication. `effect` is the
   * description of the update that `prepare` produced and that is sent to every replica.
   */
  effect(content: Content, effect: Effect): Content;
  /** Merges two contents, for state-based replication. */
  merge(content: Content, other: Content): Content;
  /** Returns the value that a client reads. */
  valueOf(content: Content): Value;
  /** Returns the timestamp of the content, for types that have timestamps. */
  stampOf?(content: Content): Stamp | undefined;
  /** Describes the tags that an effect adds or removes. `nameOf` returns the name of the replica with an index. */
  describeTags?(effect: Effect, nameOf: (node: number) => string): string;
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
function createDataType<Content, Effect>(type: DataType<Content, Effect>): DataType {
  return type;
}
