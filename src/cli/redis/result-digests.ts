import { hashValue } from "../../base/index.ts";
import type { BatchResult } from "../execution/executor.ts";

/**
 * Stores the row digests of the first result of each task, to verify duplicate results. A duplicate must match, but may
 * have more or fewer rows, because workers return the rows they have when their time limit expires.
 */
export class ResultDigests {
  readonly #digests = new Map<string, string>();

  /** Compares a result with the first result of the same task. */
  compare(task: string, result: BatchResult): "first" | "equal" | "different" {
    const digest = result.ok ? result.value.map(hashValue).join("") : hashValue(result.error);
    const first = this.#digests.get(task);
    if (first === undefined) this.#digests.set(task, digest);
    if (first === undefined) return "first";
    return first.startsWith(digest) || digest.startsWith(first) ? "equal" : "different";
  }
}
