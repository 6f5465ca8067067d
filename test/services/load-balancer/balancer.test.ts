import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { collectResponses, metricsOf, runOf, WITH_CONNECTIONS } from "../harness.ts";

const people =
  "people: { calls: front, count: 30, thinkTime: 0, policy: { preset: failover, timeout: 50s, deadline: 50s }, mix: { read: 100 } }";

/**
 * Returns the percentage of requests that each of three replicas received. The third has ten times the service time.
 */
function shares(settings: string, clients = people, until = "60s"): number[] {
  const services = `front: { program: load-balancer, calls: s${settings} }
s: { replicas: 3, concurrency: 100, serviceTime: 100ms, nodeOptions: { s3: { serviceTime: 1s } } }`;
  return sharesOf(runOf(services, clients, "", until));
}

function sharesOf(run: ReturnType<typeof runOf>): number[] {
  const arrived = run.cluster.nodes
    .filter(({ program }) => program.name === "service")
    .map(({ state }) => (state as { arrived: number }).arrived);
  const sum = arrived.reduce((all, one) => all + one, 0);
  return arrived.map((one) => Math.round((one / sum) * 1000) / 10);
}

describe("server selection", () => {
  // With the same clients and servers, HAProxy 2.6.12 sent the slow server 5.4% with least connections and one third
  // with round robin.
  it("sends about 5% to a server that is ten times slower with least-connections", () => {
    expect(shares(", algorithm: least-connections")[2]).toBeCloseTo(4.8, 0);
    expect(shares(", algorithm: round-robin")).toEqual([33.3, 33.3, 33.3]);
  });

  it("picks the less busy of two random servers, sending 13% to the slow one with replacement, as HAProxy does", () => {
    const [one, , slow] = shares(", algorithm: power-of-two-choices");
    expect(slow).toBeCloseTo(5, 0);
    expect(one).toBeGreaterThan(40);
    const drawn = shares(", preset: haproxy, algorithm: power-of-two-choices")[2]!;
    expect(Math.abs(drawn - 13)).toBeLessThan(2);
    expect(shares(", preset: haproxy, algorithm: power-of-two-choices, choiceCount: 3")[2]).toBeLessThan(
      drawn - 3,
    );
  });

  it("distributes requests in proportion to the weights", () => {
    const [one, other, third] = shares(", weights: { s1: 2, s3: 0 }");
    expect([one, other, third]).toEqual([66.7, 33.3, 0]);
  });

  it("sends all requests for a key to one server with hashing", () => {
    const keyed = people.replace("mix:", "keys: 1, mix:");
    for (const rule of ["hash", "consistent-hash"])
      expect(shares(`, algorithm: ${rule}`, keyed, "5s").filter((share) => share > 0)).toEqual([100]);
  });
});

describe("requests per node", () => {
  /** Sends 840 requests, one at a time. */
  function counts(settings: string, replicas: number, options = "", faults = ""): (number | null)[] {
    return metricsOf(
      Array.from({ length: replicas }, (_, index) => `requests of s${index + 1}`),
      `front: { program: load-balancer, calls: s, ${settings} }\ns: { replicas: ${replicas}, serviceTime: 1ms${options} }`,
      "people: { calls: front, count: 1, thinkTime: 1ms, maxOperations: 840, policy: { preset: failover, retry: { maxAttempts: 1 } } }",
      faults,
    );
  }

  // Measured with `least_conn` in nginx 1.22.1.
  it.each([
    ["s1: 2", [560, 280]],
    ["s1: 5", [600, 120, 120]],
    ["s1: 3, s2: 2", [420, 280, 140]],
  ])("follow the weights { %s } among idle nodes with least-connections", (weights, expected) => {
    expect(counts(`algorithm: least-connections, weights: { ${weights} }`, expected.length)).toEqual(
      expected,
    );
  });

  // Binomial with n = 840 and p = 2/3: the standard deviation is 14. `balance random` in HAProxy 2.6.12 gave 568.
  it.each([false, true])(
    "follow the weights among idle nodes with power-of-two-choices, withReplacement: %s",
    (same) => {
      const [heavy] = counts(
        `algorithm: power-of-two-choices, withReplacement: ${same}, weights: { s1: 2 }`,
        2,
      );
      expect(Math.abs(heavy! - 560)).toBeLessThan(3 * 14);
    },
  );

  it.each(["least-connections", "power-of-two-choices"])(
    "rise during slow start at low load with %s",
    (rule) => {
      const faults =
        "faults: [{ at: 0s, admin: front, command: drain, target: s2 }, { at: 1us, admin: front, command: ready, target: s2 }]";
      // The weight rises from 0 to 1 over the 840 requests: 840 × ∫ w / (1 + w) dw = 258, with a standard deviation of 13.
      const [, warming] = counts(`algorithm: ${rule}, slowStart: 1680ms`, 2, "", faults);
      expect(Math.abs(warming! - 258)).toBeLessThan(3 * 13);
    },
  );

  it.each(["round-robin", "least-connections"])("stay even when %s retries on another node", (rule) => {
    const settings = `algorithm: ${rule}, policy: { preset: proxy, retry: { maxAttempts: 2, target: another, retryOn: [throttled] } }`;
    const [first, , third] = counts(settings, 3, ", nodeOptions: { s2: { rateLimit: 1/h } }");
    expect([first, third]).toEqual([420, 419]);
  });

  it("do not depend on which neighbor is busy with power-of-two-choices", () => {
    // s1 never responds. Each other node receives a third of the requests: 280, with a standard deviation of 14.
    const rest = Array.from({ length: 5 }, (_, seed) =>
      metricsOf(
        ["requests of s2", "requests of s3", "requests of s4"],
        `f${seed}: { program: load-balancer, calls: s, algorithm: power-of-two-choices }
s: { replicas: 4, serviceTime: 0, nodeOptions: { s1: { serviceTime: 1h } } }`,
        `people: { calls: f${seed}, count: 1, thinkTime: 1ms, maxOperations: 840, policy: { preset: failover, timeout: 1s, deadline: 1s, retry: { maxAttempts: 1 } } }`,
      ),
    );
    for (const node of [0, 1, 2]) {
      const mean = rest.reduce((sum, run) => sum + run[node]!, 0) / rest.length;
      expect(Math.abs(mean - 280)).toBeLessThan((3 * 14) / Math.sqrt(rest.length));
    }
  });
});

describe("a retry that waits for a connection", () => {
  function responsesOf(settings: string, nodes: string, atMs: readonly number[], faults: string) {
    const script = atMs.map((at, index) => `{ at: ${at}ms, client: c, read: ${"abcd"[index]} }`);
    return collectResponses(
      `front: { program: load-balancer, calls: s, connections: 1, ${settings} }\ns: { replicas: 2, nodeOptions: { ${nodes} } }`,
      `people: { calls: front, count: [c], policy: { preset: failover, timeout: 50s, deadline: 50s, retry: { maxAttempts: 1 } }, script: [${script.join(", ")}] }`,
      `faults: [${faults}]\n${WITH_CONNECTIONS}`,
    );
  }

  it("does not block requests that can use the node that it avoids", () => {
    // b fails at s2 and waits for s1. d arrives while s2 is serving c, and is served by s2 next.
    const nodes = "s1: { serviceTime: 10s }, s2: { serviceTime: 1s }";
    const crash = "{ at: 1500ms, crash: s2, for: 100ms }";
    expect(
      responsesOf(
        "policy: { preset: proxy, retry: { maxAttempts: 2, target: another } }",
        nodes,
        [1000, 1100, 2000, 2100],
        crash,
      ),
    ).toEqual([
      ["c", 3000],
      ["d", 4000],
      ["a", 11_000],
      ["b", 21_000],
    ]);
  });

  it("keeps its connection if `retry.target` is `same`", () => {
    // a fails at s1 and is retried there at 2.5 s. c arrives in between, and has to wait for s2 until 4.1 s.
    const nodes = "s1: { serviceTime: 10s }, s2: { serviceTime: 3s }";
    const crash = "{ at: 1500ms, crash: s1, for: 100ms }";
    expect(
      responsesOf(
        "policy: { preset: proxy, retry: { maxAttempts: 2, target: same, initialBackoff: 1s } }",
        nodes,
        [1000, 1100, 2000],
        crash,
      ),
    ).toEqual([
      ["b", 4100],
      ["c", 7100],
      ["a", 12_500],
    ]);
  });
});

const steady =
  "people: { calls: front, rate: 100/s, policy: { preset: failover, timeout: 20s, deadline: 30s }, mix: { read: 100 } }";
const down = "faults: [{ at: 10s, crash: s2, for: 20s }]";

function healthNotes(settings: string): (readonly [number, string])[] {
  const run = runOf(
    `front: { program: load-balancer, calls: s${settings} }\ns: { replicas: 3, concurrency: 100, serviceTime: 10ms }`,
    steady,
    down,
  );
  const { notes } = run.cluster;
  return notes.chunks
    .flat()
    .flatMap(({ kind, timeUs, text }) => (kind === "health" ? [[timeUs / 1e6, text] as const] : []));
}

describe("an unresponsive node", () => {
  it("is marked unhealthy after three failed health checks and healthy after two passed ones", () => {
    // The health checks at 10, 12 and 14 s each time out 1 s later. Those at 30 and 32 s pass.
    expect(
      healthNotes(", healthCheck: { interval: 2s, timeout: 1s, unhealthyThreshold: 3, healthyThreshold: 2 }"),
    ).toEqual([
      [15, "s2 is marked unhealthy"],
      [32.01, "s2 is back in rotation"],
    ]);
  });

  it("is ejected when client requests fail and returns after ejectionDuration", () => {
    const [[first, text] = [], [again] = []] = healthNotes(
      ", policy: { preset: proxy, timeout: 1s, retry: { maxAttempts: 3 } }, passiveHealthCheck: { ejectionDuration: 10s }",
    );
    expect(text).toBe("s2 is ejected");
    expect(first).toBeCloseTo(11, 0);
    expect(again! - first!).toBeCloseTo(10, 5);
  });

  it("causes no failures if requests are retried on another node", () => {
    const services =
      "front: { program: load-balancer, calls: s, policy: { preset: proxy, timeout: 1s, retry: { maxAttempts: 3 } }, passiveHealthCheck: {} }\ns: { replicas: 3, concurrency: 9, serviceTime: 10ms }";
    const { operations } = runOf(services, steady, down).result();
    expect([operations.fail, operations.info]).toEqual([0, 0]);
  });
});

it("propagates a cancellation to the server, which frees its capacity", () => {
  const served = (cancels: boolean): number => {
    const services = `front: { program: load-balancer, calls: s }
s: { concurrency: 1, serviceTime: 100ms, cancellable: true }`;
    const clients = `people: { calls: front, rate: 20/s, mix: { read: 100 }, policy: { timeout: 1s, propagateCancellation: ${cancels} } }`;
    const { cluster } = runOf(services, clients);
    return valuesOf(cluster.history).filter(({ type }) => type === "ok").length;
  };
  expect(served(false)).toBeLessThan(60);
  expect(served(true)).toBeGreaterThan(200);
});

it("reports a write as indeterminate if an earlier attempt may have been applied", () => {
  // The first node accepts the write but does not respond in time. The second is full and rejects the retry.
  const run = runOf(
    "front: { program: load-balancer, calls: s, policy: { preset: proxy, timeout: 1s, retry: { maxAttempts: 2 } } }\ns: { replicas: 2, serviceTime: 5s, maxInFlight: 1 }",
    `writer: { calls: front, count: [w], policy: {}, script: [{ at: 2s, client: w, write: [x, 1] }] }
reader: { calls: s, count: [r], policy: {}, target: s2, script: [{ at: 1s, client: r, read: x }] }`,
  );
  expect(run.result().operations).toMatchObject({ ok: 1, fail: 0, info: 1, inFlight: 0 });
});
