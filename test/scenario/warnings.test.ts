import { expect, it } from "vitest";
import { warningsOf } from "../../src/scenario/index.ts";
import { open, resultOf } from "./open.ts";

function warningsFor(program: string, workload: object): readonly string[] {
  const document = {
    lightcone: 1,
    title: "T",
    cluster: { nodes: 3, program },
    network: { latency: "1ms" },
    workload: { clients: 1, rate: "5/s", ...workload },
    run: { until: "1s" },
  };
  return warningsOf(open(JSON.stringify(document)));
}

it("an operation that the program always refuses is named before the run", () => {
  const refused = [expect.stringContaining('cas, which the program "abd" does not support')];
  expect(warningsFor("abd", {})).toEqual(refused);
  expect(warningsFor("abd", { mix: { read: 50, write: 50 } })).toEqual([]);
  expect(
    warningsFor("abd", { mix: { read: 1 }, script: [{ at: "1ms", client: "c1", cas: ["x", 1, 2] }] }),
  ).toEqual(refused);
  expect(warningsFor("abd", { rate: undefined, script: [{ at: "1ms", client: "c1", read: "x" }] })).toEqual(
    [],
  );
  expect(warningsFor("abd", { mix: { update: 1 } })).toEqual([expect.stringContaining("asks for update,")]);
  expect(warningsFor("raft", {})).toEqual([]);
});

it("clients who leave before any answer can come are told so, with the time of the fastest one", () => {
  const warnings = (policy: string, calls = "[{ to: b, share: 50% }, [b, c]]"): readonly string[] =>
    warningsOf(
      open(`lightcone: 1
title: T
services:
  a: { work: "10ms + exponential(5ms)", calls: ${calls} }
  b: { work: 20ms..30ms }
  c: { work: 5ms }
clients: { people: { calls: a, rate: 1/s, policy: ${policy} }, others: { calls: c, rate: 1/s } }
network: { latency: 10ms }
run: { until: 1s }
`),
    );
  // The way, the work, and the slower of the two calls that every request needs: 20 + 10 + (20 + 20) ms.
  expect(warnings("{ timeout: 71ms }")).toEqual([]);
  expect(warnings("{ timeout: 70ms }")).toEqual([
    "`clients.people.policy` times out after 70ms, but no response can arrive before 70ms: none will succeed.",
  ]);
  expect(warnings("{ deadline: 15ms }", "[b]")).toHaveLength(1);
});

it("an operation that a system further on refuses is named with that system", () => {
  const warnings = (services: string, mix = "{ read: 1, write: 1 }"): readonly string[] =>
    warningsOf(
      open(`lightcone: 1
title: T
services: { ${services}, jobs: { program: queue, calls: w }, w: {} }
clients: { p: { calls: s, rate: 10/s, mix: ${mix} } }
run: { until: 1s }
`),
    );
  const refused = [
    'The workload asks for read, which the program "queue" of "jobs" does not support: each one that gets there fails. Remove read from the operations of `clients.p`.',
  ];
  expect(warnings("s: { program: cache, calls: jobs }")).toEqual(refused);
  expect(warnings("s: { program: balancer, calls: shop }, shop: { calls: jobs }")).toEqual(refused);
  expect(warnings("s: { program: cache, calls: jobs }", "{ write: 1 }")).toEqual([]);
  expect(warnings("s: { calls: { to: jobs, only: writes } }")).toEqual([]);
  expect(warnings("s: { program: cache, calls: w, writes: behind }", "{ cas: 1 }")).toEqual([
    expect.stringContaining('cas, which the program "cache" does not support with `writes: behind`:'),
  ]);
  for (const front of [
    "{ program: queue, calls: v }",
    "{ program: single-node, nodes: 1, options: { publishes: v } }",
  ])
    expect(warnings(`s: ${front}, v: { program: abd, nodes: 3 }`, "{ cas: 1 }")).toContainEqual(
      expect.stringContaining('cas, which the program "abd" of "v" does not support'),
    );
  expect(warnings("s: { program: queue, calls: jobs }")).toEqual([
    expect.stringContaining('the program "queue" does not support: each one fails'),
  ]);
});

const FAST_LINK = "network: { latency: 200ms, clients: { latency: 1ms } }";

it.each([
  [
    "only: writes",
    "s: { slots: 99, work: 1ms, calls: { to: m, only: writes } }, m: { work: 1s }",
    "policy: { timeout: 100ms }",
    "",
  ],
  ["a faster link", "s: { work: 1ms }", "policy: { timeout: 100ms }", FAST_LINK],
  [
    "a faster replica",
    "s: { replicas: 2, work: 1s, nodeOptions: { s2: { work: 1ms } } }",
    "policy: { timeout: 100ms }",
    "",
  ],
  ["a late response", "s: { slots: 99, work: 150ms }", "timeout: 100ms", ""],
  [
    "an override",
    "s: { slots: 99, work: 150ms }",
    "deadline: 100ms, overrides: { p1: { deadline: 1s } }",
    "",
  ],
  [
    "a change",
    "s: { slots: 99, work: 1s }",
    "policy: { timeout: 100ms }",
    "faults: [{ at: 1s, change: s, to: { work: 1ms } }]",
  ],
])("does not predict that no request succeeds when some do because of %s", (_, services, clients, rest) => {
  const scenario = open(`lightcone: 1
title: T
services: { ${services} }
clients: { p: { calls: s, rate: 10/s, mix: { read: 1, write: 1 }, ${clients} } }
${rest}
run: { until: 3s }`);
  expect(resultOf(scenario).operations.ok).toBeGreaterThan(0);
  expect(warningsOf(scenario).filter((text) => text.includes("none will succeed"))).toEqual([]);
});

it("names the kind of request that cannot succeed", () => {
  const scenario = open(`lightcone: 1
title: T
services: { s: { work: 1ms, calls: { to: m, only: writes } }, m: { work: 1s } }
clients: { p: { calls: s, rate: 10/s, mix: { read: 1, write: 1 }, policy: { timeout: 100ms } } }
run: { until: 3s }`);
  expect(warningsOf(scenario)).toEqual([expect.stringContaining("before 1005ms: no writes will succeed")]);
});

it("bounds the latency of a long chain of calls", () => {
  const services = Object.fromEntries(
    Array.from({ length: 1000 }, (_, index) => [
      `s${index}x`,
      { work: "1ms", ...(index < 999 && { calls: `s${index + 1}x` }) },
    ]),
  );
  const clients = { p: { calls: "s0x", rate: "1/s", policy: { timeout: "1s" } } };
  const document = {
    lightcone: 1,
    title: "T",
    services,
    clients,
    network: { latency: "1ms" },
    run: { until: "9s" },
  };
  // Each service adds a round trip of 2 ms and 1 ms of work.
  expect(warningsOf(open(JSON.stringify(document)))).toContainEqual(
    expect.stringContaining("no response can arrive before 3s"),
  );
});

it.each([
  ["1s", "room: 4", "services.api.room"],
  ["1s", "limit: { rate: 100/s, burst: 4 }", "services.api.limit"],
  ["1s", "policy: { room: { calls: 4 } }", "services.api.policy.room"],
  ["1s", "policy: { room: { calls: 2, queue: 3 } }", undefined],
  ["1s", "", undefined],
  ["exponential(1s)", "room: 4", undefined],
  ["5ms", "room: 4", undefined],
])(
  "warns about clients in lockstep only if a limit rejects their burst: think %s, %s",
  (think, limit, path) => {
    const text = `lightcone: 1
title: T
services: { api: { replicas: 2, slots: 2, work: 10ms, calls: db, ${limit} }, db: { work: 1ms } }
clients: { u: { calls: api, nodes: 10, think: ${think} } }
run: { until: 5s }`;
    expect(warningsOf(open(text)).filter((warning) => warning.includes("lockstep"))).toEqual(
      path === undefined ? [] : [expect.stringContaining(`can exceed \`${path}\``)],
    );
  },
);

it("warns about a compare-and-set that a queue or stream can redeliver forever", () => {
  const warnings = (front: string, mix = "{ write: 1, cas: 1 }"): readonly string[] =>
    warningsOf(
      open(`lightcone: 1
title: T
services: { q: ${front}, w: { work: 1ms, calls: db }, db: { program: single-node, nodes: 1 } }
clients: { p: { calls: q, rate: 10/s, keys: 100, mix: ${mix} } }
run: { until: 1s }
`),
    );
  const blocked = [expect.stringContaining('which "q" repeats without limit')];
  expect(warnings("{ program: queue, calls: w }")).toEqual(blocked);
  expect(warnings("{ program: stream, groups: { g: { calls: w } } }")).toEqual(blocked);
  expect(warnings("{ program: queue, calls: w, acknowledges: before }")).toEqual([]);
  expect(warnings("{ program: stream, groups: { g: { calls: w, commit: before } } }")).toEqual([]);
  expect(warnings("{ program: queue, calls: w, like: bullmq }")).toEqual([]);
  expect(warnings("{ program: queue, calls: w, deliveries: 3 }")).toEqual([]);
  expect(warnings("{ program: queue, calls: w }", "{ write: 1 }")).toEqual([]);
});

it("warns if `write-then-read` clients call a queue", () => {
  const scenario = open(`lightcone: 1
title: T
services: { jobs: { program: queue, calls: w }, w: {} }
clients: { p: { calls: jobs, kind: write-then-read, rate: 10/s } }
run: { until: 1s }`);
  expect(warningsOf(scenario)).toEqual([
    expect.stringContaining('read, which the program "queue" does not support'),
  ]);
});
