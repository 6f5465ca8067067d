/** A text that may be too large for one string: in pieces of any length, from the beginning each time they are asked for. */
export interface TextPieces {
  /** Bytes of it all, more or less. */
  readonly length: number;
  pieces(): Iterable<string>;
}

/** No engine holds a longer string. */
export const LONGEST_TEXT = 500_000_000;

export function isTextPieces(source: string | Uint8Array | TextPieces): source is TextPieces {
  return typeof source === "object" && "pieces" in source;
}

/** All in one string; undefined when that would be too long. */
export function joinPieces({ length, pieces }: TextPieces): string | undefined {
  return length > LONGEST_TEXT ? undefined : Array.from(pieces()).join("");
}

/** A line longer than this is cut: no entry is. */
const LONGEST_LINE = 64_000_000;

/** The same text in pieces that end where a line does. */
export function* wholeLines(pieces: Iterable<string>): Generator<string> {
  let begun: string[] = [];
  let length = 0;
  for (const piece of pieces) {
    const end = length > LONGEST_LINE ? piece.length : piece.lastIndexOf("\n") + 1;
    if (end > 0) {
      yield begun.join("") + piece.slice(0, end);
      begun = [];
      length = 0;
    }
    begun.push(piece.slice(end));
    length += piece.length - end;
  }
  const rest = begun.join("");
  if (rest !== "") yield rest;
}
