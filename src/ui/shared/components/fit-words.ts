/** Wraps text to a maximum line length and line count, and adds an ellipsis if it is truncated. */
export function wrapWords(text: string, letters: number, most: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(" ")) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= letters)
      lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  const shown = lines.slice(0, most);
  const isCut = lines.length > most;
  return shown.map((line, index) => {
    const mark = isCut && index === most - 1 ? "…" : "";
    return (line + mark).length <= letters ? line + mark : `${line.slice(0, Math.max(1, letters - 1))}…`;
  });
}

/** Returns how many whole names fit in the available lines, leaving space for a "+N more" suffix. */
export function fitNames(names: readonly string[], letters: number, most: number): number {
  // Each name has at least one character, so longer lists cannot fit.
  for (let shown = Math.min(names.length, Math.ceil(letters * most)); shown > 0; shown--) {
    const rest = names.length - shown;
    const words = [...names.slice(0, shown), ...(rest === 0 ? [] : [`+${rest} more`])];
    let lines = 1;
    let used = 0;
    for (const word of words) {
      const isFirst = used === 0;
      if (isFirst || used + SEPARATOR + word.length <= letters) {
        used += word.length + (isFirst ? 0 : SEPARATOR);
        continue;
      }
      lines++;
      used = word.length;
    }
    if (lines <= most && words.every((word) => word.length <= letters)) return shown;
  }
  return 0;
}

/** Length of the ` · ` separator. */
const SEPARATOR = 3;
