/** Describes the result of a rare-event search, for the CLI and the web app. */
import { exp, formatPercent, groupDigits, pluralize } from "../../base/index.ts";
import type { Estimate } from "../statistics/estimate.ts";
import type { RareEventQuery } from "./rare-job.ts";
import type { RareResult } from "./rare-search.ts";

/** States the result in one sentence. */
export function formatRareHeadline(
  { meanTimeS, method, inconclusive }: RareResult,
  { gauge, threshold }: Pick<RareEventQuery, "gauge" | "threshold">,
): string {
  return meanTimeS === undefined
    ? `Inconclusive: ${inconclusive!}.`
    : `${gauge} first reaches ${threshold} after about ${formatLongSpan(meanTimeS.value)} on average${method === "direct" ? ", as observed in direct runs" : ""}.`;
}

/** Returns the evidence behind the result, by label. A detail that does not apply is undefined. */
export function rareDetails(
  { method, inapplicable, observed, estimates, probability, meanTimeS, isPrecise }: RareResult,
  { baseline, confidence, precision }: Readonly<Record<"baseline" | "confidence" | "precision", number>>,
): Readonly<Record<string, string | undefined>> {
  return {
    between:
      meanTimeS &&
      `${formatLongSpan(meanTimeS.low, Math.floor)} and ${formatLongSpan(meanTimeS.high, Math.ceil)}, with ${formatPercent(confidence)} confidence`,
    precision: meanTimeS === undefined || isPrecise ? undefined : `worse than ±${formatPercent(precision)}`,
    probability:
      probability && `${probability.value.toPrecision(3)} each time the gauge rises above ${baseline}`,
    "direct run": observed && formatObserved(observed),
    splitting:
      inapplicable === undefined
        ? method === "direct" && isPrecise
          ? "not needed: the direct run is precise enough"
          : pluralize(estimates, "independent estimate")
        : `not applicable: ${inapplicable}`,
  };
}

const [HOUR_S, DAY_S, YEAR_S] = [3_600, 86_400, 365.25 * 86_400];

const PERIODS = [
  ["1 s", 1],
  ["10 s", 10],
  ["1 min", 60],
  ["10 min", 600],
  ["1 hour", HOUR_S],
  ["6 hours", 6 * HOUR_S],
  ["1 day", DAY_S],
  ["1 week", 7 * DAY_S],
  ["30 days", 30 * DAY_S],
  ["1 year", YEAR_S],
  ["10 years", 10 * YEAR_S],
  ["100 years", 100 * YEAR_S],
] as const;

/**
 * Returns the probability that the event occurs within each of a few periods around its mean time.
 *
 * The time until the event is about exponential if the system returns to its baseline many times before it (Keilson
 * 1979). Splitting checks that it does, so there is no result for an estimate from direct runs.
 */
export function riskByPeriod({
  method,
  meanTimeS,
}: RareResult): (Estimate & { readonly period: string; readonly periodS: number })[] {
  if (method !== "splitting" || meanTimeS === undefined) return [];
  const { value, low, high } = meanTimeS;
  return PERIODS.filter(([, periodS]) => periodS >= value / 1_000 && periodS <= 30 * value).map(
    ([period, periodS]) => {
      const risk = (meanS: number): number => 1 - exp(-periodS / meanS);
      return { period, periodS, value: risk(value), low: risk(high), high: risk(low) };
    },
  );
}

function formatObserved({
  durationUs,
  hits,
  firstHitUs,
  maxLevel,
}: NonNullable<RareResult["observed"]>): string {
  const span = formatLongSpan(durationUs / 1e6);
  return firstHitUs === undefined
    ? `not reached in ${span}; the maximum was ${maxLevel}`
    : `reached ${pluralize(hits, "time")} in ${span}, first after ${formatLongSpan(firstHitUs / 1e6)}`;
}

const SPANS = [
  [YEAR_S, "years"],
  [DAY_S, "days"],
  [HOUR_S, "hours"],
  [60, "minutes"],
  [1, "s"],
] as const;

/** Formats a duration with two significant digits, such as `3.2 years` or `41 s`. */
function formatLongSpan(seconds: number, round = Math.round): string {
  const [length, unit] = SPANS.find(([one]) => seconds >= 2 * one) ?? SPANS.at(-1)!;
  const [mantissa, exponent] = (seconds / length).toExponential(12).split("e");
  const rounded = Number(`${round(Number(`${mantissa}e1`))}e${Number(exponent) - 1}`);
  return `${rounded < 10 ? rounded : groupDigits(Math.round(rounded))} ${unit}`;
}
