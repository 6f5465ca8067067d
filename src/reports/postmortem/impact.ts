/** The sections of a postmortem that describe the run as it happened: its impact and error budget. */
import {
  capitalize,
  formatInstant,
  formatList,
  formatNumber,
  formatPercent,
  formatTime,
  groupDigits,
  MAX_LISTED,
  sum,
} from "../../base/index.ts";
import { harmOf } from "../../experiments/index.ts";
import { BAD_REQUESTS, BLOCKED_CLIENTS, type Impact } from "../../scenario/index.ts";
import { formatMetric, type Conclusion } from "../../session/index.ts";
import { aside, blank, escape, list, table } from "../document.ts";
import { speedupOf, variantOf, type Incident } from "./incident.ts";

const STATUS_ORDER = ["failed", "degraded", "ok", "unknown"] as const;

/** Returns the findings of the run, most severe first. The run's headline may be unrelated to the incident. */
export function findingsOf({ observed }: Incident): Conclusion[] {
  const { summary } = observed.report;
  return STATUS_ORDER.flatMap((wanted) =>
    [summary, ...summary.others].filter(
      (one) => one.status === wanted && (wanted !== "ok" || one === summary),
    ),
  )
    // Whether the scenario expects a violation means nothing to the reader of a postmortem.
    .map((one) => ({
      ...one,
      title: one.title
        .replace(" (expected)", "")
        .replace("(expected; ", "(")
        .replace(/^Recovered immediately$/, "Recovered as soon as the fault ended"),
    }));
}

export function impactSection(incident: Incident): string[] {
  const { doc, analysis, observed, harms, run } = incident;
  const { requests } = analysis.impact;
  const limits = (requests.slowUs ?? []).map((us) => formatTime(us));
  const late =
    limits.length > 1
      ? `beyond a limit of ${limits[0]!} to ${limits.at(-1)!}, by client group and operation`
      : `after ${limits[0] ?? ""} or more`;
  const counts = [
    ["Failed or timed out", requests.failed],
    [`Succeeded slowly, ${late}`, requests.slow],
    [`Still waiting at the end, ${late}`, requests.stuck],
    ["Succeeded with a degraded response", requests.degraded],
  ] as const;
  const requestRows = counts
    .filter(([, count], index) => count > 0 || index === 0)
    .map(([label, count]) => [label, `${groupDigits(count)} (${formatPercent(count / requests.started)})`]);
  const groupRows = (requests.groups.length > 1 ? requests.groups : [])
    .toSorted((a, b) => b.bad - a.bad)
    .map(({ name, started, bad }) => [
      escape(name),
      doc.link(groupDigits(started), run),
      doc.link(`${groupDigits(bad)} (${formatPercent(bad / started)})`, run),
    ]);
  const metricRows = observed.report.metrics.map(([name, value]) => [
    escape(name),
    doc.link(value === null ? "No value" : formatMetric(name, value), run),
  ]);
  const violations = observed.report.checks.filter(({ verdict }) => verdict === "invalid");
  const period = badPeriodOf(analysis.impact);
  const explained = findingsOf(incident).flatMap(({ title, detail }) =>
    detail === "" ? [] : doc.cite(`${title}: ${detail.replace(/\.$/, "")}.`, run),
  );
  return [
    "## Impact",
    ...(speedupOf(incident) === undefined
      ? []
      : ["These figures describe the compressed run, not the real incident."]),
    ...list([
      ...violations.map(
        ({ name, why }) => `${doc.link(`The check "${name}" fails`, run)}: ${doc.cite(why, run)}`,
      ),
      ...harms
        .filter(({ id }) => !id.startsWith("check "))
        .map(({ id, value, text }) => {
          if (id !== BAD_REQUESTS || period === undefined) {
            const parts = analysis.impact.parts.filter(
              ({ partOf, span }) => partOf === id && span !== undefined,
            );
            const phases = formatList(
              parts.map((one) => one.text),
              "; ",
            );
            return doc.cite(
              capitalize(text) + (parts.length === 0 ? "" : `. Divided where faults begin: ${phases}.`),
              run,
            );
          }
          const periods = badPeriodsOf(analysis.impact);
          const shares = periods
            .slice(0, MAX_LISTED)
            .map(({ fromUs, toUs, bad, requests: count, group, isOngoing: isOpen }) => {
              const end = isOpen ? "the end of the run" : formatInstant(toUs);
              return `From ${formatInstant(fromUs)} to ${end}, ${formatPercent(bad / count, 1)} of ${groupDigits(count)} requests${group === undefined ? "" : ` of "${group}"`} were affected.`;
            });
          const rest = periods.length > MAX_LISTED ? 0 : value - sum(periods.map(({ bad }) => bad));
          const opening =
            periods.length > 1
              ? `, in ${groupDigits(periods.length)} separate periods${periods.length > MAX_LISTED ? ", of which these are the first" : ""}`
              : "";
          const details = `${opening}. ${shares.join(" ")}${rest > 0 ? ` Affected at other times: ${groupDigits(rest)}.` : ""} Requests count when they complete or become overdue.`;
          return doc.link(text, run) + (period.requests < 2 ? "" : doc.cite(details, run));
        }),
    ]),
    ...(requests.started === 0
      ? ["The run has no client requests."]
      : table(
          ["Requests", "Count"],
          [["Sent", groupDigits(requests.started)], ...requestRows].map((row) =>
            row.map((cell) => doc.cite(cell, run)),
          ),
        )),
    ...table(["Client group", "Requests", "Failed or slow"], groupRows),
    ...table(["Metric of the scenario", "Value"], metricRows),
    ...(harms.length === 0 ? [] : [blank("Who was affected, and what did the incident cost?")]),
    ...(explained.length === 0 ? [] : ["### Findings in detail", ...list(explained)]),
    "### Error budget",
    ...errorBudget(incident),
  ];
}

function errorBudget(incident: Incident): string[] {
  const { doc, analysis } = incident;
  const { budget } = analysis;
  if (analysis.impact.exceededLimit !== undefined) return ["Unknown, because the run stopped early."];
  if (budget === undefined) return ["The clients send no sustained load, so the run has no error budget."];
  const run = variantOf(incident, budget.set);
  const { spent, detectionMs } = budget;
  const why = ({ note }: typeof spent): string => (note === undefined ? "" : aside(note));
  const bound = endsInOutage(analysis.impact) ? " so far" : "";
  const speedup = speedupOf(incident);
  const use = (value: number): string => `${formatNumber(100 * value)}% of a monthly error budget${bound}`;
  const whyDetection = detectionMs.note === spent.note ? "" : why(detectionMs);
  const sentences = [
    spent.value === null
      ? `The part of the error budget that the run used is unknown${why(spent)}.`
      : speedup === undefined
        ? `The run used ${use(spent.value)}${why(spent)}.${describeOpenLoop(incident)}`
        : `If the failures lasted in proportion to the faults, the incident used about ${use(speedup * spent.value)}, which is ${speedup} times as much as the compressed run${why(spent)}. This estimate does not hold for failures that last a fixed time, as during a failover, or that build up, as with a backlog.`,
    speedup !== undefined
      ? "The time to detection is not known, because the window of the burn-rate alert is not compressed with the timeline."
      : detectionMs.value === null
        ? `The time to detection is not known${whyDetection}.`
        : `The one-hour burn-rate alert fires ${formatTime(1_000 * detectionMs.value)} after the fault${whyDetection}.`,
    "The budget counts only failed requests, and slow ones if the SLO has a latency threshold.",
    ...(analysis.impact.requests.groups.length > 1 && spent.value !== null
      ? ["Each client group has its own budget, and this is the one that lost the most."]
      : []),
  ];
  if (budget.hasSlo) return [doc.cite(sentences.join(" "), run)];
  const assumption = "These figures assume a target of 99.9% for clients without an SLO.";
  return [
    doc.cite([assumption, ...sentences].join(" "), run),
    blank("What is the SLO? Set `slo` for each client group, and write the report again."),
  ];
}

/** Closed-loop clients hide most of an outage from a count of requests (coordinated omission). */
function describeOpenLoop({ analysis: { impact } }: Incident): string {
  const us = impact.requests.closedLoopOutageUs;
  if (us === 0) return "";
  return ` This is a lower bound: by time, the failures lasted ${formatTime(us)}.`;
}

/** Returns whether the run ends during the incident. */
export function isOngoing({ analysis, observed, harms }: Incident): boolean {
  return (
    observed.report.recovery?.kind === "not-recovered" ||
    (analysis.budget !== undefined && endsInOutage(analysis.impact)) ||
    harms.some((harm) => harm.isOngoing === true)
  );
}

export function endsInOutage(impact: Impact): boolean {
  return badPeriodsOf(impact).some((one) => one.isOngoing);
}

/** Returns the period of the bad requests, if they are significant. */
export function badPeriodOf(impact: Impact): Impact["requests"]["period"] {
  const isSignificant = [BAD_REQUESTS, BLOCKED_CLIENTS].some((id) => harmOf(impact, id)?.isSignificant);
  return isSignificant ? impact.requests.period : undefined;
}

/** Like `badPeriodOf`, but returns each period if there are separate ones. */
export function badPeriodsOf(impact: Impact): Impact["requests"]["episodes"] {
  const period = badPeriodOf(impact);
  if (period === undefined) return [];
  return impact.requests.episodes.length > 0 ? impact.requests.episodes : [period];
}
