import type { StepColumns } from "../formats/step-columns.ts";
import type { Value } from "../value.ts";

/**
 * Keys that stand in a file as numbers and in quotes.
 *
 * Decision: `1` and `"1"` are one key, and a note says so. Recorders mix the two where a request's key comes out of a path or a
 * form and an answer's does not. Counter-example: a store that tells them apart, whose right answers may look wrong here.
 */
export class KeyForms {
  readonly #seen = new Set<Value>();

  add(key: Value | undefined): void {
    if (key !== undefined) this.#seen.add(key);
  }

  /** For people: one sentence; undefined where every key has one form. */
  describe(steps: StepColumns): string | undefined {
    for (const key of steps.keys) this.#seen.add(key);
    for (const key of this.#seen)
      if (typeof key === "number" && this.#seen.has(String(key)))
        return `The keys ${key} and "${key}" count as one, as does every number in quotes.`;
    return undefined;
  }
}
