/**
 * Range scans. A scan is a run of reads of consecutive keys, which one statement executes, or one statement per page.
 * A key without a value is a row that does not exist.
 */
import { clamp } from "../../base/index.ts";
import { toKeyString, type Context, type Scan, type Value } from "../../runtime/index.ts";
import type { Transaction } from "./state.ts";

/** The progress of a transaction's scans, and what they have seen. */
export interface ScanState {
  /** The keys that a scan has found to be absent. */
  readonly absent: Set<string>;
  /** The number of rows that the current scan has returned, which is the offset of its next page. */
  returned: number;
  /** The number of rows that the current page has yet to return. */
  remaining: number;
  phantoms: number;
  duplicates: number;
}

type Exists = (key: string) => boolean;

/** Returns the scan that a transaction's next step belongs to, if any. */
export function currentScan({ request, results }: Transaction): Scan | undefined {
  return request.scans?.find(
    ({ first, length }) => results.length >= first && results.length < first + length,
  );
}

/** Returns the keys that the next page reads from the storage engine. With an offset, these include all earlier pages. */
export function keysOfPage({ steps, results }: Transaction, scan: Scan, exists: Exists): string[] {
  const { first, length, pageSize = Infinity, pagination } = scan;
  let end = results.length;
  for (let rows = 0; end < first + length && rows < pageSize; end++)
    if (exists(toKeyString(steps[end]![1]))) rows++;
  return steps
    .slice(pagination === "offset" ? first : results.length, end)
    .map(([, key]) => toKeyString(key));
}

/**
 * Starts a page. With keyset pagination, it continues after the last key. With an offset, it continues after as many
 * rows as the client has received, so each row that has since appeared on an earlier page makes it repeat a row.
 */
export function beginPage(transaction: Transaction, scan: Scan, exists: Exists): void {
  const { steps, results } = transaction;
  const { first, pageSize = Infinity, pagination } = scan;
  const own = (transaction.scanned ??= {
    absent: new Set(),
    returned: 0,
    remaining: 0,
    phantoms: 0,
    duplicates: 0,
  });
  if (results.length === first) own.returned = 0;
  const shift =
    pagination === "offset"
      ? steps.slice(first, results.length).filter(([, key]) => exists(toKeyString(key))).length - own.returned
      : 0;
  const repeated = clamp(shift, 0, pageSize);
  own.duplicates += repeated;
  own.returned += repeated;
  own.remaining = pageSize - repeated;
}

/** Records the value that a scan finds for a key. */
export function scanRow(transaction: Transaction, key: string, value: Value, ctx: Context): void {
  const own = transaction.scanned!;
  if (value === null) {
    own.absent.add(key);
    return;
  }
  own.returned++;
  own.remaining--;
  if (own.absent.delete(key) && !transaction.writes.has(key)) {
    own.phantoms++;
    ctx.annotate("phantom", `T${transaction.number} finds the new row ${key}`, transaction.number);
  }
}
