import { err, ok, type InputError, type Result } from "../base/index.ts";
import { familyOf, fitHistory, worstOf, type LevelResult, type LevelsReport } from "../checkers/index.ts";
import {
  isEntryFormat,
  keysAlreadyNamed,
  readRecording,
  readRecordingOf,
  toOperations,
  type HistoryFile,
  type Recording,
  type TextPieces,
} from "../history/index.ts";
import { answerQuestion, type Clock } from "./answer-question.ts";
import { findFacts } from "./facts.ts";
import { toFaults } from "./faults.ts";
import type { Judgement } from "./judgement.ts";
import { placeLevels } from "./place-levels.ts";
import { placeOperation } from "./place-operations.ts";
import { expectationOf, findMistakes, levelsFor, type Question } from "./question.ts";
import { reportReading } from "./reading.ts";

/**
 * Parses a recorded history in any format, checks it against the requested levels, and reports the cause and location
 * of each violation. Never throws because of a file's contents.
 *
 * An input error refers either to the file or to an option, in which case its `file` is the flag's name. Without a
 * clock, the check is limited by step count instead of time. Per-client files are merged into one history (see
 * `historyFilesOf`).
 */
export function judgeFile(
  source: OneFile | readonly HistoryFile[],
  file: string,
  question: Question,
  clock: Clock | undefined,
): Result<Judgement, InputError[]> {
  const mistakes = findMistakes(question);
  if (mistakes.length > 0) return err(mistakes);
  const read = readSource(source, file, question);
  if (!read.ok) return read;
  const judged = judgeRecording(read.value, file, question, clock);
  if (!judged.ok || judged.value.verdict !== "invalid" || !UNDELIMITED_FORMATS.has(read.value.format))
    return judged;
  const ends = (isOneFile(source) ? [source] : source.map(({ bytes }) => bytes)).map(lastCharacter);
  if (ends.every((end) => end === "\n")) return judged;
  if (ends.some((end) => VALUE_CHARACTER.test(end))) {
    const complete = isOneFile(source)
      ? withoutCutLine(source)
      : source.map(({ name, bytes }) => ({ name, bytes: bytesWithoutCutLine(bytes) }));
    const reread = readSource(complete, file, question);
    const again = reread.ok ? judgeRecording(reread.value, file, question, clock) : reread;
    if (!again.ok || again.value.verdict !== "invalid") return ok(toUnknown(judged.value));
  }
  const reading = judged.value.read;
  return ok({ ...judged.value, read: { ...reading, notes: [...reading.notes, MAY_BE_TRUNCATED] } });
}

type OneFile = string | Uint8Array | TextPieces;

function isOneFile(source: OneFile | readonly HistoryFile[]): source is OneFile {
  return typeof source === "string" || source instanceof Uint8Array || "pieces" in source;
}

function readSource(
  source: OneFile | readonly HistoryFile[],
  file: string,
  { independent }: Question,
): ReturnType<typeof readRecording> {
  const options = independent === undefined ? {} : { independent };
  return isOneFile(source) ? readRecording(source, file, options) : readRecordingOf(source, options);
}

/** Formats in which a truncated line can still be a valid entry, such as `read 12` for `read 1234`. */
const UNDELIMITED_FORMATS: ReadonlySet<Recording["format"]> = new Set([
  "jepsen-log",
  "plume",
  "awdit-test",
  "dbcop-text",
]);

const MAY_BE_TRUNCATED =
  "The last line has no final newline, so the file may be truncated. If it is, a partial last entry may be the cause of this violation.";

const DEPENDS_ON_CUT_LINE =
  "The last line has no final newline, so its last value may be truncated, and no violation was found without that line. If the line is complete, end the file with a newline.";

/** Matches characters other than delimiters. A file that ends in one may be truncated inside a value. */
const VALUE_CHARACTER = /[^\s)\]}"]/;

function lastCharacter(source: OneFile): string {
  if (typeof source === "string") return source.slice(-1);
  if (source instanceof Uint8Array) return String.fromCharCode(...source.subarray(-1));
  let last = "";
  for (const piece of source.pieces()) last = piece || last;
  return last.slice(-1);
}

function bytesWithoutCutLine(bytes: Uint8Array): Uint8Array {
  return VALUE_CHARACTER.test(lastCharacter(bytes)) ? bytes.subarray(0, bytes.lastIndexOf(0x0a) + 1) : bytes;
}

function withoutCutLine(source: OneFile): OneFile {
  if (typeof source === "string") return source.slice(0, source.lastIndexOf("\n") + 1);
  if (source instanceof Uint8Array) return bytesWithoutCutLine(source);
  return {
    length: source.length,
    *pieces() {
      let pending = "";
      for (const piece of source.pieces()) {
        const end = piece.lastIndexOf("\n") + 1;
        if (end > 0) yield pending + piece.slice(0, end);
        pending = (end > 0 ? "" : pending) + piece.slice(end);
      }
    },
  };
}

/**
 * Changes a report's violations to `unknown` and drops their evidence, because they depend on a line that may be
 * truncated.
 */
function toUnknown({ file, model, guess, family, levels, read, faults, operations }: Judgement): Judgement {
  const unknown = { verdict: "unknown", why: DEPENDS_ON_CUT_LINE } as const;
  const results = Object.entries(levels).map(
    ([name, level]) => [name, level.verdict === "invalid" ? unknown : level] as const,
  );
  return {
    file,
    ...unknown,
    model,
    ...(guess === undefined ? {} : { guess }),
    family,
    verdicts: Object.fromEntries(results.map(([name, { verdict }]) => [name, verdict])),
    levels: Object.fromEntries(results),
    occurrences: [],
    hints: [],
    read,
    faults,
    ...(operations === undefined ? {} : { operations }),
  };
}

function judgeRecording(
  recording: Recording,
  file: string,
  question: Question,
  clock: Clock | undefined,
): Result<Judgement, InputError[]> {
  const { entries } = recording;
  if (question.independent === true && !isEntryFormat(recording.format)) return err([keysAlreadyNamed(file)]);
  const operations = toOperations(entries);
  const expected = expectationOf(question, operations, recording.initial);
  if (!expected.ok) return expected;
  const { model, guess, initial } = expected.value;
  const misfits = fitHistory(file, entries, operations, model);
  if (misfits.length > 0) return err(misfits);
  const family = familyOf(operations, model);
  const names = levelsFor(question, family, model);
  if (!names.ok) return names;
  const answer = answerQuestion({ ...expected.value, operations, names: names.value, question, clock });
  const { levels, linearization, hints } = answer;
  const { shouldStop } = answer.limits;
  const judged = placeLevels(levels, { operations, entries, model, initial: initial ?? null, shouldStop });
  const facts = findFacts(answer, { operations, entries, model, initial: initial ?? null });
  const verdict = worstOf(levels);
  return ok({
    file,
    verdict,
    why: whyOf(verdict, levels),
    model: model.name,
    ...(guess === undefined ? {} : { guess }),
    family,
    verdicts: Object.fromEntries(Object.entries(judged).map(([name, level]) => [name, level.verdict])),
    levels: judged,
    ...(levels.anomalies === undefined ? {} : { anomalies: levels.anomalies }),
    hints,
    read: reportReading(recording, operations, model),
    faults: toFaults(recording.faults),
    ...(question.operations === undefined
      ? {}
      : { operations: operations.slice(0, question.operations).map((one) => placeOperation(one, entries)) }),
    ...facts,
    ...(linearization === undefined ? {} : { linearization }),
  });
}

/** Returns the explanation for a verdict, preferring a level that was checked directly. */
function whyOf(verdict: LevelResult["verdict"], { results }: LevelsReport): string {
  const like = Object.values(results).filter((result) => result.verdict === verdict);
  return (like.find(({ follows }) => follows === undefined) ?? like[0])?.why ?? "";
}
