/** The jobs of a comparison of mitigations: one that plans it, and one for each run. */
import {
  formatDuration,
  formatTime,
  formatVariantName,
  ok,
  type InputError,
  type Result,
} from "../../base/index.ts";
import {
  clientGroupsOf,
  createRun,
  loadOverTime,
  plannedFaults,
  type Diagnosis,
  type LoadOverTime,
  type Recovery,
  type Run,
  type Scenario,
} from "../../scenario/index.ts";
import { parseCombination, parseVariant, type SweepSet, type SweepSource } from "../sweep/sweep.ts";
import type { Mitigation, SkippedMitigation } from "./mitigation.ts";
import { Reconfigurations } from "./reconfigured.ts";
import { describeBaseline, furtherCapacity, MORE_CAPACITY, standardMitigations } from "./standard.ts";

export type MitigationJob =
  /** Diagnoses one run, by default with the scenario's seed, and derives the mitigations from it. */
  | { readonly kind: "plan"; readonly seed?: string | undefined }
  | {
      readonly kind: "run";
      readonly set: SweepSet;
      readonly seed: string;
      /** See `MitigationRanking.offeredAt`. */
      readonly offeredAt?: string | undefined;
      /** Multiplies the duration of the run. */
      readonly stretch?: number;
    };

export type MitigationOutput = MitigationPlan | MitigationRun;

export interface MitigationPlan {
  readonly kind: "plan";
  readonly title: string;
  readonly diagnosis: Diagnosis | undefined;
  /** The unchanged scenario, followed by the mitigations. Empty if the scenario has no load to mitigate. */
  readonly variants: readonly Mitigation[];
  readonly skipped: readonly SkippedMitigation[];
}

export interface MitigationRun extends LoadOverTime {
  readonly kind: "run";
  /** Undefined if the run has no fault. */
  readonly recovery: Recovery | undefined;
  /** Whether the run exceeded `run.limits`. Its other fields are then incomplete. */
  readonly hasStoppedEarly: boolean;
}

/** Replaces what the scenario measures. The metric makes a run sample its clients' counters. */
const MEASURED: SweepSet = [
  ["claims", "[]"],
  ["metrics", "[offered-load]"],
];

export function runMitigationJob(
  source: SweepSource,
  job: MitigationJob,
): Result<MitigationOutput, readonly InputError[]> {
  if (job.kind === "plan") return planMitigations(source, job.seed);
  const set: SweepSet = [...job.set, ...MEASURED, ["checks", "[]"]];
  let scenario = parseCombination(source, set);
  if (scenario.ok && job.stretch !== undefined) {
    const until = formatDuration(job.stretch * scenario.value.untilUs);
    scenario = parseCombination(source, [...set, ["run.until", until]]);
  }
  if (!scenario.ok) return scenario;
  const run = runToEnd(scenario.value, job.seed);
  const { recovery, exceededLimit } = run.result({ acceptsOutage: true });
  return ok({
    kind: "run",
    recovery,
    hasStoppedEarly: exceededLimit !== undefined,
    ...loadOverTime(run.cluster, scenario.value.limits, job.offeredAt),
  });
}

/** Runs a scenario with the least recording that the recovery analysis needs. */
export function runToEnd(scenario: Scenario, seed: string, untilUs = scenario.untilUs): Run {
  const run = createRun(scenario, { seed, untilUs, record: "least", analyzesRecovery: true });
  while (run.advance() === "running");
  return run;
}

function diagnosisOf(run: Run): Diagnosis | undefined {
  return run.result({ diagnoses: true, acceptsOutage: true }).diagnosis;
}

/** Returns whether a scenario's clients send requests at a rate or in a closed loop, as opposed to only a script. */
export function hasLoad({ document }: Scenario): boolean {
  return clientGroupsOf(document).some(
    ({ workload }) =>
      (workload as { rate?: unknown }).rate !== undefined ||
      (workload as { thinkTime?: unknown }).thinkTime !== undefined,
  );
}

/** @param isRelevant - Selects claims by their expression. Default: those about recovery or successful requests. */
export function planMitigations(
  source: SweepSource,
  seed: string | undefined,
  isRelevant = (expect: string): boolean => /recover|availability|goodput|operations-ok/.test(expect),
): Result<MitigationPlan, readonly InputError[]> {
  const parsed = parseVariant(source, []);
  if (!parsed.ok) return parsed;
  const scenario = parsed.value;
  const plan = { kind: "plan", title: scenario.title } as const;
  if (!hasLoad(scenario)) return ok({ ...plan, diagnosis: undefined, variants: [], skipped: [] });
  // Of the checks, the diagnosis needs only the one for deadlocks.
  const checks = scenario.checks.includes("no-deadlock") && scenario.document.run.record !== "metrics";
  const measuring: SweepSet = [...MEASURED, ["checks", checks ? "[no-deadlock]" : "[]"]];
  const measured = parseVariant(source, measuring);
  if (!measured.ok) return measured;
  const diagnose = (one: Scenario): Diagnosis | undefined =>
    diagnosisOf(runToEnd(one, seed ?? scenario.seed));
  const baseline = runToEnd(measured.value, seed ?? scenario.seed);
  const diagnosis = diagnosisOf(baseline);
  const variants: Mitigation[] = [
    { name: "Baseline", change: describeBaseline(scenario, diagnosis), set: [] },
  ];
  const skipped: SkippedMitigation[] = [];
  const known = new Set([JSON.stringify(scenario.written)]);
  const changes = new Reconfigurations(scenario, baseline.cluster, diagnosis?.toUs ?? scenario.untilUs);
  const current = parseVariant(source, changes.inForce);
  const { disabled } = changes;
  const earlier = disabled.length === 0 ? undefined : parseVariant(source, [...measuring, ...disabled]);
  const sized = withLowerCapacity(diagnosis, earlier?.ok === true ? diagnose(earlier.value) : undefined);
  const nextStep = (applied: Mitigation): Mitigation | undefined => {
    const changed = parseVariant(source, [...changes.redirect(applied).set, ...measuring]);
    const settings = parseVariant(source, [...changes.inForce, ...applied.set]);
    return changed.ok && settings.ok ? furtherCapacity(settings.value, diagnose(changed.value)) : undefined;
  };
  const standard = standardMitigations(current.ok ? current.value : scenario, sized).map((one) =>
    "reason" in one ? one : changes.redirect(one.name === MORE_CAPACITY ? repeated(one, nextStep) : one),
  );
  for (const one of [...standard, ...claimedMitigations(source, scenario, isRelevant)]) {
    if ("reason" in one) {
      skipped.push(one);
      continue;
    }
    const changed = parseVariant(source, one.set);
    if (!changed.ok) skipped.push({ name: one.name, reason: changed.error[0]!.problem });
    if (!changed.ok || known.has(JSON.stringify(changed.value.written))) continue;
    known.add(JSON.stringify(changed.value.written));
    const namesakes = variants.filter(({ name }) => name.replace(/ \(\d+\)$/, "") === one.name).length;
    variants.push(namesakes === 0 ? one : { ...one, name: `${one.name} (${namesakes + 1})` });
  }
  return ok({ ...plan, diagnosis, variants, skipped });
}

/** The number of times that a mitigation doubles a limit, at the same or at different systems. */
const MAX_STEPS = 4;

/** Extends a mitigation for as long as `nextStep` finds that the result needs another change. */
function repeated(first: Mitigation, nextStep: (applied: Mitigation) => Mitigation | undefined): Mitigation {
  let applied = first;
  const changes = [first.change];
  while (changes.length < MAX_STEPS) {
    const step = nextStep(applied);
    if (step === undefined) break;
    changes.push(step.change);
    applied = { ...first, set: Array.from(new Map([...applied.set, ...step.set])) };
  }
  return changes.length === 1 ? first : { ...applied, change: describeDoublings(changes) };
}

/** Multiplies changes such as "2× concurrency at api, db" and "2× concurrency at db" for each setting and system. */
function describeDoublings(changes: readonly string[]): string {
  const doublings = changes
    .flatMap((change) => change.split("; "))
    .flatMap((change) => {
      const [setting, systems = ""] = change.replace("2× ", "").split(" at ");
      return systems.split(", ").map((system) => ({ setting, system }));
    });
  const totals = Array.from(
    Map.groupBy(doublings, ({ setting, system }) => `${setting} ${system}`).values(),
    (same) => ({ change: `${1 << same.length}× ${same[0]!.setting}`, system: same[0]!.system }),
  );
  return Array.from(
    Map.groupBy(totals, ({ change }) => change),
    ([change, group]) => [change, group.map(({ system }) => system).join(", ")].filter(Boolean).join(" at "),
  ).join("; ");
}

/**
 * Takes the capacity from the diagnosis without the reconfigurations, if the same bottleneck has less there.
 * Limits apply from the start, so those that are sized for a later scale-up would not prevent the outage.
 */
function withLowerCapacity(
  final: Diagnosis | undefined,
  earlier: Diagnosis | undefined,
): Diagnosis | undefined {
  const [now, before] = [final?.bottleneck, earlier?.bottleneck];
  if (earlier?.isOngoing !== true || now?.capacity === undefined || before?.capacity === undefined)
    return final;
  if (earlier.path.join() !== final!.path.join() || before.capacity >= now.capacity) return final;
  return { ...final!, admitted: earlier.admitted!, bottleneck: { ...now, capacity: before.capacity } };
}

/**
 * Returns the variants in the scenario's claims whose expression `isRelevant`. A variant with another load,
 * seed, duration or fault faces a different problem, so it is not a mitigation. It may add faults, such as `reconfigure`.
 */
export function claimedMitigations(
  source: SweepSource,
  scenario: Scenario,
  isRelevant: (expect: string) => boolean,
): Mitigation[] {
  const faultsOf = (one: Scenario) => plannedFaults(one, scenario.seed).filter(({ disabled }) => !disabled);
  const keyOf = ({ atUs, text }: ReturnType<typeof faultsOf>[number]): string => `${atUs} ${text}`;
  const problemOf = (one: Scenario): string =>
    JSON.stringify([
      one.seed,
      one.untilUs,
      clientGroupsOf(one.document).map(({ workload }) => ({ ...workload, policy: undefined })),
    ]);
  const known = new Set(faultsOf(scenario).map(keyOf));
  return scenario.variantClaims.flatMap(({ description, set }) => {
    const isIncluded = scenario.document.claims?.some(
      (claim) => claim.description === description && isRelevant(claim.expect),
    );
    const variant = isIncluded && set.length > 0 ? parseVariant(source, set) : undefined;
    if (variant?.ok !== true || problemOf(variant.value) !== problemOf(scenario)) return [];
    const faults = faultsOf(variant.value);
    const [added, ...others] = faults.filter((fault) => !known.has(keyOf(fault)));
    if (faults.length - others.length - (added === undefined ? 0 : 1) < known.size) return [];
    const name = formatVariantName(set);
    return {
      name: added === undefined ? name : `${name} at ${formatTime(added.atUs)}`,
      change: description.replace(/^\d+\.\s+/, "").replace(/\.$/, ""),
      set,
    };
  });
}
