import type { InputError } from "../base/index.ts";
import { addSkipped, type SkippedProcess } from "./caller.ts";
import type { EntryFormat } from "./formats/detect-format.ts";
import { parseEdn } from "./formats/edn.ts";
import type { LocatedEntry } from "./entry.ts";
import { toFaultEntry, type FaultEntry } from "./normalize/fault-entry.ts";
import { parseJepsenLog } from "./formats/jepsen-log.ts";
import { parseJsonLines, parseJsonLog } from "./formats/json-lines.ts";
import { KeyForms } from "./normalize/key-forms.ts";
import { IgnoredFieldTracker } from "./normalize/ignored-fields.ts";
import { isInputError, nemesisOf, toEntry, type RawEntry } from "./normalize/raw-entry.ts";
import { createSourceLocator, syntaxErrorToInputError, HistorySyntaxError } from "./formats/source.ts";
import { StepColumns } from "./formats/step-columns.ts";
import { storeStepsInColumns } from "./normalize/transaction-entry.ts";
import { FieldAliasResolver } from "./normalize/aliases.ts";

/** Maximum number of errors to report. */
export const MAX_ERRORS = 20;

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
    else if (errors.length < MAX_ERRORS) errors.push(entry);
    hasUnitlessTimes ||= typeof raw.fields.time === "number" && !Number.isInteger(raw.fields.time);
  };
  for (const chunk of chunks) {
    locator = createSourceLocator(file, chunk, locator.end().line);
    try {
      READERS[format](chunk, onEntry, steps, locator.at(0).line > 1);
    } catch (problem) {
      if (!(problem instanceof HistorySyntaxError)) throw problem;
      errors.push(syntaxErrorToInputError(problem, locator, chunk));
      break;
    }
  }
  return {
    entries,
    errors,
    skipped: [...skipped.values()],
    faults,
    hasUnitlessTimes: hasUnitlessTimes || aliasResolver.hasUnitlessTimes,
    notes: [aliasResolver.describe(), ignoredFields.describe(), keyForms.describe(steps)].filter(
      (note) => note !== undefined,
    ),
  };
}
