/** What the formats have in common. */
import type { Datum, Field, Fields } from "./options.ts";

/** The values of a type. An integer type has `bits`, and `float` is rounded to single precision. */
export type TypeInfo =
  | { readonly kind: "integer"; readonly bits: number; readonly isSigned: boolean }
  | { readonly kind: "float" | "double" | "string" | "boolean" | "enum" };

/** What a reader gets for one field: a value, nothing that it can use, or an error. */
export type Decoded = { readonly value: Datum | bigint } | "absent" | "error";

/** The resolution rules of one encoding. */
export interface FormatRules {
  readonly types: Readonly<Record<string, TypeInfo>>;
  /** The format-specific field keys that this format supports. */
  readonly keys: readonly (keyof Field)[];
  /** Returns the name of the writer's field from which the reader's field `name` is read, if there is one. */
  sourceOf(name: string, field: Field, writer: Fields): string | undefined;
  /** Returns what `reader` gets from a valid `value` of `writer`. */
  decode(value: Datum, writer: Field, reader: Field): Decoded;
  /** Returns the value of a field that a record lacks, or undefined if the field is required. */
  defaultOf(field: Field): Datum | undefined;
}

export const signed = (bits: number): TypeInfo => ({ kind: "integer", bits, isSigned: true });
export const unsigned = (bits: number): TypeInfo => ({ kind: "integer", bits, isSigned: false });

/** Matches a field by its name, or else by one of the reader's aliases. */
export function sourceByName(name: string, { aliases = [] }: Field, writer: Fields): string | undefined {
  return [name, ...aliases].find((one) => Object.hasOwn(writer, one));
}

/** Returns whether a field can hold a value. Integers are limited to those that a JavaScript number holds exactly. */
export function isValueOf(value: Datum, field: Field, type: TypeInfo): boolean {
  if (value === null) return field.nullable === true;
  switch (type.kind) {
    case "integer": {
      if (!Number.isSafeInteger(value)) return false;
      const exact = BigInt(value);
      return exact === (type.isSigned ? BigInt.asIntN(type.bits, exact) : BigInt.asUintN(type.bits, exact));
    }
    case "float":
      return typeof value === "number" && Number.isFinite(Math.fround(value));
    case "double":
      return typeof value === "number";
    case "enum":
      return field.symbols?.includes(value as string) === true;
    case "string":
      return typeof value === "string";
    case "boolean":
      return typeof value === "boolean";
  }
}
