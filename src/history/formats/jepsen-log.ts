import { nearestName } from "../../base/index.ts";
import { parseLeadingForm } from "./edn.ts";
import { ENTRY_TYPES } from "../entry.ts";
import { createRawEntry, FIELD_NAMES, nemesisOf, setField, type RawEntry } from "../normalize/raw-entry.ts";
import { HistorySyntaxError } from "./source.ts";
import { toCanonicalJson, type Value } from "../value.ts";

/**
 * Parses a Jepsen text log, with lines such as `INFO  jepsen.util - 0⇥:invoke⇥:read⇥nil`. The columns are process,
 * type, f, value and an optional error. Anything before the logger name (time, thread, level) is ignored. Jepsen's
 * `history.txt`, which has only the columns, is also accepted.
 *
 * Other log messages and their continuation lines are skipped, since `jepsen.log` starts with the command line and the
 * whole test map. Any other line is an error, so that a corrupted operation is never silently dropped.
 *
 * @param isContinued - Whether the text continues an earlier log, possibly in the middle of a message.
 */
export function parseJepsenLog(text: string, onEntry: (entry: RawEntry) => void, isContinued = false): void {
  let isInMessage = isContinued;
  for (let start = 0; start < text.length;) {
    const newline = text.indexOf("\n", start);
    const end = newline < 0 ? text.length : newline;
    const kind = readLine(text.slice(start, end).replace(/\r$/, ""), start, isInMessage, onEntry);
    if (kind !== "blank") isInMessage = kind === "message";
    start = end + 1;
  }
}

const LOGGER = /-\s+jepsen\.[\w.-]+\s+|\bjepsen\.[\w.-]+\s*(?::|-)\s*/;
/**
 * The number of characters in which to search for the logger name. Matching against arbitrarily long lines could be
 * very slow.
 */
const MAX_PREFIX = 400;
const LEVEL = /\b(?:TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL)\b/;
/** Matches the lines of a Java stack trace that follows a message. */
const STACK_TRACE =
  /^(?:\s+at\s|\s*Caused by:|\s*\.\.\. \d+ |[\w.$]+(?:Exception|Error)\b|\s*clojure\.lang\.)/;
/**
 * Matches an entry type followed by a keyword, such as `:invoke :read`. A line that matches is treated as an operation,
 * even if it is corrupted.
 */
const OPERATION = /(?:^|\s):(?:invoke|ok|fail|info)\s+:/;

function readLine(
  line: string,
  start: number,
  isInMessage: boolean,
  onEntry: (entry: RawEntry) => void,
): "operation" | "message" | "blank" {
  if (line.trim() === "") return "blank";
  const logger = LOGGER.exec(line.slice(0, MAX_PREFIX));
  const bodyAt = logger === null ? 0 : logger.index + logger[0].length;
  const body = line.slice(bodyAt);
  if (looksLikeOperation(body, logger !== null)) {
    return readOperation(line, bodyAt, start, onEntry) ? "operation" : "message";
  }
  if (!OPERATION.test(line) && (isInMessage || isMessage(line, logger !== null))) return "message";
  throw new HistorySyntaxError(start, "this line is neither an operation nor a log message", {
    found: line.length > 60 ? `${line.slice(0, 57)}…` : line,
    accepted: ["INFO  jepsen.util - 0\t:invoke\t:read\tnil"],
  });
}

/**
 * Returns whether a log line records an operation, such as `0 :invoke :read nil`, as opposed to an ordinary log
 * message. A line that was cut off after the process number also counts, so that it is reported as an error instead of
 * being skipped.
 */
function looksLikeOperation(body: string, hasLogger: boolean): boolean {
  if (/^\s*(?:-?\d+|:[\w-]+)\s+:/.test(body)) return !/^\s*:[\w-]+\s+:/.test(body) || OPERATION.test(body);
  return hasLogger && /^-?\d+(?:\s*$|\t)/.test(body);
}

function isMessage(line: string, hasLogger: boolean): boolean {
  return hasLogger || STACK_TRACE.test(line) || (LEVEL.test(line) && /\s(?:-|:)\s|:\s|\]\s/.test(line));
}

/**
 * Parses the columns starting at `bodyAt`. Returns false if they end in free text, which may continue on the following
 * lines.
 */
function readOperation(
  line: string,
  bodyAt: number,
  start: number,
  onEntry: (entry: RawEntry) => void,
): boolean {
  const columns = /^\s*(\S+)(?:\s+(\S+))?(?:\s+(\S+))?(\s+)?/.exec(line.slice(bodyAt))!;
  const entry = createRawEntry(start);
  const process = /^-?\d+$/.test(columns[1]!) ? Number(columns[1]) : columns[1]!;
  setField(entry, "process", process, start + bodyAt);
  if (nemesisOf(entry) !== undefined) {
    onEntry(readFault(entry, columns, line));
    return false;
  }
  const typeAt = start + line.indexOf(columns[2] ?? "", bodyAt + columns[1]!.length);
  requireType(columns[2], columns[2] === undefined ? start + line.length : typeAt);
  setField(entry, "type", columns[2]!, typeAt);
  if (columns[3] === undefined) throw missingColumn(start + line.length, "operation's name", ":read");
  setField(entry, "f", columns[3], start + line.indexOf(columns[3], typeAt - start + columns[2]!.length));
  const isComplete = readValue(line, bodyAt + columns[0].length, start, entry);
  onEntry(entry);
  return isComplete;
}

/** Parses a nemesis entry, whose description need not be valid EDN. */
function readFault(entry: RawEntry, columns: RegExpExecArray, line: string): RawEntry {
  setField(entry, "type", columns[2] ?? null, entry.offset);
  setField(entry, "f", columns[3] ?? null, entry.offset);
  setField(entry, "value", line.slice(line.indexOf(columns[0]) + columns[0].length).trim(), entry.offset);
  return entry;
}

/**
 * Parses one operation in column format (`0 :invoke :read nil`) that is embedded in another log format, such as a JSON
 * log message. All fields and errors are located at `offset`.
 */
export function parseLogColumns(text: string, offset: number, onEntry: (entry: RawEntry) => void): void {
  const [line] = text.split("\n", 1);
  try {
    readOperation(line!, 0, 0, (entry) => {
      for (const name of FIELD_NAMES) entry.offsets[name] = offset;
      onEntry({ ...entry, offset });
    });
  } catch (problem) {
    if (!(problem instanceof HistorySyntaxError)) throw problem;
    throw new HistorySyntaxError(offset, problem.message, problem.details);
  }
}

/** Returns whether the text is an operation in column format. */
export function isColumnOperation(text: string): boolean {
  return looksLikeOperation(text, false) && OPERATION.test(text);
}

function requireType(type: string | undefined, offset: number): void {
  const accepted = ENTRY_TYPES.map((name) => `:${name}`);
  if (type === undefined) throw missingColumn(offset, "entry's type", ":invoke");
  if (accepted.includes(type)) return;
  const nearest = nearestName(type, accepted);
  throw new HistorySyntaxError(offset, `unknown entry type "${type}"`, {
    found: type,
    accepted,
    ...(nearest === undefined ? {} : { nearest }),
  });
}

/**
 * Parses the value and error columns into `entry`. A lone keyword in the value column of a `fail` or `info` is the
 * error.
 *
 * @returns Whether the entry is known to end on this line. False if the error is free text, such as a stack trace,
 *   which may continue on the following lines.
 */
function readValue(line: string, at: number, start: number, entry: RawEntry): boolean {
  if (line.slice(at).trim() === "") throw missingColumn(start + line.length, "value", "nil");
  const first = readForm(line, at, start);
  const rest = line.slice(first.end);
  const type = entry.fields.type;
  if (rest.trim() !== "") {
    const error = readWholeForm(line, first.end);
    setField(entry, "value", first.value, start + at);
    setField(entry, "error", error === undefined ? rest.trim() : errorText(error), start + first.end);
    return error !== undefined;
  }
  if (
    typeof first.value === "string" &&
    first.value.startsWith(":") &&
    (type === ":fail" || type === ":info")
  ) {
    setField(entry, "error", first.value, start + at);
  } else {
    setField(entry, "value", first.value, start + at);
  }
  return true;
}

/** Parses the rest of a line as a single form, or returns undefined if it is not one. */
function readWholeForm(line: string, at: number): Value | undefined {
  try {
    const { value, end } = parseLeadingForm(line, at);
    return line.slice(end).trim() === "" ? value : undefined;
  } catch (problem) {
    if (!(problem instanceof HistorySyntaxError)) throw problem;
    return undefined;
  }
}

function readForm(line: string, at: number, start: number): { value: Value; end: number } {
  try {
    return parseLeadingForm(line, at);
  } catch (problem) {
    if (!(problem instanceof HistorySyntaxError)) throw problem;
    throw new HistorySyntaxError(
      start + problem.offset,
      problem.message.replace("the file ends", "the line ends"),
      problem.details,
    );
  }
}

function errorText(value: Value): string {
  return typeof value === "string" ? value : toCanonicalJson(value);
}

function missingColumn(offset: number, columnName: string, example: string): HistorySyntaxError {
  return new HistorySyntaxError(offset, `this line ends before the ${columnName}`, {
    accepted: [`0\t:invoke\t:read\tnil`, example],
  });
}
