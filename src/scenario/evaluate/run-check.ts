import { optionallyWrittenStores } from "../topology/reachability.ts";
import { formatList, valueAt, valuesOf } from "../../base/index.ts";
import {
  checkEmptyHistory,
  checkLevels,
  LEVEL_NAMES,
  models,
  type LevelResult,
  type LevelWitness,
} from "../../checkers/index.ts";
import { unmetCondition, type Cluster } from "../../runtime/index.ts";
import type { Operation } from "../../history/index.ts";
import type { RunMetrics } from "../../metrics/index.ts";
import {
  CONVERGENCE,
  DELIVERY_CHECKS,
  isEndpointCheck,
  levelNamesOf,
  NO_HISTORY,
  workloadChecksOf,
  type CheckResult,
} from "./checks.ts";
import type { RunLimits } from "../run/limits.ts";
import { checkConvergence } from "./convergence.ts";
import { checkDelivery, deliveriesOf, whyUninspected, type Delivery } from "./delivery.ts";
import { endpointChecker } from "./endpoints/endpoint-checks.ts";
import { isUpdate } from "./missing-updates.ts";
import { replicaSetsOf } from "../topology/published-stores.ts";
import { entrySystemLookup, type Store } from "./store-histories.ts";
import { historyMismatchOf } from "../topology/stores.ts";
import type { Scenario } from "../scenario.ts";
import {
  callersOf,
  clientGroupsOf,
  isStore,
  systemsBehind,
  systemsOf,
  type System,
} from "../topology/systems.ts";
import type { EdgeOptions } from "../../rpc/index.ts";
import { measureAt } from "../metrics/sampled-metrics.ts";
import type { RunView } from "../metrics/metric.ts";

/** The input to the checks. */
interface CheckedRun {
  readonly cluster: Cluster;
  readonly systems: readonly System[];
  readonly limits: RunLimits;
  /** The operation counts of a run without a history. */
  readonly counted: RunMetrics | undefined;
  /** The systems that clients call. Each is checked separately. */
  readonly stores: readonly Store[];
  /**
   * All operations. If clients call several systems, each key is prefixed with its system, as in `orders/x` (see
   * `withKeyNames`).
   */
  readonly operations: readonly Operation[];
  /** The time up to which the run has been simulated. */
  readonly untilUs: number;
  /** Returns true once the wall-clock limit is reached. */
  readonly shouldStop?: () => boolean;
}

type CheckOutcome = Omit<CheckResult, "name">;
type Finding = readonly [store: Pick<Store, "name">, found: CheckOutcome];

/** Runs the named checks on a run, which may be unfinished. */
export function runChecks(names: readonly string[], run: CheckedRun): CheckResult[] {
  const isCounted = run.counted !== undefined;
  const levels = (isCounted ? [] : run.stores).map((store) =>
    checkStoreLevels(
      names.filter((name) => levelNamesOf(store.kind).includes(name)),
      store,
      run,
    ),
  );
  let known: readonly Delivery[] | undefined;
  const deliveries = (): readonly Delivery[] =>
    (known ??= deliveriesOf(run.cluster, valuesOf(run.cluster.notes), run.operations));
  const checkEndpoints = endpointChecker(
    run.cluster,
    run.systems,
    run.operations,
    run.untilUs,
    run.shouldStop,
  );
  return names.map((name) => {
    if (name.includes("/")) return { name, ...findViolation(name, run.cluster) };
    if (!isCounted && Object.hasOwn(DELIVERY_CHECKS, name)) {
      const mismatch = historyMismatchOf(run.cluster);
      if (mismatch !== undefined) return { name, verdict: "inapplicable", why: mismatch };
      const outcome = checkDelivery(name, deliveries(), whyUninspected(run.cluster));
      return { name, ...(name === "at-least-once" ? withOptionalWrites(outcome, run.cluster) : outcome) };
    }
    if (isCounted && name !== CONVERGENCE) return { name, verdict: "inapplicable", why: NO_HISTORY };
    if (isEndpointCheck(name)) return { name, ...checkEndpoints(name) };
    if (name === CONVERGENCE)
      return { name, ...withOptionalWrites(worstOf(checkReplicaSets(run), name, run), run.cluster) };
    const found = run.stores.flatMap((store, index): Finding[] => {
      const one = levels[index]![name];
      return one === undefined ? [] : [[store, one]];
    });
    const outcome = worstOf(found, name, run);
    return name === "repeatable-read" && outcome.verdict === "invalid" && hasScans(run)
      ? { name, verdict: "unknown", why: SCANS_AS_READS }
      : { name, ...outcome };
  });
}

const SCANS_AS_READS =
  "the history has each scan as reads of its keys, so a phantom, which this level allows, looks like a violation";

function hasScans({ cluster, untilUs }: CheckedRun): boolean {
  return cluster.nodes.some(
    (node) => node.program.metrics?.measures["scans"] && measureAt(node, "scans", untilUs) > 0,
  );
}

/**
 * Turns a passed check into `unknown` if it left out a store whose writes are optional. A failed optional write loses an
 * update that was meant for that store.
 */
function withOptionalWrites(outcome: CheckOutcome, cluster: Cluster): CheckOutcome {
  if (outcome.verdict !== "valid") return outcome;
  const quoted = (stores: readonly string[]): string => formatList(stores.map((store) => `"${store}"`));
  const optional = optionallyWrittenStores(cluster);
  if (optional.length === 0) return outcome;
  const why = `a request succeeds even if its write to ${quoted(optional)} fails, and the check does not follow such writes`;
  return { verdict: "unknown", why };
}

function checkReplicaSets({ cluster, counted, stores, operations, untilUs, limits }: CheckedRun): Finding[] {
  const writers =
    counted === undefined
      ? operations.filter(isUpdate).map(entrySystemLookup(cluster))
      : Array.from(counted.writers, (id) => cluster.nodes[id]!.spec.calls);
  return replicaSetsOf(stores, writers, cluster).map((set) => {
    const lastUpdateUs = counted === undefined ? findLastUpdateUs(set.operations) : counted.lastUpdateUs;
    const among = set.name === undefined ? undefined : set.replicas;
    return [set, checkConvergence(cluster, lastUpdateUs, untilUs, among, counted, { limits })];
  });
}

/**
 * Returns the time of the last invocation or completion of an update that may have taken effect, or 0 if there is none.
 */
function findLastUpdateUs(operations: readonly Operation[]): number {
  return operations
    .filter(({ f, type }) => f !== "read" && type !== "fail")
    .reduce((last, { invokeUs = 0, completeUs = 0 }) => Math.max(last, invokeUs, completeUs), 0);
}

const VERDICTS_BY_SEVERITY = ["inapplicable", "valid", "unknown", "invalid"];

/** Returns the most severe finding. With several systems, prefixes each reason with the system's name. */
function worstOf(found: readonly Finding[], name: string, run: CheckedRun): CheckOutcome {
  if (found.length === 0) return checkWithoutClients(name, run);
  const [, worst] = found.reduce((first, next) =>
    VERDICTS_BY_SEVERITY.indexOf(next[1].verdict) > VERDICTS_BY_SEVERITY.indexOf(first[1].verdict)
      ? next
      : first,
  );
  if (found.length === 1) return worst;
  const worstFindings = found.filter(([, { verdict }]) => verdict === worst.verdict);
  const reasons = worstFindings.map(([{ name: store }, { why }]) => `${store}: ${why}`);
  return { ...worst, why: reasons.join(worst.why.endsWith(".") ? " " : "; ") };
}

/** Evaluates a check in a run without clients. Convergence still applies, but consistency levels require responses. */
function checkWithoutClients(name: string, { cluster, untilUs }: CheckedRun): CheckOutcome {
  return name === CONVERGENCE ? checkConvergence(cluster, 0, untilUs) : NO_RESPONSES;
}

function findViolation(name: string, cluster: Cluster): CheckOutcome {
  // Look for a violation first. Several systems can run the same program with different options, and the invariant may
  // apply to only some of them. A violation in one system must not be reported as `inapplicable` because of another.
  const violation = cluster.violations.find((one) => one.invariant === name);
  if (violation !== undefined) return { verdict: "invalid", why: violation.message, event: violation.event };
  const unmet = unmetCondition(name, cluster.spec.nodes);
  return unmet === undefined
    ? { verdict: "valid", why: "it held after every event" }
    : { verdict: "inapplicable", why: unmet };
}

/** A history without responses trivially satisfies every model, so it says nothing about the store. */
const NO_RESPONSES: CheckOutcome = { verdict: "inapplicable", why: "no operation got a response" };

/** Returns the result for a program that stores no data, whose responses cannot contradict each other. */
function noDataOutcome(program: string): CheckOutcome {
  return { verdict: "inapplicable", why: `${program} stores no data` };
}

function checkStoreLevels(
  names: readonly string[],
  { operations, kind, replicas, whyUncertain, historyMismatch }: Store,
  { cluster, shouldStop }: CheckedRun,
): Readonly<Record<string, CheckOutcome>> {
  if (names.length === 0) return {};
  const programs = Array.from(replicas, (id) => cluster.nodes[id]!.program);
  if (programs.every(({ store }) => store?.contents === undefined))
    return Object.fromEntries(names.map((name) => [name, noDataOutcome(programs[0]!.name)]));
  if (historyMismatch !== undefined)
    return Object.fromEntries(names.map((name) => [name, { verdict: "inapplicable", why: historyMismatch }]));
  if (checkEmptyHistory(operations) !== undefined)
    return Object.fromEntries(names.map((name) => [name, NO_RESPONSES]));
  const { family, model } = workloadChecksOf(kind);
  const { results } = checkLevels(operations, models[model]!, names, {
    ...(family === undefined ? {} : { family }),
    callerOf: nameCallers(cluster),
    ...(shouldStop === undefined ? {} : { shouldStop }),
  });
  const resultOf = (name: string): LevelResult =>
    whyUncertain !== undefined && results[name]!.verdict === "valid"
      ? { verdict: "unknown", why: whyUncertain }
      : results[name]!;
  return Object.fromEntries(names.map((name) => [name, toCheckOutcome(resultOf(name), cluster)]));
}

function toCheckOutcome({ verdict, why, witness }: LevelResult, cluster: Cluster): CheckOutcome {
  if (witness === undefined) return { verdict, why };
  const entries = witness.operations.flatMap(({ invokeEntry, completeEntry }) => [
    invokeEntry,
    completeEntry,
  ]);
  const event = valueAt(cluster.history, lastWitnessOperation(witness).completeEntry)?.event;
  return {
    verdict,
    why,
    ...(event === undefined ? {} : { event }),
    witness: Array.from(new Set(entries.filter((index) => index >= 0))).sort((a, b) => a - b),
  };
}

/**
 * Returns the operation at whose completion a violation becomes evident.
 *
 * A witness is a graph of the operations that show the violation, with ordering edges (`relations`) between them. This
 * function takes all operations that have an incoming edge, and returns the one that completed last.
 */
function lastWitnessOperation({ operations, relations }: LevelWitness): Operation {
  const targets = relations.map(({ to }) => operations[to]!);
  const candidates = targets.length > 0 ? targets : operations;
  return candidates.reduce((last, one) => (one.completeEntry > last.completeEntry ? one : last));
}

/**
 * Returns a function that names an operation's caller: `c1`, or `process 4 of c1` if the client has several processes.
 */
function nameCallers(cluster: Cluster): (operation: Operation) => string {
  let multiProcessClients: ReadonlySet<number> | undefined;
  return ({ invokeEntry, process }) => {
    multiProcessClients ??= findMultiProcessClients(cluster);
    const { node } = valueAt(cluster.history, invokeEntry)!;
    return `${multiProcessClients.has(node) ? `process ${process} of ` : ""}${cluster.nameOf(node)}`;
  };
}

/**
 * Returns the clients that appear in the history as several Jepsen-style processes. A client uses a new process for a
 * concurrent operation, and after an indeterminate outcome.
 */
function findMultiProcessClients(cluster: Cluster): Set<number> {
  const processes = new Map<number, number>();
  const multiProcessClients = new Set<number>();
  for (const { node, process } of valuesOf(cluster.history)) {
    if ((processes.get(node) ?? process) !== process) multiProcessClients.add(node);
    processes.set(node, process);
  }
  return multiProcessClients;
}

/**
 * Returns the default consistency checks that are not run because clients reach a store only indirectly. A service can apply a
 * retried write twice, and a queue responds before the store has the write, so a violation need not be a defect of the store.
 */
export function findSkippedChecks({ document, checks }: Scenario, stores: readonly Store[]): CheckResult[] {
  if (document.checks !== undefined) return [];
  const systems = systemsOf(document);
  const groups = clientGroupsOf(document);
  // An explicit `checks` list replaces the defaults, so the suggested list must repeat them.
  const defaults = checks.map((name) => name.replace(/\/.*/, "/*"));
  const skipped = new Map<string, CheckResult>();
  for (const entrySystem of systems) {
    const callers = callersOf(entrySystem, groups);
    const store =
      callers.length === 0 ? undefined : systemsBehind(entrySystem, systems, isStore).find(isStore);
    if (store === undefined) continue;
    const { defaultChecks, historyMismatch } = stores.find(({ entrySystems }) =>
      entrySystems.includes(entrySystem.name),
    )!;
    if (historyMismatch !== undefined) continue;
    for (const name of callers.flatMap(({ kind }) => workloadChecksOf(kind).defaultChecks)) {
      const suggested = Array.from(new Set([name, ...defaults])).join(", ");
      const why = `not run by default, because clients reach "${store.name}" through "${entrySystem.name}", which may repeat or delay writes; to run it in addition to the default checks, set \`checks: [${suggested}]\``;
      if (!defaultChecks.includes(name)) skipped.set(name, { name, verdict: "inapplicable", why });
    }
  }
  return Array.from(skipped.values());
}

/** These consistency models order operations by real time, so it does not matter which process issued an operation. */
const REAL_TIME_LEVELS = ["linearizable", "strict-serializable"];

/**
 * Returns the scripted clients that need a warning because their operations overlapped in time. A script looks like a
 * single session, but overlapping operations run in separate sessions.
 *
 * That can mislead the user in two cases:
 * - The client uses session tokens, which separate sessions do not share.
 * - A per-session guarantee, such as read-your-writes, passed its check. The check did not compare the operations of
 *   different sessions, so it proves less than the script suggests.
 */
export function findSplitSessions(
  { document }: Scenario,
  { cluster, operations }: RunView,
  checks: readonly CheckResult[],
): string[] {
  const passed = checks.filter(({ verdict }) => verdict === "valid").map(({ name }) => name);
  const scripted = new Set(
    clientGroupsOf(document).flatMap(({ workload }) =>
      ((workload as { script?: readonly { client: string }[] }).script ?? []).map(({ client }) => client),
    ),
  );
  if (scripted.size === 0 || passed.some((name) => REAL_TIME_LEVELS.includes(name))) return [];
  const isChecked = passed.some(
    (name) => LEVEL_NAMES.objects.includes(name) || name === "prefix" || name.startsWith("strong-session-"),
  );
  const lastEntries = new Map<string, number>();
  const split = new Set<string>();
  for (const { invokeEntry, completeEntry } of operations) {
    const { name, spec } = cluster.nodes[valueAt(cluster.history, invokeEntry)!.node]!;
    if (!scripted.has(name) || !(isChecked || (spec.options as EdgeOptions).hasToken === true)) continue;
    if (invokeEntry < (lastEntries.get(name) ?? 0)) split.add(name);
    lastEntries.set(name, completeEntry < 0 ? Infinity : completeEntry);
  }
  return Array.from(split);
}
