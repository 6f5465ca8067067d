import { expect, it } from "vitest";
import { warningsOf } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../open.ts";

function warningsFor(program: string, workload: object): readonly string[] {
  const document = {
    lightcone: 2,
    title: "T",
    cluster: { nodes: 3, program },
    network: { latency: "1ms" },
    workload: { clients: 1, rate: "5/s", ...workload },
    run: { until: "1s" },
  };
  return warningsOf(open(JSON.stringify(document)));
}

it("warns before the run about an operation that the program does not support", () => {
  const refused = [expect.stringContaining('cas, which the program "abd" does not support')];
  expect(warningsFor("abd", {})).toEqual(refused);
  expect(warningsFor("abd", { mix: { read: 50, write: 50 } })).toEqual([]);
  expect(
    warningsFor("abd", { mix: { read: 1 }, script: [{ at: "1ms", client: "c1", cas: ["x", 1, 2] }] }),
  ).toEqual(refused);
  expect(warningsFor("abd", { rate: undefined, script: [{ at: "1ms", client: "c1", read: "x" }] })).toEqual(
    [],
  );
  expect(warningsFor("abd", { mix: { update: 1 } })).toEqual([expect.stringContaining("uses update,")]);
  expect(warningsFor("raft", {})).toEqual([]);
});

it("warns with the minimum latency if clients time out before any response can arrive", () => {
  const warnings = (policy: string, calls = "[{ to: b, probability: 50% }, [b, c]]"): readonly string[] =>
    warningsOf(
      open(`lightcone: 2
title: T
services:
  a: { serviceTime: "10ms + exponential(5ms)", calls: ${calls} }
  b: { serviceTime: 20ms..30ms }
  c: { serviceTime: 5ms }
clients: { people: { calls: a, rate: 1/s, policy: ${policy} }, others: { calls: c, rate: 1/s } }
network: { latency: 10ms }
run: { until: 1s }
`),
    );
  // The client round trip, the service time and the slower of the two mandatory calls: 20 + 10 + (20 + 20) ms.
  expect(warnings("{ timeout: 71ms }")).toEqual([]);
  expect(warnings("{ timeout: 70ms }")).toEqual([
    "`clients.people.policy` times out after 70ms, but no response can arrive before 70ms: no request will succeed.",
  ]);
  expect(warnings("{ deadline: 15ms }", "[b]")).toHaveLength(1);
});

it("names the downstream system that does not support an operation", () => {
  const warnings = (services: string, mix = "{ read: 1, write: 1 }"): readonly string[] =>
    warningsOf(
      open(`lightcone: 2
title: T
services: { ${services}, jobs: { program: queue, consumer: w }, w: {} }
clients: { p: { calls: s, rate: 10/s, mix: ${mix} } }
run: { until: 1s }
`),
    );
  const refused = [
    'The workload uses read, which the program "queue" of "jobs" does not support: every read that reaches it fails. Remove read from the operations of `clients.p`.',
  ];
  expect(warnings("s: { program: cache, calls: jobs }")).toEqual(refused);
  expect(warnings("s: { program: load-balancer, calls: shop }, shop: { calls: jobs }")).toEqual(refused);
  expect(warnings("s: { program: cache, calls: jobs }", "{ write: 1 }")).toEqual([]);
  expect(warnings("s: { calls: { to: jobs, only: writes } }")).toEqual([]);
  expect(warnings("s: { program: cache, calls: w, writePolicy: write-behind }", "{ cas: 1 }")).toEqual([
    expect.stringContaining(
      'cas, which the program "cache" does not support with `writePolicy: write-behind`:',
    ),
  ]);
  for (const front of [
    "{ program: queue, consumer: v }",
    "{ program: single-node, nodes: 1, options: { cdc: v } }",
  ])
    expect(warnings(`s: ${front}, v: { program: abd, nodes: 3 }`, "{ cas: 1 }")).toContainEqual(
      expect.stringContaining('cas, which the program "abd" of "v" does not support'),
    );
  expect(warnings("s: { program: queue, consumer: jobs }")).toEqual([
    expect.stringContaining('the program "queue" does not support: every read fails'),
  ]);
});

const FAST_LINK = "network: { latency: 200ms, clients: { latency: 1ms } }";

it.each([
  [
    "only: writes",
    "s: { concurrency: 99, serviceTime: 1ms, calls: { to: m, only: writes } }, m: { serviceTime: 1s }",
    "policy: { timeout: 100ms }",
    "",
  ],
  ["a faster link", "s: { serviceTime: 1ms }", "policy: { timeout: 100ms }", FAST_LINK],
  [
    "a faster replica",
    "s: { replicas: 2, serviceTime: 1s, nodeOptions: { s2: { serviceTime: 1ms } } }",
    "policy: { timeout: 100ms }",
    "",
  ],
  [
    "a late response",
    "s: { concurrency: 99, serviceTime: 150ms }",
    "policy: { preset: failover, timeout: 100ms }",
    "",
  ],
  [
    "an override",
    "s: { concurrency: 99, serviceTime: 150ms }",
    "policy: { preset: failover, deadline: 100ms }, overrides: { p1: { policy: { deadline: 1s } } }",
    "",
  ],
  [
    "a change",
    "s: { concurrency: 99, serviceTime: 1s }",
    "policy: { timeout: 100ms }",
    "faults: [{ at: 1s, reconfigure: s, to: { serviceTime: 1ms } }]",
  ],
])("does not predict that no request succeeds when some do because of %s", (_, services, clients, rest) => {
  const scenario = open(`lightcone: 2
title: T
services: { ${services} }
clients: { p: { calls: s, rate: 10/s, mix: { read: 1, write: 1 }, ${clients} } }
${rest}
run: { until: 3s }`);
  expect(resultOf(scenario).operations.ok).toBeGreaterThan(0);
  expect(warningsOf(scenario).filter((text) => text.includes("no request will succeed"))).toEqual([]);
});

it("names the kind of request that cannot succeed", () => {
  const scenario = open(`lightcone: 2
title: T
services: { s: { serviceTime: 1ms, calls: { to: m, only: writes } }, m: { serviceTime: 1s } }
clients: { p: { calls: s, rate: 10/s, mix: { read: 1, write: 1 }, policy: { timeout: 100ms } } }
run: { until: 3s }`);
  expect(warningsOf(scenario)).toEqual([expect.stringContaining("before 1005ms: no writes will succeed")]);
});

it("bounds the latency of a long chain of calls", () => {
  const services = Object.fromEntries(
    Array.from({ length: 1000 }, (_, index) => [
      `s${index}x`,
      { serviceTime: "1ms", ...(index < 999 && { calls: `s${index + 1}x` }) },
    ]),
  );
  const clients = { p: { calls: "s0x", rate: "1/s", policy: { timeout: "1s" } } };
  const document = {
    lightcone: 2,
    title: "T",
    services,
    clients,
    network: { latency: "1ms" },
    run: { until: "9s" },
  };
  // Each service adds a round trip of 2 ms and a service time of 1 ms.
  expect(warningsOf(open(JSON.stringify(document)))).toContainEqual(
    expect.stringContaining("no response can arrive before 3s"),
  );
});

it.each([
  ["1s", "maxInFlight: 4", "services.api.maxInFlight"],
  ["1s", "queueSize: 2", "services.api.queueSize"],
  ["1s", "queueSize: 3", undefined],
  ["1s", "rateLimit: { rate: 100/s, burst: 4 }", "services.api.rateLimit"],
  ["1s", "policy: { bulkhead: { maxConcurrent: 4 } }", "services.api.policy.bulkhead"],
  ["1s", "policy: { bulkhead: { maxConcurrent: 2, queueSize: 3 } }", undefined],
  ["1s", "", undefined],
  ["exponential(1s)", "maxInFlight: 4", undefined],
  ["5ms", "maxInFlight: 4", undefined],
])(
  "warns about clients in lockstep only if a limit rejects their burst: thinkTime %s, %s",
  (think, limit, path) => {
    const text = `lightcone: 2
title: T
services: { api: { replicas: 2, concurrency: 2, serviceTime: 10ms, calls: db, ${limit} }, db: { serviceTime: 1ms } }
clients: { u: { calls: api, count: 10, thinkTime: ${think} } }
run: { until: 5s }`;
    expect(warningsOf(open(text)).filter((warning) => warning.includes("lockstep"))).toEqual(
      path === undefined ? [] : [expect.stringContaining(`can exceed \`${path}\``)],
    );
  },
);

it("warns about a compare-and-set that a queue or stream can redeliver forever", () => {
  const warnings = (front: string, mix = "{ write: 1, cas: 1 }"): readonly string[] =>
    warningsOf(
      open(`lightcone: 2
title: T
services: { q: ${front}, w: { serviceTime: 1ms, calls: db }, db: { program: single-node, nodes: 1 } }
clients: { p: { calls: q, rate: 10/s, keys: 100, mix: ${mix} } }
run: { until: 1s }
`),
    );
  const blocked = [expect.stringContaining('which "q" retries without limit')];
  expect(warnings("{ program: queue, consumer: w }")).toEqual(blocked);
  expect(warnings("{ program: stream, consumerGroups: { g: { consumer: w } } }")).toEqual(blocked);
  expect(warnings("{ program: queue, consumer: w, delivery: at-most-once }")).toEqual([]);
  expect(warnings("{ program: stream, consumerGroups: { g: { consumer: w, commit: before } } }")).toEqual([]);
  expect(warnings("{ program: queue, consumer: w, preset: bullmq }")).toEqual([]);
  expect(warnings("{ program: queue, consumer: w, maxDeliveries: 3 }")).toEqual([]);
  expect(warnings("{ program: queue, consumer: w }", "{ write: 1 }")).toEqual([]);
});

it("warns if `write-then-read` clients call a queue", () => {
  const scenario = open(`lightcone: 2
title: T
services: { jobs: { program: queue, consumer: w }, w: {} }
clients: { p: { calls: jobs, kind: write-then-read, rate: 10/s } }
run: { until: 1s }`);
  expect(warningsOf(scenario)).toEqual([
    expect.stringContaining('read, which the program "queue" does not support'),
  ]);
});
