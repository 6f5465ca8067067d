import { create } from "zustand";
import type { JsonSchema } from "../../../session/index.ts";

/**
 * The scenario JSON Schema, fetched once from the web app's directory. Completion and help are unavailable until it
 * loads.
 */
export const useFormat = create<JsonSchema | undefined>(() => undefined);

let asked = false;

export function loadFormat(): void {
  if (asked) return;
  asked = true;
  void fetch("scenario.schema.json")
    .then(async (answer) => {
      if (answer.ok) useFormat.setState(readFormat(await answer.text()), true);
      else asked = false;
    })
    .catch(() => {
      asked = false;
    });
}

export const formatNow = (): JsonSchema | undefined => useFormat.getState();

/**
 * Parses the schema and inlines each `$ref` as `callPolicy`, which must precede its references in the file. Properties
 * next to a `$ref` take precedence.
 */
export function readFormat(text: string): JsonSchema {
  let shared: object | undefined;
  return JSON.parse(text, (key, value: unknown) => {
    if (key === "callPolicy") shared = value as object;
    const { $ref, ...own } = (value ?? {}) as { readonly $ref?: string };
    return $ref === undefined ? value : { ...shared, ...own };
  }) as JsonSchema;
}
