import { ok, type InputError, type Result } from "../../base/index.ts";
import { checkHistoryFile, type CheckReport, type HistoryCheckOptions } from "../../checkers/report/index.ts";
import { isStopped } from "../cancellation.ts";
import { hashChunks, hashInput } from "../input/hash-input.ts";
import { joinChunks, readHistoryFiles } from "../input/history-input.ts";

interface CheckJob {
  readonly file: string;
  readonly question: HistoryCheckOptions;
  /** The contents of the file if it is standard input or a pipe, which the main thread reads. */
  readonly chunks: readonly Uint8Array[] | undefined;
  /** The cancellation flag. When it is set, the check ends as if its time limit had expired. */
  readonly stopFlag: Int32Array;
}

export interface CheckedHistory {
  readonly report: CheckReport;
  /** The hash of the input. Undefined if it has none, such as a file that is still being written. */
  readonly sha256: string | undefined;
  /** False if the time limit or a signal may have cut the check short. */
  readonly isComplete: boolean;
}

export type CheckResult = Result<CheckedHistory, readonly InputError[]>;

/** Reads and checks one history. */
export default function runCheck({ file, question, chunks, stopFlag }: CheckJob): CheckResult {
  const hash = chunks === undefined ? hashInput(file) : ok(hashChunks(chunks));
  const source = chunks === undefined ? readHistoryFiles(file) : ok(joinChunks(chunks));
  if (!source.ok) return source;
  // The time limit starts at the first clock reading, after the history has been parsed.
  let startMs: number | undefined;
  let isComplete = true;
  const clock = (): number => {
    const nowMs = isStopped(stopFlag) ? Infinity : performance.now();
    startMs ??= nowMs;
    isComplete &&= nowMs - startMs < question.timeUs! / 1000;
    return nowMs;
  };
  const report = checkHistoryFile(source.value, file, question, clock);
  return report.ok
    ? ok({ report: report.value, sha256: hash.ok ? hash.value : undefined, isComplete })
    : report;
}
