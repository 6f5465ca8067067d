import { availableParallelism } from "node:os";
import { InvalidArgumentError, Option } from "commander";

/**
 * Parses a percentage such as `2%` as a fraction. Returns undefined if it is malformed or out of bounds. The bounds are
 * in percent.
 */
function parsePercent(text: string, minPercent: number, max: number): number | undefined {
  const match = /^(\d+(?:\.\d+)?)\s*%$/.exec(text.trim());
  const value = match === null ? Number.NaN : Number(match[1]);
  return value >= minPercent && value <= max ? value / 100 : undefined;
}

/** Maximum number of worker threads. Each thread uses memory, and more threads than cores give no speedup. */
const MAX_WORKERS = 256;

export function parsePrecision(text: string): number {
  const precision = parsePercent(text, 0.01, 50);
  if (precision !== undefined) return precision;
  throw new InvalidArgumentError("expected a precision from 0.01% to 50%, such as 2%");
}

export function parseProbabilityFlag(text: string): number {
  const probability = parsePercent(text, 1, 99);
  if (probability !== undefined) return probability;
  throw new InvalidArgumentError("expected a probability from 1% to 99%, such as 95%");
}

export function parseSamplingRateFlag(text: string): number {
  const rate = parsePercent(text, 0.0001, 100);
  if (rate !== undefined) return rate;
  throw new InvalidArgumentError("expected a fraction above 0% and at most 100%, such as 10%");
}

/** Returns the `--confidence` option. It has no default, so that a command can detect whether it was set. */
export function confidenceOption(): Option {
  return new Option("--confidence <percent>", "Confidence level of the intervals (default: 95%)").argParser(
    (text) => {
      const confidence = parsePercent(text, 50, 99.99);
      if (confidence === undefined)
        throw new InvalidArgumentError("expected a confidence from 50% to 99.99%, such as 99%");
      return confidence;
    },
  );
}

export function workersOption(): Option {
  return new Option("--workers <n>", "Number of worker threads")
    .argParser(integerParser(MAX_WORKERS))
    .default(availableParallelism());
}

export function integerParser(max: number, min = 1): (text: string) => number {
  return (text) => {
    const count = /^\d+$/.test(text) ? Number(text) : -1;
    if (count >= min && count <= max) return count;
    throw new InvalidArgumentError(`expected a whole number from ${min} to ${max}`);
  };
}
