/** Compares a run with a control run: the same scenario and seed without the faults. */
import { mean, valuesOf } from "../../base/index.ts";
import { Cluster } from "../../cluster/index.ts";
import {
  analyzeRecovery,
  findGrowingBacklog,
  findHarm,
  RunMetrics,
  splitEvidence,
  sumBins,
  type RecoveryEvidence,
} from "../../metrics/index.ts";
import { runExtra, type ExtraRunOptions, type Stop } from "./extra-run.ts";
import {
  clientGroups,
  groupNames,
  sampledSystems,
  withOnlyLoadChanges,
  withoutFaults,
} from "./recovery-evidence.ts";

/** A symptom up to this multiple of that in the control run is not attributed to the faults. */
const MAX_FACTOR = 1.5;
/** Differences in the fraction of failed requests up to this one are noise. */
const FAILURE_NOISE = 0.01;

interface Comparison {
  /** Whether the system is as degraded without its faults, for example by pauses that the baseline was too short to contain. */
  readonly isAsDegraded: boolean;
  /** A lasting symptom of the control run in a subgraph that has not recovered, as a clause. */
  readonly symptom?: string | undefined;
}

/** Compares a run that has not recovered with its control run. Returns a `Stop` if the control run does not finish. */
export function compareWithControl(
  cluster: Cluster,
  evidence: RecoveryEvidence,
  options?: ExtraRunOptions,
): Comparison | Stop {
  const { faultStartUs, endUs } = evidence;
  const spec = withoutFaults(cluster, faultStartUs);
  if (spec === undefined) return { isAsDegraded: false };
  const run = createControl(spec, cluster);
  const stop = runExtra("control run", run, options, endUs);
  if (stop !== undefined) return stop;
  const control: RecoveryEvidence = {
    ...evidence,
    groups: clientGroups(run, endUs),
    systems: sampledSystems(run),
    pendingEvents: valuesOf(run.samples.taken).map(({ pendingEvents }) => pendingEvents),
    beforeFollowUps: [],
    mask: undefined,
    outages: new Map(),
  };
  const controls = splitEvidence(control);
  const comparisons = splitEvidence(evidence).flatMap((part, index) =>
    analyzeRecovery(part).kind === "not-recovered" ? [compareSubgraph(part, controls[index]!)] : [],
  );
  return {
    isAsDegraded: comparisons.every(({ isAsDegraded }) => isAsDegraded),
    symptom: comparisons.find(({ symptom }) => symptom !== undefined)?.symptom,
  };
}

function compareSubgraph(evidence: RecoveryEvidence, control: RecoveryEvidence): Comparison {
  const recovery = analyzeRecovery(control);
  if (recovery.kind === "recovered") return { isAsDegraded: false };
  const without = symptomsOf(control);
  return {
    isAsDegraded: Array.from(symptomsOf(evidence)).every(
      ([name, { value, noise }]) => value <= MAX_FACTOR * (without.get(name)?.value ?? 0) + noise,
    ),
    symptom:
      recovery.kind === "not-recovered"
        ? recovery.reason
        : findGrowingBacklog(control.systems, control.sampleTimesUs, control.endUs),
  };
}

/**
 * Describes how the clients fare worse than in a control run under the same load; undefined if they do not. A baseline can hide
 * this if it has few requests, or if a cold start or a pause has inflated it. Returns a `Stop` if the control run does not finish.
 */
export function harmComparedWithControl(
  cluster: Cluster,
  evidence: RecoveryEvidence,
  options?: ExtraRunOptions,
): string | Stop | undefined {
  const run = createControl(withOnlyLoadChanges(cluster), cluster);
  return (
    runExtra("control run", run, options, evidence.endUs) ??
    findHarm(evidence, clientGroups(run, evidence.endUs))
  );
}

/** Creates a run of a spec with the seed of another run. */
function createControl(spec: Cluster["spec"], { kernel }: Cluster): Cluster {
  const recording = { notes: new Set<string>(), observer: new RunMetrics(0, [], groupNames(spec.nodes)) };
  return Cluster.create(spec, kernel.seed, "off", { recording });
}

/** Returns the signals in the second half of the observation by name. A higher value is worse. */
function symptomsOf(evidence: RecoveryEvidence): Map<string, { value: number; noise: number }> {
  const { groups, systems, sampleTimesUs, faultEndUs, endUs } = evidence;
  const fromUs = (faultEndUs + endUs) / 2;
  const symptoms = new Map<string, { value: number; noise: number }>();
  for (const { name, operations, closedLoopClients } of groups)
    for (const [operation, { byStart }] of operations) {
      const add = (signal: string, value: number, noise = 0): unknown =>
        symptoms.set(`${signal} ${name} ${operation}`, { value, noise });
      const { requests, succeeded, latencyUs } = sumBins(byStart, fromUs, Infinity);
      add("failures", (requests - succeeded) / Math.max(1, requests), FAILURE_NOISE);
      add("time per success", (endUs - fromUs) / (succeeded + 1));
      add("latency", latencyUs / Math.max(1, succeeded));
      const early = sumBins(byStart, 0, fromUs);
      if (closedLoopClients > 0) add("blocked", early.requests - early.succeeded - early.failed);
    }
  const row = sampleTimesUs.findIndex((us) => us >= fromUs);
  for (const { name, backlog, lag, inFlight, dropped } of systems) {
    symptoms.set(`backlog ${name}`, { value: mean(backlog.slice(row)), noise: 1 });
    symptoms.set(`lag ${name}`, { value: mean(lag.slice(row)), noise: 0 });
    symptoms.set(`in flight ${name}`, { value: mean(inFlight.slice(row)), noise: 1 });
    symptoms.set(`dropped ${name}`, { value: dropped.at(-1)! - dropped.at(row)!, noise: 1 });
  }
  return symptoms;
}
