/** Checks a recovery verdict against the histories of two runs ten times as long, with and without the faults. */
import { valuesOf } from "../../../src/base/index.ts";
import { Cluster } from "../../../src/runtime/index.ts";
import type { Recovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import type { AdversarialGraph } from "./graphs.ts";

interface Request {
  readonly startUs: number;
  endUs: number;
  isOk: boolean;
}

/** Requests by client group and operation, such as "p read". */
type Requests = ReadonlyMap<string, readonly Request[]>;

/** Limits on how much worse a run may be than the fault-free run. */
interface Tolerance {
  /** Allowed increase in unsuccessful requests, as a fraction and as a count. */
  readonly failures: number;
  readonly count: number;
  /** Factors by which the mean latency and the goodput of closed-loop clients may be worse. */
  readonly latency: number;
  readonly goodput: number;
  /** Allowed number of additional requests in flight. */
  readonly inFlight: number;
}

/** `CLEAR` is well above the documented tolerances, and `SLIGHT` is well below them. */
const CLEAR: Tolerance = { failures: 0.1, count: 3, latency: 4.5, goodput: 1.8, inFlight: 30 };
const SLIGHT: Tolerance = { failures: 0.02, count: 0, latency: 1.7, goodput: 1.05, inFlight: 1 };
/** Looser tolerances for windows of a few seconds, which are noisier than long ones. */
const OUTAGE: Tolerance = { failures: 0.3, count: 3, latency: 10, goodput: 3, inFlight: Infinity };

export function runOf(
  graph: object,
  seconds: number,
  { metrics = [] as readonly string[], analyzesRecovery = true } = {},
) {
  const run = { until: `${seconds}s`, limits: { events: 1e9, memory: "8GB" } };
  return createRun(open(JSON.stringify({ ...graph, run, metrics })), {
    record: "least",
    analyzesRecovery,
  });
}

export function requestsOf(graph: object, seconds: number): Requests {
  const { spec, kernel } = runOf(graph, seconds).cluster;
  // This sampling mode records the history but skips most samples, which are expensive.
  const cluster = Cluster.create({ ...spec, sampling: "recovery" }, kernel.seed, "off");
  cluster.run(Infinity, Infinity);
  const { history, nodes } = cluster;
  const [streams, pending] = [new Map<string, Request[]>(), new Map<string, Request>()];
  for (const { type, node, process, f, timeUs } of valuesOf(history)) {
    if (type !== "invoke") {
      Object.assign(pending.get(`${process} ${f}`)!, { endUs: timeUs, isOk: type === "ok" });
      continue;
    }
    const [name, request] = [
      `${nodes[node]!.spec.group!} ${f}`,
      { startUs: timeUs, endUs: Infinity, isOk: false },
    ];
    if (!streams.has(name)) streams.set(name, []);
    streams.get(name)!.push(request);
    pending.set(`${process} ${f}`, request);
  }
  return streams;
}

function summarize(all: readonly Request[], fromUs: number, toUs: number) {
  const started = all.filter(({ startUs }) => startUs >= fromUs && startUs < toUs);
  const ok = started.filter(({ isOk }) => isOk);
  return {
    started: started.length,
    ok: ok.length,
    failures: 1 - ok.length / started.length || 0,
    latencyUs: Math.round(ok.reduce((sum, { startUs, endUs }) => sum + endUs - startUs, 0) / ok.length),
    inFlight: all.filter(({ startUs, endUs }) => startUs < toUs && endUs > toUs).length,
  };
}

/** Returns a description of how the two longer runs contradict the verdict, or undefined if they do not. */
export function findContradiction(generated: AdversarialGraph, recovery: Recovery): string | undefined {
  const { graph, seconds, closedLoopGroups, isAsync, hasLastingFault, hasLastingLoad } = generated;
  // Histories do not show the processing downstream of a queue.
  if (recovery.kind === "inconclusive" || (recovery.kind === "not-recovered" && isAsync)) return undefined;
  const faulty = requestsOf(graph, 10 * seconds);
  // Normal latency rises with load, so the control run for a persistent fault uses the same load.
  const keepsLoad = hasLastingLoad && hasLastingFault && recovery.kind === "recovered";
  const faults = keepsLoad ? (graph["faults"] as object[]).filter((fault) => "load" in fault) : [];
  const control = requestsOf({ ...graph, faults }, 10 * seconds);
  const harm = (fromUs: number, toUs: number, limit: Tolerance): string | undefined => {
    for (const [name, requests] of control) {
      const [found, normal] = [
        summarize(faulty.get(name) ?? [], fromUs, toUs),
        summarize(requests, fromUs, toUs),
      ];
      const excess = found.failures - normal.failures;
      const isComparable = !hasLastingLoad || keepsLoad || limit === SLIGHT;
      const isWorse =
        (excess > limit.failures && excess * found.started > limit.count) ||
        (isComparable &&
          Math.min(found.ok, normal.ok) > limit.count &&
          found.latencyUs > limit.latency * normal.latencyUs) ||
        (closedLoopGroups.includes(name.split(" ")[0]!) &&
          normal.ok > limit.goodput * found.ok + 2 * limit.count) ||
        found.inFlight > limit.latency * normal.inFlight + limit.inFlight;
      if (isWorse)
        return `${name} from ${fromUs} to ${toUs} µs: ${JSON.stringify(found)}, but ${JSON.stringify(normal)} without faults`;
    }
    return undefined;
  };
  const runUs = seconds * 1e6;
  if (recovery.kind === "not-recovered") {
    // Late requests are uninformative if their clients have stopped or the system collapses without the fault. In that
    // case, check the original run's time span.
    const late = Array.from(control.values(), (requests) => summarize(requests, 6 * runUs, 9 * runUs));
    const isTelling = late.every(({ started, failures }) => started > 0 && failures < CLEAR.failures);
    const found =
      harm(6 * runUs, 9 * runUs, SLIGHT) ??
      (isTelling ? undefined : harm(recovery.faultEndUs, runUs, SLIGHT));
    return found === undefined ? "as healthy as without faults" : undefined;
  }
  // A collapse long after a transient fault is a separate incident.
  const isSameIncident = hasLastingFault || hasLastingLoad || harm(runUs, 2 * runUs, CLEAR) !== undefined;
  const lasting = harm(6 * runUs, 9 * runUs, CLEAR);
  if (isSameIncident && lasting !== undefined) return `lasting harm to ${lasting}`;
  const recoveredUs = recovery.lastRecoveryUs ?? recovery.faultEndUs + recovery.recoveryTimeUs;
  const early = [2e6, 5e6, runUs]
    .map((us) => harm(recoveredUs, Math.min(runUs, recoveredUs + us), OUTAGE))
    .find(Boolean);
  return early && `harm after the recovery to ${early}`;
}
