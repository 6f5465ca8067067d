import type { ClusterSpec, Recording } from "../../runtime/index.ts";
import { RunMetrics } from "../../metrics/index.ts";
import { CONVERGENCE } from "../evaluate/checks.ts";
import { callsIn } from "../claims/calls-in.ts";
import { checksAskedFor } from "../claims/checks-asked-for.ts";
import type { Call } from "../claims/expression.ts";
import { partOfRequest, usesTally } from "../metrics/compute-metric.ts";
import { requiresHistory, type MetricRequest } from "../metrics/metric-request.ts";
import { metricsAskedFor } from "./requested-metrics.ts";
import { findMetric } from "../metrics/registry.ts";
import { groupNames } from "../metrics/request-log.ts";
import type { Scenario } from "../scenario.ts";

/** Notes that metrics, questions about roles, and reports of faults are answered from; there are few of them. */
const NEEDED_NOTES = ["role", "status", "elected", "leader-heard", "fault", "fault-end"];

/** Questions about single operations. */
const HISTORY_QUESTIONS: readonly string[] = ["outcome", "result"];

/**
 * What a run of a scenario that keeps no history records instead: the numbers that the scenario asks for, and with `hasSeries`
 * all messages and operations over time.
 */
export function countingOnly(
  scenario: Scenario,
  { nodes }: Pick<ClusterSpec, "nodes">,
  hasSeries: boolean,
): Recording {
  const calls = callsOf(scenario);
  const parts = metricsAskedFor(scenario)
    .filter(usesTally)
    .flatMap((request) =>
      request.name === "error-budget" ? [request, ...perGroup(request, nodes)] : [request],
    )
    .map((request) => partOfRequest(request, nodes));
  const counted = calls.flatMap(({ name, args }) => (name === "count" ? [args[0]!] : []));
  const moments = nodes.flatMap(({ program }) => program.moments ?? []);
  return {
    notes: new Set([...NEEDED_NOTES, ...moments, ...counted]),
    observer: new RunMetrics(hasSeries ? nodes.length : 0, parts, groupNames(nodes)),
  };
}

/** True when the result would be another, if only in the last digits of a quantile, without a history. */
export function needsHistory(scenario: Scenario): boolean {
  // The last update of one system among several is not counted apart.
  const hasOneStore = scenario.document.workload !== undefined;
  const isCounted = (check: string): boolean => check.includes("/") || (check === CONVERGENCE && hasOneStore);
  const calls = callsOf(scenario);
  return (
    ![...scenario.checks, ...checksAskedFor(scenario.claims)].every(isCounted) ||
    calls.some(({ name }) => HISTORY_QUESTIONS.includes(name)) ||
    metricsAskedFor(scenario).some(
      (request) => requiresHistory(request) || findMetric(request.name)!.isEstimated === true,
    )
  );
}

function callsOf({ claims }: Scenario): Call[] {
  return claims.flatMap(({ expression }) => callsIn(expression));
}

/** False before `loadRecording`, which never happens here: a document that asks for counts only is not to be read until then. */
export const hasRecording = (): boolean => true;

/** Has these loaded; false when they were, as here. The page's engine begins with `recording.on-demand.ts`. */
export const loadRecording = (): Promise<boolean> => Promise.resolve(false);

/** Returns a request for each client group, if there are several. */
function perGroup(request: MetricRequest, nodes: ClusterSpec["nodes"]): MetricRequest[] {
  const clients = nodes.filter(({ kind }) => kind !== "replica");
  const groups = Array.from(new Set(clients.map(({ group = "" }) => group)));
  return (groups.length > 1 ? groups : []).map((one) => ({
    ...request,
    of: clients.filter(({ group = "" }) => group === one).map(({ name }) => name),
  }));
}
