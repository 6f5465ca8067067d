import { err, ok, type InputError, type Result } from "../../base/index.ts";
import {
  countSuccessfulReads,
  familyOf,
  measureStaleness,
  validateHistoryForModel,
  worstLevelVerdict,
  type AnyModel,
  type Initial,
  type LevelResult,
  type LevelsReport,
} from "../index.ts";
import {
  isEntryFormat,
  keysAlreadyPresentError,
  readRecording,
  readRecordingFromFiles,
  toOperations,
  type HistoryFile,
  type LocatedEntry,
  type Operation,
  type Recording,
  type TextChunks,
} from "../../history/index.ts";
import { runLevelChecks, type CheckOutcome, type Clock } from "./run-checks.ts";
import { reportStaleness, summarizeRecording, toFaults } from "./history-summaries.ts";
import type { CheckReport, ReportedOccurrence } from "./check-report.ts";
import { annotateLevels } from "./annotate-levels.ts";
import { locateOperation } from "./locate-operation.ts";
import {
  isRegisterLike,
  levelsFor,
  resolveExpectation,
  validateCheckOptions,
  type HistoryCheckOptions,
} from "./check-options.ts";
import { reportConvergence, reportElements } from "./elements.ts";
import { countObjectViolations, type FoundOccurrence } from "./occurrences.ts";

/**
 * Parses a recorded history in any format, checks it against the requested levels, and reports the cause and location
 * of each violation. Never throws because of a file's contents.
 *
 * An input error refers either to the file or to an option. For an option, the error's `file` is the flag's name.
 * Per-client files are merged into one history (see `historyFilesOf`).
 *
 * @param clock - The wall clock used to enforce the time limit. If undefined, the check is limited by step count
 *   instead.
 */
export function checkHistoryFile(
  source: OneFile | readonly HistoryFile[],
  file: string,
  checkOptions: HistoryCheckOptions,
  clock: Clock | undefined,
): Result<CheckReport, InputError[]> {
  const optionErrors = validateCheckOptions(checkOptions);
  if (optionErrors.length > 0) return err(optionErrors);
  const read = readSource(source, file, checkOptions);
  if (!read.ok) return read;
  const checked = checkRecording(read.value, file, checkOptions, clock);
  if (!checked.ok || checked.value.verdict !== "invalid" || !UNDELIMITED_FORMATS.has(read.value.format))
    return checked;
  const ends = (isOneFile(source) ? [source] : source.map(({ bytes }) => bytes)).map(lastCharacter);
  if (ends.every((end) => end === "\n")) return checked;
  if (ends.some((end) => VALUE_CHARACTER.test(end))) {
    const complete = isOneFile(source)
      ? withoutCutLine(source)
      : source.map(({ name, bytes }) => ({ name, bytes: bytesWithoutCutLine(bytes) }));
    const reread = readSource(complete, file, checkOptions);
    const rechecked = reread.ok ? checkRecording(reread.value, file, checkOptions, clock) : reread;
    if (!rechecked.ok || rechecked.value.verdict !== "invalid") return ok(toUnknown(checked.value));
  }
  const parseSummary = checked.value.read;
  return ok({
    ...checked.value,
    read: { ...parseSummary, notes: [...parseSummary.notes, MAY_BE_TRUNCATED] },
  });
}

type OneFile = string | Uint8Array | TextChunks;

function isOneFile(source: OneFile | readonly HistoryFile[]): source is OneFile {
  return typeof source === "string" || source instanceof Uint8Array || "pieces" in source;
}

function readSource(
  source: OneFile | readonly HistoryFile[],
  file: string,
  { independent }: HistoryCheckOptions,
): ReturnType<typeof readRecording> {
  const options = independent === undefined ? {} : { independent };
  return isOneFile(source) ? readRecording(source, file, options) : readRecordingFromFiles(source, options);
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

/**
 * Matches any character other than whitespace or a closing delimiter. A file that ends in such a character may be
 * truncated inside a value.
 */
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
 * Changes a report's `invalid` verdicts to `unknown` and drops their evidence. Used when the violations depend on the
 * file's last line, which has no final newline and may have been cut off in the middle of a value.
 */
function toUnknown({
  file,
  model,
  guess,
  family,
  levels,
  read,
  faults,
  operations,
}: CheckReport): CheckReport {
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

function checkRecording(
  recording: Recording,
  file: string,
  checkOptions: HistoryCheckOptions,
  clock: Clock | undefined,
): Result<CheckReport, InputError[]> {
  const { entries } = recording;
  if (checkOptions.independent === true && !isEntryFormat(recording.format))
    return err([keysAlreadyPresentError(file)]);
  const operations = toOperations(entries);
  const expected = resolveExpectation(checkOptions, operations, recording.initial);
  if (!expected.ok) return expected;
  const { model, guess, initial } = expected.value;
  const mismatches = validateHistoryForModel(file, entries, operations, model);
  if (mismatches.length > 0) return err(mismatches);
  const family = familyOf(operations, model);
  const names = levelsFor(checkOptions, family, model);
  if (!names.ok) return names;
  const outcome = runLevelChecks({ ...expected.value, operations, names: names.value, checkOptions, clock });
  const { levels, linearization, hints } = outcome;
  const { shouldStop } = outcome.limits;
  const checked = annotateLevels(levels, {
    operations,
    entries,
    model,
    initial: initial ?? null,
    shouldStop,
  });
  const details = computeReportDetails(outcome, { operations, entries, model, initial: initial ?? null });
  const verdict = worstLevelVerdict(levels);
  return ok({
    file,
    verdict,
    why: explainVerdict(verdict, levels),
    model: model.name,
    ...(guess === undefined ? {} : { guess }),
    family,
    verdicts: Object.fromEntries(Object.entries(checked).map(([name, level]) => [name, level.verdict])),
    levels: checked,
    ...(levels.anomalies === undefined ? {} : { anomalies: levels.anomalies }),
    hints,
    read: summarizeRecording(recording, operations, model),
    faults: toFaults(recording.faults),
    ...(checkOptions.operations === undefined
      ? {}
      : {
          operations: operations
            .slice(0, checkOptions.operations)
            .map((one) => locateOperation(one, entries)),
        }),
    ...details,
    ...(linearization === undefined ? {} : { linearization }),
  });
}

/**
 * Returns the explanation for a verdict. Prefers a level that was actually checked over one whose verdict was inferred
 * from a stronger or weaker level.
 */
function explainVerdict(verdict: LevelResult["verdict"], { results }: LevelsReport): string {
  const matching = Object.values(results).filter((result) => result.verdict === verdict);
  return (matching.find(({ follows }) => follows === undefined) ?? matching[0])?.why ?? "";
}

interface CheckedHistory {
  readonly operations: readonly Operation[];
  readonly entries: readonly LocatedEntry[];
  readonly model: AnyModel;
  readonly initial: Initial;
}

/**
 * Computes the parts of a report other than the verdicts: violation counts, staleness, set elements and convergence.
 */
function computeReportDetails(
  outcome: CheckOutcome,
  { operations, entries, model, initial }: CheckedHistory,
): Pick<CheckReport, "occurrences" | "staleness" | "elements" | "convergence"> {
  const { levels, suspects } = outcome;
  const locate = (operation: Operation): ReturnType<typeof locateOperation> =>
    locateOperation(operation, entries);
  const toReported = ({ first, last, ...rest }: FoundOccurrence): ReportedOccurrence => ({
    ...rest,
    first: locate(first),
    ...(last === undefined || last === first ? {} : { last: locate(last) }),
  });
  if (levels.family === "transactions")
    return {
      occurrences: (levels.occurrences ?? []).map(({ name, count, first, last }) =>
        toReported({ name, count, first, last }),
      ),
    };
  const reads = {
    measured: isRegisterLike(model) ? measureStaleness(suspects, initial) : [],
    fresh: countSuccessfulReads(operations) - countSuccessfulReads(suspects),
  };
  const isTimed = operations.every(({ invokeUs }) => invokeUs !== undefined);
  const staleness = reportStaleness(reads, isTimed);
  const convergence = reportConvergence(operations, locate);
  const isInvalid = worstLevelVerdict(levels) === "invalid";
  return {
    occurrences: isInvalid ? countObjectViolations(outcome, reads, initial).map(toReported) : [],
    ...(staleness === undefined ? {} : { staleness }),
    ...(model.isSetRead !== undefined || model.elementOf !== undefined
      ? { elements: reportElements(operations, locate) }
      : {}),
    ...(convergence === undefined ? {} : { convergence }),
  };
}
