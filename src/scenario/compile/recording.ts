import { referencesIn } from "../../base/index.ts";
import type { CallWindow, ClusterSpec, Recording, TrackedGauge } from "../../runtime/index.ts";
import { RunMetrics } from "../../metrics/index.ts";
import { CONVERGENCE } from "../evaluate/checks.ts";
import { checksReferencedBy } from "../claims/claim.ts";
import type { Call } from "../claims/functions.ts";
import { partOfRequest, requiresHistory, type MetricRequest } from "../metrics/metric-request.ts";
import { groupNames } from "../metrics/request-log.ts";
import type { Scenario } from "../scenario.ts";
import { gaugeOf, knownMetric, rangeOf } from "../metrics/metric-names.ts";

/**
 * The kinds of notes that metrics, role queries and fault reports depend on. They are infrequent, so they are recorded
 * even in a run without a history.
 */
const REQUIRED_NOTES = [
  "role",
  "status",
  "elected",
  "leader-heard",
  "fault",
  "fault-end",
  "replica",
  "desired-replicas",
  "decision",
  "control-plane",
];

/** The claim functions that inspect individual operations. */
const HISTORY_FUNCTIONS: readonly string[] = ["outcome", "result"];

/**
 * Returns the recording configuration for a run without a history. It records the metrics that the scenario requests.
 */
export function countingOnly(scenario: Scenario, { nodes }: Pick<ClusterSpec, "nodes">): Recording {
  const calls = callsOf(scenario);
  const parts = requestedMetrics(scenario)
    .filter(({ name }) => knownMetric(name)!.usesTally)
    .flatMap((request) =>
      request.name === "error-budget" ? [request, ...perGroup(request, nodes)] : [request],
    )
    .map((request) => partOfRequest(request, nodes));
  const counted = calls.flatMap(({ name, args }) => (name === "count" ? [args[0]!] : []));
  const keyEventKinds = nodes.flatMap(({ program }) => program.display.keyEvents ?? []);
  return {
    notes: new Set([...REQUIRED_NOTES, ...keyEventKinds, ...counted]),
    observer: new RunMetrics(parts, groupNames(nodes)),
  };
}

/**
 * Returns whether the scenario needs a full history of client operations, or whether aggregate counts are enough. A
 * history is needed if it would change the result of any check, claim or metric, even in the last digits of a quantile.
 */
export function needsHistory(scenario: Scenario): boolean {
  // The convergence check needs to know when each system was last updated. A run without a history records only the
  // time of the last update overall, which is enough only if the scenario has a single system.
  const hasOneStore = scenario.document.workload !== undefined;
  const isCounted = (check: string): boolean => check.includes("/") || (check === CONVERGENCE && hasOneStore);
  const calls = callsOf(scenario);
  return (
    ![...scenario.checks, ...checksReferencedBy(scenario.claims)].every(isCounted) ||
    calls.some(({ name }) => HISTORY_FUNCTIONS.includes(name)) ||
    requestedMetrics(scenario).some(
      (request) => requiresHistory(request) || knownMetric(request.name)!.isEstimated,
    )
  );
}

function callsOf({ claims }: Scenario): Call[] {
  return claims.flatMap(({ expression }) => referencesIn(expression));
}

/**
 * Returns a copy of the metric request for each client group. Returns an empty list unless there are several groups.
 */
function perGroup(request: MetricRequest, nodes: ClusterSpec["nodes"]): MetricRequest[] {
  const clients = nodes.filter(({ kind }) => kind !== "replica");
  const groups = Array.from(new Set(clients.map(({ group = "" }) => group)));
  return (groups.length > 1 ? groups : []).map((one) => ({
    ...request,
    of: clients.filter(({ group = "" }) => group === one).map(({ name }) => name),
  }));
}

/** Returns the metrics that a scenario reports or uses in its claims. */
export function requestedMetrics({ metrics, claims }: Scenario): readonly MetricRequest[] {
  const calls = claims.flatMap(({ expression }) => referencesIn(expression));
  return [...metrics, ...calls.flatMap(({ metric }) => (metric === undefined ? [] : [metric]))];
}

/** Returns whether any requested metric is computed from the nodes' sampled time series. */
export function requiresSamples(scenario: Scenario): boolean {
  return requestedMetrics(scenario).some(({ name }) => knownMetric(name)!.isSampled);
}

/**
 * Returns `all` (sample every counter and gauge of every node) if a requested metric or the view needs the samples.
 * Otherwise, returns undefined to select the default. The default would not be enough for such a metric: a run without
 * services samples only what the recovery analysis needs.
 */
export function samplingOf(scenario: Scenario): "all" | undefined {
  return requiresSamples(scenario) || isQueueingCluster(scenario) ? "all" : undefined;
}

/**
 * The largest services whose replicas are sampled individually in a run that draws no charts. If all measures are
 * sampled, the diagnosis compares the replicas, so the limit is higher and applies only with `run.record: metrics`.
 */
export const MAX_SAMPLED_REPLICAS = { recovery: 100, all: 1_000 };

/**
 * Returns the services for which samples of the totals are enough: those that are large and uniform, and of which no
 * metric selects a part. Their samples then take the same memory for any number of replicas.
 */
export function summedFleetsOf(
  scenario: Scenario,
  nodes: ClusterSpec["nodes"],
): NonNullable<ClusterSpec["summedFleets"]> {
  const sampling = requiresSamples(scenario) ? "all" : "recovery";
  const maxSize = MAX_SAMPLED_REPLICAS[sampling];
  if (nodes.length <= maxSize || (sampling === "all" && scenario.document.run.record !== "metrics"))
    return [];
  const selections = requestedMetrics(scenario)
    .filter(({ name }) => knownMetric(name)!.isSampled)
    .map(({ of }) => new Set(of));
  return Array.from(Map.groupBy(nodes.keys(), (id) => nodes[id]!.group).values()).flatMap((ids) => {
    const first = nodes[ids[0]!]!;
    const isLike = ({ options, name }: typeof first): boolean =>
      options === first.options && selections.every((names) => names.has(name) === names.has(first.name));
    const isSummed =
      ids.length > maxSize &&
      first.slot === undefined &&
      first.program.display.kind === "service" &&
      ids.every((id) => isLike(nodes[id]!));
    return isSummed ? { first: ids[0]!, count: ids.length } : [];
  });
}

/** Returns whether open-loop clients call a single node that has a limited CPU. Its load is shown like a service's. */
export function isQueueingCluster({ document: { cluster, workload } }: Scenario): boolean {
  return (
    cluster?.nodes === 1 && cluster.cpuPerEvent !== undefined && workload !== undefined && "rate" in workload
  );
}

/**
 * Returns the distinct gauges that must be read after every event, because a metric needs their exact maximum or the
 * first time at which they reach a threshold.
 */
export function trackedGaugesOf(scenario: Scenario): readonly TrackedGauge[] {
  const gauges = new Map<string, TrackedGauge>();
  for (const request of requestedMetrics(scenario)) {
    const tracked = gaugeOf(request.name);
    if (tracked === undefined) continue;
    const gauge = { ...tracked, range: rangeOf(request) };
    gauges.set(JSON.stringify(gauge), gauge);
  }
  return Array.from(gauges.values());
}

/**
 * Returns the distinct time windows that endpoint and edge metrics request, excluding the whole run. Returns undefined
 * if the scenario has no such metrics, and no controller with a condition.
 */
export function callWindowsOf(scenario: Scenario): readonly CallWindow[] | undefined {
  const requests = requestedMetrics(scenario).filter(({ name }) => knownMetric(name)!.side !== undefined);
  const hasConditions = scenario.replicaOptions.some((options) => Object.hasOwn(options ?? {}, "conditions"));
  return requests.length === 0 && !hasConditions ? undefined : windowsOf(requests);
}

/** Returns the whole run, and the distinct time windows that cost metrics request. */
export function costWindowsOf(scenario: Scenario): readonly CallWindow[] {
  const requests = requestedMetrics(scenario).filter(({ name }) => knownMetric(name)!.needsPrices);
  return [{ fromUs: 0, toUs: Infinity }, ...windowsOf(requests)];
}

function windowsOf(requests: readonly MetricRequest[]): CallWindow[] {
  const windows = new Map(
    requests.map(({ fromUs = 0, toUs = Infinity }) => [`${fromUs} ${toUs}`, { fromUs, toUs }]),
  );
  return Array.from(windows.values()).filter(({ fromUs, toUs }) => fromUs > 0 || toUs < Infinity);
}

/** Returns whether a metric or a claim depends on the recovery verdict. */
export function requiresRecovery(scenario: Scenario): boolean {
  return requestedMetrics(scenario).some(({ name }) => knownMetric(name)!.readsRecovery);
}
