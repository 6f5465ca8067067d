import type { InputError } from "../base/index.ts";
import { addSkipped, type SkippedProcess } from "./caller.ts";
import type { EntryFormat } from "./formats/detect-format.ts";
import { readEdn } from "./formats/edn.ts";
import type { LocatedEntry } from "./entry.ts";
import { toFaultEntry, type FaultEntry } from "./normalize/fault-entry.ts";
import { readJepsenLog } from "./formats/jepsen-log.ts";
import { readJsonLines, readJsonLog } from "./formats/json-lines.ts";
import { KeyForms } from "./normalize/key-forms.ts";
import { OtherFields } from "./normalize/other-fields.ts";
import { isInputError, nemesisOf, toEntry, type RawEntry } from "./normalize/raw-entry.ts";
import { createPlaces, errorOf, SyntaxProblem } from "./formats/source.ts";
import { StepColumns } from "./formats/step-columns.ts";
import { inColumns } from "./normalize/transaction-entry.ts";
import { UsualNames } from "./normalize/aliases.ts";

/** Maximum number of errors to report. */
export const MAX_ERRORS = 20;

export const READERS: Readonly<
  Record<
    EntryFormat,
    (text: string, onEntry: (entry: RawEntry) => void, columns: StepColumns, isContinued: boolean) => void
  >
> = {
  "json-lines": readJsonLines,
  edn: readEdn,
  "jepsen-log": (text, onEntry, _columns, isContinued) => readJepsenLog(text, onEntry, isContinued),
  "jepsen-json-log": readJsonLog,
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
  readonly unread: readonly string[];
}

/** Parses entries from text chunks, each of which must end at an entry boundary. Stops at the first syntax error. */
export function readEntries(pieces: Iterable<string>, file: string, format: EntryFormat): Entries {
  let places = createPlaces(file, "");
  const entries: LocatedEntry[] = [];
  const errors: InputError[] = [];
  const skipped = new Map<string, SkippedProcess>();
  const faults: FaultEntry[] = [];
  const steps = new StepColumns();
  const others = new OtherFields();
  const usual = new UsualNames();
  const keyForms = new KeyForms();
  let hasUnitlessTimes = false;
  const onEntry = (raw: RawEntry): void => {
    const renamed = usual.apply(raw, places);
    const nemesis = nemesisOf(raw);
    if (nemesis !== undefined) {
      const { line } = places.at(raw.offset);
      faults.push(toFaultEntry(raw, line));
      return addSkipped(skipped, nemesis, line);
    }
    keyForms.add(raw.fields.key);
    const read = renamed ?? toEntry(raw, places);
    const entry = isInputError(read) ? read : (others.watch(raw, places) ?? read);
    if (!isInputError(entry)) entries.push(inColumns(entry, steps, raw.steps));
    else if (errors.length < MAX_ERRORS) errors.push(entry);
    hasUnitlessTimes ||= typeof raw.fields.time === "number" && !Number.isInteger(raw.fields.time);
  };
  for (const piece of pieces) {
    places = createPlaces(file, piece, places.end().line);
    try {
      READERS[format](piece, onEntry, steps, places.at(0).line > 1);
    } catch (problem) {
      if (!(problem instanceof SyntaxProblem)) throw problem;
      errors.push(errorOf(problem, places, piece));
      break;
    }
  }
  return {
    entries,
    errors,
    skipped: [...skipped.values()],
    faults,
    hasUnitlessTimes: hasUnitlessTimes || usual.hasUnitlessTimes,
    unread: [usual.describe(), others.describe(), keyForms.describe(steps)].filter(
      (note) => note !== undefined,
    ),
  };
}
