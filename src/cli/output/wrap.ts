/** Narrower terminals are written to as if they had so many columns. */
const LEAST_WIDTH = 40;

/** Text with its long lines broken at spaces; what follows of a line stands two columns further in than its beginning. */
export function wrap(text: string, width: number): string {
  const most = Math.max(width, LEAST_WIDTH);
  return text
    .split("\n")
    .map((line) => (line.length <= most ? line : wrapLine(line, most)))
    .join("\n");
}

function wrapLine(line: string, width: number): string {
  const indent = `${/^ */.exec(line)![0]}  `;
  const lines: string[] = [];
  let rest = line;
  while (rest.length > width) {
    const space = rest.lastIndexOf(" ", width);
    // A word that is longer than a line stays whole, to be copied.
    const end = space > indent.length ? space : rest.indexOf(" ", width);
    if (end < 0) break;
    lines.push(rest.slice(0, end).trimEnd());
    rest = `${indent}${rest.slice(end + 1).trimStart()}`;
  }
  return [...lines, rest].join("\n");
}
