import type { Value } from "../../history/index.ts";

/**
 * A value that a service has written with a schema version, such as `order.v2`. It is itself a `Value`, so stores,
 * caches, queues and streams keep it without interpreting it. See docs/schemas.md.
 */
export type EncodedRecord = { readonly $schema: string; readonly value: Value };

/** Returns the schema version that a value was written with, or undefined if it is not an `EncodedRecord`. */
export function schemaOf(value: Value | undefined): string | undefined {
  return (value as Partial<EncodedRecord> | null | undefined)?.$schema;
}

/** Returns the value inside an `EncodedRecord`, and any other value as it is. */
export function payloadOf<V extends Value | undefined>(value: V): V | Value {
  return schemaOf(value) === undefined ? value : (value as EncodedRecord).value;
}

/** The outcomes of reading a field, from best to worst. A record has the worst outcome of its fields. */
export const READ_OUTCOMES = ["correct", "defaulted", "misread", "rejected"] as const;

export type ReadOutcome = (typeof READ_OUTCOMES)[number];

/**
 * How one schema version reads another: for each field, the outcome of each value that the writer can send. Fields that
 * are always correct are omitted.
 */
export type Resolution = readonly (readonly ReadOutcome[])[];

/** Resolutions by the reader's and then the writer's version, such as `order.v1`. Only versions of one schema are paired. */
export type Resolutions = Readonly<Record<string, Readonly<Record<string, Resolution>>>>;
