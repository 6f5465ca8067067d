/** Storage engines under every store. They must change when things happen, and nothing about what is correct. */
import { expect, test } from "vitest";
import { FuzzRandom } from "../../src/experiments/fuzz/random.ts";
import { createRun } from "../../src/scenario/index.ts";
import { scaledRuns } from "../thorough.ts";
import { checkRun } from "./check-run.ts";
import { parse, stores, systemOf, type Component } from "./components.ts";
import type { Generated } from "./draw-scenario.ts";

const ENGINES = [
  { engine: "btree", pageSize: "512B", indexes: 1, checkpointInterval: "200ms" },
  { engine: "btree", keyOrder: "numeric", pageSize: "512B" },
  { engine: "lsm", memtableSize: "1kB", sizeRatio: 2, maxLevel0Files: 5 },
  { engine: "lsm", memtableSize: "1kB", keyOrder: "numeric", sizeRatio: 3, levels: 3 },
  { engine: "lsm", memtableSize: "1kB", compaction: "tiered", sizeRatio: 2, levels: 3 },
  { engine: "lsm", memtableSize: "1kB", compaction: "classic-leveled", sizeRatio: 2 },
  { engine: "hash" },
];
const FAULTS = [
  { crash: "db1" },
  { pause: "db1" },
  { "disk-stall": "db1" },
  { "disk-slow": "db", factor: 5 },
];

const withEngine = stores.filter(({ program }) => program.store?.usesEngine === true);

function scenarioOf(store: Component, system: object, faults: readonly object[] = [], seed = 1): Generated {
  const [kind] = store.program.server?.workloads?.(store.options.parse({})) ?? ["key-value"];
  return {
    lightcone: 2,
    title: "Storage",
    seed,
    services: { db: { ...systemOf(store, {}, 3), ...system } },
    clients: { users: { calls: "db", kind, count: 3, rate: "60/s", keys: 40 } },
    network: { latency: "0.2ms..3ms" },
    faults: faults as Generated["faults"],
    run: { until: "2s", limits: { events: 100_000 } },
  };
}

test("every store that keeps records on disk accepts an engine", () => {
  expect(stores.filter((store) => !withEngine.includes(store)).map(({ name }) => name)).toEqual(["redis"]);
});

test.each(withEngine)("$name reads and writes through its engine", (store) => {
  const storage = { engine: "btree", dataSize: "1MB", cacheSize: "0B" };
  const [fast, slow] = ["0", "5ms"].map((readLatency) => {
    const metrics = ["latency mean", "read-amplification", "write-amplification"];
    const run = createRun(parse({ ...scenarioOf(store, { storage, disk: { readLatency } }), metrics }));
    run.advance();
    return run.result().metrics;
  });
  expect(slow).toMatchObject({ "read-amplification": 2, "write-amplification": 81.92 });
  expect(slow!["latency mean"]).toBeGreaterThan(fast!["latency mean"]! + 3);
});

test.each(withEngine)(
  "$name stays correct with any engine under faults, and resumes from checkpoints",
  (store) => {
    for (let seed = 1; seed <= scaledRuns(30); seed++) {
      const random = new FuzzRandom(`${store.name} ${seed}`, "storage");
      const system = {
        storage: {
          ...random.pick(ENGINES),
          dataSize: random.pick(["0B", "2kB", "50kB"]),
          cacheSize: random.pick(["0B", "4kB", "1MB"]),
        },
        disk: {
          iops: random.pick([150, 1_000]),
          readLatency: "exponential(1ms)",
          fsyncLatency: random.pick(["0", "2ms"]),
        },
      };
      const faults = [1, 2].map(() => ({
        ...random.pick(FAULTS),
        at: `${random.between(400, 1_500)}ms`,
        for: "200ms",
      }));
      const data = scenarioOf(store, system, faults, seed);
      expect(checkRun(data).failures, JSON.stringify(data)).toEqual([]);

      const whole = createRun(parse(data));
      whole.advance({ untilUs: 1_000_000 });
      const resumed = createRun(whole.scenario, { from: whole.cluster.checkpoint() });
      for (const run of [whole, resumed]) run.advance();
      expect(resumed.cluster.stateHash(), JSON.stringify(data)).toBe(whole.cluster.stateHash());
    }
  },
);
