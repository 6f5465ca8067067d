import {
  formatDuration,
  parseDuration,
  validateSeed,
  type InputError,
  type Result,
} from "../../base/index.ts";
import type { Scenario } from "../../scenario/index.ts";

/** Unparsed flags that limit a run. */
export interface LimitOptions {
  readonly seed?: string;
  readonly until?: string;
  readonly timeLimit?: string;
}

export interface Limits {
  readonly seed?: string;
  readonly untilUs?: number;
  readonly timeLimitMs?: number;
  /** Returns whether `--time-limit` has elapsed since the flags were parsed. Always false without that flag. */
  readonly shouldStop: () => boolean;
}

/** Parses the limit flags and validates them against the scenario. */
export function parseLimitFlags(
  { seed, until, timeLimit }: LimitOptions,
  scenario: Scenario,
): Result<Limits, InputError[]> {
  const errors: InputError[] = [];
  const seedError = seed === undefined ? undefined : validateSeed(seed);
  if (seedError !== undefined) errors.push({ ...flagLocation("--seed"), problem: seedError });
  const untilUs = until === undefined ? undefined : parseDurationFlag("--until", until);
  const timeUs = timeLimit === undefined ? undefined : parseDurationFlag("--time-limit", timeLimit);
  for (const read of [untilUs, timeUs]) if (read?.ok === false) errors.push(read.error);
  if (untilUs?.ok === true && untilUs.value > scenario.untilUs) {
    const end = formatDuration(scenario.untilUs);
    errors.push({
      ...flagLocation("--until"),
      problem: `the scenario ends at ${end}; to run longer, increase run.until (--set run.until=${until!})`,
      found: until!,
      accepted: [`a time up to ${end}`],
    });
  }
  if (errors.length > 0) return { ok: false, error: errors };
  const endMs = timeUs?.ok === true ? performance.now() + timeUs.value / 1000 : Infinity;
  const limits = { shouldStop: () => performance.now() > endMs };
  const value = {
    ...limits,
    ...(seed === undefined ? {} : { seed }),
    ...(untilUs?.ok === true ? { untilUs: untilUs.value } : {}),
    ...(timeUs?.ok === true ? { timeLimitMs: timeUs.value / 1000 } : {}),
  };
  return { ok: true, value };
}

/** Parses a positive duration as microseconds. */
export function parseDurationFlag(flag: string, text: string): Result<number, InputError> {
  const read = parseDuration(text);
  if (!read.ok) return { ok: false, error: { ...flagLocation(flag), ...read.error } };
  if (read.value > 0) return read;
  const problem = "the duration must be greater than 0";
  return { ok: false, error: { ...flagLocation(flag), problem, found: text, accepted: ["5s", "150ms"] } };
}

function flagLocation(file: string): { file: string; line: number; column: number } {
  return { file, line: 0, column: 0 };
}
