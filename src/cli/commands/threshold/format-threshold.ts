import { pluralize, formatPercent } from "../../../base/index.ts";
import {
  COUNTING_NOTE,
  formatBacklogWarning,
  formatConfirmation,
  formatContradiction,
  formatFailedRequests,
  formatPassed,
  formatScope,
  rangeValue,
  parseSearchCondition,
  safeProbability,
  DEFAULT_THRESHOLD_PROBABILITY,
  type ThresholdResult,
  type Trials,
} from "../../../experiments/index.ts";
import type { Scenario } from "../../../scenario/index.ts";
import type { ThresholdFlags } from "./threshold.ts";
import { STOP_REASON_TEXT, type StopReason } from "../../cancellation.ts";
import { formatThousands } from "../../output/print.ts";
import { formatTable, formatField } from "../../output/format-table.ts";
import { formatWallTime } from "../../output/format-number.ts";

interface FormatContext {
  readonly scenario: Pick<Scenario, "title">;
  /** Whether the varied parameter takes only integers. */
  readonly isInteger: boolean;
  readonly ended: StopReason | undefined;
  readonly wallMs: number;
  readonly command: string;
}

export function describeThresholdResult(
  options: ThresholdFlags,
  result: ThresholdResult,
  { scenario, isInteger, ended, wallMs, command }: FormatContext,
): string {
  const { trials, runs, undecided, undecidedReason, extended } = result;
  return [
    scenario.title,
    "",
    ...[
      ...safeFinding(options, result),
      ...findings(options, result, isInteger),
      ...contradictions(options, result),
      ...backlogWarning(options, result),
      ...(result.longRunsSkipped === undefined
        ? []
        : [`Some long runs were skipped: ${result.longRunsSkipped}.`]),
    ].map((line) => `  ${line}`),
    "",
    formatField("condition", options.condition),
    formatField("runs", `${formatThousands(runs)}, each with its own seed, in ${formatWallTime(wallMs)}`),
    ...(parseSearchCondition(options.condition).kind === "expression"
      ? [formatField("counting", COUNTING_NOTE)]
      : []),
    ...(undecided === 0
      ? []
      : [
          formatField(
            "undecided",
            `${formatThousands(undecided)} ${undecided === 1 ? "run counts" : "runs count"} as neither passed nor failed: ${undecidedReason}`,
          ),
        ]),
    ...(extended === 0
      ? []
      : [
          formatField(
            "extended",
            `${pluralize(extended, "run")} repeated with a later end, because recovery was still in progress or the run ended in a transient`,
          ),
        ]),
    ...(ended === undefined
      ? []
      : [formatField("status", `stopped early: ${STOP_REASON_TEXT[ended]}; the results are partial`)]),
    "",
    `${options.vary[0]}: runs in which the condition held`,
    ...trialLines(options, trials).map((line) => `  ${line}`),
    "",
    command,
  ].join("\n");
}

function safeFinding(
  { vary: [parameter, range], probability = DEFAULT_THRESHOLD_PROBABILITY }: ThresholdFlags,
  result: ThresholdResult,
): string[] {
  const { safe, noSafeValue, holds, confidence, untilUs } = result;
  const frequency = `at least ${formatPercent(safeProbability(probability))} of runs`;
  if (noSafeValue === "unreliable")
    return [`No safe value: at no value in the range could the condition be shown to hold in ${frequency}.`];
  if (noSafeValue === "too-few-runs") return ["No safe value yet: confirming one needs more runs."];
  if (safe === undefined) return [];
  const setting = `${parameter} = ${rangeValue(range, safe.value)}`;
  // If no run failed, the direction in which the condition gets worse is unknown.
  const hasDirection = result.trials.some(({ passed, runs }) => passed < runs);
  const side = !hasDirection ? "at" : holds === "up-to" ? "up to" : "from";
  const failures = formatFailedRequests(setting, result.requestsAtSafe);
  return [
    `Safe ${side} ${setting}${formatScope(result)}: the condition holds in ${frequency}, with ${formatPercent(confidence)} confidence (${formatThousands(safe.passed)} of ${formatThousands(safe.runs)}).`,
    ...(untilUs === undefined ? [] : [formatConfirmation(safe.longRuns)]),
    ...(failures === undefined ? [] : [failures]),
  ];
}

function backlogWarning(
  { vary: [parameter, range] }: ThresholdFlags,
  { growingBacklog }: ThresholdResult,
): string[] {
  if (growingBacklog === undefined) return [];
  const { at, description } = growingBacklog;
  return [formatBacklogWarning(`${parameter} = ${rangeValue(range, at)}`, description)];
}

function contradictions({ vary: [parameter, range] }: ThresholdFlags, result: ThresholdResult): string[] {
  // If longer runs contradicted several candidate safe values, show the candidate nearest to the safe end of the range,
  // which is the most informative.
  const fromSafeSide = result.holds === "up-to" ? result.contradictions : result.contradictions.toReversed();
  const shown = ["fails-later", "fails-early"].flatMap(
    (kind) => fromSafeSide.find(({ contradiction }) => contradiction === kind) ?? [],
  );
  return shown.map((one) => formatContradiction(`${parameter} = ${rangeValue(range, one.at)}`, one));
}

/** Formats the conclusion of the search in a few sentences. */
function findings(
  { vary, probability = DEFAULT_THRESHOLD_PROBABILITY, precision }: ThresholdFlags,
  result: ThresholdResult,
  isInteger: boolean,
): string[] {
  const [parameter, range] = vary;
  const { kind, low, high, point, confidence, isPrecise, undecided, reversal } = result;
  const show = (value: number): string => rangeValue(range, value);
  // The ends of the interval are rounded outward.
  const width = (high ?? range.high) - (low ?? range.low);
  const step = 10 ** (Math.floor(Math.log10(Math.min(range.high - range.low, 100 * width || Infinity))) - 3);
  const rounded = (value: number, round = Math.round): string =>
    show(round(Number((value / step).toPrecision(12))) * step);
  const isTemporary = result.contradictions.some(({ contradiction }) => contradiction === "fails-later");
  const scope = `${formatScope(result)}${isTemporary ? " only" : ""}`;
  const rangeText = `from ${show(range.low)} to ${show(range.high)}`;
  switch (kind) {
    case "everywhere":
    case "nowhere":
      return [
        `There is no threshold ${rangeText}${scope}: the condition holds in ${kind === "everywhere" ? "at least" : "less than"} ${formatPercent(probability)} of runs throughout (${formatPassed(result.trials)}).`,
        "Try a different range or condition.",
      ];
    case "undecided":
      return [
        undecided === 0
          ? "The threshold is inconclusive: there are too few runs."
          : "The threshold is inconclusive: too many runs could not decide the condition.",
      ];
    case "not-monotone":
      return [
        `The condition is not monotonic: ${formatTrialRange(reversal!.lower, show)} it passed in ${formatPassed(reversal!.lower)} runs,`,
        `${formatTrialRange(reversal!.higher, show)} in ${formatPassed(reversal!.higher)}. Search narrower ranges to find each threshold.`,
      ];
    case "found": {
      const from = low === undefined ? undefined : rounded(low, Math.floor);
      const to = high === undefined ? undefined : rounded(high, Math.ceil);
      const fraction = `${formatPercent(1 - probability)} of runs`;
      const interval = `${formatBounds(from, to)} with ${formatPercent(confidence)} confidence`;
      // Omit the point estimate for an integer parameter, because it may fall between two valid values.
      const location = isInteger ? interval : `at about ${rounded(point!)} (${interval})`;
      const isOpen = low === undefined || high === undefined;
      const threshold = `as ${parameter} ${result.holds === "up-to" ? "rises" : "falls"}, the condition starts to fail in more than ${fraction} ${location}`;
      return [
        `${probability === DEFAULT_THRESHOLD_PROBABILITY ? "Median threshold" : "Threshold"}${scope}: ${threshold}.`,
        ...(isOpen ? ["The range may contain no threshold: the runs do not rule this out."] : []),
        ...(result.assumes === "logistic"
          ? [
              "The interval assumes that the pass rate follows a logistic curve near the threshold. The runs are consistent with this.",
            ]
          : []),
        ...(isPrecise
          ? []
          : [
              `The interval is wider than the requested ±${formatPercent(precision)}: ${undecided === 0 ? "more runs would narrow it" : "the undecided runs widen it, because each could be a success or a failure"}.`,
            ]),
      ];
    }
  }
}

function formatTrialRange(trials: readonly Trials[], show: (value: number) => string): string {
  const [first, last] = [trials[0]!.at, trials.at(-1)!.at];
  return first === last ? `at ${show(first)}` : `from ${show(first)} to ${show(last)}`;
}

function trialLines({ vary: [, range] }: ThresholdFlags, trials: readonly Trials[]): string[] {
  return formatTable(
    trials.map(({ at, passed, runs, undecided }) => {
      const [full, open] = [passed, passed + undecided].map((count) =>
        Math.round((20 * count) / (runs + undecided)),
      );
      const bar = "█".repeat(full!).padEnd(open!, "?").padEnd(20, "·");
      return [
        rangeValue(range, at),
        bar,
        `${formatThousands(passed)} of ${formatThousands(runs)}${undecided === 0 ? "" : `, and ${undecided} undecided`}`,
      ];
    }),
  );
}

/** Formats an interval whose ends may be open. */
function formatBounds(from: string | undefined, to: string | undefined): string {
  if (from === undefined) return to === undefined ? "at any value" : `at or below ${to}`;
  return to === undefined ? `at or above ${from}` : `between ${from} and ${to}`;
}
