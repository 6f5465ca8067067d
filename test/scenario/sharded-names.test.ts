import { describe, expect, it } from "vitest";
import { allMetrics, createRun, type Run } from "../../src/scenario/index.ts";
import { parse } from "../properties/components.ts";
import type { Data } from "../properties/draw-value.ts";

/** The key `x` is at `s-a`, and `y` is at `s-b`. */
const SHARDS = { count: 2, by: "directory", directory: { x: "a", y: "b" } };
const RESERVED = { ...SHARDS, maxCount: 3 };
const RAFT = { program: "raft", nodes: 3, shards: SHARDS };
const STORE = { program: "single-node", nodes: 1, shards: SHARDS };
const QUEUE = { program: "queue", consumer: "worker", prefetch: 1, shards: SHARDS };
const MOVE_Y = { reshard: "s", to: 3, directory: { x: "a", y: "c" } };

function simulate(services: Data, more: Data = {}, users: Data = { rate: "50/s", keys: ["x", "y"] }): Run {
  const clients = { users: { calls: "s", policy: { timeout: "1s" }, ...users } };
  const run = createRun(
    parse({ lightcone: 2, title: "Shards", services, clients, run: { until: "2s" }, ...more }),
  );
  run.advance();
  return run;
}

const valuesFor = (...args: Parameters<typeof simulate>): unknown[] =>
  Object.values(simulate(...args).result().metrics);
const verdictsFor = (...args: Parameters<typeof simulate>): string[] =>
  simulate(...args)
    .result()
    .checks.map(({ verdict }) => verdict);
const downIn = ({ cluster }: Run): string[] =>
  cluster.nodes.flatMap(({ name, status }) => (status === "down" ? name : []));

/** Returns clients that send one request for each letter, 10 ms apart from `fromMs` on. */
function script(f: "read" | "write", keys: string, fromMs = 100): Data {
  const steps = Array.from(keys, (key, index) => ({
    at: `${fromMs + 10 * index}ms`,
    client: `users${index + 1}`,
    [f]: f === "read" ? key : [key, index + 1],
  }));
  return { count: keys.length, script: steps };
}

describe("the name of a sharded system in faults", () => {
  it.each([
    ["s", ["s1", "s-a1", "s-b1"]],
    ["s1", ["s1"]],
    ["s-b", ["s-b1"]],
    ["east", ["s1", "s-a1", "s-b1"]],
  ])("crashes %s", (crash, down) => {
    const more = { faults: [{ at: "1s", crash }], network: { regions: { east: ["s"] } } };
    expect(downIn(simulate({ s: STORE }, more))).toEqual(down);
  });

  it("selects the leader of each shard, also in a rule", () => {
    const before = simulate({ s: RAFT }).cluster.nodes;
    const leaders = before.filter(
      ({ program, state }) => program.replication?.roleOf?.(state).role === "leader",
    );
    expect(leaders).toHaveLength(2);
    for (const more of [
      { faults: [{ at: "1.9s", crash: "s.leader" }] },
      { controllers: { r: { at: "1.9s", do: { crash: "s.leader" } } } },
    ])
      expect(downIn(simulate({ s: RAFT }, more))).toEqual(leaders.map(({ name }) => name));
  });

  it("reconfigures all shards", () => {
    const faults = [{ at: "10ms", reconfigure: "s", to: { errorRate: "100%" } }];
    expect(
      valuesFor({ s: { shards: SHARDS } }, { faults, metrics: ["operations-fail"] }, script("read", "xy")),
    ).toEqual([2]);
  });

  it("covers the links of the router and of the shards", () => {
    const services = {
      s: { serviceTime: "1ms", calls: "back", shards: SHARDS },
      back: { serviceTime: "1ms" },
    };
    const links = [{ between: [["s"], ["users", "back"]], latency: "10ms" }];
    // Four slow messages, two of 1 ms between the router and the shard, and two service times.
    expect(
      valuesFor(services, { network: { links }, metrics: ["latency max"] }, script("read", "y")),
    ).toEqual([44]);
  });

  it.each([
    [{ crash: "s.random" }, /ambiguous[^]*s-a\.random/],
    [{ scale: "s", to: 2 }, /one for each shard[^]*s-a/],
    [{ partition: [["s"], ["s-a"]] }, /in two groups/],
    [{ crash: "s.leader" }, /unknown node "s.leader"/],
  ])("rejects %j", (fault, error) => {
    expect(() =>
      simulate({ s: { maxReplicas: 2, shards: SHARDS } }, { faults: [{ at: "1s", ...fault }] }),
    ).toThrow(error);
  });
});

describe("the name of a sharded system in metrics", () => {
  const backlog = { s: QUEUE, worker: { concurrency: 10, serviceTime: "10s" } };

  it("measures the queues of the shards", () => {
    const metrics = ["queue-length max of s", "queue-length max of s1", "requests of s"];
    expect(valuesFor(backlog, { metrics }, script("write", "xxxyyyyy"))).toEqual([4, 0, 8]);
  });

  it.each([STORE, { program: "cache", calls: "back", shards: SHARDS }])(
    "counts the requests of a $program",
    (s) => {
      const metrics = ["s-a", "s-b", "s", "s1"].map((name) => `requests of ${name}`);
      expect(valuesFor({ s, ...(s !== STORE && { back: {} }) }, { metrics }, script("read", "xyy"))).toEqual([
        1, 2, 3, 3,
      ]);
    },
  );

  it.each([{ s: RAFT }, backlog, { s: { serviceTime: "30ms", maxReplicas: 2, shards: SHARDS } }])(
    "equals the list of its shards in every metric of replicas: %j",
    (services) => {
      const names = allMetrics().flatMap(({ name, scope }) =>
        scope === "replicas" && name !== "keys-moved" ? name : [],
      );
      const metrics = ["s", "s-a s-b"].flatMap((of) => names.map((name) => `${name} of ${of}`));
      const values = valuesFor(
        services,
        { prices: { replicaHour: 1, millionRequests: 1 }, metrics },
        script("write", "xxxyyyyy", 1_000),
      );
      expect(values.slice(0, names.length)).toEqual(values.slice(names.length));
    },
  );

  it("counts the moved keys at the router", () => {
    const more = { faults: [{ at: "1s", ...MOVE_Y }], metrics: ["keys-moved of s"] };
    expect(valuesFor({ s: { ...STORE, shards: RESERVED } }, more, script("write", "xy"))).toEqual([1]);
  });

  it.each([
    ["metric(queue-length max of s) == 4", backlog],
    ["up(s) == 2", { s: { shards: RESERVED } }],
    ["metric(utilization of s) > 99%", { s: { serviceTime: "10s", shards: RESERVED } }],
  ])("triggers a rule with %s", (when, services) => {
    const controllers = { r: { when, window: "500ms", interval: "100ms", do: { crash: "s1" } } };
    expect(downIn(simulate(services, { controllers }, script("write", "xxxyyyyy")))).toEqual(["s1"]);
  });

  it("autoscales on the messages of all shards", () => {
    const autoscale = { metric: "queue-length", source: "s", target: 2, interval: "1s" };
    const worker = { ...backlog.worker, maxReplicas: 9, startupTime: "10s", autoscale };
    // Each shard has delivered one of the eight messages.
    expect(
      valuesFor({ s: QUEUE, worker }, { metrics: ["desired-replicas max"] }, script("write", "xxxyyyyy")),
    ).toEqual([3]);
  });
});

describe("shards that are not in use", () => {
  it("do not count in `utilization`", () => {
    const s = { serviceTime: "400ms", shards: RESERVED };
    const metrics = ["utilization", "utilization of s", "utilization of s-c"];
    // 0.8 s of work in 2 s at two shards, and in 1 s at the third.
    expect(valuesFor({ s }, { metrics }, script("read", "xy"))).toEqual([0.2, 0.2, null]);
    const faults = [{ at: "1s", ...MOVE_Y }];
    expect(valuesFor({ s }, { metrics, faults }, script("read", "xy", 1_100))).toEqual([0.16, 0.16, 0.4]);
  });

  it.each([
    ["s-c", [], "recovered"],
    ["s-b", [], "inconclusive"],
    ["s-b", [{ at: "1s", reshard: "s", to: 1, directory: {} }], "recovered"],
  ])("do not affect the recovery verdict: %s is down after %j", (crash, changes, kind) => {
    const faults = [...changes, { at: "8s", crash }, { at: "8s", crash: "s-a", for: "1s" }];
    const run = simulate(
      { s: { serviceTime: "1ms", shards: RESERVED } },
      { faults, run: { until: "30s" } },
      { rate: "50/s", keys: ["x"] },
    );
    expect(run.result().recovery!.kind).toBe(kind);
  });
});

describe("lost updates across shards", () => {
  const metrics = ["lost-updates", "discarded-writes", "updates-undelivered", "updates-undelivered of s-a"];
  const checks = ["at-least-once"];
  const s = { ...STORE, shards: RESERVED };
  const amnesia = (shard: string, atMs: number): Data[] => [
    { at: "10ms", "disk-lose-writes": shard },
    { at: `${atMs}ms`, crash: shard, for: "100ms" },
  ];

  it.each<[string, Data[], unknown[], string]>([
    ["no fault", [], [0, 0, 0, 0], "valid"],
    ["a reserved shard is down", [{ at: "1s", crash: "s-c" }], [0, 0, 0, 0], "valid"],
    ["the router is down", [{ at: "1s", crash: "s1" }], [0, 0, 0, 0], "valid"],
    ["a shard is down", [{ at: "1s", crash: "s-b" }], [null, null, null, 0], "unknown"],
    ["a shard loses its disk", amnesia("s-b", 1_000), [2, 2, 2, 0], "invalid"],
    ["a key moves", [{ at: "1s", ...MOVE_Y }], [0, null, null, null], "unknown"],
    [
      "a moved key is lost",
      [{ at: "1s", ...MOVE_Y }, ...amnesia("s-c", 1_500)],
      [2, null, null, null],
      "unknown",
    ],
  ])("counts them if %s", (_, faults, expected, verdict) => {
    const result = simulate({ s }, { faults, metrics, checks }, script("write", "xyy")).result();
    expect([Object.values(result.metrics), result.checks[0]!.verdict]).toEqual([expected, verdict]);
  });

  it.each<[Data[], string]>([
    [[], "valid"],
    [[{ at: "1s", ...MOVE_Y }], "valid"],
    [amnesia("s-b", 1_000), "invalid"],
    [[{ at: "1s", crash: "s-b" }], "unknown"],
  ])("checks the sums of updates with %j", (faults, verdict) => {
    const api = { endpoints: { add: { update: "s" } } };
    const steps = ["x", "y", "y"].map((key, index) => ({
      at: `${index + 1}00ms`,
      client: "users1",
      call: "add",
      key,
    }));
    expect(
      verdictsFor({ api, s }, { faults, checks: ["no-lost-updates"] }, { calls: "api", script: steps }),
    ).toEqual([verdict]);
  });
});

it.each([
  [SHARDS, 1],
  [{ count: 2, shardKey: "tenant" }, 2],
])("warms each shard of a cache with its own keys: %j", (shards, capacity) => {
  const s = { program: "cache", calls: "back", warm: true, capacity, shards };
  expect(valuesFor({ s, back: {} }, { metrics: ["hit-ratio of s"] }, script("read", "xy"))).toEqual([1]);
});
