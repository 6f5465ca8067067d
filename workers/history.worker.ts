import { expose } from "comlink";
import { checkHistoryFile, type HistoryCheckOptions } from "../src/checkers/report/index.ts";

/**
 * Reads and checks a history in the worker, so that the UI thread never holds its bytes. Multiple files form a single
 * history, with one file per client.
 */
async function checkHistoryBlob(
  source: Blob | readonly File[],
  name: string,
  options: HistoryCheckOptions,
): Promise<ReturnType<typeof checkHistoryFile>> {
  const read =
    source instanceof Blob
      ? await bytesOf(source)
      : await Promise.all(source.map(async (file) => ({ name: file.name, bytes: await bytesOf(file) })));
  return checkHistoryFile(read, name, options, () => performance.now());
}

const bytesOf = async (file: Blob): Promise<Uint8Array> => new Uint8Array(await file.arrayBuffer());

export type HistoryWorkerApi = typeof checkHistoryBlob;

/** The web worker that parses and checks a recorded history. */
expose(checkHistoryBlob);
