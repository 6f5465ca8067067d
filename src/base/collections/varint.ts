/** Writes nonnegative safe integers as LEB128: seven bits per byte, so that small numbers take little memory. */
export class VarintWriter {
  readonly #bytes: number[] = [];

  write(value: number): void {
    let rest = value;
    for (; rest >= 128; rest = Math.floor(rest / 128)) this.#bytes.push((rest % 128) + 128);
    this.#bytes.push(rest);
  }

  finish(): Uint8Array {
    return new Uint8Array(this.#bytes);
  }
}

/** Reads the numbers that a `VarintWriter` wrote, in order. */
export class VarintReader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  read(): number {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = this.#bytes[this.#at++]!;
      value += (byte & 127) * scale;
      if ((byte & 128) === 0) return value;
    }
  }
}
