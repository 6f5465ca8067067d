import { describeChecks } from "./describe-checks.ts";
import { claimFunctions } from "../claims/functions.ts";
import { documentJsonSchema } from "./json-schema.ts";
import { METRIC_CLAUSES } from "../metrics/metric-request.ts";
import { allMetrics } from "../metrics/registry.ts";
import { programs } from "../programs.ts";
import type { JsonSchema } from "./schema-walk.ts";

/**
 * Returns the scenario JSON Schema for editors. It adds names and descriptions from the registries, for completion and
 * hover text.
 */
export function scenarioJsonSchema(): JsonSchema {
  cachedSchema ??= withNames(documentJsonSchema());
  return cachedSchema;
}

/** The minimum size of a subschema that is worth sharing, in characters. */
const MIN_SHARED_LENGTH = 80;

/**
 * Serializes the editor schema. Each subschema that repeats, such as the call policy, is written once, as
 * `$defs/shared1` and so on. These come first, each after those that it refers to. The output is not indented, because
 * only programs read it.
 */
export function serializeScenarioSchema(): string {
  const text = JSON.stringify(scenarioJsonSchema());
  const counts = new Map<string, number>();
  const shared = new Map<string, JsonSchema>();
  const names = new Map<string, string>();
  // Both passes visit the values in the same order, children first.
  const keys: (readonly string[])[] = [];
  JSON.parse(text, (_key, value: unknown) => {
    keys.push(sharingKeys(value));
    for (const key of new Set(keys.at(-1))) counts.set(key, (counts.get(key) ?? 0) + 1);
    return value;
  });
  const share = (key: string | undefined, schema: JsonSchema): JsonSchema => {
    if (key === undefined || counts.get(key) === 1 || JSON.stringify(schema).length < MIN_SHARED_LENGTH)
      return schema;
    if (!names.has(key)) {
      names.set(key, `shared${names.size + 1}`);
      shared.set(names.get(key)!, schema);
    }
    return { $ref: `#/$defs/${names.get(key)!}` };
  };
  let visited = 0;
  const { $defs, ...rest } = JSON.parse(text, (_key, value: JsonSchema) => {
    const [bodyKey, wholeKey] = keys[visited++]!;
    if (bodyKey === undefined) return value;
    const { description, ...body } = value;
    return description === undefined
      ? share(bodyKey, body)
      : share(wholeKey, { ...share(bodyKey, body), description });
  }) as JsonSchema;
  return `${JSON.stringify({ $defs: { ...Object.fromEntries(shared), ...$defs }, ...rest })}\n`;
}

/** Returns the JSON of a subschema without and with its description. Returns nothing for any other value. */
function sharingKeys(value: unknown): string[] {
  const schema = value as JsonSchema | null;
  const isSchema = typeof schema?.type === "string" || [schema?.type, schema?.anyOf].some(Array.isArray);
  return isSchema ? [JSON.stringify({ ...schema, description: undefined }), JSON.stringify(schema)] : [];
}

let cachedSchema: JsonSchema | undefined;

function withNames(schema: JsonSchema): JsonSchema {
  const { checks, metrics: wanted, claims, ...others } = schema.properties!;
  const families = Object.keys(programs).filter((name) =>
    describeChecks().some(([one]) => one.startsWith(`${name}/`)),
  );
  const all = families.map((name) => [`${name}/*`, `All invariants of ${name}.`] as const);
  const named: Readonly<Record<string, JsonSchema>> = {
    checks: { ...checks, items: checkEntry([...describeChecks(), ...all]) },
    metrics: {
      ...wanted,
      items: withClauses(oneOfNames(allMetrics().map(({ name, description }) => [name, description]))),
    },
    claims: withExpressions(claims!),
  };
  const properties = Object.keys(schema.properties!).map((key) => [key, named[key] ?? others[key]!] as const);
  return { ...schema, properties: Object.fromEntries(properties) };
}

type Named = readonly (readonly [name: string, says: string])[];

/** Returns the schema of a `checks` entry: a check name, or a map from one name to its expected verdict. */
function checkEntry(names: Named): JsonSchema {
  const expectation = { type: "object", additionalProperties: { enum: ["valid", "invalid"] } };
  return { anyOf: [oneOfNames(names), { ...expectation, minProperties: 1, maxProperties: 1 }] };
}

function oneOfNames(names: Named): JsonSchema {
  return { type: "string", anyOf: names.map(([name, description]) => ({ const: name, description })) };
}

/** Also accepts metrics with node and time clauses, such as `latency p99 of c1 from 2s to 6s`. */
function withClauses({ anyOf = [], ...names }: JsonSchema): JsonSchema {
  const limited = { pattern: "\\s(of|endpoint|edge|from|to|number|>=|<=)\\s", description: METRIC_CLAUSES };
  return { ...names, anyOf: [...anyOf, limited] };
}

/**
 * Adds the functions that a claim can call, such as `metric(…)`, as editor suggestions for the claim's expression (its
 * `expect` key). They are starting points, not complete expressions.
 */
function withExpressions(claims: JsonSchema): JsonSchema {
  const items = claims.items as JsonSchema;
  const forms = Object.values(claimFunctions).map(({ form }) => form);
  const expect = { ...items.properties!["expect"], examples: forms };
  return { ...claims, items: { ...items, properties: { ...items.properties, expect } } };
}
