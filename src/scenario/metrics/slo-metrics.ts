import { countLeading, formatInstant, valuesOf } from "../../base/index.ts";
import { UNNAMED, type Cluster, type Node, type PlannedFault } from "../../runtime/index.ts";
import {
  ResponseCountSeries,
  BURN_ALERTS,
  countInFlight,
  estimateOmission,
  findAlertFirings,
  findEarlierOutage,
  isCensored,
  mergeSeries,
  priorRateOf,
  REQUEST_BIN_US,
  strictestSlo,
  sumBins,
  type ResponseCounts,
  type Coverage,
  type PriorRate,
  type RequestSeries,
} from "../../metrics/index.ts";
import { createControl } from "./recovery/control-run.ts";
import { disturbancesOf, withoutDisturbances, type Disturbance } from "./recovery/disturbances.ts";
import { runExtra, type Stop } from "./recovery/extra-run.ts";
import { isRepair } from "./recovery/fault-periods.ts";
import { loadPlansOf } from "./recovery/load-plan.ts";
import { rightCensored, type Metric, type RunView } from "./metric.ts";
import { countOverdue, countStalled, describeUndecided } from "./overdue.ts";
import { clientGroups } from "./recovery/recovery-evidence.ts";
import { requestLog } from "./request-log.ts";

/** The period of an SLO. */
export const MONTH_US = 30 * 86_400e6;

const SLO_DESCRIPTION =
  "Each client group is evaluated against its own `slo` (default: 99.9%; a request slower than `slo.latency` counts as an error)";

const PRIOR_TRAFFIC_DESCRIPTION =
  "Before the run, all requests are assumed to have succeeded, at the rate that is printed with the value: the group's `priorRate`, or else an estimate from its load (see services.md)";

/** A client group that has sent requests. */
interface Group {
  readonly nodes: readonly Node[];
  readonly slo: number;
  /** The latency threshold of the SLO, or Infinity. */
  readonly latencyUs: number;
  readonly series: readonly RequestSeries[];
  /** The number of successful requests that exceeded the SLO's latency threshold. */
  readonly slow: number;
  /** The same requests, counted by the time bin in which they ended. */
  readonly slowByBin: ReadonlyMap<number, number>;
}

export const sloMetrics: readonly Metric[] = [
  {
    ...clientMetricFields("error-budget", ""),
    description: `The fraction of a month's error budget that the run has used up. ${PRIOR_TRAFFIC_DESCRIPTION}. ${SLO_DESCRIPTION}. The result is the highest value of any group. A request that has been in flight for longer than \`slo.latency\` also counts as an error. None if requests are overdue or piling up at the end of the run, and their failure could more than double the result.`,
    coverage(view) {
      const groups = groupsOf(view.cluster);
      const { requests } = countRequests(groups);
      const covered = groups.reduce((sum, group) => sum + countDecided(group, view).covered, 0);
      return { requests, covered, inFlight: requests - covered };
    },
    note: (view) => describePriorRates(view),
    whyUnknown: (view) => whyBudgetIsUnknown(view),
    compute(view) {
      if (whyBudgetIsUnknown(view) !== undefined) return null;
      const budgets = groupsOf(view.cluster).flatMap((group) => {
        const { covered, failed } = countDecided(group, view);
        return covered === 0 ? [] : [errorBudgetAt(1 - failed / covered, group, view, covered)];
      });
      return budgets.length === 0 ? null : Math.max(...budgets);
    },
  },
  ...BURN_ALERTS.map(({ name, burnRate }): Metric => ({
    ...clientMetricFields(`time-to-detect ${name}`, "ms"),
    description: `Time from the start of the fault or load change that triggers the alert on a burn rate of ${burnRate} over ${name} until it fires. With several faults, control runs find the trigger: the first fault for which the alert still fires, at most twice as late, without the later faults. Earlier faults may have used up part of the threshold. If an earlier fault is then still in effect and has begun an outage, the time counts from that one. If an outage begins before the first fault and lasts until then, the time counts from the start of that outage. ${SLO_DESCRIPTION}. The result is the earliest alert of any group. ${PRIOR_TRAFFIC_DESCRIPTION}. The alert is evaluated every 100 ms in which a request completes. None if it does not fire; otherwise unknown if it is already firing at the first fault, or if it fires at most twice as late in a control run without faults.`,
    compute(view) {
      const found = detectionOf(name, view);
      return found === undefined || "advice" in found || found.delayUs < 0 ? null : found.delayUs / 1000;
    },
    note(view) {
      const found = detectionOf(name, view);
      if (found === undefined || "advice" in found) return describePriorRates(view);
      const rates = describePriorRates(view, found.atUs);
      if (found.delayUs === -Infinity || found.triggerUs === faultsOf(view)[0]!.fromUs) return rates;
      if (found.triggerUs < faultsOf(view)[0]!.fromUs)
        return `counted from ${formatInstant(found.triggerUs)}, when requests began to fail before the first fault; ${rates}`;
      return `counted from the fault at ${formatInstant(found.triggerUs)}, not from an earlier fault or load change; ${rates}`;
    },
    ...rightCensored((view) => {
      // If the alert has not fired yet, report a lower bound on the time from the fault to the alert. Any of the faults
      // could still trigger the alert, so count from the start of the last fault, which gives the shortest time.
      const last = faultsOf(view).at(-1);
      const sampledUs = valuesOf(view.cluster.samples.taken).at(-1)?.timeUs;
      const isAwaited = groupsOf(view.cluster).length > 0 && detectionOf(name, view) === undefined;
      return isAwaited && last !== undefined && sampledUs !== undefined ? sampledUs - last.fromUs : undefined;
    }),
    whyUnknown(view) {
      const found = detectionOf(name, view);
      // If the alert has not fired, requests that are still in flight could fail and fire it, so the result may be
      // unknown. If it has fired, those requests no longer matter.
      // An alert sees a request only when it completes, so a request that exceeds `slo.latency` is still undecided.
      if (found === undefined)
        return whyBudgetIsUnknown(
          view,
          groupsOf(view.cluster).map((group) => ({ ...group, latencyUs: Infinity })),
        );
      if ("advice" in found) return `${found.reason}. ${found.advice}`;
      if (found.delayUs === -Infinity) return "the alert fires without a fault or load change";
      return found.delayUs < 0 ? "the alert was already firing before the first fault" : undefined;
    },
    whyNone(view) {
      if (view.cluster.samples.nextUs === Infinity) return undefined;
      return faultsOf(view).length === 0
        ? "no fault took effect"
        : `the alert on a burn rate of ${burnRate} over ${name} did not fire between the first fault and the end of the run`;
    },
  })),
];

/** The requests of one client group by their outcome under its SLO. */
interface Attainment {
  readonly good: number;
  readonly bad: number;
  /** The requests in flight that are overdue or piling up, but not yet bad. */
  readonly undecided: number;
  readonly verdict: "met" | "missed" | "undecided";
}

/** The SLO of one client group and its attainment in one run, as plain data. */
export interface GroupSlo extends Attainment {
  readonly name: string;
  readonly target: number;
  readonly latencyUs: number | undefined;
  /** False if the default applies. */
  readonly isConfigured: boolean;
  /** The rate that the group is assumed to have had before the run, per second. */
  readonly priorRate: number;
  /** An estimate of the requests that closed-loop clients did not send while they waited for bad ones. */
  readonly omitted: number;
  /** The fraction of a month's error budget that the bad requests have used. */
  readonly budgetUsed: number;
  /** The cumulative numbers of good and bad requests that had completed at each of the requested times. */
  readonly completed: readonly { readonly good: number; readonly bad: number }[];
}

/** Measures each client group that has sent requests in a finished run, which must have taken samples. */
export function measureSlos(cluster: Cluster, timesUs: readonly number[]): GroupSlo[] {
  const view = { cluster, fromUs: 0, untilUs: cluster.spec.untilUs, notes: [], operations: [] };
  const evidence = new Map(clientGroups(cluster, Infinity).map((one) => [one.name, one]));
  return groupsOf(cluster).map((group) => {
    const counts = completionsOf(cluster, group);
    const own = evidence.get(group.nodes[0]!.spec.group ?? "");
    const omission = own && estimateOmission(own, 0, view.untilUs, group.latencyUs);
    const { covered, failed } = countDecided(group, view);
    return {
      ...attainmentOf(group, view),
      name: group.nodes[0]!.spec.group ?? UNNAMED.client,
      target: group.slo,
      latencyUs: group.latencyUs === Infinity ? undefined : group.latencyUs,
      isConfigured: group.nodes.some(hasSlo),
      priorRate: priorRateAt(cluster, group, Infinity) * 1e6,
      omitted: omission === undefined ? 0 : omission.whileFailing + omission.whileStalled,
      budgetUsed: failed + group.slow === 0 ? 0 : errorBudgetAt(1 - failed / covered, group, view, covered),
      completed: timesUs.map((timeUs) => {
        const row = countLeading(counts.timesUs.length, (at) => counts.timesUs[at]! <= timeUs) - 1;
        return { good: counts.good[row] ?? 0, bad: counts.bad[row] ?? 0 };
      }),
    };
  });
}

export function hasSlo({ spec }: Node): boolean {
  const { slo, sloLatencyUs } = (spec.options ?? {}) as { slo?: number; sloLatencyUs?: number };
  return (slo ?? sloLatencyUs) !== undefined;
}

/** Evaluates a group's SLO over the whole run. */
export function attainmentOf(group: Group, view: RunView): Attainment {
  const { covered, failed } = countDecided(group, view);
  const good = covered - failed - group.slow;
  const undecided = countUndecided(group, view);
  // Allow for floating-point error, so that 99 of 100 requests meet 99%.
  const meets = (count: number): boolean => count >= group.slo * (covered + undecided) - 1e-9;
  const verdict = !meets(good + undecided) ? "missed" : covered > 0 && meets(good) ? "met" : "undecided";
  return { good, bad: covered - good, undecided, verdict };
}

interface Detection {
  /**
   * The time from the start of the fault that caused the alert until the alert fires. Negative if no fault caused it:
   *
   * - -Infinity if the alert also fires in a run without faults.
   * - Any other negative number if the alert was already firing when the first fault started.
   */
  readonly delayUs: number;
  /** The time at which the alert fires. */
  readonly atUs: number;
  /** The start time of the fault, or of the outage before the first fault, that caused the alert to fire. */
  readonly triggerUs: number;
}

/**
 * Caches, by run and alert name, when each alert fired and which fault caused it. Finding that fault takes several
 * reruns, and the result is needed for the metric's value, its bounds and each condition on it.
 */
const detections = new WeakMap<RunView, Map<string, Detection | Stop | undefined>>();

/**
 * Returns when a burn-rate alert fires and which fault causes it, or undefined if the alert does not fire. The fault is
 * found by rerunning the scenario with fewer faults. If a rerun does not finish, returns the reason (a `Stop`).
 */
function detectionOf(alertName: string, view: RunView): Detection | Stop | undefined {
  const known = detections.get(view) ?? new Map<string, Detection | Stop | undefined>();
  detections.set(view, known);
  if (!known.has(alertName)) known.set(alertName, findDetection(alertName, view));
  return known.get(alertName);
}

/** Returns the start of the first firing of an alert that lasts beyond `afterUs`, or Infinity if there is none. */
export function firstAlertUs(run: Cluster, alertName: string, afterUs: number): number {
  return groupsOf(run)
    .flatMap((group) => findAlertFirings(completionsOf(run, group), group.slo, priorRateIn(run, group)))
    .filter(({ alert, toUs }) => alert.name === alertName && toUs > afterUs)
    .reduce((minUs, { fromUs }) => Math.min(minUs, fromUs), Infinity);
}

function findDetection(alertName: string, view: RunView): Detection | Stop | undefined {
  const { cluster, extraRuns } = view;
  const faults = faultsOf(view);
  const firstUs = faults[0]?.fromUs ?? 0;
  const outage = findEarlierOutage(clientGroups(cluster, Infinity), firstUs, Infinity);
  if (outage?.isOngoing === true) {
    const alertUs = firstAlertUs(cluster, alertName, outage.fromUs);
    if (alertUs >= outage.fromUs && alertUs < Infinity)
      return { delayUs: alertUs - outage.fromUs, atUs: alertUs, triggerUs: outage.fromUs };
  }
  const firingUs = (run: Cluster): number => firstAlertUs(run, alertName, firstUs);
  const atUs = firingUs(cluster);
  if (atUs === Infinity) return undefined;
  const uncaused = { delayUs: -Infinity, atUs, triggerUs: Infinity };
  if (faults.length === 0) return uncaused;
  const startsUs = Array.from(new Set(faults.map(({ fromUs }) => fromUs))).filter((us) => us < atUs);
  // Use binary search to find the shortest prefix of the faults that makes the burn-rate alert fire in a rerun. Index i
  // stands for keeping the faults that start by `startsUs[i]`, and -1 for keeping none. The full list is known to fire
  // the alert, because the original run did.
  let [low, high] = [-1, startsUs.length - 1];
  while (low < high) {
    const middle = (low + high) >> 1;
    const startUs = startsUs[Math.max(0, middle)]!;
    // Give the rerun twice the original time to fire the alert. For example, if a fault starts at 10s and the alert
    // fired at 14s, run until 18s. That fault alone might fire the alert at 15s. A rerun that stopped at 14s would miss
    // this, and blame a later fault that only sped up the alert.
    const untilUs = startUs + 2 * (atUs - startUs);
    // Test whether the faults up to `startUs` are enough to fire the alert, by rerunning without any later fault. The
    // rerun takes a different course and may last longer. So remove even the later faults that had no effect in the
    // original run, and those scheduled after its end.
    const later = disturbancesOf(cluster, view.untilUs).filter(
      ({ fromUs }) => middle < 0 || fromUs > startUs,
    );
    const spec = withoutDisturbances(cluster, later);
    const isKept = (one: PlannedFault): boolean => one.atUs <= view.untilUs || isRepair(one.fault, cluster);
    const control = createControl(cluster, {
      ...spec,
      faults: spec.faults.filter(isKept),
      drawnFaults: spec.drawnFaults?.filter(isKept) ?? [],
      untilUs,
    });
    const stop = runExtra("control run", control, extraRuns, untilUs);
    if (stop !== undefined) return stop;
    if (firingUs(control) < Infinity) high = middle;
    else low = middle + 1;
  }
  if (low < 0 && startsUs.length > 0) return uncaused;
  // The fault that makes the alert fire can join an outage that an earlier one began.
  const decisiveUs = startsUs[low] ?? firstUs;
  const running = findEarlierOutage(clientGroups(cluster, Infinity), decisiveUs, Infinity);
  const began = ({ fromUs, toUs, isLasting }: Disturbance): boolean =>
    running?.isOngoing === true &&
    fromUs <= Math.min(decisiveUs, running.fromUs + REQUEST_BIN_US) &&
    (isLasting || toUs >= decisiveUs);
  const triggerUs = faults.findLast(began)?.fromUs ?? decisiveUs;
  return { delayUs: atUs - triggerUs, atUs, triggerUs };
}

/** Returns the faults and load changes that had an effect, ordered by start time. */
function faultsOf({ cluster, untilUs }: RunView): Disturbance[] {
  return disturbancesOf(cluster, untilUs).filter(({ hadEffect }) => hadEffect);
}

/** Returns the client groups that have sent requests. */
export function groupsOf(cluster: Cluster): Group[] {
  return clientGroups(cluster, Infinity)
    .map(({ name, operations }) => {
      const nodes = cluster.nodes.filter(({ isReplica, spec }) => !isReplica && (spec.group ?? "") === name);
      const objectives = nodes.map(({ spec }) => (spec.options as { slo?: number } | undefined)?.slo);
      const series = Array.from(operations.values());
      const { sloLatencyUs: latencyUs = Infinity } = (nodes[0]?.spec.options ?? {}) as {
        sloLatencyUs?: number;
      };
      return { nodes, slo: strictestSlo(objectives), latencyUs, series, ...countSlow(cluster, name) };
    })
    .filter((group) => countRequests([group]).requests > 0);
}

function countSlow(cluster: Cluster, group: string): Pick<Group, "slow" | "slowByBin"> {
  const slowByBin = new Map<number, number>();
  let slow = 0;
  for (const series of requestLog(cluster).get(group)?.values() ?? [])
    for (const [binUs, count] of series.slow ?? []) {
      slowByBin.set(binUs, (slowByBin.get(binUs) ?? 0) + count);
      slow += count;
    }
  return { slow, slowByBin };
}

function countRequests(groups: readonly Group[]): Coverage & { failed: number } {
  const totals = groups.flatMap(({ series }) => series.map(({ byStart }) => sumBins(byStart, 0, Infinity)));
  const requests = totals.reduce((sum, one) => sum + one.requests, 0);
  const failed = totals.reduce((sum, one) => sum + one.failed, 0);
  const covered = totals.reduce((sum, one) => sum + one.succeeded, failed);
  return { requests, covered, inFlight: requests - covered, failed };
}

/**
 * Like `countRequests`, but a request that has been in flight for longer than the SLO's latency threshold counts as
 * failed, because it can no longer meet the SLO. Its age is known to within `REQUEST_BIN_US`, and the lower bound is used.
 */
function countDecided(group: Group, { untilUs }: RunView): Coverage & { failed: number } {
  const { requests, covered, inFlight, failed } = countRequests([group]);
  const beforeUs = untilUs - group.latencyUs - REQUEST_BIN_US + 1;
  const late = group.series.reduce((sum, { byStart }) => sum + countInFlight(byStart, 0, beforeUs), 0);
  return { requests, covered: covered + late, inFlight: inFlight - late, failed: failed + late };
}

/** Counts the requests in flight that `countDecided` leaves out, and that are overdue or piling up. */
function countUndecided(group: Group, view: RunView): number {
  const decided = countDecided(group, view);
  const clients = new Set(group.nodes.map(({ id }) => id));
  // In a small run, the usual requests in flight are a large fraction without piling up.
  if (isCensored(decided) && (decided.covered === 0 || countStalled({ ...view, clients }) > 0))
    return decided.inFlight;
  const late = countRequests([group]).inFlight - decided.inFlight;
  return Math.max(0, countOverdue({ ...view, clients }) - late);
}

/**
 * Explains why the error budget consumption is unknown, or returns undefined if it is known. It is unknown if too many
 * requests are still waiting for a response at the end. Those requests count as neither good nor bad
 * until they complete, time out or exceed the SLO's latency threshold.
 */
function whyBudgetIsUnknown(view: RunView, all = groupsOf(view.cluster)): string | undefined {
  const groups = all.map((group) => ({ ...group, ...countDecided(group, view) }));
  const burnRate = Math.max(
    ...groups.map(({ failed, slow, covered, slo }) =>
      covered === 0 ? 0 : (failed + slow) / covered / (1 - slo),
    ),
  );
  return groups
    .map((group) => {
      // The `error-budget` metric reports only the worst client group. So a group's in-flight requests matter only if
      // there are enough of them to change that result by failing. As a yardstick, use the number of failures that this
      // group would have at the worst group's burn rate.
      return describeUndecided(
        countUndecided(group, view),
        group.inFlight,
        Math.round(burnRate * (1 - group.slo) * group.covered),
      );
    })
    .find((why) => why !== undefined);
}

function clientMetricFields<U extends Metric["unit"]>(name: string, unit: U) {
  return { name, unit, hasWindow: false, isSampled: true } as const;
}

/**
 * Describes the request rate that each client group is assumed to have had before the run. SLO windows, such as a
 * month, reach back before the start of the run, so every SLO metric depends on these rates.
 */
function describePriorRates({ cluster }: RunView, atUs = Infinity): string {
  const rates = groupsOf(cluster).map((group) => {
    const rate = `${Number((priorRateAt(cluster, group, atUs) * 1e6).toPrecision(3))}/s`;
    const name = group.nodes[0]!.spec.group;
    return name === undefined ? rate : `${rate} from "${name}"`;
  });
  const hasClosedLoop = clientGroups(cluster, Infinity).some(
    ({ closedLoopClients }) => closedLoopClients > 0,
  );
  const caveat = hasClosedLoop
    ? "; closed-loop clients send fewer requests while they wait, so independent users would see more errors"
    : "";
  return rates.length === 0 ? "" : `assumes ${rates.join(", ")} before the run${caveat}`;
}

/**
 * Returns the fraction of a client group's monthly error budget that is used up by `requests` requests at the given
 * availability. Successful requests that missed the latency threshold also use up budget. The month ends when the run
 * ends. All requests in the month before the run began are assumed to have succeeded.
 */
export function errorBudgetAt(
  availability: number,
  group: Group,
  { cluster, untilUs }: RunView,
  requests = countRequests([group]).requests,
): number {
  const earlier = priorRateAt(cluster, group, Infinity) * (MONTH_US - untilUs);
  const perMonth = untilUs < MONTH_US ? earlier + requests : (requests * MONTH_US) / untilUs;
  return ((1 - availability) * requests + group.slow) / (perMonth * (1 - group.slo));
}

/**
 * Returns the request rate, per microsecond, that a client group is assumed to have had before the run. The rate is
 * needed because SLO windows reach back before time 0.
 *
 * The scenario can set it with `priorRate`. Otherwise, it is estimated from the group's load, ignoring requests that
 * complete after `atUs`.
 */
function priorRateAt(cluster: Cluster, group: Group, atUs: number): number {
  const completions = completionsOf(cluster, group);
  const rows = countLeading(completions.timesUs.length, (row) => completions.timesUs[row]! <= atUs);
  return priorRateIn(cluster, group)(completions, rows - 1);
}

function priorRateIn(cluster: Cluster, { nodes }: Group): PriorRate {
  const plans = loadPlansOf(cluster);
  return priorRateOf(
    nodes.map(({ id }) => plans[id]!),
    plans,
  );
}

/** Returns the good and bad completions of a client group over time. Empty if the run took no samples. */
function completionsOf(cluster: Cluster, { nodes, slowByBin }: Group): ResponseCounts {
  const ids = new Set(nodes.map(({ id }) => id));
  const { columns, taken } = cluster.samples;
  const columnsNamed = (names: readonly string[]): readonly number[] =>
    columns.flatMap(({ node, name }, column) => (ids.has(node) && names.includes(name) ? [column] : []));
  const [good, bad, slow] = [
    columnsNamed(["ok"]),
    columnsNamed(["failed", "unknown"]),
    columnsNamed(["slow"]),
  ];
  const operations = requestLog(cluster).get(nodes[0]!.spec.group ?? "");
  const { byEnd } = mergeSeries(Array.from(operations?.values() ?? []));
  const completions = new ResponseCountSeries();
  let row = 0;
  const addBefore = (timeUs: number): void => {
    for (; byEnd.timesUs[row]! < timeUs; row++) {
      const late = slowByBin.get(byEnd.timesUs[row]!) ?? 0;
      completions.addCompletions(
        byEnd.timesUs[row]!,
        byEnd.succeeded[row]! - late,
        byEnd.failed[row]! + late,
      );
    }
  };
  const samples = valuesOf(taken);
  const [oks, errors, slows] = [good, bad, slow].map((wanted) => cluster.samples.sumOf(wanted, samples));
  samples.forEach(({ timeUs }, at) => {
    addBefore(timeUs);
    completions.addSample(timeUs, oks![at]! - slows![at]!, errors![at]! + slows![at]!);
  });
  if (taken.length > 0) addBefore(Infinity);
  completions.flush(cluster.spec.untilUs);
  return completions;
}
