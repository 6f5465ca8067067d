import { describe, expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { Trace } from "../../src/kernel/index.ts";
import { Cluster } from "../../src/runtime/index.ts";
import { compile, createRun, untriggeredSettings } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";
import { metricsOf, runOf } from "../services/harness.ts";

/** The smallest group that shares a node. */
const USERS = 2_001;

function textOf(services: string, clients: string, more = ""): string {
  return `lightcone: 2\ntitle: Users\nservices: { ${services} }\nclients: { ${clients} }\nrun: { until: 4s }\n${more}`;
}

describe("closed-loop users on one node", () => {
  it.each([
    [1, []],
    [100, ["clients.p.maxOperations"]],
  ])("with maxOperations: %d, report the untriggered settings %j", (max, untriggered) => {
    const clients = `p: { calls: s, count: ${USERS}, thinkTime: exponential(50s), maxOperations: ${max} }`;
    const run = createRun(open(textOf("s: {}", clients)));
    run.advance();
    const settings = untriggeredSettings(run.scenario, run.cluster, []);
    expect(settings.map(({ setting }) => setting)).toEqual(untriggered);
  });

  it("have the throughput and latency of exact mean value analysis", () => {
    const [users, thinkS, serviceS] = [5_000, 10, 0.001];
    let [queue, latencyS, throughput] = [0, 0, 0];
    for (let n = 1; n <= users; n++) {
      latencyS = serviceS * (1 + queue);
      throughput = n / (thinkS + latencyS);
      queue = throughput * latencyS;
    }
    const [ok, latencyMs] = metricsOf(
      ["operations-ok", "latency mean"],
      "s: { concurrency: 1, serviceTime: exponential(1ms) }",
      `p: { calls: s, count: ${users}, thinkTime: exponential(10s), mix: { read: 1 }, policy: {} }`,
    );
    // Three standard errors of 30,000 requests at 50% utilization.
    expect(Math.abs(ok! / 60 / throughput - 1)).toBeLessThan(0.018);
    expect(Math.abs(latencyMs! / 1e3 / latencyS - 1)).toBeLessThan(0.06);
  });

  it("obey the interactive response time law at a saturated server", () => {
    // R = N / X − Z = 3,000 / 1,000 − 1 seconds.
    const [latencyMs] = metricsOf(
      ["latency mean from 6s to 9s"],
      "s: { concurrency: 1, serviceTime: 1ms }",
      "p: { calls: s, count: 3000, thinkTime: 1s, mix: { read: 1 }, policy: {} }",
      "",
      "12s",
    );
    expect(latencyMs).toBe(2_000);
  });

  it("exceed the base limit on pending events without ending the run", () => {
    const busy = runOf(
      "s: { serviceTime: 0 }\nt: { serviceTime: 0 }\nf: { program: load-balancer, calls: t, healthCheck: { interval: 1ms } }",
      "p: { calls: s, count: 200000, thinkTime: 100h }",
      "",
      "1s",
    );
    expect(busy.cluster.nowUs).toBe(1e6);
  });
});

// With constant times, nothing depends on random numbers, so a shared node must reproduce separate nodes exactly.
describe.each([
  [
    "retry budgets",
    "policy: { timeout: 100ms, retry: { maxAttempts: 3, initialBackoff: 10ms, jitter: 100% }, retryBudget: { maxTokens: 12 } }",
  ],
  ["rate limits", "policy: { rateLimit: 1/s }"],
  [
    "circuit breakers",
    "policy: { timeout: 100ms, circuitBreaker: { consecutiveFailures: 2, openDuration: 1s } }",
  ],
  ["operation limits", "maxOperations: 2, policy: { timeout: 100ms }"],
])("users with their own %s", (_, settings) => {
  it("record the same history as clients on separate nodes", () => {
    const historyOf = (groups: Readonly<Record<string, number>>): string[] => {
      const clients = Object.entries(groups).map(
        ([name, count]) =>
          `${name}: { calls: s, count: ${count}, thinkTime: 400ms, target: sticky, mix: { write: 1 }, ${settings} }`,
      );
      const to = "{ policy: { timeout: 50ms, circuitBreaker: { consecutiveFailures: 1 } } }";
      const changes = Object.keys(groups).map((name) => `{ at: 1820ms, reconfigure: ${name}, to: ${to} }`);
      const faults = `faults: [{ at: 0s, crash: s1 }, { at: 700ms, crash: s2, for: 800ms }, ${changes.join(", ")}]`;
      const { cluster } = runOf(
        "s: { replicas: 3, concurrency: 9999, serviceTime: 30ms }",
        clients.join("\n"),
        faults,
        "2500ms",
      );
      return valuesOf(cluster.history)
        .map(({ timeUs, process, type, value, error }) =>
          JSON.stringify([timeUs, process, type, value, error]),
        )
        .sort();
    };
    const shared = historyOf({ p: USERS });
    expect(shared.length).toBeGreaterThanOrEqual(4 * USERS);
    expect(shared).toEqual(historyOf({ p: USERS - 1, q: 1 }));
  });
});

it("makes each user its own tenant", () => {
  const [ok] = metricsOf(
    ["operations-ok"],
    "s: { serviceTime: 0, rateLimit: { rate: 1/h, per: tenant } }",
    `p: { calls: s, count: ${USERS}, thinkTime: 1s, maxOperations: 3, mix: { read: 1 }, policy: {} }`,
  );
  expect(ok).toBe(USERS);
});

it.each(["poisson", "constant"])("spreads %s arrivals over the users", (arrivals) => {
  const { cluster } = runOf(
    "s: { serviceTime: 0 }",
    `p: { calls: s, count: ${USERS}, rate: 4000/s, arrivals: ${arrivals}, maxOperations: 2, mix: { read: 1 } }`,
  );
  const byProcess = Map.groupBy(
    valuesOf(cluster.history).filter(({ type }) => type === "ok"),
    ({ process }) => process % USERS,
  );
  expect(Array.from(byProcess.values(), ({ length }) => length)).toEqual(new Array(USERS).fill(2));
});

it("divides the rate of a load fault equally among all clients", () => {
  const group = "calls: s, rate: 1/h, arrivals: constant, mix: { read: 1 }";
  const started = metricsOf(
    ["operations-ok of p", "operations-ok of q"],
    "s: { serviceTime: 0 }",
    `p: { count: 3000, ${group} }\nq: { count: 1, ${group} }`,
    "faults: [{ at: 0s, load: [p, q], to: 3001/s }]",
    "2000100us",
  );
  expect(started).toEqual([6_000, 2]);
});

it("continues from a checkpoint as if it had not stopped", () => {
  const spec = compile(
    open(
      textOf(
        "s: { replicas: 2, concurrency: 10, serviceTime: exponential(10ms) }",
        `p: { calls: s, count: ${USERS}, thinkTime: exponential(1s), policy: { timeout: 50ms, retry: {}, retryBudget: { maxTokens: 10 } } }`,
      ),
    ),
  );
  const original = Cluster.create(spec, "1", "off");
  original.run(2e6);
  const restored = Cluster.restore(spec, "1", original.checkpoint(), new Trace("off"));
  const [one, other] = [original, restored].map((cluster) => {
    cluster.run(4e6);
    const { program, state } = cluster.nodes.at(-1)!;
    return [cluster.fingerprint(), program.metrics!.measure(state, 4e6)];
  });
  expect(other).toEqual(one);
});

describe("validation", () => {
  const parse = (settings: string, more: string) => () =>
    open(textOf("s: { calls: t }, t: {}", `p: { calls: s, count: 5000, thinkTime: 1s${settings} }`, more));

  it.each([
    ["", "faults: [{ at: 1s, pause: p7 }]", '"p7" cannot be named'],
    [", overrides: { p5000: { target: sticky } }", "", '"p5000" cannot be named'],
    [", script: [{ at: 1s, client: p1, read: x }]", "", '"p1" cannot be named'],
    ["", "faults: [{ at: 1s, pause: p5001 }]", 'unknown node "p5001"'],
    ["", "faults: [{ at: 1s, slow-node: p, add: 1ms }]", "their own CPU"],
    ["", "network: { connections: {} }", "their own link with `connections`"],
    ["", "network: { links: [{ from: s, to: p, fifo: true }] }", "their own link with `fifo`"],
  ])("rejects what a shared node cannot model: %s%s", (settings, more, problem) => {
    expect(parse(settings, more)).toThrow(problem);
  });

  it.each([
    "faults: [{ at: 1s, pause: p }]",
    "network: { fifo: true, clients: { fifo: false } }",
    "network: { links: [{ between: [s, t], connections: {} }] }",
  ])("accepts %s", (more) => {
    expect(parse("", more)).not.toThrow();
  });
});
