import { err, ok, shorten, type InputError, type Result } from "../../../base/index.ts";
import type { LocatedEntry } from "../../entry.ts";
import { parseJsonLines } from "../json-lines.ts";
import type { OtherField, RawEntry } from "../../normalize/raw-entry.ts";
import {
  createSourceLocator,
  HistorySyntaxError,
  syntaxErrorToInputError,
  type SourceLocator,
} from "../source.ts";
import { withoutTime } from "../../normalize/transaction-entry.ts";
import { toCanonicalJson, toKeyString, type Value } from "../../value.ts";
import { interpretEtcdCalls, isEtcdRequest, type InterpretedCall } from "./interpret-etcd.ts";
import { findTimestampFields, readTimes } from "./times.ts";
import { findOmittedFlags, interpretPlainCall, isCourseInput } from "./interpret-plain.ts";
import { normalizeFieldName, type RecordedCall } from "./recorded-call.ts";
import { extractOperation } from "./extract-operation.ts";
import { sortByTime } from "../../normalize/entry-order.ts";

export type PorcupineFormat = "porcupine-operations" | "porcupine-events";

export interface ParsedPorcupine {
  readonly format: PorcupineFormat;
  readonly entries: LocatedEntry[];
  readonly notes: readonly string[];
  readonly initial?: Value;
}

export interface NamedText {
  readonly name: string;
  readonly text: string;
}

/** Detects Porcupine `Operation` or `Event` JSON from the field names of the first object. */
export function detectPorcupineFormat(text: string): PorcupineFormat | undefined {
  if (!/^\s*\[?\s*\{/.test(text.slice(0, 4096))) return undefined;
  const names = fieldsOfFirst(text);
  const has = (...wanted: readonly string[]): boolean => wanted.every((name) => names.has(name));
  const { call, end } = findTimestampFields(names);
  if (call !== undefined && (end !== undefined || has("input"))) return "porcupine-operations";
  return has("kind", "value", "id") && !has("type") ? "porcupine-events" : undefined;
}

/**
 * Parses Porcupine histories as Go serializes them. Each object is either an `Operation` with `ClientId`, `Input`,
 * `Call`, `Output` and `Return`, or an `Event` with `Kind` (true for a return), `Value` and `Id`. Multiple files, such
 * as one per client, are merged into one history.
 */
export function parsePorcupine(
  files: readonly NamedText[],
  format: PorcupineFormat,
): Result<ParsedPorcupine, InputError[]> {
  const calls: RecordedCall[] = [];
  const errors: InputError[] = [];
  let isTimed = true;
  for (const { name, text } of files) {
    const locations = createSourceLocator(name, text);
    try {
      const parsedObjects = readObjects(text);
      const read =
        format === "porcupine-events"
          ? joinEvents(parsedObjects, locations)
          : readOperations(parsedObjects, locations);
      isTimed &&= read.hasTimes;
      for (const call of read.calls) calls.push(call);
    } catch (problem) {
      if (!(problem instanceof HistorySyntaxError)) throw problem;
      errors.push(syntaxErrorToInputError(problem, locations, text));
    }
  }
  if (errors.length > 0) return err(errors);
  const interpretation = interpretCalls(calls, files[0]!.name);
  if (!interpretation.ok) return interpretation;
  const { entries, overlapping } = toTimeline(interpretation.value.interpreted);
  const notes = [...interpretation.value.notes, ...overlapping.flatMap(describeOverlapping)];
  const timed = isTimed ? entries : entries.map(withoutTime);
  const isCourse = calls.length > 0 && isCourseInput(calls[0]!.input);
  return ok({ format, entries: timed, notes, ...(isCourse ? { initial: "" } : {}) });
}

function describeOverlapping(client: Value): string[] {
  if (client === null) return [];
  return [
    `Client ${shorten(toKeyString(client))} has concurrent operations, so each is assigned to a separate process.`,
  ];
}

interface ParsedCalls {
  readonly calls: RecordedCall[];
  /** Whether the times are real timestamps rather than only an order. */
  readonly hasTimes: boolean;
}

interface InterpretedCalls {
  readonly interpreted: readonly InterpretedCall[];
  readonly notes: readonly string[];
}

function interpretCalls(
  calls: readonly RecordedCall[],
  file: string,
): Result<InterpretedCalls, InputError[]> {
  if (calls.some(({ input }) => isEtcdRequest(input))) {
    const { interpreted, omittedCount, multiKeyCount } = interpretEtcdCalls(calls);
    const notes = [
      `${omittedCount} requests are omitted because they do not involve current values, such as lease requests and reads of old revisions.`,
      `${multiKeyCount} requests span several keys and are checked per key; their atomicity is not checked.`,
    ];
    return ok({ interpreted, notes: notes.filter((_, at) => [omittedCount, multiKeyCount][at]! > 0) });
  }
  const meant: InterpretedCall[] = [];
  const omitted = findOmittedFlags(calls);
  for (const call of calls) {
    const interpretation = interpretPlainCall(call, omitted);
    if (interpretation === undefined)
      return err([invalidCallError(call, file, "this operation is missing its request or its response")]);
    meant.push({ call, interpretation });
  }
  return ok({ interpreted: meant, notes: [] });
}

function invalidCallError({ input, line, column }: RecordedCall, file: string, problem: string): InputError {
  const accepted = ['"Input": {"f": "write", "key": "x", "value": 1}', '"Input": {"f": "read", "key": "x"}'];
  return { file, line, column, problem, found: shorten(toCanonicalJson(input)), accepted };
}

type Fields = ReadonlyMap<string, OtherField>;

interface ParsedObject {
  readonly offset: number;
  readonly fields: Fields;
}

function readObjects(text: string): ParsedObject[] {
  const objects: ParsedObject[] = [];
  parseJsonLines(text, (raw) => objects.push({ offset: raw.offset, fields: fieldsOfRaw(raw) }));
  return objects;
}

function fieldsOfRaw({ fields, offsets, others }: RawEntry): Fields {
  const found = new Map(others.map((field) => [normalizeFieldName(field.name), field]));
  for (const name of ["type", "process", "f", "key", "value", "time", "error"] as const) {
    const value = fields[name];
    if (value !== undefined) found.set(name, { name, value, offset: offsets[name] });
  }
  return found;
}

/** Returns the fields of the first object, ignoring syntax errors. */
function fieldsOfFirst(text: string): Fields {
  let fields: Fields = new Map();
  try {
    parseJsonLines(text, (raw) => {
      fields = fieldsOfRaw(raw);
      throw new HistorySyntaxError(0, "only the first is wanted");
    });
  } catch (problem) {
    if (!(problem instanceof HistorySyntaxError)) throw problem;
  }
  return fields;
}

function readOperations(objects: readonly ParsedObject[], locations: SourceLocator): ParsedCalls {
  const { times, isUnitless } = readTimes(
    objects.map(({ offset, fields }) => ({ offset, ...findTimestampFields(fields) })),
  );
  const calls = objects.map(({ offset, fields }, index) => {
    const { calledAt, returnedAt } = times[index]!;
    const { client, input, output: recordedOutput } = extractOperation(fields);
    const output = returnedAt === undefined ? undefined : recordedOutput;
    const { line, column } = locations.at(offset);
    return { client, input, output, calledAt, returnedAt, line, column };
  });
  return { calls, hasTimes: !isUnitless };
}

/** Pairs each return event with its call event, using their positions in the file as times. */
function joinEvents(objects: readonly ParsedObject[], locations: SourceLocator): ParsedCalls {
  const calls: RecordedCall[] = [];
  const open = new Map<string, number>();
  for (const [at, { offset, fields }] of objects.entries()) {
    const [kind, value, id] = ["kind", "value", "id"].map((name) => fields.get(name)?.value ?? null);
    const name = toCanonicalJson(id!);
    const call = open.get(name);
    if (isReturn(kind!, fields.get("kind")?.offset ?? offset)) {
      if (call === undefined)
        throw new HistorySyntaxError(offset, `operation ${name} returns without a matching call`);
      calls[call] = { ...calls[call]!, returnedAt: at, output: value! };
      open.delete(name);
    } else {
      if (call !== undefined)
        throw new HistorySyntaxError(offset, `operation ${name} is called again before it returned`);
      open.set(name, calls.length);
      const client = fields.get("clientid")?.value ?? 0;
      calls.push({
        client,
        calledAt: at,
        returnedAt: undefined,
        input: value!,
        output: undefined,
        ...locations.at(offset),
      });
    }
  }
  return { calls, hasTimes: false };
}

/** Returns whether an event is a return. Go encodes `CallEvent` as false and `ReturnEvent` as true. */
function isReturn(kind: Value, offset: number): boolean {
  const name = typeof kind === "string" ? kind.toLowerCase().replace(/event$/, "") : kind;
  if (name === true || name === 1 || name === "return") return true;
  if (name === false || name === 0 || name === "call" || name === "invoke") return false;
  const found = shorten(toCanonicalJson(kind));
  throw new HistorySyntaxError(
    offset,
    `the kind of an event must be false for a call and true for a return, not ${found}`,
    {
      found,
      accepted: ["false", "true"],
    },
  );
}

/**
 * Converts calls to history entries in time order. As in Porcupine, intervals that touch are concurrent: a call made at
 * the same time as another's return may have taken effect first.
 *
 * A process runs one operation at a time. So if a client's calls overlap, each of its calls becomes a separate process.
 * This happens when a recorder omits client IDs, which Porcupine allows, and every call appears to come from client 0.
 */
function toTimeline(interpreted: readonly InterpretedCall[]): {
  entries: LocatedEntry[];
  overlapping: Value[];
} {
  const byClient = new Map<string, InterpretedCall[]>();
  const sorted = interpreted.toSorted((a, b) => a.call.calledAt - b.call.calledAt);
  for (const one of sorted) {
    const name = toKeyString(one.call.client);
    const calls = byClient.get(name);
    if (calls === undefined) byClient.set(name, [one]);
    else calls.push(one);
  }
  const numbers = [...byClient.values()].map(([first]) => first!.call.client);
  let nextProcess =
    numbers.reduce<number>((max, client) => Math.max(max, isNumber(client) ? client : -1), -1) + 1;
  const entries: LocatedEntry[] = [];
  const overlapping: Value[] = [];
  for (const calls of byClient.values()) {
    const { client } = calls[0]!.call;
    const isOverlapping = calls.some(({ call }, at) => at > 0 && call.calledAt < endOf(calls[at - 1]!));
    if (isOverlapping) overlapping.push(client);
    const process = isNumber(client) ? client : nextProcess++;
    const name = isNumber(client) || isOverlapping ? {} : { processName: toKeyString(client) };
    for (const [at, one] of calls.entries())
      addEntries(one, { process: isOverlapping && at > 0 ? nextProcess++ : process, ...name }, entries);
  }
  return { entries: sortByTime(entries), overlapping };
}

function isNumber(client: Value): client is number {
  return typeof client === "number" && Number.isSafeInteger(client) && client >= 0;
}

function endOf({ call }: InterpretedCall): number {
  return call.returnedAt ?? Infinity;
}

function addEntries(
  { call, interpretation }: InterpretedCall,
  caller: Pick<LocatedEntry, "process" | "processName">,
  entries: LocatedEntry[],
): void {
  const { f, key, input, type, output, error } = interpretation;
  const { calledAt, returnedAt, line, column } = call;
  const { process, processName } = caller;
  const add = (entryType: LocatedEntry["type"], value: Value, timeNs: number): void => {
    const timeUs = timeNs / 1000;
    // Use an object literal for the common case, because spreads are much slower.
    if (processName === undefined && key !== undefined)
      entries.push({ type: entryType, process, f, key, value, timeUs, line, column });
    else {
      const named = {
        ...(processName === undefined ? {} : { processName }),
        ...(key === undefined ? {} : { key }),
      };
      entries.push({ type: entryType, process, ...named, f, value, timeUs, line, column });
    }
  };
  add("invoke", input, calledAt);
  if (returnedAt === undefined) return;
  add(type, output, returnedAt);
  if (error !== undefined) entries.push({ ...entries.pop()!, error });
}
