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

export const currentScenarioSchema = (): JsonSchema | undefined => useScenarioSchema.getState();

/**
 * Parses the scenario's JSON Schema and inlines its `$ref` references. Every `$ref` is assumed to point to the schema's
 * one shared definition, `callPolicy`, which must come before them in the file. Properties next to a `$ref` override
 * those of the definition.
 */
export function parseScenarioSchema(text: string): JsonSchema {
  let shared: object | undefined;
  return JSON.parse(text, (key, value: unknown) => {
    if (key === "callPolicy") shared = value as object;
    const { $ref, ...own } = (value ?? {}) as { readonly $ref?: string };
    return $ref === undefined ? value : { ...shared, ...own };
  }) as JsonSchema;
}
