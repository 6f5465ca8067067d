/** Measures the SLOs and burn-rate alerts of one run, with or without its faults. */
import { ok } from "../../base/index.ts";
import {
  BURN_ALERTS,
  clientGroupsOf,
  findSubgraphs,
  firstAlertUs,
  formatPath,
  growingBacklog,
  measureSlos,
  planFailures,
  recoveryEvidence,
  type GroupSlo,
  type Scenario,
} from "../../scenario/index.ts";
import { removalOf, triggersOf, withoutGroup } from "../counterfactuals/candidates.ts";
import { withoutTimedRules } from "../load-search.ts";
import { runToEnd } from "../mitigations/jobs.ts";
import { describeRamp, describeStalledClients, failingSystemsOf } from "../study/short-run.ts";
import {
  longRunSettings,
  parseVariant,
  type SweepRow,
  type SweepSet,
  type SweepSource,
} from "../sweep/sweep.ts";
import { measuring, parseLoaded, whyUnsteady, type Load, type Parsed } from "./measured-run.ts";

export interface SloJob {
  readonly seed: string;
  /** Whether to remove the faults and the changes in traffic, except those that are part of normal operation. */
  readonly isNormal: boolean;
  /** For a normal run, the requests per second on which each group's error budget is based, by its name. */
  readonly rates?: readonly (readonly [group: string, perSecond: number])[];
  /** Requests a run that lasts `LONG_RUN_FACTOR` times the scenario's duration. */
  readonly isLong?: true;
}

export interface SloRun extends Pick<SweepRow, "requests" | "discards"> {
  readonly seed: string;
  /** The settings that remove the faults if the job is normal, and that extend the run if it is long. */
  readonly set: SweepSet;
  readonly hasFaults: boolean;
  /** The names of the closed-loop client groups. */
  readonly closedLoop: readonly string[];
  /** Describes a fault that keeps a client from sending. */
  readonly stalled: string | undefined;
  /** The names of the client groups and systems that no chain of calls connects to a fault. */
  readonly bystanders: readonly string[];
  /** The number of random failures of each system in which they continue throughout the run. */
  readonly failureCounts: readonly number[];
  /** The time from which all steady groups send. Without faults, attainment counts only what completes later. */
  readonly steadyFromUs: number;
  /** The times of `GroupSlo.completed`, from 0 to the end of the run in equal steps. */
  readonly timesUs: readonly number[];
  readonly groups: readonly GroupSlo[];
  /** One for each of `BURN_ALERTS`, for the group that fires it first. */
  readonly alerts: readonly {
    readonly hasFired: boolean;
    /** The time from the fault that triggered the alert. Undefined if no fault did. */
    readonly delayUs: number | undefined;
  }[];
  /** False if the system does not recover from its faults, or if that is inconclusive. */
  readonly hasRecovered: boolean;
  /** Why the run does not show whether the system has recovered. */
  readonly inconclusive: string | undefined;
  /** Describes a backlog that is still growing at the end. */
  readonly backlog: string | undefined;
  /** Whether a fault repeats without end, so that the incident has none either. */
  readonly isRepeating: boolean;
  /** For a run without faults, why a longer one can have more bad requests. */
  readonly unsteady: string | undefined;
  readonly exceededLimit: string | undefined;
}

const STEPS = 100;

export function runSloJob(
  source: SweepSource,
  { seed, isNormal, isLong, rates = [] }: SloJob,
): Parsed<SloRun> {
  const original = parseLoaded(source, "an SLO report");
  if (!original.ok) return original;
  const steady = steadyGroupsOf(original.value);
  const failing = failingSystemsOf(original.value);
  const kept = new Set(
    [...steady.map(({ path }) => path), ...failing.map(({ path }) => [...path, "failures", "until"])].map(
      (path) => formatPath(path),
    ),
  );
  const incidents = triggersOf(original.value, seed).filter(
    (one) => !one.set.some(([path]) => kept.has(path)),
  );
  const bursts = burstsOf(original.value).map((path) => withoutGroup(original.value, path));
  const removal = [...new Map([...removalOf(incidents), ...bursts]), ...withoutTimedRules(original.value)];
  const set = isNormal ? withNormalRates(original.value, removal, new Map(rates)) : [];
  const metrics = BURN_ALERTS.map(({ name }) => `time-to-detect ${name}`);
  const longer = isLong ? longRunSettings(original.value) : [];
  const parsed = parseVariant(source, [...set, ...longer, ...measuring(metrics)]);
  if (!parsed.ok) return parsed;
  const { untilUs, document } = parsed.value;
  const run = runToEnd(parsed.value, seed);
  const result = run.result({ acceptsOutage: true });
  const { requests, discards } = run.result({ isObjective: true, omitsRecovery: true });
  const timesUs = Array.from({ length: STEPS + 1 }, (_, step) => Math.round((untilUs * step) / STEPS));
  const steadyFromUs = steady.reduce((us, { fromUs }) => Math.max(us, fromUs), 0);
  const firstStep = isNormal || removal.length === 0 ? timesUs.findLastIndex((us) => us <= steadyFromUs) : 0;
  return ok({
    seed,
    set: [...set, ...longer],
    hasFaults: removal.length > 0,
    closedLoop: clientGroupsOf(document).flatMap(({ name = "workload", workload }) =>
      "thinkTime" in workload ? name : [],
    ),
    stalled: describeStalledClients(parsed.value),
    bystanders: findSubgraphs(run.cluster.nodes).flatMap((names) =>
      recoveryEvidence(run.cluster, names, undefined, untilUs)?.isBystander === true ? [...names] : [],
    ),
    timesUs,
    failureCounts: failing.map((system) => planFailures([system], untilUs, seed).length),
    steadyFromUs,
    groups: measureSlos(run.cluster, timesUs).map((group) => {
      const before = group.completed[firstStep]!;
      const [good, bad] = [group.good - before.good, group.bad - before.bad];
      return firstStep > 0 && good + bad > 0 ? { ...group, good, bad } : group;
    }),
    alerts: BURN_ALERTS.map(({ name }, index) => {
      const ms = result.metrics[metrics[index]!] ?? undefined;
      return { hasFired: firstAlertUs(run.cluster, name, 0) < Infinity, delayUs: ms && 1_000 * ms };
    }),
    hasRecovered: (result.recovery?.kind ?? "recovered") === "recovered",
    inconclusive: result.recovery?.kind === "inconclusive" ? result.recovery.reason : undefined,
    backlog: growingBacklog(run.cluster),
    isRepeating: document.faults.some(
      ({ every, until, disabled }) => every !== undefined && until === undefined && !disabled,
    ),
    unsteady:
      isNormal || removal.length === 0
        ? (describeRamp(original.value, untilUs) ?? whyUnsteady(parsed.value, run))
        : undefined,
    exceededLimit: result.exceededLimit,
    ...(requests && { requests }),
    ...(discards && { discards }),
  });
}

/** Makes each group whose load changes send at its normal rate, which need not be the one that it starts with. */
function withNormalRates(
  scenario: Scenario,
  removal: SweepSet,
  rates: ReadonlyMap<string, number>,
): SweepSet {
  const hasLoadFault = scenario.document.faults.some((fault) => "load" in fault && !fault.disabled);
  const settings = clientGroupsOf(scenario.document).flatMap(
    ({ name = "workload", path, workload }): SweepSet => {
      const [key, { rate }, normal = 0] = [formatPath([...path, "rate"]), workload as Load, rates.get(name)];
      const differs =
        typeof rate === "number"
          ? hasLoadFault && Math.abs(1e6 * rate - normal) > 0.001 * normal
          : removal.some(([other]) => other === key);
      return differs && normal > 0 ? [[key, `${Number(normal.toPrecision(6))}/s`]] : [];
    },
  );
  return [...removal.filter(([key]) => settings.every(([other]) => other !== key)), ...settings];
}

/** Returns the paths of the client groups that stop while another group goes on. */
function burstsOf({ document, untilUs }: Scenario) {
  const groups = clientGroupsOf(document).flatMap(({ path, workload }) => {
    const { rate, thinkTime, from = 0, until = untilUs, maxOperations } = workload as Load;
    const endUs = maxOperations === undefined ? Math.min(until, untilUs) : 0;
    return (rate ?? thinkTime) === undefined || from >= untilUs ? [] : { path, endUs };
  });
  const lastUs = groups.reduce((us, { endUs }) => Math.max(us, endUs), 0);
  return groups.flatMap(({ path, endUs }) => (endUs < lastUs ? [path] : []));
}

/** Returns the client groups that, once they have started, send until the end of the run. */
function steadyGroupsOf({ document, untilUs }: Scenario) {
  return clientGroupsOf(document).flatMap(({ path, workload }) => {
    const { rate, thinkTime, from = 0, until = untilUs, maxOperations } = workload as Load;
    const isSteady = (rate ?? thinkTime) !== undefined && maxOperations === undefined;
    return isSteady && from < untilUs && until >= untilUs ? { path, fromUs: from } : [];
  });
}
