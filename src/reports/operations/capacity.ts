/** Writes a capacity plan: what saturates as the load grows, and when. */
import {
  err,
  formatList,
  formatNumber,
  formatPercent,
  InvalidInputError,
  ok,
  pluralize,
  type Result,
} from "../../base/index.ts";
import {
  growthJobs,
  type GrowthPlan,
  type LoadBounds,
  type LoadLimits,
  type ResourceLimit,
} from "../../experiments/index.ts";
import type { ReportContext } from "../context.ts";
import { blank, escape, list, table, type ReportDocument, type RunRef } from "../document.ts";
import { drawChart } from "../draw-chart.ts";
import { runAll, seedsFrom } from "../run-all.ts";
import { describedDesign } from "../study/described-design.ts";
import { formatObjective } from "./slo.ts";

/** Compound growth by the fraction `rate` in each `period`. */
interface Growth {
  readonly rate: number;
  readonly period: string;
}

interface Projection {
  readonly doc: ReportDocument;
  readonly plan: GrowthPlan;
  /** Undefined if the user gave none. The report then has loads, but no times. */
  readonly growth: Growth | undefined;
  readonly today: RunRef;
}

const PERIODS = ["week", "month", "quarter", "year"];
const SEEDS = 3;
const MAX_ROWS = 15;
const MAX_LINES = 5;
/** A simulated limit is close to an estimate that is within this factor of its bounds. */
const TOLERANCE = 1.05;

export async function writeCapacity(context: ReportContext): Promise<string[]> {
  const { subject, host, doc, seed, options } = context;
  const growth = options.growth === undefined ? ok(undefined) : parseGrowth(options.growth);
  if (!growth.ok)
    throw new InvalidInputError([
      {
        file: "--growth",
        line: 0,
        column: 0,
        problem: growth.error,
        found: options.growth!,
        accepted: PERIODS.map((period) => `10%/${period}`),
      },
    ]);
  const type = growthJobs(subject.source);
  const [plan] = (await runAll(host, type, [{ kind: "plan", seed }], "Estimating utilization")) as [
    GrowthPlan,
  ];
  const jobs = seedsFrom(seed, SEEDS).map((own) => ({ kind: "search", seed: own, plan }) as const);
  const searches = (await runAll(host, type, jobs, "Searching for the limits")) as LoadLimits[];
  const today = { set: plan.today, seed, atUs: plan.untilUs };
  const projection = { doc, plan, growth: growth.value, today };
  const simulated = unionOf(searches.map((one) => one.saturation));
  const exceededLimit = searches.find((one) => one.exceededLimit !== undefined)?.exceededLimit;
  if (exceededLimit !== undefined) doc.markIncomplete();
  const diagnosed = searches.find((one) => one.bottleneck !== undefined)?.bottleneck;
  // The diagnosis is made beyond the limit, where a resource that saturates later can have the longest queue.
  const reached = plan.resources.filter(
    ({ limit }) => (limit?.[0] ?? Infinity) <= TOLERANCE * simulated.high,
  );
  // A service that holds its slots during calls also fills up if the real limit is behind it.
  const isDoubtful =
    plan.resources.some(
      ({ system, includesWaiting }) =>
        system === diagnosed && (reached.length > 0 || includesWaiting === true),
    ) && reached.every(({ system }) => system !== diagnosed);
  const bottleneck = isDoubtful ? undefined : diagnosed;
  // A slow resource or a long rate limit window can be overloaded for longer than a run before any request fails.
  const unreached = plan.hasClosedLoop
    ? undefined
    : plan.resources.find(
        ({ limit: [, limit] = [0, Infinity], isMeasured }) =>
          !isMeasured && limit < simulated.low && TOLERANCE * limit < (simulated.low + simulated.high) / 2,
      );
  const saturation = unreached
    ? { low: unreached.limit![0], high: unreached.limit![1], run: today }
    : { ...simulated, high: Math.min(simulated.high, ceilingOf(plan, simulated)) };
  const drift = searches.map(({ cacheDrift }) => cacheDrift).find(Boolean);
  const unsteady =
    drift?.bound === "upper" ? drift.reason : searches.map((one) => one.unsteady).find(Boolean);
  const limits = searches.map((one) => ({
    ...one,
    saturation: unreached
      ? saturation
      : { ...one.saturation, high: Math.min(one.saturation.high, saturation.high) },
    slo: {
      ...one.slo,
      low:
        unsteady === undefined && plan.removed.length === 0
          ? Math.min(one.slo.low, unreached ? saturation.low : Infinity)
          : 0,
      high: unreached && one.slo.high > saturation.high ? Infinity : one.slo.high,
    },
  }));
  return [
    "## Summary",
    [
      describeSaturation(
        projection,
        saturation,
        unreached?.system ?? bottleneck,
        unreached ? undefined : drift?.bound,
      ),
      describeSlo(projection, limits),
      ...(unsteady === undefined ? [] : [escape(`Longer runs can give lower limits: ${unsteady}.`)]),
      ...(drift?.bound === "lower" ? [escape(`Longer runs can give higher limits: ${drift.reason}.`)] : []),
      ...(plan.removed.length === 0
        ? []
        : [
            escape(
              `The plan leaves out ${formatList(plan.removed)}, which can break the SLO at any load. The SLO report includes that.`,
            ),
          ]),
    ].join(" "),
    ...describedDesign(context, "This plan describes"),
    ...(unreached === undefined
      ? drift === undefined
        ? compareWithEstimate(projection, simulated, bottleneck)
        : []
      : [
          `The load at saturation is the estimated limit of ${escape(nameOf(unreached))}. The simulation does not confirm it: its runs sustain ${doc.link(formatLoad(simulated.low, simulated.low, plan), simulated.run)}. They may be too short to show a slow overload, or too few of the requests may need that resource, so plan with the estimate.`,
        ]),
    ...(exceededLimit === undefined
      ? []
      : [
          escape(`A run exceeded its limit of ${exceededLimit}, which cut the search short.`) +
            " Raise `run.limits`.",
        ]),
    ...figure(projection, simulated),
    ...resourceTable(projection, context.assumedSettings),
    ...(drift === undefined
      ? []
      : [
          `Behind the cache, the table's utilizations can be much too ${drift.bound === "upper" ? "low" : "high"}, because the hit ratio has not settled.`,
        ]),
    "## Assumptions",
    ...list(assumptions(projection)),
    ...(growth.value === undefined
      ? [blank("How fast does the load grow? Write the report again with a growth rate, such as 10%/month.")]
      : []),
    blank(
      "How much headroom do failures and peaks require, how long does it take to add capacity, and who will do so by when?",
    ),
  ];
}

function parseGrowth(text: string): Result<Growth, string> {
  const [, percent, period = ""] = /^\s*([+-]?\d+(?:\.\d+)?)\s*%\s*\/\s*(\w+)\s*$/.exec(text) ?? [];
  if (!PERIODS.includes(period))
    return err("a growth rate must be a percentage per week, month, quarter or year");
  return Number(percent) > -100
    ? ok({ rate: Number(percent) / 100, period })
    : err("a growth rate must be above -100%");
}

/** Returns bounds that cover those of all seeds, and the run with the lowest load that failed. */
function unionOf(all: readonly LoadBounds[]): LoadBounds {
  const { run } = all.toSorted((a, b) => a.high - b.high || 0)[0]!;
  return { low: Math.min(...all.map(({ low }) => low)), high: Math.max(...all.map(({ high }) => high)), run };
}

/** Returns the lowest estimated limit within a simulated range. A short run can hide a slight overload above it. */
function ceilingOf({ resources, hasClosedLoop }: GrowthPlan, { low, high }: LoadBounds): number {
  if (hasClosedLoop || high === Infinity) return Infinity;
  const limits = resources.flatMap(({ limit, isMeasured }) => (isMeasured ? [] : (limit?.[1] ?? [])));
  return Math.min(...limits.filter((limit) => limit > low));
}

const periodsUntil = (factor: number, { rate }: Growth): number => Math.log(factor) / Math.log1p(rate);

function formatRange(low: string, high: string): string {
  return low === high ? low : `${low} to ${high}`;
}

/** Says when the load reaches a factor between `low` and `high`, as in "in 4.2 to 5.1 months". */
function formatWhen(low: number, high: number, growth: Growth): string {
  if (high <= 1) return "now";
  if (growth.rate <= 0) return low < 1 ? "possibly now" : "never";
  const [from, to] = [low, high].map((factor) => periodsUntil(factor, growth).toFixed(1));
  if (high === Infinity) return low <= 1 ? "at an unknown time" : `in more than ${from!} ${growth.period}s`;
  return `${low <= 1 ? `within ${to!}` : `in ${formatRange(from!, to!)}`} ${growth.period}s`;
}

/** Formats the bounds of a limit, which are multiples of today's load. 0 and Infinity mean that a bound is unknown. */
function formatLoad(low: number, high: number, { rate, hasClosedLoop }: GrowthPlan): string {
  const [scale, unit] = hasClosedLoop ? [1, "× today's clients"] : [rate, "req/s"];
  const [from, to] = [low, high].map((factor) => formatNumber(scale * factor));
  if (high === Infinity) return `an unknown load${low === 0 ? "" : ` of at least ${from!} ${unit}`}`;
  return low === 0 ? `an unknown load of at most ${to!} ${unit}` : `${formatRange(from!, to!)} ${unit}`;
}

/** Such as "in 4.2 to 5.1 months, at 150 to 163 req/s". */
function formatLimit({ plan, growth }: Projection, { low, high }: LoadBounds): string {
  const load = `at ${formatLoad(low, high, plan)}`;
  if (high < 1 && low > 0 && growth !== undefined && growth.rate < 0) {
    const [from, to] = [high, low].map((factor) => periodsUntil(factor, growth).toFixed(1));
    return `already, ${load} (the load falls to that level in ${formatRange(from!, to!)} ${growth.period}s)`;
  }
  if (high <= 1) return `already, ${load}`;
  if (growth === undefined) return load;
  if (growth.rate > 0) return `${formatWhen(low, high, growth)}, ${load}`;
  return `${load}, which ${low < 1 ? "today's load may exceed" : "the load never reaches"}`;
}

function describeSaturation(
  projection: Projection,
  saturation: LoadBounds,
  bottleneck: string | undefined,
  bound: "lower" | "upper" | undefined,
): string {
  const { doc, plan, growth, today } = projection;
  const { low, high, run } = saturation;
  const trend =
    growth === undefined ? "" : ` and growth of ${formatPercent(growth.rate)} per ${growth.period}`;
  const peaks = plan.addsPeaks ? " if all client groups peak at once" : "";
  const opening = `With ${doc.link(`${formatNumber(plan.rate)} req/s`, today)} today${peaks}${trend === "" || peaks === "" ? "" : ","}${trend},`;
  if (high === Infinity) {
    const when =
      growth === undefined || growth.rate <= 0 || low <= 1
        ? ""
        : `, which it reaches ${formatWhen(low, low, growth)}`;
    if (bound === "upper")
      return `${opening} **the limit is unknown**. The ${doc.link("runs", run)} are too short to find it.`;
    return `${opening} **no limit was found** up to a load of ${doc.link(formatLoad(low, low, plan), run)}${when}.`;
  }
  const bounds = { low: bound === "upper" ? 0 : low, high: bound === "lower" ? Infinity : high, run };
  return `${opening} **${escape(bottleneck ?? "the system")} saturates ${doc.link(formatLimit(projection, bounds), run)}**.`;
}

function describeSlo(projection: Projection, searches: readonly LoadLimits[]): string {
  const { doc } = projection;
  const missed = searches.filter(({ slo }) => slo.high < Infinity);
  const groups = new Map(
    (missed.length > 0 ? missed : searches).flatMap((one) => one.groups.map((group) => [group.name, group])),
  );
  const names = escape(
    formatList(Array.from(groups.values(), (one) => `${one.name} (${formatObjective(one)})`)),
  );
  if (missed.length === 0) {
    const holds = groups.size > 1 ? `The SLOs of ${names} hold` : `The SLO of ${names} holds`;
    // If a cache has not settled, the load at saturation is unknown.
    if (
      searches.every(
        ({ slo, saturation, cacheDrift }) =>
          TOLERANCE * slo.low >= saturation.low && slo.low > 0 && !cacheDrift,
      )
    )
      return `${holds} up to that load.`;
    const { low } = unionOf(searches.map((one) => one.slo));
    return low === 0
      ? `The runs ${projection.plan.removed.length > 0 ? "do not" : "are too short to"} decide whether the SLO of ${names} holds.`
      : `${holds} up to at least ${formatLoad(low, low, projection.plan)}.`;
  }
  // If a seed never misses the SLO, its saturation load is the limit. A short run can meet the SLO beyond that load.
  const slo = unionOf(
    searches.map(({ slo: own, saturation }) => ({
      ...own,
      low: Math.min(own.low, saturation.low),
      high: Math.min(own.high, saturation.high),
    })),
  );
  const { run } = unionOf(missed.map((one) => one.slo));
  const opening = groups.size > 1 ? `The SLOs of ${names} are missed` : `The SLO of ${names} is missed`;
  if (searches.every(({ isSloAlwaysMissed }) => isSloAlwaysMissed))
    return `**${opening} ${doc.link("even at a very light load", run)}**, so more capacity may not help.`;
  const caveat =
    slo.low === 0 ? " This is only an upper bound, because no run confirms the SLO at a lower load." : "";
  return `**${opening} ${doc.link(formatLimit(projection, slo), run)}.**${caveat}`;
}

const nameOf = ({ system, resource }: ResourceLimit): string => `${system} (${resource})`;

function compareWithEstimate(
  { doc, plan, today }: Projection,
  { low, high }: LoadBounds,
  bottleneck: string | undefined,
): string[] {
  const first = plan.resources.find(({ limit }) => limit !== undefined);
  if (first === undefined)
    return ["No resource has an estimated limit, so the result comes from simulation alone."];
  const [from, to] = first.limit!;
  const estimate = `${escape(nameOf(first))} at ${doc.link(formatLoad(from, to, plan), today)}`;
  if (from > TOLERANCE * high)
    return [
      `The simulation saturates before the first estimated limit, ${estimate}. The estimates omit ${plan.hasClosedLoop ? "queueing" : "queueing, retries, uneven load and the settings listed under Assumptions"}, so the table is too optimistic.`,
    ];
  if (TOLERANCE * to < low)
    return [
      `The simulation sustains more than the first estimated limit, ${estimate}.${plan.hasClosedLoop ? " Closed-loop clients slow down gradually beyond it, and their total throughput stops growing." : ""}`,
    ];
  if (high === Infinity) return [`The first estimated limit, ${estimate}, was not reached in simulation.`];
  if (from > high || to < low)
    return [
      `The simulated limit is slightly ${from > high ? "below" : "above"} the first estimated limit: ${estimate}.`,
    ];
  if (2 * low < high)
    return [`The simulation gives only a wide range, which contains the first estimated limit: ${estimate}.`];
  const isSame = (bottleneck ?? first.system) === first.system;
  return [`The simulation confirms the ${isSame ? "" : "load of the "}first estimated limit: ${estimate}.`];
}

function resourceTable(
  { doc, plan, growth, today }: Projection,
  assumed: ReportContext["assumedSettings"],
): string[] {
  const rows = plan.resources.slice(0, MAX_ROWS).map((row) => {
    const { utilization, limit, isMeasured, includesWaiting } = row;
    const isAssumed = assumed.some(({ setting }) => setting === `services.${row.system}.${row.resource}`);
    const marks = [
      isAssumed && "assumed limit",
      isMeasured && "measured",
      includesWaiting === true && "blocking",
    ]
      .filter(Boolean)
      .join(", ");
    const name = escape(nameOf(row) + (marks === "" ? "" : `, ${marks}`));
    if (utilization === undefined || limit === undefined)
      return [name, "unknown", "unknown", ...(growth ? ["unknown"] : [])];
    const [least, most] = utilization.map((fraction) => formatPercent(fraction, fraction < 0.1 ? 1 : 0));
    return [
      name,
      doc.link(formatRange(least!, most!), today),
      formatLoad(...limit, plan),
      ...(growth ? [formatWhen(...limit, growth)] : []),
    ];
  });
  const omitted = plan.resources.length - rows.length;
  return [
    ...table(
      ["Resource", "Estimated utilization today", "Estimated limit", ...(growth ? ["Saturates"] : [])],
      rows,
    ),
    ...(omitted > 0 ? [`The table omits ${pluralize(omitted, "resource")} with more headroom.`] : []),
  ];
}

/** Draws the utilization over time or, if the load does not grow, over the load. */
function figure({ doc, plan, growth }: Projection, saturation: LoadBounds): string[] {
  const known = plan.resources.filter(({ limit }) => limit !== undefined).slice(0, MAX_LINES);
  const limits = known.map((one) => ({ label: nameOf(one), factor: one.limit![0] }));
  if (saturation.high < Infinity) limits.push({ label: "Simulated limit", factor: saturation.high });
  if (limits.length === 0) return [];
  const maxFactor = Math.max(2, 1.5 * Math.min(...limits.map(({ factor }) => factor)));
  const overTime = growth !== undefined && growth.rate > 0 ? growth : undefined;
  const end = overTime ? periodsUntil(maxFactor, overTime) : maxFactor;
  const points = Array.from({ length: 61 }, (_, step) => (end * step) / 60);
  const title = `Load relative to each limit, by ${overTime ? "time from today" : "multiple of today's load"}`;
  const series = limits.map(({ label, factor }) => ({
    label,
    values: points.map((at) => (100 * (overTime ? (1 + overTime.rate) ** at : at)) / factor),
  }));
  const chart = { title, unit: "%", timesUs: points, fromUs: 0, untilUs: end, series, top: 100, faults: [] };
  const svg = drawChart({ ...chart, limits: [{ label: "Saturation", value: 100 }] }, [
    overTime ? `${overTime.period}s` : "×",
    1,
  ]);
  return doc.svgFigure(svg, title, `${title}. Above 100%, the demand exceeds the capacity.`);
}

function assumptions({ plan, growth }: Projection): string[] {
  const { autoscalers, resources, omitted } = plan;
  const scaled = autoscalers.filter(({ isEffective }) => isEffective);
  const stuck = autoscalers.filter(({ isEffective }) => !isEffective);
  return [
    `All client groups grow by the same factor${growth ? ", compounded" : ""}. The request mix and the cost of a request stay the same.`,
    "There are no faults, including load spikes under `faults`. A system can fail to recover from a fault well below these limits; `lightcone threshold` finds that load.",
    plan.warmedCaches.length > 0 &&
      `The runs set \`warm: true\` for ${escape(formatList(plan.warmedCaches))}, to plan for a running system. With an empty cache, as after a restart, the limits can be much lower.`,
    plan.hasVaryingLoad &&
      "The scenario's load varies. Today's load is the peak of every client group, sustained and at the same time.",
    `Simulated limits are ranges over ${SEEDS} seeds. The system is saturated if a backlog keeps growing, if a quota is running out, if 5% more of the requests for one operation fail or are degraded, or if 2% of all work is skipped.`,
    plan.hasClosedLoop &&
      "Closed-loop clients grow in number and slow down instead of overloading the system. They count as saturated once each has lost 10% of its throughput.",
    "Each estimated limit follows from the operational laws, and assumes that the earlier limits have been removed. The estimates omit the limits in call policies, except for a bulkhead through which a service receives all of its load. The runs include them, but can end before a long queue for a rare or slow call has filled.",
    scaled.length > 0 &&
      escape(
        `Limits and runs have autoscaled services at their maximum: ${formatList(scaled.map(({ name, maxReplicas }) => `${name} with ${pluralize(maxReplicas, "replica")}`))}. Today's utilization is that of the initial replicas. With fewer replicas, the SLO can be missed earlier.`,
      ),
    stuck.length > 0 &&
      `**Autoscaling does not help ${escape(formatList(stuck.map(({ name }) => name)))}**, which saturates before its metric exceeds the target by 10%, or is not allowed to scale up. Its limit is that of the initial replicas.`,
    resources.some(({ includesWaiting }) => includesWaiting) &&
      "A _blocking_ resource is held while requests wait for another one, so it also fills up when that one saturates.",
    resources.some(({ isMeasured }) => isMeasured) &&
      "A _measured_ utilization comes from a run at today's load. Its limit is a linear extrapolation from that run and a lighter one, although hit ratios and batch sizes can change.",
    omitted.length > 0 && escape(`The estimates, but not the runs, omit ${formatList(omitted)}.`),
  ].filter((line) => line !== false);
}
