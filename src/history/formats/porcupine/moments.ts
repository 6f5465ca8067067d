import type { OtherField } from "../../normalize/raw-entry.ts";
import { entryTypeOf } from "../../normalize/aliases.ts";

/** Nanoseconds of the units that a field's name may end with. */
const UNITS: Readonly<Record<string, number>> = {
  ns: 1,
  nanos: 1,
  us: 1e3,
  micros: 1e3,
  ms: 1e6,
  millis: 1e6,
};

const UNIT = `(${Object.keys(UNITS).join("|")})?`;
const CALL = new RegExp(
  `^(?:call(?:ed)?|start(?:ed)?|begin|invoked?|invocation)(?:time|at|ts)?${UNIT}$|^sts$`,
);
/** `ret` and `response` alone are answers. TimeKiller has `sts` and `cts` for the times of a transaction's snapshot and commit. */
const RETURN = new RegExp(
  `^(?:(?:return(?:ed)?|end(?:ed)?|finish(?:ed)?|completed?)(?:time|at|ts)?|(?:ret|response|commit(?:ted)?)(?:time|at|ts))${UNIT}$|^cts$`,
);

/** When an operation began or ended, as the file has it. */
export interface Moment extends OtherField {
  /** Nanoseconds of one unit, where the name tells: by its suffix, or as Porcupine's `Call` and `Return`. */
  readonly unit?: number;
  /** A time of a hybrid clock: only which is later counts. */
  readonly isHybrid?: true;
}

/**
 * The fields that tell when an operation began and ended: porcupine's `Call` and `Return`, `start` and `end`, `invoke_ns` and
 * `complete_ns`, …
 */
export function findMoments(fields: ReadonlyMap<string, OtherField>): { call?: Moment; end?: Moment } {
  // An entry of another format may have such fields, too.
  if (fields.has("type") && (fields.has("f") || entryTypeOf(fields.get("type")!.value) !== undefined))
    return {};
  const call = findMoment(fields, "call", CALL);
  const end = findMoment(fields, "return", RETURN);
  return { ...(call === undefined ? {} : { call }), ...(end === undefined ? {} : { end }) };
}

function findMoment(fields: ReadonlyMap<string, OtherField>, own: string, names: RegExp): Moment | undefined {
  const exact = fields.get(own);
  if (exact !== undefined && isTime(exact)) return { ...exact, unit: 1 };
  for (const [name, written] of fields) {
    const match = names.exec(name);
    if (match === null) continue;
    const field = fromHybrid(written);
    if (!isTime(field)) continue;
    const unit = UNITS[match[1] ?? ""];
    return unit === undefined ? field : { ...field, unit };
  }
  return undefined;
}

/** `{"p": 1700000000000, "l": 3}`, a physical and a logical part, as one integer. */
function fromHybrid(field: OtherField): Moment {
  const { value } = field;
  if (typeof value !== "object" || value === null || !("p" in value)) return field;
  const [physical, logical] = [value["p"], value["l"] ?? 0].map(String);
  if (!/^\d+$/.test(physical!) || !/^\d+$/.test(logical!)) return field;
  return { ...field, value: String((BigInt(physical!) << LOGICAL_BITS) + BigInt(logical!)), isHybrid: true };
}

/** More than any database uses. */
const LOGICAL_BITS = 32n;

/** A number, an integer in quotes, a date, or null for what never ended. */
function isTime({ value }: OtherField): boolean {
  return value === null || typeof value === "number" || (typeof value === "string" && /^-?\d/.test(value));
}
