/** The same in fewer and fewer letters. */
export type Wordings = readonly string[];

/** Each in its longest wording, for whoever cannot see them. */
export function spoken(all: readonly Wordings[]): string {
  return all.flatMap(([longest]) => longest ?? []).join(", ");
}

const BETWEEN = 2;

/** Puts the first words that have room into lines of so many letters, each in its longest wording that fits. */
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
