import { hashValue } from "../../base/index.ts";
import type { Answer } from "../execution/executor.ts";

/**
 * Stores the row digests of the first result of each task, to verify duplicate results. A duplicate must match, but may
 * have more or fewer rows, because workers return the rows they have when their time limit expires.
 */
export class FirstAnswers {
  readonly #digests = new Map<string, string>();

  /** Compares a result with the first result of the same task. */
  compare(task: string, answer: Answer): "first" | "equal" | "different" {
    const digest = answer.ok ? answer.value.map(hashValue).join("") : hashValue(answer.error);
    const first = this.#digests.get(task);
    if (first === undefined) this.#digests.set(task, digest);
    if (first === undefined) return "first";
    return first.startsWith(digest) || digest.startsWith(first) ? "equal" : "different";
  }
}
