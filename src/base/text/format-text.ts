/** Formats a count with its noun, such as `1 node` or `1,200 nodes`. Pass `plural` for irregular nouns. */
export function pluralize(count: number, noun: string, plural = `${noun}s`): string {
  return `${groupDigits(count)} ${count === 1 ? noun : plural}`;
}

/** Formats an integer with thousands separators: `1,200`. */
export function groupDigits(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ",");
}

/** Truncates text to at most 60 characters for use in an error message. */
export function shorten(text: string): string {
  return text.length <= 60 ? text : `${text.slice(0, 57)}…`;
}
