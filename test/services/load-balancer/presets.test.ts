import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { createRun, type Run } from "../../../src/scenario/index.ts";
import { BALANCING_ALGORITHMS } from "../../../src/services/load-balancer/options.ts";
import {
  BALANCER_PRESETS,
  balancerOptions,
  resolveBalancerOptions,
} from "../../../src/services/load-balancer/schema.ts";
import { evaluate, open } from "../../scenario/open.ts";
import { collectResponses, runOf, WITH_CONNECTIONS } from "../harness.ts";
import { problemsOf } from "../validation-errors.ts";

/*
 * The expected times and percentages were measured with HAProxy 2.6.12 and nginx 1.22.1 on one machine, with servers
 * that were killed or responded slowly.
 */

const complete = (preset: string): unknown =>
  resolveBalancerOptions(balancerOptions.parse({ calls: "s", preset }));

describe("load balancer presets", () => {
  it.each(Object.entries(BALANCER_PRESETS))(
    "%s resolves to the same options by name and by each version",
    (name, { versions }) => {
      for (const version of versions) expect(complete(`${name}@${version}`)).toEqual(complete(name));
    },
  );

  it("are listed in docs/services.md with their versions", () => {
    const rows = readFileSync("docs/services.md", "utf8").matchAll(
      /^\| `([a-z]+)` +\| .* \| (\d[\d., ]+)\|$/gm,
    );
    const known = Object.entries(BALANCER_PRESETS).map(([name, { versions }]) => [name, versions.join(", ")]);
    expect(Array.from(rows, ([, name, versions]) => [name, versions!.trim()])).toEqual(known);
  });
});

/**
 * Sends requests at the given times while some servers are down. Returns each latency in milliseconds, with the error
 * if the request failed.
 */
function waits(front: string, servers: string, atMs: readonly number[], faults: string): (number | string)[] {
  const script = atMs.map((at) => `{ at: ${at}ms, client: c, read: k${at} }`).join(", ");
  const responses = collectResponses(
    `front: { program: load-balancer, calls: s, ${front} }\ns: { ${servers}, concurrency: 100, serviceTime: 0 }`,
    `people: { calls: front, count: [c], policy: { preset: failover, timeout: 50s, deadline: 50s, retry: { maxAttempts: 1 } }, script: [${script}] }`,
    `faults: [${faults}]\n${WITH_CONNECTIONS}`,
  );
  return responses.map(([key, ms, error]) => {
    const wait = ms - Number(key.slice(1));
    return error === undefined ? wait : `${error} after ${wait}`;
  });
}

describe("haproxy", () => {
  const dead = "{ at: 1s, crash: s1 }";

  it("tries a dead server four times in 3 s, or another server immediately with redispatch", () => {
    const at = [5_000, 5_010];
    expect(waits("preset: haproxy", "replicas: 2", at, dead)).toEqual([0, "rejected after 3000"]);
    expect(
      waits(
        "preset: haproxy, policy: { retry: { target: algorithm, initialBackoff: 0 } }",
        "replicas: 2",
        at,
        dead,
      ),
    ).toEqual([0, 0]);
  });

  it("retries the same server for 2 s with redispatch and hashing", () => {
    const front = "preset: haproxy, algorithm: hash, policy: { retry: { target: same-then-algorithm } }";
    expect(waits(front, "replicas: 1", [5_000], dead)).toEqual(["rejected after 2000"]);
  });

  it("marks a server down after 4 to 6 s and up again after 2 to 4 s", () => {
    for (const at of [10.1, 11, 11.9]) {
      const run = runOf(
        "front: { program: load-balancer, calls: s, preset: haproxy, healthCheck: {} }\ns: { replicas: 2, serviceTime: 0 }",
        "people: { calls: front, rate: 1/s }",
        `faults: [{ at: ${at}s, crash: s1, for: 20s }]\n${WITH_CONNECTIONS}`,
      );
      const health = run.cluster.notes.chunks.flat().filter(({ kind }) => kind === "health");
      const [out, back] = health.map(({ timeUs }) => timeUs / 1e6 - at);
      expect(out).toBeGreaterThan(4);
      expect(out).toBeLessThan(6);
      expect(back! - 20).toBeGreaterThan(2);
      expect(back! - 20).toBeLessThanOrEqual(4);
    }
  });

  it("sends a recovered server 2.4% in the first second, 16% in the fifth, and a third after 10 s", () => {
    const run = runOf(
      "front: { program: load-balancer, calls: s, preset: haproxy, healthCheck: {}, slowStart: 10s }\ns: { replicas: 3, concurrency: 100, serviceTime: 0 }",
      "people: { calls: front, count: 10, rate: 400/s, policy: { preset: failover, retry: { maxAttempts: 1 } } }",
      `faults: [{ at: 1s, crash: s1, for: 10s }]\nmetrics: [${[14, 18, 26].map((at) => `requests of s1 from ${at}s to ${at + 1}s`).join(", ")}]\n${WITH_CONNECTIONS}`,
      "30s",
    );
    const [first, fifth, later] = Object.values(evaluate(run).metrics) as number[];
    const differences = [first! / 4 - 2.4, fifth! / 4 - 16, later! / 4 - 33.3];
    expect(Math.max(...differences.map(Math.abs))).toBeLessThan(4);
  });

  it("queues requests beyond maxconn in FIFO order and rejects them after 5 s", () => {
    const script = Array.from("abcd", (key, index) => `{ at: ${1000 + index}ms, client: c, read: ${key} }`);
    const responses = collectResponses(
      "front: { program: load-balancer, calls: s, preset: haproxy, connections: 1 }\ns: { concurrency: 9, serviceTime: 2s }",
      `people: { calls: front, count: [c], policy: { preset: failover, timeout: 50s, deadline: 50s }, script: [${script.join(", ")}] }`,
    );
    expect(responses).toEqual([
      ["a", 3000],
      ["b", 5000],
      ["d", 6003, "rejected"],
      ["c", 7000],
    ]);
  });
});

describe("dead servers without health checks", () => {
  const redispatch = "policy: { retry: { target: algorithm, initialBackoff: 0 } }";

  // Each percentage was measured over about 1,200 requests: Poisson arrivals at 40/s, and three servers that respond in 200 ms.
  it.each<readonly [string, string, number]>([
    ["haproxy, algorithm: round-robin", "s3", 66.7],
    ["haproxy, algorithm: least-connections", "s3", 95],
    ["haproxy, algorithm: random", "s3", 63.6],
    ["haproxy, algorithm: power-of-two-choices", "s3", 85],
    ["haproxy, algorithm: hash", "s3", 65.9],
    ["haproxy, algorithm: least-connections, policy: { retry: { maxAttempts: 1 } }", "s3", 20.5],
    ["haproxy, algorithm: round-robin, connections: 10", "s3", 91.8],
    ["haproxy, algorithm: power-of-two-choices, connections: 10", "s3", 92.4],
    ["haproxy, algorithm: hash, connections: 10", "s3", 65.9],
    ["haproxy, algorithm: hash, policy: { retry: { target: same-then-algorithm } }", "s3", 65.3],
    ["haproxy, algorithm: consistent-hash, policy: { retry: { target: same-then-algorithm } }", "s3", 100],
    [`haproxy, algorithm: least-connections, ${redispatch}`, "s3", 100],
    [`haproxy, algorithm: random, ${redispatch}`, "s3", 100],
    [`haproxy, algorithm: power-of-two-choices, ${redispatch}`, "s3", 100],
    [`haproxy, algorithm: round-robin, ${redispatch}`, "s3", 100],
    [`haproxy, algorithm: least-connections, connections: 4, ${redispatch}`, "s3", 79.3],
    ["haproxy, algorithm: least-connections", "s2, s3", 84.3],
    [`haproxy, algorithm: least-connections, ${redispatch}`, "s2, s3", 13.1],
    [`haproxy, algorithm: random, ${redispatch}`, "s2, s3", 90.7],
    [`haproxy, algorithm: power-of-two-choices, ${redispatch}`, "s2, s3", 59.2],
    ...BALANCING_ALGORITHMS.map((rule) => [`nginx, algorithm: ${rule}`, "s3", 100] as const),
  ])("preset: %s with %s dead serves %d percent", (front, dead, measured) => {
    const run = runOf(
      `front: { program: load-balancer, calls: s, preset: ${front} }\ns: { replicas: 3, concurrency: 100, serviceTime: 200ms }`,
      "people: { calls: front, rate: 40/s, keys: 10000, mix: { read: 100 }, policy: { timeout: 50s } }",
      `faults: [{ at: 1s, crash: [${dead}] }]\nmetrics: [availability from 6s to 36s]\n${WITH_CONNECTIONS}`,
      "45s",
    );
    expectServed(run, measured);
  });

  // In the measurement, the dead servers dropped connection attempts, and `timeout connect` set the time to fail. In
  // the model, that time is one round trip.
  it.each([
    [5, 89.7],
    [20, 88.2],
  ])("round-robin with two dead servers that take %d ms to fail serves %d percent", (failureMs, measured) => {
    const run = createRun(
      open(`lightcone: 2
title: Concurrent retries
network: { latency: ${failureMs * 500}us, connections: {} }
services:
  front: { program: load-balancer, calls: s, preset: haproxy, algorithm: round-robin, ${redispatch} }
  s: { replicas: 3, concurrency: 100, serviceTime: 200ms }
clients:
  people: { calls: front, rate: 40/s, mix: { read: 100 }, policy: { timeout: 50s } }
faults: [{ at: 1s, crash: [s2, s3] }]
metrics: [availability from 6s to 36s]
run: { until: 45s }`),
    );
    run.advance();
    expectServed(run, measured);
  });

  function expectServed(run: Run, measured: number): void {
    const [availability] = Object.values(evaluate(run).metrics) as number[];
    // Three standard errors of the difference between two samples of this size.
    const tolerance = 3 * Math.sqrt((2 * measured * (100 - measured)) / 1_200);
    expect(Math.abs(100 * availability! - measured), `${availability}`).toBeLessThanOrEqual(tolerance);
  }
});

describe("a server that fails every request", () => {
  const share = (front: string): number => {
    const run = runOf(
      `front: { program: load-balancer, calls: s, serviceTime: exponential(10ms), preset: haproxy, algorithm: least-connections${front} }
s: { replicas: 3, concurrency: 100, serviceTime: 100ms, nodeOptions: { s3: { rateLimit: { rate: 1/h, burst: 1 } } } }`,
      "people: { calls: front, count: 5, thinkTime: 0, policy: { preset: failover, retry: { maxAttempts: 1 } }, mix: { read: 100 } }",
      "",
      "10s",
    );
    const { ok, fail } = evaluate(run).operations;
    return fail / (ok + fail);
  };

  it("attracts most traffic with least-connections, so most requests fail unless they are retried elsewhere", () => {
    expect(share("")).toBeGreaterThan(0.85);
    expect(
      share(", policy: { retry: { target: another, initialBackoff: 0, retryOn: [throttled] } }"),
    ).toBeLessThan(0.05);
  });
});

describe("nginx", () => {
  it("serves all requests while one of two servers is dead, and tries that server every 11 s", () => {
    const run = runOf(
      "front: { program: load-balancer, calls: s, preset: nginx }\ns: { replicas: 2, concurrency: 100, serviceTime: 0 }",
      "people: { calls: front, rate: 20/s, policy: { preset: failover, retry: { maxAttempts: 1 } } }",
      `faults: [{ at: 1s, crash: s1 }]\n${WITH_CONNECTIONS}`,
    );
    const { ok, fail, info } = evaluate(run).operations;
    expect([ok > 1_000, fail, info]).toEqual([true, 0, 0]);
    const ejected = run.cluster.notes.chunks.flat().filter(({ text }) => text === "s1 is ejected");
    const gaps = ejected.slice(1).map(({ timeUs }, index) => (timeUs - ejected[index]!.timeUs) / 1e6);
    expect(gaps).toHaveLength(5);
    for (const gap of gaps) expect(Math.abs(gap - 11)).toBeLessThan(0.3);
  });

  it("rejects all requests for 10 s after all servers failed, unless there is only one server", () => {
    const blip = "{ at: 5s, crash: s, for: 800ms }";
    const each100ms = Array.from({ length: 150 }, (_, index) => 5_050 + index * 100);
    const failed = (servers: string): number =>
      waits("preset: nginx", servers, each100ms, blip).filter((wait) => wait !== 0).length;
    // The servers are down for 0.8 s, and stay ejected for another 10.2 s although they are healthy.
    expect(failed("replicas: 2")).toBe(110);
    expect(failed("replicas: 1")).toBe(8);
  });

  it("retries reads and writes that may have arrived, but not a compare-and-set", () => {
    const outcome = (operation: string): string => {
      const run = runOf(
        "front: { program: load-balancer, calls: s, preset: nginx }\ns: { replicas: 2, serviceTime: 1s }",
        `people: { calls: front, count: [c], policy: { preset: failover, timeout: 50s, retry: { maxAttempts: 1 } }, script: [{ at: 1s, client: c, ${operation} }] }`,
        `faults: [{ at: 1500ms, crash: s1 }]\n${WITH_CONNECTIONS}`,
      );
      const { ok, info, inFlight } = evaluate(run).operations;
      expect(inFlight).toBe(0);
      return ok === 1 ? "ok" : info === 1 ? "info" : "fail";
    };
    expect([outcome("read: x"), outcome("write: [x, 1]"), outcome("cas: [x, 1, 2]")]).toEqual([
      "ok",
      "ok",
      "info",
    ]);
  });
});

it.each([
  ["preset: haproxi", '4:50 unknown preset "haproxi" (haproxy?)'],
  ["preset: nginx@1.23", "unknown version 1.23 of nginx (nginx@1.22.1?)"],
  ["weights: { t1: 0, t2: 0 }", "at least one node must have a weight greater than 0"],
  ["weights: { t1: 1, t3: 2 }", 'unknown node "t3" (t1?)'],
  ["policy: { retry: { target: nowhere } }", "nowhere"],
])("rejects %s", (options, problem) => {
  expect(problemsOf(`s: { program: load-balancer, calls: t, ${options} }\nt: { replicas: 2 }`)[0]).toContain(
    problem,
  );
});

it("lets a draining node finish its in-flight requests and sends it no more until it is ready", () => {
  const asks =
    "faults: [{ at: 10s, admin: front1, command: drain, target: s1 }, { at: 20s, admin: front1, command: ready, target: s1 }]";
  const run = runOf(
    "front: { program: load-balancer, calls: s }\ns: { replicas: 2, concurrency: 100, serviceTime: 1s }",
    "people: { calls: front, rate: 50/s, policy: { preset: failover, timeout: 50s, deadline: 50s } }",
    `${asks}\nmetrics: [requests of s1 from 10s to 20s, requests-served of s1 from 10s to 20s, requests of s1 from 20s to 30s]`,
    "32s",
  );
  const { metrics, operations } = evaluate(run);
  const [during, served, after] = Object.values(metrics) as number[];
  expect(during).toBe(0);
  expect(served).toBeGreaterThan(10);
  expect(after).toBeGreaterThan(150);
  expect([operations.fail, operations.info - operations.inFlight]).toEqual([0, 0]);
});
