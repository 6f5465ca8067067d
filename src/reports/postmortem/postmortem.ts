/**
 * Writes a postmortem with the sections of Beyer et al., Site Reliability Engineering (2016), appendix D. It states only
 * what runs show, and leaves a marked blank wherever a person must decide.
 */
import { formatList, MAX_LISTED, shorten } from "../../base/index.ts";
import {
  CounterfactualAnalysis,
  counterfactualJobs,
  effectsOf,
  harmOf,
  harmsOf,
  type IncidentAnalysis,
} from "../../experiments/index.ts";
import { BAD_REQUESTS } from "../../scenario/index.ts";
import { pairOutcome, type RunChart } from "../../session/index.ts";
import type { ReportContext } from "../context.ts";
import { aside, blank, escape, list, table } from "../document.ts";
import { peakOf } from "../draw-chart.ts";
import type { ObservedRun } from "../observe-run.ts";
import {
  causesSection,
  factorsOf,
  isEffective,
  isMixed,
  minorTriggersOf,
  mitigationsSection,
  outcomeOf,
  rankedMitigations,
  unexplainedHarms,
  verdictOf,
} from "./causes.ts";
import { findingsOf, impactSection, isOngoing } from "./impact.ts";
import { speedupOf, variantOf, type Incident } from "./incident.ts";
import { timelineSection } from "./timeline.ts";

export async function writePostmortem({ subject, host, doc, seed }: ReportContext): Promise<string[]> {
  const experiment = new CounterfactualAnalysis(seed);
  await host.run(experiment, counterfactualJobs(subject.source), "Testing causes and mitigations");
  const analysis = experiment.result!;
  const { impact } = analysis;
  if (impact.exceededLimit !== undefined) doc.markIncomplete();
  const { file, text } = subject.source;
  // A false claim is a wrong expectation of the scenario's author, not a finding about the incident.
  const set = [...subject.source.set, ["claims", "[]"] as const];
  const observed = await host.observe({ file, text, seed, set });
  const harms = harmsOf(impact);
  const incident: Incident = { doc, analysis, observed, harms, run: { set: [], seed, atUs: observed.endUs } };
  const isAnalyzed = harms.length > 0 && impact.exceededLimit === undefined;
  const fix = isAnalyzed ? fixOf(incident) : undefined;
  const fixed = fix && (await host.observe({ file, text, seed, set: [...set, ...fix.set] }));
  const [key, ...charts] = observed.charts;
  const [before, after] = fixed === undefined ? [key!] : onSameScale([key!, fixed.charts[0]!]);
  return [
    ...compressionNotice(incident),
    blank("Authors, date, status and severity."),
    ...summarySection(incident),
    ...doc.figure(before!, "in the reported run", incident.run),
    ...impactSection(incident),
    ...timelineSection(incident),
    ...charts.flatMap((chart) => doc.figure(chart, "in the reported run", incident.run)),
    ...(isAnalyzed ? [...causesSection(incident), ...mitigationsSection(incident)] : []),
    ...(fix && fixed
      ? [...pairTable(incident, fixed), ...doc.figure(after!, fix.caption, variantOf(incident, fix.set))]
      : []),
    ...(harms.length === 0 ? [] : FOLLOW_UP),
  ];
}

const FOLLOW_UP = [
  "## Lessons learned",
  blank("What went well, what went wrong, and what could have been worse?"),
  "## Action items",
  blank("Which changes will be made, by whom, and by when?"),
];

function compressionNotice(incident: Incident): string[] {
  const speedup = speedupOf(incident);
  if (speedup === undefined) return [];
  const text = `The recorded timeline was replayed with a speedup of ${speedup}, but request rates, timeouts and recovery times were not scaled. All counts, percentages and durations below describe the compressed run, not the incident. For the incident's figures, import the timeline again without a speedup.`;
  return [`**Time is compressed.** ${incident.doc.cite(text, incident.run)}`];
}

function summarySection(incident: Incident): string[] {
  const { doc, analysis, harms, run } = incident;
  const { exceededLimit } = analysis.impact;
  const findings = findingsOf(incident);
  const verdict = `**Result:** ${doc.cite(findings.map(({ title }) => `${title}.`).join(" "), run)}`;
  const stopped =
    exceededLimit === undefined
      ? []
      : [
          doc.cite(
            `The run exceeded its limit of ${exceededLimit}, so all counts are lower bounds, and no factors or mitigations were tested.`,
            run,
          ) + " Raise `run.limits`, or shorten the run.",
        ];
  if (harms.length === 0) {
    const opening = findings.every(({ status }) => status === "ok")
      ? "No incident was found"
      : "The result above needs attention, but no significant harm was measured";
    const scope =
      "no check fails, and lost data, split brain, backlogs, latency rises and failed or slow requests are insignificant or could not be counted";
    return [
      "## Summary",
      ...list([verdict]),
      `${opening}: ${scope}. No counterfactual was run. Anomalies such as \`stale-reads\` or \`cache-duplicate-fetches\` count only if they are in the scenario's \`metrics\`.`,
      ...stopped,
    ];
  }
  const { triggers, factors, masked } = factorsOf(incident);
  const named = (label: string, removals: typeof factors): string[] => {
    const names = new Set(removals.flatMap(({ candidates }) => candidates.map(({ name }) => name)));
    return names.size === 0 ? [] : [`**${label}:** ${doc.cite(formatList([...names], "; "), run)}.`];
  };
  const minor = minorTriggersOf(incident, triggers);
  const traded = analysis.removals.filter(isMixed);
  const causes = [...triggers, ...factors, ...masked, ...traded];
  const unexplained = exceededLimit === undefined ? unexplainedHarms(incident, causes) : [];
  const best = bestMitigationOf(incident);
  const proposed = proposedFixOf(incident);
  const tried = (label: string, one: typeof best): string[] =>
    one === undefined
      ? []
      : [
          `**${label}:** ${doc.link(one.change === "" ? one.name : one.name + aside(one.change), variantOf(incident, one.set))}. ${verdictOf(incident, one)}: ${outcomeOf(incident, one)}.`,
        ];
  return [
    "## Summary",
    ...list([
      `**Impact${speedupOf(incident) === undefined ? "" : " in the compressed run"}:** ${harms
        .slice(0, MAX_LISTED)
        .map(({ text }) => doc.link(text, run))
        .join("; ")}${harms.length > MAX_LISTED ? "; and more" : ""}.`,
      verdict,
      ...named(
        "Trigger",
        triggers.filter((one) => !minor.includes(one)),
      ),
      ...named("Events that added harm", minor),
      ...named("Contributing factors", factors),
      ...named("Actions that traded one harm for another", traded),
      ...(unexplained.length === 0
        ? []
        : [`**No confirmed cause:** ${unexplained.map(({ text }) => doc.link(text, run)).join("; ")}.`]),
      ...(proposed === best ? [] : tried("Proposed fix", proposed)),
      ...tried("Best mitigation tried", best),
    ]),
    ...(isOngoing(incident)
      ? ["The run ends during the incident, so its duration and impact are lower bounds."]
      : []),
    ...stopped,
  ];
}

/** Returns the second side of the scenario's pair. */
function proposedFixOf({
  analysis,
  observed,
}: Incident): IncidentAnalysis["mitigations"][number] | undefined {
  return analysis.mitigations.find(({ name }) => name === observed.pair?.sides[1].name);
}

/** Returns the run to show beside the incident: the second side of a pair, or else the best effective mitigation. */
function fixOf(
  incident: Incident,
): { readonly set: Incident["run"]["set"]; readonly caption: string } | undefined {
  const fix = proposedFixOf(incident) ?? rankedMitigations(incident).find(isEffective);
  return fix && { set: fix.set, caption: `in the run "${shorten(fix.name)}"` };
}

/** Only the table lists a mitigation that trades one harm for another, or that shortens a backlog while requests still fail. */
function bestMitigationOf(incident: Incident): ReturnType<typeof proposedFixOf> {
  const { harms, analysis } = incident;
  return rankedMitigations(incident).find((one) => {
    const verdict = verdictOf(incident, one);
    if (verdict !== "Reduces only some harms")
      return isEffective(one) && verdict !== "Trades one harm for another";
    const lowersOnlyBacklogs = effectsOf(one, "lower").every(({ id }) => {
      const { partOf = id } = harmOf(analysis.impact, id)!;
      return harmOf(analysis.impact, partOf)!.atUs !== undefined;
    });
    return (
      harms.every(({ id, value }) => (harmOf(one.impact, id)?.value ?? 0) <= value) &&
      !(lowersOnlyBacklogs && harms.some(({ id }) => id === BAD_REQUESTS))
    );
  });
}

/** Compares the two sides of a pair by the outcomes that the scenario chooses. */
function pairTable(incident: Incident, fixed: ObservedRun): string[] {
  const { doc, observed, run } = incident;
  const { pair } = observed;
  const second = proposedFixOf(incident);
  if (pair === undefined || second === undefined) return [];
  return table(
    ["Outcome", ...pair.sides.map(({ name }) => escape(name))],
    pair.outcomes.map((row) => [
      escape(row.label),
      doc.link(pairOutcome(row, observed.report).text, run),
      doc.link(pairOutcome(row, fixed.report).text, variantOf(incident, second.set)),
    ]),
  );
}

function onSameScale(charts: readonly RunChart[]): RunChart[] {
  const peaks = charts.flatMap((chart) =>
    "lanes" in chart ? [] : [chart.top ?? 0, ...chart.series.filter(({ isLimit }) => !isLimit).map(peakOf)],
  );
  return charts.map((chart) => ("lanes" in chart ? chart : { ...chart, top: Math.max(...peaks) }));
}
