/** Determines, before a run, how each version of a schema reads the records of every other. */
import type { ReadOutcome, Resolution, Resolutions } from "../runtime/index.ts";
import { avro } from "./avro.ts";
import type { FormatRules } from "./format.ts";
import { json } from "./json.ts";
import type { Datum, Field, Fields, Format, Schema, Schemas } from "./options.ts";
import { protobuf } from "./protobuf.ts";

export const FORMATS: Readonly<Record<Format, FormatRules>> = { protobuf, avro, json };

const DEFAULT_VALUES = { integer: 150, float: 1.5, double: 1.5, string: "text", boolean: true };

/** Returns the resolution of every pair of versions of each schema. The schemas must have passed `schemaProblems`. */
export function resolutionsOf(schemas: Schemas): Resolutions {
  return Object.fromEntries(
    Object.entries(schemas).flatMap(([name, schema]) => {
      const versions = Object.entries(schema.versions);
      return versions.map(([version, reader]) => [
        `${name}.${version}`,
        Object.fromEntries(
          versions.map(([other, writer]) => [`${name}.${other}`, resolve(schema, writer, reader)]),
        ),
      ]);
    }),
  );
}

function resolve({ format, additionalProperties }: Schema, writer: Fields, reader: Fields): Resolution {
  const rules = FORMATS[format];
  const fields = Object.entries(reader).map(([name, field]) => ({
    name,
    field,
    source: rules.sourceOf(name, field, writer),
  }));
  const hasUnknown = Object.keys(writer).some((name) => fields.every(({ source }) => source !== name));
  if (additionalProperties === false && hasUnknown) return [["rejected"]];
  return fields
    .map(({ name, field, source }): ReadOutcome[] => {
      if (source === undefined) return [rules.defaultOf(field) === undefined ? "rejected" : "defaulted"];
      const written = writer[source]!;
      const isSameField =
        source === name ||
        field.aliases?.includes(source) === true ||
        written.aliases?.includes(name) === true;
      return valuesOf(written, rules).map((value) => readField(value, written, field, isSameField, rules));
    })
    .filter((outcomes) => outcomes.some((outcome) => outcome !== "correct"));
}

/** Returns the values that writers send in a field, as precisely as its type holds them. */
function valuesOf({ type, values, symbols, nullable }: Field, { types }: FormatRules): readonly Datum[] {
  const { kind } = types[type]!;
  const all = values ?? [
    ...(kind === "enum" ? symbols! : [DEFAULT_VALUES[kind]]),
    ...(nullable ? [null] : []),
  ];
  return kind === "float" ? all.map((value) => (value === null ? null : Math.fround(value as number))) : all;
}

/** @param isSameField - False if the two fields share only a Protobuf field number. */
function readField(
  value: Datum,
  writer: Field,
  reader: Field,
  isSameField: boolean,
  rules: FormatRules,
): ReadOutcome {
  const decoded = rules.decode(value, writer, reader);
  if (decoded === "error") return "rejected";
  // Where a format omits zero values, the default is the value that was written.
  if (decoded === "absent")
    return isSameField && isEqual(value, rules.defaultOf(reader)) ? "correct" : "defaulted";
  const isSameUnit = value === null || (writer.unit ?? reader.unit) === (reader.unit ?? writer.unit);
  return isSameField && isSameUnit && isEqual(value, decoded.value) ? "correct" : "misread";
}

/** Compares numbers of any type by value. A boolean counts as 0 or 1. */
function isEqual(written: Datum, read: Datum | bigint | undefined): boolean {
  const toNumber = (value: typeof read): typeof read => (typeof value === "boolean" ? Number(value) : value);
  const number = toNumber(written);
  return typeof read === "bigint"
    ? Number.isInteger(number) && BigInt(number as number) === read
    : number === toNumber(read);
}
