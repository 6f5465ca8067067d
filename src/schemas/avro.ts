/** Apache Avro ("Schema Resolution" in its specification). A reader knows the writer's schema, and matches fields by name. */
import { signed, sourceByName, type FormatRules } from "./format.ts";

/** The types to which each type can be promoted. */
const PROMOTIONS: Readonly<Record<string, readonly string[]>> = {
  int: ["long", "float", "double"],
  long: ["float", "double"],
  float: ["double"],
  string: ["bytes"],
  bytes: ["string"],
};

export const avro: FormatRules = {
  types: {
    int: signed(32),
    long: signed(64),
    float: { kind: "float" },
    double: { kind: "double" },
    string: { kind: "string" },
    bytes: { kind: "string" },
    boolean: { kind: "boolean" },
    enum: { kind: "enum" },
  },
  keys: ["default", "nullable", "enumDefault"],
  sourceOf: sourceByName,
  decode(value, writer, reader) {
    // Only the branch of a union, or the symbol, that a record uses must match.
    if (value === null) return reader.nullable ? { value } : "error";
    if (writer.type !== reader.type && PROMOTIONS[writer.type]?.includes(reader.type) !== true)
      return "error";
    if (reader.symbols?.includes(value as string) === false)
      return reader.enumDefault === undefined ? "error" : "absent";
    return { value: reader.type === "float" ? Math.fround(value as number) : value };
  },
  defaultOf: (field) => field.default,
};
