import { expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import {
  createRun,
  parseScenario,
  untriggeredSettings,
  warningsOf,
  withValueAt,
} from "../../src/scenario/index.ts";
import { documentJsonSchema } from "../../src/scenario/schema/json-schema.ts";
import { valueAtPath } from "../../src/scenario/parse/source-location.ts";
import { schemasAt, type JsonSchema } from "../../src/scenario/schema/schema-walk.ts";
import { isNeutral } from "../../src/scenario/warnings/ineffective-settings.ts";
import { workloads } from "../../src/workloads/registry.ts";
import { components, parse, tryParse } from "./components.ts";
import type { Data } from "./draw-value.ts";
import { evaluate } from "../scenario/open.ts";

const SLO_OPTIONS = ["slo", "slo.target", "slo.latency", "priorRate"];

/** Options that may leave a healthy run unchanged without being reported, by test subject. */
const EXCEPTIONS: Record<string, readonly string[]> = {
  // These change only measurements: the error budget, utilization, and the numbers of acknowledged and retained
  // messages.
  clients: SLO_OPTIONS,
  ...Object.fromEntries(workloads.slice(1).map(({ name }) => [`${name} clients`, SLO_OPTIONS])),
  service: ["concurrency"],
  stream: ["retention"],
  queue: ["delivery"],
  // This changes only what a restore can use, and the time to erase a record.
  backup: ["retention"],
  // These change the timestamps in every message, but no decision.
  clocks: ["clock"],
  quorum: ["versions"],
  // A working connection that carries no streams is replaced without a delay.
  "tcp connections": ["maxAge"],
  // The only valid version is the default.
  "http3 connections": ["tls"],
};

/** Options that define the scenario's structure or select a preset. */
const SKIPPED =
  /\.(calls|consumer|program|kind|preset|nodes|count|replicas|script|overrides|nodeOptions|discovery)$/;

const CLIENTS = { calls: "s", rate: "100/s", keys: 8 };
const PRODUCERS = { ...CLIENTS, mix: { write: 1 } };
const BACKEND = { concurrency: 8, serviceTime: "exponential(2ms)", replicas: 2 };

/** Returns a healthy scenario in which clients call the system `s`. */
function scenarioOf(s: Data, p: Data = CLIENTS, others: Data = {}): Data {
  return {
    lightcone: 2,
    title: "T",
    services: { s, ...others },
    clients: { p },
    checks: [],
    run: { until: "500ms" },
  };
}

/** Stores for the workloads that a key-value store does not support. */
const STORES: Partial<Record<string, Data>> = {
  counter: { program: "multi-leader", options: { crdt: "pn-counter" } },
  set: { program: "multi-leader", options: { crdt: "or-set" } },
  text: { program: "multi-leader", options: { crdt: "text" } },
  transactions: { program: "transactional" },
};

const S = ["services", "s"];
const SUBJECTS: Record<string, readonly [Data, readonly string[]]> = {
  ...Object.fromEntries(
    components.map(({ name: program }) => {
      const kind = ["spanner", "transactional"].includes(program) ? { kind: "transactions" } : {};
      return [program, [scenarioOf({ program }, { ...CLIENTS, ...kind }), [...S, "options"]]];
    }),
  ),
  ...Object.fromEntries(
    [{}, { coordinator: "c" }].map((own) => [
      "coordinator" in own ? "failover-manager with a coordinator" : "failover-manager",
      [
        scenarioOf({ program: "primary-backup", options: { failover: "managed" } }, CLIENTS, {
          m: { program: "failover-manager", options: { manages: "s", ...own } },
          ...("coordinator" in own && { c: { program: "single-node", nodes: 1 } }),
        }),
        ["services", "m", "options"],
      ],
    ]),
  ),
  backup: [
    scenarioOf({ program: "single-node", nodes: 2 }, CLIENTS, {
      m: { program: "backup", nodes: 1, options: { source: "s", fullInterval: "260ms" } },
    }),
    ["services", "m", "options"],
  ],
  sentinel: [
    scenarioOf({ program: "redis" }, CLIENTS, { m: { program: "sentinel", options: { monitor: "s" } } }),
    ["services", "m", "options"],
  ],
  ...Object.fromEntries(
    ["clocks", "ping", "two-phase-commit"].map((program) => [
      program,
      [{ ...scenarioOf({ program }), clients: undefined }, [...S, "options"]],
    ]),
  ),
  outbox: [
    scenarioOf({ program: "single-node", nodes: 1, options: { cdc: { to: "w" } } }, CLIENTS, {
      w: BACKEND,
    }),
    [...S, "options", "cdc"],
  ],
  ...Object.fromEntries(
    workloads.slice(1).map(({ name: kind }) => {
      // With few keys, transactions would block each other.
      const clients = { calls: "s", rate: "100/s", kind, ...(kind !== "write-then-read" && { keys: 5000 }) };
      return [
        `${kind} clients`,
        [scenarioOf(STORES[kind] ?? { program: "single-node", nodes: 1 }, clients), ["clients", "p"]],
      ];
    }),
  ),
  clients: [scenarioOf(BACKEND), ["clients", "p"]],
  service: [scenarioOf({ ...BACKEND, calls: "w" }, CLIENTS, { w: BACKEND }), S],
  "step with a lock": [
    scenarioOf({
      ...BACKEND,
      locks: { m: { perKey: true } },
      endpoints: { e: { lock: "m", serviceTime: "30ms", errorRate: "20%" } },
    }),
    [...S, "endpoints", "e"],
  ],
  "step that only holds a local lock": [
    scenarioOf({ ...BACKEND, locks: { m: {} }, endpoints: { e: { lock: "m", serviceTime: "30ms" } } }),
    [...S, "endpoints", "e"],
  ],
  "step that only holds a pool": [
    scenarioOf({
      ...BACKEND,
      pools: { m: 1 },
      endpoints: { e: { pool: "m", steps: { serviceTime: "30ms" } } },
    }),
    [...S, "endpoints", "e"],
  ],
  ...Object.fromEntries(
    ["tcp", "http1.1", "http2", "http3"].map((protocol) => [
      `${protocol} connections`,
      [{ ...scenarioOf(BACKEND), network: { connections: { protocol } } }, ["network", "connections"]],
    ]),
  ),
  "load-balancer": [scenarioOf({ program: "load-balancer", calls: "w" }, CLIENTS, { w: BACKEND }), S],
  pooler: [scenarioOf({ program: "pooler", calls: "w" }, CLIENTS, { w: BACKEND }), S],
  "push-server": [
    scenarioOf({ program: "push-server" }, PRODUCERS, {
      u: { program: "subscribers", calls: "s", count: 3 },
    }),
    S,
  ],
  subscribers: [
    scenarioOf({ program: "push-server" }, PRODUCERS, {
      u: { program: "subscribers", calls: "s", count: 3 },
    }),
    ["services", "u"],
  ],
  registry: [
    scenarioOf(BACKEND, { ...CLIENTS, discovery: "r" }, { r: { program: "registry", records: { s: "s" } } }),
    ["services", "r"],
  ],
  resolver: [
    scenarioOf(
      BACKEND,
      { ...CLIENTS, discovery: { registry: "r" } },
      { r: { program: "registry", records: { s: "s" } } },
    ),
    ["clients", "p", "discovery"],
  ],
  cache: [scenarioOf({ program: "cache", calls: "w" }, CLIENTS, { w: BACKEND }), S],
  "cache with a TTL": [
    scenarioOf({ program: "cache", calls: "w", ttl: "400ms" }, CLIENTS, { w: BACKEND }),
    S,
  ],
  "policy with retries": [
    scenarioOf(BACKEND, { ...CLIENTS, policy: { timeout: "200ms", retry: { maxAttempts: 3 } } }),
    ["clients", "p", "policy"],
  ],
  queue: [scenarioOf({ program: "queue", consumer: "w" }, { ...PRODUCERS, keys: 2 }, { w: BACKEND }), S],
  stream: [
    scenarioOf({ program: "stream", partitions: 4, consumerGroups: { g: { consumer: "w" } } }, PRODUCERS, {
      w: BACKEND,
    }),
    S,
  ],
};

/** Returns the values to try for an option, in order. */
function candidates(schema: JsonSchema): unknown[] {
  if (schema.enum !== undefined) return [...schema.enum];
  if (schema.type === "boolean") return [true, false];
  if (schema.type === "integer" || schema.type === "number") return [7, 3, 2, 1, 50];
  if (schema.type === "array")
    return (schema.items as JsonSchema | undefined)?.enum?.map((item) => [item]) ?? [];
  if (schema.type !== "object")
    return ["130ms", "40ms", "900/s", "30%", ...(schema.examples ?? []), "s2", "random"];
  const { properties, required = [] } = schema;
  if (properties === undefined) return [];
  return [0, 1, 2, 3].map((index) =>
    Object.fromEntries(
      required.map((key) => [key, candidates(properties[key]!).at(index) ?? candidates(properties[key]!)[0]]),
    ),
  );
}

function run(data: Data) {
  const scenario = tryParse(data);
  if (scenario === undefined) return undefined;
  const simulation = createRun(scenario);
  simulation.advance();
  const warnings = warningsOf(scenario);
  const reported = [
    ...warnings.flatMap((warning) => /^`([^`]+)`/.exec(warning)?.[1] ?? []),
    ...untriggeredSettings(scenario, simulation.cluster, warnings).map(({ setting }) => setting),
  ];
  // The fingerprint does not cover the values in messages.
  return {
    behavior: evaluate(simulation).fingerprint + JSON.stringify(valuesOf(simulation.cluster.history)),
    reported,
  };
}

function isReportedIn(reported: readonly string[], name: string): boolean {
  return reported.some((setting) => `${name}.`.startsWith(`${setting}.`));
}

/** Returns the options below `parent` for which no tried value changes the run or is reported. */
function silentOptions(data: Data, parent: readonly string[]): string[] {
  const { behavior, reported } = run(data)!;
  const root = documentJsonSchema();
  const options = new Map(
    schemasAt(root, parent, data)
      .toReversed()
      .flatMap(({ properties = {} }) => Object.entries(properties)),
  );
  const keys = options.size > 0 ? Array.from(options.keys()) : Object.keys(valueAtPath(data, parent) ?? {});
  return keys.flatMap((key) => {
    const path = [...parent, key];
    const name = path.join(".");
    if (SKIPPED.test(name)) return [];
    const current = valueAtPath(data, path);
    if (isReportedIn(reported, name)) return [];
    if (typeof current === "object") return silentOptions(data, path);
    const schemas = schemasAt(root, path, data);
    const nested: string[] = [];
    let isSilent: boolean | undefined;
    for (const schema of schemas) {
      for (const value of candidates(schema)) {
        const changed = withValueAt(data, path, value) as Data;
        if (value === (current ?? options.get(key)?.default) || isNeutral(key, changed, path)) continue;
        const isEmpty = JSON.stringify(value) === "{}";
        if (isSilent === false && schema.type !== "object") break;
        const result = run(changed);
        if (result === undefined) continue;
        const isReported = isReportedIn(result.reported, name);
        if (!isEmpty) isSilent = isSilent !== false && !isReported && result.behavior === behavior;
        if (schema.type === "object" && !isReported) nested.push(...silentOptions(changed, path));
        // The schema does not always give the default, so every alternative is tried.
        if (schema.enum === undefined && schema.type !== "boolean") break;
      }
    }
    return isSilent === true ? [name, ...nested] : nested;
  });
}

it.each(Object.entries(SUBJECTS))(
  "every option of %s changes a healthy run or is reported",
  (subject, [data, path]) => {
    const silent = silentOptions(data, path).map((name) => name.replace(`${path.join(".")}.`, ""));
    expect(silent).toEqual(EXCEPTIONS[subject] ?? []);
  },
);

it("treats `false` as a deliberate choice for every option that is true by default", () => {
  const enabledIn = (schema: unknown): string[] =>
    Object.entries(typeof schema === "object" ? (schema ?? {}) : {}).flatMap(([key, value]) =>
      (value as JsonSchema | null)?.default === true ? key : enabledIn(value),
    );
  const enabled = enabledIn(documentJsonSchema());
  expect(enabled).toContain("readRepair");
  expect(enabled.filter((key) => isNeutral(key, { [key]: false }, [key]))).toEqual([]);
});

const SYSTEMS = Object.entries(SUBJECTS).filter(([, [, path]]) => path[0] === "services" && path.length <= 3);

/**
 * The oracle for a reconfiguration is the same scenario with that value from the start. The nodes restart in both runs,
 * before the first request.
 */
it.each(SYSTEMS)(
  "every option of %s can be reconfigured, or is rejected with the reason",
  (_, [base, parent]) => {
    const system = parent[1]!;
    const data = base["clients"] !== undefined ? withValueAt(base, ["clients", "p", "from"], "50ms") : base;
    const restart = (to: Data): Data => ({ at: "1us", reconfigure: system, to, restartNodes: true });
    const historyOf = (scenario: unknown, fault: Data): string => {
      // An option can change how many random numbers a node draws before its restart.
      const faults = [{ at: "1us", reseed: "2" }, fault];
      const { cluster } = createRun(parse({ ...(scenario as Data), faults }));
      cluster.run(Infinity);
      return JSON.stringify([valuesOf(cluster.history), valuesOf(cluster.notes).length]);
    };
    const root = documentJsonSchema();
    const keys = new Set(
      schemasAt(root, parent, data).flatMap(({ properties = {} }) => Object.keys(properties)),
    );
    const differing = [...keys].flatMap((key) => {
      const path = [...parent, key];
      const value = schemasAt(root, path, data)
        .flatMap(candidates)
        // A fault can set only a fixed limit, not an adaptive one.
        .filter((one) => key !== "maxInFlight" || typeof one === "number")
        .findLast((one) => tryParse(withValueAt(data, path, one) as Data) !== undefined);
      if (value === undefined) return [];
      const fault = restart({ [key]: value });
      const parsed = parseScenario(JSON.stringify({ ...(data as Data), faults: [fault] }), "t.yaml");
      if (!parsed.ok) {
        const problems = parsed.error.map(({ problem }) => problem);
        return problems.every((problem) => problem.includes("cannot be changed during a run: "))
          ? []
          : problems;
      }
      const expected = historyOf(withValueAt(data, path, value), fault);
      return historyOf(data, fault) === expected ? [] : key;
    });
    expect(differing).toEqual([]);
  },
);
