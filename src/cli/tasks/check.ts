import { ok, type InputError, type Result } from "../../base/index.ts";
import { checkHistoryFile, type CheckReport, type HistoryCheckOptions } from "../../checkers/report/index.ts";
import { isStopped } from "../cancellation.ts";
import { joinChunks, readHistoryFiles } from "../input/history-input.ts";

interface CheckJob {
  readonly file: string;
  readonly question: HistoryCheckOptions;
  /** The contents of the file if it is standard input or a pipe, which the main thread reads. */
  readonly chunks: readonly Uint8Array[] | undefined;
  /** The cancellation flag. When it is set, the check ends as if its time limit had expired. */
  readonly stopFlag: Int32Array;
}

export type CheckResult = Result<CheckReport, readonly InputError[]>;

/** Reads and checks one history. */
export default function runCheck({ file, question, chunks, stopFlag }: CheckJob): CheckResult {
  const source = chunks === undefined ? readHistoryFiles(file) : ok(joinChunks(chunks));
  const clock = (): number => (isStopped(stopFlag) ? Infinity : performance.now());
  return source.ok ? checkHistoryFile(source.value, file, question, clock) : source;
}
