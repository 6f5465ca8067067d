import { availableParallelism } from "node:os";
import { InvalidArgumentError, Option } from "commander";

/** `2%` → 0.02. `most` is the largest that makes sense, in percent. */
function percent(text: string, least: number, most: number): number | undefined {
  const match = /^(\d+(?:\.\d+)?)\s*%$/.exec(text.trim());
  const value = match === null ? Number.NaN : Number(match[1]);
  return value >= least && value <= most ? value / 100 : undefined;
}

/** More threads than this are refused: each takes memory, and more than there are cores gain nothing. */
const MOST_WORKERS = 256;

export function parsePrecision(text: string): number {
  const precision = percent(text, 0.01, 50);
  if (precision !== undefined) return precision;
  throw new InvalidArgumentError("expected a precision from 0.01% to 50%, such as 2%");
}

export function parseShare(text: string): number {
  const share = percent(text, 1, 99);
  if (share !== undefined) return share;
  throw new InvalidArgumentError("expected a probability from 1% to 99%, such as 95%");
}

/** Without a default: a command that has other modes can tell whether it was given. */
export function confidenceOption(): Option {
  return new Option("--confidence <percent>", "Confidence level of the intervals (default: 95%)").argParser(
    (text) => {
      const confidence = percent(text, 50, 99.99);
      if (confidence === undefined)
        throw new InvalidArgumentError("expected a confidence from 50% to 99.99%, such as 99%");
      return confidence;
    },
  );
}

export function workersOption(): Option {
  return new Option("--workers <n>", "Number of worker threads")
    .argParser(wholeNumber(MOST_WORKERS))
    .default(availableParallelism());
}

export function wholeNumber(most: number, min = 1): (text: string) => number {
  return (text) => {
    const count = /^\d+$/.test(text) ? Number(text) : -1;
    if (count >= min && count <= most) return count;
    throw new InvalidArgumentError(`expected a whole number from ${min} to ${most}`);
  };
}
