/** The jobs of a study: one that plans it, and one for each run. */
import { formatInstant, ok, recordOf, referencesIn, type InputError, type Result } from "../../base/index.ts";
import {
  boundedBelow,
  checksReferencedBy,
  createRun,
  evaluateRun,
  findMetric,
  findSkippedFaults,
  findUnbilledTraffic,
  plannedFaults,
  Topology,
  type Measurement,
  type Objective,
  type Scenario,
  type Verdict,
} from "../../scenario/index.ts";
import { describeRareFailures, whyShortForCost, whyShortForRequests } from "./short-run.ts";
import { parseVariant, type SweepSet, type SweepSource } from "../sweep/sweep.ts";
import { criteriaOf, limitsAverage } from "./criteria.ts";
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
/** The metrics that do not depend on the requests. */
const FIXED_COSTS = ["replica-cost", "storage-cost"];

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
  const finals = finalObjectivesOf(parsed.value, criteria, job.seed);
  const metrics = [
    ...parsed.value.metrics,
    ...Array.from(finals.values(), ({ request }) => ({ ...request, text: "" })),
  ];
  const scenario = { ...parsed.value, claims, checks, metrics, violations: [] };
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
  const measuredObjectives = [...objectives, ...finals.values()];
  const report = evaluateRun({ ...scenario, document, metrics: [] }, cluster, {
    isObjective: true,
    omitsRecovery: true,
    bounded: claims.flatMap(({ expression }) => boundedBelow(expression)),
    objectives: measuredObjectives,
  });
  const unbilled = scenario.document.prices && findUnbilledTraffic(new Topology(scenario));
  const ofRequests = whyShortForRequests(scenario, run) ?? describeRareFailures(scenario, job.seed);
  const { invoke, inFlight } = report.operations;
  const whyShort = (request: Objective["request"]): string | undefined => {
    // A metric with its own end asks about that part of the run, not about the long term.
    if (request.toUs !== undefined || findMetric(request.name)!.readsRecovery) return undefined;
    if (!findMetric(request.name)!.needsPrices) return ofRequests;
    return FIXED_COSTS.includes(request.name)
      ? undefined
      : whyShortForCost(scenario, run, inFlight / invoke, request.fromUs);
  };
  const observations = criteria.map(({ criterion, claim, objective }): Observation => {
    const measured = objective && report.measurements![objectives.indexOf(objective)]!;
    const result = claim && report.claims[claims.indexOf(claim)]!;
    const final =
      objective && report.measurements![measuredObjectives.indexOf(finals.get(objective)!)]?.value;
    const isMissedAtEnd =
      result?.verdict === "valid" &&
      typeof final === "number" &&
      (criterion.isHigherBetter ? final < criterion.limit! : final > criterion.limit!);
    const requests = objective
      ? [objective.request]
      : referencesIn(claim!.expression).flatMap(({ metric }) => metric ?? []);
    const short =
      requests.map(whyShort).find(Boolean) ??
      (isMissedAtEnd
        ? `it is missed from ${formatInstant(finals.get(objective!)!.request.fromUs!)} on, after the last fault, so a longer run may miss it. Limit its time span with \`from\` and \`to\``
        : undefined);
    if (short !== undefined && (result?.verdict ?? "valid") === "valid")
      return {
        transient: short,
        value: null,
        ...measured,
        ...(result && { verdict: "unknown", evidence: short }),
      };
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
    const atypical = measured?.value === null ? measured.note : (measured?.transient ?? short);
    if (
      result.verdict === "invalid" &&
      atypical !== undefined &&
      objective !== undefined &&
      findMetric(objective.request.name)!.needsPrices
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

/**
 * The time before a lasting fault dilutes an average. For each limit on one, returns the same objective for the second
 * half of the time after the last fault has started or ended.
 */
function finalObjectivesOf(
  scenario: Scenario,
  criteria: ReturnType<typeof criteriaOf>,
  seed: string,
): Map<Objective, Objective> {
  const changeUs = plannedFaults(scenario, seed)
    .flatMap(({ atUs, entry, disabled }) => {
      const fault = disabled || entry === undefined ? undefined : scenario.document.faults[entry]!;
      return fault === undefined ? [] : [atUs, atUs + (("for" in fault && fault.for) || 0)];
    })
    .reduce((latest, us) => (us < scenario.untilUs ? Math.max(latest, us) : latest), 0);
  const finalUs = Math.round((changeUs + scenario.untilUs) / 2);
  return new Map(
    criteria.flatMap(({ criterion, claim, objective }) => {
      if (claim === undefined || objective === undefined || !limitsAverage(criterion)) return [];
      const { name, fromUs = 0, toUs } = objective.request;
      return toUs !== undefined || fromUs >= changeUs || findMetric(name)!.readsRecovery === true
        ? []
        : [[objective, { ...objective, request: { ...objective.request, fromUs: finalUs } }] as const];
    }),
  );
}
