import { toJSONSchema, type ZodType } from "zod";
import { callPolicy } from "../../src/rpc/index.ts";
import type { FuzzRandom } from "../../src/experiments/fuzz/random.ts";
import { documentJsonSchema } from "../../src/scenario/schema/json-schema.ts";
import type { JsonSchema } from "../../src/scenario/index.ts";

export type Data = Record<string, unknown>;

/** The JSON Schema of the scenario format, generated from the zod schemas of all registered components. */
export const format = documentJsonSchema();

/**
 * Identifies the schema of a call policy. Its fields depend on each other, so few policies would be valid if generated
 * as a whole.
 */
const POLICY_KEYS = Object.keys(
  toJSONSchema(callPolicy, { io: "input", unrepresentable: "any" }).properties!,
).join();

/** Values for the format's quantities, by schema title, scaled to runs of about two seconds. Other quantities use their examples. */
const QUANTITIES: Readonly<Record<string, readonly unknown[]>> = {
  "a duration": ["0", "2ms", "10ms", "30ms", "50ms", "100ms", "200ms", "400ms", "1s"],
  "a distribution": [
    "0",
    "1ms",
    "20ms",
    "exponential(5ms)",
    "exponential(40ms)",
    "1ms..9ms",
    "lognormal(5ms, 1)",
    "200ms",
  ],
  "a range of durations": ["0", "60ms..120ms", "150ms..300ms", "200ms"],
  "a rate": ["2/s", "20/s", "100/s"],
  "a probability": [0, 0.05, 0.3, 1],
};

/** Names that a generated value can refer to. */
export interface Names {
  /** Candidates for map keys and for fields that take a node name. */
  readonly nodes: readonly string[];
  /** Candidates for all other strings. */
  readonly words: readonly string[];
}

/** Returns the alternatives of a union, or the schema itself if it is not a union. */
export function formsOf(schema: JsonSchema): readonly JsonSchema[] {
  return (schema.anyOf ?? schema.oneOf)?.flatMap(formsOf) ?? [schema];
}

/**
 * Generates a random value that matches the schema. JSON Schema omits zod refinements, so the parser may still reject
 * the value.
 */
export function drawValue(union: JsonSchema, random: FuzzRandom, names: Names): unknown {
  const schema = random.pick(formsOf(union));
  if (Object.keys(schema.properties ?? {}).join() === POLICY_KEYS)
    return drawFields({}, schema.properties!, callPolicy, random, names);
  const { type, title = "", examples = [], properties, required = [], items, prefixItems } = schema;
  if (schema.const !== undefined) return schema.const;
  if (schema.enum !== undefined) return random.pick(schema.enum);
  if (title === "a name") return random.pick(names.nodes);
  if (examples.length > 0)
    return random.pick([...(QUANTITIES[title] ?? examples), ...examples.filter(isNegative)]);
  if (type === "boolean") return random.chance(0.5);
  if (type === "integer" || type === "number") {
    const value = random.pick(type === "integer" ? [0, 1, 1, 2, 3, 5, 20] : [0.5, 1, 2, 10]);
    return Math.min(schema.maximum ?? Infinity, Math.max(schema.minimum ?? 0, value));
  }
  if (prefixItems !== undefined) return prefixItems.map((item) => drawValue(item, random, names));
  if (typeof items === "object")
    return Array.from({ length: random.between(1, 2) }, () => drawValue(items, random, names));
  if (properties !== undefined) {
    const keys = Object.keys(properties).filter((key) => required.includes(key) || random.chance(0.3));
    return Object.fromEntries(keys.map((key) => [key, drawValue(properties[key]!, random, names)]));
  }
  if (typeof schema.additionalProperties === "object")
    return { [random.pick(names.nodes)]: drawValue(schema.additionalProperties, random, names) };
  return random.pick(names.words);
}

/** Adds random fields to `base`, one at a time, and keeps those that `validator` and `isValid` accept. */
export function drawFields(
  base: Data,
  fields: Readonly<Record<string, JsonSchema>>,
  validator: ZodType,
  random: FuzzRandom,
  names: Names,
  isValid: (parsed: unknown) => boolean = () => true,
): Data {
  const density = random.pick([0.1, 0.3, 0.6]);
  const data = { ...base };
  for (const [key, schema] of Object.entries(fields)) {
    if (!random.chance(density)) continue;
    let value = drawValue(schema, random, names);
    let parsed = validator.safeParse({ ...data, [key]: value });
    // Preset names are not in the JSON Schema, but the validation error lists them.
    const { accepted = [] } =
      (parsed.error?.issues[0] as { params?: { accepted?: string[] } } | undefined)?.params ?? {};
    if (typeof value === "string" && accepted.length > 0) {
      value = random.pick(accepted);
      parsed = validator.safeParse({ ...data, [key]: value });
    }
    if (parsed.success && isValid(parsed.data)) data[key] = value;
  }
  return data;
}

function isNegative(example: unknown): boolean {
  return String(example).startsWith("-");
}

/** Returns the smallest values of the schema that contain `word`: one for each string field. */
export function valuesWith(union: JsonSchema, word: string): unknown[] {
  return formsOf(union).flatMap((schema): unknown[] => {
    const { type, properties, items, additionalProperties } = schema;
    if (type === "string") return schema.enum === undefined && schema.const === undefined ? [word] : [];
    if (typeof items === "object") return valuesWith(items, word).map((value) => [value]);
    const fields =
      properties ?? (typeof additionalProperties === "object" ? { a: additionalProperties } : {});
    return Object.entries(fields).flatMap(([key, field]) =>
      valuesWith(field, word).map((value) => ({ [key]: value })),
    );
  });
}

/** Schemas of the settings that a `reconfigure` fault can change, by key. */
export const changeable = formsOf(format.properties!["faults"]!.items as JsonSchema).find(({ required }) =>
  required!.includes("reconfigure"),
)!.properties!["to"]!.properties!;
