import * as z from "zod";
import { scenarioFormat } from "./scenario-schema.ts";
import type { Path } from "../parse/source-location.ts";
import * as walk from "./schema-walk.ts";
import type { JsonSchema } from "./schema-walk.ts";

type Writable = Record<string, unknown>;

/** Custom fields in a Zod schema's metadata. */
interface FieldMeta {
  readonly variants?: Readonly<Record<string, z.ZodType>>;
  readonly forms?: readonly string[];
}

/** Returns the JSON Schema of a scenario, generated from the Zod schema that validates it. */
export function documentJsonSchema(): JsonSchema {
  const { schema } = scenarioFormat();
  if (cached?.of !== schema) cached = { of: schema, jsonSchema: convert(schema) };
  return cached.jsonSchema;
}

let cached: { readonly of: z.ZodType; readonly jsonSchema: JsonSchema } | undefined;

function convert(schema: z.ZodType): JsonSchema {
  return z.toJSONSchema(schema, {
    io: "input",
    unrepresentable: "any",
    override: ({ jsonSchema }) => {
      const { variants, forms, ...rest } = jsonSchema as Writable & FieldMeta;
      if (variants !== undefined) rest["anyOf"] = Object.values(variants).map(convertSubschema);
      if (forms !== undefined && forms.length > 0) rest["examples"] = forms;
      for (const key of Object.keys(jsonSchema)) delete (jsonSchema as Writable)[key];
      Object.assign(jsonSchema, rest);
    },
  }) as JsonSchema;
}

function convertSubschema(schema: z.ZodType): JsonSchema {
  const { $schema: _, ...rest } = convert(schema) as JsonSchema & { $schema?: string };
  return rest;
}

/** Wrappers for the lookup functions in `schema-walk.ts` that pass the scenario's JSON Schema as the first argument. */
export const schemasAt = (path: Path, data: unknown): readonly JsonSchema[] =>
  walk.schemasAt(documentJsonSchema(), path, data);
/** Returns the default value of the setting at `path`, if it has one. */
export const defaultAt = (path: Path, data: unknown): unknown =>
  [...walk.declaredAt(documentJsonSchema(), path, data), ...schemasAt(path, data)].find(
    (schema) => schema.default !== undefined,
  )?.default;
export const keysAt = (path: Path, data: unknown): string[] => walk.keysAt(documentJsonSchema(), path, data);
export const knownPaths = (data: unknown): string[] => walk.knownPaths(documentJsonSchema(), data);
