import { describe, expect, it } from "vitest";
import { describeSplitBrain } from "../../../src/scenario/evaluate/store-logs.ts";
import { createRun, untriggeredSettings, warningsOf } from "../../../src/scenario/index.ts";
import { open } from "../../scenario/open.ts";
import { HOST1, HOST2, nextLoop, PATRONI, runManaged, scenarioOf, type Setup } from "./managed-run.ts";

const FAST = { coordinator: "etcd", ttl: "6s", loopInterval: "1s", retryTimeout: "2s" };
const REPMGR = { preset: "repmgr", attempts: 2, attemptInterval: "1s" };
const LOOPS = [
  ["with a coordinator", FAST],
  ["without a coordinator", REPMGR],
] as const;

function expectBetween(value: number | undefined, low: number, high: number): void {
  expect(value).toBeGreaterThanOrEqual(low);
  expect(value).toBeLessThanOrEqual(high);
}

describe("timing", () => {
  // Written values, and those that Patroni uses: ttl ≥ 20, and loop_wait + 2 × retry_timeout ≤ ttl.
  it.each([
    { written: [60, 5, 20], used: [60, 5, 20] },
    { written: [25, 10, 10], used: [25, 5, 10] },
    { written: [10, 10, 10], used: [20, 1, 9] },
    { written: [20, 2, 3], used: [20, 2, 3] },
  ])("follows ttl, loop interval and retry timeout $written", ({ written, used }) => {
    const [ttl, loopInterval, retryTimeout] = written.map((seconds) => `${seconds}s`);
    const [t, l, r] = used as [number, number, number];
    const manager = { ...PATRONI, ttl, loopInterval, retryTimeout };
    const loop = nextLoop({ manager });
    const isolate = { partition: [HOST1, [...HOST2, "etcd1"]] };
    const isolated = runManaged({ manager, faults: [[loop + l / 2, isolate]], until: 80 });
    expectBetween(isolated.timesOf("step-down")[0]! - loop, l + r - 1, l + r + 0.01);
    expectBetween(isolated.promotion! - loop, t + 2, t + 2.52);
    const killed = runManaged({ manager, faults: [[loop + l / 2, { crash: HOST1 }]], until: 80 });
    expectBetween(killed.promotion! - loop, t, t + 0.52);
    expect(
      warningsOf(open(scenarioOf({ manager, until: 1 })))
        .join()
        .includes("patroni changes it"),
    ).toBe(written.join() !== used.join());
  });

  it("delays a demotion by 4 s in failsafe mode if a member is silent", () => {
    const manager = { ...PATRONI, failsafe: true };
    const loop = nextLoop({ manager });
    const faults = [[loop + 5, { pause: ["etcd1", ...HOST2] }]] as const;
    expectBetween(runManaged({ manager, faults, until: 40 }).timesOf("step-down")[0]! - loop, 23, 24.01);
  });

  it.each([
    [3, 5, 2],
    [1, 10, 1],
    [10, 1, 4],
  ])("follows %d attempts, %d s apart, with a connect timeout of %d s", (attempts, interval, timeout) => {
    const manager = {
      preset: "repmgr",
      attempts,
      attemptInterval: `${interval}s`,
      connectTimeout: `${timeout}s`,
    };
    const promotionAfter = (fault: Record<string, unknown>) =>
      runManaged({ manager, faults: [[0, fault]], until: 70 }).promotion;
    const refused = (attempts - 1) * interval;
    const silent = refused + (attempts + 2) * timeout;
    expectBetween(promotionAfter({ crash: "db1" }), refused, refused + 2.1);
    expectBetween(promotionAfter({ pause: "db1" }), silent, silent + 2.1);
  });
});

describe.each(LOOPS)("promotion rules %s", (_name, manager) => {
  const winnerOf = (nodeOptions: object, faults: NonNullable<Setup["faults"]> = [], own = {}) =>
    runManaged({
      manager: { ...manager, ...own },
      nodes: 3,
      services: { ha: { nodeOptions } },
      faults: [...faults, [5.1, { crash: HOST1 }]],
      until: 25,
    }).primaries;
  const LAGGING = [[0, { admin: "db3", command: "stop-replication" }]] as const;

  it("prefers the higher priority among equal logs", () => {
    expect(winnerOf({ ha3: { priority: 2 } })).toEqual(["db3"]);
    expect(winnerOf({ ha2: { priority: 2 } })).toEqual(["db2"]);
  });

  it("prefers the longer log to the higher priority", () => {
    expect(winnerOf({ ha3: { priority: 2 } }, LAGGING)).toEqual(["db2"]);
  });

  it("never promotes a standby with priority 0 or too much lag", () => {
    expect(winnerOf({ ha2: { priority: 0 } }, LAGGING)).toEqual(["db3"]);
    expect(winnerOf({ ha2: { priority: 0 } }, LAGGING, { maxLag: "1kB" })).toEqual([]);
  });

  it("needs a quorum of positions", () => {
    expect(winnerOf({}, [[0, { crash: "db3" }]], { quorum: 2 })).toEqual([]);
  });

  it("ignores the rules in an operator's failover", () => {
    const faults = [...LAGGING, [15, { admin: "ha2", command: "failover", target: "db3" }]] as const;
    expect(winnerOf({}, faults, { priority: 0 })).toEqual(["db3"]);
  });

  it("switches over to the target and back without loss", () => {
    const run = runManaged({
      manager,
      nodes: 3,
      faults: [
        [0, { admin: "ha2", command: "switchover", target: "db3" }],
        [5, { admin: "ha1", command: "switchover" }],
      ],
      until: 10,
    });
    expect([run.timesOf("elected").length, run.primaries, run.lost()]).toEqual([2, ["db1"], []]);
    expect(run.gap.to - run.gap.from).toBeLessThan(2.1);
  });

  describe.each(LOOPS)("after a crash of the primary's agent during a switchover %s", (_, own) => {
    const runWith = (...faults: NonNullable<Setup["faults"]>) =>
      runManaged({
        manager: { ...own, startupTime: "200ms", verifySwitchover: true },
        nodes: 3,
        faults: [[0, { admin: "ha1", command: "switchover", target: "db3" }], ...faults],
        until: 30,
      });

    it.each([0.0001, 0.5, 0.99])("completes it, with the crash at %f s", (at) => {
      const run = runWith([at, { crash: "ha1", for: "100ms" }]);
      expect([run.timesOf("elected").length, run.primaries, run.lost(), run.skipped]).toEqual([
        1,
        ["db3"],
        [],
        [],
      ]);
    });

    it("resumes the primary's role if the successor has failed", () => {
      const run = runWith(
        [0.5, { crash: "ha1", for: "100ms" }],
        [0.5, { crash: "db3" }],
        [0.5, { crash: "ha3" }],
      );
      expect([run.primaries, run.lost()]).toEqual([["db1"], []]);
    });

    it("follows a primary that was elected in the meantime", () => {
      const run = runWith([0.5, { crash: "ha1", for: "20s" }]);
      expect([run.timesOf("elected").length, run.primaries.length, run.lost()]).toEqual([1, 1, []]);
    });
  });

  it("completes an operator's failover 5 s after a handover to a successor that has failed", () => {
    const run = runManaged({
      manager: { ...PATRONI, ttl: "10min" },
      nodes: 3,
      faults: [
        [0, { admin: "ha1", command: "switchover", target: "db2" }],
        [0.3, { crash: HOST2 }],
        [1, { admin: "ha3", command: "failover" }],
      ],
      until: 20,
    });
    expect([run.primaries, run.skipped]).toEqual([["db3"], []]);
    expectBetween(run.promotion, 6, 6.52);
  });

  it("aborts a verified switchover to a disconnected standby, and resumes writes", () => {
    const run = runManaged({
      manager: { ...manager, verifySwitchover: true },
      faults: [
        [0, { admin: "db2", command: "stop-replication" }],
        [5, { admin: "ha1", command: "switchover" }],
      ],
      until: 10,
    });
    expect([run.timesOf("aborted").length, run.primaries, run.lost()]).toEqual([1, ["db1"], []]);
    expect(run.gap.to - run.gap.from).toBeLessThan(1);
  });

  const toDb2 = (admin: string, command = "switchover") => [5, { admin, command, target: "db2" }] as const;
  const STOPPED = [0, { admin: "db2", command: "stop-replication" }] as const;

  it.each<[string, NonNullable<Setup["faults"]>, object]>([
    ["or its agent does not respond", [[4, { crash: HOST2 }], toDb2("ha1")], {}],
    ["db2 is down, stalled or being rebuilt", [[4, { crash: "db2" }], toDb2("ha1")], {}],
    ["db2 is excluded, because its priority is 0", [toDb2("ha3")], { priority: 0 }],
    ["db2 is excluded, because it lags by more than `maxLag`", [STOPPED, toDb2("ha2")], { maxLag: "1kB" }],
    [
      "it began, but db2 has not confirmed the end of the log",
      [STOPPED, toDb2("ha1")],
      { verifySwitchover: true },
    ],
    ["ha1 is down, starting or unreachable", [[4.9, { crash: "ha1" }], toDb2("ha2")], { ttl: "1min" }],
    ["ha2 is down, starting or unreachable", [[4, { crash: "ha2" }], toDb2("ha1", "failover")], {}],
    ["db2 is down", [[4, { crash: "db2" }], toDb2("ha1", "failover")], {}],
  ])("reports a command that fails: %s", (reason, faults, own) => {
    const run = runManaged({ manager: { ...manager, ...own }, nodes: 3, faults, until: 12 });
    expect([run.skipped, run.primaries]).toEqual([[expect.stringContaining(reason)], ["db1"]]);
  });

  it.each(["switchover", "failover"])("does not report a %s that succeeds", (command) => {
    for (const admin of ["ha1", "ha2", "ha"]) {
      const run = runManaged({ manager, nodes: 3, faults: [toDb2(admin, command)], until: 12 });
      expect([run.skipped, run.primaries.at(-1)]).toEqual([[], "db2"]);
    }
  });

  it("reports only the second of two concurrent switchovers", () => {
    const faults = [toDb2("ha2"), [5.5, { admin: "ha3", command: "switchover" }]] as const;
    const run = runManaged({ manager, nodes: 3, faults, until: 12 });
    expect([run.skipped, run.primaries]).toEqual([["a switchover is already in progress"], ["db2"]]);
  });

  it("replaces a primary whose disk stalls only with a watchdog", () => {
    const faults = [[0, { "disk-stall": "db1", for: "1min" }]] as const;
    const services = { db: { disk: { fsyncLatency: "1ms" } } };
    expect(runManaged({ manager, services, faults, until: 20 }).primaries).toEqual(["db1"]);
    const watched = { ...manager, watchdog: "2s" };
    expect(runManaged({ manager: watched, services, faults, until: 20 }).primaries).toEqual(["db2"]);
  });

  it.each(["100ms", "1s", "2s", "3s"])("demotes once for one stall with a watchdog of %s", (watchdog) => {
    // No standby may take over, so the old primary must resume its role.
    const run = runManaged({
      manager: { ...manager, watchdog },
      services: { db: { disk: { fsyncLatency: "1ms" } }, ha: { nodeOptions: { ha2: { priority: 0 } } } },
      faults: [[0, { "disk-stall": "db1", for: "10s" }]],
      until: 40,
    });
    expect([run.timesOf("step-down").length, run.primaries]).toEqual([1, ["db1"]]);
    expectBetween(run.gap.to, 10, 13);
  });

  it.each<[string, NonNullable<Setup["faults"]>]>([
    ["", []],
    [" and its agent has restarted", [[15, { crash: "ha1", for: "1s" }]]],
    [" and its host has restarted", [[15, { crash: HOST1, for: "1s" }]]],
  ])("makes a demoted primary follow its successor once the stall has ended%s", (_case, faults) => {
    const run = runManaged({
      manager: { ...manager, watchdog: "3s" },
      nodes: 3,
      services: { db: { disk: { fsyncLatency: "1ms" } } },
      faults: [[0, { "disk-stall": "db1", for: "20s" }], ...faults],
      until: 40,
    });
    expect([run.timesOf("elected").length, run.primaries]).toEqual([1, ["db2"]]);
    const [old, successor] = ["db1", "db2"].map((name) => run.cluster.nodeNamed(name)!);
    expect(old!.state).toHaveProperty("primary", successor!.id);
  });

  it("keeps a primary that restarts in time", () => {
    const run = runManaged({ manager, faults: [[0, { crash: "db1", for: "10ms" }]], until: 10 });
    expect([run.primaries, run.lost()]).toEqual([["db1"], []]);
  });

  it.each<[string, Partial<Setup>]>([
    ["discovery", { clients: { discovery: "ha" } }],
    [
      "a service",
      { services: { api: { calls: "db", policy: { preset: "failover" } } }, clients: { calls: "api" } },
    ],
    ["a Redis store", { services: { db: { program: "redis", options: {} } } }],
  ])("serves clients again after a failover with %s", (_case, setup) => {
    const run = runManaged({ manager, nodes: 3, ...setup, faults: [[0, { crash: HOST1 }]], until: 15 });
    expect(run.primaries).toHaveLength(1);
    expectBetween(run.gap.to - run.promotion!, 0, 1);
  });
});

it("keeps the primary when the leader of a Raft coordinator fails", () => {
  const services = { etcd: { program: "raft", nodes: 3 } };
  const run = runManaged({ manager: FAST, services, faults: [[0, { crash: "etcd.leader" }]], until: 20 });
  expect([run.timesOf("step-down"), run.primaries]).toEqual([[], ["db1"]]);
});

it("does not advise ending faults that have ended", () => {
  const reasonAfter = (fault: Record<string, unknown>) => {
    const { cluster } = runManaged({ manager: REPMGR, faults: [[0, fault]], until: 30 });
    return describeSplitBrain(
      cluster.nodes.filter(({ spec }) => spec.group === "db"),
      cluster,
    );
  };
  expect(reasonAfter({ partition: [HOST1, HOST2] })).toContain("End the faults");
  expect(reasonAfter({ partition: [HOST1, HOST2], for: "20s" })).toMatch(/not reconciled their logs$/);
  const { cluster } = runManaged({ manager: FAST, faults: [[0, { crash: "ha1" }]], until: 30 });
  expect(
    describeSplitBrain(
      cluster.nodes.filter(({ spec }) => spec.group === "db"),
      cluster,
    ),
  ).toMatch(/Still down or paused: ha1$/);
});

describe("repmgr with three nodes", () => {
  const HOST3 = ["db3", "ha3"];
  const primariesAfter = (...faults: NonNullable<Setup["faults"]>) =>
    runManaged({ manager: REPMGR, nodes: 3, faults, until: 60 }).primaries;

  it("does not promote a standby that reaches only half of the standbys", () => {
    expect(primariesAfter([0, { partition: [[...HOST1, ...HOST2], HOST3] }])).toEqual(["db1"]);
    expect(primariesAfter([0, { crash: [...HOST1, ...HOST2] }])).toEqual([]);
    expect(primariesAfter([0, { crash: HOST1 }], [0, { partition: [HOST2, HOST3] }])).toEqual([]);
  });

  it("counts a standby whose agent is down", () => {
    expect(primariesAfter([0, { crash: [...HOST1, "ha2"] }])).toEqual(["db3"]);
  });

  it("promotes one standby if only their agents are separated", () => {
    expect(primariesAfter([0, { crash: HOST1 }], [0, { partition: [["ha2"], ["ha3"]] }])).toEqual(["db2"]);
  });

  it.each([[["db3"]], [HOST3]])("does not recover if %j is paused during the checks", (pause) => {
    const faults = [
      [0, { crash: HOST1 }],
      [2.5, { pause }],
    ] as const;
    const run = createRun(
      open(scenarioOf({ manager: { ...REPMGR, attempts: 5 }, nodes: 3, faults, until: 40 })),
    );
    run.advance();
    expect(run.result().recovery?.kind).toBe("not-recovered");
  });

  it("counts a former primary only once it replicates again", () => {
    expect(primariesAfter([0, { crash: HOST1 }], [25, { crash: HOST2 }])).toEqual(["db3"]);
    expect(
      primariesAfter(
        [0, { admin: "ha1", command: "switchover", target: "db2" }],
        [25, { partition: [[...HOST1, ...HOST2], HOST3] }],
      ),
    ).toEqual(["db2"]);
  });
});

describe("reconfiguration", () => {
  const change = (to: object, restartNodes = false) => ({ reconfigure: "ha", to, restartNodes });

  it.each([false, true])("unblocks writes when strict mode is turned off (restart: %s)", (restarts) => {
    const { gap } = runManaged({
      manager: { ...FAST, synchronous: "strict", startupTime: "0s" },
      faults: [
        [0, { crash: HOST2 }],
        [10, change({ synchronous: false }, restarts)],
      ],
      until: 20,
    });
    expectBetween(gap.from, -0.25, 0.01);
    expectBetween(gap.to, 10, 11.3);
  });

  it("loses no write once synchronous mode is turned on", () => {
    const faults = [
      [8, { partition: [["db1"], ["db2"]] }],
      [10, { crash: HOST1 }],
    ] as const;
    expect(runManaged({ manager: FAST, faults, until: 20 }).lost()).not.toEqual([]);
    const run = runManaged({
      manager: FAST,
      faults: [[0, change({ synchronous: true })], ...faults],
      until: 20,
    });
    expect([run.primaries, run.lost()]).toEqual([["db2"], []]);
  });

  it.each([false, true])("rejects an unsupported synchronous mode (restart: %s)", (restarts) => {
    const setup = { faults: [[0, change({ synchronous: true }, restarts)]], until: 1 } as const;
    expect(() => open(scenarioOf({ ...setup, manager: REPMGR }))).toThrow("requires a `coordinator`");
    const services = { db: { program: "redis", options: {} } };
    expect(() => open(scenarioOf({ ...setup, manager: FAST, services }))).toThrow(
      "no synchronous replication",
    );
  });

  it("gives the same warning for a reconfigured option as for an initial one", () => {
    const warningsFor = (setup: Setup): string[] =>
      warningsOf(open(scenarioOf(setup))).filter((warning) => warning.includes("patroni changes it"));
    const initial = warningsFor({ manager: { ...PATRONI, ttl: "2s" }, until: 1 });
    const faults = [
      [0, change({ ttl: "2s" }, true)],
      [1, change({ priority: 2 }, true)],
    ] as const;
    expect(initial).toHaveLength(3);
    expect(warningsFor({ manager: PATRONI, faults, until: 2 })).toEqual(
      initial.map((warning) => warning.replace("services.ha.options", "faults[0].to")),
    );
  });
});

describe("`coordinatorHosts`", () => {
  const etcd = {
    program: "raft",
    nodes: 3,
    options: { initialLeader: "etcd3", preVote: true, forwarding: { timeout: "7s" } },
  };
  const setupWith = (coordinatorHosts: string[], fault: Record<string, unknown>, own = etcd): Setup => ({
    manager: FAST,
    services: { etcd: own, ha: { nodeOptions: { ha1: { coordinatorHosts } } } },
    faults: [[0, fault]],
    until: 15,
  });

  it.each([{ crash: "etcd1" }, { partition: [["etcd1"], ["etcd3"]] }])(
    "loses the lease if the only host fails by %j, but not if there is another",
    (fault) => {
      const { promotion, timesOf } = runManaged(setupWith(["etcd1"], fault));
      // The next loop starts within 1 s, and gives up in the last third of the 2 s of `retryTimeout`.
      expectBetween(timesOf("demoted")[0], 2 - 2 / 3, 1 + 2);
      // The last renewal was up to 1 s before the fault and lasts for 6 s. The standby's next loop is within 1 s.
      expectBetween(promotion, 5, 7.02);
      expect(runManaged(setupWith(["etcd2", "etcd1"], fault)).timesOf("demoted")).toEqual([]);
    },
  );

  it("follows a redirect to a node that is not listed", () => {
    const redirecting = { ...etcd, options: { initialLeader: "etcd3" } } as typeof etcd;
    const { timesOf, primaries } = runManaged(setupWith(["etcd1"], { crash: "etcd2" }, redirecting));
    expect([timesOf("demoted"), primaries]).toEqual([[], ["db1"]]);
  });
});

describe("`failureDetector`", () => {
  const runWith = (manager: Record<string, unknown>, seconds: number, more: Partial<Setup> = {}) =>
    runManaged({
      manager: { ...FAST, failureDetector: "heartbeat", ...manager },
      faults: [[0, { crash: "etcd1", for: `${seconds}s` }]],
      until: 20,
      ...more,
    });

  it.each([false, true].flatMap((a) => [false, true].map((b) => ({ synchronous: a, selfDemotion: b }))))(
    "fails over after a coordinator outage longer than `ttl` only with `heartbeat`: %j",
    (manager) => {
      for (const seed of [1, 2, 3]) {
        const { promotion, primaries } = runWith(manager, 10, { seed });
        // The primary's agent retries within 1 s, and the standby's next election is at most 1 s later.
        expectBetween(promotion, 10, 12.02);
        expect(primaries).toEqual(["db2"]);
        expect(runWith({ ...manager, failureDetector: "lease" }, 10, { seed }).primaries).toEqual(["db1"]);
      }
    },
  );

  it("keeps the primary if the outage is shorter than `ttl`", () => {
    expect(runWith({}, 3.5).primaries).toEqual(["db1"]);
  });

  it("keeps the primary if no standby is eligible", () => {
    const services = { ha: { nodeOptions: { ha2: { priority: 0 } } } };
    expect(runWith({}, 10, { services }).primaries).toEqual(["db1"]);
  });

  it("does not interrupt the primary in maintenance mode", () => {
    const { primaries, gap } = runWith({ maintenance: true }, 10);
    expect(primaries).toEqual(["db1"]);
    expect(gap.to - gap.from).toBeLessThan(0.3);
  });
});

describe("`syncPriority`", () => {
  const primariesWith = (second: number, third: number, faults: Setup["faults"] = []): string[] =>
    runManaged({
      manager: { ...FAST, synchronous: true },
      nodes: 3,
      services: { ha: { nodeOptions: { ha2: { syncPriority: second }, ha3: { syncPriority: third } } } },
      faults: [...faults, [15, { crash: HOST1 }]],
      until: 25,
    }).primaries;

  it.each([
    [2, 1, ["db2"]],
    [1, 2, ["db3"]],
    [0, 1, ["db3"]],
    [0, 0, []],
  ])("with %d for db2 and %d for db3, promotes %j", (second, third, primaries) => {
    expect(primariesWith(second, third)).toEqual(primaries);
  });

  it("uses a lower priority while the preferred standby is down, but never 0", () => {
    expect(primariesWith(2, 1, [[0, { crash: "db2" }]])).toEqual(["db3"]);
    expect(primariesWith(2, 1, [[0, { crash: "db2", for: "7s" }]])).toEqual(["db2"]);
    expect(primariesWith(2, 0, [[0, { crash: "db2" }]])).toEqual([]);
  });
});

describe.each(LOOPS)("`maxFailures` %s", (_, loop) => {
  // Each failure lasts for at least two loops.
  const failureAt = (at: number, kind = "crash") => [at, { [kind]: "db2", for: "5s" }] as const;
  const runWith = (faults: NonNullable<Setup["faults"]>) =>
    runManaged({
      manager: { ...loop, maxFailures: 2, watchdog: "500ms" },
      faults: [...faults, [20, { crash: HOST1 }]],
      until: 35,
    });

  it("counts a failure once", () => {
    expect(runWith([failureAt(0)]).primaries).toEqual(["db2"]);
  });

  it.each(["crash", "disk-stall"])("promotes only after `clear-failures`, if the second is a %s", (kind) => {
    const clear = [30, { admin: "ha2", command: "clear-failures" }] as const;
    const { promotion, skipped } = runWith([failureAt(0), failureAt(10, kind), clear]);
    // An election is repeated after 1 s.
    expectBetween(promotion, 30, 31.02);
    expect(skipped).toEqual([]);
  });

  it("does not count a failure in maintenance mode", () => {
    const mode = (maintenance: boolean) => ({ reconfigure: "ha", to: { maintenance } });
    const faults = [failureAt(0), [9, mode(true)], failureAt(10), [18, mode(false)]] as const;
    expect(runWith(faults).primaries).toEqual(["db2"]);
  });

  it("reports a `clear-failures` that has nothing to clear", () => {
    const clear = { admin: "ha2", command: "clear-failures" };
    const { skipped } = runWith([
      [1, clear],
      [2, { ...clear, target: "db1" }],
    ]);
    expect(skipped).toEqual(["db2 has no failures", "ha2 does not manage db1"]);
  });
});

describe("validation", () => {
  it.each<[Partial<Setup>, string]>([
    [{ manager: { preset: "patrony" } }, 'did you mean "patroni"?'],
    [{ manager: { preset: "patroni" } }, "requires `coordinator`"],
    [{ manager: { preset: "repmgr", coordinator: "etcd" } }, "repmgr has no coordinator"],
    [{ manager: { synchronous: true } }, "`synchronous` requires a `coordinator`"],
    [{ manager: { ...FAST, coordinatorHosts: ["etcd2"] } }, '"etcd" has no node "etcd2"'],
    [{ services: { ha: { nodeOptions: { ha1: { coordinatorHosts: ["etcd"] } } } } }, 'did you mean "etcd1"?'],
    [
      { manager: { ...FAST, failureDetector: "heartbeat", failsafe: true } },
      "requires `failureDetector: lease`",
    ],
    [{ store: { failover: "automatic" } }, "failover: managed"],
    [{ services: { ha: { nodes: 3 } } }, "there are 2 nodes and 3 agents"],
    [{ services: { etcd: { program: "quorum", nodes: 3 } } }, 'cannot call "etcd"'],
    [{ services: { etcd: { program: "quorum", nodes: 3 } } }, "a system with program: raft"],
    [
      { manager: { ...FAST, synchronous: true }, services: { db: { program: "redis", options: {} } } },
      "has no synchronous replication",
    ],
  ])("rejects %j", (setup, message) => {
    expect(() => createRun(open(scenarioOf({ manager: FAST, until: 1, ...setup })))).toThrow(message);
  });
});

it.each<[Readonly<Record<string, unknown>>, Readonly<Record<string, unknown>>, string]>([
  [{ restart: true }, { crash: "db2", for: "1ms" }, "no agent's loop found its database down"],
  [
    { startupTime: "2s" },
    { crash: "db2", for: "1ms" },
    "no agent was restarted, and none restarted a database",
  ],
  [
    { failsafe: true },
    { isolate: "etcd1", for: "1s" },
    "no agent of a running primary gave up on the coordinator",
  ],
  [{ ttl: "31s" }, { crash: "ha" }, "no agent held an election"],
])(
  "does not deny a fault that the agents missed when it reports %o as untriggered",
  (option, fault, evidence) => {
    const setup: Setup = { manager: { ...PATRONI, ...option }, faults: [[1, fault]], until: 60 };
    expect(untriggeredSettings(open(scenarioOf(setup)), runManaged(setup).cluster, [])).toContainEqual({
      setting: `services.ha.options.${Object.keys(option)[0]!}`,
      evidence,
    });
  },
);

describe("maintenance mode", () => {
  const setMaintenance = (maintenance: boolean) => ({ reconfigure: "ha", to: { maintenance } });
  const PAUSE = [0, setMaintenance(true)] as const;

  it.each(LOOPS)("postpones a failover until it ends, %s", (_, manager) => {
    const faults = [PAUSE, [1, { crash: HOST1 }], [30, setMaintenance(false)]] as const;
    const { promotion, primaries, timesOf } = runManaged({ manager, faults, until: 40 });
    expectBetween(promotion, 30, 35);
    expect([primaries, timesOf("declined").length]).toEqual([["db2"], 1]);
  });

  it.each(LOOPS)("executes an operator's failover and switchover, %s", (_, manager) => {
    const forced = [PAUSE, [1, { crash: HOST1 }], [20, { admin: "ha2", command: "failover" }]] as const;
    expectBetween(runManaged({ manager, faults: forced, until: 30 }).promotion, 20, 22);
    const planned = [PAUSE, [5, { admin: "ha1", command: "switchover", target: "db2" }]] as const;
    expect(runManaged({ manager, faults: planned, until: 30 }).primaries).toEqual(["db2"]);
  });

  it.each(LOOPS)("returns a restarted host to its role, %s", (_, manager) => {
    const { primaries } = runManaged({
      manager,
      faults: [PAUSE, [1, { crash: HOST1, for: "15s" }]],
      until: 40,
    });
    expect(primaries).toEqual(["db1"]);
  });

  it.each([
    ["the coordinator", { crash: "etcd1", for: "20s" }],
    ["the primary's agent", { crash: "ha1", for: "20s" }],
  ])("keeps the primary and its synchronous standby while %s is down", (_, fault) => {
    const manager = { ...FAST, synchronous: true };
    const { gap, primaries } = runManaged({ manager, faults: [PAUSE, [1, fault]], until: 40 });
    expect(primaries).toEqual(["db1"]);
    expect(gap.to - gap.from).toBeLessThan(0.3);
  });

  it("restarts a database only after it ends", () => {
    const faults = [PAUSE, [1, { crash: "db1" }], [30, setMaintenance(false)]] as const;
    const { timesOf } = runManaged({ manager: { ...FAST, restart: true }, faults, until: 40 });
    // The next loop is within 1 s, and the restart then takes `startupTime`.
    expectBetween(timesOf("restarted")[0], 33, 34);
  });

  it("postpones the demotion of a primary whose disk stalls", () => {
    const faults = [PAUSE, [1, { "disk-stall": "db1", for: "60s" }], [30, setMaintenance(false)]] as const;
    expectBetween(
      runManaged({ manager: { ...FAST, watchdog: "2s" }, faults, until: 45 }).timesOf("demoted")[0],
      30,
      32,
    );
  });
});

it("counts a priority as triggered if it ruled out a switchover", () => {
  const setup: Setup = {
    manager: FAST,
    services: { ha: { nodeOptions: { ha2: { priority: 0 } } } },
    faults: [[1, { admin: "ha1", command: "switchover" }]],
    until: 10,
  };
  const { cluster, promotion } = runManaged(setup);
  const settings = untriggeredSettings(open(scenarioOf(setup)), cluster, []).map(({ setting }) => setting);
  expect(promotion).toBeUndefined();
  expect(settings.filter((setting) => setting.endsWith("priority"))).toEqual([]);
});

it.each([[["db2"]], [HOST2]])("elects another primary if %j fails during a switchover to db2", (nodes) => {
  const { primaries, gap } = runManaged({
    manager: { ...PATRONI, restart: false },
    nodes: 3,
    faults: [
      [5, { admin: "ha1", command: "switchover", target: "db2" }],
      [5.3, { crash: nodes }],
    ],
    until: 25,
  });
  expect(primaries).toHaveLength(1);
  // The hand-over takes 1 s and the successor has 5 s. The election follows, long before the `ttl` of 30 s.
  expectBetween(gap.to - gap.from, 6, 15);
});

it("aborts a switchover from a crashed primary without a quorum of positions", () => {
  const run = runManaged({
    manager: { ...REPMGR, quorum: 2 },
    nodes: 3,
    faults: [
      [4.9, { crash: ["db1", "db3"] }],
      [5, { admin: "ha1", command: "switchover" }],
    ],
    until: 10,
  });
  expect([run.timesOf("aborted").length, run.promotion]).toEqual([1, undefined]);
});

it("warns about a start timeout of 0 without a coordinator", () => {
  const scenario = open(scenarioOf({ manager: { ...REPMGR, startTimeout: "0s" }, until: 1 }));
  expect(warningsOf(scenario).join()).toContain("startTimeout` has no effect");
});

describe("a primary without its strictly synchronous standby", () => {
  const manager = { ...PATRONI, synchronous: "strict" };
  const failover: Setup["faults"] = [[0, { crash: HOST1 }]];
  const restart: Setup["faults"] = [
    [0, { crash: HOST2 }],
    [10, { crash: "db1", for: "1s" }],
  ];

  // PostgreSQL 15 behaves the same way after a restart with `synchronous_standby_names = '*'` and no standby.
  it.each([[failover], [restart]])("serves reads, but no writes, after %j", (faults) => {
    const lastSuccess = (mix: object): number => {
      const { gap } = runManaged({ manager, faults, clients: { mix }, until: 60 });
      return gap.to < 60 ? 60 : gap.from;
    };
    expect(lastSuccess({ read: 1 })).toBe(60);
    expect(lastSuccess({ write: 1 })).toBeLessThanOrEqual(0.01);
  });

  it("does not acknowledge the retry of a write that only its own log has", () => {
    const policy = { preset: "failover", timeout: "1s", deadline: "50s" };
    const { gap } = runManaged({ manager, faults: restart, clients: { policy }, until: 60 });
    expect([gap.from <= 0.01, gap.to]).toEqual([true, 60]);
  });
});

describe("the summary", () => {
  const findingsOf = (setup: Setup): string[] => {
    const run = createRun(open(scenarioOf(setup)));
    run.advance();
    const { summary } = run.result({ countsDiscarded: true });
    return [summary, ...summary.others].map(({ title, detail }) => `${title}: ${detail}`);
  };

  it("reports a split brain that has ended", () => {
    const faults: Setup["faults"] = [[0, { pause: "ha1", for: "50s" }]];
    expect(findingsOf({ manager: PATRONI, faults, until: 90 })).toContainEqual(
      expect.stringMatching(/^Split brain: "db" had several primaries for 2\d/),
    );
  });

  it("says why no standby is promoted", () => {
    const faults: Setup["faults"] = [
      [0, { partition: [["db1"], ["db2"]] }],
      [80, { crash: HOST1 }],
    ];
    expect(findingsOf({ manager: { ...PATRONI, synchronous: true }, faults, until: 160 })).toContain(
      "Promotion refused: ha2 does not promote db2: it is not the synchronous standby",
    );
  });
});

it("frees a pooler's connections when a primary with waiting writes is demoted", () => {
  const { gap } = runManaged({
    manager: PATRONI,
    services: { pool: { program: "pooler", calls: "db", poolSize: 2 } },
    clients: { calls: "pool" },
    faults: [
      [0, { "disk-stall": "db1", for: "40s" }],
      [2, { admin: "ha1", command: "switchover", target: "db2" }],
    ],
    until: 30,
  });
  expect(gap.to).toBeLessThan(5);
});

it("dates the recovery from a lasting partition whose failures begin only at the primary's demotion", () => {
  const faults = [[0, { partition: [HOST1, [...HOST2, "etcd1"]] }]] as const;
  const setup = { manager: PATRONI, faults, until: 100 };
  const run = createRun(open(scenarioOf(setup)), { seed: "1" });
  run.advance();
  const { recovery } = run.result();
  const { promotion } = runManaged(setup);
  expectBetween(
    recovery?.kind === "recovered" ? recovery.recoveryTimeUs / 1e6 : NaN,
    promotion! - 0.5,
    promotion! + 1,
  );
});
