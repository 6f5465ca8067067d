import { err, ok, type Result } from "./result.ts";
import { shorten } from "./text/format-text.ts";

/** An error from parsing a quantity with a unit. It has no source location. */
export interface QuantityError {
  readonly problem: string;
  readonly accepted: readonly string[];
}

const US_PER_UNIT: Readonly<Record<string, number>> = {
  us: 1,
  µs: 1,
  ms: 1_000,
  s: 1_000_000,
  m: 60_000_000,
  min: 60_000_000,
  h: 3_600_000_000,
  d: 86_400_000_000,
};

const BYTES_PER_UNIT: Readonly<Record<string, number>> = {
  B: 1,
  kB: 1_000,
  MB: 1_000_000,
  GB: 1_000_000_000,
  KiB: 1_024,
  MiB: 1_048_576,
  GiB: 1_073_741_824,
  // The spellings of Kubernetes.
  Ki: 1_024,
  Mi: 1_048_576,
  Gi: 1_073_741_824,
};

/** Matches a number and a unit. The pattern is unambiguous, so long inputs are rejected in linear time. */
const QUANTITY = /^([+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?)\s*([A-Za-zµ]+)$/;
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

/** Parses a rate such as `20/s`, `1200/min` or `7/5s` into events per microsecond. */
export function parseRate(text: string | number): Result<number, QuantityError> {
  const rate = parseCountPerPeriod(text);
  return rate.ok ? ok(rate.value.count / rate.value.periodUs) : rate;
}

/** Like {@link parseRate}, but preserves the period in whole microseconds, so `60/min` differs from `1/s`. */
export function parseCountPerPeriod(
  text: string | number,
): Result<{ readonly count: number; readonly periodUs: number }, QuantityError> {
  const match = /^([\d.]+(?:e[+-]?\d+)?)\s*\/\s*([\d.]*)([a-zµ]+)$/.exec(String(text).trim());
  const scale = match === null ? undefined : scaleOf(US_PER_UNIT, match[3]!);
  const count = Number(match?.[1]);
  // Decimal fractions such as 1.001s are not exact in binary.
  const periodUs = Number((Number(match?.[2] || 1) * (scale ?? 0)).toPrecision(15));
  if (Number.isFinite(count) && Number.isSafeInteger(periodUs) && periodUs > 0)
    return ok({ count, periodUs });
  return err({
    problem: `"${shorten(String(text))}" is not a rate`,
    accepted: ["20/s", "0.5/ms", "1200/min"],
  });
}

/** Parses a size such as `64KiB` or `1.5MB` into bytes. */
export function parseBytes(text: string | number): Result<number, QuantityError> {
  const accepted = ["512B", "64KiB", "1.5MB"];
  const match = QUANTITY.exec(String(text).trim());
  const scale = match === null ? undefined : scaleOf(BYTES_PER_UNIT, match[2]!);
  if (match === null || scale === undefined || Number(match[1]) < 0) {
    return err({ problem: `"${shorten(String(text))}" is not a size`, accepted });
  }
  return ok(Number(match[1]) * scale);
}

/** Parses a bandwidth such as `10Mbit/s` or `1MB/s` into bytes per microsecond. */
export function parseBandwidth(text: string | number): Result<number, QuantityError> {
  const accepted = ["1MB/s", "10Mbit/s", "1Gbit/s"];
  const match = /^([\d.]+)\s*(k|M|G)?(bit|B)\/s$/.exec(String(text).trim());
  if (match === null) return err({ problem: `"${shorten(String(text))}" is not a bandwidth`, accepted });
  const scale = { k: 1e3, M: 1e6, G: 1e9 }[match[2] as "k" | "M" | "G"] ?? 1;
  const bytesPerSecond = (Number(match[1]) * scale) / (match[3] === "bit" ? 8 : 1);
  if (!(bytesPerSecond > 0))
    return err({ problem: `the bandwidth "${shorten(String(text))}" must be greater than 0`, accepted });
  return ok(bytesPerSecond / 1e6);
}

/** Formats microseconds exactly, such as `2s`, `1.5ms` or `400us`. This is the inverse of {@link parseDuration}. */
export function formatDuration(us: number): string {
  if (us === 0) return "0";
  if (us % 1_000_000 === 0) return `${us / 1_000_000}s`;
  return Math.abs(us) >= 1_000 ? `${us / 1_000}ms` : `${us}us`;
}

/** Returns a unit's scale factor, ignoring inherited properties such as `constructor`. */
function scaleOf(table: Readonly<Record<string, number>>, unit: string): number | undefined {
  return Object.hasOwn(table, unit) ? table[unit] : undefined;
}
