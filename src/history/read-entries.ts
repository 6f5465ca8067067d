import { firstErrors, MAX_REPORTED_ERRORS, formatList, shorten, type InputError } from "../base/index.ts";
import { addSkipped, type SkippedProcess } from "./caller.ts";
import type { EntryFormat } from "./formats/detect-format.ts";
import { parseEdn } from "./formats/edn.ts";
import type { LocatedEntry } from "./entry.ts";
import {
  isInputError,
  nemesisOf,
  toEntry,
  toFaultEntry,
  type FaultEntry,
  type OtherField,
  type RawEntry,
} from "./normalize/raw-entry.ts";
import { parseJepsenLog } from "./formats/jepsen-log.ts";
import { parseJsonLines, parseJsonLog } from "./formats/json-lines.ts";
import {
  createSourceLocator,
  errorAt,
  HistorySyntaxError,
  syntaxErrorToInputError,
  type SourceLocator,
} from "./formats/source.ts";
import { StepColumns } from "./formats/step-columns.ts";
import { storeStepsInColumns } from "./normalize/transaction-entry.ts";
import { FieldAliasResolver, isFieldAlias } from "./normalize/aliases.ts";
import { TRANSACTION } from "./transaction.ts";
import { toCanonicalJson, type Value } from "./value.ts";

export const READERS: Readonly<
  Record<
    EntryFormat,
    (text: string, onEntry: (entry: RawEntry) => void, columns: StepColumns, isContinued: boolean) => void
  >
> = {
  "json-lines": parseJsonLines,
  edn: parseEdn,
  "jepsen-log": (text, onEntry, _columns, isContinued) => parseJepsenLog(text, onEntry, isContinued),
  "jepsen-json-log": parseJsonLog,
};

export interface Entries {
  readonly entries: LocatedEntry[];
  readonly errors: InputError[];
  readonly skipped: readonly SkippedProcess[];
  readonly faults: readonly FaultEntry[];
  /**
   * Whether the unit of any timestamp is unclear. For example, a fractional `time` cannot be Jepsen's integer
   * nanoseconds.
   */
  readonly hasUnitlessTimes: boolean;
  /** Notes on ignored fields, applied aliases, and keys that appear as both numbers and strings. */
  readonly notes: readonly string[];
}

/** Parses entries from text chunks, each of which must end at an entry boundary. Stops at the first syntax error. */
export function readEntries(chunks: Iterable<string>, file: string, format: EntryFormat): Entries {
  let locator = createSourceLocator(file, "");
  const entries: LocatedEntry[] = [];
  const errors: InputError[] = [];
  let errorCount = 0;
  const addError = (error: InputError): void => {
    if (errorCount++ < MAX_REPORTED_ERRORS) errors.push(error);
  };
  const skipped = new Map<string, SkippedProcess>();
  const faults: FaultEntry[] = [];
  const steps = new StepColumns();
  const ignoredFields = new IgnoredFieldTracker();
  const aliasResolver = new FieldAliasResolver();
  const keyForms = new KeyForms();
  let hasUnitlessTimes = false;
  const onEntry = (raw: RawEntry): void => {
    const aliasError = aliasResolver.apply(raw, locator);
    const nemesis = nemesisOf(raw);
    if (nemesis !== undefined) {
      const { line } = locator.at(raw.offset);
      faults.push(toFaultEntry(raw, line));
      return addSkipped(skipped, nemesis, line);
    }
    keyForms.add(raw.fields.key);
    const read = aliasError ?? toEntry(raw, locator);
    const entry = isInputError(read) ? read : (ignoredFields.inspect(raw, locator) ?? read);
    if (!isInputError(entry)) entries.push(storeStepsInColumns(entry, steps, raw.steps));
    else addError(entry);
    hasUnitlessTimes ||= typeof raw.fields.time === "number" && !Number.isInteger(raw.fields.time);
  };
  for (const chunk of chunks) {
    locator = createSourceLocator(file, chunk, locator.end().line);
    try {
      READERS[format](chunk, onEntry, steps, locator.at(0).line > 1);
    } catch (problem) {
      if (!(problem instanceof HistorySyntaxError)) throw problem;
      addError(syntaxErrorToInputError(problem, locator, chunk));
      break;
    }
  }
  return {
    entries,
    errors: firstErrors(errors, errorCount),
    skipped: [...skipped.values()],
    faults,
    hasUnitlessTimes: hasUnitlessTimes || aliasResolver.hasUnitlessTimes,
    notes: [aliasResolver.describe(), ignoredFields.describe(), keyForms.describe(steps)].filter(
      (note) => note !== undefined,
    ),
  };
}

/**
 * Tracks the unrecognized fields of a history.
 *
 * An unrecognized field is an error if ignoring it could change the verdict:
 * - It looks like a key, and it names more than one object. Ignoring it would merge the operations on those objects and
 *   report correct responses as violations.
 * - It looks like a timestamp, and its values decrease somewhere in the file.
 */
class IgnoredFieldTracker {
  readonly #names = new Set<string>();
  #firstKeyField: OtherField | undefined;
  #lastTimeField: OtherField | undefined;

  /** Inspects an entry. Must be called for each entry in file order. */
  inspect({ fields, others }: RawEntry, locator: SourceLocator): InputError | undefined {
    let problem: InputError | undefined;
    for (const field of others) {
      if (field.name !== "index") this.#names.add(field.name);
      if (fields.key === undefined && fields.f !== TRANSACTION && isFieldAlias("key", field.name))
        problem ??= this.#inspectKeyField(field, locator);
      if (fields.time === undefined && fields.timeUs === undefined && isFieldAlias("time", field.name))
        problem ??= this.#inspectTimeField(field, locator);
    }
    return problem;
  }

  /** Returns a note listing the ignored fields, or undefined if there were none. */
  describe(): string | undefined {
    if (this.#names.size === 0) return undefined;
    return `Ignored fields: ${formatList(Array.from(this.#names, (name) => `\`${shorten(name)}\``))}.`;
  }

  #inspectKeyField(field: OtherField, locator: SourceLocator): InputError | undefined {
    const before = (this.#firstKeyField ??= field);
    if (before.name !== field.name || toCanonicalJson(before.value) === toCanonicalJson(field.value))
      return undefined;
    const both = `${shorten(toCanonicalJson(before.value))} and ${shorten(toCanonicalJson(field.value))}`;
    const problem = `\`${field.name}\` is not a recognized field, but its values, such as ${both}, seem to identify different objects`;
    return errorAt(locator, field.offset, problem, { found: field.name, nearest: "key", accepted: ["key"] });
  }

  #inspectTimeField(field: OtherField, locator: SourceLocator): InputError | undefined {
    const before = this.#lastTimeField;
    this.#lastTimeField = field;
    if (before?.name !== field.name || !isBefore(field.value, before.value)) return undefined;
    const problem = `\`${field.name}\` is not a recognized time field, but its values show that the lines are not in chronological order`;
    const accepted = ["time (nanoseconds)", "timeUs (microseconds)", "lines in order"];
    return errorAt(locator, field.offset, problem, { found: field.name, accepted });
  }
}

/** Compares two numbers or two timestamps such as `2031-02-03T04:05:06Z`. */
function isBefore(a: Value, b: Value): boolean {
  if (typeof a === "number" && typeof b === "number") return a < b;
  const isDate = (value: Value): value is string =>
    typeof value === "string" && /^\d{4}-\d\d-\d\d/.test(value);
  return isDate(a) && isDate(b) && a.length === b.length && a < b;
}

/**
 * Detects keys that appear in a file both as a number and as a string.
 *
 * `1` and `"1"` are treated as the same key, and a note reports this. Recorders mix the two when the request's key
 * comes from a path or form and the response's key does not. The drawback is that a store that distinguishes them may
 * be reported as incorrect.
 */
class KeyForms {
  readonly #seen = new Set<Value>();

  add(key: Value | undefined): void {
    if (key !== undefined) this.#seen.add(key);
  }

  /**
   * Returns a note for the user if a key appears both as a number and as a string, such as `1` and `"1"`. Otherwise
   * returns undefined.
   */
  describe(steps: StepColumns): string | undefined {
    for (const key of steps.keys) this.#seen.add(key);
    for (const key of this.#seen)
      if (typeof key === "number" && this.#seen.has(String(key)))
        return `The keys ${key} and "${key}" are treated as the same key, as is every number and its quoted form.`;
    return undefined;
  }
}
