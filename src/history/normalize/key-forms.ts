import type { StepColumns } from "../formats/step-columns.ts";
import type { Value } from "../value.ts";

/**
 * Detects keys that appear in a file both as a number and as a string.
 *
 * `1` and `"1"` are treated as the same key, and a note reports this. Recorders mix the two when the request's key
 * comes from a path or form and the response's key does not. The drawback is that a store that distinguishes them may
 * be reported as incorrect.
 */
export class KeyForms {
  readonly #seen = new Set<Value>();

  add(key: Value | undefined): void {
    if (key !== undefined) this.#seen.add(key);
  }

  /** Returns a note for the user, or undefined if no key appears in both forms. */
  describe(steps: StepColumns): string | undefined {
    for (const key of steps.keys) this.#seen.add(key);
    for (const key of this.#seen)
      if (typeof key === "number" && this.#seen.has(String(key)))
        return `The keys ${key} and "${key}" are treated as the same key, as is every number and its quoted form.`;
    return undefined;
  }
}
