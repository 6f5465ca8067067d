/** The jobs of a counterfactual analysis: three that plan it, and one for each run. */
import { isDeepEqual, ok, type InputError, type Result } from "../../base/index.ts";
import {
  BAD_REQUESTS,
  BLOCKED_CLIENTS,
  clientGroupsOf,
  createRun,
  disturbancesOf,
  firstAlertUs,
  measureImpact,
  singleRunRecording,
  toSettingTexts,
  type Impact,
  type MeasuredRun,
  type Scenario,
  type Yardstick,
} from "../../scenario/index.ts";
import { claimedMitigations, hasLoad, planMitigations } from "../mitigations/jobs.ts";
import type { Mitigation } from "../mitigations/mitigation.ts";
import { safeguardsOf } from "../mitigations/safeguards.ts";
import { MORE_CAPACITY } from "../mitigations/standard.ts";
import { metricsSetting } from "../sweep/prepare-sweep.ts";
import { parseVariant, type SweepSet, type SweepSource } from "../sweep/sweep.ts";
import { candidatesOf, type Candidate } from "./candidates.ts";
import { describeChange } from "./setting-text.ts";

export type CounterfactualJob =
  | { readonly kind: "incident"; readonly seed: string | undefined }
  | { readonly kind: "budget"; readonly seed: string }
  | { readonly kind: "changes"; readonly seed: string; readonly harms: Impact["harms"] }
  | { readonly kind: "run"; readonly set: SweepSet; readonly seed: string; readonly yardstick: Yardstick };

export type CounterfactualOutput =
  | ({ readonly kind: "incident" } & IncidentRun)
  | { readonly kind: "budget"; readonly budget: ErrorBudget | undefined }
  | ({ readonly kind: "changes" } & Changes)
  | ({ readonly kind: "run" } & Omit<MeasuredRun, "yardstick">)
  /** The settings do not form a valid scenario. */
  | { readonly kind: "invalid" };

/** The run as it happened. */
interface IncidentRun extends MeasuredRun {
  readonly seed: string;
  /** The scenario as it is written. */
  readonly written: Scenario["written"];
  /** The scenario's `view.incident`, which relates the run to the records of a real incident. */
  readonly records: NonNullable<NonNullable<Scenario["document"]["view"]>["incident"]>;
}

/** The changes to try. There are none unless the run is a complete run of an incident. */
interface Changes {
  readonly candidates: readonly Candidate[];
  readonly mitigations: readonly Mitigation[];
}

export interface IncidentPlan extends IncidentRun, Changes {
  /** Undefined if the clients generate no sustained load, or the run is incomplete. */
  readonly budget: ErrorBudget | undefined;
}

/** The values of `error-budget` and `time-to-detect 1h`. */
export interface ErrorBudget {
  /** The overrides that make a run report these metrics. */
  readonly set: SweepSet;
  /** Whether every client group has an SLO. The default applies to the others. */
  readonly hasSlo: boolean;
  readonly spent: MetricValue;
  readonly detectionMs: MetricValue;
  /** The time at which the alert fires, if `detectionMs` has a value. */
  readonly alertUs?: number;
}

interface MetricValue {
  readonly value: number | null;
  /** The assumption behind the value, or the reason why there is none. */
  readonly note: string | undefined;
}

const BUDGET_METRICS = ["error-budget", "time-to-detect 1h"] as const;

export function runCounterfactualJob(
  source: SweepSource,
  job: CounterfactualJob,
): Result<CounterfactualOutput, readonly InputError[]> {
  const parsed = parseVariant(source, job.kind === "run" ? job.set : []);
  if (!parsed.ok) return job.kind === "run" ? ok({ kind: "invalid" }) : parsed;
  const scenario = parsed.value;
  switch (job.kind) {
    case "incident": {
      const { seed = scenario.seed } = job;
      const records = scenario.document.view?.incident ?? {};
      return ok({
        kind: "incident",
        seed,
        written: scenario.written,
        records,
        ...measureImpact(scenario, seed),
      });
    }
    case "budget":
      return ok({ kind: "budget", budget: measureBudget(source, scenario, job.seed) });
    case "changes":
      return ok({ kind: "changes", ...changesOf(source, scenario, job.seed, job.harms) });
    case "run": {
      const { impact, fingerprint, untriggered, skippedEntries } = measureImpact(
        scenario,
        job.seed,
        job.yardstick,
      );
      return ok({ kind: "run", impact, fingerprint, untriggered, skippedEntries });
    }
  }
}

/** @param harms - The significant harms of the incident. */
function changesOf(source: SweepSource, scenario: Scenario, seed: string, harms: Impact["harms"]): Changes {
  const isOverload = harms.some(
    ({ id, atUs }) => id === BAD_REQUESTS || id === BLOCKED_CLIENTS || atUs !== undefined,
  );
  const standard = isOverload && hasLoad(scenario) ? planMitigations(source, seed, () => false) : undefined;
  const second = scenario.document.pair?.sides[1];
  const mitigations = [
    ...(second === undefined
      ? []
      : [{ name: second.name, change: second.description ?? "", set: toSettingTexts(second.with) }]),
    ...claimedMitigations(source, scenario, () => true).map((one) => ({
      name: one.change,
      change: one.set.map(([path, value]) => describeChange(scenario, path, value)).join("; "),
      set: one.set,
    })),
    ...(standard?.ok === true ? standard.value.variants : safeguardsOf(scenario)),
  ];
  /** Keeps the first of the changes that give the same scenario, if it differs from the original. */
  const distinct = <T>(
    changes: readonly T[],
    setOf: (change: T) => SweepSet,
    keepsInvalid: (change: T) => boolean,
  ): T[] => {
    const known = [scenario.document];
    return changes.filter((change) => {
      const changed = parseVariant(source, setOf(change));
      if (!changed.ok) return keepsInvalid(change);
      if (known.some((one) => isDeepEqual(one, changed.value.document))) return false;
      return known.push(changed.value.document) > 0;
    });
  };
  const candidates = candidatesOf(scenario, seed, (set) => parseVariant(source, set));
  // Without a trigger, the system may be too small for its normal load.
  const larger = mitigations.find(({ name }) => name === MORE_CAPACITY);
  if (larger !== undefined && candidates.every(({ kind }) => kind !== "fault"))
    candidates.push({
      kind: "setting",
      name: "the capacity of the bottleneck",
      instead: larger.change,
      set: larger.set,
    });
  return {
    candidates: [
      // These differ from each other, and validating each removal would cost as much as a run.
      ...candidates.filter(({ entries }) => entries !== undefined),
      // Omit the settings that the scenario requires. Other candidates that cannot be removed are reported as unknown.
      ...distinct(
        candidates.filter(({ entries }) => entries === undefined),
        ({ set }) => set,
        ({ kind, isDependency }) => kind === "fault" || kind === "rule" || isDependency === true,
      ),
    ],
    mitigations: distinct(
      mitigations,
      ({ set }) => set,
      () => false,
    ),
  };
}

function measureBudget(source: SweepSource, original: Scenario, seed: string): ErrorBudget | undefined {
  if (!hasLoad(original)) return undefined;
  const set = [metricsSetting(original, BUDGET_METRICS)];
  const parsed = parseVariant(source, set);
  if (!parsed.ok) return undefined;
  const metrics = parsed.value.metrics.filter(({ text }) => BUDGET_METRICS.some((name) => name === text));
  const scenario = { ...parsed.value, claims: [], checks: [], metrics };
  const run = createRun(scenario, { ...singleRunRecording(scenario), recordsCalls: false, seed });
  while (run.advance() === "running");
  const result = run.result({ omitsRecovery: true, countsDiscarded: false });
  const [spent, detectionMs] = BUDGET_METRICS.map((name) => ({
    value: result.metrics[name] ?? null,
    note: result.metricNotes?.[name] ?? result.whyUnknown?.[name],
  }));
  return {
    set,
    hasSlo: clientGroupsOf(scenario.document).every(
      ({ workload }) => (workload as { slo?: unknown }).slo !== undefined,
    ),
    spent: spent!,
    detectionMs: detectionMs!,
    ...(detectionMs!.value !== null && {
      alertUs: firstAlertUs(
        run.cluster,
        "1h",
        disturbancesOf(run.cluster, scenario.untilUs).find(({ hadEffect }) => hadEffect)!.fromUs,
      ),
    }),
  };
}
