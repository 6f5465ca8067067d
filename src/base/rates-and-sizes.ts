import { err, ok, type Result } from "./result.ts";
import { shorten } from "./text/format-text.ts";
import { type QuantityError, US_PER_UNIT, QUANTITY, scaleOf } from "./quantity.ts";

const BYTES_PER_UNIT: Readonly<Record<string, number>> = {
  B: 1,
  kB: 1_000,
  MB: 1_000_000,
  GB: 1_000_000_000,
  TB: 1e12,
  KiB: 1_024,
  MiB: 1_048_576,
  GiB: 1_073_741_824,
  TiB: 1_099_511_627_776,
  // The spellings of Kubernetes.
  Ki: 1_024,
  Mi: 1_048_576,
  Gi: 1_073_741_824,
  Ti: 1_099_511_627_776,
};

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
    const hint = match?.[2] === "KB" ? "; write kB for 1,000 bytes, or KiB for 1,024" : "";
    return err({ problem: `"${shorten(String(text))}" is not a size${hint}`, accepted });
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
