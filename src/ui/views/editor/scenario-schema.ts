import { create } from "zustand";
import type { JsonSchema } from "../../../session/index.ts";

/**
 * The scenario JSON Schema, fetched once from the web app's directory. Completion and help are unavailable until it
 * loads.
 */
export const useScenarioSchema = create<JsonSchema | undefined>(() => undefined);

let isRequested = false;

export function loadScenarioSchema(): void {
  if (isRequested) return;
  isRequested = true;
  void fetch("scenario.schema.json")
    .then(async (response) => {
      if (response.ok) useScenarioSchema.setState(parseScenarioSchema(await response.text()), true);
      else isRequested = false;
    })
    .catch(() => {
      isRequested = false;
    });
}

/** Parses the published schema, and inlines the subschemas that it shares to save space. */
export function parseScenarioSchema(text: string): JsonSchema {
  const shared = new Map<string | undefined, JsonSchema>();
  return JSON.parse(text, (key, value: JsonSchema | null) => {
    const { $ref, ...own } = shared.has(value?.$ref) ? value! : {};
    const inlined = $ref === undefined ? value : { ...shared.get($ref), ...own };
    return /^shared\d+$/.test(key) ? void shared.set(`#/$defs/${key}`, inlined!) : inlined;
  }) as JsonSchema;
}

export const currentScenarioSchema = (): JsonSchema | undefined => useScenarioSchema.getState();

/** Returns the values to suggest. A name has none, because the valid names depend on the scenario. */
export function literalsOf(schema: JsonSchema): readonly unknown[] {
  if (schema.const !== undefined) return [schema.const];
  if (schema.type === "boolean") return [true, false];
  return schema.enum ?? (schema.title === "a name" ? [] : (schema.examples ?? []));
}
