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

/** Number of leading bytes read to detect the file type. */
const SNIFF_BYTES = 1 << 16;

/**
 * Matches the start of a Lightcone file or of a trace in another tool's format. A file that does not match is treated
 * as a recorded history.
 */
const NON_HISTORY_PATTERN =
  /\blightcone(?:\.run\b|-(?:course|path)\b|"?\s*:)|(?:^|[{,])\s*"?(?:title|cluster|clients|services)"?\s*:|"(?:traceEvents|resourceSpans)"|^\[\s*\{[^}]*"ph"|\(\?<(?:event|host|clock)>|^time_us,/m;

/** Returns whether a file is a recorded history, based on its extension and first bytes. */
export async function isHistory(file: File): Promise<boolean> {
  if (/\.(?:ya?ml|md|csv)$/i.test(file.name)) return false;
  return looksLikeHistory(await file.slice(0, SNIFF_BYTES).text());
}

export const looksLikeHistory = (head: string): boolean => !NON_HISTORY_PATTERN.test(head);
