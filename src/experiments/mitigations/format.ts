/** Formats the results of a comparison of mitigations for the CLI and the web app. */
import {
  formatAvailability,
  formatInstant,
  formatNumber,
  formatPercent,
  formatTime,
  pluralize,
  toPercent,
} from "../../base/index.ts";
import type { SampleMean } from "../statistics/sample-mean.ts";
import { discardsMore, type MitigationOutcome, type MitigationRanking } from "./comparison.ts";

/** A value, and its confidence interval or an empty string. */
type Cell = readonly [value: string, interval: string];

type Cells = Readonly<
  Record<
    "recovered" | "recoveryTime" | "availability" | "backlog" | "discarded" | "degraded" | "latency",
    Cell
  >
>;

/** Returns the columns that apply to a ranking, as keys of `formatMitigationCells` with their headings. */
export function mitigationColumns({
  baseline,
  mitigations,
}: MitigationRanking): (readonly [keyof Cells, string])[] {
  const has = (key: keyof MitigationOutcome): boolean =>
    [baseline, ...mitigations].some((one) => one?.[key] !== undefined);
  const columns = [
    ["recovered", "Runs recovered", has("recovered")],
    ["recoveryTime", "Time to recovery", has("recovered")],
    ["availability", "Availability", true],
    ["backlog", "Undelivered messages", has("backlog")],
    ["discarded", "Discarded", has("discarded")],
    ["degraded", "Degraded", has("degraded")],
    ["latency", "Mean latency", true],
  ] as const;
  return columns.flatMap(([key, heading, applies]) => (applies ? [[key, heading] as const] : []));
}

export function formatMitigationCells(outcome: MitigationOutcome): Cells {
  const {
    runs,
    recovered,
    recoveryTimeUs,
    notWithinUs,
    lastFaultUs,
    availability,
    backlog,
    discarded,
    degraded,
    latencyUs,
  } = outcome;
  const unknown =
    recovered === undefined || recovered.inconclusive === 0 ? "" : `, ${recovered.inconclusive} inconclusive`;
  const scope = [
    lastFaultUs !== undefined && `from ${formatInstant(lastFaultUs)}`,
    unknown !== "" && "decided runs",
  ]
    .filter(Boolean)
    .join(", ");
  return {
    recovered:
      recovered === undefined
        ? ["–", ""]
        : [
            `${recovered.count} of ${runs}${unknown}`,
            `[${toPercent(recovered.low, 0, Math.floor)}, ${toPercent(recovered.high, 0, Math.ceil)}%]`,
          ],
    recoveryTime:
      recoveryTimeUs === undefined
        ? notWithinUs === undefined
          ? ["–", ""]
          : [`Not within ${formatTime(notWithinUs)}`, scope === "" ? "" : `(${scope})`]
        : toCell(recoveryTimeUs, " s", (us) => formatNumber(Math.round(us / 1e4) / 100)),
    availability:
      availability === undefined
        ? [runs === 0 ? "Exceeds the limits of a run" : "–", ""]
        : toCell(availability, outcome.isPostponed ? "%*" : "%", (fraction) =>
            Number.parseFloat(formatAvailability(fraction)).toFixed(1),
          ),
    backlog: backlog === undefined ? ["–", ""] : toCell(backlog, "", formatCount),
    discarded: backlog === undefined ? ["–", ""] : toCell(discarded ?? { value: 0 }, "", formatCount),
    degraded: [latencyUs === undefined ? "–" : formatPercent(degraded?.value ?? 0, 1), ""],
    latency: [latencyUs === undefined ? "–" : `${formatNumber(latencyUs.value / 1e3)} ms`, ""],
  };
}

const formatCount = (count: number): string => formatNumber(Math.round(count));

function toCell(
  { value, low, high }: Pick<SampleMean, "value" | "low" | "high">,
  unit: string,
  format: (value: number) => string,
): Cell {
  return [
    format(value) + unit,
    low === undefined || high === undefined ? "" : `[${format(low)}, ${format(high)}]`,
  ];
}

/** Returns sentences that say what the numbers cover and which standard mitigations were left out. */
export function formatMitigationNotes(ranking: MitigationRanking): string[] {
  const { confidence, baseline, mitigations, skipped } = ranking;
  // A ranking can include the runs of an unfinished first seed.
  const seeds = Math.max(1, ranking.seeds);
  if (baseline === undefined) return [];
  const stopped = [baseline, ...mitigations].reduce((count, { runs }) => count + seeds - runs, 0);
  const reasons = Array.from(
    Map.groupBy(skipped, ({ reason }) => reason),
    ([reason, group]) => `${group.map(({ name }) => name).join(", ")} (${reason})`,
  );
  const idle = mitigations.filter((one) => measurementsOf(one) === measurementsOf(baseline));
  const postponed = mitigations.filter(({ isPostponed }) => isPostponed);
  const unstable = mitigations.filter(
    ({ isPostponed, longerRuns }) => !isPostponed && (longerRuns?.faded ?? 0) > 0,
  );
  const harmful = mitigations.filter(({ failsMore }) => failsMore);
  const lossy = mitigations.filter((one) => discardsMore(one, baseline));
  return [
    seeds === 1
      ? "One seed gives no confidence interval for a mean."
      : `Means over the same ${seeds} seeds, with ${formatPercent(confidence)} confidence intervals in brackets.`,
    "Availability includes the requests that complete after the end. Latency covers only those that succeed.",
    ...([baseline, ...mitigations].some(({ hasUnfinished }) => hasUnfinished)
      ? ["Requests that are still in flight after twice the run's duration count as failed."]
      : []),
    ...(baseline.recovered === undefined ? [] : ["Time to recovery covers only the runs that recovered."]),
    ...([baseline, ...mitigations].some(({ lastFaultUs }) => lastFaultUs !== undefined)
      ? [
          'With several faults, it is the longest recovery from any of them, whereas "Not within" counts from the last one.',
        ]
      : []),
    ...([baseline, ...mitigations].some(({ recovered }) => (recovered?.inconclusive ?? 0) > 0)
      ? [
          "Inconclusive runs rank as not recovered, so compare those mitigations by availability. The verdict of a single run explains why it is inconclusive.",
        ]
      : []),
    ...(mitigations.some(
      ({ recovered, availability }) => recovered?.count === 0 && (availability?.value ?? 0) > 0.99,
    )
      ? [
          "Recovery also needs latency and queues to return to their earlier levels, so a variant can lack it although its requests succeed.",
        ]
      : []),
    ...(stopped === 0 ? [] : [`Left out: ${pluralize(stopped, "run")} that exceeded run.limits.`]),
    ...(harmful.length === 0
      ? []
      : [`Lower availability than the baseline: ${harmful.map(({ name }) => name).join(", ")}.`]),
    ...(lossy.length === 0
      ? []
      : [
          `More acknowledged messages lost or dead-lettered than in the baseline: ${lossy.map(({ name }) => name).join(", ")}.`,
        ]),
    ...Array.from(
      Map.groupBy(postponed, ({ isUntested }) => isUntested === true),
      ([isUntested, group]) =>
        `* ${isUntested ? "Gain not counted until longer runs show that it lasts" : "Gain not counted, because it fades in longer runs"}: ${group.map(withFadedRuns).join(", ")}.`,
    ),
    ...(unstable.length === 0
      ? []
      : [`The gain does not last in every longer run: ${unstable.map(withFadedRuns).join(", ")}.`]),
    ...(idle.length === 0
      ? []
      : [`Same results as the baseline: ${idle.map(({ name }) => name).join(", ")}.`]),
    ...(reasons.length === 0 ? [] : [`Not tried: ${reasons.join("; ")}.`]),
  ];
}

/** Names a mitigation, with the number of longer runs in which its gain faded unless that is all of them. */
function withFadedRuns({
  name,
  longerRuns: { count, faded } = { count: 0, faded: 0 },
}: MitigationOutcome): string {
  return faded === count ? name : `${name} (fades in ${faded} of ${count})`;
}

function measurementsOf(outcome: MitigationOutcome): string {
  return JSON.stringify(formatMitigationCells(outcome));
}
