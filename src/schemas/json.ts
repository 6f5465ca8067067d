/** JSON that the reader validates with JSON Schema. It does not know the writer's schema, and converts no types. */
import { isValueOf, signed, sourceByName, type FormatRules } from "./format.ts";

export const json: FormatRules = {
  types: {
    integer: signed(64),
    number: { kind: "double" },
    string: { kind: "string" },
    boolean: { kind: "boolean" },
    enum: { kind: "enum" },
  },
  keys: ["default", "nullable"],
  sourceOf: sourceByName,
  decode: (value, _writer, reader) =>
    isValueOf(value, reader, json.types[reader.type]!) ? { value } : "error",
  defaultOf: (field) => field.default,
};
