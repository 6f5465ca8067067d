import { formatList, shorten, type InputError } from "../../base/index.ts";
import { isOtherNameOf } from "./aliases.ts";
import type { OtherField, RawEntry } from "./raw-entry.ts";
import { errorAt, type Places } from "../formats/source.ts";
import { TRANSACTION } from "../transaction.ts";
import { valueText, type Value } from "../value.ts";

/**
 * The fields of a history that are not read.
 *
 * Decision: one that names the object or the time of an entry in other words is an error where it would change the verdict:
 * it names two objects, or its times go back. Counter-example to leaving it out: reads and writes of many objects, recorded
 * with `k` in place of `key`, are taken as those of one, and right answers as wrong.
 */
export class OtherFields {
  readonly #names = new Set<string>();
  #object: OtherField | undefined;
  #latest: OtherField | undefined;

  /** Looks at one entry after the other, in the order of the file. */
  watch({ fields, others }: RawEntry, places: Places): InputError | undefined {
    let problem: InputError | undefined;
    for (const field of others) {
      if (field.name !== "index") this.#names.add(field.name);
      if (fields.key === undefined && fields.f !== TRANSACTION && isOtherNameOf("key", field.name))
        problem ??= this.#watchObject(field, places);
      if (fields.time === undefined && fields.timeUs === undefined && isOtherNameOf("time", field.name))
        problem ??= this.#watchTime(field, places);
    }
    return problem;
  }

  /** For people: a sentence with their names; undefined when all fields were read. */
  describe(): string | undefined {
    if (this.#names.size === 0) return undefined;
    return `Fields that are not read: ${formatList(Array.from(this.#names, (name) => `\`${shorten(name)}\``))}.`;
  }

  #watchObject(field: OtherField, places: Places): InputError | undefined {
    const before = (this.#object ??= field);
    if (before.name !== field.name || valueText(before.value) === valueText(field.value)) return undefined;
    const both = `${shorten(valueText(before.value))} and ${shorten(valueText(field.value))}`;
    const problem = `\`${field.name}\` is not read, and it names several objects, such as ${both}`;
    return errorAt(places, field.offset, problem, { found: field.name, nearest: "key", accepted: ["key"] });
  }

  #watchTime(field: OtherField, places: Places): InputError | undefined {
    const before = this.#latest;
    this.#latest = field;
    if (before?.name !== field.name || !isBefore(field.value, before.value)) return undefined;
    const problem = `\`${field.name}\` is not read, and by it the lines are not in the order in which things happened`;
    const accepted = ["time (nanoseconds)", "timeUs (microseconds)", "lines in order"];
    return errorAt(places, field.offset, problem, { found: field.name, accepted });
  }
}

/** Of two numbers, or of two dates such as 2031-02-03T04:05:06Z. */
function isBefore(a: Value, b: Value): boolean {
  if (typeof a === "number" && typeof b === "number") return a < b;
  const isDate = (value: Value): value is string =>
    typeof value === "string" && /^\d{4}-\d\d-\d\d/.test(value);
  return isDate(a) && isDate(b) && a.length === b.length && a < b;
}
