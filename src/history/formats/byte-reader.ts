import { decodeUtf8 } from "../../base/index.ts";
import { SyntaxProblem } from "./source.ts";

/** Reads numbers and text from bytes, one after the other. Past the end it throws where the thing being read began. */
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

  byte(what: string): number {
    return this.#view.getUint8(this.#take(1, what));
  }

  /** An unsigned integer of 64 bits: a number where that holds it exactly, else its decimal text. */
  integer(what: string): number | string {
    const offset = this.#take(8, what);
    const [first, second] = [this.#word(offset), this.#word(offset + 4)];
    const [high, low] = this.#littleEndian ? [second, first] : [first, second];
    if (high < 0x200000) return high * 0x100000000 + low;
    return String(BigInt(high) * 0x100000000n + BigInt(low));
  }

  /** An integer that counts things of at least `size` bytes each, so that there cannot be more than the file has room for. */
  count(what: string, size = 1): number {
    const start = this.offset;
    const count = this.integer(what);
    if (typeof count === "number" && count * size <= this.#view.byteLength - this.offset) return count;
    throw new SyntaxProblem(start, `the file ends inside ${what}, of which it says that there are ${count}`);
  }

  /** UTF-8 text with its length before it. */
  text(what: string): string {
    const length = this.count(what);
    const start = this.#take(length, what);
    const text = decodeUtf8(new Uint8Array(this.#view.buffer, this.#view.byteOffset + start, length));
    if (text.ok) return text.value;
    throw new SyntaxProblem(start + text.error.offset, `${what} is not UTF-8`);
  }

  #word(offset: number): number {
    return this.#view.getUint32(offset, this.#littleEndian);
  }

  #take(size: number, what: string): number {
    const start = this.offset;
    if (start + size > this.#view.byteLength) throw new SyntaxProblem(start, `the file ends inside ${what}`);
    this.offset += size;
    return start;
  }
}
