import {
  readRecording,
  toOperations,
  formatTransactionSteps,
  type Recording,
} from "../../../src/history/index.ts";

export function recordingOf(source: string | Uint8Array, name = "h"): Recording {
  const read = readRecording(source, name);
  if (!read.ok) throw new Error(JSON.stringify(read.error));
  return read.value;
}

/** Formats each transaction, ordered by session, such as `1 ok: w x 1, r y = 2`. */
export function formatRecordedTransactions({ entries }: Recording): string[] {
  return toOperations(entries)
    .toSorted((a, b) => a.process - b.process || a.index - b.index)
    .map(({ process, processName, type, input }) => {
      return `${processName ?? process} ${type}: ${formatTransactionSteps(input, true)}`;
    });
}

/** Encodes each number as 8 bytes, each boolean as 1 byte and each string as UTF-8. */
export function bytesOf(
  order: "little" | "big",
  ...parts: readonly (number | string | boolean)[]
): Uint8Array {
  const bytes: number[] = [];
  for (const part of parts) {
    if (typeof part === "string") bytes.push(...new TextEncoder().encode(part));
    else if (typeof part === "boolean") bytes.push(part ? 1 : 0);
    else {
      const number = Array.from({ length: 8 }, (_, at) => Number((BigInt(part) >> BigInt(8 * at)) & 255n));
      bytes.push(...(order === "little" ? number : number.reverse()));
    }
  }
  return Uint8Array.from(bytes);
}
