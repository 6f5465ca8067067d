import { err, ok, type Result } from "./result.ts";
import { shorten } from "./text/format-text.ts";

/** An error from parsing a quantity with a unit. It has no source location. */
export interface QuantityError {
  readonly problem: string;
  readonly accepted: readonly string[];
}

export const US_PER_UNIT: Readonly<Record<string, number>> = {
  us: 1,
  µs: 1,
  ms: 1_000,
  s: 1_000_000,
  m: 60_000_000,
  min: 60_000_000,
  h: 3_600_000_000,
  d: 86_400_000_000,
};

/** Matches a number and a unit. The pattern is unambiguous, so long inputs are rejected in linear time. */
export const QUANTITY = /^([+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?)\s*([A-Za-zµ]+)$/;
const DURATION_FORMS = ["150ms", "2s", "400us", "1.5s", "5min", "1h"];

/** Parses a duration such as `150ms` into whole microseconds. `0` needs no unit. */
export function parseDuration(text: string | number): Result<number, QuantityError> {
  const us = parseExactDuration(text);
  return us.ok ? ok(Math.round(us.value)) : us;
}

/** Like {@link parseDuration}, but without rounding. Used for distribution parameters. */
export function parseExactDuration(text: string | number): Result<number, QuantityError> {
  if (text === 0 || text === "0") return ok(0);
  const match = QUANTITY.exec(String(text).trim());
  const scale = match === null ? undefined : scaleOf(US_PER_UNIT, match[2]!);
  if (match === null || scale === undefined) {
    const missing = typeof text === "number" || /^[\d.]+$/.test(text.trim());
    const problem = missing
      ? `the duration ${shorten(String(text))} has no unit`
      : `"${shorten(text)}" is not a duration`;
    return err({ problem, accepted: DURATION_FORMS });
  }
  const us = Number(match[1]) * scale;
  if (!(us < Number.MAX_SAFE_INTEGER && us > -Number.MAX_SAFE_INTEGER)) {
    return err({
      problem: `"${shorten(String(text))}" is longer than the maximum duration of 285 years`,
      accepted: DURATION_FORMS,
    });
  }
  return ok(us);
}

/** Parses a range such as `150ms..300ms` into microseconds. A single duration is both bounds. */
export function parseDurationRange(text: string | number): Result<readonly [number, number], QuantityError> {
  const parts = String(text).split("..");
  const accepted = ["150ms..300ms", "150ms"];
  if (parts.length > 2)
    return err({ problem: `"${shorten(String(text))}" is not a range of durations`, accepted });
  const low = parseDuration(parts.length === 1 ? text : parts[0]!);
  if (!low.ok) return err({ problem: low.error.problem, accepted });
  const high = parts.length === 1 ? low : parseDuration(parts[1]!);
  if (!high.ok) return err({ problem: high.error.problem, accepted });
  if (low.value < 0)
    return err({ problem: `the range "${shorten(String(text))}" must not start below 0`, accepted });
  if (high.value < low.value)
    return err({ problem: `the range "${shorten(String(text))}" must not end before it starts`, accepted });
  return ok([low.value, high.value]);
}

/** Formats microseconds exactly, such as `2s`, `1.5ms` or `400us`. This is the inverse of {@link parseDuration}. */
export function formatDuration(us: number): string {
  if (us === 0) return "0";
  if (us % 1_000_000 === 0) return `${us / 1_000_000}s`;
  return Math.abs(us) >= 1_000 ? `${us / 1_000}ms` : `${us}us`;
}

/** Returns a unit's scale factor, ignoring inherited properties such as `constructor`. */
export function scaleOf(table: Readonly<Record<string, number>>, unit: string): number | undefined {
  return Object.hasOwn(table, unit) ? table[unit] : undefined;
}
