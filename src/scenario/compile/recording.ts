import type { ClusterSpec, Recording } from "../../runtime/index.ts";
import { RunMetrics } from "../../metrics/index.ts";
import { CONVERGENCE } from "../evaluate/checks.ts";
import { referencesIn } from "../expressions/expression.ts";
import { checksReferencedBy } from "../claims/referenced-checks.ts";
import type { Call } from "../claims/functions.ts";
import { partOfRequest, requiresHistory, type MetricRequest } from "../metrics/metric-request.ts";
import { requestedMetrics } from "./requested-metrics.ts";
import { groupNames } from "../metrics/request-log.ts";
import type { Scenario } from "../scenario.ts";
import { knownMetric } from "../metrics/metric-names.ts";

/**
 * The kinds of notes that metrics, role queries and fault reports depend on. They are infrequent, so they are recorded
 * even in a run without a history.
 */
const REQUIRED_NOTES = ["role", "status", "elected", "leader-heard", "fault", "fault-end"];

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

/** Returns whether the result would differ without a history, even if only in the last digits of a quantile. */
export function needsHistory(scenario: Scenario): boolean {
  // The convergence check needs the time of the last update. That time is not tracked per system, so a scenario with
  // several systems needs a history.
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
