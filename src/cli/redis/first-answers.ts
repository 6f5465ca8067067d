import { hashValue } from "../../base/index.ts";
import type { Answer } from "../execution/executor.ts";

/**
 * Remembers the first answer to each task by the digests of its rows. A later one must be equal, but may have more rows or fewer:
 * workers answer after a time with what they have.
 */
export class FirstAnswers {
  readonly #digests = new Map<string, string>();

  /** How an answer stands to the first one. */
  compare(task: string, answer: Answer): "first" | "equal" | "different" {
    const digest = answer.ok ? answer.value.map(hashValue).join("") : hashValue(answer.error);
    const first = this.#digests.get(task);
    if (first === undefined) this.#digests.set(task, digest);
    if (first === undefined) return "first";
    return first.startsWith(digest) || digest.startsWith(first) ? "equal" : "different";
  }
}
