import { describe, expect, it } from "vitest";
import { hashText } from "../../../src/base/index.ts";
import { HashRing } from "../../../src/services/load-balancer/hash-ring.ts";
import { createPool } from "../../../src/services/load-balancer/pool.ts";
import { shuffleShardOf } from "../../../src/services/load-balancer/shards.ts";
import { runOf } from "../harness.ts";
import { problemsOf } from "../validation-errors.ts";

/** Returns a function that finds the owner of a point on a ring of `nodes` nodes. */
function ringOf(nodes: number, name: string): (point: number) => number {
  const all = Array.from({ length: nodes }, (_, place) => place);
  const ring = new HashRing(all.map((place) => `${name}${place}`));
  const pool = createPool(all, () => ({ isOpen: true, isWarming: false, weight: 1, load: 0, pass: 0 }));
  return (point) => ring.lookup(point, pool);
}

describe("a hash ring with 160 points per node", () => {
  it("has arcs whose coefficient of variation is √((n − 1) / (160 n + 1))", () => {
    for (const nodes of [5, 20]) {
      const expected = Math.sqrt((nodes - 1) / (160 * nodes + 1));
      let square = 0;
      for (let ring = 0; ring < 40; ring++) {
        const arcs = Array.from({ length: nodes }, () => 0);
        const name = `ring ${ring} node `;
        const ownerOf = ringOf(nodes, name);
        const points = Array.from({ length: 160 * nodes }, (_, at) =>
          hashText(`${name}${at % nodes}-${Math.floor(at / nodes)}`),
        ).sort((a, b) => a - b);
        points.forEach((point, index) => {
          const before = index === 0 ? points.at(-1)! - 2 ** 32 : points[index - 1]!;
          arcs[ownerOf(point)]! += (point - before) / 2 ** 32;
        });
        for (const arc of arcs) square += (arc * nodes - 1) ** 2 / nodes / 40;
      }
      expect(Math.sqrt(square) / expected).toBeCloseTo(1, 1);
    }
  });

  it("moves one key in n + 1 when a node is added, and only to that node", () => {
    let moved = 0;
    for (let ring = 0; ring < 20; ring++) {
      const [before, after] = [ringOf(9, `ring ${ring} node `), ringOf(10, `ring ${ring} node `)];
      for (let key = 0; key < 1_000; key++) {
        const [old, now] = [before, after].map((ownerOf) => ownerOf(hashText(`key ${key}`)));
        if (old === now) continue;
        expect(now).toBe(9);
        moved++;
      }
    }
    expect(moved / 20_000).toBeCloseTo(0.1, 2);
  });
});

describe("shuffle sharding", () => {
  it("gives two tenants the same 2 of 8 nodes in 3.57% of cases and disjoint nodes in 53.57%", () => {
    const shards = Array.from(
      { length: 1_000 },
      (_, tenant) =>
        shuffleShardOf(
          new Map(),
          `tenant ${tenant}`,
          2,
          Array.from({ length: 8 }, () => ({ weight: 1 })),
        ).backends,
    );
    const common = [0, 0, 0];
    for (const [index, one] of shards.entries())
      for (const other of shards.slice(0, index))
        common[one.filter((place) => other.includes(place)).length]!++;
    const pairs = (1_000 * 999) / 2;
    expect(Math.abs((100 * common[2]!) / pairs - 3.57)).toBeLessThan(0.3);
    expect(Math.abs((100 * common[0]!) / pairs - 53.57)).toBeLessThan(0.3);
  });

  it("assigns no tenant to a node of weight 0", () => {
    const nodes = [{ weight: 1 }, { weight: 0 }, { weight: 5 }];
    for (let tenant = 0; tenant < 50; tenant++)
      expect(
        shuffleShardOf(new Map(), `tenant ${tenant}`, 2, nodes).backends.toSorted((a, b) => a - b),
      ).toEqual([0, 2]);
  });

  it("confines a flood to the shard of its tenant", () => {
    const run = runOf(
      "b: { program: load-balancer, calls: s, shuffleShardSize: 2 }\ns: { replicas: 8, serviceTime: 10ms, maxInFlight: 5 }",
      "flood: { calls: b, rate: 1000/s, policy: { preset: failover, retry: { maxAttempts: 1 } } }",
      "",
      "5s",
    );
    const busy = run.cluster.nodes.filter(({ state }) => (state as { served?: number }).served! > 0);
    expect(busy.map(({ state }) => Math.round((state as { served: number }).served / 50))).toEqual([10, 10]);
  });

  it.each([
    ["shuffleShardSize: 9", 'must not exceed the number of nodes in "t"'],
    ["shuffleShardSize: 1, connections: 5", "cannot share one connection queue"],
  ])("rejects %s", (own, problem) => {
    expect(problemsOf(`s: { program: load-balancer, calls: t, ${own} }\nt: { replicas: 2 }`)[0]).toContain(
      problem,
    );
  });
});
