/** Variants of a label, from longest to shortest. */
export type Wordings = readonly string[];

/** Joins the longest variant of each label, for screen readers. */
export function spoken(all: readonly Wordings[]): string {
  return all.flatMap(([longest]) => longest ?? []).join(", ");
}

const BETWEEN = 2;

/**
 * Packs labels, in order, into a limited number of fixed-width lines. Uses the longest variant that fits the line
 * width, and skips labels that do not fit.
 */
export function packedWords(all: readonly Wordings[], letters: number, most: number): readonly string[][] {
  const lines: { readonly words: string[]; left: number }[] = [];
  for (const wordings of all) {
    const text = wordings.find(({ length }) => length <= letters);
    if (text === undefined) continue;
    let line = lines.find(({ left }) => left >= text.length + BETWEEN);
    if (line === undefined) {
      if (lines.length >= most) continue;
      lines.push((line = { words: [], left: letters + BETWEEN }));
    }
    line.words.push(text);
    line.left -= text.length + BETWEEN;
  }
  return lines.map(({ words }) => words);
}
