import { valuesOf } from "../../base/index.ts";
import type { Cluster, Node } from "../../cluster/index.ts";
import {
  BURN_ALERTS,
  firingsOf,
  isCensored,
  REQUEST_BIN_US,
  strictestObjective,
  sumBins,
  type Answers,
  type Coverage,
  type RequestSeries,
} from "../../metrics/index.ts";
import { disturbancesOf, type Disturbance } from "./disturbances.ts";
import { rightCensored, type Metric, type RunView } from "./metric.ts";
import { countOverdue, describeUndecided } from "./overdue.ts";
import { clientGroups } from "./recovery-evidence.ts";

const MONTH_US = 30 * 86_400e6;

/** A fault that is still in force counts as harmless if a later one is this many times closer to the first failed request. */
const CLOSER = 4;

const SAYS = "Each client group is judged against its own `objective` (default: 99.9%)";

/** A client group that has sent requests. */
interface Group {
  readonly nodes: readonly Node[];
  readonly objective: number;
  readonly series: readonly RequestSeries[];
}

export const objectiveMetrics: readonly Metric[] = [
  {
    ...ofClients("error-budget", ""),
    says: `The share of a month's error budget that the run has used up, at its mean rate of requests. ${SAYS}, and the worst group counts. None if requests that are overdue or piling up at the end could more than double it.`,
    coverage(view) {
      const { requests, covered, inFlight } = countRequests(groupsOf(view.cluster));
      return { requests, covered, inFlight };
    },
    whyUnknown: whyBudgetIsUnknown,
    compute(view) {
      if (whyBudgetIsUnknown(view) !== undefined) return null;
      const budgets = groupsOf(view.cluster).flatMap((group) => {
        const { covered, failed } = countRequests([group]);
        return covered === 0 ? [] : [errorBudgetAt(1 - failed / covered, group.objective, view)];
      });
      return budgets.length === 0 ? null : Math.max(...budgets);
    },
  },
  ...BURN_ALERTS.map(({ name, burnRate }): Metric => ({
    ...ofClients(`time-to-detect ${name}`, "ms"),
    says: `Time from the first fault with an effect until the alert on a burn rate of ${burnRate} over ${name} fires. A fault without failed requests is skipped if they clearly begin with a later one. ${SAYS}, and the first alert counts. Before the run there were as many requests a second, all answered. The alert is evaluated every 100 ms, and less often after ten minutes. None if it does not fire, or is already firing at the fault.`,
    compute(view) {
      const delayUs = detectionDelayUs(name, view);
      return delayUs === undefined || delayUs < 0 ? null : delayUs / 1000;
    },
    bounds: rightCensored((view) => {
      const faults = faultsOf(view);
      const observedUs = groupsOf(view.cluster).flatMap((group) => {
        const answers = answersOf(view, group);
        const lastUs = answers.timesUs.at(-1);
        return faults.length === 0 || lastUs === undefined ? [] : [lastUs - causeUs(faults, group, answers)];
      });
      return observedUs.length === 0 ? undefined : Math.min(...observedUs);
    }),
    whyUnknown(view) {
      const delayUs = detectionDelayUs(name, view);
      // Requests that fail later cannot make an alert fire earlier, but they can make one fire.
      if (delayUs === undefined) return whyBudgetIsUnknown(view);
      return delayUs < 0 ? "the alert was already firing before the first fault" : undefined;
    },
  })),
];

/** Returns the time from its cause to the first firing that has not ended before the first fault; negative if it began earlier. */
function detectionDelayUs(alertName: string, view: RunView): number | undefined {
  const faults = faultsOf(view);
  if (faults.length === 0) return undefined;
  const detections = groupsOf(view.cluster).flatMap((group) => {
    const answers = answersOf(view, group);
    const firing = firingsOf(answers, group.objective).find(
      ({ alert, toUs }) => alert.name === alertName && toUs > faults[0]!.fromUs,
    );
    return firing === undefined
      ? []
      : [{ atUs: firing.fromUs, delayUs: firing.fromUs - causeUs(faults, group, answers) }];
  });
  return detections.sort((a, b) => a.atUs - b.atUs || b.delayUs - a.delayUs)[0]?.delayUs;
}

/** Returns the disturbances with an effect, without the ramps of `rate` curves before the first fault. */
function faultsOf({ cluster, untilUs }: RunView): Disturbance[] {
  const all = disturbancesOf(cluster, untilUs).filter(({ hadEffect }) => hadEffect);
  const first = all.findIndex(({ id }) => id !== undefined);
  return first < 0 ? [] : all.slice(first);
}

/** Returns the start of the earliest fault that may have caused a group's failures; of the last fault if there are no failures. */
function causeUs(faults: readonly Disturbance[], { series }: Group, { timesUs, bad }: Answers): number {
  const firstUs = faults[0]!.fromUs;
  const badBefore = bad[timesUs.findLastIndex((us) => us < firstUs)] ?? 0;
  const failedUs = timesUs.find((_, row) => bad[row]! > badBefore);
  if (failedUs === undefined) return faults.at(-1)!.fromUs;
  // A request can fail a whole timeout after the fault, so its start says more about the cause than its end.
  const startedUs = Math.min(
    failedUs,
    ...series.map(
      ({ byStart }) =>
        byStart.timesUs.find((us, row) => us + REQUEST_BIN_US > firstUs && byStart.failed[row]! > 0) ??
        Infinity,
    ),
  );
  const distanceUs = ({ fromUs }: Disturbance): number => Math.abs(startedUs - fromUs);
  const nearest = faults.reduce((a, b) => (b.fromUs <= failedUs && distanceUs(b) < distanceUs(a) ? b : a));
  const isHarmless = (fault: Disturbance): boolean =>
    (!fault.isLasting && fault.toUs < startedUs) || CLOSER * distanceUs(nearest) < distanceUs(fault);
  return faults.find((fault) => fault === nearest || !isHarmless(fault))!.fromUs;
}

/** Returns the client groups that have sent requests. */
export function groupsOf(cluster: Cluster): Group[] {
  return clientGroups(cluster, Infinity)
    .map(({ name, operations }) => {
      const nodes = cluster.nodes.filter(({ isReplica, spec }) => !isReplica && (spec.group ?? "") === name);
      const objectives = nodes.map(
        ({ spec }) => (spec.options as { objective?: number } | undefined)?.objective,
      );
      return { nodes, objective: strictestObjective(objectives), series: Array.from(operations.values()) };
    })
    .filter((group) => countRequests([group]).requests > 0);
}

function countRequests(groups: readonly Group[]): Coverage & { failed: number } {
  const totals = groups.flatMap(({ series }) => series.map(({ byStart }) => sumBins(byStart, 0, Infinity)));
  const requests = totals.reduce((sum, one) => sum + one.requests, 0);
  const failed = totals.reduce((sum, one) => sum + one.failed, 0);
  const covered = totals.reduce((sum, one) => sum + one.succeeded, failed);
  return { requests, covered, inFlight: requests - covered, failed };
}

/** The objective has no latency, so only a timeout turns a request without a response into a failure. */
function whyBudgetIsUnknown(view: RunView): string | undefined {
  const groups = groupsOf(view.cluster).map((group) => ({ ...group, ...countRequests([group]) }));
  const burnRate = Math.max(
    ...groups.map(({ failed, covered, objective }) =>
      failed === 0 ? 0 : failed / covered / (1 - objective),
    ),
  );
  return groups
    .map((group) => {
      const clients = new Set(group.nodes.map(({ id }) => id));
      const undecided = isCensored(group) ? group.inFlight : countOverdue({ ...view, clients });
      // With this many failures, the group would be as bad as the worst one.
      return describeUndecided(undecided, Math.round(burnRate * (1 - group.objective) * group.covered));
    })
    .find((why) => why !== undefined);
}

function ofClients<U extends Metric["unit"]>(name: string, unit: U) {
  return { name, unit, hasWindow: false, isSampled: true } as const;
}

/** Returns the fraction of a month's error budget that a run with this availability uses up. */
export function errorBudgetAt(availability: number, objective: number, view: RunView): number {
  return ((1 - availability) * view.untilUs) / (MONTH_US * (1 - objective));
}

/** Answers of a client group, at the times of the samples. */
function answersOf({ cluster }: RunView, { nodes }: Group): Answers {
  const ids = new Set(nodes.map(({ id }) => id));
  const { columns, taken } = cluster.samples;
  const isOf = (names: readonly string[]): readonly number[] =>
    columns.flatMap(({ node, name }, column) => (ids.has(node) && names.includes(name) ? [column] : []));
  const [good, bad] = [isOf(["ok"]), isOf(["failed", "unknown"])];
  const samples = valuesOf(taken);
  const sums = (wanted: readonly number[]): number[] =>
    samples.map(({ values }) => wanted.reduce((sum, column) => sum + values[column]!, 0));
  return { timesUs: samples.map(({ timeUs }) => timeUs), good: sums(good), bad: sums(bad) };
}
