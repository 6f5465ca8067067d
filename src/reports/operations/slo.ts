/** Writes an SLO report, with the terms and alerts of Beyer et al., The Site Reliability Workbook (2018), chapters 2 and 5. */
import {
  formatAvailability,
  formatList,
  formatNumber,
  formatTime,
  groupDigits,
  InvalidInputError,
  mean,
  pluralize,
  sum,
} from "../../base/index.ts";
import {
  addRequests,
  clampInterval,
  CONFIDENCE,
  createTally,
  finalRequestsOf,
  formatLosses,
  judgeFinalSlo,
  lateOf,
  LONG_RUN_FACTOR,
  proportionInterval,
  sampleMean,
  sloJobs,
  type SampleMean,
  type SloJob,
  type SloRun,
} from "../../experiments/index.ts";
import { BURN_ALERTS, MONTH_US, type GroupSlo } from "../../scenario/index.ts";
import type { ReportContext } from "../context.ts";
import { blank, escape, list, table, type ReportDocument, type RunRef } from "../document.ts";
import { runAll, seedsFrom } from "../run-all.ts";
import { describedDesign } from "../study/described-design.ts";

/** One client group in the runs of all seeds. */
interface Group {
  readonly slo: GroupSlo;
  readonly runs: readonly GroupSlo[];
  /** The runs without faults. Empty if the group itself is a temporary change in traffic. */
  readonly normal: readonly GroupSlo[];
  /** False if no chain of calls connects the group to a fault. */
  readonly isExposed: boolean;
  /** The kind of clients that send fewer requests during the incident, if the group has such clients. */
  readonly blocked: "closed-loop" | "stalled" | undefined;
  /** Whether some run ends while the incident still spends budget. */
  readonly isOngoing: boolean;
  /** Why the runs do not show whether the incident has ended, although no requests are bad at their end. */
  readonly inconclusive: string | undefined;
  /** Why the runs of normal operation do not represent a month. They then cannot show that the SLO is met. */
  readonly tooShort: string | undefined;
  /** Whether a long run of normal operation meets the SLO after the time that the other runs cover. */
  readonly isMetLater: boolean;
}

/** Much longer runs with the first seed, which show slow effects whatever their cause. */
interface LongRuns {
  readonly normal: SloRun;
  /** Undefined without faults, or if the incident is known to outlast the other runs. */
  readonly incident: SloRun | undefined;
}

const SEEDS = 10;
const MAX_GROUPS = 10;
/** The end of a run is its last twentieth, which has this many steps of `SloRun.timesUs`. */
const FINAL_STEPS = 5;
/** The random failures of a system that all runs together must have, to represent a month. */
const MIN_FAILURES = 10;

export async function writeSlo(context: ReportContext): Promise<string[]> {
  const { subject, host, doc, seed } = context;
  const { source } = subject;
  const measure = (job: Omit<SloJob, "seed">, label: string): Promise<SloRun[]> =>
    runAll(
      host,
      sloJobs(source),
      seedsFrom(seed, SEEDS).map((own) => ({ seed: own, ...job })),
      label,
    );
  const runs = await measure({ isNormal: false }, "Measuring the SLOs");
  const { hasFaults, closedLoop, stalled, timesUs, steadyFromUs, failureCounts } = runs[0]!;
  const rates = runs[0]!.groups.map(({ name, priorRate }) => [name, priorRate] as const);
  const normal = hasFaults
    ? await measure({ isNormal: true, rates }, "Measuring the SLOs without faults")
    : runs;
  const untilUs = timesUs.at(-1)!;
  const run: RunRef = { set: [], seed, atUs: untilUs };
  const stopped = [...runs, ...normal].find(({ exceededLimit }) => exceededLimit !== undefined);
  if (stopped !== undefined) {
    doc.markIncomplete();
    const link = doc.link("A run", { set: stopped.set, seed: stopped.seed, atUs: 0 });
    return [
      "## Summary",
      `Attainment is unknown. ${link} exceeded its limit of ${escape(stopped.exceededLimit!)}. Raise \`run.limits\`, or shorten the run.`,
    ];
  }
  // A long run of a collapsed system is slow, and adds nothing if every group already shows the collapse.
  const mayEnd =
    runs.some(({ hasRecovered, inconclusive }) => hasRecovered || inconclusive !== undefined) ||
    runs[0]!.groups.some((one) => finalRequestsOf([one], FINAL_STEPS).bad === 0);
  const [longNormal, incident] = await runAll(
    host,
    sloJobs(source),
    [true, ...(hasFaults && mayEnd ? [false] : [])].map((isNormal) => ({
      seed,
      isNormal,
      rates,
      isLong: true as const,
    })),
    "Checking the SLOs in longer runs",
  );
  const all = groupsOf(runs, normal, { normal: longNormal!, incident });
  if (all.length === 0)
    throw new InvalidInputError([
      {
        file: source.file,
        line: 0,
        column: 0,
        problem:
          "an SLO report requires requests, but the clients sent none; raise their `rate` or `run.until`",
      },
    ]);
  const groups = all.slice(0, MAX_GROUPS);
  const normalRun = { ...run, set: normal[0]!.set };
  const observed = await host.observe({ ...source, seed, set: [...source.set, ["claims", "[]"]] });
  const series = runs[0]!.groups
    .filter(({ name }) => groups.slice(0, 5).some(({ slo }) => slo.name === name))
    .map(({ name, completed }) => ({
      label: name,
      values: completed.map(({ good, bad }, at) => {
        const [ok, failed] = [good - (completed[at - 1]?.good ?? 0), bad - (completed[at - 1]?.bad ?? 0)];
        return ok + failed === 0 ? undefined : (100 * ok) / (ok + failed);
      }),
    }));
  const { slo: worst } = groups[0]!;
  const chart = {
    title: "Good requests",
    unit: "%",
    timesUs,
    fromUs: 0,
    untilUs,
    series,
    limits: [{ label: `Target of ${worst.name}`, value: 100 * worst.target }],
    faults: observed.charts[0]!.faults,
  };
  return [
    "## Summary",
    doc.cite(headline(groups, runs), run) +
      (all.length > 1
        ? ` The tables below also cover the other client ${all.length > 2 ? "groups" : "group"}.`
        : ""),
    ...(describeLosses(doc, runs) ?? describeLosses(doc, [incident ?? longNormal!]) ?? []),
    ...describedDesign(context, "This report describes"),
    ...doc.figure(chart, "by the time at which they complete", run),
    "## Attainment",
    ...table(
      [
        "Client group",
        "Objective",
        failureCounts.length > 0 ? "With random failures" : "Without faults",
        ...(hasFaults ? ["With the faults"] : []),
      ],
      groups.map((group) => [
        escape(group.slo.name),
        formatObjective(group.slo),
        doc.link(formatAttainment(group.normal, group), normalRun),
        ...(hasFaults
          ? [
              doc.link(
                formatAttainment(group.runs, {
                  tooShort: group.isOngoing
                    ? "the incident is not over"
                    : group.isExposed
                      ? (stalled ?? group.inconclusive)
                      : undefined,
                }),
                run,
              ),
            ]
          : []),
      ]),
    ),
    `Attainment is the fraction of good requests in a run of ${formatDays(untilUs)}, not in a month. Values are means over ${SEEDS} seeds, with 95% confidence intervals in parentheses. One seed was checked for ${LONG_RUN_FACTOR} times as long; slower effects can go unnoticed.` +
      (groups.some(({ isOngoing }) => isOngoing)
        ? " If the incident is not over, attainment omits the requests still in flight, so it can be too high."
        : "") +
      (steadyFromUs > 0
        ? ` Normal operation counts from ${formatDays(steadyFromUs)}, when the last steady client group starts.`
        : "") +
      (failureCounts.length > 0 ? " Random `failures` are part of normal operation." : "") +
      (all.length > groups.length
        ? ` The tables omit ${pluralize(all.length - groups.length, "client group")}.`
        : ""),
    "## Error budget for 30 days",
    ...table(
      [
        "Client group",
        "Bad requests allowed",
        "As a total outage",
        "Normal operation would use",
        ...(hasFaults ? ["One such incident uses", "Such incidents that fit"] : []),
      ],
      groups.map((group) => {
        const { name, target, priorRate } = group.slo;
        const steady = group.normal.length === 0 ? "–" : formatSteadyUse(group);
        return [
          escape(name),
          doc.link(
            `${groupDigits(Math.round((priorRate * MONTH_US * (1 - target)) / 1e6))} at ${formatNumber(priorRate)} req/s`,
            run,
          ),
          formatDays(MONTH_US * (1 - target)),
          doc.link(steady, normalRun),
          ...(hasFaults ? [doc.link(formatUse(group), run), doc.link(formatIncidents(group), run)] : []),
        ];
      }),
    ),
    ...(hasFaults
      ? ["An incident's budget use is the difference between runs with and without its faults."]
      : []),
    "## Burn-rate alerts",
    ...alertTable(doc, runs, normal, all, run),
    ...list(
      [
        "An alert fires when both windows reach its burn rate, for any client group. Before the run, all requests are assumed to have been good.",
        "In a total outage, every request fails immediately. Add the clients' timeout if requests hang, and the alert's evaluation interval. Requests that never complete fire no alert.",
        closedLoop.length > 0 &&
          "Closed-loop clients send fewer requests while they wait. Independent users would spend the budget faster, and fire the alerts sooner.",
      ].filter((line) => line !== false),
    ),
    ...(all.every(({ slo }) => slo.isConfigured)
      ? []
      : [blank("What is the SLO? Set `slo` for each client group, and write the report again.")]),
    blank("How often do such incidents occur, which alerts page, and what happens when the budget is spent?"),
  ];
}

/** Warns about acknowledged work that is lost, which an SLO on responses does not count. */
function describeLosses(doc: ReportDocument, runs: readonly SloRun[]): string[] | undefined {
  const losses = formatLosses(runs.reduce(addRequests, { completed: 0, failed: 0 }));
  if (losses === undefined) return undefined;
  const { seed, set, timesUs } = runs.find((one) => addRequests(undefined, one).losses !== undefined)!;
  return [
    `**Accepted work is lost:** ${doc.link(losses, { set, seed, atUs: timesUs.at(-1)! })}. An SLO counts only responses, so the figures in this report treat those requests as good.`,
  ];
}

/** Sorts the groups by whether they have an SLO, by whether they miss it without faults, and by their budget use. */
function groupsOf(runs: readonly SloRun[], normal: readonly SloRun[], long: LongRuns): Group[] {
  const byName = (all: readonly SloRun[]) =>
    Map.groupBy(
      all.flatMap(({ groups }) => groups),
      ({ name }) => name,
    );
  const misses = (group: Group): number => Number(mean(group.normal.map(burnRateOf)) > 1);
  const used = (group: Group): number => mean(addedUseOf(group));
  const usual = byName(normal);
  const hasRecovered = runs.every((one) => one.hasRecovered);
  const isUndersampled = normal[0]!.failureCounts.some(
    (_, at) => sum(normal.map(({ failureCounts }) => failureCounts[at]!)) < MIN_FAILURES,
  );
  // One run can show a trend by chance.
  const reasonOfMost = (reasons: readonly (string | undefined)[]): string | undefined => {
    const given = reasons.filter((reason) => reason !== undefined);
    return 2 * given.length > reasons.length ? given[0]!.replaceAll(/`|\.$/g, "") : undefined;
  };
  const tooShort = isUndersampled
    ? "they have too few random failures"
    : (reasonOfMost(normal.map(({ unsteady }) => unsteady)) ?? reasonOfMost([long.normal.unsteady]));
  const inconclusive = runs[0]!.hasFaults ? reasonOfMost(runs.map((one) => one.inconclusive)) : undefined;
  // A backlog behind a queue makes no request bad until the queue is full.
  const backlog = runs[0]!.hasFaults ? reasonOfMost([(long.incident ?? runs[0]!).backlog]) : undefined;
  return Array.from(byName(runs), ([name, own]): Group => {
    const controls = usual.get(name) ?? [];
    // A recovery verdict does not cover the SLO's latency threshold, or a group that the fault has spared.
    const final = judgeFinalSlo(
      finalRequestsOf(own, FINAL_STEPS),
      hasRecovered ? own[0]!.target : 1,
      finalRequestsOf(controls, FINAL_STEPS),
    );
    // Steady errors make the last requests of any run bad by chance, so the excess must then be significant.
    const isStillBad = final === "missed" || (final === "suspect" && controls.every(({ bad }) => bad === 0));
    // With steady errors, most recovery verdicts are inconclusive. Ignore that once the incident has added bad requests.
    const [bad, usualBad] = [own, controls].map((some) => sum(some.map((one) => one.bad))) as [
      number,
      number,
    ];
    const hasShown = usualBad > 0 && bad - usualBad > 4 * Math.sqrt(usualBad);
    const later = compareLater(own[0]!, controls, long, runs[0]!.timesUs.at(-1)!);
    // Recovery verdicts and faults describe the whole scenario, so they say nothing about a group that no fault reaches.
    const isExposed = runs.some(({ bystanders }) => !bystanders.includes(name));
    return {
      slo: own[0]!,
      runs: own,
      normal: controls,
      isExposed,
      blocked: !isExposed
        ? undefined
        : runs[0]!.closedLoop.includes(name)
          ? "closed-loop"
          : runs[0]!.stalled === undefined
            ? undefined
            : "stalled",
      tooShort: later.change ?? tooShort,
      isMetLater: later.isMet,
      inconclusive:
        later.harm ?? (isExposed ? (backlog ?? (hasShown ? undefined : inconclusive)) : undefined),
      isOngoing:
        isExposed &&
        (runs[0]!.isRepeating ||
          isStillBad ||
          own.some((one) => one.undecided > 0 || (!hasRecovered && lateOf(one) > 0))),
    };
  }).sort(
    (a, b) =>
      Number(b.slo.isConfigured) - Number(a.slo.isConfigured) || misses(b) - misses(a) || used(b) - used(a),
  );
}

/** The fraction by which a long run can differ from the others, beyond their noise, without being reported. */
const MAX_CHANGE = 0.1;

/**
 * Compares what a group's requests do in the long runs after `fromUs` with what the other runs show.
 *
 * @param incident - The group in the run with faults and the same seed.
 * @param normal - The group in the runs without faults.
 * @returns Descriptions of a change in normal operation, and of harm that the faults do only then.
 */
function compareLater(
  incident: GroupSlo,
  normal: readonly GroupSlo[],
  long: LongRuns,
  fromUs: number,
): { isMet: boolean; change: string | undefined; harm: string | undefined } {
  const [usual, faulty] = [long.normal, long.incident].map((run) => {
    const group = run?.groups.find(({ name }) => name === incident.name);
    const { completed = [] } = group ?? {};
    const [first, last] = [
      completed[run?.timesUs.findLastIndex((us) => us <= fromUs) ?? 0],
      completed.at(-1),
    ];
    return first && last
      ? { good: last.good - first.good, bad: last.bad - first.bad + group!.undecided + lateOf(group!) }
      : { good: 0, bad: 0 };
  }) as [GroupSlo["completed"][number], GroupSlo["completed"][number]];
  const run = `a run of ${formatDays(long.normal.timesUs.at(-1)!)}`;
  const added = faulty.bad - usual.bad;
  const harm =
    added > 4 * Math.sqrt(usual.bad) + MAX_CHANGE * incident.bad
      ? `in ${run}, the faults add at least ${pluralize(added, "bad request")} after ${formatDays(fromUs)}`
      : undefined;
  if (long.normal.exceededLimit !== undefined)
    return { isMet: false, change: `${run} exceeds its limit of ${long.normal.exceededLimit}`, harm };
  if (normal.length === 0 || usual.good + usual.bad === 0) return { isMet: false, change: undefined, harm };
  const { estimate, verdict } = attainmentOf(normal);
  const { value, low = value, high = value } = estimate;
  const later = 1 - badFractionOf(usual);
  const isMet = later >= incident.target;
  const differs =
    verdict === (isMet ? "missed" : "met") ||
    Math.abs(later - value) > high - low + MAX_CHANGE * (1 - Math.min(value, incident.target));
  const isOpen = long.normal.groups.some(({ name, undecided }) => name === incident.name && undecided > 0);
  const change = `in ${run}, ${formatAvailability(later, 2)} of the requests after ${formatDays(fromUs)} are ${isOpen ? "known to be " : ""}good`;
  return { isMet, change: differs ? change : undefined, harm };
}

const badFractionOf = ({ good, bad }: Pick<GroupSlo, "good" | "bad">): number =>
  bad === 0 ? 0 : bad / (good + bad);
const burnRateOf = (slo: GroupSlo): number => badFractionOf(slo) / (1 - slo.target);
const percent = (fraction: number): string => `${formatNumber(100 * fraction)}%`;

function meanOf(values: readonly number[], max = Infinity): SampleMean {
  return clampInterval(sampleMean(createTally(values), CONFIDENCE), 0, max)!;
}

function formatEstimate(
  { value, low = value, high = value }: SampleMean,
  format: (value: number) => string,
): string {
  return format(low) === format(high)
    ? format(value)
    : `${format(value)} (${format(low)} to ${format(high)})`;
}

function formatDays(us: number): string {
  const [unit, unitUs] = us >= 2 * 864e8 ? ["days", 864e8] : us >= 36e8 ? ["h", 36e8] : ["min", 6e7];
  return us < 3e8 ? formatTime(us) : `${formatNumber(us / unitUs)} ${unit}`;
}

/** Returns the attainment of some runs and whether it reaches the target, which is unknown if the interval contains it. */
function attainmentOf(
  runs: readonly GroupSlo[],
  { tooShort, isMetLater }: Partial<Group> = {},
): {
  estimate: SampleMean;
  text: string;
  verdict: GroupSlo["verdict"];
} {
  const { target } = runs[0]!;
  const [good, bad, undecided, omitted] = (["good", "bad", "undecided", "omitted"] as const).map((key) =>
    sum(runs.map((one) => one[key])),
  ) as [number, number, number, number];
  const estimate = meanOf(
    runs.map((one) => 1 - badFractionOf(one)),
    1,
  );
  // Without a bad request, the seeds do not vary. The bound then treats the requests as independent.
  const {
    value,
    low = value,
    high = value,
  } = (bad === 0 && proportionInterval(good, good, CONFIDENCE)) || estimate;
  const decimals = Math.max(2, Math.round(-Math.log10(1 - target)));
  const text =
    good + bad === 0
      ? "No request completed"
      : formatEstimate({ value, low, high }, (one) => formatAvailability(one, decimals));
  const missing = [
    ...(undecided > 0 ? [pluralize(Math.ceil(undecided / runs.length), "overdue request")] : []),
    ...(omitted >= runs.length
      ? [`about ${pluralize(Math.round(omitted / runs.length), "request")} that waiting clients did not send`]
      : []),
  ];
  const isMet =
    tooShort === undefined &&
    low >= target - 1e-9 &&
    good >= (target - 1e-9) * (good + bad + omitted) &&
    good > 0 &&
    runs.every((one) => one.undecided === 0 || one.verdict === "met");
  return {
    estimate: { value, low, high },
    text: missing.length === 0 ? text : `${text}, without ${missing.join(" and ")} per run`,
    verdict: high < target - 1e-9 && isMetLater !== true ? "missed" : isMet ? "met" : "undecided",
  };
}

function formatAttainment(runs: readonly GroupSlo[], group?: Partial<Group>): string {
  if (runs.length === 0) return "No requests";
  const { text, verdict } = attainmentOf(runs, group);
  return `${text}: ${{ met: "above target", missed: "below target", undecided: "undecided" }[verdict]}`;
}

/** Returns the part of the budget that a whole month at the attainment of normal operation would use. */
function formatSteadyUse({ normal: runs, tooShort }: Group): string {
  if (tooShort !== undefined || runs.some(({ verdict, omitted }) => verdict === "undecided" || omitted >= 1))
    return "unknown";
  const { value, low = value, high = value } = attainmentOf(runs).estimate;
  return formatEstimate({ value, low: high, high: low }, (good) =>
    percent((1 - good) / (1 - runs[0]!.target)),
  );
}

/** Returns the part of the budget that the faults add to that of normal operation, for each seed. */
function addedUseOf({ runs, normal }: Pick<Group, "runs" | "normal">): number[] {
  return runs.map((one, at) => one.budgetUsed - (normal[at]?.budgetUsed ?? 0));
}

function formatUse({ runs, normal, isOngoing, inconclusive, blocked }: Group): string {
  if (runs.some(({ undecided, bad }) => undecided > bad)) return "an unknown part";
  const isLowerBound = isOngoing || (blocked ?? inconclusive) !== undefined;
  const added = meanOf(addedUseOf({ runs, normal }));
  if (isLowerBound && added.value <= 0) return "an unknown part";
  return `${isLowerBound ? "at least " : ""}${formatEstimate(added, (part) => percent(Math.max(0, part)))}`;
}

/** Divides the budget that normal operation leaves by the budget that the faults add. */
function formatIncidents({ runs, normal, isOngoing, inconclusive, tooShort, blocked }: Group): string {
  if (blocked !== undefined) return `unknown for ${blocked} clients`;
  if (normal.length === 0) return "unknown, because the group has no normal traffic";
  if (tooShort !== undefined) return "unknown";
  const left = 1 - mean(normal.map(burnRateOf));
  if (left <= 0) return "none";
  if (normal.some(({ verdict }) => verdict === "undecided")) return "unknown";
  if (isOngoing) return "unknown, because the incident outlasts the run or repeats";
  if (inconclusive !== undefined) return "unknown, because the incident may outlast the run";
  const added = meanOf(addedUseOf({ runs, normal }));
  const { value, low = value, high = value } = added;
  if (high <= 0) return "no limit found";
  const usual = attainmentOf(normal).estimate;
  const [least, most] = [usual.low!, usual.high!].map((good) =>
    Math.max(0, 1 - (1 - good) / (1 - normal[0]!.target)),
  );
  const count = (incidents: number): string => groupDigits(Math.floor(incidents));
  return low <= 0
    ? `at least ${count(least! / high)}`
    : formatEstimate({ value: left / value, low: least! / high, high: most! / low }, count);
}

function headline(groups: readonly Group[], runs: readonly SloRun[]): string {
  const group = groups[0]!;
  const { hasFaults, timesUs, failureCounts, stalled } = runs[0]!;
  const subject = `${group.slo.name} (SLO: ${formatObjective(group.slo)})`;
  const usual = group.normal.length === 0 ? undefined : attainmentOf(group.normal, group);
  const isRandom = failureCounts.length > 0;
  const condition = isRandom ? "With the random failures" : "Without faults";
  const steady = {
    met: `${condition}, ${subject} meets its objective.`,
    missed: `${isRandom ? condition : "Even without faults"}, ${subject} misses its objective. Its fraction of good requests is ${usual?.text}.`,
    undecided: `${condition}, ${pluralize(runs.length, "run")} of ${formatDays(timesUs.at(-1)!)} do not decide whether ${subject} meets its objective.`,
  };
  const monthly = usual?.verdict === "missed" ? formatSteadyUse(group) : "unknown";
  const opening =
    (usual === undefined ? `${subject} sends requests only during the incident.` : steady[usual.verdict]) +
    (monthly === "unknown" ? "" : ` Normal operation uses ${monthly} of its error budget each month.`) +
    (group.tooShort === undefined ? "" : ` The runs do not represent a month: ${group.tooShort}.`);
  if (!hasFaults) return opening;
  const exposed = groups.some(({ isExposed }) => isExposed) ? groups.filter((one) => one.isExposed) : groups;
  // A group whose requests hang has used no budget yet.
  const harmOf = (one: Group): number => mean(addedUseOf(one)) + (one.isOngoing ? Number.EPSILON : 0);
  const hit = exposed
    .filter(({ slo }) => slo.isConfigured === exposed[0]!.slo.isConfigured)
    .reduce((most, one) => (harmOf(one) > harmOf(most) ? one : most));
  const budget = hit === group ? "its monthly error budget" : `the monthly error budget of ${hit.slo.name}`;
  const ending = hit.isOngoing
    ? runs[0]!.isRepeating
      ? " within the run, and repeats without end"
      : ", and is not over when the run ends"
    : hit.inconclusive === undefined
      ? ""
      : `, and may use more later: ${hit.inconclusive}`;
  const fired = BURN_ALERTS.filter((_, at) => runs.some(({ alerts }) => alerts[at]!.hasFired)).map(
    ({ name }) => name,
  );
  const alerts =
    fired.length === 0
      ? `No alert fires within the ${formatDays(timesUs.at(-1)!)} of a run${ending === "" ? "" : ", but one may fire later"}.`
      : `Alerts that fire${groups.length > 1 ? " for some group" : ""}: ${formatList(fired)}.`;
  return `${opening} The simulated incident uses ${formatUse(hit)} of ${budget}${ending}. ${alerts}${stalled === undefined || !hit.isExposed ? "" : ` The incident can be worse: ${stalled}.`}`;
}

/** Says whether an alert fires without the faults. Its windows are longer than a run, so the burn rate also counts. */
function describeNormalAlert(normal: readonly SloRun[], groups: readonly Group[], at: number): string {
  const { burnRate } = BURN_ALERTS[at]!;
  const rates = groups
    .filter((group) => group.normal.length > 0)
    .map(({ normal: own, slo, tooShort }) => {
      const { low = 0, high = 1 } = attainmentOf(own).estimate;
      const isSteady = tooShort === undefined && own.some(({ good, bad }) => good + bad > 0);
      return { low: (1 - high) / (1 - slo.target), high: (1 - low) / (1 - slo.target), isSteady };
    });
  if (rates.some(({ low, isSteady }) => isSteady && low > burnRate)) return "Fires continuously";
  const fired = normal.filter(({ alerts }) => alerts[at]!.hasFired).length;
  if (fired > 0) return `Fires in ${fired} of ${normal.length} runs`;
  if (rates.some(({ high }) => high > burnRate)) return "May fire";
  return rates.every(({ isSteady }) => isSteady) ? "Not expected to fire" : "Unknown";
}

function alertTable(
  doc: ReportDocument,
  runs: readonly SloRun[],
  normal: readonly SloRun[],
  groups: readonly Group[],
  run: RunRef,
): string[] {
  // A parsed 99.9% differs from the default target by a rounding error.
  const rounded = groups.slice(0, MAX_GROUPS).map(({ slo }) => Number(slo.target.toPrecision(12)));
  const targets = Array.from(new Set(rounded)).sort((a, b) => b - a);
  const rows = BURN_ALERTS.map(({ name, burnRate, longUs, shortUs }, at) => {
    const fired = runs.filter(({ alerts }) => alerts[at]!.hasFired);
    const delaysUs = fired.flatMap(({ alerts }) => alerts[at]!.delayUs ?? []);
    const time =
      delaysUs.length < fired.length
        ? "Fires, but not always because of a fault"
        : fired.length === 0
          ? "Does not fire within the run"
          : `${formatEstimate(meanOf(delaysUs), formatTime)} after the fault`;
    const share = fired.length % runs.length === 0 ? "" : `, in ${fired.length} of ${runs.length} runs`;
    return [
      name,
      `${burnRate} over ${formatDays(longUs)} and ${formatDays(shortUs)}`,
      doc.link(describeNormalAlert(normal, groups, at), { ...run, set: normal[0]!.set }),
      doc.link(time + share, { ...run, seed: (fired[0] ?? run).seed }),
      // The fraction of bad requests in the long window grows by 1 / longUs per microsecond.
      ...targets.map((target) =>
        burnRate * (1 - target) > 1 + 1e-9 ? "Never" : formatDays(burnRate * (1 - target) * longUs),
      ),
    ];
  });
  const outages = targets.map(
    (target) =>
      `In a total outage, at ${formatObjective({ target, latencyUs: undefined, isConfigured: true })}`,
  );
  return table(["Alert", "Burn rate", "In normal operation", "In the simulation", ...outages], rows);
}

/** Such as "99% within 300 ms". */
export function formatObjective({
  target,
  latencyUs,
  isConfigured,
}: Pick<GroupSlo, "target" | "latencyUs" | "isConfigured">): string {
  const within = latencyUs === undefined ? "" : ` within ${formatTime(latencyUs)}`;
  return `${Number((100 * target).toPrecision(12))}%${within}${isConfigured ? "" : ", assumed"}`;
}
