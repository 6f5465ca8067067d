import { createContext, runInContext } from "node:vm";
import { valuesOf } from "../../src/base/index.ts";
import { hasServices, type Cluster } from "../../src/runtime/index.ts";
import {
  createRun,
  allMetrics,
  warningsOf,
  type Run,
  type RunResult,
  type Scenario,
} from "../../src/scenario/index.ts";
import { parse } from "./components.ts";
import type { Generated } from "./draw-scenario.ts";

/**
 * Timeout for a handler that loops forever. A generated scenario takes milliseconds, so this is not a performance
 * assertion.
 */
const HANG_TIMEOUT_MS = 30_000;

const guard = createContext();

/**
 * Calls `action` and throws if it does not return in time. Vitest cannot interrupt a synchronous loop, but `node:vm`
 * can.
 */
export function withHangGuard<T>(action: () => T): T {
  return runInContext("action()", Object.assign(guard, { action }), { timeout: HANG_TIMEOUT_MS }) as T;
}

export interface Findings {
  /** One message for each violated property. */
  readonly failures: readonly string[];
  /**
   * Whether the run reached its event limit while virtual time was still advancing, as in a retry storm without
   * backoff.
   */
  readonly stoppedEarly: boolean;
}

/** Runs a generated scenario with all metrics and checks the properties that must hold for every scenario. */
export function checkRun(data: Generated): Findings {
  try {
    return withHangGuard(() => {
      const scenario = parse({
        prices: { replicaHour: 1, millionRequests: 1 },
        ...data,
        metrics: allMetrics().map(({ name }) => name),
      });
      warningsOf(scenario);
      const run = createRun(scenario);
      run.advance({ maxEvents: scenario.limits.events / 2 });
      const halfwayUs = run.cluster.nowUs;
      const stoppedEarly = run.advance() === "budget";
      const result = run.result();
      describeNodes(run.cluster);
      const failures = [
        ...(stoppedEarly && run.cluster.nowUs === halfwayUs ? ["hang: virtual time is not advancing"] : []),
        ...falseViolations(data, run, result),
        ...metricsOutOfRange(run, scenario, result),
        ...measuresOutOfRange(run.cluster),
      ];
      return { failures, stoppedEarly };
    });
  } catch (error) {
    const { stack } = ((error as Error).cause ?? error) as Error;
    return {
      failures: [
        `crash: ${stack
          ?.match(/^(\w*Error| +at ).*/gm)
          ?.slice(0, 4)
          .join("")}`,
      ],
      stoppedEarly: false,
    };
  }
}

/** Describes every running node. The web app's inspector can do this in any state, so it must not throw. */
function describeNodes(cluster: Cluster): void {
  for (const { program, state, status } of cluster.nodes)
    if (status !== "down") program.display.describe(state, (id) => cluster.nameOf(id), cluster.nowUs);
}

/**
 * Settings under which no program guarantees its invariants: disks that lose acknowledged writes, clocks outside their
 * bounds, timers that fire early, replicas with different options, and causal replication without dependencies.
 */
const BREAKS_ASSUMPTIONS =
  /"(disk-lose-writes|clock-step|clock-drift|clocks|fire-timer|nodeOptions)"|"disk":\{[^}]*"flushInterval"|"dependencies":false/;

/**
 * Settings that weaken consistency: a call that only some requests make, Spanner without commit wait, isolation
 * below serializable, and sessions that expire before a retry.
 */
const WEAKENS_CONSISTENCY =
  /"(probability|only|sessionTimeout)"|"commitWait":false|"isolation":"(?!serializable)/;

function falseViolations(
  data: Generated,
  { cluster }: Run,
  { checks, metrics: values }: RunResult,
): string[] {
  const text = JSON.stringify(data);
  const replicas = cluster.nodes.filter(({ isReplica }) => isReplica);
  const keepsInvariants = (check: string): boolean =>
    !BREAKS_ASSUMPTIONS.test(text) ||
    replicas.some((node) => check.startsWith(`${node.program.name}/`) && hasServices([node]));
  const storing = replicas.filter(({ program }) => program.store?.contents !== undefined);
  const isDirect = replicas.every((node) => storing.includes(node) || !("Response" in node.program.messages));
  const isConsistent =
    !BREAKS_ASSUMPTIONS.test(text) &&
    !WEAKENS_CONSISTENCY.test(JSON.stringify(data.services)) &&
    new Set(storing.map(({ spec }) => spec.group)).size === 1 &&
    storing.every(
      ({ program, spec }) => (program.store?.tokens?.(spec.options) ?? "unnecessary") === "unnecessary",
    ) &&
    // Caches, queues and streams can respond before a write reaches the store.
    replicas.every(
      (node) => storing.includes(node) || node.program.forwarding?.pendingWrites === undefined,
    ) &&
    // The store sees a retry through a proxy as a new request, so a write really can be applied twice.
    (isDirect || values["updates-duplicated"] === 0);
  return checks
    .filter(
      ({ name, verdict }) =>
        verdict === "invalid" && (name.includes("/") ? keepsInvariants(name) : isConsistent),
    )
    .map(({ name, why }) => `false violation: ${name}: ${why}`);
}

/** Metrics that can be negative. An error budget can be overspent. */
const SIGNED = ["error-budget"];

/** Durations that are summed over the nodes. */
const SUMMED = ["write-stall-time"];

function metricsOutOfRange(
  { cluster }: Run,
  { untilUs }: Scenario,
  { metrics: values, operations }: RunResult,
): string[] {
  const failures = allMetrics().flatMap(({ name, unit, isFraction }) => {
    const value = values[name] ?? 0;
    const maxMs = (untilUs / 1_000) * (SUMMED.includes(name) ? cluster.nodes.length : 1);
    const max = isFraction === true || unit === "1 or 0" ? 1 : unit === "ms" ? maxMs : Number.MAX_VALUE;
    return (value >= 0 || SIGNED.includes(name)) && value <= max + 1e-9
      ? []
      : [`out of range: ${name}: ${value}`];
  });
  return operations.inFlight === values["operations-in-flight"]
    ? failures
    : [...failures, `not conserved: operations: ${JSON.stringify(operations)}`];
}

/** Counters of requests that have left a node. */
export const OUTCOMES = [
  "served",
  "responses",
  "rejected",
  "throttled",
  "shed",
  "expired",
  "failed",
  "deduplicated",
];

/** The gauges that no program declares. */
const SIMULATOR_GAUGES = ["queued", "stored-bytes", "unwritten-bytes", "compaction-debt"];

function measuresOutOfRange({ samples, nodes }: Cluster): string[] {
  const failures = new Map<string, string>();
  let previous: Float64Array | undefined;
  for (const { timeUs, values } of valuesOf(samples.taken)) {
    const byNode = nodes.map(() => new Map<string, number>());
    samples.columns.forEach(({ node, name }, column) => {
      const { program, name: nodeName } = nodes[node]!;
      const value = values[column]!;
      const min =
        SIMULATOR_GAUGES.includes(name) || program.metrics?.measures?.[name]?.kind === "gauge"
          ? 0
          : (previous?.[column] ?? 0);
      if (!(value >= min - 1e-6 && value < Infinity))
        failures.set(
          name,
          `out of range: ${program.name} ${name}: ${value} at ${nodeName} at ${timeUs} µs, expected at least ${min}`,
        );
      byNode[node]!.set(name, value);
    });
    byNode.forEach((measured, node) => {
      const { program, name } = nodes[node]!;
      const sum = (names: readonly string[]): number =>
        names.reduce((total, one) => total + (measured.get(one) ?? 0), 0);
      if (measured.has("arrived") && sum(OUTCOMES) > sum(["arrived"]))
        failures.set(
          "arrived",
          `not conserved: ${program.name}: ${name} has completed more requests than arrived by ${timeUs} µs`,
        );
      if (
        ["slot", "core"].some((kind) => sum([`busy-${kind}-time`]) > sum([`available-${kind}-time`]) + 1e-6)
      )
        failures.set(
          "busy",
          `out of range: ${program.name} busy time: ${name} exceeds concurrency × elapsed time at ${timeUs} µs`,
        );
    });
    previous = values;
  }
  return Array.from(failures.values());
}
