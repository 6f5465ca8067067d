import { err, ok, type Result } from "../result.ts";

// The engine compiles without DOM or Node types, but every supported runtime implements the Encoding Standard.
declare const TextDecoder: new () => { decode(bytes: Uint8Array): string };
declare const TextEncoder: new () => { encode(text: string): Uint8Array };

/**
 * The location of the first invalid UTF-8 byte. `line` and `column` are one-based, and columns count UTF-16 code units.
 */
export interface Utf8Error {
  readonly offset: number;
  readonly line: number;
  readonly column: number;
  readonly byte: number;
}

const REPLACEMENT_CHARACTER = "\ufffd";
const REPLACEMENT_BYTES = [0xef, 0xbf, 0xbd];
const BYTE_ORDER_MARK = [0xef, 0xbb, 0xbf];

/** Decodes UTF-8 and rejects invalid sequences. Skips a leading byte order mark. */
export function decodeUtf8(bytes: Uint8Array): Result<string, Utf8Error> {
  // The `fatal` option is not used because its exception has no position.
  const text = new TextDecoder().decode(bytes);
  const error = findInvalidSequence(bytes, text);
  return error === undefined ? ok(text) : err(error);
}

/** Locates the first replacement character in `text` that the decoder inserted, as opposed to one encoded in `bytes`. */
function findInvalidSequence(bytes: Uint8Array, text: string): Utf8Error | undefined {
  let offset = hasBytesAt(bytes, 0, BYTE_ORDER_MARK) ? BYTE_ORDER_MARK.length : 0;
  for (let start = 0; ;) {
    const index = text.indexOf(REPLACEMENT_CHARACTER, start);
    if (index < 0) return undefined;
    offset += new TextEncoder().encode(text.slice(start, index)).length;
    if (!hasBytesAt(bytes, offset, REPLACEMENT_BYTES)) {
      const lines = text.slice(0, index).split("\n");
      return { offset, line: lines.length, column: lines.at(-1)!.length + 1, byte: bytes[offset]! };
    }
    offset += REPLACEMENT_BYTES.length;
    start = index + 1;
  }
}

function hasBytesAt(bytes: Uint8Array, offset: number, expected: readonly number[]): boolean {
  return expected.every((byte, index) => bytes[offset + index] === byte);
}
