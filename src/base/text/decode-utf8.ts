import { err, ok, type Result } from "../result.ts";

/**
 * The location of the first invalid UTF-8 byte. `line` and `column` are one-based, and columns count UTF-16 code units.
 */
export interface Utf8Error {
  readonly offset: number;
  readonly line: number;
  readonly column: number;
  readonly byte: number;
}

/** Number of UTF-16 code units to convert per call. It is below every engine's argument limit for `apply`. */
const CHUNK_UNITS = 8192;

/**
 * Decodes UTF-8 strictly, rejecting overlong forms, surrogates, code points above U+10FFFF and truncated sequences
 * (Unicode 15, table 3-7). Skips a leading byte order mark. Engine modules cannot use `TextDecoder`.
 */
export function decodeUtf8(bytes: Uint8Array): Result<string, Utf8Error> {
  const units = new Uint16Array(CHUNK_UNITS);
  const parts: string[] = [];
  let filled = 0;
  let offset = hasByteOrderMark(bytes) ? 3 : 0;
  while (offset < bytes.length) {
    const lead = bytes[offset]!;
    if (lead < 0x80) {
      units[filled++] = lead;
      offset++;
    } else {
      const length = sequenceLength(bytes, offset);
      if (length === 0) return err(locate(bytes, offset, parts.join("") + toText(units, filled)));
      filled = writeSequence(bytes, offset, length, units, filled);
      offset += length;
    }
    if (filled >= CHUNK_UNITS - 1) {
      parts.push(toText(units, filled));
      filled = 0;
    }
  }
  parts.push(toText(units, filled));
  return ok(parts.join(""));
}

function hasByteOrderMark(bytes: Uint8Array): boolean {
  return bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf;
}

function toText(units: Uint16Array, length: number): string {
  return String.fromCharCode.apply(null, units.subarray(0, length) as unknown as number[]);
}

/** Returns the length of the multibyte sequence at `offset`, or 0 if it is malformed. */
function sequenceLength(bytes: Uint8Array, offset: number): number {
  const lead = bytes[offset]!;
  const length =
    lead >= 0xc2 && lead <= 0xdf
      ? 2
      : lead >= 0xe0 && lead <= 0xef
        ? 3
        : lead >= 0xf0 && lead <= 0xf4
          ? 4
          : 0;
  if (length === 0) return 0;
  for (let index = 1; index < length; index++) {
    const byte = bytes[offset + index];
    if (byte === undefined || byte < 0x80 || byte > 0xbf) return 0;
  }
  return isAllowedSecond(lead, bytes[offset + 1]!) ? length : 0;
}

/**
 * Validates the second byte, which rules out overlong forms (E0, F0), surrogates (ED) and code points above U+10FFFF
 * (F4).
 */
function isAllowedSecond(lead: number, second: number): boolean {
  if (lead === 0xe0) return second >= 0xa0;
  if (lead === 0xed) return second <= 0x9f;
  if (lead === 0xf0) return second >= 0x90;
  if (lead === 0xf4) return second <= 0x8f;
  return true;
}

function writeSequence(
  bytes: Uint8Array,
  offset: number,
  length: number,
  units: Uint16Array,
  filled: number,
): number {
  let point = bytes[offset]! & (0xff >> (length + 1));
  for (let index = 1; index < length; index++) point = (point << 6) | (bytes[offset + index]! & 0x3f);
  if (point < 0x10000) {
    units[filled] = point;
    return filled + 1;
  }
  units[filled] = 0xd800 + ((point - 0x10000) >> 10);
  units[filled + 1] = 0xdc00 + ((point - 0x10000) & 0x3ff);
  return filled + 2;
}

function locate(bytes: Uint8Array, offset: number, before: string): Utf8Error {
  const lineStart = before.lastIndexOf("\n") + 1;
  const line = before.split("\n").length;
  return { offset, line, column: before.length - lineStart + 1, byte: bytes[offset]! };
}
