/** Continues a copy of a finished run past its end, to learn what becomes of the requests in flight and of the backlogs. */
import { valuesOf } from "../../base/index.ts";
import { Cluster } from "../../cluster/index.ts";
import { toOperations } from "../../history/index.ts";
import { Trace } from "../../kernel/index.ts";
import {
  findGrowingBacklog,
  RunMetrics,
  sumBins,
  type ClientGroupEvidence,
  type SystemEvidence,
} from "../../metrics/index.ts";
import type { RunView } from "./metric.ts";
import {
  clientGroups,
  drainingBurst,
  growingBacklog,
  hangingCalls,
  sampledSystems,
} from "./recovery-evidence.ts";

export interface FollowUp {
  /** The requests that started during the run, with their eventual outcomes. */
  readonly view: RunView;
  /** The client groups at the end of the run, and at the end of the follow-up. */
  readonly groupsAtEnd: readonly ClientGroupEvidence[];
  readonly groups: readonly ClientGroupEvidence[];
  /** Describes a backlog, a number of requests in flight, or the use of a burst allowance, that keeps growing. */
  readonly growth: string | undefined;
}

type Backlog = Pick<SystemEvidence, "name" | "backlog">;

/** A follow-up ends at this multiple of the run's duration at the latest. */
const MAX_DURATION = 4;
/** Multiples of the run's duration at which a follow-up ends if all requests have completed. */
const STOPS = [1 + 1 / 64, 1.25, 2, MAX_DURATION];
/** Number of times at which the requests in flight are counted. */
const SAMPLES = 64;

const followUps = new WeakMap<RunView, FollowUp>();

/** Returns the follow-up of a whole, finished run. The load continues during it, and the run itself is not changed. */
export function followUp(run: RunView): FollowUp {
  const result = followUps.get(run) ?? follow(run);
  followUps.set(run, result);
  return result;
}

function follow(run: RunView): FollowUp {
  const { untilUs } = run;
  const groupsAtEnd = clientGroups(run.cluster, Infinity);
  const growth = growingBacklog(run.cluster) ?? drainingBurst(run.cluster);
  const systems = sampledSystems(run.cluster);
  const bursts = systems.map(({ name, burst }) => ({ name, backlog: burst }));
  const backlogs = [...systems, ...bursts, ...inFlightOverTime(groupsAtEnd, untilUs)];
  const isHanging = hangingCalls(run.cluster, 0, 0.9 * untilUs) !== undefined;
  const mayGrow = growth === undefined && (isHanging || backlogs.some(endsHigh));
  if (!mayGrow && !hasInFlight(groupsAtEnd, untilUs))
    return { view: run, groupsAtEnd, groups: groupsAtEnd, growth };

  const cluster = copyOf(run, MAX_DURATION * untilUs);
  const maxEvents = 4 * MAX_DURATION * cluster.events + 100_000;
  let groups = groupsAtEnd;
  for (const factor of mayGrow ? [MAX_DURATION] : STOPS) {
    cluster.run(Math.floor(factor * untilUs), maxEvents);
    groups = clientGroups(cluster, Infinity);
    if (growth !== undefined || !hasInFlight(groups, untilUs)) break;
  }
  const view =
    cluster.observer instanceof RunMetrics
      ? { ...run, cluster, counted: cluster.observer }
      : { ...run, cluster, operations: toOperations(valuesOf(cluster.history)) };
  if (!mayGrow) return { view, groupsAtEnd, groups, growth };
  // If new calls keep hanging for longer than the whole run, the run has not reached their steady state.
  const leak = hangingCalls(cluster, untilUs, cluster.nowUs - untilUs);
  return { view, groupsAtEnd, groups, growth: findGrowth(cluster, groups) ?? leak };
}

/** Returns a copy of a whole, finished run that can continue until `endUs`. */
export function copyOf({ cluster, counted, untilUs }: RunView, endUs: number): Cluster {
  const spec = { ...cluster.spec, untilUs: endUs };
  const recording = counted && { notes: new Set<string>(), observer: counted.forRequestsUntil(untilUs) };
  return Cluster.restore(spec, cluster.kernel.seed, cluster.checkpoint(), new Trace("off"), recording);
}

function findGrowth(cluster: Cluster, groups: readonly ClientGroupEvidence[]): string | undefined {
  const { untilUs } = cluster.spec;
  return (
    growingBacklog(cluster) ??
    drainingBurst(cluster) ??
    findGrowingBacklog(inFlightOverTime(groups, untilUs), sampleTimesUs(untilUs), untilUs)
  );
}

/** Whether a level ends above the usual fluctuation around its mean, so that it may be growing too slowly for the run to show it. */
function endsHigh({ backlog }: Backlog): boolean {
  const mean = backlog.reduce((sum, value) => sum + value, 0) / backlog.length;
  return (backlog.at(-1) ?? 0) > mean + 2 * Math.sqrt(mean) + 2;
}

function hasInFlight(groups: readonly ClientGroupEvidence[], startedByUs: number): boolean {
  return groups.some(({ operations }) =>
    Array.from(operations.values()).some(({ byStart }) => {
      const { requests, succeeded, failed } = sumBins(byStart, 0, startedByUs + 1);
      return requests > succeeded + failed;
    }),
  );
}

function sampleTimesUs(endUs: number): number[] {
  return Array.from({ length: SAMPLES }, (_, index) => (endUs * (index + 1)) / SAMPLES);
}

function inFlightOverTime(groups: readonly ClientGroupEvidence[], endUs: number): Backlog[] {
  const timesUs = sampleTimesUs(endUs);
  return groups.map(({ name, operations }) => {
    let inFlight = 0;
    const backlog = timesUs.map((toUs, index) => {
      const fromUs = timesUs[index - 1] ?? 0;
      for (const { byStart, byEnd } of operations.values())
        inFlight += sumBins(byStart, fromUs, toUs).requests - sumBins(byEnd, fromUs, toUs).requests;
      return inFlight;
    });
    return { name: name === "" ? "clients" : name, backlog };
  });
}
