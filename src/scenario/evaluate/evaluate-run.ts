import { formatInstant, formatList, recordOf, sum, valuesOf } from "../../base/index.ts";
import { measureNode, UNNAMED, type Cluster } from "../../runtime/index.ts";
import { toOperations, type EntryType } from "../../history/index.ts";
import {
  MIN_REPORTED_BACKLOG,
  RunMetrics,
  sumCounts,
  type Coverage,
  type Recovery,
} from "../../metrics/index.ts";
import {
  DELIVERY_CHECKS,
  isEndpointCheck,
  isSelfCheck,
  NO_HISTORY,
  outcomeOf,
  type CheckResult,
} from "./checks.ts";
import { checksReferencedBy, type Claim, type ClaimResult } from "../claims/claim.ts";
import { evaluateClaim, measureClaim } from "../claims/evaluate-claim.ts";
import { describeShortRun } from "../topology/cycles.ts";
import {
  computeBounds,
  computeCoverage,
  computeMetric,
  computeNote,
  whyMissing,
} from "../metrics/compute-metric.ts";
import { countUndelivered, deliveriesOf } from "./delivery.ts";
import { isUpdate } from "./missing-updates.ts";
import { countDisputedUpdates, discardedWritesMetric } from "../metrics/stores/discarded-writes.ts";
import {
  describeRefusedPromotions,
  describeSplitBrains,
  failedElections,
  failedTakeovers,
} from "../metrics/stores/election-metrics.ts";
import type { ExtraRunOptions } from "../metrics/recovery/extra-run.ts";
import { hasSizedUpdates, lostUpdates } from "../metrics/stores/lost-updates.ts";
import { knownMetric } from "../metrics/metric-names.ts";
import { requiresHistory, type MetricRequest } from "../metrics/metric-request.ts";
import { whyUnreached, type RunView } from "../metrics/metric.ts";
import { costValue, measureObjective, type Measurement, type Objective } from "../metrics/objective-value.ts";
import { diagnose, type Diagnosis } from "../metrics/recovery/diagnosis/diagnosis.ts";
import { recoveryOfView } from "../metrics/recovery/recovery.ts";
import { outcomesOfRun, type Outcomes } from "../metrics/operation-metrics.ts";
import { countOverdue, findFinalOutage } from "../metrics/overdue.ts";
import {
  discardsOf,
  growingBacklog,
  growingInFlight,
  largeBacklog,
  pendingCooldown,
  type Discards,
} from "../metrics/recovery/recovery-evidence.ts";
import { findSkippedChecks, findSplitSessions, runChecks } from "./run-check.ts";
import { schemaSupport, storageSupport } from "../programs.ts";
import { worstVerdict, type Scenario, type Verdict } from "../scenario.ts";
import { storesWithForwarded } from "./forwarded-updates.ts";
import { findStalledDeliveries, withMissingDeliveries } from "./stalled-deliveries.ts";
import { storesOf } from "../topology/published-stores.ts";
import { withKeyNames, workloadKinds, type Store } from "./store-histories.ts";
import { backgroundCallers, hasUnstoredWrites } from "../topology/reachability.ts";
import { historyMismatchOf, isResharded } from "../topology/stores.ts";
import { systemsOf } from "../topology/systems.ts";
import {
  countDegraded,
  describeContention,
  describeControlPlaneWaits,
  describeOtherOutage,
  evaluateSlos,
  findLastingDegradation,
} from "./service-quality.ts";
import { reportedChecks, summarizeRun, type Summary } from "./summary.ts";

const RUN_UNFINISHED = "the run is not over";

type OperationCounts = Readonly<Record<EntryType | "inFlight", number>>;

/** The verdicts, claims and metrics of a run. They are provisional until the run is done. */
export interface RunReport {
  readonly summary: Summary;
  readonly done: boolean;
  /** The number of operations by outcome. As in the history, `info` includes operations in flight. */
  readonly operations: OperationCounts;
  readonly checks: readonly CheckResult[];
  /**
   * The default checks that were not run, each with a reason. Omitted if there are none. They do not affect the
   * verdict.
   */
  readonly skippedChecks?: readonly CheckResult[];
  readonly claims: readonly ClaimResult[];
  /** The value of each metric in its own unit, or null if the run produced none. */
  readonly metrics: readonly (readonly [name: string, value: number | null])[];
  /** For each latency or availability metric, which requests it is computed from. */
  readonly coverage: Readonly<Record<string, Coverage>>;
  /**
   * Whether the system recovered from the faults. Set only if the run is finished, has a fault, and has clients that
   * send at a rate or with a think time.
   */
  readonly recovery?: Recovery;
  /** See `RunResult.diagnosis`. */
  readonly diagnosis?: Diagnosis;
  /**
   * The worst verdict among the checks and claims. A result of `valid` is downgraded to `unknown` if the run is
   * unfinished or tested nothing.
   */
  readonly verdict: Verdict;
  /**
   * The reason why each null metric has no value, by metric name. A metric has no entry if the reason is not known.
   *
   * An unfinished run or a parameter search records only one kind of reason: that the run stopped too early for the
   * metric.
   */
  readonly whyUnknown?: Readonly<Record<string, string>>;
  /**
   * Caveats about the metrics' values, such as assumptions, by metric. Omitted if the run is part of a parameter search
   * (`EvaluateOptions.isObjective`).
   */
  readonly metricNotes?: Readonly<Record<string, string>>;
  /**
   * For each metric whose value is Infinity, the reason, such as a backlog that keeps growing. Set only if the run is
   * part of a parameter search (`EvaluateOptions.isObjective`).
   */
  readonly whyUnbounded?: Readonly<Record<string, string>>;
  /** See `RunResult.metricBounds`. */
  readonly metricBounds?: Readonly<Record<string, readonly [low: number, high: number]>>;
  /** The outcomes of all client requests. Set only with `EvaluateOptions.isObjective` or `isInteractive`. */
  readonly requests?: Outcomes;
  /**
   * The queues, streams and caches that discarded messages or lost writes. Set only if the run is one of the trials of
   * a search for the best configuration, such as `optimize` (see `EvaluateOptions.isObjective`).
   */
  readonly discards?: readonly Discards[];
  /**
   * The number of updates that were acknowledged but then dropped, for example in a failover or by last-write-wins
   * conflict resolution. Omitted if zero, or if they were not counted (see `EvaluateOptions.countsDiscarded`).
   */
  readonly discarded?: number;
  /** The left operand of each claim, in the units of expressions. Set only with `EvaluateOptions.measuresClaims`. */
  readonly operands?: readonly (number | undefined)[];
  /** The value of each of `EvaluateOptions.objectives`. */
  readonly measurements?: readonly Measurement[];
  /**
   * The loss of acknowledged updates that the summary reports: their number, or their total amount for a counter. Set
   * only with `EvaluateOptions.isInteractive`, if it was counted.
   */
  readonly loss?: { readonly value: number; readonly isAmount: boolean };
  /**
   * If conflicting logs leave that loss unknown, the acknowledged updates that the latest leader's log lacks. Set only
   * with `EvaluateOptions.isInteractive`, and omitted if zero.
   */
  readonly disputed?: number;
}

export interface EvaluateOptions {
  /**
   * Whether the run is part of a parameter search, which uses the claims as its constraint and the metrics as its cost.
   *
   * In this mode, requests that fail or never complete count as infinitely slow. A configuration could otherwise
   * improve its latency by dropping slow requests. See `objectiveValue`.
   */
  readonly isObjective?: boolean;
  /** With `isObjective`, the metrics whose minimum some claim requires. See `ClaimContext.bounded`. */
  readonly bounded?: readonly MetricRequest[];
  /** Metrics of a finished run to report in `RunReport.measurements`. The run must have recorded them. */
  readonly objectives?: readonly Objective[];
  /**
   * Whether to count the acknowledged updates that the store discarded. The count is useful because a run can lose
   * updates and still pass every check.
   *
   * It is reported in `RunReport.discarded`, unless the scenario already reports it as the metric `discarded-writes`.
   */
  readonly countsDiscarded?: boolean;
  /** Whether to report `operands`. */
  readonly measuresClaims?: boolean;
  /** Whether to find the bottleneck and the feedback loop. Default: false. */
  readonly diagnoses?: boolean;
  /** Whether to skip the recovery verdict and its control runs, for a caller that does not use the summary. */
  readonly omitsRecovery?: boolean;
  /**
   * Whether the run overrides the scenario's settings. If so, a violation that the scenario expects is allowed but not
   * required.
   */
  readonly isVariant?: boolean;
  /**
   * Whether the summary is for a user who explores the scenario and does not see the run's verdict. The headline then
   * always describes the simulated system. Neither a missing expected violation nor a false claim that was written for
   * other settings is a failure.
   */
  readonly isInteractive?: boolean;
  /**
   * Polled by expensive checks, which stop with `unknown` if it returns true. Callers use it to enforce a wall-clock
   * limit.
   */
  readonly shouldStop?: () => boolean;
  /**
   * The virtual time up to which the caller has advanced an unfinished run, in microseconds. It can be later than the
   * last event. The run then counts as unfinished even if no events remain.
   */
  readonly pausedAtUs?: number;
  /**
   * Whether "no recovery" covers only the length of the run. By default, the run continues for up to ten times its
   * length, and the verdict becomes inconclusive if the system recovers then. That often costs ten times the run.
   */
  readonly acceptsOutage?: boolean;
  /** See `ExtraRunOptions.limitName`. */
  readonly limitName?: string;
  /** Reports the progress of the additional simulations that confirm a recovery verdict. */
  readonly onProgress?: ExtraRunOptions["onProgress"];
}

/** Returns the prefix of the explanation of a check that is valid in a run that stopped early. */
export function describeStop(atUs: number): string {
  return `up to ${formatInstant(atUs)}, when the run stopped: `;
}

export function evaluateRun(scenario: Scenario, cluster: Cluster, options: EvaluateOptions = {}): RunReport {
  const done = options.pausedAtUs === undefined && isDone(cluster);
  const history = valuesOf(cluster.history);
  const operations = toOperations(history);
  const counted = cluster.observer instanceof RunMetrics ? cluster.observer : undefined;
  const named = withKeyNames(operations, cluster);
  const stores = storesWithForwarded(storesOf(scenario, cluster, operations), named, cluster);
  const claimChecks = done ? checksReferencedBy(scenario.claims) : [];
  const untilUs = done ? cluster.spec.untilUs : (options.pausedAtUs ?? cluster.nowUs);
  const run = {
    cluster,
    systems: systemsOf(scenario.document),
    counted,
    limits: scenario.limits,
    stores,
    operations: named,
    untilUs,
    ...options,
  };
  // Select the stores that each check runs on:
  // - A check that the scenario names, in `checks` or in a claim, runs on all stores.
  // - A default check runs only on the stores whose workload calls for it. For example, `linearizable` runs on a store
  //   with a key-value workload, but not on one with transactions.
  const storesFor = (name: string) =>
    scenario.document.checks !== undefined || name.includes("/") || isEndpointCheck(name)
      ? stores
      : stores.filter(({ defaultChecks }) => defaultChecks.includes(name));
  const complete = scenario.checks.filter((name) => storesFor(name).length === stores.length);
  const checkResults = runChecks([...new Set([...complete, ...claimChecks])], run);
  const checks = scenario.checks
    .map((name) =>
      complete.includes(name)
        ? checkResults.find((check) => check.name === name)!
        : withScope(runChecks([name], { ...run, stores: storesFor(name) })[0]!, storesFor(name), stores),
    )
    .map((check) =>
      !done && options.pausedAtUs === undefined && check.verdict === "valid"
        ? { ...check, why: describeStop(untilUs) + check.why }
        : check,
    )
    .map((check) => {
      // A scenario can declare that a check is expected to fail. If the check has not failed, waive that expectation in
      // two cases: the run is unfinished, so the violation may still occur, or the run overrides the scenario's
      // settings.
      const isWaived = (options.isVariant === true || !done) && check.verdict !== "invalid";
      if (scenario.violations.includes(check.name) && !isWaived) return withExpectation(check);
      // Flag the invariants that test the simulator's own bookkeeping, so that reports omit them unless they fail. If
      // the scenario lists such an invariant by name, report it like any other check.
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
      limits: scenario.limits,
      main: cluster,
      acceptsOutage: options.acceptsOutage,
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
      ? evaluateClaim(claim, {
          view,
          checks: checkResults,
          scenarioEndUs: scenario.untilUs,
          ...(options.isObjective === true
            ? { bounded: options.bounded ?? [], shortRun: describeShortRun(scenario, view.untilUs) }
            : {}),
        })
      : pendingClaimResult(claim)),
    ...(claim.isForOtherSettings && { isForOtherSettings: claim.isForOtherSettings }),
  }));
  const operands =
    options.measuresClaims === true &&
    scenario.claims.map((claim) => measureClaim(claim, { view, checks: checkResults }));
  const verdicts = [...checks.map(outcomeOf), ...claims.map(({ verdict }) => verdict)];
  const requests = outcomesOfRun(view);
  // A finished run that sent no requests is idle: it tested nothing. The exception is a scenario that has no clients
  // and tests invariants or claims, for example about an election.
  const hasSubject = claims.length > 0 || reportedChecks(checks).some(({ name }) => name.includes("/"));
  const isIdle =
    done && requests.started === 0 && (!hasSubject || cluster.nodes.some(({ isReplica }) => !isReplica));
  // A default check runs on only some of the stores. If those stores received no requests, the check tested nothing, so
  // leave it out of the summary. This filter does not apply if no store received requests, or if the run has no history
  // to show which stores did.
  const relevant = checks.filter(({ name, verdict }) =>
    // Leave out an endpoint check that ran by default if no request used the feature that it checks.
    isEndpointCheck(name)
      ? verdict !== "inapplicable" || scenario.document.checks !== undefined || counted !== undefined
      : complete.includes(name) ||
        storesFor(name).some((store) => store.operations.length > 0) ||
        isIdle ||
        counted !== undefined,
  );
  if (!done || (claims.length === 0 && (isIdle || hasOnlyInapplicableChecks(relevant))))
    verdicts.push("unknown");
  const skippedChecks = findSkippedChecks(scenario, stores);
  const isCounting = done && options.countsDiscarded === true && counted === undefined;
  const isDiscardedRequested = scenario.metrics.some(({ text }) => text === discardedWritesMetric.name);
  const describesData = historyMismatchOf(cluster) === undefined;
  const countsLoss = isCounting && describesData && !hasUnstoredWrites(cluster);
  const lost = countsLoss ? discardedWritesMetric.compute(view) : null;
  const recovery = done && options.omitsRecovery !== true ? recoveryOfView(view) : undefined;
  const deadlock = checks.find(({ name, verdict }) => name === "no-deadlock" && verdict === "invalid");
  const diagnosis =
    done && options.diagnoses === true
      ? diagnose(cluster, recovery, deadlock?.why, view.extraRuns)
      : undefined;
  const unreached = scenario.metrics.map((metric) => {
    // A recovery metric without a `to` clause measures the run's last fault. In an unfinished run, more faults may
    // follow, so the metric has no value yet.
    const needsEnd = knownMetric(metric.name)!.readsRecovery && metric.toUs === undefined;
    return whyUnreached(metric, view) ?? (needsEnd && !done ? RUN_UNFINISHED : undefined);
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
    describesData &&
    (isCounting || hasDeliveryCheck) &&
    cluster.nodes.some(({ program }) => program.forwarding?.pendingWrites !== undefined)
      ? deliveriesOf(cluster, view.notes, view.operations)
      : [];
  const inFlight = requests.started - requests.succeeded - requests.failed;
  // Decide whether to count overdue requests, which have been in flight much longer than similar requests took.
  // Counting takes a pass over the history, which is too slow for every run of an experiment. So count only in these
  // cases:
  // - This is a standalone run. Such a run sets `countsDiscarded`.
  // - The system did not recover from its faults.
  const countsOverdue = done && (options.countsDiscarded === true || recovery?.kind === "not-recovered");
  const hasAcknowledged = countsLoss && view.operations.some((one) => isUpdate(one) && one.type === "ok");
  const growth =
    done && recovery === undefined
      ? (growingBacklog(cluster) ?? (inFlight >= MIN_REPORTED_BACKLOG ? growingInFlight(cluster) : undefined))
      : undefined;
  const pending = growth === undefined ? undefined : pendingCooldown(cluster, cluster.spec.untilUs);
  const discards = discardsOf(view);
  const losses = discards.filter((one) => one.discarded + one.unflushed > 0);
  const degraded = countDegraded(view);
  const lossValue = countsLoss ? (lost ?? lostUpdates.compute(view) ?? undefined) : undefined;
  const disputed =
    hasAcknowledged && lost === null && options.isInteractive === true ? countDisputedUpdates(view) : 0;
  const lossKind = lost !== null ? "discarded" : countsLoss && hasSizedUpdates(view) ? "amount" : "updates";
  const summary = summarizeRun({
    checks: relevant,
    claims,
    requests,
    isIdle,
    hasBackgroundCalls: isIdle && backgroundCallers(scenario.document).length > 0,
    failedTakeovers: done ? failedTakeovers(view) : [],
    splitBrains: isCounting ? describeSplitBrains(view) : [],
    refusedPromotions: recovery?.kind === "not-recovered" ? describeRefusedPromotions(view) : [],
    failedElections: done ? failedElections(view) : [],
    splitSessions: findSplitSessions(scenario, view, checks),
    mismatches: countMismatches(view),
    recovery,
    lastingDegradation: degraded > 0 ? findLastingDegradation(view, recovery) : undefined,
    otherOutage: done ? describeOtherOutage(view, recovery) : undefined,
    degraded,
    slo: done ? evaluateSlos(view) : undefined,
    contention: done ? describeContention(cluster) : "",
    overdue: countsOverdue && inFlight > 0 ? countOverdue(view) : undefined,
    outageSinceUs: countsOverdue ? findFinalOutage(view) : undefined,
    growingBacklog: pending === undefined ? growth : `${growth!}, but ${pending}`,
    largeBacklog: done && growth === undefined ? largeBacklog(cluster) : undefined,
    stalled: done && growth === undefined ? findStalledDeliveries(cluster) : [],
    storage: done ? storageSupport?.findStorageProblems(cluster, untilUs) : undefined,
    records: scenario.document.schemas && schemaSupport?.findRecordProblems(cluster),
    shortfalls: done ? findShortfalls(cluster) : [],
    controlPlaneWaits: describeControlPlaneWaits(view),
    lostUpdates: lossValue,
    lossKind,
    whyLossIsUnknown:
      hasAcknowledged && lost === null && !cluster.nodes.some(isResharded)
        ? discardedWritesMetric.whyUnknown!(view)
        : undefined,
    // A recovery verdict already reports backlogs, so report undelivered updates only in these cases:
    // - The run has no recovery verdict.
    // - The run has a delivery check. Its title, such as "No update lost", would be misleading alone while updates are
    //   stuck.
    undelivered: recovery === undefined || hasDeliveryCheck ? countUndelivered(deliveries, view.untilUs) : 0,
    skippedChecks,
    discards: done ? withMissingDeliveries(discards, cluster) : discards,
    duplicates: deliveries.map(({ system, doubled }) => [doubled.length, `in "${system}"`]),
    stoppedEarly: done ? undefined : `at ${untilUs / 1e6} s of ${cluster.spec.untilUs / 1e6} s`,
    isInteractive: options.isInteractive === true,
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
    // If the run ended too early to determine a metric's exact value, report the range that the value lies in. Skip
    // metrics that are reported with request counts (`coverage`), such as latencies. Those counts already show how many
    // requests the value leaves out.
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
    ...(diagnosis === undefined ? {} : { diagnosis }),
    operations: countOperations(cluster),
    checks,
    ...(skippedChecks.length === 0 ? {} : { skippedChecks }),
    claims,
    ...(operands && { operands }),
    ...(options.objectives && { measurements: options.objectives.map((one) => measureObjective(one, view)) }),
    metrics,
    ...(reasons.length === 0 ? {} : { whyUnknown: recordOf(reasons) }),
    ...(metricNotes.length === 0 ? {} : { metricNotes: recordOf(metricNotes) }),
    ...(unbounded.length === 0 ? {} : { whyUnbounded: recordOf(unbounded) }),
    ...(metricBounds.length === 0 ? {} : { metricBounds: recordOf(metricBounds) }),
    ...((options.isObjective === true || options.isInteractive === true) && { requests }),
    ...(options.isObjective === true && losses.length > 0 && { discards: losses }),
    ...(options.isInteractive === true &&
      lossValue !== undefined && { loss: { value: lossValue, isAmount: lossKind === "amount" } }),
    ...(disputed > 0 && { disputed }),
    verdict: worstVerdict(verdicts),
    ...(isDiscardedRequested || lost === null || lost === 0 ? {} : { discarded: lost }),
  };
}

/** Counts the compare-and-sets that failed because the value did not match. */
function countMismatches({ counted, operations }: RunView): number {
  if (counted === undefined)
    return operations.filter((one) => one.f === "cas" && one.type === "fail" && one.error === undefined)
      .length;
  const { ok, latency } = sumCounts(counted.tallies[0]!.counts, "cas");
  return latency.count - ok;
}

/**
 * Returns whether a run verified nothing because all of its checks have the verdict `inapplicable`.
 *
 * Invariants hold even in an idle system or a total outage, so they say little about whether anything was tested. They
 * are considered only if the run has no other checks.
 *
 * Returns false if the run has no checks, or if it skipped a check because it deliberately records no history.
 */
function hasOnlyInapplicableChecks(all: readonly CheckResult[]): boolean {
  const historyChecks = all.filter(({ name }) => !name.includes("/"));
  const checks = historyChecks.length > 0 ? historyChecks : all;
  return (
    checks.length > 0 && checks.every(({ verdict, why }) => verdict === "inapplicable" && why !== NO_HISTORY)
  );
}

/**
 * Marks a check as expected to fail. A check that was skipped for lack of a history is left unmarked, because it shows
 * neither a violation nor its absence.
 */
function withExpectation(check: CheckResult): CheckResult {
  return check.why === NO_HISTORY ? check : { ...check, expected: "invalid" };
}

function pendingClaimResult({ description, expect }: Claim): ClaimResult {
  return { description, expect, verdict: "unknown", found: RUN_UNFINISHED };
}

/** Returns whether no events remain before the end of the run. */
export function isDone(cluster: Cluster): boolean {
  return cluster.kernel.queue.earliestUs() > cluster.spec.untilUs;
}

/** Returns the number of history entries of each type. Also works for a run without a history. */
export function countOperations(cluster: Cluster): OperationCounts {
  const { invoke, ok, fail, info } = countEntries(cluster);
  const inFlight = invoke - ok - fail - info;
  return { invoke, ok, fail, info: info + inFlight, inFlight };
}

function countEntries({ history, observer }: Cluster): Record<EntryType, number> {
  if (observer instanceof RunMetrics) {
    const { started, ok, fail, info } = sumCounts(observer.tallies[0]!.counts);
    return { invoke: started, ok, fail, info };
  }
  const counts = { invoke: 0, ok: 0, fail: 0, info: 0 };
  for (const { type } of valuesOf(history)) counts[type]++;
  return counts;
}

/**
 * Returns whether a run has only reads and was analyzed for recovery from its faults. Consistency checks pass trivially
 * without writes, so the summary of such a run should lead with whether the system recovered.
 */
function isReadOnlyRecovery(view: RunView, recovery: Recovery | undefined): boolean {
  const { operations } = view;
  return recovery !== undefined && operations.length > 0 && operations.every(({ f }) => f === "read");
}

/**
 * If a check passed but ran on only some of the stores that received requests, adds the names of the checked systems to
 * the result.
 *
 * @param covered - The stores that the check ran on.
 */
function withScope(check: CheckResult, covered: readonly Store[], all: readonly Store[]): CheckResult {
  const isUsed = ({ operations }: Store): boolean => operations.length > 0;
  const used = covered.filter(isUsed);
  if (check.verdict !== "valid" || used.length === 0 || used.length === all.filter(isUsed).length)
    return check;
  const scope = formatList(
    used.flatMap(({ entrySystems }) => entrySystems.map((name) => `"${name}"`)).sort(),
  );
  return { ...check, scope, why: `${check.why} This covers only ${scope}.` };
}

function findShortfalls({ nodes, nowUs }: Cluster): { title: string; detail: string }[] {
  const systems = Map.groupBy(
    nodes.filter(({ program }) => program.recovery?.shortfalls !== undefined),
    ({ spec }) => spec.group,
  );
  return Array.from(systems.values()).flatMap((own) => {
    const { program, spec } = own[0]!;
    const measures = Object.keys(program.metrics?.measures ?? {});
    return program.recovery!.shortfalls!({
      name: spec.group ?? UNNAMED.replica,
      options: spec.options,
      running: own.filter(({ status }) => status === "up").map(({ state }) => state),
      total: (name) => sum(own.map((node) => measureNode(node, nowUs)[measures.indexOf(name)]!)),
    });
  });
}
