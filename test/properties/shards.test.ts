import { describe, expect, it } from "vitest";
import { FuzzRandom } from "../../src/experiments/fuzz/random.ts";
import { createRun, type Run } from "../../src/scenario/index.ts";
import { shardLabel, shardOf } from "../../src/services/shard-router/placement.ts";
import type { RouterState } from "../../src/services/shard-router/state.ts";
import { scaledRuns } from "../thorough.ts";
import { checkRun } from "./check-run.ts";
import { parse, tryParse } from "./components.ts";
import { drawScenario } from "./draw-scenario.ts";
import type { Data } from "./draw-value.ts";
import { evaluate } from "../scenario/open.ts";

const KEYS = 8;

function drawTables(by: string, count: number, random: FuzzRandom): Data {
  if (by === "directory") return { directory: { [`k${random.between(1, KEYS)}`]: shardLabel(count - 1) } };
  if (by !== "range") return {};
  const [first, rotation] = [random.between(1, 3), random.between(0, count - 1)];
  const ranges = Array.from({ length: count }, (_, index) => ({
    ...(index > 0 && { from: `k${first + 2 * index - 1}` }),
    ...(index < count - 1 && { to: `k${first + 2 * index + 1}` }),
    shard: shardLabel((index + rotation) % count),
  }));
  return { ranges };
}

/** Runs a store whose keys move several times while nodes, including the router, crash and the network misbehaves. */
function runResharding(seed: number, program: string, bug = "none", api?: Data): Run {
  const random = new FuzzRandom(String(seed), "resharding");
  const by = random.pick(["hash", "consistent-hash", "range", "directory"]);
  const count = random.between(1, 3);
  const faults = Array.from({ length: 8 }, (_, index) => {
    const to = random.between(1, 3);
    const rate = random.pick(["10/s", "40/s", "1000/s"]);
    return { at: `${500 + 400 * index}ms`, reshard: "db", to, rate, ...drawTables(by, to, random) };
  });
  const shards = {
    count,
    maxCount: 3,
    by,
    bug,
    ...drawTables(by, count, random),
    policy: { timeout: "100ms" },
  };
  const run = createRun(
    parse({
      lightcone: 2,
      title: "Resharding under faults",
      seed,
      services: {
        ...(api && { api }),
        db: {
          program,
          nodes: program === "raft" ? 3 : 1,
          disk: { fsyncLatency: "exponential(2ms)" },
          shards: { ...shards, ...(random.chance(0.3) && { scatterGather: "20%" }) },
        },
      },
      network: {
        latency: "exponential(2ms)",
        duplicate: "3%",
        reorder: "5%",
        reorderDelay: "exponential(60ms)",
      },
      clients: {
        users: {
          calls: api ? "api" : "db",
          ...(api && { mix: { add: 1 } }),
          count: 4,
          thinkTime: "15ms",
          keys: KEYS,
          policy: { preset: "failover", timeout: "80ms" },
        },
      },
      faults: [...faults, { at: "uniform(500ms, 3s)", crash: "db1", for: "30ms" }],
      nemesis: {
        kinds: ["crash", "pause", "partition", "cut", "packet-loss"],
        every: "exponential(500ms)",
        for: "exponential(150ms)",
        until: "4s",
      },
      run: { until: "4s" },
      checks: [api ? "no-lost-updates" : "linearizable"],
      metrics: ["keys-moved", "lost-updates"],
    }),
  );
  run.advance();
  return run;
}

const seeds = (count: number): number[] => Array.from({ length: count }, (_, seed) => seed);

describe.each(["raft", "single-node"])("resharding %s under random faults", (program) => {
  it("stays linearizable, and leaves each key only at its own shard", () => {
    let moved = 0;
    for (const seed of seeds(scaledRuns(150))) {
      const run = runResharding(seed, program);
      const { checks, metrics } = evaluate(run);
      expect(
        checks.map(({ verdict }) => verdict),
        `seed ${seed}`,
      ).toEqual(["valid"]);
      expect(metrics["lost-updates"] ?? 0, `seed ${seed}`).toBe(0);
      moved += metrics["keys-moved"]!;
      const { status, state } = run.cluster.nodeNamed("db1")!;
      const router = state as RouterState;
      if (status !== "up" || router.migration !== undefined || program === "raft") continue;
      for (const node of run.cluster.nodes.filter((one) => one.status === "up"))
        for (const key of node.program.store?.contents?.(node.state)?.keys() ?? [])
          expect(node.spec.group).toBe(`db-${shardLabel(shardOf(router.options, router.layout, key))}`);
    }
    expect(moved).toBeGreaterThan(5 * scaledRuns(150));
  }, 600_000);

  it("loses no compare-and-set update", () => {
    const api = {
      concurrency: 10,
      endpoints: { add: { update: "db", write: "cas", policy: { timeout: "60ms" } } },
    };
    const verdicts = seeds(scaledRuns(150)).map(
      (seed) => evaluate(runResharding(seed, program, "none", api)).checks[0]!.verdict,
    );
    expect(verdicts).not.toContain("invalid");
    expect(verdicts).toContain("valid");
  }, 600_000);
});

it.each(["skip-freeze", "skip-epoch"])(
  "finds a linearizability violation with the bug %s",
  (bug) => {
    const isInvalid = (seed: number): boolean =>
      evaluate(runResharding(seed, "raft", bug)).checks[0]!.verdict === "invalid";
    expect(seeds(100).some(isInvalid)).toBe(true);
  },
  600_000,
);

it("shards any component without a crash, a hang, a false violation or an impossible metric", () => {
  const runs = scaledRuns(500);
  const drawn = seeds(runs).flatMap((seed) => {
    const base = drawScenario(seed);
    const random = new FuzzRandom(String(seed), "shards");
    const name = random.pick(Object.keys(base.services));
    const shards = { count: 2, maxCount: 3, by: random.pick(["hash", "consistent-hash"]) };
    const services = { ...base.services, [name]: { ...base.services[name], shards } };
    const reshard = { at: `${random.between(0, 1_500)}ms`, reshard: name, to: random.pick([1, 3]) };
    const variants = [[...base.faults, reshard], base.faults, [reshard], []].map((faults) => ({
      ...base,
      services,
      faults,
    }));
    return variants.find((data) => tryParse(data) !== undefined) ?? [];
  });
  expect(drawn.length).toBeGreaterThan(runs / 3);
  expect(
    drawn.flatMap((data) => checkRun(data).failures.map((one) => `${one}\n${JSON.stringify(data)}`)),
  ).toEqual([]);
}, 600_000);
