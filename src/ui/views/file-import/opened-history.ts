/**
 * A recorded history from a local file or the clipboard. It stays in memory until the web app is closed and is never
 * uploaded.
 */
export interface HistorySource {
  readonly name: string;
  readonly content: Blob;
  /** All files of a history that has one file per client. `content` is one of them. */
  readonly files?: readonly File[];
}

let opened: HistorySource | undefined;
let count = 0;

export const openedHistory = (): HistorySource | undefined => opened;

export function openHistory(source: HistorySource): void {
  opened = source;
  // The counter gives each opened file a different URL.
  if (location.hash === `#/history?${++count}`) count++;
  location.hash = `#/history?${count}`;
}
