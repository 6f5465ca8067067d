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

/**
 * Serializes the editor schema. The call policy is large and every client kind has one, so it is written once under
 * `$defs`. Readers must resolve the references. The output is not indented, because only programs read it and
 * indentation would add about 300 kB to the download.
 */
export function serializeScenarioSchema(): string {
  const schema = scenarioJsonSchema();
  let callPolicy: unknown;
  JSON.stringify(schema, (_key, value: unknown) => (isPolicy(value) ? (callPolicy ??= value) : value));
  const shared = JSON.stringify(schema, (_key, value: unknown) =>
    isPolicy(value) ? { $ref: "#/$defs/callPolicy", description: value.description } : value,
  );
  const { $defs, ...rest } = JSON.parse(shared) as JsonSchema;
  return `${JSON.stringify({ $defs: { callPolicy, ...$defs }, ...rest })}\n`;
}

function isPolicy(value: unknown): value is JsonSchema {
  return (value as JsonSchema | null)?.properties?.["propagateDeadline"] !== undefined;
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
