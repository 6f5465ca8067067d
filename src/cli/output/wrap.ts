import wrapAnsi from "wrap-ansi";

/** Minimum line width, used for narrower terminals. */
const MIN_WIDTH = 40;

/**
 * Wraps long lines at spaces. Continuation lines are indented by two more columns. A word that is longer than a line is
 * not broken, so that it can be copied.
 */
export function wrap(text: string, width: number): string {
  const maxWidth = Math.max(width, MIN_WIDTH);
  return text
    .split("\n")
    .map((line) => (line.length <= maxWidth ? line : wrapLine(line, maxWidth)))
    .join("\n");
}

function wrapLine(line: string, width: number): string {
  const indent = /^ */.exec(line)![0];
  const hangingIndent = `${indent}  `;
  const wrapped = wrapAnsi(line.trimStart(), width - hangingIndent.length);
  return indent + wrapped.replaceAll("\n", `\n${hangingIndent}`);
}
