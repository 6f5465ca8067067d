/** Wraps text to a maximum line length and line count, and adds an ellipsis if it is truncated. */
export function wrapWords(text: string, maxChars: number, maxLines: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(" ")) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= maxChars)
      lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  const shown = lines.slice(0, maxLines);
  const isTruncated = lines.length > maxLines;
  return shown.map((line, index) => {
    const mark = isTruncated && index === maxLines - 1 ? "…" : "";
    return (line + mark).length <= maxChars ? line + mark : `${line.slice(0, Math.max(1, maxChars - 1))}…`;
  });
}

/** Returns how many whole names fit in one line, leaving space for a "+N more" suffix. */
export function fitNames(names: readonly string[], maxChars: number): number {
  // Each name has at least one character, so at most `maxChars` names can fit.
  for (let shown = Math.min(names.length, Math.ceil(maxChars)); shown > 0; shown--) {
    const suffix = shown < names.length ? [`+${names.length - shown} more`] : [];
    if ([...names.slice(0, shown), ...suffix].join(" · ").length <= maxChars) return shown;
  }
  return 0;
}

/**
 * Truncates a name in the middle, because names within a system often differ only at the end: `postgres-replica-1`
 * becomes `postgr…lica-1`.
 */
export function shortName(name: string, maxChars: number): string {
  const maxLength = Math.max(3, Math.floor(maxChars));
  if (name.length <= maxLength) return name;
  const end = Math.ceil((maxLength - 1) / 2);
  return `${name.slice(0, maxLength - 1 - end)}…${name.slice(name.length - end)}`;
}

/** Approximate character width of a bold label, in ems. */
export const CHAR_WIDTH_EM = 0.6;

/** Estimates the width of a text, in pixels. An average Inter glyph is slightly wider than half the font size. */
export function textWidth(text: string, size = 12): number {
  return text.length * size * 0.57;
}
