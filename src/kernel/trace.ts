import { countLeading } from "../base/index.ts";
import {
  CHUNK_BITS,
  CHUNK_SIZE,
  createFields,
  packFields,
  unpackFields,
  WORDS,
  type Fields,
  type PackedFields,
} from "./trace-chunk.ts";

/**
 * How much the trace records. `full` records event fields and payloads, `summary` records only the fields, and `off`
 * records nothing. The level affects neither the run nor its fingerprint.
 *
 * The trace holds one record per event in typed arrays. Records are stored in chunks of 4,096, and forks share full
 * chunks.
 *
 * A record's `cause` is the record whose handler scheduled the event, so a message is sent at the time of its cause.
 * This is enough to derive happens-before, an event's causal past and future, and the lines of a space-time diagram.
 */
export type TraceLevel = "full" | "summary" | "off";

/** A copy of the columns for records in [from, from + count). It can be transferred to another thread. */
export interface TraceColumns {
  readonly from: number;
  readonly count: number;
  /** Virtual time in microseconds. */
  readonly timeUs: Float64Array;
  /** The `EventKind`. */
  readonly kind: Uint8Array;
  /** The node on which the event occurred. */
  readonly node: Uint16Array;
  /** The other node involved, such as a message's sender. */
  readonly peer: Uint16Array;
  /** The message or timer name, as an index into the run's name table. */
  readonly tag: Uint16Array;
  /** Index of the record that caused this one, or NO_CAUSE for external events. */
  readonly cause: Uint32Array;
  /**
   * For a message delivery, the microseconds that the message waited because its receiver was busy or paused. It is 0
   * for other events.
   */
  readonly waitUs: Float64Array;
}

export const NO_CAUSE = 0xffffffff;
export const NO_NODE = 0xffff;

const CHUNK_MASK = CHUNK_SIZE - 1;

/** Number of packed chunks whose fields are kept unpacked after they were read. */
const UNPACKED_CHUNKS = 16;

/** A chunk has either `fields` and `payload`, or `packed`. */
interface Chunk {
  fields: Fields | undefined;
  payload: unknown[] | undefined;
  packed: PackedFields | undefined;
}

export class Trace {
  readonly level: TraceLevel;
  length = 0;
  /** Recovers the payload of a record that `pack` has discarded. A fork starts with the same function. */
  recoverPayload: ((index: number) => unknown) | undefined;
  #chunks: Chunk[] = [];
  #tail: Chunk | undefined;
  /** Number of chunks at the start that `pack` has processed. */
  #packedChunks = 0;
  #unpacked: Map<Chunk, Fields> | undefined;

  constructor(level: TraceLevel) {
    this.level = level;
  }

  append(
    timeUs: number,
    kind: number,
    node: number,
    peer: number,
    tag: number,
    cause: number,
    payload: unknown,
  ): void {
    const offset = this.length & CHUNK_MASK;
    if (offset === 0) this.#chunks.push((this.#tail = createChunk(this.level === "full")));
    const tail = this.#tail!;
    const fields = tail.fields!;
    const { words } = fields;
    const at = offset * WORDS;
    fields.timeUs[offset] = timeUs;
    words[at] = node | (peer << 16);
    words[at + 1] = cause;
    words[at + 2] = kind | (tag << 8);
    if (this.level === "full") tail.payload![offset] = payload;
    this.length++;
  }

  /**
   * Sets the wait time of the most recently appended record, a message delivery. The wait is how long the message was
   * queued because its receiver was busy or paused.
   */
  recordWait(waitUs: number): void {
    if (this.level !== "off")
      (this.#tail!.fields!.waitUs ??= new Float64Array(CHUNK_SIZE))[(this.length - 1) & CHUNK_MASK] = waitUs;
  }

  timeUs(index: number): number {
    return this.#fields(index).timeUs[index & CHUNK_MASK]!;
  }
  kind(index: number): number {
    return this.#word(index, 2) & 0xff;
  }
  node(index: number): number {
    return this.#word(index, 0) & 0xffff;
  }
  peer(index: number): number {
    return this.#word(index, 0) >>> 16;
  }
  tag(index: number): number {
    return this.#word(index, 2) >>> 8;
  }
  cause(index: number): number {
    return this.#word(index, 1) >>> 0;
  }
  /**
   * Returns the event's payload. Payloads are recorded only at the trace level `full`, so the result is undefined at
   * other levels.
   */
  payload(index: number): unknown {
    const { payload } = this.#chunks[index >> CHUNK_BITS]!;
    const offset = index & CHUNK_MASK;
    // A fork can end inside a packed chunk. Its copy of that chunk then has holes in place of the earlier payloads.
    return payload !== undefined && offset in payload ? payload[offset] : this.recoverPayload?.(index);
  }

  /** Returns the index of the first record later than `timeUs`, using binary search. */
  firstAfter(timeUs: number): number {
    return countLeading(this.length, (index) => this.timeUs(index) <= timeUs);
  }

  /** Copies the columns for records in [from, end). */
  columns(from: number, end = this.length): TraceColumns {
    const count = Math.max(0, Math.min(end, this.length) - from);
    const columns = {
      from,
      count,
      timeUs: new Float64Array(count),
      kind: new Uint8Array(count),
      node: new Uint16Array(count),
      peer: new Uint16Array(count),
      tag: new Uint16Array(count),
      cause: new Uint32Array(count),
      waitUs: new Float64Array(count),
    };
    for (let done = 0; done < count;) {
      const chunk = this.#fields(from + done);
      const offset = (from + done) & CHUNK_MASK;
      const run = Math.min(CHUNK_SIZE - offset, count - done);
      columns.timeUs.set(chunk.timeUs.subarray(offset, offset + run), done);
      if (chunk.waitUs) columns.waitUs.set(chunk.waitUs.subarray(offset, offset + run), done);
      for (let at = offset * WORDS; at < (offset + run) * WORDS; at += WORDS, done++) {
        const nodes = chunk.words[at]!;
        const kindAndTag = chunk.words[at + 2]!;
        columns.node[done] = nodes;
        columns.peer[done] = nodes >>> 16;
        columns.cause[done] = chunk.words[at + 1]!;
        columns.kind[done] = kindAndTag;
        columns.tag[done] = kindAndTag >>> 8;
      }
    }
    return columns;
  }

  /** Returns an independent trace with the first `length` records. Copies at most one chunk. */
  fork(length = this.length): Trace {
    const trace = new Trace(this.level);
    const full = length >> CHUNK_BITS;
    trace.#chunks = this.#chunks.slice(0, full);
    trace.length = length;
    trace.recoverPayload = this.recoverPayload;
    trace.#packedChunks = Math.min(full, this.#packedChunks);
    if ((length & CHUNK_MASK) !== 0) {
      trace.#tail = copyChunk(this.#fields(length - 1), this.#chunks[full]!.payload, length & CHUNK_MASK);
      trace.#chunks.push(trace.#tail);
    }
    return trace;
  }

  /**
   * Returns the number of leading records that this trace and `other` store in the same memory. After `fork`, both
   * traces refer to the same full chunks of records.
   */
  sharedWith(other: Trace): number {
    let chunk = 0;
    while (chunk < this.#chunks.length && this.#chunks[chunk] === other.#chunks[chunk]) chunk++;
    return Math.min(chunk << CHUNK_BITS, this.length, other.length);
  }

  /**
   * Packs the full chunks before record `end` to about five bytes per record, and discards their payloads. This also
   * affects the forks that share those chunks, so all of them need `recoverPayload`.
   */
  pack(end: number): void {
    for (; this.#packedChunks < end >> CHUNK_BITS; this.#packedChunks++) {
      const chunk = this.#chunks[this.#packedChunks]!;
      chunk.packed ??= packFields(chunk.fields!, this.#packedChunks << CHUNK_BITS);
      chunk.fields = chunk.payload = undefined;
    }
  }

  /** Estimates memory use in bytes, assuming `payloadBytes` per payload. */
  sizeBytes(payloadBytes = 120): number {
    const packed = this.#packedChunks * CHUNK_SIZE;
    return (
      packed * 6 +
      (this.#chunks.length * CHUNK_SIZE - packed) * (8 + WORDS * 4) +
      (this.level === "full" ? (this.length - packed) * (8 + payloadBytes) : 0)
    );
  }

  #word(index: number, wordIndex: number): number {
    return this.#fields(index).words[(index & CHUNK_MASK) * WORDS + wordIndex]!;
  }

  #fields(index: number): Fields {
    const chunk = this.#chunks[index >> CHUNK_BITS]!;
    return chunk.fields ?? this.#unpacked?.get(chunk) ?? this.#unpack(chunk, index - (index & CHUNK_MASK));
  }

  #unpack(chunk: Chunk, first: number): Fields {
    const unpacked = (this.#unpacked ??= new Map<Chunk, Fields>());
    if (unpacked.size === UNPACKED_CHUNKS) unpacked.delete(unpacked.keys().next().value!);
    const fields = unpackFields(chunk.packed!, first);
    unpacked.set(chunk, fields);
    return fields;
  }
}

/**
 * Creates a chunk. If payloads are recorded, their array is preallocated, because growing it took a tenth of the run
 * time in the fastest simulations.
 */
function createChunk(recordsPayloads: boolean): Chunk {
  const payload = recordsPayloads ? new Array<unknown>(CHUNK_SIZE) : [];
  return { fields: createFields(), payload, packed: undefined };
}

function copyChunk({ timeUs, words, waitUs }: Fields, payload: Chunk["payload"], length: number): Chunk {
  return {
    fields: { timeUs: timeUs.slice(), words: words.slice(), waitUs: waitUs?.slice().fill(0, length) },
    payload: payload?.slice(0, length) ?? new Array<unknown>(CHUNK_SIZE),
    packed: undefined,
  };
}
