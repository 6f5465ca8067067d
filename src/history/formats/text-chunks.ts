/**
 * Text that may be too large for a single string. Each call to `pieces` returns a new iteration from the start of the
 * text. Chunks may have any length.
 */
export interface TextChunks {
  /** Approximate total size in bytes. */
  readonly length: number;
  pieces(): Iterable<string>;
}

/** Approximate limit on string length in JavaScript engines. */
export const MAX_STRING_LENGTH = 500_000_000;

export function isTextChunks(source: string | Uint8Array | TextChunks): source is TextChunks {
  return typeof source === "object" && "pieces" in source;
}

/** Concatenates all chunks. Returns undefined if the result would be too long for a string. */
export function joinTextChunks({ length, pieces }: TextChunks): string | undefined {
  return length > MAX_STRING_LENGTH ? undefined : Array.from(pieces()).join("");
}

/** Longer lines are split. No valid entry is this long. */
const MAX_LINE_LENGTH = 64_000_000;

/** Rechunks the text so that each chunk ends at a line boundary. */
export function* alignChunksToLines(pieces: Iterable<string>): Generator<string> {
  let pending: string[] = [];
  let length = 0;
  for (const piece of pieces) {
    const end = length > MAX_LINE_LENGTH ? piece.length : piece.lastIndexOf("\n") + 1;
    if (end > 0) {
      yield pending.join("") + piece.slice(0, end);
      pending = [];
      length = 0;
    }
    pending.push(piece.slice(end));
    length += piece.length - end;
  }
  const rest = pending.join("");
  if (rest !== "") yield rest;
}
