import { nearestName, type InputError } from "../../base/index.ts";
import type { FieldName, RawEntry } from "./raw-entry.ts";
import { errorAt, type SourceLocator } from "../formats/source.ts";
import { isFieldAlias } from "./aliases.ts";
import type { Value } from "../value.ts";
import { withoutColon } from "../intern.ts";

/** Creates the error for a missing required field, using the entry's other fields to suggest the cause. */
export function missingFieldError(
  raw: RawEntry,
  locator: SourceLocator,
  name: FieldName,
  accepted: readonly string[],
): InputError {
  if (raw.others.some((other) => other.name === "valid?"))
    return errorAt(locator, raw.offset, "this is a Jepsen analysis (results.edn), not a history", {
      accepted: ["history.edn", "history.txt", "jepsen.log"],
    });
  const wrapper = raw.others.find(({ value }) => holdsEntries(value));
  if (wrapper !== undefined)
    return errorAt(
      locator,
      wrapper.offset,
      `the entries must be at the top level, not nested in \`${wrapper.name}\``,
      {
        found: wrapper.name,
        accepted: ["a top-level array of entries", "one entry per line"],
      },
    );
  const names = raw.others.map((other) => other.name);
  const near =
    names.find((other) => nearestName(other, [name]) !== undefined) ??
    names.find((other) => isFieldAlias(name, other));
  const problem = `this entry has no \`${name}\`${near === undefined ? "" : `, but has \`${near}\``}`;
  return errorAt(locator, raw.offset, problem, {
    ...(near === undefined ? {} : { found: near, nearest: name }),
    accepted,
  });
}

/** Returns whether `value` is a list whose first element looks like a history entry. */
function holdsEntries(value: Value): boolean {
  const first = Array.isArray(value) ? (value as readonly Value[])[0] : undefined;
  if (typeof first !== "object" || first === null) return false;
  const names = Object.keys(first).map(withoutColon);
  return names.includes("type") && names.includes("process");
}
