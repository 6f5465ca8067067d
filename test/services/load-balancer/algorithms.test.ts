import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { createPool, setMember } from "../../../src/services/load-balancer/pool.ts";
import { rendezvous, weightTreeOf } from "../../../src/services/load-balancer/rendezvous.ts";
import { warningsOf, type Run } from "../../../src/scenario/index.ts";
import { open } from "../../scenario/open.ts";
import { runOf, WITH_CONNECTIONS } from "../harness.ts";

const MEMBER = { isOpen: true, isWarming: false, weight: 1, load: 0, pass: 0 };

function fleetOf(weights: readonly number[], isMember = (backend: number) => weights[backend]! > 0) {
  const pool = createPool(Array.from(weights.keys()), (backend) => (isMember(backend) ? MEMBER : undefined));
  const tree = weightTreeOf(
    pool,
    weights.map((weight) => ({ weight })),
  );
  const owners = (keys: number): number[] =>
    Array.from({ length: keys }, (_, key) => rendezvous(`key ${key}`, pool, tree));
  return { pool, tree, owners };
}

/** Returns the number of requests that arrived at each of the first backends. */
function offered({ cluster }: Run, count = Infinity): number[] {
  return cluster.nodes
    .filter(({ spec }) => spec.group === "s")
    .slice(0, count)
    .map((node) => node.offered);
}

function failures({ cluster }: Run): number {
  return valuesOf(cluster.history).filter(({ error }) => error !== undefined).length;
}

/** Checks that a count is within four standard deviations of its binomial mean. */
function expectShare(count: number, total: number, share: number): void {
  expect(Math.abs(count - total * share)).toBeLessThanOrEqual(4 * Math.sqrt(total * share * (1 - share)));
}

describe("rendezvous-hash", () => {
  it.each([[[]], [[0]], [[2, 4]], [[0, 1, 5]]])(
    "divides keys by weight without the backends %j",
    (removed: number[]) => {
      const weights = [11, 10, 1, 0, 5, 3, 0.5];
      const remaining = weights.map((weight, backend) => (removed.includes(backend) ? 0 : weight));
      const total = remaining.reduce((sum, weight) => sum + weight);
      const owners = fleetOf(weights, (backend) => remaining[backend]! > 0).owners(20_000);
      remaining.forEach((weight, backend) =>
        expectShare(owners.filter((owner) => owner === backend).length, owners.length, weight / total),
      );
    },
  );

  it.each([5, 100])("moves only the keys of each backend that it removes from %i", (size) => {
    const { pool, owners } = fleetOf(Array.from({ length: size }, (_, backend) => 1 + (backend % 3)));
    let before = owners(200);
    for (let step = 1; step < size; step++) {
      const removed = (7 * step) % size;
      setMember(pool, removed, undefined);
      const after = owners(200);
      expect(after.map((owner, key) => owner !== before[key])).toEqual(before.map((one) => one === removed));
      before = after;
    }
  });

  it.each([1, 2, 8, 9])("moves one key in n + 1 to a backend that is added to %i", (size) => {
    const [before, after] = [size, size + 1].map((length) =>
      fleetOf(Array.from({ length }, () => 1)).owners(5_000),
    );
    const moved = after!.filter((owner, key) => owner !== before![key]);
    expect(new Set(moved)).toEqual(new Set([size]));
    expectShare(moved.length, 5_000, 1 / (size + 1));
  });

  it.each([1, 2, 10, 100, 5_000])("scores few of 10,000 backends if one in %i is in rotation", (stride) => {
    const { pool, tree } = fleetOf(
      Array.from({ length: 10_000 }, () => 1),
      (backend) => backend % stride === 0,
    );
    let scored = 0;
    const backends = new Proxy(pool.backends, { get: (_, at) => (scored++, Number(at)) });
    for (let key = 0; key < 100; key++) rendezvous(`key ${key}`, { ...pool, backends }, tree);
    expect(scored / 100).toBeLessThan(Math.log2(10_000));
  });

  it.each(["", ", shuffleShardSize: 3", ", replicas: 3"])("sends a key to one backend%s", (more) => {
    const run = runOf(
      `b: { program: load-balancer, calls: s, algorithm: rendezvous-hash${more} }\ns: { replicas: 8 }`,
      "p: { calls: b, rate: 100/s, keys: 1, mix: { read: 1 } }",
      "",
      "1s",
    );
    expect(offered(run).filter((count) => count > 0)).toHaveLength(1);
  });

  it("applies the weights of a scenario", () => {
    const run = runOf(
      "b: { program: load-balancer, calls: s, algorithm: rendezvous-hash, weights: { s1: 3 } }\ns: { replicas: 2, serviceTime: 0 }",
      "p: { calls: b, rate: 1000/s, keys: 100000, mix: { read: 1 } }",
      "",
      "2s",
    );
    const [heavy, light] = offered(run);
    expectShare(heavy!, heavy! + light!, 0.75);
  });
});

describe("least-response-time", () => {
  const BALANCER = "program: load-balancer, calls: s, algorithm: least-response-time";
  const servers = (...times: number[]): string =>
    `s: { replicas: ${times.length}, concurrency: 100, nodeOptions: { ${times.map((ms, at) => `s${at + 1}: { serviceTime: ${ms}ms }`).join(", ")} } }`;
  const ONE_CLIENT =
    "p: { calls: b, thinkTime: 1ms, maxOperations: 150, mix: { read: 1 }, policy: { timeout: 5s } }";

  // The next two cases were measured with Traefik 3.7.1.
  it("tries each backend once, and then uses only the fastest", () => {
    expect(offered(runOf(`b: { ${BALANCER} }\n${servers(60, 20, 1_000)}`, ONE_CLIENT))).toEqual([1, 148, 1]);
  });

  it("sends 148 of 150 requests to a backend that refuses connections", () => {
    const more = `faults: [{ at: 0s, crash: s3 }] ${WITH_CONNECTIONS}`;
    expect(failures(runOf(`b: { ${BALANCER} }\n${servers(20, 20, 20)}`, ONE_CLIENT, more))).toBe(148);
  });

  it("equalizes response time × (requests in flight + 1) / weight", () => {
    const reads = ["1s", "2s", ...Array.from({ length: 18 }, () => "3s")].map(
      (at, index) => `{ at: ${at}, client: c${index}, read: x }`,
    );
    const run = runOf(
      `b: { ${BALANCER}, weights: { s2: 2 } }\n${servers(10, 100)}`,
      `p: { calls: b, count: [${reads.map((_, index) => `c${index}`).join(", ")}], script: [${reads.join(", ")}] }`,
    );
    // After one request each, the burst of 18 ends at equal scores: 10 × 15 = 100 × 3 / 2.
    expect(offered(run)).toEqual([1 + 15, 1 + 3]);
  });

  it("averages the last 100 responses", () => {
    const run = runOf(
      `b: { ${BALANCER} }\n${servers(10, 20)}`,
      "p: { calls: b, rate: 10/s, arrivals: constant, maxOperations: 400, mix: { read: 1 } }",
      "faults: [{ at: 20050ms, slow-node: s1, factor: 4 }]",
    );
    // s1 serves all but one of the first 200 or 201. Its mean exceeds 20 ms once 34 of its last 100 took 40 ms.
    const early = valuesOf(run.cluster.history).filter(
      ({ type, timeUs }) => type === "invoke" && timeUs < 20_050_000,
    );
    expect(offered(run)[0]).toBe(early.length - 1 + 34);
  });
});

describe("panicThreshold", () => {
  const CHECK = "healthCheck: { interval: 100ms, timeout: 50ms, unhealthyThreshold: 1, healthyThreshold: 1 }";
  const runWith = (front: string, faults: string, backends = "replicas: 4"): Run =>
    runOf(
      `b: { program: load-balancer, calls: s, ${front} }\ns: { ${backends}, serviceTime: 1ms }`,
      "p: { calls: b, rate: 120/s, arrivals: constant, from: 1s, maxOperations: 120, mix: { read: 1 }, policy: {} }",
      `faults: [${faults}] ${WITH_CONNECTIONS}`,
      "3s",
    );
  const crash = (nodes: string): string => `{ at: 10ms, crash: [${nodes}] }`;

  it.each([
    ["at the threshold", "50%", crash("s1, s2"), 0],
    ["below the threshold", "50%", crash("s1, s2, s3"), 90],
    ["below a higher threshold", "51%", crash("s1, s2"), 60],
    ["with a threshold of 0", "0", crash("s1, s2, s3"), 0],
    ["after enough backends recover", "50%", `${crash("s1, s2, s3")}, { at: 500ms, restart: s1 }`, 0],
    [
      "if draining leaves few",
      "50%",
      `${crash("s1, s2")}, { at: 0s, admin: b, command: drain, target: s3 }`,
      80,
    ],
    [
      "if only draining leaves few",
      "50%",
      `${crash("s1")}, { at: 0s, admin: b, command: drain, target: [s2, s3] }`,
      0,
    ],
  ])("fails the share of the dead backends in rotation %s", (_, threshold, faults, failed) => {
    expect(failures(runWith(`${CHECK}, slowStart: 1min, panicThreshold: ${threshold}`, faults))).toBe(failed);
  });

  it("keeps serving when every backend is ejected", () => {
    const served = (more: string): number =>
      offered(runWith(`passiveHealthCheck: {}${more}`, "", "replicas: 4, errorRate: 100%")).reduce(
        (a, b) => a + b,
      );
    expect([served(""), served(", panicThreshold: 50%")]).toEqual([4, 120]);
  });

  it("counts spares as unhealthy from the start", () => {
    expect(failures(runWith(`${CHECK}, panicThreshold: 50%`, "", "replicas: 4, initiallyDown: 3"))).toBe(90);
  });

  it.each([
    ["s1, s2", 0],
    ["s1, s2, s3", 90],
  ])("counts only the listed members of a replica set: %s paused", (paused, failed) => {
    const front = `${CHECK}, panicThreshold: 50%, policy: { timeout: 100ms }`;
    expect(failures(runWith(front, `{ at: 10ms, pause: [${paused}] }`, "replicas: 4, maxReplicas: 20"))).toBe(
      failed,
    );
  });
});

it.each(["rendezvous-hash", "least-response-time"])(
  "%s drains its connection queues as panic mode starts and ends",
  (algorithm) => {
    const run = runOf(
      `b: { program: load-balancer, calls: s, algorithm: ${algorithm}, connections: { max: 1, queueTimeout: 1min }, panicThreshold: 50%, passiveHealthCheck: { ejectionDuration: 50ms } }
s: { replicas: 5, serviceTime: exponential(20ms), errorRate: 50% }`,
      "p: { calls: b, rate: 1000/s, keys: 50, maxOperations: 400, mix: { read: 1 }, policy: {} }",
      "",
      "20s",
    );
    expect(offered(run).reduce((a, b) => a + b)).toBe(400);
  },
);

it.each([
  ["panicThreshold: 50%", "", "panicThreshold"],
  ["algorithm: rendezvous-hash, healthCheck: {}, slowStart: 1s", "", "slowStart"],
  ["algorithm: rendezvous-hash, weights: { s1: 2 }", "", undefined],
  ["slowStart: 1s", ", maxReplicas: 4", undefined],
])("warns only about an option without effect: %s%s", (front, backends, option) => {
  const warnings = warningsOf(
    open(`lightcone: 2
title: T
services: { b: { program: load-balancer, calls: s, ${front} }, s: { replicas: 2${backends} } }
clients: { p: { calls: b, rate: 10/s } }
run: { until: 10s }`),
  );
  expect(warnings.flatMap((warning) => /^`services\.b\.(\w+)`/.exec(warning)?.[1] ?? [])).toEqual(
    option === undefined ? [] : [option],
  );
});
