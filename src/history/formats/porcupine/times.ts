import { shorten } from "../../../base/index.ts";
import { parseIsoDateUs } from "../../normalize/date-us.ts";
import { HistorySyntaxError } from "../source.ts";
import { toCanonicalJson } from "../../value.ts";
import type { OtherField } from "../../normalize/raw-entry.ts";
import { entryTypeOf } from "../../normalize/aliases.ts";

interface TimeFields {
  readonly offset: number;
  readonly call?: TimestampField;
  readonly end?: TimestampField;
}

interface Times {
  readonly calledAt: number;
  /** Undefined for an operation that never returned. */
  readonly returnedAt: number | undefined;
}

/** Go's maximum int64, which marks an operation that never returned. */
const NEVER = 0x7fffffffffffffffn;

/**
 * Converts operation times to nanoseconds. Epoch timestamps are too large for a JavaScript number, so they are made
 * relative to the first call in the file.
 *
 * `isUnitless` is true if any time has no known unit or is fractional. The times then define an order but no durations.
 */
export function readTimes(fields: readonly TimeFields[]): { times: Times[]; isUnitless: boolean } {
  const isLarge = fields.some(({ call }) => typeof call?.value === "string" && /^\d+$/.test(call.value));
  const base = isLarge ? toNanoseconds(fields[0]!.call!) : 0n;
  let isUnitless = false;
  const toNumber = (field: TimestampField): number => {
    isUnitless ||= field.isHybrid ?? false;
    const date = typeof field.value === "string" ? parseIsoDateUs(field.value) : undefined;
    if (date !== undefined) return date * 1000;
    if (!isLarge && typeof field.value === "number" && (field.unit ?? 1) > 1)
      return field.value * field.unit!;
    if (isLarge || typeof field.value !== "number") return Number(toNanoseconds(field) - base);
    isUnitless ||= field.unit === undefined || !Number.isInteger(field.value);
    return field.value;
  };
  const times = fields.map(({ offset, call, end }) => {
    if (call === undefined || call.value === null)
      throw new HistorySyntaxError(offset, "this operation has no call time", {
        accepted: ["Call"],
      });
    const calledAt = toNumber(call);
    if (end === undefined || end.value === null || isNever(end)) return { calledAt, returnedAt: undefined };
    const returnedAt = toNumber(end);
    if (returnedAt >= calledAt) return { calledAt, returnedAt };
    throw new HistorySyntaxError(end.offset, "this operation returned before it was called", {
      found: shorten(toCanonicalJson(end.value)),
      accepted: [`a time of ${toCanonicalJson(call.value)} or later`],
    });
  });
  return { times, isUnitless };
}

function isNever({ value, isHybrid }: TimestampField): boolean {
  return !isHybrid && typeof value === "string" && /^\d+$/.test(value) && BigInt(value) >= NEVER;
}

function toNanoseconds({ value, offset, unit = 1 }: TimestampField): bigint {
  if (typeof value === "number" && Number.isInteger(value)) return BigInt(value) * BigInt(unit);
  if (typeof value === "number" && unit > 1) return BigInt(Math.round(value * unit));
  if (typeof value === "string" && /^-?\d+$/.test(value)) return BigInt(value) * BigInt(unit);
  const found = shorten(toCanonicalJson(value));
  throw new HistorySyntaxError(offset, `a time must be a number of nanoseconds, not ${found}`, {
    found,
    accepted: ["a number"],
  });
}

/** The number of nanoseconds in each unit suffix of a field name. */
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
/**
 * Matches completion time fields. A bare `ret` or `response` is a result, not a time. TimeKiller uses `sts` and `cts`
 * for a transaction's snapshot and commit times.
 */
const RETURN = new RegExp(
  `^(?:(?:return(?:ed)?|end(?:ed)?|finish(?:ed)?|completed?)(?:time|at|ts)?|(?:ret|response|commit(?:ted)?)(?:time|at|ts))${UNIT}$|^cts$`,
);

/** An operation's start or end time, as recorded in the file. */
interface TimestampField extends OtherField {
  /**
   * Nanoseconds per unit. Set if the field name ends in a unit, such as `_ms`, or is Porcupine's `Call` or `Return`,
   * which are in nanoseconds.
   */
  readonly unit?: number;
  /** Whether this is a hybrid logical clock time, for which only the order is meaningful. */
  readonly isHybrid?: true;
}

/**
 * Finds an operation's start and end time fields, such as Porcupine's `Call` and `Return`, `start` and `end`, or
 * `invoke_ns` and `complete_ns`.
 */
export function findTimestampFields(fields: ReadonlyMap<string, OtherField>): {
  call?: TimestampField;
  end?: TimestampField;
} {
  // An entry of a Jepsen-style history (one with `type` and `f`, or with a known entry type) is not a Porcupine
  // operation, even if it has fields with names such as `start` and `end`.
  if (fields.has("type") && (fields.has("f") || entryTypeOf(fields.get("type")!.value) !== undefined))
    return {};
  const call = findTimestampField(fields, "call", CALL);
  const end = findTimestampField(fields, "return", RETURN);
  return { ...(call === undefined ? {} : { call }), ...(end === undefined ? {} : { end }) };
}

function findTimestampField(
  fields: ReadonlyMap<string, OtherField>,
  porcupineName: string,
  names: RegExp,
): TimestampField | undefined {
  const exact = fields.get(porcupineName);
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

/**
 * Packs a hybrid timestamp with physical and logical parts, such as `{"p": 1700000000000, "l": 3}`, into one integer.
 */
function fromHybrid(field: OtherField): TimestampField {
  const { value } = field;
  if (typeof value !== "object" || value === null || !("p" in value)) return field;
  const [physical, logical] = [value["p"], value["l"] ?? 0].map(String);
  if (!/^\d+$/.test(physical!) || !/^\d+$/.test(logical!)) return field;
  return { ...field, value: String((BigInt(physical!) << LOGICAL_BITS) + BigInt(logical!)), isHybrid: true };
}

/** The number of bits for the logical part of a hybrid timestamp, which is more than any database uses. */
const LOGICAL_BITS = 32n;

/** Returns whether a field holds a number, a quoted integer, a date, or null for an operation that never ended. */
function isTime({ value }: OtherField): boolean {
  return value === null || typeof value === "number" || (typeof value === "string" && /^-?\d/.test(value));
}
