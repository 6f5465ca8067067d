/** Compares the resolution rules with what real libraries do to generated pairs of schemas. */
import avsc from "avsc";
import protobufjs from "protobufjs";
import { expect, test } from "vitest";
import * as z from "zod";
import { FuzzRandom } from "../../src/experiments/fuzz/random.ts";
import { READ_OUTCOMES, type ReadOutcome } from "../../src/runtime/index.ts";
import { isValueOf } from "../../src/schemas/format.ts";
import type { Datum, Field, Fields, Format, Schema } from "../../src/schemas/options.ts";
import { protobuf } from "../../src/schemas/protobuf.ts";
import { FORMATS, resolutionsOf } from "../../src/schemas/resolve.ts";
import { schemaProblems } from "../../src/schemas/validate.ts";

const NUMBERS = [
  0,
  1,
  2,
  -1,
  150,
  -150,
  2 ** 24 + 1,
  2 ** 31 - 1,
  2 ** 31,
  2 ** 32,
  2 ** 32 + 5,
  -(2 ** 40),
  1.5,
];
const SYMBOLS = [
  ["A", "B"],
  ["A", "B", "C"],
  ["B", "A"],
  ["A", "C"],
];
const DATA: readonly Datum[] = [...NUMBERS, "", "text", "A", "B", "C", true, false, null];

function drawField(format: Format, random: FuzzRandom, number: number): Field {
  const { types, keys } = FORMATS[format];
  const type = random.pick([...Object.keys(types), "enum"]);
  const field: Field = { type };
  if (keys.includes("number")) field.number = number;
  if (keys.includes("nullable") && random.chance(0.3)) field.nullable = true;
  if (type === "enum") field.symbols = random.pick(SYMBOLS);
  if (type === "enum" && keys.includes("enumDefault") && random.chance(0.5)) field.enumDefault = "A";
  const valid = DATA.filter((value) => isValueOf(value, field, types[type]!));
  // The default is a value that no writer sends, so that its use shows in the library's result.
  if (keys.includes("default") && random.chance(0.5))
    field.default =
      type === "enum" || type === "boolean"
        ? random.pick(valid)
        : type === "string" || type === "bytes"
          ? "default"
          : 77;
  return { ...field, values: [random.pick(valid)] };
}

/** Returns a version, and another in which each field is kept, changed, renamed or dropped, and one may be added. */
function drawPair(format: Format, random: FuzzRandom): { writer: Fields; reader: Fields } {
  const [writer, reader]: Fields[] = [{}, {}];
  for (let number = random.between(1, 2); number > 0; number--) {
    const name = `f${number}`;
    const field = (writer![name] = drawField(format, random, number));
    const change = random.pick(["keep", "type", "type", "type", "type", "rename", "alias", "drop"]);
    if (change === "keep") reader![name] = field;
    if (change === "type") reader![name] = drawField(format, random, number);
    if (change === "rename") reader![`g${number}`] = field;
    if (change === "alias" && format !== "json") reader![`g${number}`] = { ...field, aliases: [name] };
  }
  if (random.chance(0.2)) reader!["added"] = drawField(format, random, 9);
  return { writer: writer!, reader: reader! };
}

function worstOf(outcomes: readonly ReadOutcome[]): ReadOutcome {
  return READ_OUTCOMES.findLast((outcome) => outcomes.includes(outcome)) ?? "correct";
}

/** The value of a field in the generated record. */
function sent({ type, values }: Field): Datum {
  const value = values![0]!;
  return type === "float" && value !== null ? Math.fround(value as number) : value;
}

function recordOf(fields: Fields, convert: (field: Field) => unknown): Record<string, unknown> {
  return Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, convert(field)]));
}

/** Checks generated pairs against a library, and returns the outcomes that occurred often. */
function compare(
  format: Format,
  byLibrary: (writer: Fields, reader: Fields, schema: Schema) => ReadOutcome,
): ReadOutcome[] {
  const outcomes = Array.from({ length: 2_000 }, (_, seed) => {
    const random = new FuzzRandom(String(seed), format);
    const versions = drawPair(format, random);
    const isClosed = format === "json" && random.chance(0.3);
    const schema = { format, versions, ...(isClosed && { additionalProperties: false }) };
    expect(schemaProblems({ s: schema })).toEqual([]);
    const outcome = worstOf(resolutionsOf({ s: schema })["s.reader"]!["s.writer"]!.flat());
    expect(outcome, JSON.stringify(schema)).toBe(byLibrary(versions.writer, versions.reader, schema));
    return outcome;
  });
  return READ_OUTCOMES.filter((outcome) => outcomes.filter((one) => one === outcome).length >= 5);
}

function messageOf(fields: Fields, label = ""): protobufjs.Type {
  const lines = Object.entries(fields).map(([name, { type, number, symbols }]) =>
    symbols === undefined
      ? `${label} ${type} ${name} = ${number};`
      : `message Of${name} { enum E { ${symbols.map((one, index) => `${one} = ${index};`).join(" ")} } } ${label} Of${name}.E ${name} = ${number};`,
  );
  return protobufjs.parse(`syntax = "proto3"; message M { ${lines.join(" ")} }`).root.lookupType("M");
}

/** Returns the fields that the reader found in the message, with 64-bit integers and bytes as strings. */
function throughProtobufjs(writer: Fields, reader: Fields): Record<string, Datum | undefined> {
  // With `optional`, the result shows whether a zero was decoded or is a default.
  const [from, to] = [messageOf(writer), messageOf(reader, "optional")];
  const record = recordOf(writer, (field) =>
    field.type === "bytes" ? Buffer.from(sent(field) as string) : sent(field),
  );
  const read = to.toObject(to.decode(from.encode(from.fromObject(record)).finish()), {
    longs: String,
    enums: String,
  });
  return Object.fromEntries(
    Object.entries(read).map(([name, value]) => [
      name,
      value instanceof Uint8Array ? Buffer.from(value).toString() : (value as Datum),
    ]),
  );
}

/** Formats a value so that equal numbers of different types are equal, with booleans as 0 and 1. */
function textOf(value: unknown): string {
  return String(typeof value === "boolean" ? Number(value) : value);
}

test("protobuf: outcomes are those of protobufjs", () => {
  const common = compare("protobuf", (writer, reader) => {
    const read = throughProtobufjs(writer, reader);
    return worstOf(
      Object.entries(reader).map(([name, { type, number, symbols, aliases }]) => {
        const meant = writer[aliases?.[0] ?? name];
        const value = read[name];
        const zero = symbols?.[0] ?? (type === "string" || type === "bytes" ? "" : 0);
        if (symbols !== undefined && typeof value === "number") return "defaulted";
        if (meant !== undefined && textOf(sent(meant)) === textOf(value ?? zero)) return "correct";
        // The application sees the reader's first symbol where the writer meant its own.
        const source = Object.values(writer).find((field) => field.number === number);
        const isOtherSymbol = symbols !== undefined && source?.symbols !== undefined && sent(source) !== zero;
        return value === undefined && !isOtherSymbol ? "defaulted" : "misread";
      }),
    );
  });
  expect(common).toEqual(["correct", "defaulted", "misread"]);
});

test("protobuf: every number has the value that protobufjs reads, for every pair of numeric types", () => {
  const types = Object.entries(protobuf.types).filter(([, { kind }]) => kind !== "enum" && kind !== "string");
  for (const [from, info] of types)
    for (const value of DATA.filter((one) => isValueOf(one, { type: from }, info)))
      for (const [to] of types) {
        const [writer, reader] = [
          { type: from, number: 1, values: [value] },
          { type: to, number: 1 },
        ];
        const decoded = protobuf.decode(sent(writer), writer, reader);
        const { f = 0 } = throughProtobufjs({ f: writer }, { f: reader });
        expect(textOf(typeof decoded === "string" ? 0 : decoded.value), `${from} ${value} as ${to}`).toBe(
          textOf(f),
        );
      }
});

function avroTypeOf({ type, symbols, enumDefault }: Field, name: string): unknown {
  return symbols === undefined ? type : { type, name: `E${name.slice(1)}`, symbols, default: enumDefault };
}

function avroRecordOf(fields: Fields): avsc.Type {
  const all = Object.entries(fields).map(([name, field]) => {
    const type = avroTypeOf(field, name);
    // The default of a union must be a value of its first branch.
    const union = field.default === null ? ["null", type] : [type, "null"];
    return {
      name,
      type: field.nullable ? union : type,
      default: field.default,
      aliases: field.aliases ?? [],
    };
  });
  return avsc.Type.forSchema({ type: "record", name: "R", fields: all } as avsc.Schema);
}

/**
 * The specification rejects a record only for the branch or symbol that it uses, but avsc rejects the whole pair of
 * schemas. So avsc gets a writer's schema that has only that branch or symbol.
 */
function narrowed(field: Field): Field {
  const value = sent(field);
  const type = value === null ? "null" : field.type;
  return { type, values: [value], ...(type === "enum" && { symbols: [value as string] }) };
}

test("avro: outcomes are those of avsc", () => {
  const common = compare("avro", (writer, reader) => {
    const [from, to] = [avroRecordOf(recordOf(writer, narrowed) as Fields), avroRecordOf(reader)];
    let resolver: avsc.Resolver;
    try {
      resolver = to.createResolver(from);
    } catch {
      return "rejected";
    }
    const record = recordOf(writer, (field) =>
      field.type === "bytes" && sent(field) !== null ? Buffer.from(sent(field) as string) : sent(field),
    );
    // avsc does not round an integer that it promotes to a float, until the value is written again.
    const read = to.fromBuffer(to.toBuffer(to.fromBuffer(from.toBuffer(record), resolver))) as Record<
      string,
      unknown
    >;
    return worstOf(
      Object.entries(reader).map(([name, { aliases, symbols }]) => {
        const meant = writer[aliases?.[0] ?? name];
        if (meant === undefined) return "defaulted";
        if (String(read[name]) === String(sent(meant))) return "correct";
        return symbols === undefined ? "misread" : "defaulted";
      }),
    );
  });
  expect(common).toEqual(READ_OUTCOMES);
});

test("json: a record is rejected if it violates the reader's JSON Schema", () => {
  const common = compare("json", (writer, reader, { additionalProperties = true }) => {
    const properties = recordOf(reader, ({ type, symbols, nullable }) => {
      const own = symbols === undefined ? { type } : { enum: symbols };
      return nullable ? { anyOf: [own, { type: "null" }] } : own;
    });
    const required = Object.keys(reader).filter((name) => reader[name]!.default === undefined);
    const validator = z.fromJSONSchema({
      type: "object",
      properties,
      required,
      additionalProperties,
    } as never);
    if (!validator.safeParse(recordOf(writer, sent)).success) return "rejected";
    return Object.keys(reader).every((name) => name in writer) ? "correct" : "defaulted";
  });
  expect(common).toEqual(["correct", "defaulted", "rejected"]);
});
