import { valuesOf } from "../../base/index.ts";
import {
  BURN_ALERTS,
  firingsOf,
  isCensored,
  strictestObjective,
  sumBins,
  type Answers,
  type Coverage,
  type Firing,
} from "../../metrics/index.ts";
import { rightCensored, type Metric, type RunView } from "./metric.ts";
import { countOverdue, describeUndecided } from "./overdue.ts";
import { clientGroups } from "./recovery-evidence.ts";

const MONTH_US = 30 * 86_400e6;

const SAYS = "It uses the strictest `objective` of the clients (default: 99.9%)";

export const objectiveMetrics: readonly Metric[] = [
  {
    ...ofClients("error-budget", ""),
    says: `The share of a month's error budget that the run has used up, at its mean rate of requests. ${SAYS}. None if requests that are overdue or piling up at the end could more than double it.`,
    coverage(view) {
      const { requests, covered, inFlight } = countRequests(view);
      return { requests, covered, inFlight };
    },
    whyUnknown: whyBudgetIsUnknown,
    compute(view) {
      const { covered, failed } = countRequests(view);
      if (covered === 0 || whyBudgetIsUnknown(view) !== undefined) return null;
      return errorBudgetAt(1 - failed / covered, view);
    },
  },
  ...BURN_ALERTS.map(({ name, burnRate }): Metric => ({
    ...ofClients(`time-to-detect ${name}`, "ms"),
    says: `Time from the first fault until the alert on a burn rate of ${burnRate} over ${name} fires. ${SAYS}. Before the run there were as many requests a second, all answered. The alert is evaluated every 100 ms, and less often after ten minutes. None if it does not fire, or is already firing at the fault.`,
    compute: (view) => timeToDetectMs(name, view),
    bounds: rightCensored((view) => {
      const [faultUs, lastUs] = [firstFaultUs(view), answersOf(view).timesUs.at(-1)];
      return faultUs === undefined || lastUs === undefined ? undefined : lastUs - faultUs;
    }),
    whyUnknown(view) {
      const firing = firingAfterFault(name, view);
      // Requests that fail later cannot make an alert fire earlier, but they can make one fire.
      if (firing === undefined) return whyBudgetIsUnknown(view);
      return firing.fromUs < firstFaultUs(view)!
        ? "the alert was already firing before the first fault"
        : undefined;
    },
  })),
];

function timeToDetectMs(alertName: string, view: RunView): number | null {
  const firing = firingAfterFault(alertName, view);
  if (firing === undefined) return null;
  const delayUs = firing.fromUs - firstFaultUs(view)!;
  return delayUs < 0 ? null : delayUs / 1000;
}

/** Returns the first firing of an alert that has not ended before the first fault. */
function firingAfterFault(alertName: string, view: RunView): Firing | undefined {
  const faultUs = firstFaultUs(view);
  if (faultUs === undefined) return undefined;
  const firings = firingsOf(answersOf(view), objectiveOf(view));
  return firings.find(({ alert, toUs }) => alert.name === alertName && toUs > faultUs);
}

function firstFaultUs({ notes }: RunView): number | undefined {
  return notes.find(({ kind }) => kind === "fault")?.timeUs;
}

function countRequests({ cluster }: RunView): Coverage & { failed: number } {
  const totals = clientGroups(cluster, Infinity).flatMap(({ operations }) =>
    Array.from(operations.values(), ({ byStart }) => sumBins(byStart, 0, Infinity)),
  );
  const requests = totals.reduce((sum, one) => sum + one.requests, 0);
  const failed = totals.reduce((sum, one) => sum + one.failed, 0);
  const covered = totals.reduce((sum, one) => sum + one.succeeded, failed);
  return { requests, covered, inFlight: requests - covered, failed };
}

/** The objective has no latency, so only a timeout turns a request without a response into a failure. */
function whyBudgetIsUnknown(view: RunView): string | undefined {
  const counts = countRequests(view);
  return describeUndecided(isCensored(counts) ? counts.inFlight : countOverdue(view), counts.failed);
}

function ofClients<U extends Metric["unit"]>(name: string, unit: U) {
  return { name, unit, hasWindow: false, isSampled: true } as const;
}

/** Returns the fraction of a month's error budget that a run with this availability uses up. */
export function errorBudgetAt(availability: number, view: RunView): number {
  return ((1 - availability) * view.untilUs) / (MONTH_US * (1 - objectiveOf(view)));
}

/** Answers of all clients together, at the times of the samples. */
function answersOf({ cluster }: RunView): Answers {
  const { columns, taken } = cluster.samples;
  const isOf = (names: readonly string[]): readonly number[] =>
    columns.flatMap(({ node, name }, column) =>
      !cluster.nodes[node]!.isReplica && names.includes(name) ? [column] : [],
    );
  const [good, bad] = [isOf(["ok"]), isOf(["failed", "unknown"])];
  const samples = valuesOf(taken);
  const sums = (wanted: readonly number[]): number[] =>
    samples.map(({ values }) => wanted.reduce((sum, column) => sum + values[column]!, 0));
  return { timesUs: samples.map(({ timeUs }) => timeUs), good: sums(good), bad: sums(bad) };
}

function objectiveOf({ cluster }: RunView): number {
  const optionsOf = cluster.nodes
    .filter(({ isReplica }) => !isReplica)
    .map(({ spec }) => (spec.options ?? {}) as { objective?: number });
  return strictestObjective(optionsOf.map(({ objective }) => objective));
}
