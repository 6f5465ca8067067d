/** A recorded history from the reader's disk, or pasted: kept while the page is open, never sent anywhere. */
export interface HistorySource {
  readonly name: string;
  readonly content: Blob;
  /** All files, where each client has one of its own; `content` is one of them. */
  readonly files?: readonly File[];
}

let opened: HistorySource | undefined;
let count = 0;

export const openedHistory = (): HistorySource | undefined => opened;

export function openHistory(source: HistorySource): void {
  opened = source;
  // The number makes a second file another address.
  location.hash = `#/history?${++count}`;
}

/** Characters that tell what a file is. */
const HEAD = 1 << 16;

/** Words with which documents of Lightcone and traces of other tools begin. All else is taken for a recorded history. */
const OTHERS =
  /\blightcone(?:\.run\b|-path\b|"?\s*:)|(?:^|[{,])\s*"?(?:title|cluster|clients|services)"?\s*:|"(?:traceEvents|resourceSpans)"|^\[\s*\{[^}]*"ph"|\(\?<(?:event|host|clock)>|^time_us,/m;

/** Whether a file is a recorded history, by its beginning. */
export async function isHistory(file: File): Promise<boolean> {
  if (/\.(?:ya?ml|md|csv)$/i.test(file.name)) return false;
  return looksLikeHistory(await file.slice(0, HEAD).text());
}

export const looksLikeHistory = (head: string): boolean => !OTHERS.test(head);
