import { ok, type InputError, type Result } from "../../base/index.ts";
import { judgeFile, type Judgement, type Question } from "../../judge/index.ts";
import { readHistoryFiles } from "../history-files.ts";
import { joinChunks } from "../history-input.ts";

interface CheckJob {
  readonly file: string;
  readonly question: Question;
  /** The contents of the file if it is standard input or a pipe, which the main thread reads. */
  readonly chunks: readonly Uint8Array[] | undefined;
}

export type CheckResult = Result<Judgement, readonly InputError[]>;

/** Reads and checks one history. */
export default function runCheck({ file, question, chunks }: CheckJob): CheckResult {
  const source = chunks === undefined ? readHistoryFiles(file) : ok(joinChunks(chunks));
  return source.ok ? judgeFile(source.value, file, question, () => performance.now()) : source;
}
