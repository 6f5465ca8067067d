import { expect, test } from "vitest";
import { formatInputError } from "../../src/base/index.ts";
import { parseScenario, scaleScenario, type RunScale, type SettingText } from "../../src/scenario/index.ts";

const text = `lightcone: 2
title: A large shop
services:
  proxy: { program: load-balancer, replicas: 2, calls: web, algorithm: random }
  web: { replicas: 200, concurrency: 8, serviceTime: 5ms, calls: api, policy: { timeout: 1s } }
  api: { replicas: 500, concurrency: 16, serviceTime: 50ms, rateLimit: 300/s }
clients:
  users: { calls: proxy, count: 40, rate: 6000000/min }
faults:
  - { at: 1s, load: users, to: 150000/s, for: 1s }
  - { at: 2s, crash: api400, disabled: true }
run: { until: 5s }
view: { selected: api500 }
`;

function scale(set: readonly SettingText[], by: RunScale = { size: 0.05 }): ReturnType<typeof scaleScenario> {
  const parsed = parseScenario(text, "shop.yaml", { set });
  if (!parsed.ok) throw new Error(parsed.error.map(formatInputError).join("\n"));
  return scaleScenario(parsed.value, by);
}

function written(set: readonly SettingText[], by?: RunScale): unknown {
  const scaled = scale(set, by);
  return scaled.ok ? scaled.value.written : scaled.error;
}

test("divides fleets and rates, and keeps times, per-replica limits and load balancers", () => {
  expect(written([])).toMatchObject({
    services: {
      proxy: { replicas: 2 },
      web: { replicas: 10, concurrency: 8, serviceTime: "5ms" },
      api: { replicas: 25, concurrency: 16, serviceTime: "50ms", rateLimit: "300/s" },
    },
    clients: { users: { count: 2, rate: "5000/s" } },
    faults: [{ at: "1s", to: "7500/s", for: "1s" }, { disabled: true }],
    run: { until: "5s" },
  });
});

test("divides each point of a load profile", () => {
  expect(written([["clients.users.rate", "[[0s, 1000/s], [4s, 9000/s]]"]])).toMatchObject({
    clients: {
      users: {
        rate: [
          [expect.stringMatching(/^0/), "50/s"],
          ["4s", "450/s"],
        ],
      },
    },
  });
});

test("applies a different load to the rate, or to the number of closed-loop clients", () => {
  const by = { size: 0.05, load: 0.06 };
  expect(written([], by)).toMatchObject({ clients: { users: { count: 2, rate: "6000/s" } } });
  const closed: SettingText[] = [
    ["faults", "[]"],
    ["clients.users", "{ calls: proxy, count: 1000, thinkTime: 1s }"],
  ];
  expect(written(closed, by)).toMatchObject({
    clients: { users: { count: 60 } },
    services: { api: { replicas: 25 } },
  });
});

test("a metric of a group that shares a node selects all clients of the smaller group", () => {
  const scaled = scale(
    [
      ["clients.users.count", "3000"],
      ["metrics", "[goodput of users]"],
    ],
    { size: 0.005 },
  );
  expect(scaled.ok && scaled.value.metrics[0]!.of).toEqual(
    Array.from({ length: 15 }, (_, index) => `users${index + 1}`),
  );
});

test("refuses a load fault that several groups share", () => {
  const scaled = scale([
    ["clients.bots", "{ calls: api, rate: 100/s }"],
    ["faults[0].load", "[users, bots]"],
  ]);
  expect(scaled.ok || scaled.error.map(formatInputError).join("\n")).toContain(
    "Use one fault for each group",
  );
});

test.each([
  [
    "services.api",
    "{ program: raft, nodes: 500 }",
    "api (raft) does not scale: the size of a store determines its quorums",
  ],
  ["services.web", "{ program: cache, calls: api }", "web (cache) does not scale: its hit ratio"],
  [
    "services.proxy.algorithm",
    "consistent-hash",
    "services.proxy.algorithm does not scale: the load of a hot key",
  ],
  [
    "services.proxy.algorithm",
    "round-robin",
    "several load balancers visit the replicas of web in the same order",
  ],
  ["services.proxy.preset", "nginx", "services.proxy.passiveHealthCheck does not scale"],
  [
    "services.proxy.policy",
    "{ retry: {}, retryBudget: {} }",
    "services.proxy.policy.retryBudget does not scale",
  ],
  ["services.api.queueDiscipline", "fair", "services.api.queueDiscipline does not scale"],
  ["services.api.nodeOptions", "{ api1: { concurrency: 1 } }", "services.api.nodeOptions does not scale"],
  ["services.api.cpuPerEvent", "1ms", "services.api.cpuPerEvent does not scale"],
  [
    "services.web",
    "{ replicas: 200, endpoints: { read: { call: api, cache: 1s } } }",
    "the hit ratio of a `cache` step",
  ],
  ["services.web.calls", "[[api, api]]", "web does not scale: its parallel calls to api"],
  ["clients.users.policy", "{ hedging: { maxAttempts: 9 } }", "more than 3 copies"],
  ["clients.users.policy", "{ retry: { maxAttempts: 4, target: another } }", "run out of replicas"],
  ["clients.users.policy", "{ retry: { maxAttempts: 2, target: same } }", "collapse on its own"],
  ["clients.users.target", "sticky", "clients.users.target does not scale"],
  ["clients.users.maxOperations", "5", "clients.users.maxOperations does not scale"],
  ["faults[1].disabled", "false", 'shop.yaml:11:5: faults[1] does not scale: it affects only "api400"'],
  ["faults", "[{ at: 1s, pause: api.random }]", 'it affects only "api.random"'],
  ["faults", "[{ at: 1s, cut: [web1, api] }]", 'it affects only "web1"'],
  ["nemesis", "{ quietPeriod: 1s }", "nemesis does not scale"],
  ["network.bandwidth", "1MB/s", "network.bandwidth does not scale"],
  ["network.links", "[{ from: web, to: api3, loss: 0.1 }]", "network.links[0] does not scale"],
  ["metrics", "[latency max]", 'the metric "latency max" does not scale'],
  ["metrics", "[utilization of api1]", "utilization is limited to single nodes"],
  ["claims", "[{ description: x, expect: count(fault) == 1 }]", "count(…) is not a metric"],
])("refuses %s: %s", (path, value, message) => {
  const scaled = scale([[path, value]]);
  expect(scaled.ok ? "accepted" : scaled.error.map(formatInputError).join("\n")).toContain(message);
});

test.each([
  ["services.web.queueSize", "0", "changes the effect of the queueSize of web"],
  ["services.web.policy", "{ bulkhead: 4 }", "changes the effect of the bulkhead of web"],
  ["faults", "[{ at: 1s, reconfigure: web, to: { maxInFlight: 9 } }]", "faults[0] does not scale"],
  ["faults", "[{ at: 1s, reconfigure: web, to: { concurrency: 1 } }]", "faults[0] does not scale"],
  ["services.web.concurrency", "4", "accepted"],
  ["services.proxy.policy", "{ retry: { maxAttempts: 3, target: another } }", "accepted"],
])("behind a round-robin balancer, checks %s: %s", (path, value, message) => {
  const scaled = scale([
    ["services.proxy.algorithm", "round-robin"],
    ["services.proxy.replicas", "1"],
    [path, value],
  ]);
  expect(scaled.ok ? "accepted" : scaled.error.map(formatInputError).join("\n")).toContain(message);
});

test.each([
  ["services.api.serviceTime", "pareto(10ms, 1.8)", "heavy tail"],
  ["services.api.serviceTime", '"mix(99.99% 10ms, 0.01% 30s)"', "heavy tail"],
  ["services.api.endpoints", '{ get: { serviceTime: "lognormal(10ms, 2)" } }', "heavy tail"],
  ["faults", '[{ at: 1s, reconfigure: api, to: { serviceTime: "pareto(10ms, 0.9)" } }]', "heavy tail"],
  ["services.api.rateLimit", "{ rate: 20/s, blockDuration: 60s }", "collapse on its own"],
  ["services.proxy.serviceTime", '"mix(99.98% 1ms, 0.02% 5s)"', "heavy tail"],
  ["services.api.contention", "{ halfSpeedAt: 8 }", "collapse on its own"],
])("refuses %s: %s, with which single replicas fail in rare clusters", (path, value, reason) => {
  const scaled = scale([[path, value]]);
  expect(scaled.ok || scaled.error[0]!.problem).toContain(reason);
});

test("reports a clash between the node names of two large fleets once", () => {
  const set: SettingText[] = [
    ["services.api.calls", "api9"],
    ["services.api9", "{ replicas: 9 }"],
  ];
  const parsed = parseScenario(text, "shop.yaml", { set });
  expect(parsed.ok || parsed.error.map(({ problem }) => problem.split(":")[0])).toEqual([
    'duplicate node name "api91"',
    'duplicate node name "api9"',
  ]);
});

test.each([
  ["rate: 300/s", false],
  ["rate: 500/s", true],
  ["rate: 500/s, from: 3s", false],
  ["rate: [[0s, 9000/s], [1s, 10/s]]", false],
  ["count: 1000, thinkTime: 1min", false],
])(
  "scales the recovery of a second client group with %s only if it keeps 100 requests: %s",
  (load, isAccepted) => {
    const scaled = scale([
      ["clients.bots", `{ calls: proxy, ${load}, policy: { timeout: 1s } }`],
      ["metrics", "[recovered]"],
    ]);
    expect(scaled.ok ? "accepted" : scaled.error[0]!.problem).toContain(
      isAccepted ? "accepted" : "100 are needed to tell whether it recovers",
    );
  },
);

test("refuses failover retries to a busy fleet whose queues can reach the timeout", () => {
  const withApi = (api: string) =>
    scale([
      ["services", `{ api: { replicas: 500, ${api} } }`],
      ["clients.users", "{ calls: api, rate: 32000/s }"],
    ]);
  // The fleet is 80% busy. Within the timeout of 500 ms, a replica serves 40 requests.
  const busy = withApi("concurrency: 1, serviceTime: 12.5ms");
  expect(busy.ok || busy.error[0]!.problem).toContain("overload the next one");
  expect(withApi("concurrency: 8, serviceTime: 50ms").ok).toBe(true);
  const surge = scale([
    ["services", "{ api: { replicas: 500, serviceTime: 12.5ms } }"],
    ["clients.users", "{ calls: api, rate: 4000/s }"],
    ["faults", "[{ at: 1s, load: users, to: 32000/s }]"],
  ]);
  expect(surge.ok || surge.error[0]!.problem).toContain("overload the next one");
  // With 30 attempts, 39% is enough.
  const [slow, fast] = ["200ms", "5s"].map(
    (timeout) =>
      scale([
        ["services", "{ api: { replicas: 1000, serviceTime: 100ms } }"],
        [
          "clients.users",
          `{ calls: api, rate: 3900/s, policy: { timeout: ${timeout}, retry: { maxAttempts: 30, target: failover } } }`,
        ],
      ]).ok,
  );
  expect([slow, fast]).toEqual([false, true]);
});

test.each([
  ["{ timeout: 1s }", "{}", true],
  ["{ timeout: 30s, retry: { maxAttempts: 3 } }", "{}", false],
  ["{ timeout: 1s }", '{ latency: "pareto(1ms, 1.2)" }', false],
])(
  "with the policy %s and the network %s, scales a claim about a mean: %s",
  (policy, network, isAccepted) => {
    const scaled = scale([
      ["services", "{ api: { replicas: 500, concurrency: 16 } }"],
      ["clients.users", `{ calls: api, rate: 1000/s, policy: ${policy} }`],
      ["network", network],
      ["faults", "[]"],
      ["claims", '[{ description: fast, expect: "metric(latency mean) < 20ms" }]'],
    ]);
    expect(scaled.ok).toBe(isAccepted);
  },
);

test.each([
  ["faults", "[{ at: 1s, crash: api, for: 1ms }]"],
  ["faults", "[{ at: 1s, slow-link: [web, api], add: 5s, for: 3ms }]"],
  ["clients.batch", "{ calls: api, rate: 1/s, policy: {} }"],
])("refuses a claim about a mean with the %s %s", (path, value) => {
  const withSettings = (...more: SettingText[]): boolean =>
    scale([
      [
        "services",
        "{ web: { replicas: 500, calls: api, policy: { timeout: 20s } }, api: { replicas: 500 } }",
      ],
      ["clients.users", "{ calls: web, rate: 1000/s, policy: {} }"],
      ["claims", '[{ description: fast, expect: "metric(latency mean) < 30ms" }]'],
      ["faults", "[]"],
      ...more,
    ]).ok;
  expect([withSettings(), withSettings([path, value])]).toEqual([true, false]);
});
