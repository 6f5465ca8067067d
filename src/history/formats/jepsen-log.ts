import { nearestName } from "../../base/index.ts";
import { readLeadingForm } from "./edn.ts";
import { ENTRY_TYPES } from "../entry.ts";
import { createRawEntry, FIELD_NAMES, nemesisOf, setField, type RawEntry } from "../normalize/raw-entry.ts";
import { SyntaxProblem } from "./source.ts";
import { valueText, type Value } from "../value.ts";

/**
 * Jepsen's text log: `INFO  jepsen.util - 0⇥:invoke⇥:read⇥nil`, in columns process, type, f, value and
 * perhaps error. What stands before the logger's name (time, thread, level) does not matter, and Jepsen's
 * `history.txt`, which has the columns alone, is read too.
 *
 * Other messages are skipped with the lines that follow from them: `jepsen.log` begins with the command and the whole test
 * map. Any other line is an error, so that a damaged operation is never lost in silence. `isContinued`: the text goes on with a log,
 * perhaps in the middle of a message.
 */
export function readJepsenLog(text: string, onEntry: (entry: RawEntry) => void, isContinued = false): void {
  let isInMessage = isContinued;
  for (let start = 0; start < text.length;) {
    const feed = text.indexOf("\n", start);
    const end = feed < 0 ? text.length : feed;
    const kind = readLine(text.slice(start, end).replace(/\r$/, ""), start, isInMessage, onEntry);
    if (kind !== "blank") isInMessage = kind === "message";
    start = end + 1;
  }
}

const LOGGER = /-\s+jepsen\.[\w.-]+\s+|\bjepsen\.[\w.-]+\s*(?::|-)\s*/;
/** The logger's name is looked for so far into a line; patterns that seek in a line of any length may take for ever. */
const MAX_PREFIX = 400;
const LEVEL = /\b(?:TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL)\b/;
/** Lines of a Java stack trace, which follow a message. */
const STACK_TRACE =
  /^(?:\s+at\s|\s*Caused by:|\s*\.\.\. \d+ |[\w.$]+(?:Exception|Error)\b|\s*clojure\.lang\.)/;
/** A type between two columns: a line that has it is an operation, or was one. */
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
  throw new SyntaxProblem(start, "this line is neither an operation nor a message of a log", {
    found: line.length > 60 ? `${line.slice(0, 57)}…` : line,
    accepted: ["INFO  jepsen.util - 0\t:invoke\t:read\tnil"],
  });
}

/** A process, then a column that begins with a colon; or a process alone, when the line was cut off after it. */
function looksLikeOperation(body: string, hasLogger: boolean): boolean {
  if (/^\s*(?:-?\d+|:[\w-]+)\s+:/.test(body)) return !/^\s*:[\w-]+\s+:/.test(body) || OPERATION.test(body);
  return hasLogger && /^-?\d+(?:\s*$|\t)/.test(body);
}

function isMessage(line: string, hasLogger: boolean): boolean {
  return hasLogger || STACK_TRACE.test(line) || (LEVEL.test(line) && /\s(?:-|:)\s|:\s|\]\s/.test(line));
}

/** Reads the columns from `bodyAt` on. False when they end in the text of an error, which may go on in the next lines. */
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
  const isWhole = readValue(line, bodyAt + columns[0].length, start, entry);
  onEntry(entry);
  return isWhole;
}

/** What is said of a fault need not be a form. */
function readFault(entry: RawEntry, columns: RegExpExecArray, line: string): RawEntry {
  setField(entry, "type", columns[2] ?? null, entry.offset);
  setField(entry, "f", columns[3] ?? null, entry.offset);
  setField(entry, "value", line.slice(line.indexOf(columns[0]) + columns[0].length).trim(), entry.offset);
  return entry;
}

/** One operation as its columns alone, from a log in another form. `offset` is the place of all of it. */
export function readColumns(text: string, offset: number, onEntry: (entry: RawEntry) => void): void {
  const [line] = text.split("\n", 1);
  try {
    readOperation(line!, 0, 0, (entry) => {
      for (const name of FIELD_NAMES) entry.offsets[name] = offset;
      onEntry({ ...entry, offset });
    });
  } catch (problem) {
    if (!(problem instanceof SyntaxProblem)) throw problem;
    throw new SyntaxProblem(offset, problem.message, problem.details);
  }
}

/** True for a text that is an operation in columns. */
export function isInColumns(text: string): boolean {
  return looksLikeOperation(text, false) && OPERATION.test(text);
}

function requireType(type: string | undefined, offset: number): void {
  const accepted = ENTRY_TYPES.map((name) => `:${name}`);
  if (type === undefined) throw missingColumn(offset, "entry's type", ":invoke");
  if (accepted.includes(type)) return;
  const nearest = nearestName(type, accepted);
  throw new SyntaxProblem(offset, `unknown entry type "${type}"`, {
    found: type,
    accepted,
    ...(nearest === undefined ? {} : { nearest }),
  });
}

/**
 * The value column, and after it the error column. A lone keyword in place of a value is the error. Jepsen prints errors as they
 * are, so any text can stand there: then the answer is false.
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

/** The form that fills the rest of a line; undefined when that is none. */
function readWholeForm(line: string, at: number): Value | undefined {
  try {
    const { value, end } = readLeadingForm(line, at);
    return line.slice(end).trim() === "" ? value : undefined;
  } catch (problem) {
    if (!(problem instanceof SyntaxProblem)) throw problem;
    return undefined;
  }
}

function readForm(line: string, at: number, start: number): { value: Value; end: number } {
  try {
    return readLeadingForm(line, at);
  } catch (problem) {
    if (!(problem instanceof SyntaxProblem)) throw problem;
    throw new SyntaxProblem(
      start + problem.offset,
      problem.message.replace("the file ends", "the line ends"),
      problem.details,
    );
  }
}

function errorText(value: Value): string {
  return typeof value === "string" ? value : valueText(value);
}

function missingColumn(offset: number, what: string, example: string): SyntaxProblem {
  return new SyntaxProblem(offset, `this line ends before the ${what}`, {
    accepted: [`0\t:invoke\t:read\tnil`, example],
  });
}
