import { counted, formatDuration, formatPercent, formatTime } from "../../base/index.ts";
import { formatScope, type BoundaryResult, type LoadQuestion, type Trials } from "../../experiments/index.ts";
import { countText } from "../format/time.ts";
import type { BoundaryAddress } from "./boundary-address.ts";
import type { Capacity } from "./capacity.ts";

/** The answer as a sentence, what makes it exact, and a better question where there is one. */
export interface Answer {
  readonly says: string;
  readonly more: string;
  /** What the answer leaves out. */
  readonly caveat?: string;
  readonly next?: { readonly words: string; readonly change: Pick<BoundaryAddress, "set" | "range"> };
}

/** Requests a second: whole ones, unless there are few. */
export function rateText(value: number): string {
  return value >= 20 ? countText(value) : String(Number(value.toPrecision(2)));
}

/** A load that was tried, so exactly that no two look alike. */
export function triedText(load: number): string {
  return load >= 100 ? countText(load) : String(Number(load.toPrecision(3)));
}

/** `result` is undefined before the first look is over. `isSettled`: no more runs will come. */
export function answerOf(
  question: Pick<LoadQuestion, "vary" | "untilUs">,
  result: BoundaryResult | undefined,
  isSettled: boolean,
): Answer {
  const [, { low, high }] = question.vary;
  if (result === undefined)
    return {
      says: "Up to which load?",
      more: `The first runs are spread from ${rateText(low)} to ${rateText(high)} requests a second.`,
    };
  const threshold = thresholdAnswer(question, result);
  const safe = safeAnswer(result, question.untilUs, isSettled);
  const more = [safe?.more, safe && threshold.says, threshold.more].filter(Boolean).join(" ");
  const answer = { ...threshold, says: (safe ?? threshold).says, more };
  return result.undecided === 0 ? answer : { ...answer, caveat: formatUndecided(result) };
}

function formatUndecided({ undecided, undecidedReason, trials }: BoundaryResult): string {
  const place = placeOf(trials.filter((one) => one.undecided > 0));
  const example = undecidedReason === undefined ? "" : ` For example, ${undecidedReason}.`;
  return `${place} requests per second, ${counted(undecided, "run")} counted as neither recovered nor failed.${example}`;
}

/** Describes the bounds of the capacity in a sentence. */
export function formatCapacity({ low, high }: Capacity): string {
  if (low === 0 && high === Infinity) return "The capacity without faults is unknown.";
  const bounds =
    high === Infinity ? `at least ${rateText(low)}` : `between ${rateText(low)} and ${rateText(high)}`;
  return `The capacity without faults is ${bounds} requests per second. Longer runs measure it more precisely.`;
}

function safeAnswer(result: BoundaryResult, untilUs: number, isSettled: boolean): Answer | undefined {
  const { safe, noSafeValue, holds, confidence } = result;
  if (safe !== undefined)
    return {
      says: `Safe load: ${holds === "up-to" ? "up to" : "at least"} ${safe.value} requests per second,${formatScope({ ...result, untilUs })}.`,
      more: `At that load it recovers in at least ${formatPercent(safe.probability)} of runs, with ${formatPercent(confidence)} confidence.`,
    };
  if (noSafeValue === "unreliable")
    return { says: "No load in this range is safe.", more: "None could be shown to recover reliably." };
  return (
    noSafeValue && {
      says: isSettled ? "The runs do not confirm a safe load." : "No safe load is confirmed yet.",
      more: "",
    }
  );
}

function thresholdAnswer(
  { vary: [, range], untilUs }: Pick<LoadQuestion, "vary" | "untilUs">,
  result: BoundaryResult,
): Answer {
  const between = (low: number, high: number): string => `${low}/s..${high}/s`;
  const [least, most] = [rateText(range.low), rateText(range.high)];
  switch (result.kind) {
    case "found":
      return {
        says: `Half of the runs do not recover at ${rateText(result.point!)} requests per second.`,
        more: exactWords(result, { least, most }),
      };
    case "everywhere":
      return {
        says: `Most runs recover at every load up to ${most} requests per second.`,
        more: `It recovered in ${countOf(result.trials)} runs.`,
        next: { words: "Try higher loads", change: { range: between(range.high, 3 * range.high) } },
      };
    case "nowhere":
      return {
        says: `Most runs do not recover, even at ${least} requests per second.`,
        more: `It recovered in ${countOf(result.trials)} runs.`,
        next: { words: "Try lower loads", change: { range: between(range.low / 10, range.low) } },
      };
    case "not-monotone": {
      const { lower, higher } = result.reversal!;
      return {
        says: "Recovery is not monotonic in the load.",
        more: `${placeOf(lower)} it comes back in ${countOf(lower)} runs, ${placeOf(higher).toLowerCase()} in ${countOf(higher)}.`,
        next: {
          words: "Look at the lower loads alone",
          change: { range: between(range.low, higher[0]!.at) },
        },
      };
    }
    case "undecided": {
      const until = formatDuration(2 * untilUs);
      return {
        says: "The recovery threshold is inconclusive.",
        more: "",
        next: {
          words: `Let it run for ${formatTime(2 * untilUs)}`,
          change: { set: [["run.until", until]] },
        },
      };
    }
  }
}

interface Ends {
  readonly least: string;
  readonly most: string;
}

function exactWords({ low, high, confidence }: BoundaryResult, { least, most }: Ends): string {
  const from = low === undefined ? `below ${least}` : rateText(low);
  const to = high === undefined ? `beyond ${most}` : rateText(high);
  return `That threshold lies between ${from} and ${to} with ${formatPercent(confidence)} confidence.`;
}

function placeOf(trials: readonly Trials[]): string {
  const [first, last] = [rateText(trials[0]!.at), rateText(trials.at(-1)!.at)];
  return first === last ? `At ${first}` : `From ${first} to ${last}`;
}

function countOf(trials: readonly Trials[]): string {
  const sum = (of: "held" | "runs"): number => trials.reduce((total, one) => total + one[of], 0);
  return `${sum("held")} of ${sum("runs")}`;
}
