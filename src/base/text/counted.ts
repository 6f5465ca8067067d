/** A number with its noun: `1 node`, `1,200 nodes`. Nouns whose plural is no `s` bring it. */
export function counted(count: number, noun: string, plural = `${noun}s`): string {
  return `${groupDigits(count)} ${count === 1 ? noun : plural}`;
}

/** Formats an integer with thousands separators: `1,200`. */
export function groupDigits(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ",");
}
