/** Runs each failure of a scenario on its own, and derives the ways to respond to it. */
import { capitalize, formatDuration, isDeepEqual, ok } from "../../base/index.ts";
import { UNNAMED } from "../../runtime/index.ts";
import {
  BURN_ALERTS,
  clientGroupsOf,
  disturbancesOf,
  firstAlertUs,
  formatFlowYaml,
  formatPath,
  initialReplicasOf,
  measureImpact,
  measureSlos,
  plannedFaults,
  systemsOf,
  valueAtPath,
  type Diagnosis,
  type Harm,
  type Recovery,
  type Run,
  type Scenario,
} from "../../scenario/index.ts";
import { faultCandidates, removalOf, triggersOf, type Candidate } from "../counterfactuals/candidates.ts";
import { harmOf, harmsOf } from "../counterfactuals/evidence.ts";
import { planMitigations, runToEnd, type MitigationPlan } from "../mitigations/jobs.ts";
import type { Mitigation } from "../mitigations/mitigation.ts";
import { cellSettingsOf, decisionSettingsOf, planStudy, type StudyPlan } from "../study/plan.ts";
import { describeStalledClients } from "../study/short-run.ts";
import { parseVariant, type SweepSet, type SweepSource } from "../sweep/sweep.ts";
import { finalRequestsOf, judgeFinalSlo, type FinalSlo } from "./final-slo.ts";
import { measuring, parseLoaded, refusal, type Parsed } from "./measured-run.ts";
import { findSymptoms, type Symptom } from "./symptoms.ts";

export type RunbookJob = { readonly seed: string } & (
  | { readonly kind: "list" }
  | { readonly kind: "study"; readonly failure: IsolatedFailure }
  /** `harmless` names the faults that do no harm on their own. Some of them are an operator's actions. */
  | { readonly kind: "responses"; readonly study: FailureStudy; readonly harmless: readonly string[] }
);

export type RunbookOutput = readonly IsolatedFailure[] | FailureStudy | Responses;

export interface IsolatedFailure {
  readonly name: string;
  /** The name of the scenario's own fault, without that of the design. */
  readonly trigger?: string;
  /** The settings of a run with only this failure, and of one without it. */
  readonly failing: SweepSet;
  readonly normal: SweepSet;
  /** Set for the scenario as it is written, if it has several faults. */
  readonly isCombination?: true;
}

export interface FailureStudy extends IsolatedFailure {
  /** Undefined if the failure had no effect. */
  readonly onsetUs: number | undefined;
  readonly untilUs: number;
  /** The number of requests that clients sent in the run. */
  readonly requests: number;
  /** Describes a fault that keeps a client from sending. A run without harm then proves nothing. */
  readonly stalled: string | undefined;
  /** The significant harms that the failure adds to those of a normal run. */
  readonly harms: readonly Harm[];
  /** If there are none, another seed with which there are some. */
  readonly harmfulSeed: string | undefined;
  /** The number of late requests that the failure leaves without a response at the end of the run. */
  readonly stuck: number;
  /** The significant harms of the normal run. */
  readonly normalHarms: readonly Harm[];
  readonly symptoms: readonly Symptom[];
  readonly recovery: Recovery | undefined;
  /** Set if a fault persists, and the recovery verdict would overlook its effect on an SLO. */
  readonly lastingSlo: Exclude<FinalSlo, "normal"> | undefined;
  /** The time at which the system is back to normal, if it recovers. */
  readonly recoveredUs: number | undefined;
  readonly diagnosis: Diagnosis | undefined;
  /** The first burn-rate alert after the onset. */
  readonly alert: { readonly name: string; readonly atUs: number } | undefined;
  readonly exceededLimit: string | undefined;
}

/** Each plan begins with the unchanged run. */
export interface Responses {
  /** Changes that are in place before the failure. Their settings follow `IsolatedFailure.failing`. */
  readonly design: MitigationPlan;
  /** Undefined if the failure begins at a random time. */
  readonly actions:
    | {
        /** Its variants add faults at `atUs`. Their settings follow `set`. */
        readonly plan: MitigationPlan;
        readonly set: SweepSet;
        readonly atUs: number;
      }
    | undefined;
}

/** An entry of `faults` as it is written, without `at`. */
type Step = Readonly<Record<string, unknown>>;

interface Action extends Omit<Mitigation, "set"> {
  readonly steps: readonly (readonly [delayUs: number, step: Step])[];
}

/** The operator acts after this fraction of the incident, so that a feedback loop has had time to form. */
const RESPONSE_DELAY = 1 / 3;
/** A failure causes a harm that a normal run also has only if it raises it by this factor. */
const MIN_INCREASE = 1.5;
const RESTART_US = 1e6;
/** A failure is harmless only if it is with these seeds too. */
const OTHER_SEEDS = ["1", "2", "3", "4", "5"];

export function runRunbookJob(source: SweepSource, job: RunbookJob): Parsed<RunbookOutput> {
  const parsed = parseLoaded(source, "a runbook");
  if (!parsed.ok) return parsed;
  switch (job.kind) {
    case "list":
      return listFailures(source, parsed.value, job.seed);
    case "study":
      return studyFailure(source, job.failure, job.seed);
    case "responses":
      return planResponses(source, parsed.value, job);
  }
}

/** Lists the scenario's own failures, for the study's decision if there is one, and then those of the study. */
function listFailures(source: SweepSource, scenario: Scenario, seed: string): Parsed<IsolatedFailure[]> {
  const { study } = scenario.document;
  const planned =
    study === undefined || study.cell !== undefined
      ? ok(undefined)
      : planStudy(source, [study.decision ?? Object.keys(study.candidates)[0]!]);
  if (!planned.ok) return planned;
  const plan = planned.value;
  const set = plan === undefined ? [] : decisionSettingsOf(plan);
  const chosen = parseVariant(source, set);
  if (!chosen.ok) return chosen;
  const failures = [
    ...ownFailures({ ...source, set: [...source.set, ...set] }, chosen.value, seed).map((one) => ({
      ...one,
      name: set.length === 0 ? one.name : `${one.name} (design: ${plan!.decision!})`,
      failing: [...set, ...one.failing],
      normal: [...set, ...one.normal],
    })),
    ...(plan === undefined ? [] : qualityScenarios(source, study!, plan, seed)),
  ];
  return failures.length > 0
    ? ok(failures)
    : refusal(
        source,
        "a runbook requires a failure; add one to `faults`, such as { at: 10s, crash: NODE, for: 5s }",
      );
}

function ownFailures(source: SweepSource, scenario: Scenario, seed: string): IsolatedFailure[] {
  const all = triggersOf(scenario, seed);
  const changes = new Map(all.map((one) => [one, reconfigurationOf(source, scenario, one)]));
  const reverts = all.filter((one) => changes.get(one)?.isRevert === true);
  const undoes = (revert: Candidate, one: Candidate): boolean =>
    reverts.includes(revert) &&
    revert.atUs! > one.atUs! &&
    changes.get(revert)!.paths.some((path) => changes.get(one)?.paths.includes(path));
  const triggers = all.filter((one) => !reverts.includes(one));
  const normal = removalOf(all);
  const failures: IsolatedFailure[] = triggers.map((one) => ({
    name: one.name,
    trigger: one.name,
    failing: removalOf(all.filter((other) => other !== one && !undoes(other, one))),
    normal,
  }));
  if (triggers.length > 1)
    failures.push({ name: "all faults of the scenario together", failing: [], normal, isCombination: true });
  return failures;
}

/** Returns the settings that a `reconfigure` changes, and whether it gives them their initial values. */
function reconfigurationOf(
  source: SweepSource,
  scenario: Scenario,
  { entries }: Candidate,
): { readonly paths: readonly string[]; readonly isRevert: boolean } | undefined {
  if (entries?.length !== 1) return undefined;
  const { reconfigure, to } = stepOf(scenario, entries[0]!);
  const owner = ownersOf(scenario).find(({ name }) => name === reconfigure);
  if (owner === undefined) return undefined;
  const set: SweepSet = Object.entries(to as object).map(([key, value]) => [
    formatPath([...owner.path, key]),
    formatFlowYaml(value),
  ]);
  // Parsing fills in the defaults and converts the units.
  const changed = parseVariant(source, set);
  const [before, after] = [scenario, changed.ok ? changed.value : undefined].map((one) =>
    JSON.stringify(valueAtPath(one?.document, owner.path), (key, value: unknown) =>
      key === "errorRate" && value === 0 ? undefined : value,
    ),
  );
  return {
    paths: set.map(([path]) => path),
    isRevert: changed.ok && before !== undefined && before === after,
  };
}

/** Returns the quality scenarios of a study that add faults, for the only candidate of `plan`. */
function qualityScenarios(
  source: SweepSource,
  study: NonNullable<Scenario["document"]["study"]>,
  plan: StudyPlan,
  seed: string,
): IsolatedFailure[] {
  const candidate = plan.candidates[0]!.name;
  return plan.scenarios.flatMap(({ name }, index) => {
    const { faults = [], overrides = {} } = study.scenarios[name]!;
    const failing = cellSettingsOf(plan, 0, index);
    const parsed = parseVariant(source, failing);
    if (!parsed.ok || (overrides[candidate]?.faults ?? faults).length === 0) return [];
    const normal = [...failing, ...removalOf(faultCandidates(parsed.value, seed))];
    return { name: `${name} (design: ${candidate})`, failing, normal };
  });
}

function studyFailure(source: SweepSource, failure: IsolatedFailure, seed: string): Parsed<FailureStudy> {
  const failing = parseVariant(source, failure.failing);
  const normal = parseVariant(source, failure.normal);
  const sampled = parseVariant(source, [...failure.failing, ...measuring(["offered-load"])]);
  if (!failing.ok) return failing;
  if (!normal.ok) return normal;
  if (!sampled.ok) return sampled;
  const { untilUs } = failing.value;
  const run = runToEnd(sampled.value, seed);
  const { recovery, diagnosis, exceededLimit, operations } = run.result({
    diagnoses: true,
    acceptsOutage: true,
  });
  const compare = (own: string) => {
    const { impact, yardstick } = measureImpact(failing.value, own);
    const usual = measureImpact(normal.value, own, yardstick).impact;
    const harms = harmsOf(impact).filter(
      ({ id, value }) => value > MIN_INCREASE * (harmOf(usual, id)?.value ?? 0),
    );
    return { harms, usual, stuck: Math.max(0, impact.requests.stuck - usual.requests.stuck) };
  };
  const { harms, usual, stuck } = compare(seed);
  const disturbances = disturbancesOf(run.cluster, untilUs);
  // Scripted requests are not a disturbance, and a curve can change the load too slowly to be one.
  const onsetUs =
    disturbances.find(({ hadEffect }) => hadEffect)?.fromUs ?? (harms.length > 0 ? 0 : undefined);
  const symptoms =
    onsetUs === undefined || exceededLimit !== undefined
      ? ok([])
      : findSymptoms(source, failing.value, failure, seed, onsetUs);
  if (!symptoms.ok) return symptoms;
  const [alert] = BURN_ALERTS.map(({ name }) => ({
    name,
    atUs: firstAlertUs(run.cluster, name, onsetUs ?? 0),
  }))
    .filter(({ atUs }) => atUs < Infinity)
    .sort((a, b) => a.atUs - b.atUs);
  const isKeepingUp = recovery?.kind === "recovered" && recovery.hasLastingFault === true;
  const isOpen = recovery?.kind === "inconclusive" && disturbances.some(({ isLasting }) => isLasting);
  const lastingSlo = isKeepingUp || isOpen ? lastingSloOf(run, onsetUs ?? 0, isKeepingUp) : undefined;
  return ok({
    ...failure,
    lastingSlo,
    onsetUs,
    untilUs,
    requests: operations.invoke,
    stalled: describeStalledClients(failing.value),
    harms,
    stuck,
    harmfulSeed:
      harms.length > 0 || exceededLimit !== undefined
        ? undefined
        : OTHER_SEEDS.find((other) => other !== seed && compare(other).harms.length > 0),
    normalHarms: harmsOf(usual),
    symptoms: symptoms.value,
    recovery,
    recoveredUs:
      recovery?.kind === "recovered" && (lastingSlo ?? "untested") === "untested"
        ? (recovery.lastRecoveryUs ?? recovery.faultEndUs + recovery.recoveryTimeUs)
        : undefined,
    diagnosis,
    alert,
    exceededLimit,
  });
}

/** A recovery verdict notices a larger fraction of bad requests. */
const MAX_OVERLOOKED = 0.1;

/** Returns the worst verdict of any SLO in the last quarter of the time after an onset, relative to the time before it. */
function lastingSloOf({ cluster }: Run, onsetUs: number, isKeepingUp: boolean): FailureStudy["lastingSlo"] {
  const { untilUs } = cluster.spec;
  const verdicts = measureSlos(cluster, [onsetUs, (onsetUs + 3 * untilUs) / 4, untilUs]).map((slo) => {
    const final = finalRequestsOf([slo]);
    const total = final.good + final.bad;
    if (!isKeepingUp && final.bad > MAX_OVERLOOKED * total) return undefined;
    const verdict = judgeFinalSlo(final, slo.target, slo.completed[0]);
    // Only an SLO that the scenario states must be shown to hold.
    return verdict !== "untested" || (isKeepingUp && slo.isConfigured && total > 0) ? verdict : undefined;
  });
  return (["missed", "suspect", "untested"] as const).find((verdict) => verdicts.includes(verdict));
}

function planResponses(
  source: SweepSource,
  original: Scenario,
  { study, seed, harmless }: RunbookJob & { kind: "responses" },
): Parsed<Responses> {
  const isolated = { ...source, set: [...source.set, ...study.failing] };
  const planned = planMitigations(isolated, seed);
  const parsed = parseVariant(isolated, []);
  if (!planned.ok) return planned;
  if (!parsed.ok) return parsed;
  const scenario = parsed.value;
  const [baseline, ...variants] = planned.value.variants;
  const changed = variants.flatMap((one) => {
    const variant = parseVariant(isolated, one.set);
    return variant.ok ? { ...one, variant: variant.value, added: addedSteps(scenario, variant.value) } : [];
  });
  const settings = changed.filter(({ added }) => added.length === 0);
  const design = {
    ...planned.value,
    variants: [baseline!, ...settings.map(({ name, change, set }) => ({ name, change, set }))],
  };
  const [timesUs, otherTimesUs] = [seed, `${seed}+`].map((one) =>
    enabledFaults(scenario, one)
      .map(({ atUs }) => atUs)
      .join(),
  );
  if (timesUs !== otherTimesUs) return ok({ design, actions: undefined });

  const { onsetUs = 0, untilUs, recoveredUs, symptoms } = study;
  const delayUs = Math.max(
    (symptoms[0]?.first.toUs ?? 0) - onsetUs,
    RESPONSE_DELAY * ((recoveredUs ?? untilUs) - onsetUs),
  );
  const atUs = onsetUs + Math.max(1, Math.round(Number(delayUs.toPrecision(2))));
  // A system that does not recover on its own gets as long after the action as it had after the failure.
  const set: SweepSet = [
    ...study.failing,
    ...(recoveredUs === undefined ? [["run.until", formatDuration(untilUs + atUs - onsetUs)] as const] : []),
  ];
  const candidates: Action[] = [
    ...changed
      .filter(({ added }) => added.length > 0)
      .map(({ name, change, added }) => ({ name: change || name, change: "", steps: added })),
    ...repairs(scenario, study, atUs),
    ...operatorActions(original, seed, harmless, onsetUs),
    ...settings.flatMap((one) => asReconfiguration(one, one.variant) ?? []),
  ];
  const known = new Set<string>();
  const distinct = candidates.flatMap(({ name, change, steps }): Mitigation | [] => {
    const added = steps.map(([afterUs, step]) => ({ at: formatDuration(atUs + afterUs), ...step }));
    const own: SweepSet = [["faults", formatFlowYaml([...scenario.writtenFaults, ...added])]];
    // The validator knows which settings can change during a run.
    const variant = parseVariant(source, [...set, ...own]);
    const key = variant.ok ? JSON.stringify(variant.value.document.faults) : undefined;
    return key === undefined || known.size === known.add(key).size ? [] : { name, change, set: own };
  });
  const plan = {
    ...design,
    variants: [{ ...baseline!, name: "No action", change: "" }, ...distinct],
    skipped: [],
  };
  return ok({ design, actions: { plan, set, atUs } });
}

function enabledFaults(scenario: Scenario, seed = scenario.seed) {
  return plannedFaults(scenario, seed).filter(({ disabled }) => !disabled);
}

function stepOf(scenario: Scenario, entry: number): Step {
  const { at: _, disabled: __, ...step } = scenario.writtenFaults[entry] as Step;
  return step;
}

/** Returns the faults that only `variant` has, with their times relative to the first one. */
function addedSteps(scenario: Scenario, variant: Scenario): Action["steps"] {
  const known = new Set(enabledFaults(scenario).map(({ atUs }) => atUs));
  const added = enabledFaults(variant).filter(({ entry, atUs }) => entry !== undefined && !known.has(atUs));
  const firsts = Array.from(Map.groupBy(added, ({ entry }) => entry).values(), ([first]) => first!);
  const startUs = Math.min(...firsts.map(({ atUs }) => atUs));
  return firsts.map(({ entry, atUs }) => [atUs - startUs, stepOf(variant, entry!)]);
}

/** Returns the commands and changes that the scenario itself makes after the failure has begun. */
function operatorActions(
  original: Scenario,
  seed: string,
  harmless: readonly string[],
  onsetUs: number,
): Action[] {
  return triggersOf(original, seed).flatMap(({ name, isAction, atUs = 0, entries = [], label }) =>
    isAction === true && atUs > onsetUs && harmless.includes(name)
      ? { name: capitalize(label!), change: "", steps: [[0, stepOf(original, entries[0]!)]] as const }
      : [],
  );
}

/** Returns the actions that need no setting: restarts, rollbacks, more replicas and less traffic. */
function repairs(
  scenario: Scenario,
  { diagnosis, symptoms, untilUs, onsetUs = 0 }: FailureStudy,
  atUs: number,
): Action[] {
  const action = (name: string, change: string, ...steps: Step[]): Action => ({
    name,
    change,
    steps: steps.map((step) => [0, step]),
  });
  const systems = systemsOf(scenario.document);
  const restart = (target: unknown): Action => {
    const nodes = [target].flat().map(String).toSorted();
    // Naming all replicas of a system by the system makes equal actions identical.
    const whole = systems.find((system) => isDeepEqual(initialReplicasOf(system).toSorted(), nodes));
    const crash = whole === undefined ? nodes : [whole.name ?? "all"];
    return action(`Restart ${crash.join(", ")}`, `Down for ${formatDuration(RESTART_US)}`, {
      crash: crash.length === 1 ? crash[0] : crash,
      for: formatDuration(RESTART_US),
    });
  };
  const entries = new Set(
    enabledFaults(scenario).flatMap((one) => (one.atUs < atUs ? (one.entry ?? []) : [])),
  );
  const down = enabledFaults(scenario).flatMap(({ entry, atUs: fromUs }) => {
    const fault = scenario.document.faults[entry ?? -1];
    const isActive = fault && "crash" in fault && fromUs < atUs && fromUs + (fault.for ?? Infinity) > atUs;
    return isActive ? fault.crash : [];
  });
  const undoing = Array.from(entries, (entry) => stepOf(scenario, entry)).flatMap((fault): Action | [] => {
    const { crash, pause, deploy, reconfigure, to } = fault;
    if (crash !== undefined)
      return down.length === 0
        ? []
        : action("Start the crashed nodes", "Requires that they can start", {
            restart: isDynamic(crash) ? "all" : crash,
          });
    if (pause !== undefined) return isDynamic(pause) ? [] : restart(pause);
    if (deploy !== undefined)
      return action(`Roll back ${deploy as string}`, "Deploy v1", { deploy, version: "v1" });
    const owner = ownersOf(scenario).find(({ name }) => name === reconfigure);
    if (owner === undefined) return [];
    const keys = Object.keys(to as object);
    const before = keys.map((key) => [
      key,
      valueAtPath(scenario.written, [...owner.path, key]) ?? (key === "errorRate" ? 0 : undefined),
    ]);
    if (before.some(([, value]) => value === undefined)) return [];
    return action(
      `Revert the change at ${owner.name}`,
      `Possible only if a change of ${keys.join(", ")} was the cause`,
      { reconfigure, to: Object.fromEntries(before) },
    );
  });
  const congested = systems.filter(({ name = UNNAMED.replica }) => diagnosis?.path.includes(name));
  const mayBeDown = (system: (typeof systems)[number]): boolean =>
    down.some((target) => {
      const [name] = target.split(".");
      const owner = systems.find((one) => one.name === name || one.replicas.includes(name!));
      return (owner ?? system) === system;
    });
  const scaleOuts = systems.flatMap((system) => {
    const { name, settings } = system;
    const max = settings.replicaSet?.maxReplicas ?? 0;
    const isAffected =
      congested.includes(system) || symptoms.some(({ metric }) => metric.endsWith(` of ${name}`));
    return isAffected && max > initialReplicasOf(system).length
      ? action(`Scale out ${name!}`, `To ${max} replicas`, { scale: name, to: max })
      : [];
  });
  const duration = formatDuration(Math.ceil((untilUs - onsetUs) / 5e6) * 1e6);
  const blocks = clientGroupsOf(scenario.document).flatMap(({ name = "clients", workload }) => {
    const { rate } = workload as { rate?: unknown };
    return typeof rate === "number"
      ? { load: name, to: `${Number((rate * 5e5).toPrecision(4))}/s`, for: duration }
      : [];
  });
  return [
    ...undoing,
    // A second crash would not end the first one.
    ...congested.filter((one) => !mayBeDown(one)).map(({ name }) => restart(name ?? "all")),
    ...scaleOuts,
    ...(congested.length > 0 && blocks.length > 0
      ? [
          action(
            "Block traffic",
            `Admit half of the normal rate for ${duration}; availability omits the blocked requests`,
            ...blocks,
          ),
        ]
      : []),
  ];
}

/** Returns whether a fault's target can select other nodes at a later time. */
function isDynamic(target: unknown): boolean {
  return [target].flat().some((name) => /(^|\.)(leader|followers?|random)$/.test(String(name)));
}

/** Returns the systems and client groups, with the names by which faults select them and the paths of their settings. */
function ownersOf({ document }: Scenario) {
  return [
    ...systemsOf(document).map(({ name = "all", optionsAt }) => ({ name, path: optionsAt })),
    ...clientGroupsOf(document).map(({ name = "clients", path }) => ({ name, path })),
  ];
}

/** Expresses a change of settings as `reconfigure` faults. Returns undefined if it changes anything else. */
function asReconfiguration({ name, change, set }: Mitigation, variant: Scenario): Action | undefined {
  const owners = ownersOf(variant).map((owner) => ({ ...owner, prefix: `${formatPath(owner.path)}.` }));
  const byOwner = Map.groupBy(set, ([path]) => owners.find(({ prefix }) => path.startsWith(prefix)));
  if (byOwner.has(undefined)) return undefined;
  const steps = Array.from(byOwner, ([owner, own]) => {
    const keys = own.map(([path]) => path.slice(owner!.prefix.length).split(/[.[]/)[0]!);
    const to = Object.fromEntries(
      keys.map((key) => [key, valueAtPath(variant.written, [...owner!.path, key])]),
    );
    return [0, { reconfigure: owner!.name, to }] as const;
  });
  return { name, change, steps };
}
