/**
 * Tracks the part of each node's log that an invariant has already checked, so that each entry is checked once. Plain
 * data.
 */
export interface LogScan {
  /** For each node, the number of entries checked and the log's truncation count at that time. */
  readonly length: number[];
  readonly truncations: number[];
}

/** A log that records its number of truncations and the first index removed by the latest one. */
export interface TruncatableLog {
  readonly truncations: number;
  readonly truncatedFrom: number;
}

export function createLogScan(nodes: number): LogScan {
  return { length: new Array<number>(nodes).fill(0), truncations: new Array<number>(nodes).fill(0) };
}

/** Returns whether the log is unchanged since the last scan. `length` is its last index. */
export function isScanned(
  scan: LogScan,
  { truncations }: TruncatableLog,
  length: number,
  node: number,
): boolean {
  return scan.length[node] === length && scan.truncations[node] === truncations;
}

/**
 * Returns the first unchecked index and marks the whole log as checked. Assumes that the log was truncated at most once
 * since the previous scan, that is, once per event handler.
 */
export function beginScan(scan: LogScan, log: TruncatableLog, length: number, node: number): number {
  const checked =
    scan.truncations[node] === log.truncations
      ? scan.length[node]!
      : Math.min(scan.length[node]!, log.truncatedFrom - 1);
  scan.length[node] = length;
  scan.truncations[node] = log.truncations;
  return checked + 1;
}

/** Resets a node's scan after its log has been reloaded from disk. */
export function resetScan(scan: LogScan, node: number): void {
  scan.length[node] = 0;
  scan.truncations[node] = 0;
}
