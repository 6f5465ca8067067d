import { checkHistoryFile, type HistoryCheckOptions } from "../src/checkers/report/index.ts";

type Value = Required<HistoryCheckOptions>["initial"];

interface HistoryCheck {
  readonly result: ReturnType<typeof checkHistoryFile>;
  /** An initial value with which the history would be valid. */
  readonly suggestedInitial: Value | undefined;
}

/**
 * Reads and checks a history in the worker, so that the UI thread never holds its bytes. Multiple files form a single
 * history, with one file per client.
 */
export async function checkHistoryBlob(
  source: Blob | readonly File[],
  name: string,
  options: HistoryCheckOptions,
): Promise<HistoryCheck> {
  const read =
    source instanceof Blob
      ? await bytesOf(source)
      : await Promise.all(source.map(async (file) => ({ name: file.name, bytes: await bytesOf(file) })));
  let suggestedInitial: Value | undefined;
  // The checker formats an initial value only if it makes an invalid history valid.
  const formatInitial = (value: Value): string => {
    suggestedInitial = value;
    return `the initial value ${JSON.stringify(value)}`;
  };
  const result = checkHistoryFile(read, name, { ...options, formatInitial }, () => performance.now());
  return { result, suggestedInitial };
}

const bytesOf = async (file: Blob): Promise<Uint8Array> => new Uint8Array(await file.arrayBuffer());
