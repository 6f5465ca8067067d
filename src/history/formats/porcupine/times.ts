import { shorten } from "../../../base/index.ts";
import { parseIsoDateUs } from "../../normalize/date-us.ts";
import { HistorySyntaxError } from "../source.ts";
import { toCanonicalJson } from "../../value.ts";
import type { TimestampField } from "./timestamp-fields.ts";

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
