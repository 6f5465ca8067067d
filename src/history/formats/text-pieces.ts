/**
 * Text that may be too large for a single string. Each call to `pieces` iterates over chunks of arbitrary length from
 * the start.
 */
export interface TextPieces {
  /** Approximate total size in bytes. */
  readonly length: number;
  pieces(): Iterable<string>;
}

/** Approximate limit on string length in JavaScript engines. */
export const LONGEST_TEXT = 500_000_000;

export function isTextPieces(source: string | Uint8Array | TextPieces): source is TextPieces {
  return typeof source === "object" && "pieces" in source;
}

/** Concatenates all chunks. Returns undefined if the result would be too long for a string. */
export function joinPieces({ length, pieces }: TextPieces): string | undefined {
  return length > LONGEST_TEXT ? undefined : Array.from(pieces()).join("");
}

/** Longer lines are split. No valid entry is this long. */
const LONGEST_LINE = 64_000_000;

/** Rechunks the text so that each chunk ends at a line boundary. */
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
