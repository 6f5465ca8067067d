/** Simulates a run as the web app does, so that a report shows the same results and figures as its links. */
import { formatDisconnect, formatList, InvalidInputError } from "../base/index.ts";
import {
  EventKind,
  figureOf,
  hasLoad,
  RunData,
  runChartOf,
  standardCharts,
  violatingOperations,
  type Figure,
  type KeyEventKind,
  type RunChart,
  type RunDiagrams,
  type RunInfo,
  type RunReport,
  type RunSoFar,
  type ScenarioSource,
  type SessionApi,
} from "../session/index.ts";

export interface ObservedSource extends ScenarioSource {
  /** Whether the result has `diagrams`. Default: false. */
  readonly hasDiagrams?: boolean;
}

/** What a report needs to know about a run, as plain data. */
export interface ObservedRun extends Pick<RunInfo, "title" | "pair" | "params"> {
  /** The end of the run, or the time at which a limit stopped it. */
  readonly endUs: number;
  readonly report: RunReport;
  /** The starts and ends of all faults, in order. */
  readonly faults: readonly RunEvent[];
  /** The other key events, the connection timeouts and the violations of checks, in no particular order. */
  readonly events: readonly RunEvent[];
  /** The key figure, followed by further charts. */
  readonly charts: readonly RunChart[];
  /** What the simulator and the programs of the run leave out. */
  readonly modelLimits: readonly string[];
  readonly diagrams?: RunDiagrams;
}

export interface RunEvent {
  readonly timeUs: number;
  readonly text: string;
}

/** The kinds of key events that a timeline lists, each with its plural noun. */
const EVENT_KINDS: readonly (readonly [KeyEventKind, string])[] = [
  ["decision", "decisions"],
  ["leader", "leader changes"],
  ["annotation", "events that programs report"],
];
export const MAX_EVENTS_PER_KIND = 10;
/** Wall-clock time between two progress reports, in milliseconds. */
const ADVANCE_MS = 200;

/**
 * Runs a scenario to its end in a session of its own.
 *
 * @param onProgress - Receives the simulated fraction of the run.
 * @throws InvalidInputError if the scenario is invalid.
 */
export async function observeRun(
  session: SessionApi,
  { hasDiagrams, ...source }: ObservedSource,
  onProgress?: (fraction: number) => void,
): Promise<ObservedRun> {
  const opened = await session.open(source);
  if (!opened.ok) throw new InvalidInputError(opened.error);
  const info = opened.value;
  const data = new RunData(info);
  let progress;
  do {
    progress = await session.advance(ADVANCE_MS);
    data.append(progress);
    data.samples?.append(await session.samples(data.samples.length));
    onProgress?.(progress.computedUs / info.untilUs);
  } while (!progress.done && progress.budget === undefined);
  const report = await session.evaluate();
  const { computedUs, done } = progress;
  const run: RunSoFar = { info, data, computedUs, done, checks: report.checks };
  const charts = figuresOf(run, report).map((figure) => runChartOf(run, figure, computedUs));
  // The engine implements `initiallyDown` as a crash, which precedes all faults.
  const spares = info.nodes.flatMap(({ name, isSpare }) => (isSpare ? name : []));
  const faults = Array.from({ length: data.keyEvents.count("fault") }, (_, rank) =>
    data.keyEvents.at("fault", rank)!,
  ).slice(spares.length === 0 ? 0 : 1);
  const initial = spares.length === 0 ? [] : [{ timeUs: 0, text: `Initially down: ${formatList(spares)}` }];
  return {
    title: info.title,
    params: info.params,
    ...(info.pair && { pair: info.pair }),
    ...(hasDiagrams && { diagrams: await session.diagrams() }),
    modelLimits: info.assumptions,
    endUs: computedUs,
    report,
    faults: withLabels(faults, run),
    events: [
      ...initial,
      ...keyEventsOf(data, faults[0]?.event ?? 0),
      ...connectionTimeoutsOf(run),
      ...violationsOf(run, report),
    ],
    charts: charts.filter((chart, index) => index === 0 || isInformative(chart, charts.slice(0, index))),
  };
}

/** Prefixes the start of each fault with its `label`, if it has one. */
function withLabels(faults: readonly (RunEvent & { event: number })[], { info, data }: RunSoFar): RunEvent[] {
  // Identical faults at the same time start in the order of their entries.
  const planned = Map.groupBy(
    info.faults.filter(({ entry, disabled }) => entry !== undefined && !disabled),
    ({ atUs }) => atUs,
  );
  return faults.map(({ event, timeUs, text }) => {
    const recorded = data.faults.texts.get(event)!;
    const due = planned.get(timeUs) ?? [];
    const index = due.findIndex((one) => recorded === one.text || recorded.startsWith(`${one.text} [`));
    const label = index < 0 ? undefined : due.splice(index, 1)[0]!.label;
    return { timeUs, text: label === undefined ? text : `${label}: ${text}` };
  });
}

/** @param firstFault - The event of the first fault. The elections before it are not part of an incident. */
function keyEventsOf({ keyEvents }: RunData, firstFault: number): RunEvent[] {
  return EVENT_KINDS.flatMap(([kind, noun]) => {
    const first = kind === "leader" ? keyEvents.rankFrom(kind, firstFault) : 0;
    return abridge(keyEvents.count(kind) - first, noun, (rank) => keyEvents.at(kind, first + rank)!);
  });
}

/** The network closes these connections, so no program reports them. */
function connectionTimeoutsOf({ info, data: { columns } }: RunSoFar): RunEvent[] {
  if (info.isCounted) return [];
  const records: number[] = [];
  for (let record = 0; record < columns.length; record++)
    if (columns.kind[record] === EventKind.disconnect && info.tags[columns.tag[record]!]!.name === "silent")
      records.push(record);
  return abridge(records.length, "connection timeouts", (rank) => {
    const record = records[rank]!;
    const [node, peer] = [columns.node, columns.peer].map((ids) => info.nodes[ids[record]!]!.name);
    return { timeUs: columns.timeUs[record]!, text: formatDisconnect(node!, peer!, "silent") };
  });
}

/** Returns the first few of `count` events, and the last one. */
function abridge(count: number, noun: string, at: (rank: number) => RunEvent): RunEvent[] {
  const listed = Array.from({ length: Math.min(count, MAX_EVENTS_PER_KIND) }, (_, rank) => at(rank));
  const omitted = count - listed.length;
  if (omitted === 0) return listed;
  const last = at(count - 1);
  return [
    ...listed,
    omitted === 1 ? last : { ...last, text: `${last.text} (the last of ${omitted} more ${noun})` },
  ];
}

function violationsOf(run: RunSoFar, { checks }: RunReport): RunEvent[] {
  const { columns } = run.data;
  return checks.flatMap((check) => {
    if (check.verdict !== "invalid") return [];
    const [operation] = violatingOperations(run, [check]);
    const isTraced = !run.info.isCounted && check.event !== undefined && check.event < columns.length;
    const timeUs = isTraced
      ? columns.timeUs[check.event]
      : (operation?.completeUs ?? check.violationTimesUs?.[0]);
    return timeUs === undefined || timeUs > run.computedUs
      ? []
      : { timeUs, text: `The check "${check.name}" fails` };
  });
}

function figuresOf(run: RunSoFar, { checks, diagnosis }: RunReport): Figure[] {
  const { info, data } = run;
  const declared = figureOf(info);
  // A curve or heat map describes many runs.
  const key: Figure =
    declared.vary === undefined ? declared : { kind: hasLoad(info) ? "time-series" : "history" };
  if (!hasLoad(info)) return [key];
  const [load, ...others] = standardCharts(run, undefined, diagnosis?.path[0]).main;
  const standard = [...(key.kind === "time-series" && key.series === undefined ? [] : [load!]), ...others];
  const [violating] = key.kind === "history" ? [] : violatingOperations(run, checks);
  const figures = [key, ...standard.map((spec): Figure => ({ ...spec, kind: "time-series" }))];
  if (violating === undefined) return figures;
  const witnesses = checks
    .flatMap(({ witness = [] }) => witness.flatMap((entry) => data.operations.ofEntry(entry) ?? []))
    .filter((operation) => operation.key === violating.key)
    .concat(violating);
  return [
    ...figures,
    {
      kind: "history",
      title: "Operations before the violation",
      lanes: Array.from(new Set(witnesses.toReversed().map(({ node }) => info.nodes[node]!.name))),
      key: violating.key,
      from: witnesses.reduce((us, { invokeUs }) => Math.min(us, invokeUs), Infinity),
      to: violating.completeUs + 1,
    },
  ];
}

/** Returns whether a chart has anything to show that is not in an earlier one. */
function isInformative(chart: RunChart, earlier: readonly RunChart[]): boolean {
  if ("lanes" in chart) return chart.lanes.some(({ bars }) => bars.some(({ kind }) => kind === "violation"));
  const known = earlier.flatMap((one) =>
    "lanes" in one ? [] : one.series.map(({ values }) => values.join()),
  );
  return chart.series.some(
    ({ values, isLimit }) =>
      !isLimit && values.some((value = 0) => value > 0) && !known.includes(values.join()),
  );
}
