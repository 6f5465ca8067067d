const TERM_COLORS = 5;

/**
 * Returns the colors for an election term. Colors repeat every five terms, so only the printed number identifies a
 * term.
 */
export function termColor(term: number): { readonly fill: string; readonly text: string } {
  const index = ((((term - 1) % TERM_COLORS) + TERM_COLORS) % TERM_COLORS) + 1;
  return { fill: `var(--term-${index})`, text: `var(--on-term-${index})` };
}
