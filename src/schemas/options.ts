/** The `schemas` section of a scenario. */
import * as z from "zod";
import { identifier, messageSize, wholeNumber } from "../runtime/index.ts";

/** Every pair of versions is resolved before a run, so the size of a schema is bounded. */
const MAX_VERSIONS = 20;
const MAX_FIELDS = 100;
const MAX_VALUES = 100;

const datum = z.union([z.number(), z.string(), z.boolean(), z.null()]);
const names = z.array(identifier).min(1).max(MAX_VALUES);

const field = z
  .strictObject({
    type: z
      .string()
      .describe("One of the [types](schemas.md#types) of the format, such as `int32`, `string` or `enum`."),
    number: wholeNumber(1, 536_870_911)
      .optional()
      .describe("The field number. Required for Protobuf, which identifies fields by it."),
    default: datum
      .optional()
      .describe(
        "For Avro and JSON: the value that a reader uses if a record lacks the field. Without it, the field is required.",
      ),
    nullable: z.literal(true).optional().describe("For Avro and JSON: allows the value null."),
    symbols: names.optional().describe("The symbols of an `enum`. Protobuf numbers them from 0."),
    enumDefault: identifier
      .optional()
      .describe("For an Avro `enum`: the symbol that a reader uses in place of an unknown one."),
    aliases: names
      .optional()
      .describe("Earlier names of the field. In Protobuf, they distinguish a rename from a reused number."),
    unit: z
      .string()
      .min(1)
      .optional()
      .describe("What the value means, such as `cents`. A reader that expects another unit misreads it."),
    values: z
      .array(datum)
      .min(1)
      .max(MAX_VALUES)
      .optional()
      .describe(
        'The values that writers send, each equally often. Default: 150, 1.5, "text", true or every symbol, and null if `nullable`.',
      ),
  })
  .meta({ title: "a field" });

const fields = z
  .record(identifier, field)
  .refine((all) => Object.keys(all).length <= MAX_FIELDS, `a version can have at most ${MAX_FIELDS} fields`);

const schema = z.strictObject({
  format: z
    .enum(["protobuf", "avro", "json"])
    .describe("The encoding, which determines the resolution rules."),
  size: messageSize
    .optional()
    .describe("Size of a request or response that carries a record. Default: as for any other value."),
  additionalProperties: z
    .boolean()
    .optional()
    .describe("For JSON: whether a reader accepts fields that it does not know. Default: true."),
  versions: z
    .record(identifier, fields)
    .refine((all) => Object.keys(all).length > 0, "at least one version is required")
    .refine(
      (all) => Object.keys(all).length <= MAX_VERSIONS,
      `a schema can have at most ${MAX_VERSIONS} versions`,
    )
    .describe("The versions by name, each with its fields by name."),
});

export const schemasSchema = z.record(identifier, schema);

/** The value of a field. A `bytes` value is written as a string, and an `enum` value as its symbol. */
export type Datum = z.output<typeof datum>;
export type Field = z.output<typeof field>;
export type Fields = z.output<typeof fields>;
export type Schema = z.output<typeof schema>;
export type Format = Schema["format"];
export type Schemas = z.output<typeof schemasSchema>;
