/**
 * Returns the number of the correct choice after an edit of the lines of choices, or 0 if that choice is gone.
 *
 * @param correct - Text of the correct choice. It may be missing from `before`, as between a cut and a paste.
 */
export function followKey(before: readonly string[], after: readonly string[], correct: string): number {
  const [old, lines] = [before.map((line) => line.trim()), after.map((line) => line.trim())];
  const isReworded = old.length === lines.length && old.filter((text, at) => text !== lines[at]).length === 1;
  const line = isReworded && old.includes(correct) ? old.indexOf(correct) : lines.indexOf(correct);
  return (lines[line] ?? "") === "" ? 0 : lines.slice(0, line + 1).filter(Boolean).length;
}
