import { shorten, unknownName, type InputError } from "../../base/index.ts";
import { isNemesis } from "../caller.ts";
import { UNTOLD_PROCESS } from "./completions-only.ts";
import { dateUs } from "./date-us.ts";
import { ENTRY_TYPES, type EntryType, type LocatedEntry } from "../entry.ts";
import type { Cursor } from "../formats/json-syntax.ts";
import { missing } from "./missing-field.ts";
import { errorAt, type Places } from "../formats/source.ts";
import { looksLikeTransaction, plainSteps } from "./told-steps.ts";
import { TRANSACTION } from "../transaction.ts";
import { entryTypeOf } from "./aliases.ts";
import { keyText, valueText, type Value } from "../value.ts";
import { withoutColon } from "../words.ts";

/** The fields that a reader of any format hands over, before anybody has looked at what they hold. */
export const FIELD_NAMES = ["type", "process", "f", "key", "value", "time", "timeUs", "error"] as const;
export type FieldName = (typeof FIELD_NAMES)[number];

/** One entry as it stands in the file. Offsets count UTF-16 units from the start of the text. */
export interface RawEntry {
  readonly offset: number;
  readonly fields: { [name in FieldName]: Value | undefined };
  readonly offsets: { [name in FieldName]: number };
  /** The place in columns of a value that is a transaction; the field is null then. */
  steps: number | undefined;
  /** Fields that are not read, see `OtherFields`. */
  readonly others: OtherField[];
}

export interface OtherField {
  readonly name: string;
  readonly value: Value;
  readonly offset: number;
}

export function createRawEntry(offset: number): RawEntry {
  return {
    offset,
    fields: {
      type: undefined,
      process: undefined,
      f: undefined,
      key: undefined,
      value: undefined,
      time: undefined,
      timeUs: undefined,
      error: undefined,
    },
    offsets: { type: 0, process: 0, f: 0, key: 0, value: 0, time: 0, timeUs: 0, error: 0 },
    steps: undefined,
    others: [],
  };
}

/** Reads the value of one named field, on which the cursor stands. */
export function readField(
  entry: RawEntry,
  name: string,
  cursor: Cursor,
  read: (cursor: Cursor, depth: number) => Value,
): void {
  const { offset } = cursor;
  if (cursor.steps !== undefined && withoutColon(name) === "value" && isNamedTransaction(entry))
    entry.steps = cursor.steps.read(cursor);
  const isRead = cursor.offset > offset;
  setField(entry, name, isRead ? null : read(cursor, 1), offset);
}

function isNamedTransaction({ fields: { f } }: RawEntry): boolean {
  return typeof f === "string" && withoutColon(f) === TRANSACTION;
}

/** Files the value of one named field. A leading colon (an EDN keyword) is no part of the name. */
export function setField(entry: RawEntry, name: string, value: Value, offset: number): void {
  const bare = withoutColon(name);
  if (!isFieldName(bare)) {
    entry.others.push({ name: bare, value, offset });
    return;
  }
  entry.fields[bare] = value;
  entry.offsets[bare] = offset;
}

function isFieldName(name: string): name is FieldName {
  return (FIELD_NAMES as readonly string[]).includes(name);
}

/** Checks one raw entry. The number of a process that has a name is found later, see `numberProcesses`. */
export function toEntry(raw: RawEntry, places: Places): LocatedEntry | InputError {
  const process = readProcess(raw, places);
  if (typeof process === "object") return process;
  const type = readType(raw, places);
  if (typeof type !== "string") return type;
  const f = readName(raw, places);
  if (typeof f !== "string") return f;
  const key = readKey(raw, places);
  if (typeof key === "object") return key;
  const timeUs = readTimeUs(raw, places);
  if (typeof timeUs === "object") return timeUs;
  if (raw.fields.value === undefined && needsValue(type, f))
    return missing(raw, places, "value", ["null for nothing", "any other value"]);
  const index = raw.others.find(({ name }) => name === "index")?.value;
  const error = raw.fields.error ?? undefined;
  const value = readValue(raw, f);
  const { line, column } = places.at(raw.offset);
  // Written out for the usual entry: a spread costs many times as much as all fields together.
  if (typeof process === "number" && error === undefined && index === undefined) {
    if (key === undefined && timeUs === undefined) return { type, process, f, value, line, column };
    if (key === undefined && timeUs !== undefined) return { type, process, f, value, timeUs, line, column };
    if (key !== undefined && timeUs !== undefined)
      return { type, process, f, key, value, timeUs, line, column };
  }
  return {
    type,
    ...(typeof process === "string" ? { process: UNNUMBERED, processName: process } : { process }),
    f,
    ...(key === undefined ? {} : { key }),
    value,
    ...(timeUs === undefined ? {} : { timeUs }),
    ...(error === undefined
      ? {}
      : { error: typeof error === "string" ? withoutColon(error) : valueText(error) }),
    ...(typeof index === "number" ? { index } : {}),
    line,
    column,
  };
}

/** True for what {@link toEntry} answers when it found something wrong. */
export function isInputError(entry: LocatedEntry | InputError): entry is InputError {
  return "problem" in entry;
}

const UNNUMBERED = -1;

/** An integer, or a name. An integer in quotes is the integer: many recorders write every field as text. */
function readProcess(raw: RawEntry, places: Places): number | string | InputError {
  const { process } = raw.fields;
  const accepted = ["an integer", "a name such as alice"];
  if ((process ?? null) === null && isTransaction(raw)) return UNTOLD_PROCESS;
  if (process === undefined) return missing(raw, places, "process", accepted);
  if (Number.isSafeInteger(process)) return process as number;
  // An integer beyond 2^53 is a name: another one next to it may be the same number.
  const text = Number.isInteger(process) ? valueText(process) : process;
  const name = typeof text === "string" ? withoutColon(text) : "";
  if (name === "") return wrong(raw, places, "process", "a process is an integer or a name", accepted);
  const isNumber = /^(?:0|-?[1-9]\d*)$/.test(name) && Number.isSafeInteger(Number(name));
  return isNumber ? Number(name) : name;
}

/** The name of the nemesis when the entry is its own: nothing else of such an entry has to make sense. */
export function nemesisOf({ fields: { process } }: RawEntry): string | undefined {
  const name = typeof process === "string" ? withoutColon(process) : "";
  return isNemesis(name) ? name : undefined;
}

function readType(raw: RawEntry, places: Places): EntryType | InputError {
  const { type } = raw.fields;
  // A line that tells what a transaction did, and nothing of its end.
  if (type === undefined && isTransaction(raw)) return "ok";
  if (type === undefined) return missing(raw, places, "type", ENTRY_TYPES);
  if (typeof type !== "string")
    return wrong(raw, places, "type", "the type of an entry is a name", ENTRY_TYPES);
  const known = entryTypeOf(type);
  if (known !== undefined) return known;
  const name = withoutColon(type);
  return unknownName({ file: places.file, ...places.at(raw.offsets.type) }, "entry type", name, ENTRY_TYPES);
}

function readName(raw: RawEntry, places: Places): string | InputError {
  const { f } = raw.fields;
  const accepted = ["an operation's name, such as read, write, cas"];
  if ((f ?? null) === null && isTransaction(raw)) return TRANSACTION;
  if (f === undefined) return missing(raw, places, "f", accepted);
  if (typeof f !== "string" || withoutColon(f) === "") {
    return wrong(raw, places, "f", "the operation's name is not a name", accepted);
  }
  const name = withoutColon(f);
  return name === BROADCAST ? "add" : name;
}

/** Maelstrom's workload of that name: a message is broadcast, and reads return the set of all. */
const BROADCAST = "broadcast";

/** Elle's own examples leave out `f`, and `process` where one process does all: a transaction is known by its value. */
function isTransaction(raw: RawEntry): boolean {
  return raw.steps !== undefined || looksLikeTransaction(raw.fields.value ?? null);
}

/**
 * True for an answer that returns something, and for an invocation that writes something. Counter-example to taking a missing
 * value as nothing: a recorder with the fields `input` and `output`, whose every read would have returned nothing.
 */
function needsValue(type: EntryType, f: string): boolean {
  if (type === "ok") return ["read", "get", "dequeue"].includes(f);
  return type === "invoke" && ["write", "put", "add", "enqueue"].includes(f);
}

function readValue(raw: RawEntry, f: string): Value {
  const value = raw.fields.value ?? null;
  return f === TRANSACTION ? plainSteps(value) : value;
}

function readKey(raw: RawEntry, places: Places): string | undefined | InputError {
  const { key } = raw.fields;
  if (key === undefined || key === null) return undefined;
  if (!isKey(key)) return wrong(raw, places, "key", "a key is text or a number", ["text", "a number"]);
  return keyText(key);
}

export function isKey(value: Value): boolean {
  return typeof value !== "object";
}

/** Jepsen's `time` counts nanoseconds; `timeUs` counts microseconds. */
function readTimeUs(raw: RawEntry, places: Places): number | undefined | InputError {
  const { time, timeUs } = raw.fields;
  if (typeof timeUs === "number" && Number.isFinite(timeUs)) return timeUs;
  if (timeUs !== undefined && timeUs !== null) {
    return wrong(raw, places, "timeUs", "a time is a number of microseconds", ["a number"]);
  }
  if (time === undefined || time === null) return undefined;
  if (typeof time === "number" && Number.isFinite(time)) return time / 1000;
  // An integer that a number cannot hold is text here: nanoseconds since 1970, for one.
  if (typeof time === "string" && /^-?\d{4,}$/.test(time))
    return Number(time.slice(0, -3)) + Number(time.slice(-3)) / 1000;
  const date = typeof time === "string" ? dateUs(time) : undefined;
  return (
    date ?? wrong(raw, places, "time", "a time is a number of nanoseconds, or a date", ["a number", "a date"])
  );
}

function wrong(
  raw: RawEntry,
  places: Places,
  name: FieldName,
  problem: string,
  accepted: readonly string[],
): InputError {
  const found = shorten(valueText(raw.fields[name]!));
  return errorAt(places, raw.offsets[name], `${problem}, not ${found}`, { found, accepted });
}
