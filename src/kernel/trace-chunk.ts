import { VarintReader, VarintWriter } from "../base/index.ts";

/**
 * Log2 of the records per chunk. A chunk's payload array must fit in the JavaScript engine's regular heap pages: an
 * array of 16,384 elements needs its own pages and was 20 times slower.
 */
export const CHUNK_BITS = 12;
export const CHUNK_SIZE = 1 << CHUNK_BITS;

/** Number of 32-bit words per record. All fields except the time are packed together for cache locality. */
export const WORDS = 3;

/** The fields of a chunk's records. */
export interface Fields {
  readonly timeUs: Float64Array;
  /**
   * Three 32-bit words per record, holding these fields of `TraceColumns`:
   *
   * - Word 0: `node` (low 16 bits) and `peer` (high 16 bits).
   * - Word 1: `cause`.
   * - Word 2: `kind` (low 8 bits) and `tag`, the ID of the message or timer name.
   */
  readonly words: Int32Array;
  /**
   * For each record, how long its message waited at a busy or paused receiver, µs. The array is allocated when the
   * first such wait is recorded.
   */
  waitUs?: Float64Array | undefined;
}

/** The fields of a full chunk in about five bytes per record. */
export interface PackedFields {
  readonly bytes: Uint8Array;
  /** The distinct pairs of words 0 and 2. */
  readonly pairs: Int32Array;
  readonly hasWaits: boolean;
}

export function createFields(): Fields {
  return { timeUs: new Float64Array(CHUNK_SIZE), words: new Int32Array(CHUNK_SIZE * WORDS) };
}

/** Packs a full chunk whose first record has the index `first`. Times and causes are stored as differences. */
export function packFields({ timeUs, words, waitUs }: Fields, first: number): PackedFields {
  const writer = new VarintWriter();
  const pairs: number[] = [];
  const ids = new Map<number, Map<number, number>>();
  for (let offset = 0; offset < CHUNK_SIZE; offset++) {
    const nodes = words[offset * WORDS]!;
    const kindAndTag = words[offset * WORDS + 2]!;
    let byNodes = ids.get(kindAndTag);
    if (byNodes === undefined) ids.set(kindAndTag, (byNodes = new Map()));
    let id = byNodes.get(nodes);
    if (id === undefined) byNodes.set(nodes, (id = pairs.push(nodes, kindAndTag) / 2 - 1));
    writer.write(id);
    writer.write(timeUs[offset]! - (offset === 0 ? 0 : timeUs[offset - 1]!));
    writer.write((first + offset - words[offset * WORDS + 1]!) >>> 0);
    if (waitUs !== undefined) writer.write(waitUs[offset]!);
  }
  return { bytes: writer.finish(), pairs: new Int32Array(pairs), hasWaits: waitUs !== undefined };
}

export function unpackFields({ bytes, pairs, hasWaits }: PackedFields, first: number): Fields {
  const reader = new VarintReader(bytes);
  const { timeUs, words } = createFields();
  const waitUs = hasWaits ? new Float64Array(CHUNK_SIZE) : undefined;
  for (let offset = 0, nowUs = 0; offset < CHUNK_SIZE; offset++) {
    const id = reader.read();
    timeUs[offset] = nowUs += reader.read();
    words[offset * WORDS] = pairs[2 * id]!;
    words[offset * WORDS + 1] = first + offset - reader.read();
    words[offset * WORDS + 2] = pairs[2 * id + 1]!;
    if (waitUs !== undefined) waitUs[offset] = reader.read();
  }
  return { timeUs, words, waitUs };
}
