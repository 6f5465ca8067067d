import { decodeUtf8 } from "../../base/index.ts";
import { HistorySyntaxError } from "./source.ts";

/**
 * Reads numbers and text sequentially from a byte array. Reading past the end throws an error located at the start of
 * the truncated item.
 */
export class ByteReader {
  readonly #view: DataView;
  readonly #littleEndian: boolean;
  offset = 0;

  constructor(bytes: Uint8Array, order: "little-endian" | "big-endian") {
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.#littleEndian = order === "little-endian";
  }

  get isAtEnd(): boolean {
    return this.offset >= this.#view.byteLength;
  }

  byte(label: string): number {
    return this.#view.getUint8(this.#take(1, label));
  }

  /** Reads an unsigned 64-bit integer. Returns it as a decimal string if a number cannot represent it exactly. */
  integer(label: string): number | string {
    const offset = this.#take(8, label);
    const [first, second] = [this.#word(offset), this.#word(offset + 4)];
    const [high, low] = this.#littleEndian ? [second, first] : [first, second];
    if (high < 0x200000) return high * 0x100000000 + low;
    return String(BigInt(high) * 0x100000000n + BigInt(low));
  }

  /**
   * Reads a count of items that take at least `size` bytes each, and checks that the rest of the file can hold them.
   */
  count(label: string, size = 1): number {
    const start = this.offset;
    const count = this.integer(label);
    if (typeof count === "number" && count * size <= this.#view.byteLength - this.offset) return count;
    throw new HistorySyntaxError(start, `the file ends inside ${label}, whose declared length is ${count}`);
  }

  /** Reads a length-prefixed UTF-8 string. */
  text(label: string): string {
    const length = this.count(label);
    const start = this.#take(length, label);
    const text = decodeUtf8(new Uint8Array(this.#view.buffer, this.#view.byteOffset + start, length));
    if (text.ok) return text.value;
    throw new HistorySyntaxError(start + text.error.offset, `${label} is not UTF-8`);
  }

  #word(offset: number): number {
    return this.#view.getUint32(offset, this.#littleEndian);
  }

  #take(size: number, label: string): number {
    const start = this.offset;
    if (start + size > this.#view.byteLength)
      throw new HistorySyntaxError(start, `the file ends inside ${label}`);
    this.offset += size;
    return start;
  }
}
