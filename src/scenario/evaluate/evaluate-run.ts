import { formatList, recordOf, valuesOf } from "../../base/index.ts";
import type { Cluster } from "../../runtime/index.ts";
import { toOperations, type EntryType } from "../../history/index.ts";
import {
  MIN_REPORTED_BACKLOG,
  RunMetrics,
  sumCounts,
  type Coverage,
  type Recovery,
} from "../../metrics/index.ts";
import { isSelfCheck, NO_HISTORY, outcomeOf, type CheckResult } from "./checks.ts";
import type { Claim, ClaimResult } from "../claims/claim.ts";
import { checksAskedFor } from "../claims/checks-asked-for.ts";
import { judgeClaim } from "../claims/judge-claim.ts";
import { describeShortRun } from "../topology/cycles.ts";
import {
  computeBounds,
  computeCoverage,
  computeMetric,
  computeNote,
  whyMissing,
} from "../metrics/compute-metric.ts";
import { DELIVERY_CHECKS } from "./delivery-checks.ts";
import { countUndelivered, deliveriesOf } from "./delivery.ts";
import { isUpdate } from "./missing-updates.ts";
import { discarded } from "../metrics/stores/discarded-writes.ts";
import { failedElections, failedTakeovers } from "../metrics/stores/election-metrics.ts";
import type { ExtraRunOptions } from "../metrics/recovery/extra-run.ts";
import { hasSizedUpdates, lostUpdates } from "../metrics/stores/lost-updates.ts";
import { knownMetric } from "../metrics/metric-names.ts";
import { requiresHistory } from "../metrics/metric-request.ts";
import type { RunView } from "../metrics/metric.ts";
import { costValue } from "../metrics/objective-value.ts";
import { recoveryOfView } from "../metrics/recovery/recovery.ts";
import { outcomesOfRun } from "../metrics/operation-metrics.ts";
import { countOverdue, findFinalOutage } from "../metrics/overdue.ts";
import {
  discardsOf,
  growingBacklog,
  growingInFlight,
  largeBacklog,
  pendingCooldown,
  type Discards,
} from "../metrics/recovery/recovery-evidence.ts";
import { whyUnreached } from "../metrics/unreached.ts";
import { runChecks } from "./run-check.ts";
import { worstVerdict, type Scenario, type Verdict } from "../scenario.ts";
import { storesWithForwarded } from "./forwarded-updates.ts";
import { findSkippedChecks } from "./skipped-checks.ts";
import type { Outcomes } from "../metrics/operation-metrics.ts";
import { findSplitSessions } from "./split-sessions.ts";
import { findStalledDeliveries, withMissingDeliveries } from "./stalled-deliveries.ts";
import { storesOf } from "../topology/called-stores.ts";
import type { Store } from "./store-histories.ts";
import { withKeyNames, workloadKinds } from "./store-histories.ts";
import { hasUnstoredWrites } from "../topology/request-paths.ts";
import { summarizeRun, type Summary } from "./summary.ts";

const NOT_OVER = "the run is not over";

type OperationCounts = Readonly<Record<EntryType | "inFlight", number>>;

/** Verdicts, claims and metrics over a run, or over as much of it as there is: final once it is done. */
export interface Judgement {
  readonly summary: Summary;
  readonly done: boolean;
  /** Operations by outcome. `info` includes those in flight, as in the history. */
  readonly operations: OperationCounts;
  readonly checks: readonly CheckResult[];
  /** Default checks that were not run, with the reason; given where there are some. They do not affect the verdict. */
  readonly skippedChecks?: readonly CheckResult[];
  readonly claims: readonly ClaimResult[];
  /** In each metric's own unit; null where the run gives none. */
  readonly metrics: readonly (readonly [name: string, value: number | null])[];
  /** For each latency and availability among `metrics`, the requests that it is computed from. */
  readonly coverage: Readonly<Record<string, Coverage>>;
  /** Given for a finished run with a fault and with clients that have a rate or a think time. */
  readonly recovery?: Recovery;
  /** The worst of checks and claims; at best unknown for a run that is not done, or to which none of its checks applies. */
  readonly verdict: Verdict;
  /** By metric, why its value is null, if known. An unfinished run and a search only report times that were not reached. */
  readonly whyUnknown?: Readonly<Record<string, string>>;
  /** By metric, what qualifies its value, such as an assumption. Not given in a search. */
  readonly metricNotes?: Readonly<Record<string, string>>;
  /** With `JudgeOptions.isObjective`: by metric, why its value is infinite. */
  readonly whyUnbounded?: Readonly<Record<string, string>>;
  /** See `RunResult.metricBounds`. */
  readonly metricBounds?: Readonly<Record<string, readonly [low: number, high: number]>>;
  /** With `JudgeOptions.isObjective`: the outcomes of the requests of all clients. */
  readonly requests?: Outcomes;
  /** With `JudgeOptions.isObjective`: the queues, streams and caches that discarded messages or lost writes. */
  readonly discards?: readonly Discards[];
  /** See `JudgeOptions.countsDiscarded`; given where there are some. */
  readonly discarded?: number;
}

export interface JudgeOptions {
  /** Evaluates claims and metrics as the condition and the cost of a search, which cannot be improved by leaving requests unserved. See `objectiveValue`. */
  readonly isObjective?: boolean;
  /** Counts the acknowledged updates that the store threw away, unless the document does: all checks may hold without them. */
  readonly countsDiscarded?: boolean;
  /** The run has other settings than the scenario's own, so a violation that the scenario expects is allowed but not required. */
  readonly isVariant?: boolean;
  /** Asked now and then by costly checks; true ends them with `unknown`. Wall time comes in here. */
  readonly shouldStop?: () => boolean;
  /** See `ExtraRunOptions.limitName`. */
  readonly limitName?: string;
  /** Reports the progress of the additional runs that check a recovery verdict. */
  readonly onProgress?: ExtraRunOptions["onProgress"];
}

export function judge(scenario: Scenario, cluster: Cluster, options: JudgeOptions = {}): Judgement {
  const done = isDone(cluster);
  const history = valuesOf(cluster.history);
  const operations = toOperations(history);
  const counted = cluster.observer instanceof RunMetrics ? cluster.observer : undefined;
  const named = withKeyNames(operations, cluster);
  const stores = storesWithForwarded(storesOf(scenario, cluster, operations), named, cluster);
  const asked = done ? checksAskedFor(scenario.claims) : [];
  const untilUs = done ? cluster.spec.untilUs : cluster.nowUs;
  const run = { cluster, counted, stores, operations: named, untilUs, ...options };
  // A default check covers only the stores whose clients call for it. A check that a claim names covers all.
  const storesFor = (name: string) =>
    scenario.document.checks !== undefined || name.includes("/")
      ? stores
      : stores.filter(({ defaultChecks }) => defaultChecks.includes(name));
  const complete = scenario.checks.filter((name) => storesFor(name).length === stores.length);
  const judged = runChecks([...new Set([...complete, ...asked])], run);
  const checks = scenario.checks
    .map((name) =>
      complete.includes(name)
        ? judged.find((check) => check.name === name)!
        : withScope(runChecks([name], { ...run, stores: storesFor(name) })[0]!, storesFor(name), stores),
    )
    .map((check) => {
      // An unfinished run may yet have the violation that the scenario expects.
      const isWaived = (options.isVariant === true || !done) && check.verdict !== "invalid";
      if (scenario.violations.includes(check.name) && !isWaived) return withExpectation(check);
      // A scenario that lists a self-check by name wants to see its verdict.
      return isSelfCheck(check.name) && scenario.document.checks?.includes(check.name) !== true
        ? { ...check, isSelfCheck: true as const }
        : check;
    });
  const notes = valuesOf(cluster.notes);
  const view: RunView = {
    cluster,
    fromUs: 0,
    untilUs,
    extraRuns: {
      budget: scenario.limits,
      shouldStop: options.shouldStop,
      limitName: options.limitName,
      onProgress: options.onProgress,
    },
    notes,
    operations: named,
    kindOf: workloadKinds(scenario, cluster),
    ...(counted === undefined ? {} : { counted }),
  };
  const claims = scenario.claims.map((claim) => ({
    ...(done
      ? judgeClaim(claim, {
          view,
          checks: judged,
          ...(options.isObjective === true
            ? { bounded: [], shortRun: describeShortRun(scenario, view.untilUs) }
            : {}),
        })
      : notYet(claim)),
    ...(claim.isForOtherSettings && { isForOtherSettings: claim.isForOtherSettings }),
  }));
  const verdicts = [...checks.map(outcomeOf), ...claims.map(({ verdict }) => verdict)];
  const requests = outcomesOfRun(view);
  // Without clients, a scenario can be about its invariants or claims, such as those of an election.
  const hasSubject = claims.length > 0 || checks.some(({ name }) => name.includes("/"));
  const isIdle =
    done && requests.started === 0 && (!hasSubject || cluster.nodes.some(({ isReplica }) => !isReplica));
  // The default check of a store without traffic says nothing about a run in which other systems have some.
  const relevant = checks.filter(
    ({ name }) =>
      complete.includes(name) ||
      storesFor(name).some((store) => store.operations.length > 0) ||
      isIdle ||
      counted !== undefined,
  );
  if (!done || (claims.length === 0 && (isIdle || foundNothingToJudge(relevant)))) verdicts.push("unknown");
  const skippedChecks = findSkippedChecks(scenario, stores);
  const isCounting = done && options.countsDiscarded === true && counted === undefined;
  const isAsked = scenario.metrics.some(({ text }) => text === discarded.name);
  const countsLoss = isCounting && !hasUnstoredWrites(cluster);
  const lost = countsLoss ? discarded.compute(view) : null;
  const recovery = done ? recoveryOfView(view) : undefined;
  const unreached = scenario.metrics.map((metric) => {
    // Without `to`, a recovery verdict is about the last fault of the run, which may not have started yet.
    const needsEnd = knownMetric(metric.name)!.readsRecovery && metric.toUs === undefined;
    return whyUnreached(metric, view) ?? (needsEnd && !done ? NOT_OVER : undefined);
  });
  const costs =
    done && options.isObjective === true
      ? scenario.metrics.map((metric, index) =>
          unreached[index] === undefined ? costValue(metric, view) : undefined,
        )
      : undefined;
  const unbounded = scenario.metrics.flatMap(({ text }, index) => {
    const cost = costs?.[index];
    return cost?.value === Infinity ? [[text, cost.note ?? cost.text ?? ""] as const] : [];
  });
  const coverage = scenario.metrics.flatMap((metric, index) => {
    if (unreached[index] !== undefined) return [];
    const inRun = computeCoverage(metric, view);
    const covered = inRun && (costs?.[index]!.coverage ?? inRun);
    return covered === undefined ? [] : [[metric.text, covered] as const];
  });
  const { document } = scenario;
  const hasDeliveryCheck = checks.some(({ name }) => Object.hasOwn(DELIVERY_CHECKS, name));
  const deliveries =
    done &&
    counted === undefined &&
    (isCounting || hasDeliveryCheck) &&
    cluster.nodes.some(({ program }) => program.owes !== undefined)
      ? deliveriesOf(cluster, view.notes, view.operations)
      : [];
  const inFlight = requests.started - requests.succeeded - requests.failed;
  // Counting takes a pass over the history, which the runs of an experiment make only if they did not recover.
  const countsOverdue = done && (options.countsDiscarded === true || recovery?.kind === "not-recovered");
  const hasAcknowledged = countsLoss && view.operations.some((one) => isUpdate(one) && one.type === "ok");
  const growth =
    done && recovery === undefined
      ? (growingBacklog(cluster) ?? (inFlight >= MIN_REPORTED_BACKLOG ? growingInFlight(cluster) : undefined))
      : undefined;
  const pending = growth === undefined ? undefined : pendingCooldown(cluster, cluster.spec.untilUs);
  const discards = discardsOf(view);
  const losses = discards.filter((one) => one.discarded + one.unflushed > 0);
  const summary = summarizeRun({
    checks: relevant,
    claims,
    requests,
    isIdle,
    failedTakeovers: done ? failedTakeovers(view) : [],
    failedElections: done ? failedElections(view) : [],
    splitSessions: findSplitSessions(scenario, view, checks),
    mismatches: countMismatches(view),
    recovery,
    overdue: countsOverdue && inFlight > 0 ? countOverdue(view) : undefined,
    outageSinceUs: countsOverdue ? findFinalOutage(view) : undefined,
    growingBacklog: pending === undefined ? growth : `${growth!}, but ${pending}`,
    largeBacklog: done && growth === undefined ? largeBacklog(cluster) : undefined,
    stalled: done && growth === undefined ? findStalledDeliveries(cluster) : [],
    lostUpdates: countsLoss ? (lost ?? lostUpdates.compute(view) ?? undefined) : undefined,
    lossKind: lost !== null ? "discarded" : countsLoss && hasSizedUpdates(view) ? "amount" : "updates",
    whyLossIsUnknown: hasAcknowledged && lost === null ? discarded.whyUnknown!(view) : undefined,
    // Where there is a recovery verdict, it reports backlogs, unless a delivery check would lead the summary.
    undelivered: recovery === undefined || hasDeliveryCheck ? countUndelivered(deliveries, view.untilUs) : 0,
    skippedChecks,
    discards: done ? withMissingDeliveries(discards, cluster) : discards,
    duplicates: deliveries.map(({ system, doubled }) => [doubled.length, `in "${system}"`]),
    stoppedEarly: done ? undefined : `at ${untilUs / 1e6} s of ${cluster.spec.untilUs / 1e6} s`,
    isAboutChecks:
      document.concept !== "overload" &&
      (document.services === undefined || document.checks !== undefined) &&
      !isReadOnlyRecovery(view, recovery),
  });
  const metrics = scenario.metrics.map((metric, index) => {
    if (unreached[index] !== undefined) return [metric.text, null] as const;
    return [metric.text, costs ? costs[index]!.value : computeMetric(metric, view)] as const;
  });
  const metricBounds = scenario.metrics.flatMap((metric, index) => {
    const value = metrics[index]![1];
    // A coverage already says what a latency leaves out.
    const needsBounds =
      done && !costs && unreached[index] === undefined && !coverage.some(([text]) => text === metric.text);
    const bounds = needsBounds ? computeBounds(metric, value, view) : costs?.[index]?.bounds;
    return bounds === undefined ? [] : [[metric.text, [bounds.low, bounds.high] as const] as const];
  });
  const metricNotes = scenario.metrics.flatMap((metric, index) => {
    if (!done || costs !== undefined || metrics[index]![1] === null) return [];
    const note = computeNote(metric, view) ?? "";
    return note === "" ? [] : [[metric.text, note] as const];
  });
  const reasons = scenario.metrics.flatMap((metric, index) => {
    if (unreached[index] !== undefined) return [[metric.text, unreached[index]] as const];
    if (!done || costs !== undefined || metrics[index]![1] !== null) return [];
    const reason = counted !== undefined && requiresHistory(metric) ? NO_HISTORY : whyMissing(metric, view);
    return reason === undefined ? [] : [[metric.text, reason] as const];
  });
  return {
    summary,
    done,
    coverage: recordOf(coverage),
    ...(recovery === undefined ? {} : { recovery }),
    operations: countOperations(cluster),
    checks,
    ...(skippedChecks.length === 0 ? {} : { skippedChecks }),
    claims,
    metrics,
    ...(reasons.length === 0 ? {} : { whyUnknown: recordOf(reasons) }),
    ...(metricNotes.length === 0 ? {} : { metricNotes: recordOf(metricNotes) }),
    ...(unbounded.length === 0 ? {} : { whyUnbounded: recordOf(unbounded) }),
    ...(metricBounds.length === 0 ? {} : { metricBounds: recordOf(metricBounds) }),
    ...(options.isObjective === true && { requests }),
    ...(options.isObjective === true && losses.length > 0 && { discards: losses }),
    verdict: worstVerdict(verdicts),
    ...(isAsked || lost === null || lost === 0 ? {} : { discarded: lost }),
  };
}

/** Counts the compare-and-sets that found another value. */
function countMismatches({ counted, operations }: RunView): number {
  if (counted === undefined)
    return operations.filter((one) => one.f === "cas" && one.type === "fail" && one.error === undefined)
      .length;
  const { ok, latency } = sumCounts(counted.tallies[0]!.counts, "cas");
  return latency.count - ok;
}

/**
 * Whether a run has checks and none of them applies. Invariants count only if there are no other checks, because they also hold in a
 * total outage and in an idle system. A run that keeps no history is not meant to be checked.
 */
function foundNothingToJudge(all: readonly CheckResult[]): boolean {
  const ofHistory = all.filter(({ name }) => !name.includes("/"));
  const checks = ofHistory.length > 0 ? ofHistory : all;
  return (
    checks.length > 0 && checks.every(({ verdict, why }) => verdict === "inapplicable" && why !== NO_HISTORY)
  );
}

/** A check that could not look shows neither a violation nor its absence. */
function withExpectation(check: CheckResult): CheckResult {
  return check.why === NO_HISTORY ? check : { ...check, expected: "invalid" };
}

function notYet({ description, expect }: Claim): ClaimResult {
  return { description, expect, verdict: "unknown", found: NOT_OVER };
}

/** True when nothing is left to happen before the run's end. */
export function isDone(cluster: Cluster): boolean {
  return cluster.kernel.queue.earliestUs() > cluster.spec.untilUs;
}

/** Returns the number of history entries of each type, also for a run that keeps no history. */
export function countOperations(cluster: Cluster): OperationCounts {
  const { invoke, ok, fail, info } = countEntries(cluster);
  const inFlight = invoke - ok - fail - info;
  return { invoke, ok, fail, info: info + inFlight, inFlight };
}

function countEntries({ history, observer }: Cluster): Record<EntryType, number> {
  if (observer instanceof RunMetrics) {
    const { begun, ok, fail, info } = sumCounts(observer.tallies[0]!.counts);
    return { invoke: begun, ok, fail, info };
  }
  const counts = { invoke: 0, ok: 0, fail: 0, info: 0 };
  for (const { type } of valuesOf(history)) counts[type]++;
  return counts;
}

/** Without writes, a consistency check passes trivially, so the recovery verdict is the more informative result. */
function isReadOnlyRecovery(view: RunView, recovery: Recovery | undefined): boolean {
  const { operations } = view;
  return recovery !== undefined && operations.length > 0 && operations.every(({ f }) => f === "read");
}

/** Names the stores that a check covers, if it holds and others have requests. */
function withScope(check: CheckResult, covered: readonly Store[], all: readonly Store[]): CheckResult {
  const isUsed = ({ operations }: Store): boolean => operations.length > 0;
  const used = covered.filter(isUsed);
  if (check.verdict !== "valid" || used.length === 0 || used.length === all.filter(isUsed).length)
    return check;
  const scope = formatList(used.flatMap(({ fronts }) => fronts.map((name) => `"${name}"`)).sort());
  return { ...check, scope, why: `${check.why} This covers only ${scope}.` };
}
