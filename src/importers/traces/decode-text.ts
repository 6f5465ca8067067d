/**
 * Decodes a file that may be gzipped. `DecompressionStream` cannot do this: browsers reject a file with several members,
 * and discard the pending output at an error. fflate does not verify checksums.
 */
import {
  Z_BUF_ERROR,
  Z_NO_FLUSH,
  Z_OK,
  Z_STREAM_END,
  zlibInflate,
  zlibInflateInit2,
  zlibInflateReset,
  ZStream,
} from "pako";

/** With `corrupt`, the text that was delivered can be wrong anywhere. With `truncated`, it only ends early. */
export type Integrity = "intact" | "truncated" | "corrupt";

/** zlib's parameter for a window of 32 kB and a gzip header. */
const GZIP_WINDOW_BITS = 15 + 16;
const PIECE_BYTES = 1 << 16;

/** Decodes UTF-8 text, and calls `onText` with each piece up to the point at which any damage is detected. */
export async function decodeStream(
  chunks: AsyncIterable<Uint8Array>,
  onText: (text: string) => void,
): Promise<Integrity> {
  const decoder = new TextDecoder();
  // Streaming is much slower, and is needed only if a piece can end within a character.
  const deliver = (bytes: Uint8Array): void => {
    if (bytes.length > 0) onText(decoder.decode(bytes, { stream: bytes.at(-1)! >= 0x80 }));
  };
  const stream = new ZStream();
  zlibInflateInit2(stream, GZIP_WINDOW_BITS);
  stream.output = new Uint8Array(PIECE_BYTES);
  let isGzip: boolean | undefined;
  let isInMember = false;
  for await (const chunk of chunks) {
    // No text starts with the first byte of gzip's header.
    if (chunk.length > 0) isGzip ??= chunk[0] === 0x1f;
    if (isGzip !== true) {
      deliver(chunk);
      continue;
    }
    [stream.input, stream.next_in, stream.avail_in] = [chunk, 0, chunk.length];
    while (stream.avail_in > 0 || (isInMember && stream.avail_out === 0)) {
      // Zeros can pad a member.
      if (!isInMember && chunk[stream.next_in] === 0) {
        stream.next_in++;
        stream.avail_in--;
        continue;
      }
      [stream.next_out, stream.avail_out] = [0, PIECE_BYTES];
      const status = zlibInflate(stream, Z_NO_FLUSH);
      deliver(stream.output.subarray(0, stream.next_out));
      isInMember = status !== Z_STREAM_END;
      if (!isInMember) zlibInflateReset(stream);
      else if (status !== Z_OK && status !== Z_BUF_ERROR) return "corrupt";
    }
  }
  return isInMember ? "truncated" : "intact";
}
