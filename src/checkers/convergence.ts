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
  const keys = new Map<string | undefined, Operation[]>();
  for (const operation of operations) {
    const keyOperations = keys.get(operation.key);
    if (keyOperations === undefined) keys.set(operation.key, [operation]);
    else keyOperations.push(operation);
  }
  return Array.from(keys, ([key, own]) => ({
    ...(key === undefined ? {} : { key }),
    ...findFinalReads(own),
  }));
}

function findFinalReads(operations: readonly Operation[]): Omit<FinalReads, "key"> {
  const isRead = ({ f }: Operation): boolean => READS.includes(f);
  const isSet = operations.some(({ f }) => f === "add");
  const lastWriteEnd = operations.reduce(
    (latest, one) => (isRead(one) ? latest : Math.max(latest, one.completeEntry, one.invokeEntry)),
    -1,
  );
  const last = new Map<number, Operation>();
  for (const read of operations)
    if (isRead(read) && read.type === "ok" && read.invokeEntry > lastWriteEnd) last.set(read.process, read);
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
