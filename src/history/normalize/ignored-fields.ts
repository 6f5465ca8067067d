import { formatList, shorten, type InputError } from "../../base/index.ts";
import { isFieldAlias } from "./aliases.ts";
import type { OtherField, RawEntry } from "./raw-entry.ts";
import { errorAt, type SourceLocator } from "../formats/source.ts";
import { TRANSACTION } from "../transaction.ts";
import { toCanonicalJson, type Value } from "../value.ts";

/**
 * Tracks the unrecognized fields of a history.
 *
 * An unrecognized field is an error if ignoring it could change the verdict:
 * - It looks like a key, and it names more than one object. Ignoring it would merge the operations on those objects and
 *   report correct responses as violations.
 * - It looks like a timestamp, and its values decrease somewhere in the file.
 */
export class IgnoredFieldTracker {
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
