import { create } from "zustand";
import type { JsonSchema } from "../../../session/index.ts";

/** The format's schema, fetched once, beside the page. Without it nothing is offered or explained. */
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

/** What the file refers to stands in its first part; what stands beside a reference is the place's own. */
export function readFormat(text: string): JsonSchema {
  let shared: object | undefined;
  return JSON.parse(text, (key, value: unknown) => {
    if (key === "callPolicy") shared = value as object;
    const { $ref, ...own } = (value ?? {}) as { readonly $ref?: string };
    return $ref === undefined ? value : { ...shared, ...own };
  }) as JsonSchema;
}
