/** Writes a runbook: for each failure, how to recognize it, what to do during it, and how to prevent it. */
import {
  capitalize,
  formatInstant,
  formatList,
  formatNumber,
  formatPercent,
  formatTime,
  pluralize,
} from "../../base/index.ts";
import {
  formatMitigationCells,
  MitigationComparison,
  mitigationColumns,
  mitigationJobs,
  runbookJobs,
  type IsolatedFailure,
  type FailureStudy,
  type MitigationOptions,
  type MitigationOutcome,
  type MitigationRanking,
  type Responses,
  type SweepSet,
  type Symptom,
} from "../../experiments/index.ts";
import type { ReportContext } from "../context.ts";
import { blank, escape, list, table, type RunRef } from "../document.ts";
import { runAll } from "../run-all.ts";

/** A harmful failure, with the results of responding to it. */
interface Entry {
  readonly study: FailureStudy;
  readonly run: RunRef;
  readonly design: MitigationRanking;
  /** Undefined if the failure begins at a random time. */
  readonly actions: { ranking: MitigationRanking; set: SweepSet; atUs: number } | undefined;
}

const SEEDS = 5;
/** With fewer requests in a run, a failure can look harmless because none of them meets it. */
const MIN_REQUESTS = 30;
const MAX_ENTRIES = 8;
const MAX_SYMPTOMS = 6;
const MAX_MITIGATIONS = 5;
/** A mitigation counts only if it shortens the recovery, or lowers the failures, by this fraction. */
const MIN_GAIN = 0.1;

export async function writeRunbook(context: ReportContext): Promise<string[]> {
  const { subject, host, doc, seed } = context;
  const type = runbookJobs(subject.source);
  const [failures] = (await runAll(host, type, [{ kind: "list", seed }], "Listing the failures")) as [
    IsolatedFailure[],
  ];
  const jobs = failures.map((failure) => ({ kind: "study", seed, failure }) as const);
  const all = (await runAll(host, type, jobs, "Running each failure")) as FailureStudy[];
  const studies = all.filter((one) => one.isCombination !== true || isWorseThanParts(one, all));
  const runOf = (study: FailureStudy): RunRef => ({ set: study.failing, seed, atUs: study.untilUs });
  const stopped = studies.filter(({ exceededLimit }) => exceededLimit !== undefined);
  if (stopped.length > 0) doc.markIncomplete();
  const complete = studies.filter((one) => !stopped.includes(one));
  const harmful = complete
    .filter(({ harms }) => harms.length > 0)
    .sort((a, b) => Number(isLasting(b)) - Number(isLasting(a)));
  const harmless = complete.filter(({ harms }) => harms.length === 0);
  const open = harmless.filter(isOpen);
  const entries: Entry[] = [];
  for (const study of harmful.slice(0, MAX_ENTRIES))
    entries.push({ study, run: runOf(study), ...(await respondTo(context, study, harmless)) });
  const sections: string[] = [];
  for (const entry of entries) sections.push(...(await entrySection(context, entry, entries)));
  const named = (label: string, group: readonly FailureStudy[]): string[] =>
    group.length === 0 ? [] : [`${label}: ${group.map((one) => doc.link(one.name, runOf(one))).join("; ")}.`];

  const [usual] = studies[0]!.normalHarms;
  return [
    "## Summary",
    headline(harmful, studies),
    ...table(
      ["Failure", "First symptom", "First action"],
      entries.map((entry, index) => [
        `${index + 1}\\. ${doc.link(capitalize(entry.study.name), entry.run)}`,
        escape(
          entry.study.symptoms[0] === undefined ? "None found" : describeChange(entry.study.symptoms[0]),
        ),
        escape(firstAction(entry)),
      ]),
    ),
    ...list([
      ...named(
        "No significant harm on their own",
        harmless.filter((one) => !open.includes(one)),
      ),
      ...open
        .slice(0, MAX_ENTRIES)
        .map((one) => `${doc.link(capitalize(one.name), runOf(one))} ${escape(describeOpen(one))}`),
      ...named("Also inconclusive", open.slice(MAX_ENTRIES)),
      ...named("Harmful too, but not analyzed", harmful.slice(MAX_ENTRIES)),
      ...named("Unknown, because the run exceeded `run.limits`", stopped),
      ...(usual === undefined
        ? []
        : [
            `Even without a failure: ${doc.link(usual.text, { ...runOf(studies[0]!), set: studies[0]!.normal })}.`,
          ]),
      `Impact and symptoms come from seed ${escape(seed)}, compared with runs without the failure.`,
      ...(entries.length === 0
        ? []
        : [
            `Mitigations show means over ${SEEDS} seeds, with 95% confidence intervals in brackets. A time to recovery covers only the runs that recovered. Mitigations are not checked for consistency.`,
          ]),
    ]),
    ...sections,
  ];
}

/** Returns whether a failure can cause harm that its run does not show. */
const isOpen = ({ recovery, onsetUs, requests, stalled, lastingSlo, harmfulSeed }: FailureStudy): boolean =>
  (stalled ?? harmfulSeed) !== undefined ||
  requests < MIN_REQUESTS ||
  lastingSlo !== undefined ||
  (onsetUs !== undefined && recovery !== undefined && recovery.kind !== "recovered");

function describeOpen(study: FailureStudy): string {
  const { stalled, requests, harmfulSeed } = study;
  if (harmfulSeed !== undefined && study.lastingSlo === undefined)
    return `does no significant harm with this seed, but does with seed ${harmfulSeed}. To analyze it, use that seed.`;
  if (stalled !== undefined) return `is inconclusive: ${stalled}.`;
  return `does no significant harm within the run, but may later. ${requests < MIN_REQUESTS ? `The run has only ${pluralize(requests, "request")}.` : describeRecovery(study)}`;
}

const isLasting = ({ recovery, lastingSlo }: FailureStudy): boolean =>
  lastingSlo === "missed" || recovery?.kind === "not-recovered";

/** Returns whether the faults together do what none does alone, or more than twice the sum of their harms. */
function isWorseThanParts(combined: FailureStudy, all: readonly FailureStudy[]): boolean {
  const parts = all.filter((one) => one !== combined && one.normal.join() === combined.normal.join());
  const harms = parts.flatMap((one) => one.harms);
  const totalOf = (id: string): number =>
    harms.reduce((total, one) => total + (one.id === id ? one.value : 0), 0);
  return (
    combined.exceededLimit !== undefined ||
    (isLasting(combined) && !parts.some(isLasting)) ||
    combined.harms.some(({ id, value }) => value > 2 * totalOf(id))
  );
}

async function respondTo(
  { subject, host, seed }: ReportContext,
  study: FailureStudy,
  harmless: readonly FailureStudy[],
): Promise<Pick<Entry, "design" | "actions">> {
  const { source } = subject;
  const job = {
    kind: "responses",
    seed,
    study,
    harmless: harmless.flatMap(({ trigger }) => trigger ?? []),
  } as const;
  const [{ design, actions }] = (await runAll(host, runbookJobs(source), [job], "Planning mitigations")) as [
    Responses,
  ];
  const rank = async (
    set: SweepSet,
    options: Partial<MitigationOptions>,
    label: string,
  ): Promise<MitigationRanking> => {
    const comparison = new MitigationComparison({ ...options, seeds: SEEDS });
    await host.run(comparison, mitigationJobs({ ...source, set: [...source.set, ...set] }), label);
    const ranking = comparison.result();
    if ((study.lastingSlo ?? "untested") === "untested") return ranking;
    // Runs that keep missing the SLO would count as recovered.
    const strip = (one: MitigationOutcome): MitigationOutcome => {
      const { recovered: _, recoveryTimeUs: __, ...others } = one;
      return others;
    };
    return { ...ranking, baseline: strip(ranking.baseline!), mitigations: ranking.mitigations.map(strip) };
  };
  return {
    actions: actions && {
      ...actions,
      ranking: await rank(actions.set, { plan: actions.plan, originUs: study.onsetUs! }, "Ranking actions"),
    },
    design: await rank(study.failing, { plan: design }, "Ranking design changes"),
  };
}

function headline(harmful: readonly FailureStudy[], all: readonly FailureStudy[]): string {
  const count = `Of ${pluralize(all.length, "simulated failure")}`;
  const unknown = all.filter(
    (one) => !harmful.includes(one) && (one.exceededLimit !== undefined || isOpen(one)),
  ).length;
  const caveat = unknown === 0 ? "" : ` For ${unknown}, the run does not tell.`;
  if (harmful.length === 0)
    return `${count}, **none ${unknown > 0 ? "is known to cause" : "causes"} significant harm**.${caveat}`;
  if (all.length === 1)
    return `The simulated failure **causes significant harm${isLasting(all[0]!) ? ", and the system does not recover on its own" : ""}**.`;
  const lasting = harmful.filter(isLasting).length;
  const ending = lasting === 0 ? "" : `, and the system does not recover on its own from ${lasting}`;
  return `${count}, **${harmful.length} ${harmful.length === 1 ? "causes" : "cause"} significant harm${ending}**.${caveat}`;
}

async function entrySection(
  context: ReportContext,
  entry: Entry,
  entries: readonly Entry[],
): Promise<string[]> {
  const { subject, host, doc, seed } = context;
  const { study, run, design, actions } = entry;
  const { onsetUs = 0, harms, diagnosis, alert, symptoms } = study;
  const after = (us: number): string => formatTime(us - onsetUs);
  const observed = await host.observe({
    ...subject.source,
    seed,
    set: [...subject.source.set, ...run.set, ["claims", "[]"]],
  });
  const [first] = symptoms;
  const seen = symptoms.find(({ isAtClients }) => isAtClients);
  const describe = (one: Symptom): string =>
    doc.cite(
      `${describeChange(one)} to ${formatValue(one.first.value, one)} within ${after(one.first.toUs)}.`,
      { ...run, atUs: one.first.toUs },
    );
  const facts = [
    [
      "First symptom",
      first === undefined ? "None of the examined metrics changes clearly." : describe(first),
    ],
    ["Clients notice", seen && seen !== first && describe(seen)],
    [
      "Impact",
      `${harms
        .slice(0, 3)
        .map(({ text }) => doc.link(text, run))
        .join("; ")}.`,
    ],
    ["Without action", doc.cite(describeRecovery(study), run)],
    ["Diagnosis", diagnosis?.bottleneck && doc.cite(`${diagnosis.headline}.`, run)],
    [
      "Burn-rate alert",
      alert === undefined
        ? doc.cite(`None fires in the ${after(study.untilUs)} that were simulated.`, run)
        : alert.atUs < onsetUs
          ? "One is already firing before the failure."
          : doc.cite(`The first (${alert.name}) fires after ${after(alert.atUs)}.`, {
              ...run,
              atUs: alert.atUs,
            }),
    ],
  ] as const;
  return [
    `## Failure ${entries.indexOf(entry) + 1}: ${escape(study.name)}`,
    ...list(facts.flatMap(([label, text]) => (text ? `**${label}:** ${text}` : []))),
    ...doc.figure(observed.charts[0]!, "without action", run),
    ...symptomTable(context, entry, entries),
    "### During the incident",
    ...(actions === undefined
      ? ["No action was tried, because the failure begins at a random time. Give it a fixed `at`."]
      : mitigationTable(
          context,
          actions.ranking,
          actions.set,
          "action",
          `Each action is assumed to occur ${after(actions.atUs)} after the failure begins. Recovery time is measured from the start of the failure, at ${formatInstant(onsetUs)}.`,
        )),
    ...(harms.some(({ isUnsafe }) => isUnsafe)
      ? [blank("Restoring service does not repair lost or inconsistent data. How is it found and repaired?")]
      : []),
    blank(
      "Which of these actions are possible in production, with which commands, and when should the operator escalate?",
    ),
    "### Design changes",
    ...mitigationTable(
      context,
      design,
      study.failing,
      "change",
      "Each change is in place before the failure, and recovery counts from the end of the fault, or from its start if it is permanent.",
    ),
  ];
}

function describeRecovery(study: FailureStudy): string {
  const remains = study.recovery?.kind === "recovered" ? describeDamage(study) : undefined;
  return describeVerdict(study) + (remains === undefined ? "" : ` However, ${remains}.`);
}

/** Describes the harm that remains even if the service recovers. */
function describeDamage({ harms, stuck }: FailureStudy): string | undefined {
  if (harms.some(({ isUnsafe }) => isUnsafe)) return "lost or inconsistent data is not repaired";
  return stuck === 0 ? undefined : `${pluralize(stuck, "request")} never completed in the run`;
}

function describeVerdict({ recovery, recoveredUs, lastingSlo, onsetUs = 0, untilUs }: FailureStudy): string {
  if (lastingSlo !== undefined)
    return `The fault persists, and ${lastingSlo === "missed" ? "the system keeps missing its SLO" : "the run has too few requests to show that the system meets its SLO"}.`;
  if (recovery === undefined) return "The run has no verdict on recovery.";
  if (recovery.kind === "inconclusive")
    return `Recovery is inconclusive: ${recovery.reason.replaceAll(/`|\.$/g, "")}.`;
  return recovery.kind === "recovered"
    ? `The system ${recovery.hasLastingFault === true ? "keeps up with its load" : "is back to normal"} ${recoveredUs === onsetUs ? "from the start" : `${formatTime(recoveredUs! - onsetUs)} after the failure begins`}${recovery.hasLastingFault === true ? ", although the fault persists" : ""}.`
    : `The system has not recovered ${formatTime(untilUs - onsetUs)} after the failure begins.`;
}

const describeChange = ({ label, isRise }: Symptom): string => `${label} ${isRise ? "rises" : "falls"}`;

function formatValue(value: number, { unit }: Symptom): string {
  if (unit === "fraction") return formatPercent(value, value < 0.1 ? 1 : 0);
  return unit === "ms" ? formatTime(1_000 * value) : formatNumber(value) + (unit === "per s" ? "/s" : "");
}

/** Lists the symptoms that the fewest other failures share, and says which failures look the same. */
function symptomTable({ doc }: ReportContext, entry: Entry, entries: readonly Entry[]): string[] {
  const { study, run } = entry;
  const others = entries.flatMap((one, index) =>
    one === entry ? [] : { number: index + 1, changes: new Set(one.study.symptoms.map(describeChange)) },
  );
  const sharing = (symptom: Symptom) => others.filter(({ changes }) => changes.has(describeChange(symptom)));
  const shown = study.symptoms
    .toSorted((a, b) => sharing(a).length - sharing(b).length)
    .slice(0, MAX_SYMPTOMS);
  const rows = study.symptoms
    .filter((one) => shown.includes(one))
    .map((one) => {
      const at = { ...run, atUs: one.worst.toUs };
      return [
        escape(one.label),
        doc.link(formatValue(one.worst.normal, one), { ...at, set: study.normal }),
        `${doc.link(formatValue(one.worst.value, one), at)} (${[one.worst.fromUs, one.worst.toUs].map((us) => formatTime(us - study.onsetUs!)).join(" to ")})`,
        formatTime(one.first.toUs - study.onsetUs!),
        ...(others.length === 0
          ? []
          : [
              sharing(one)
                .map(({ number }) => `failure ${number}`)
                .join(", ") || "none",
            ]),
      ];
    });
  if (rows.length === 0) return [];
  const own = new Set(study.symptoms.map(describeChange));
  const lookalikes = others
    .filter(({ changes }) => Array.from(own).every((change) => changes.has(change)))
    .map(({ number, changes }) => {
      const extra = Array.from(changes).find((change) => !own.has(change));
      return extra === undefined
        ? `Failure ${number} changes the same metrics in the same directions, so they do not distinguish the two.`
        : `Failure ${number} has all of these symptoms too. Only it also shows: ${escape(extra)}.`;
    });
  return [
    "### How to recognize it",
    ...table(
      [
        "Metric",
        "Normal",
        "In its worst window",
        "Abnormal within",
        ...(others.length === 0 ? [] : ["Other failures with it"]),
      ],
      rows,
    ),
    "Times are relative to the start of the failure. Queue lengths, waiters and lags are the maximum of any replica in a window. Rates, ratios and means cover the whole window, so a short peak can be much higher. A request can fail or end after the system has recovered.",
    ...list(lookalikes),
  ];
}

/**
 * Returns whether a mitigation is clearly better than the baseline: more runs recover, or as many do, and the intervals
 * of the recovery time or the availability are apart.
 */
function helps(one: MitigationOutcome, baseline: MitigationOutcome): boolean {
  const gained = (one.recovered?.count ?? 0) - (baseline.recovered?.count ?? 0);
  if (gained < 0 || one.runs < baseline.runs) return false;
  // More failures are a price worth paying only if the system would otherwise not recover.
  const { count = 0, inconclusive = 0 } = baseline.recovered ?? {};
  if (one.failsMore && (one.recovered?.count ?? 0) - count - inconclusive <= 1) return false;
  const [time, usualTime] = [one.recoveryTimeUs, baseline.recoveryTimeUs];
  const [served, usual] = [one.availability, baseline.availability];
  const isFaster =
    !!time &&
    !!usualTime &&
    (time.high ?? time.value) < Math.min(usualTime.low ?? Infinity, (1 - MIN_GAIN) * usualTime.value);
  const servesMore =
    !!served &&
    !!usual &&
    !one.isPostponed &&
    (served.low ?? served.value) > Math.max(usual.high ?? 0, usual.value + MIN_GAIN * (1 - usual.value));
  return gained > 1 || isFaster || servesMore;
}

/** Returns the mitigations that help, in the order of their ranking, but with those that fail more requests last. */
function helpfulOf({ baseline, mitigations }: MitigationRanking): MitigationOutcome[] {
  return mitigations
    .filter((one) => helps(one, baseline!))
    .sort((a, b) => Number(a.failsMore === true) - Number(b.failsMore === true));
}

/** Returns whether a mitigation would help if its inconclusive runs recovered. */
function isUndecided(one: MitigationOutcome, baseline: MitigationOutcome): boolean {
  const { count = 0, inconclusive = 0 } = one.recovered ?? {};
  return count + inconclusive - (baseline.recovered?.count ?? 0) > 1;
}

function firstAction({ actions, study }: Entry): string {
  if (actions === undefined) return "Unknown";
  const { baseline, mitigations } = actions.ranking;
  const [best] = helpfulOf(actions.ranking);
  if (best === undefined && mitigations.some((one) => isUndecided(one, baseline!)))
    return "Unknown; the runs are too short to show a recovery";
  if (best === undefined)
    return study.lastingSlo !== undefined
      ? `Remove the cause; the SLO ${study.lastingSlo === "missed" ? "stays" : "may stay"} missed`
      : study.recovery?.kind === "recovered"
        ? describeDamage(study) === undefined
          ? "None found; it recovers on its own"
          : `None found; service resumes, but ${describeDamage(study)!}`
        : "None found";
  const count = best.recovered?.count ?? SEEDS;
  return (
    best.name +
    (count === SEEDS
      ? ""
      : ` (recovers in ${count} of ${SEEDS} runs${best.recovered?.inconclusive ? `, ${best.recovered.inconclusive} inconclusive` : ""})`)
  );
}

function mitigationTable(
  { doc }: ReportContext,
  ranking: MitigationRanking,
  set: SweepSet,
  noun: string,
  timing: string,
): string[] {
  const { baseline, mitigations, timesUs } = ranking;
  if (baseline === undefined || mitigations.length === 0) return [`No standard ${noun} applies.`];
  const helpful = helpfulOf(ranking);
  const link = (text: string, one: MitigationOutcome): string =>
    doc.link(text, { set: [...set, ...one.set], seed: "1", atUs: timesUs.at(-1) ?? 0 });
  const columns = mitigationColumns(ranking).filter(([key]) => key !== "latency");
  const rows = [...helpful.slice(0, MAX_MITIGATIONS), baseline].map((one) => {
    const cells = formatMitigationCells(one);
    const name =
      one === baseline
        ? link(`No ${noun}`, one)
        : link(one.name, one) + escape(one.change === "" ? "" : `: ${one.change}`);
    return [
      name,
      ...columns.map(([key]) => escape(key === "recovered" ? cells[key][0] : cells[key].join(" ").trim())),
    ];
  });
  const names = (label: string, group: readonly MitigationOutcome[]): string[] =>
    group.length === 0 ? [] : [`${label}: ${group.map((one) => link(one.name, one)).join("; ")}.`];
  const rest = mitigations.filter((one) => !helpful.includes(one));
  const worse = rest.filter(({ failsMore }) => failsMore);
  const open = rest.filter((one) => !worse.includes(one) && isUndecided(one, baseline));
  const postponed = helpful.slice(0, MAX_MITIGATIONS).filter(({ isPostponed }) => isPostponed);
  return [
    `${timing} ${helpful.length === 0 ? `None of those tried is shown to help.` : baseline.recovered === undefined ? "Those that help have a higher availability." : "They are ranked by the number of runs that recover, unless they make more requests fail. Overlapping intervals count as ties."}`,
    ...(helpful.length === 0
      ? []
      : table([capitalize(noun), ...columns.map(([, heading]) => heading)], rows)),
    ...list([
      ...(postponed.length === 0
        ? []
        : [
            escape(
              `* The gain in availability may not last: ${formatList(postponed.map(({ name }) => name))}.`,
            ),
          ]),
      ...names("Also helpful", helpful.slice(MAX_MITIGATIONS)),
      ...names("Inconclusive, because the runs end too soon (increase `run.until`)", open),
      ...names(
        "No clear gain",
        rest.filter((one) => !worse.includes(one) && !open.includes(one)),
      ),
      ...names("Avoid, because more requests fail", worse),
    ]),
  ];
}
