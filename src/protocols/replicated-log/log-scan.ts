/**
 * Tracks the part of each node's log that an invariant has already checked, so that each entry is checked once. Plain
 * data.
 */
export interface LogScan {
  /** For each node, the number of entries checked and the log's truncation count at that time. */
  readonly length: number[];
  readonly cuts: number[];
}

/** A log that records its number of truncations and the first index removed by the latest one. */
export interface TruncatableLog {
  readonly cuts: number;
  readonly cutFrom: number;
}

export function createLogScan(nodes: number): LogScan {
  return { length: new Array<number>(nodes).fill(0), cuts: new Array<number>(nodes).fill(0) };
}

/** Returns whether the log is unchanged since the last scan. `length` is its last index. */
export function isScanned(scan: LogScan, { cuts }: TruncatableLog, length: number, node: number): boolean {
  return scan.length[node] === length && scan.cuts[node] === cuts;
}

/**
 * Returns the first unchecked index and marks the whole log as checked. Assumes that the log was truncated at most once
 * since the previous scan, that is, once per event handler.
 */
export function beginScan(scan: LogScan, log: TruncatableLog, length: number, node: number): number {
  const checked =
    scan.cuts[node] === log.cuts ? scan.length[node]! : Math.min(scan.length[node]!, log.cutFrom - 1);
  scan.length[node] = length;
  scan.cuts[node] = log.cuts;
  return checked + 1;
}

/** Resets a node's scan after its log has been reloaded from disk. */
export function resetScan(scan: LogScan, node: number): void {
  scan.length[node] = 0;
  scan.cuts[node] = 0;
}
