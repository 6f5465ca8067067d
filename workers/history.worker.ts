import { expose } from "comlink";
import { checkHistoryFile, type HistoryCheckOptions } from "../src/checkers/report/index.ts";

/** The file is read here: the page never holds its bytes. Several are one history of which each client has its own. */
async function judge(
  source: Blob | readonly File[],
  name: string,
  question: HistoryCheckOptions,
): Promise<ReturnType<typeof checkHistoryFile>> {
  const read =
    source instanceof Blob
      ? await bytesOf(source)
      : await Promise.all(source.map(async (file) => ({ name: file.name, bytes: await bytesOf(file) })));
  return checkHistoryFile(read, name, question, () => performance.now());
}

const bytesOf = async (file: Blob): Promise<Uint8Array> => new Uint8Array(await file.arrayBuffer());

export type JudgeHistory = typeof judge;

/** The thread in which a recorded history is read and judged. */
expose(judge);
