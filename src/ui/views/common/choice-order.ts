import { hashValue } from "../../../base/index.ts";
import type { Prediction } from "../../shared/catalog/scenarios.ts";

/** Choices that refer to the others make sense only after them. */
const REFERS_TO_OTHERS = /^(both|neither|(all|none) of (them|these|the above))\.?$/i;

/**
 * Returns a question's choices in the order in which they are shown, each with its zero-based index in the file.
 * Authors tend to write the correct choice last, so the order comes from a hash of the text. It is the same for all
 * students and on paper.
 */
export function orderChoices({
  question,
  choices,
}: Pick<Prediction, "question" | "choices">): { readonly index: number; readonly text: string }[] {
  const all = choices.map((text, index) => ({ index, text }));
  const rank = (text: string): string => hashValue([question, text]);
  return [
    ...all
      .filter(({ text }) => !REFERS_TO_OTHERS.test(text))
      .toSorted((a, b) => (rank(a.text) < rank(b.text) ? -1 : 1)),
    ...all.filter(({ text }) => REFERS_TO_OTHERS.test(text)),
  ];
}
