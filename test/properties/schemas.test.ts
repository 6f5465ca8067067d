/** Records with schemas in every store. Schemas decide which reads fail, and nothing else. */
import { expect, test } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { FuzzRandom } from "../../src/experiments/fuzz/random.ts";
import { createRun } from "../../src/scenario/index.ts";
import { scaledRuns } from "../thorough.ts";
import { checkRun } from "./check-run.ts";
import { parse, stores, systemOf, type Component } from "./components.ts";
import type { Generated } from "./draw-scenario.ts";

const SCHEMAS = {
  r: {
    format: "avro",
    versions: {
      v1: { id: { type: "int" } },
      v2: { id: { type: "int", unit: "cents" }, note: { type: "string", default: "" } },
      v3: { id: { type: "int", unit: "dollars" } },
      v4: { id: { type: "long", nullable: true } },
    },
  },
};
/** The versions that can read each other's records without an error. */
const COMPATIBLE = ["r.v1", "r.v2", "r.v3"];

const keyValueStores = stores.filter(
  ({ program, options }) => program.server?.workloads?.(options.parse({})).includes("key-value") !== false,
);

/** Returns a scenario in which a rollout changes the schemas while a store fails. Without `versions`, it has no schemas. */
function scenarioOf(store: Component, seed: number, versions?: readonly string[]): Generated {
  const random = new FuzzRandom(`${store.name} ${seed}`, "topology");
  const choice = new FuzzRandom(`${store.name} ${seed}`, "schemas");
  const schemas = (): object =>
    versions === undefined
      ? {}
      : { readerSchema: choice.pick(versions), writerSchema: choice.pick(versions) };
  const middle = random.pick([
    { serviceTime: "1ms" },
    { program: "cache", ttl: "200ms" },
    { program: "cache", writePolicy: "write-behind" },
  ]);
  return {
    lightcone: 2,
    title: "Schemas",
    seed,
    ...(versions && { schemas: SCHEMAS }),
    services: {
      app: {
        replicas: 2,
        concurrency: 8,
        startupTime: "100ms",
        calls: "middle",
        ...schemas(),
        versions: { v2: { errorRate: 0.01, ...schemas() } },
      },
      middle: { ...middle, calls: "db" },
      db: systemOf(store, {}, 3),
    },
    clients: {
      users: { calls: "app", count: 3, rate: "40/s", keys: 5, mix: { read: 5, write: 4, delete: 1 } },
    },
    network: { latency: "0.2ms..3ms" },
    faults: [
      { at: "800ms", deploy: "app", version: "v2" },
      { at: `${random.between(400, 1_200)}ms`, for: "200ms", [random.pick(["crash", "pause"])]: "db1" },
    ],
    run: { until: "2s", limits: { events: 100_000 } },
  };
}

function observe(data: Generated) {
  const metrics = ["records-read", "lost-updates", "stale-reads"];
  const checks = ["linearizable", "convergence", "at-least-once", "at-most-once"];
  const run = createRun(parse({ ...data, metrics, checks }));
  run.advance();
  const result = run.result({ omitsRecovery: true });
  const { "records-read": reads, ...others } = result.metrics;
  const verdicts = result.checks.map(({ name, verdict }) => `${name} ${verdict}`);
  return { reads, behavior: { history: valuesOf(run.cluster.history), metrics: others, verdicts } };
}

test.each(keyValueStores)("$name: compatible schemas change no history, verdict or metric", (store) => {
  let reads = 0;
  for (let seed = 1; seed <= scaledRuns(30); seed++) {
    const data = scenarioOf(store, seed, COMPATIBLE);
    const observed = observe(data);
    expect(observed.behavior, JSON.stringify(data)).toEqual(observe(scenarioOf(store, seed)).behavior);
    reads += observed.reads!;
  }
  expect(reads).toBeGreaterThan(0);
});

test.each(keyValueStores)("$name stays correct with any schemas, and resumes from checkpoints", (store) => {
  for (let seed = 1; seed <= scaledRuns(20); seed++) {
    const data = scenarioOf(store, seed, ["r.v1", "r.v2", "r.v4"]);
    expect(checkRun(data).failures, JSON.stringify(data)).toEqual([]);

    const whole = createRun(parse(data));
    whole.advance({ untilUs: 1_000_000 });
    const resumed = createRun(whole.scenario, { from: whole.cluster.checkpoint() });
    for (const run of [whole, resumed]) run.advance();
    expect(resumed.cluster.stateHash(), JSON.stringify(data)).toBe(whole.cluster.stateHash());
  }
});
