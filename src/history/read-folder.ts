import { err, type InputError, type Result } from "../base/index.ts";
import { FORMAT_TITLES, type HistoryFormat } from "./formats/detect-format.ts";
import {
  detectPorcupineFormat,
  parsePorcupine,
  type NamedText,
} from "./formats/porcupine/parse-porcupine.ts";
import { decodeText, fromPorcupine, fromSessions, readRecording } from "./read-history.ts";
import type { ReadHistoryOptions, Recording } from "./read-history.ts";
import { detectSessionBinaryFormat, readSessionBinaries } from "./formats/sessions/read-sessions.ts";

/** Names of files that contain a complete history, in order of preference. */
const COMPLETE_HISTORY_FILES = [
  "history.edn",
  "history.bincode",
  "history.txt",
  "jepsen.log",
  "history.json",
  "history.jsonl",
];
/** Patterns for per-client history files. */
const PER_CLIENT_FILES = [/(?:^|\/)operations\.json$/, /^[^/]*\.log$/];

/**
 * Selects the history files from the relative paths in a directory. Recognizes the output directories of Jepsen, dbcop,
 * etcd's robustness tests (`client-1/operations.json`, …) and Cobra (`T0.log`, …). Returns an empty array if nothing
 * matches.
 */
export function historyFilesOf(paths: readonly string[]): string[] {
  const completeFile = COMPLETE_HISTORY_FILES.find((name) => paths.includes(name));
  if (completeFile !== undefined) return [completeFile];
  for (const pattern of PER_CLIENT_FILES) {
    const found = paths.filter((path) => pattern.test(path)).toSorted();
    if (found.length > 0) return found;
  }
  return [];
}

export interface HistoryFile {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** Reads one history from a single file or from one file per client. */
export function readRecordingFromFiles(
  files: readonly HistoryFile[],
  options: ReadHistoryOptions = {},
): Result<Recording, InputError[]> {
  const [first, ...others] = files;
  if (first === undefined) throw new RangeError("a history requires at least one file");
  if (others.length === 0) return readRecording(first.bytes, first.name, options);
  const binary = detectSessionBinaryFormat(first.bytes);
  if (binary === "cobra") {
    const mismatched = files.find(
      ({ bytes }) => bytes.length > 0 && detectSessionBinaryFormat(bytes) !== binary,
    );
    return mismatched === undefined
      ? fromSessions(readSessionBinaries(files, binary))
      : err([formatMismatchError(mismatched, first, binary)]);
  }
  const texts: NamedText[] = [];
  for (const { name, bytes } of files) {
    const text = decodeText(bytes, name);
    if (!text.ok) return err([text.error]);
    if (text.value.trim() !== "") texts.push({ name, text: text.value });
  }
  const [firstText] = texts;
  if (firstText === undefined) return readRecording("", first.name);
  const format = detectPorcupineFormat(firstText.text);
  const mismatchedText = texts.find(({ text }) => detectPorcupineFormat(text) !== format);
  if (format === "porcupine-operations" && mismatchedText === undefined)
    return fromPorcupine(parsePorcupine(texts, format));
  return err([formatMismatchError(mismatchedText ?? firstText, firstText, format)]);
}

function formatMismatchError(
  mismatched: { name: string },
  first: { name: string },
  format: HistoryFormat | undefined,
): InputError {
  const problem =
    format === undefined || mismatched.name === first.name
      ? "the files in a directory form one history only in formats with one file per client"
      : `this file does not continue ${first.name}, which is in ${FORMAT_TITLES[format]}`;
  const accepted = ["Cobra's logs", "the operations.json of etcd's robustness tests", "one file"];
  return { file: mismatched.name, line: 0, column: 0, problem, accepted };
}
