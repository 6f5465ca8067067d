/** Minimum line width, used for narrower terminals. */
const MIN_WIDTH = 40;

/** Wraps long lines at spaces. Continuation lines are indented by two more columns. */
export function wrap(text: string, width: number): string {
  const maxWidth = Math.max(width, MIN_WIDTH);
  return text
    .split("\n")
    .map((line) => (line.length <= maxWidth ? line : wrapLine(line, maxWidth)))
    .join("\n");
}

function wrapLine(line: string, width: number): string {
  const indent = `${/^ */.exec(line)![0]}  `;
  const lines: string[] = [];
  let rest = line;
  while (rest.length > width) {
    const space = rest.lastIndexOf(" ", width);
    // Do not break a word that is longer than a line, so that it can be copied.
    const end = space > indent.length ? space : rest.indexOf(" ", width);
    if (end < 0) break;
    lines.push(rest.slice(0, end).trimEnd());
    rest = `${indent}${rest.slice(end + 1).trimStart()}`;
  }
  return [...lines, rest].join("\n");
}
