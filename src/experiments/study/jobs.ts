/** The jobs of a study: one that plans it, and one for each run. */
import { ok, recordOf, type InputError, type Result } from "../../base/index.ts";
import {
  boundedBelow,
  checksReferencedBy,
  createRun,
  evaluateRun,
  findMetric,
  findSkippedFaults,
  findUnbilledTraffic,
  Topology,
  type Measurement,
  type Verdict,
} from "../../scenario/index.ts";
import { describeRareFailures, whyShortForCost, whyShortForRequests } from "./short-run.ts";
import { parseVariant, type SweepSet, type SweepSource } from "../sweep/sweep.ts";
import { criteriaOf } from "./criteria.ts";
import { planStudy, type StudyPlan } from "./plan.ts";

export type StudyJob =
  | { readonly kind: "plan"; readonly only: readonly string[] }
  | {
      readonly kind: "run";
      readonly set: SweepSet;
      readonly seed: string;
      readonly maximized: readonly string[];
    };

export type StudyOutput = StudyPlan | StudyRun;

/** One run of one candidate in one quality scenario. */
export interface StudyRun {
  readonly fingerprint: string;
  /** One for each criterion. */
  readonly observations: readonly Observation[];
  /** The verdict of each of the scenario's `checks` that applies. */
  readonly checks: Readonly<Record<string, Verdict>>;
  /** The limit that stopped the run, if any. */
  readonly exceededLimit?: string;
  /** Describes a fault that had no effect. */
  readonly skippedFault?: string;
  /** Describes a backlog that keeps growing, although the requirements hold. */
  readonly growingBacklog?: string;
}

export interface Observation extends Measurement {
  /** Set for a requirement. */
  readonly verdict?: Verdict;
  /** What the run showed, if the requirement did not hold. */
  readonly evidence?: string;
}

/** The metrics that are only lower bounds if some traffic is not billed. */
const TRAFFIC_COSTS = ["cost", "traffic-cost", "cost-per-million-requests"];

export function runStudyJob(source: SweepSource, job: StudyJob): Result<StudyOutput, readonly InputError[]> {
  if (job.kind === "plan") return planStudy(source, job.only);
  const parsed = parseVariant(source, job.set);
  if (!parsed.ok) return parsed;
  const criteria = criteriaOf(parsed.value, job.maximized);
  const claims = criteria.flatMap(({ claim }) => claim ?? []);
  const objectives = criteria.flatMap(({ objective }) => objective ?? []);
  // Default checks would make every run record its history.
  const listed = parsed.value.document.checks === undefined ? [] : parsed.value.checks;
  const checks = Array.from(new Set([...listed, ...checksReferencedBy(claims)]));
  const scenario = { ...parsed.value, claims, checks, violations: [] };
  const run = createRun(scenario, { seed: job.seed, record: "least", analyzesRecovery: true });
  while (run.advance() === "running");
  const { cluster, exceededLimit } = run;
  const fingerprint = cluster.fingerprint();
  if (exceededLimit !== undefined) {
    const note = `the run stopped at its limit of ${exceededLimit}; raise run.limits, or shorten the run`;
    const observations = criteria.map(({ claim }) => ({
      value: null,
      note,
      ...(claim && { verdict: "unknown" as const, evidence: note }),
    }));
    return ok({ fingerprint, observations, checks: {}, exceededLimit });
  }
  const document = { ...scenario.document, checks };
  const report = evaluateRun({ ...scenario, document, metrics: [] }, cluster, {
    isObjective: true,
    omitsRecovery: true,
    bounded: claims.flatMap(({ expression }) => boundedBelow(expression)),
    objectives,
  });
  const unbilled = scenario.document.prices && findUnbilledTraffic(new Topology(scenario));
  const ofRequests = whyShortForRequests(scenario, run) ?? describeRareFailures(scenario, job.seed);
  const ofCost = whyShortForCost(scenario, run);
  const observations = criteria.map(({ claim, objective }): Observation => {
    const measured = objective && report.measurements![objectives.indexOf(objective)]!;
    const result = claim && report.claims[claims.indexOf(claim)]!;
    // A metric with its own end asks about that part of the run, not about the long term.
    const metric =
      objective?.request.toUs === undefined ? objective && findMetric(objective.request.name) : undefined;
    const short =
      metric === undefined || metric.readsRecovery ? undefined : metric.needsPrices ? ofCost : ofRequests;
    if (short !== undefined && (result?.verdict ?? "valid") === "valid")
      return { transient: short, ...measured!, ...(result && { verdict: "unknown", evidence: short }) };
    if (
      unbilled !== undefined &&
      typeof measured?.value === "number" &&
      TRAFFIC_COSTS.includes(objective!.request.name)
    ) {
      const verdict = result?.verdict === "invalid" ? "invalid" : "unknown";
      return {
        ...measured,
        bounds: [measured.value, Infinity],
        ...(result && { verdict, evidence: unbilled.slice(0, -1) }),
      };
    }
    if (claim === undefined || result === undefined) return measured!;
    // A month repeats the run, which overstates a cost that belongs to the warm-up.
    const atypical = measured?.value === null ? measured.note : measured?.transient;
    if (
      result.verdict === "invalid" &&
      atypical !== undefined &&
      findMetric(objective!.request.name)!.needsPrices
    )
      return { ...measured!, verdict: "unknown", evidence: `the run is not typical of a month: ${atypical}` };
    // `check(…) == valid` is false for a check without a verdict, but the run then shows no violation.
    const undecided = report.checks.find(
      ({ name, verdict }) =>
        verdict !== "valid" && verdict !== "invalid" && checksReferencedBy([claim]).includes(name),
    );
    const isUndecided = result.verdict === "invalid" && undecided !== undefined;
    const verdict = isUndecided ? "unknown" : result.verdict;
    const evidence = isUndecided ? `${undecided.name} has no verdict: ${undecided.why}` : result.found;
    return {
      ...(measured ?? { value: verdict === "unknown" ? null : Number(verdict === "valid") }),
      verdict,
      ...(verdict !== "valid" && { evidence }),
    };
  });
  const skipped = findSkippedFaults(scenario, job.seed, cluster).find(({ isPartial }) => !isPartial);
  const growingBacklog = report.claims.find((claim) => claim.growingBacklog !== undefined)?.growingBacklog;
  return ok({
    fingerprint,
    observations,
    checks: recordOf(
      report.checks.flatMap(({ name, verdict }) =>
        verdict === "inapplicable" || !listed.includes(name) ? [] : [[name, verdict] as const],
      ),
    ),
    ...(skipped && { skippedFault: `"${skipped.text}" had no effect: ${skipped.why}` }),
    ...(growingBacklog !== undefined && { growingBacklog }),
  });
}
