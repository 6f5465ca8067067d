import { toCanonicalJson, type Operation, type Value } from "../history/index.ts";

/** The reads of one key after all writes to it have ended. */
export interface FinalReads {
  readonly key?: string;
  /**
   * Whether the final reads of all processes agree. Undefined if fewer than two processes read the key after the last
   * write.
   */
  readonly agrees?: boolean;
  /** Each distinct result, with the indexes of the reads that returned it. */
  readonly results: readonly { readonly value: Value; readonly reads: readonly number[] }[];
}

const READS = ["read", "get"];

/**
 * Reports, for each key, whether the processes' final reads agree. A process's final read is its last read that began
 * after all writes to the key had ended. An indeterminate write counts as ended when its client timed out, although it
 * may take effect later. Sets are compared without regard to order.
 */
export function describeConvergence(operations: readonly Operation[]): FinalReads[] {
  // One pass in history order is much faster than one per key, because it reads memory sequentially.
  const keys = new Map<string | undefined, KeyTail>();
  for (const operation of operations) {
    const { key, f, type, invokeEntry, completeEntry } = operation;
    let tail = keys.get(key);
    if (tail === undefined) keys.set(key, (tail = { isSet: false, lastWriteEnd: -1, reads: [] }));
    if (READS.includes(f)) {
      if (type === "ok") tail.reads.push(operation);
      continue;
    }
    tail.isSet ||= f === "add";
    tail.lastWriteEnd = Math.max(tail.lastWriteEnd, completeEntry, invokeEntry);
    while (tail.reads.length > 0 && tail.reads.at(-1)!.invokeEntry < tail.lastWriteEnd) tail.reads.pop();
  }
  return Array.from(keys, ([key, tail]) => ({
    ...(key === undefined ? {} : { key }),
    ...findFinalReads(tail),
  }));
}

interface KeyTail {
  isSet: boolean;
  /** The history index at which the last write ended. */
  lastWriteEnd: number;
  /** Successful reads, including all that began after `lastWriteEnd`. */
  readonly reads: Operation[];
}

function findFinalReads({ isSet, lastWriteEnd, reads }: KeyTail): Omit<FinalReads, "key"> {
  const last = new Map<number, Operation>();
  for (const read of reads) if (read.invokeEntry > lastWriteEnd) last.set(read.process, read);
  const results = new Map<string, { value: Value; reads: number[] }>();
  for (const { output, index } of last.values()) {
    const text =
      isSet && Array.isArray(output) ? canonicalSetText(output as readonly Value[]) : toCanonicalJson(output);
    const same = results.get(text);
    if (same === undefined) results.set(text, { value: output, reads: [index] });
    else same.reads.push(index);
  }
  const agrees = last.size < 2 ? {} : { agrees: results.size === 1 };
  return { ...agrees, results: Array.from(results.values()) };
}

function canonicalSetText(values: readonly Value[]): string {
  return Array.from(new Set(values.map(toCanonicalJson)))
    .sort()
    .join();
}
