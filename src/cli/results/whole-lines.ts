import { closeSync, openSync, readSync } from "node:fs";

export interface Line {
  readonly text: string;
  /** The byte offset of the next line in the file. */
  readonly endByte: number;
}

const CHUNK_BYTES = 1 << 20;

/**
 * Yields the lines of a file without their line breaks. Omits any text after the last line break, because it may be an
 * incomplete line.
 */
export function* wholeLines(file: string): Generator<Line, undefined> {
  const input = openSync(file, "r");
  try {
    const chunk = Buffer.alloc(CHUNK_BYTES);
    /** The chunks read so far of a line that spans several chunks. */
    let pending: Buffer[] = [];
    let endByte = 0;
    for (let size = readSync(input, chunk); size > 0; size = readSync(input, chunk)) {
      let from = 0;
      for (let end = chunk.indexOf(10); end >= 0 && end < size; end = chunk.indexOf(10, from)) {
        const bytes = Buffer.concat([...pending, chunk.subarray(from, end)]);
        pending = [];
        from = end + 1;
        endByte += bytes.length + 1;
        yield { text: bytes.toString("utf8"), endByte };
      }
      pending.push(Buffer.from(chunk.subarray(from, size)));
    }
  } finally {
    closeSync(input);
  }
  return undefined;
}
