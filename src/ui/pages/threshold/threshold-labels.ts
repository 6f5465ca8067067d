import { pluralize, formatDuration, formatPercent, formatTime } from "../../../base/index.ts";
import {
  describeScaling,
  uniformKindOf,
  formatFailedRequests,
  formatPassed,
  formatScope,
  type Capacity,
  type ScaledThresholdResult,
  type ThresholdResult,
  type LoadSearchPlan,
  type Trials,
} from "../../../experiments/index.ts";
import { formatInteger } from "../../shared/format/time.ts";
import type { ThresholdUrl } from "../../views/experiments/experiment-urls.ts";

/** A threshold result for display: a headline, details, and an optional follow-up search. */
export interface ThresholdSummary {
  readonly sentence: string;
  readonly more: string;
  /** Limitations of the result. */
  readonly caveat?: string;
  readonly next?: {
    readonly text: string;
    readonly change: Pick<ThresholdUrl, "set" | "range" | "scale" | "confirm">;
  };
}

/** Formats a rate in requests per second: as an integer from 20 up, and otherwise with two significant digits. */
export function formatRequestRate(value: number): string {
  return value >= 20 ? formatInteger(value) : String(Number(value.toPrecision(2)));
}

/**
 * Formats a bound of an interval like `formatRequestRate`. Pass `Math.floor` for a lower bound and `Math.ceil` for an
 * upper bound, so that rounding never shrinks the interval.
 */
function formatRateBound(value: number, round: (value: number) => number): string {
  const step = value >= 10 || value <= 0 ? 1 : 10 ** (Math.floor(Math.log10(value)) - 1);
  return formatRequestRate(round(Number((value / step).toPrecision(12))) * step);
}

/**
 * Formats a load that the threshold search tested: as an integer from 100 up, and otherwise with three significant
 * digits. The search tests loads that are close together, and fewer digits would make them look equal.
 */
export function formatTestedLoad(load: number): string {
  return load >= 100 ? formatInteger(load) : String(Number(load.toPrecision(3)));
}

/**
 * Summarizes a threshold search for display.
 *
 * @param result - Undefined until the first round of runs is complete.
 * @param isFinished - Whether the search has finished.
 */
export function summarizeThreshold(
  plan: Pick<LoadSearchPlan, "vary" | "untilUs">,
  result: ThresholdResult | ScaledThresholdResult | undefined,
  isFinished: boolean,
): ThresholdSummary {
  const [, { low, high }] = plan.vary;
  if (result === undefined)
    return {
      sentence: "No result yet.",
      more: `The first runs are spread from ${formatRequestRate(low)} to ${formatRequestRate(high)} requests per second.`,
    };
  const threshold =
    "scaled" in result ? describeScaled(plan, result, isFinished) : describeThreshold(plan, result);
  const safe = describeSafeLoad(result, plan.untilUs, isFinished);
  const more = [safe?.more, safe && threshold.sentence, threshold.more].filter(Boolean).join(" ");
  const summary = { ...threshold, sentence: (safe ?? threshold).sentence, more };
  return result.undecided === 0
    ? summary
    : { ...summary, caveat: [threshold.caveat, formatUndecided(result)].join(" ").trim() };
}

function formatUndecided({ undecided, undecidedReason, trials }: ThresholdResult): string {
  const loads = formatLoadRange(trials.filter((one) => one.undecided > 0));
  const example = undecidedReason === undefined ? "" : ` For example, ${undecidedReason}.`;
  return `${loads} requests per second, ${pluralize(undecided, "run")} counted as neither recovered nor failed.${example}`;
}

/**
 * Returns a sentence that states the lower and upper bounds on the request rate that the system sustains without
 * faults.
 */
export function formatCapacity({ low, high }: Capacity): string {
  if (low === 0 && high === Infinity) return "The capacity without faults is unknown.";
  const bounds =
    high === Infinity
      ? `at least ${formatRateBound(low, Math.floor)}`
      : `between ${formatRateBound(low, Math.floor)} and ${formatRateBound(high, Math.ceil)}`;
  return `The capacity without faults is ${bounds} requests per second. Longer runs measure it more precisely.`;
}

function describeSafeLoad(
  result: ThresholdResult,
  untilUs: number,
  isFinished: boolean,
): ThresholdSummary | undefined {
  const { safe, noSafeValue, holds, confidence } = result;
  const failures = formatFailedRequests("that load and the faults", result.requestsAtSafe);
  if (safe !== undefined)
    return {
      sentence: `Safe load: ${holds === "up-to" ? "up to" : "at least"} ${safe.value} requests per second,${formatScope({ ...result, untilUs })}.`,
      more: `At that load it recovers in at least ${formatPercent(safe.probability)} of runs, with ${formatPercent(confidence)} confidence.${failures === undefined ? "" : ` ${failures}`}`,
    };
  if (noSafeValue === "unreliable")
    return { sentence: "No load in this range could be shown to recover reliably.", more: "" };
  return (
    noSafeValue && {
      sentence: isFinished ? "The runs do not confirm a safe load." : "No safe load is confirmed yet.",
      more: "",
    }
  );
}

function describeThreshold(
  { vary: [, range], untilUs }: Pick<LoadSearchPlan, "vary" | "untilUs">,
  result: ThresholdResult,
): ThresholdSummary {
  const between = (low: number, high: number): string => `${low}/s..${high}/s`;
  const [minLoad, maxLoad] = [formatTestedLoad(range.low), formatTestedLoad(range.high)];
  switch (result.kind) {
    case "found":
      return {
        sentence: `The estimated threshold, at which half of the runs recover, is about ${formatRequestRate(result.point!)} requests per second${result.holds === "from" ? "; more recover at higher loads" : ""}.`,
        more: formatInterval(result),
      };
    case "everywhere":
      return {
        sentence: `Most runs recover at every load from ${minLoad} to ${maxLoad} requests per second.`,
        more: `It recovered in ${formatPassed(result.trials)} runs.`,
        next: { text: "Try higher loads", change: { range: between(range.high, 3 * range.high) } },
      };
    case "nowhere":
      return {
        sentence: `Most runs do not recover, even at ${minLoad} requests per second.`,
        more: `It recovered in ${formatPassed(result.trials)} runs. This holds${formatScope({ ...result, untilUs })}.`,
        next: { text: "Try lower loads", change: { range: between(range.low / 10, range.low) } },
      };
    case "not-monotone": {
      const { lower, higher } = result.reversal!;
      // The system recovered significantly more often at the loads in `higher` than at those in `lower`, which is the
      // opposite of what the search assumes. Suggest a new search that ends at the last load in `lower`, so that it
      // avoids this contradiction.
      const end = lower.at(-1)!.at;
      return {
        sentence: "Recovery is not monotonic in the load.",
        more: `${formatLoadRange(lower)} the system recovers in ${formatPassed(lower)} conclusive runs, ${formatLoadRange(higher).toLowerCase()} in ${formatPassed(higher)}.`,
        ...(end > range.low && {
          next: { text: "Search only the lower loads", change: { range: between(range.low, end) } },
        }),
      };
    }
    case "undecided": {
      const until = formatDuration(2 * untilUs);
      return {
        sentence: "The recovery threshold is inconclusive.",
        more: "",
        next: {
          text: `Let it run for ${formatTime(2 * untilUs)}`,
          change: { set: [["run.until", until]] },
        },
      };
    }
  }
}

function describeScaled(
  plan: Pick<LoadSearchPlan, "vary" | "untilUs">,
  result: ScaledThresholdResult,
  isFinished: boolean,
): ThresholdSummary {
  if (!isFinished) return { sentence: "Searching at two scales…", more: "The result needs both." };
  const { kind, point, low, high, scaled } = result;
  const details = describeScaling(result, (value) => `${formatRequestRate(value)} req/s`);
  if (scaled.confirmation?.isConfirmed === false)
    return {
      sentence: "Full-size runs contradict the scaled result.",
      more: details.join(" "),
      next: { text: "Search at full size", change: { scale: undefined, confirm: undefined } },
    };
  const { sentence, next } = describeThreshold(plan, result);
  const confirm = { text: "Confirm at full size", change: { confirm: true } };
  const isTestable = low !== undefined || uniformKindOf(scaled) !== undefined;
  const followUp = isTestable && scaled.confirmation === undefined ? confirm : next;
  const confirmation = scaled.confirmation === undefined ? [] : details.splice(-1);
  const isEstimated = kind === "found" && result.holds === "up-to" && low !== undefined;
  const summary = isEstimated
    ? `Half of the runs recover at the threshold, which lies between ${formatRateBound(low, Math.floor)} and ${formatRateBound(high!, Math.ceil)}.`
    : details.splice(0).join(" ");
  return {
    sentence: isEstimated
      ? `Scaled estimate of the threshold: about ${formatRequestRate(Number(point!.toPrecision(3)))} requests per second.`
      : sentence,
    more: [summary, ...confirmation, "A safe load needs full-size runs."].join(" "),
    caveat: details.join(" "),
    ...(followUp && { next: followUp }),
  };
}

function formatInterval({ low, high, confidence, assumes, undecided }: ThresholdResult): string {
  const from = low === undefined ? undefined : formatRateBound(low, Math.floor);
  const to = high === undefined ? undefined : formatRateBound(high, Math.ceil);
  const level = `with ${formatPercent(confidence)} confidence${assumes === "logistic" ? ", assuming a logistic response near it" : ""}`;
  if (from !== undefined && to !== undefined)
    return `That threshold lies between ${from} and ${to} ${level}.`;
  const worstCase = undecided === 0 ? "" : " if the inconclusive runs can have either outcome";
  if (from === undefined && to === undefined) return `The runs do not bound that threshold${worstCase}.`;
  const [bound, openEnd] = to === undefined ? [`at least ${from!}`, "upper"] : [`at most ${to}`, "lower"];
  return `That threshold is ${bound} ${level}. The runs give no ${openEnd} bound${worstCase}.`;
}

function formatLoadRange(trials: readonly Trials[]): string {
  const [first, last] = [formatTestedLoad(trials[0]!.at), formatTestedLoad(trials.at(-1)!.at)];
  return first === last ? `At ${first}` : `From ${first} to ${last}`;
}
