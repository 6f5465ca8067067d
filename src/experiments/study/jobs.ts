/** The jobs of a study: one that plans it, and one for each run. */
import { ok, recordOf, referencesIn, sum, type InputError, type Result } from "../../base/index.ts";
import {
  boundedBelow,
  checksReferencedBy,
  createRun,
  delayClaim,
  describeShortRun,
  evaluateRun,
  findMetric,
  findSkippedFaults,
  findUnbilledTraffic,
  fillingCache,
  growingBacklog as findGrowingBacklog,
  hasLoadEnded,
  isDelayed,
  isOpenEnded,
  limitsCount,
  Topology,
  type Measurement,
  type Objective,
  type Scenario,
  type Verdict,
} from "../../scenario/index.ts";
import { triggersOf } from "../counterfactuals/candidates.ts";
import { addRequests, type RequestCounts } from "../failed-requests.ts";
import { hasLoad } from "../mitigations/jobs.ts";
import { outcomesByOperation } from "../operation-outcomes.ts";
import {
  LONG_RUN_FACTOR,
  longRunSettings,
  parseVariant,
  type SweepSet,
  type SweepSource,
} from "../sweep/sweep.ts";
import { countCloseReads, hasObjectModel } from "./checks.ts";
import { criteriaOf, isAverage, type ParsedCriterion } from "./criteria.ts";
import { planStudy, type StudyPlan } from "./plan.ts";
import {
  describeIdleEnd,
  describeIdleFaults,
  describeRareDelay,
  describeRareFailures,
  describeStalledClients,
  isBilledByUse,
  repairTimeUs,
  whyShortForBudget,
  whyShortForCost,
  whyShortForRequests,
} from "./short-run.ts";

export type StudyJob =
  | { readonly kind: "plan"; readonly only: readonly string[] }
  | {
      readonly kind: "run";
      readonly set: SweepSet;
      readonly seed: string;
      readonly maximized: readonly string[];
      /** Requests a run that lasts `LONG_RUN_FACTOR` times the scenario's duration. */
      readonly isLong?: true;
    };

export type StudyOutput = StudyPlan | StudyRun;

/** One run of one candidate in one quality scenario. */
export interface StudyRun {
  readonly fingerprint: string;
  readonly untilUs: number;
  /** One for each criterion. */
  readonly observations: readonly Observation[];
  /** The verdict of each of the scenario's `checks` that applies. */
  readonly checks: Readonly<Record<string, Verdict>>;
  /** Set if a consistency model of objects is checked. See `countCloseReads`. */
  readonly closeReads?: number;
  /** Set if the run stopped early, as at a limit. The note of each observation gives the reason. */
  readonly isUnfinished?: true;
  /** Describes a fault that had no effect. */
  readonly skippedFault?: string;
  /** Describes a backlog that keeps growing, although the requirements hold. */
  readonly growingBacklog?: string;
  /** The requests that completed, and the work that was lost. */
  readonly requests?: RequestCounts;
  /** The number of successful requests whose response was degraded. */
  readonly degraded?: number;
  /** Set if no client sends until the end of the run, so that a longer run would add no requests. */
  readonly hasLoadEnded?: true;
  /** In a long run, the settings that extend it. */
  readonly set?: SweepSet;
  /** In a long run, set if a fault or a change in traffic makes its start differ from the rest. */
  readonly hasIncident?: true;
  /** In a long run, set if a cache is still filling at its end. */
  readonly isWarming?: true;
  /** The longest mean time to repair of the random failures that continue throughout the run, if there are any. */
  readonly repairUs?: number;
}

export interface Observation extends Measurement {
  /** Set for a requirement. */
  readonly verdict?: Verdict;
  /** What the run showed, if the requirement did not hold. */
  readonly evidence?: string;
  /** Set if the verdict is unknown because a longer run could change it. */
  readonly isUnconfirmed?: true;
  /** For each of the criterion's `parts`, the number of requests that it is computed from, or null. */
  readonly partRequests?: readonly (number | null)[];
  /** In a long run, the same criterion for the time that a normal run does not cover. */
  readonly later?: Observation & { readonly fromUs: number };
  /** In a long run, the value for its second half. */
  readonly last?: number | null;
}

type Report = ReturnType<typeof evaluateRun>;

/** The metrics that are only lower bounds if some traffic is not billed. */
const TRAFFIC_COSTS = ["cost", "traffic-cost", "cost-per-million-requests"];
const MONTHLY_USAGE_COSTS = ["cost", "request-cost", "traffic-cost"];
/** The metrics that look better if clients send nothing during an outage. */
const CLIENT_OUTCOME = /^(availability|(call-)?error-|(\w+-)?latency )/;
/** The metrics that do not depend on the requests. */
const FIXED_COSTS = ["replica-cost", "storage-cost"];

export function runStudyJob(source: SweepSource, job: StudyJob): Result<StudyOutput, readonly InputError[]> {
  if (job.kind === "plan") return planStudy(source, job.only);
  const normal = parseVariant(source, job.set);
  if (!normal.ok) return normal;
  const criteria = criteriaOf(normal.value, job.maximized);
  if (job.isLong !== true) return ok(measure(normal.value, criteria, job.seed));
  const { untilUs } = normal.value;
  const set = longRunSettings(normal.value);
  const long = parseVariant(source, [...job.set, ...set]);
  if (!long.ok) return ok(unfinished(criteria, LONG_RUN_FACTOR * untilUs, long.error[0]!.problem));
  // A limit on a count applies to a period of the normal duration. Other limits use all of the remaining time.
  const delaysUs = criteria.map((one) => (isCountLimit(one) ? long.value.untilUs - untilUs : untilUs));
  const delayed = criteria.map((one, at) => delayCriterion(one, delaysUs[at]!));
  const halves = criteria.flatMap(({ criterion, objective }, at) =>
    objective && isAverage(criterion)
      ? { at, ...delayCriterion({ criterion, objective }, Math.floor(long.value.untilUs / 2)) }
      : [],
  );
  const document = { ...long.value.document, checks: undefined };
  const run = measure({ ...long.value, document }, [...criteria, ...delayed, ...halves], job.seed, true);
  const last = new Map(
    halves.map(({ at }, index) => [at, run.observations[2 * criteria.length + index]!.value]),
  );
  return ok({
    ...run,
    set,
    observations: criteria.map((_, at) => ({
      ...run.observations[at]!,
      later: { ...run.observations[criteria.length + at]!, fromUs: delaysUs[at]! },
      last: last.get(at) ?? null,
    })),
    ...(triggersOf(normal.value, job.seed).length > 0 && { hasIncident: true }),
  });
}

function isCountLimit({ criterion, claim }: ParsedCriterion): boolean {
  const isMinimum = criterion.metric !== undefined && criterion.isHigherBetter;
  return claim !== undefined && !isAverage(criterion) && (isMinimum || limitsCount(claim.expression));
}

function delayCriterion({ criterion, claim, objective }: ParsedCriterion, delayUs: number): ParsedCriterion {
  const delay = (request: Objective["request"]): Objective["request"] =>
    isDelayed(request) ? { ...request, fromUs: (request.fromUs ?? 0) + delayUs } : request;
  return {
    criterion,
    ...(claim && { claim: delayClaim(claim, delayUs) }),
    ...(objective && {
      objective: {
        request: delay(objective.request),
        bounded: [...objective.bounded, ...objective.bounded.map(delay)],
      },
    }),
  };
}

/** Returns a run without results. */
function unfinished(criteria: readonly ParsedCriterion[], untilUs: number, note: string): StudyRun {
  const observations = criteria.map(({ claim }) => ({
    value: null,
    note,
    ...(claim && { verdict: "unknown" as const, evidence: note }),
  }));
  return { fingerprint: "", untilUs, observations, checks: {}, isUnfinished: true };
}

/** @param isLong - Whether this is the final, long run, which also checks for effects that are too slow to appear in it. */
function measure(
  parsed: Scenario,
  criteria: readonly ParsedCriterion[],
  seed: string,
  isLong = false,
): StudyRun {
  const { untilUs } = parsed;
  const claims = criteria.flatMap(({ claim }) => claim ?? []);
  const objectives = criteria.flatMap(({ objective, parts = [] }) => objective ?? parts);
  // Default checks would make every run record its history.
  const listed = parsed.document.checks === undefined ? [] : parsed.checks;
  const checks = Array.from(new Set([...listed, ...checksReferencedBy(claims)]));
  const metrics = objectives.map(({ request }) => ({ ...request, text: "" }));
  const scenario = { ...parsed, claims, checks, metrics, violations: [] };
  const run = createRun(scenario, { seed, record: "least", analyzesRecovery: true });
  while (run.advance() === "running");
  const { cluster, exceededLimit } = run;
  const fingerprint = cluster.fingerprint();
  if (exceededLimit !== undefined) {
    const note = `the run stopped at its limit of ${exceededLimit}; raise run.limits, or shorten the run`;
    return { ...unfinished(criteria, untilUs, note), fingerprint };
  }
  const document = { ...scenario.document, checks };
  const report = evaluateRun({ ...scenario, document, metrics: [] }, cluster, {
    isObjective: true,
    omitsRecovery: true,
    bounded: claims.flatMap(({ expression }) => boundedBelow(expression)),
    objectives,
  });
  const measurementOf = (objective: Objective): Measurement => {
    const measured = report.measurements![objectives.indexOf(objective)]!;
    const { value, bounds } = measured;
    const note = objective.request.name === "error-budget" ? whyShortForBudget(scenario, run) : undefined;
    return note === undefined || value === null
      ? measured
      : { ...measured, bounds: [bounds?.[0] ?? value, Infinity], note };
  };
  const unbilled = scenario.document.prices && findUnbilledTraffic(new Topology(scenario));
  const whyUnderstated = ({ name, toUs }: Objective["request"]): string | undefined =>
    (TRAFFIC_COSTS.includes(name) ? unbilled?.slice(0, -1) : undefined) ??
    (MONTHLY_USAGE_COSTS.includes(name) && toUs === undefined ? describeIdleEnd(scenario) : undefined);
  const cycle = isLong ? describeShortRun(scenario, untilUs) : undefined;
  const ofRequests = isLong
    ? (cycle ?? whyShortForRequests(scenario, run) ?? describeRareFailures(scenario, seed))
    : undefined;
  const { invoke } = report.operations;
  const whyShort = (request: Objective["request"]): string | undefined => {
    // A metric with an explicit end time is not about the long term.
    if (!isLong || request.toUs !== undefined || findMetric(request.name)!.readsRecovery) return undefined;
    if (!findMetric(request.name)!.needsPrices)
      return (
        ofRequests ??
        (/ (?:mean|sd|max)$/.test(request.name) ? describeRareDelay(scenario, invoke) : undefined)
      );
    return FIXED_COSTS.includes(request.name)
      ? undefined
      : (whyShortForCost(scenario, run, report.operations, request.fromUs) ??
          (isBilledByUse(scenario) ? cycle : undefined));
  };
  const observations = criteria.map(({ criterion, claim, objective, parts = [] }): Observation => {
    const measured = objective && measurementOf(objective);
    const result = claim && report.claims[claims.indexOf(claim)]!;
    const requests = objective
      ? [objective.request]
      : referencesIn(claim!.expression).flatMap(({ metric }) => metric ?? []);
    const stalled = requests
      .map(
        ({ name, of }) =>
          CLIENT_OUTCOME.test(name) && (describeStalledClients(scenario, of) ?? describeIdleFaults(scenario)),
      )
      .find((text) => typeof text === "string");
    // The direction of a compound requirement is not known, so it can also fail because of the stalled client.
    if (
      stalled !== undefined &&
      result !== undefined &&
      (result.verdict === "valid" || objective === undefined)
    )
      return { value: null, ...measured, verdict: "unknown", evidence: stalled };
    const short = requests.map(whyShort).find(Boolean);
    if (short !== undefined && result?.verdict !== "invalid")
      return {
        transient: short,
        value: null,
        ...measured,
        ...(result && { verdict: "unknown", evidence: short, isUnconfirmed: true }),
      };
    const understated = objective && whyUnderstated(objective.request);
    if (understated !== undefined && typeof measured?.value === "number") {
      const verdict = result?.verdict === "invalid" ? "invalid" : "unknown";
      return {
        ...measured,
        bounds: [measured.value, Infinity],
        note: understated,
        ...(result && { verdict, evidence: understated }),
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
    const limits = objective
      ? [[criterion, measured!] as const]
      : parts.map((part, at) => [criterion.parts![at]!, measurementOf(part)] as const);
    const [, uncertain] =
      limits.find(
        ([{ limit }, { bounds, note }]) =>
          bounds && note !== undefined && (limit === undefined || (bounds[0] <= limit && limit < bounds[1])),
      ) ?? [];
    const direction = result.verdict === "valid" ? "worse" : "better";
    const isOpen =
      uncertain?.note !== undefined &&
      (result.verdict === "valid" ||
        (result.verdict === "invalid" && uncertain === measured && uncertain.value !== criterion.limit));
    const { verdict, evidence } = isOpen
      ? {
          verdict: "unknown" as const,
          evidence: `it may be ${direction} than measured, because ${uncertain.note}`,
        }
      : verdictOf(claim, result, report);
    return {
      ...(measured ?? { value: verdict === "unknown" ? null : Number(verdict === "valid") }),
      // Unlike a program's invariants, whose names have a slash, checks examine the requests.
      ...(checksReferencedBy([claim]).some((name) => !name.includes("/")) && { requests: invoke }),
      verdict,
      ...(verdict !== "valid" && { evidence }),
      ...(result.isUnconfirmed === true && { isUnconfirmed: true }),
      ...(parts.length > 0 && { partRequests: parts.map((part) => measurementOf(part).requests ?? null) }),
    };
  });
  const skipped = findSkippedFaults(scenario, seed, cluster).find(({ isPartial }) => !isPartial);
  const hasEnded = !hasLoad(scenario) || hasLoadEnded(cluster, untilUs - 1);
  // Only a requirement without an end time examines the backlogs.
  const growingBacklog =
    hasEnded || !claims.some(isOpenEnded)
      ? findGrowingBacklog(cluster)
      : report.claims.find((claim) => claim.growingBacklog !== undefined)?.growingBacklog;
  const repairUs = repairTimeUs(scenario);
  return {
    fingerprint,
    untilUs,
    observations,
    checks: recordOf(
      report.checks.flatMap(({ name, verdict }) =>
        verdict === "inapplicable" || !listed.includes(name) ? [] : [[name, verdict] as const],
      ),
    ),
    ...(hasObjectModel(checks) && { closeReads: countCloseReads(cluster) }),
    ...(skipped && { skippedFault: `"${skipped.text}" had no effect: ${skipped.why}` }),
    ...(growingBacklog !== undefined && { growingBacklog }),
    requests: addRequests(undefined, report),
    degraded: sum(Array.from(outcomesByOperation(cluster).values(), ({ degraded }) => degraded)),
    ...(hasEnded && { hasLoadEnded: true }),
    ...(repairUs > 0 && { repairUs }),
    ...(isLong && fillingCache(cluster) !== undefined && { isWarming: true }),
  };
}

/** `check(…) == valid` is false for a check without a verdict, but the run then shows no violation. */
function verdictOf(
  claim: Scenario["claims"][number],
  result: Report["claims"][number],
  { checks }: Report,
): { verdict: Verdict; evidence: string } {
  const undecided = checks.find(
    ({ name, verdict }) =>
      verdict !== "valid" && verdict !== "invalid" && checksReferencedBy([claim]).includes(name),
  );
  return result.verdict === "invalid" && undecided !== undefined
    ? { verdict: "unknown", evidence: `${undecided.name} has no verdict: ${undecided.why}` }
    : { verdict: result.verdict, evidence: result.found };
}
