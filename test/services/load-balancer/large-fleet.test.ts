import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { shuffleShardOf } from "../../../src/services/load-balancer/shards.ts";
import { runOf, WITH_CONNECTIONS } from "../harness.ts";

/** Returns the number of requests that each backend received. */
function counts(front: string, replicas: number, rate: number, more = "", serviceTime = "0"): number[] {
  const { cluster } = runOf(
    `front: { program: load-balancer, calls: s, ${front} }\ns: { replicas: ${replicas}, serviceTime: ${serviceTime} }`,
    `p: { calls: front, rate: ${rate}/s, arrivals: constant, mix: { read: 1 }, policy: {} }`,
    more,
    "1s",
  );
  return cluster.nodes.filter(({ spec }) => spec.group === "s").map(({ offered }) => offered);
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

it("sends one request to each of 12,000 backends", () => {
  expect(new Set(counts("algorithm: least-connections", 12_000, 12_000, "", "50ms"))).toEqual(new Set([1]));
});

it("does not let a busy backend make up for the turns that it missed", () => {
  const faults = "faults: [{ at: 0s, pause: s1, for: 500ms }]";
  const [resumed] = counts("algorithm: least-connections, weights: { s2: 2 }", 100, 505, faults);
  // One request during the pause, and its share of 2.5 afterward, which starts with an immediate turn.
  expect(resumed).toBe(4);
});

describe.each(["round-robin", "least-connections"])("%s among 100 backends", (algorithm) => {
  it("follows the weights to within one request", () => {
    const [heavy, light, ...others] = counts(
      `algorithm: ${algorithm}, weights: { s1: 5.5, s2: 0.5 }`,
      100,
      2_080,
    );
    expect(Math.abs(heavy! - 110)).toBeLessThanOrEqual(1);
    expect(Math.abs(light! - 10)).toBeLessThanOrEqual(1);
    for (const count of others) expect(Math.abs(count - 20)).toBeLessThanOrEqual(1);
  });

  it("ramps up a backend during slow start", () => {
    const faults =
      "faults: [{ at: 0s, admin: front, command: drain, target: s1 }, { at: 1us, admin: front, command: ready, target: s1 }]";
    // The weight w rises from 0 to 1 over 5,000 requests: 5,000 × ∫ w / (99 + w) dw = 25.1.
    const [warming] = counts(`algorithm: ${algorithm}, slowStart: 1s`, 100, 5_000, faults);
    expect(Math.abs(warming! - 25.1)).toBeLessThan(1.5);
  });
});

describe.each(["round-robin", "least-connections"])("many load balancers with %s", (algorithm) => {
  // If 40 balancers choose independently among 50 or more backends, 8 pick the same one with a probability below 0.01%.
  it.each([
    ["equal weights", "", 1_000],
    ["smooth weighted round robin", ", weights: { s1: 2 }", 50],
    ["stride scheduling", ", weights: { s1: 2 }", 1_000],
    ["one shard", ", shuffleShardSize: 50", 100],
  ])("start at different backends: %s", (_, more, backends) => {
    const { cluster } = runOf(
      `front: { program: load-balancer, replicas: 40, calls: s, algorithm: ${algorithm}${more} }\ns: { replicas: ${backends} }`,
      `p: { calls: front, rate: 1000/s, maxOperations: 40, mix: { read: 1 }${more.includes("Shard") ? ", tenant: t" : ""} }`,
    );
    const offered = cluster.nodes.filter(({ spec }) => spec.group === "s").map((node) => node.offered);
    expect(sum(offered)).toBe(40);
    expect(Math.max(...offered)).toBeLessThan(8);
  });

  it("start at the first backend only in the first system that serves a fleet", () => {
    const balancer = (calls: string): string =>
      `{ program: load-balancer, calls: ${calls}, algorithm: ${algorithm} }`;
    const { cluster } = runOf(
      `a: ${balancer("s")}\nb: ${balancer("s")}\nc: ${balancer("t")}\ns: { replicas: 1000 }\nt: { replicas: 1000 }`,
      ["a", "b", "c"]
        .map((name) => `to-${name}: { calls: ${name}, rate: 1000/s, maxOperations: 1 }`)
        .join("\n"),
    );
    const used = cluster.nodes.filter(({ name, offered }) => /^[st]\d/.test(name) && offered > 0);
    expect(used.map(({ name }) => name)).toEqual(["s1", expect.stringMatching(/^s/), "t1"]);
  });
});

it.each(["hash", "consistent-hash"])("serves every queued request under %s", (algorithm) => {
  const { cluster } = runOf(
    `front: { program: load-balancer, calls: s, algorithm: ${algorithm}, connections: 1 }\ns: { replicas: 100, concurrency: 9, serviceTime: 10ms }`,
    "p: { calls: front, rate: 1000000/s, maxOperations: 1000, keys: 1000, mix: { read: 1 }, policy: {} }",
  );
  const done = valuesOf(cluster.history).filter(({ type }) => type === "ok");
  expect(done).toHaveLength(1_000);
  // The busiest backend serves its requests one at a time, without a gap.
  const busiest = Math.max(...cluster.nodes.slice(1).map(({ offered }) => offered));
  expect(Math.floor(done.at(-1)!.timeUs / 10_000)).toBe(busiest);
});

it("draws uniform shuffle shards from a large fleet, without backends of weight 0", () => {
  const nodes = Array.from({ length: 101 }, (_, index) => ({ weight: index === 100 ? 0 : 1 }));
  const tenants = new Array<number>(101).fill(0);
  for (let tenant = 0; tenant < 5_000; tenant++)
    for (const index of new Set(shuffleShardOf(new Map(), `t${tenant}`, 4, nodes).backends))
      tenants[index]!++;
  expect([tenants.pop(), sum(tenants)]).toEqual([0, 20_000]);
  // The 99.9th percentile of χ² with 99 degrees of freedom is 148.
  expect(sum(tenants.map((count) => (count - 200) ** 2 / 200))).toBeLessThan(148);
});

it("fails exactly the requests at a backend that crashes, among many in flight", () => {
  const { cluster } = runOf(
    "front: { program: load-balancer, calls: s }\ns: { replicas: 100, concurrency: 9, serviceTime: 1s }",
    "p: { calls: front, rate: 1000/s, arrivals: constant, maxOperations: 300, mix: { read: 1 }, policy: {} }",
    `faults: [{ at: 150ms, crash: s1 }, { at: 500ms, crash: s2 }] ${WITH_CONNECTIONS}`,
  );
  expect(valuesOf(cluster.history).filter(({ type }) => type === "ok")).toHaveLength(294);
});
