import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { formatInputError, valuesOf } from "../../../src/base/index.ts";
import { checkDeterminism, createRun, parseScenario, type Run } from "../../../src/scenario/index.ts";
import { becomeLeader, onFetch } from "../../../src/services/stream/replication/leader.ts";
import { chooseLeader } from "../../../src/services/stream/replication/election.ts";
import { initialMetadata, type PartitionState } from "../../../src/services/stream/replication/metadata.ts";
import type { BrokerState } from "../../../src/services/stream/replication/replica.ts";
import { evaluate, open } from "../../scenario/open.ts";
import { scaledRuns } from "../../thorough.ts";

const [B1, B2, B3, CONTROLLER] = ["s-broker1", "s-broker2", "s-broker3", "s-controller1"];

interface Setup {
  readonly replication?: object;
  readonly stream?: object;
  readonly group?: object;
  readonly producer?: object;
  readonly faults?: readonly object[];
  readonly network?: object;
  readonly metrics?: readonly string[];
  readonly until?: string;
  readonly seed?: number;
}

/** One message every 100 ms until 8 s. Every link takes 1 ms, and sessions expire after 1 s. */
function textOf({
  replication,
  stream,
  group,
  producer,
  faults = [],
  network,
  metrics = ["messages-truncated", "messages-lost", "updates-undelivered"],
  until = "20s",
  seed = 1,
}: Setup): string {
  return JSON.stringify({
    lightcone: 2,
    title: "Replication",
    seed,
    services: {
      s: {
        program: "stream",
        replication: { brokerSessionTimeout: "1s", replicaLagTime: "2s", ...replication },
        consumerGroups: { g: { consumer: "w", rebalanceDuration: "10ms", ...group } },
        ...stream,
      },
      w: { serviceTime: "1ms", calls: "db" },
      db: { program: "single-node", nodes: 1 },
    },
    clients: {
      p: {
        calls: "s",
        count: 1,
        rate: "10/s",
        arrivals: "constant",
        until: "8s",
        keys: 20,
        mix: { write: 1 },
        policy: { timeout: "500ms" },
        ...producer,
      },
    },
    network: { latency: "1ms", ...network },
    faults,
    checks: ["at-least-once", "at-most-once", "stream-broker/*"],
    metrics,
    run: { until },
  });
}

function runOf(setup: Setup): Run {
  const run = createRun(open(textOf(setup)));
  run.advance();
  return run;
}

const verdictOf = (run: Run, check: string): string =>
  evaluate(run).checks.find(({ name }) => name === check)!.verdict;
const notesOf = ({ cluster }: Run, kind: string): string[] =>
  valuesOf(cluster.notes).flatMap((note) => (note.kind === kind ? note.text : []));

/** Returns the values of the writes that ended with an outcome or error in a span of milliseconds. */
function writesOf({ cluster }: Run, outcome: string, fromMs = 0, toMs = Infinity): unknown[] {
  return valuesOf(cluster.history)
    .filter(
      ({ type, error, timeUs }) =>
        [type, error].includes(outcome as never) && timeUs > fromMs * 1e3 && timeUs <= toMs * 1e3,
    )
    .map(({ value }) => value);
}

/** Returns the values in a broker's log of each partition. */
function logsOf({ cluster }: Run, broker: string): unknown[][] {
  const { replicas } = cluster.nodeNamed(broker)!.state as BrokerState;
  return replicas.map(({ records }) => valuesOf(records).map(({ value }) => value));
}

const cutOff = (broker: string, at: string, duration: string): object => ({
  at,
  partition: [[broker], [B1, B2, B3, CONTROLLER].filter((node) => node !== broker)],
  for: duration,
});

const change = (at: string, replication: object): object => ({ at, reconfigure: "s", to: { replication } });

it.each([
  [{ uncleanLeaderElection: true }, []],
  [{ minInSyncReplicas: 3 }, ["reconfigure s: minInSyncReplicas 1"]],
])("applies a change that is made while the stream is down, unless %j replaces it", (later, unused) => {
  const faults = [
    { at: "1s", crash: "s1", for: "3s" },
    change("2s", { minInSyncReplicas: 1 }),
    change("3s", later),
  ];
  const { skippedFaults } = evaluate(runOf({ replication: { minInSyncReplicas: 2 }, faults }));
  expect(skippedFaults.map(({ text }) => text)).toEqual(unused);
});

it.each([
  [{ at: "1s", crash: CONTROLLER }, [2, 4, 6]],
  [{ at: "5s", crash: CONTROLLER }, [6]],
  [{ at: "1s", cut: [CONTROLLER, "s1"] }, []],
  [{ at: "1s", crash: CONTROLLER, for: "6s" }, [2, 4]],
  [{ at: "5s", crash: CONTROLLER, for: "3s" }, []],
  [{ at: "3s", crash: CONTROLLER, for: "5s" }, [4]],
])("reports the changes of a topic that never reach the controller, with %j", (crash, seconds) => {
  const changes = [1, 2, 1].map((minInSyncReplicas, at) => change(`${2 + 2 * at}s`, { minInSyncReplicas }));
  const { skippedFaults } = evaluate(
    runOf({
      replication: { minInSyncReplicas: 2 },
      faults: [crash, ...changes],
    }),
  );
  expect(skippedFaults.map(({ timeUs }) => timeUs / 1e6)).toEqual(seconds);
});

it("does not count a restart of the stream as a change reaching the controller", () => {
  const faults = [
    { at: "1s", crash: CONTROLLER },
    change("2s", { minInSyncReplicas: 1 }),
    { at: "3s", crash: "s1", for: "1s" },
  ];
  const { skippedFaults } = evaluate(runOf({ replication: { minInSyncReplicas: 2 }, faults }));
  expect(skippedFaults.map(({ why }) => why)).toEqual([
    expect.stringContaining("has not reached the controller"),
  ]);
});

it("waits for a fenced eligible replica instead of electing the last leader (KIP-966)", () => {
  const brokers = [false, true, true].map((isFenced) => ({ incarnation: 1, isFenced }));
  const leaderWith = (elr: number[]) =>
    chooseLeader({ isr: [], elr, lastLeader: 0 } as unknown as PartitionState, 0, brokers, false);
  expect([leaderWith([1]), leaderWith([])]).toEqual([undefined, 0]);
});

describe("a write", () => {
  it.each([
    [{ acks: 1 }, false, 4],
    [{ acks: "all" }, false, 6],
    [{ acks: 1 }, true, 4 + 10],
    [{ acks: "all" }, true, 6 + 10],
  ])(
    "with %j and durable: %s takes %i ms: 1 ms per hop, and the replicas sync in parallel",
    (replication, durable, ms) => {
      const producer = {
        rate: "0/s",
        until: undefined,
        script: [{ at: "1100ms", client: "p1", write: ["x", 1] }],
      };
      const run = runOf({
        replication,
        producer,
        stream: { durable, disk: { fsyncLatency: "10ms" } },
        until: "2s",
      });
      expect(valuesOf(run.cluster.history).map(({ timeUs }) => timeUs / 1e3)).toEqual([1_100, 1_100 + ms]);
    },
  );

  it("is appended once however often it is retried", () => {
    const run = runOf({
      producer: { policy: { timeout: "200ms", retry: { maxAttempts: 20 } } },
      faults: [{ at: "2s", crash: B2, for: "3s" }],
    });
    expect(writesOf(run, "ok")).toHaveLength(writesOf(run, "invoke").length);
    for (const broker of [B1, B2, B3]) expect(logsOf(run, broker)).toEqual([writesOf(run, "invoke")]);
  });

  it("is rejected while the ISR is below the minimum", () => {
    const run = runOf({
      replication: { minInSyncReplicas: 3 },
      faults: [{ at: "2s", crash: B3, for: "3s" }],
    });
    expect(writesOf(run, "ok", 2_010, 5_000)).toEqual([]);
    expect(writesOf(run, "too-few-replicas", 3_500, 4_500)).toHaveLength(10);
    expect(writesOf(run, "ok", 6_000, 7_000)).toHaveLength(10);
  });
});

describe("the in-sync replica set", () => {
  it("loses a follower that the leader cannot reach, although its heartbeats continue, and regains it", () => {
    const run = runOf({ faults: [{ at: "1s", cut: [B3, B1], for: "5s" }] });
    expect(notesOf(run, "fence")).toEqual([]);
    expect(notesOf(run, "isr").map((text) => text.includes(B3))).toEqual([false, true]);
    expect(writesOf(run, "ok", 1_010, 3_000)).toEqual([]);
    expect(writesOf(run, "ok", 4_500, 5_500)).toHaveLength(10);
  });

  it("does not shrink without the controller", () => {
    const run = runOf({ faults: [{ at: "1s", crash: [CONTROLLER, B3] }] });
    expect(writesOf(run, "ok", 1_010)).toEqual([]);
  });

  it("does not regain a follower that has only reached a new leader's outdated high watermark", () => {
    const run = runOf({ faults: [{ at: "1s", crash: B3 }], until: "4s" });
    const { cluster } = run;
    const broker = cluster.nodeNamed(B1)!;
    const [state, ctx] = [broker.state as BrokerState, cluster.contexts[broker.id]!];
    const replica = state.replicas[0]!;
    const end = replica.records.length;
    // B3 is back, and B1 has just been elected. Its predecessor may have committed all of B1's log.
    state.metadata = { ...state.metadata!, brokers: initialMetadata(state.options, 1).brokers };
    replica.highWatermark = end - 5;
    becomeLeader(state, replica, ctx);
    const proposalAt = (offset: number) => {
      const follower = { broker: 2, incarnation: 0 };
      const fetch = { kind: "Fetch", partition: 0, leaderEpoch: 0, offset, lastEpoch: 0, follower } as const;
      onFetch(state, replica, cluster.nodeNamed(B3)!.id, fetch, ctx);
      return replica.leadership!.proposal?.isr;
    };
    expect([end - 5, end - 1, end].map(proposalAt)).toEqual([undefined, undefined, [0, 1, 2]]);
  });

  it("regains a distant follower of a busy partition", () => {
    const run = runOf({
      replication: { factor: 2 },
      producer: { rate: "200/s", until: "4s" },
      network: { links: [{ between: [B1, B2], latency: "30ms" }] },
      faults: [{ at: "500ms", crash: B2, for: "1500ms" }],
      until: "3500ms",
    });
    expect(notesOf(run, "isr").map((text) => text.includes(B2))).toEqual([false, true]);
  });
});

describe("a leader that is cut off from the cluster", () => {
  const faults = [cutOff(B1, "2s", "3s")];

  it("acknowledges nothing with `acks: all`, and later deletes its uncommitted messages", () => {
    const run = runOf({ faults });
    expect(verdictOf(run, "at-least-once")).toBe("valid");
    expect(notesOf(run, "truncation")).toHaveLength(1);
    for (const broker of [B1, B2, B3]) expect(logsOf(run, broker)).toEqual([writesOf(run, "ok")]);
  });

  it("loses the messages that it acknowledges with `acks: 1`", () => {
    const run = runOf({ replication: { acks: 1 }, faults });
    const lost = writesOf(run, "ok").filter((value) => !logsOf(run, B2)[0]!.includes(value)).length;
    expect(lost).toBeGreaterThan(0);
    expect(Object.values(evaluate(run).metrics)).toEqual([lost, lost, lost]);
    expect(verdictOf(run, "at-least-once")).toBe("invalid");
    expect(verdictOf(run, "stream-broker/leader-completeness")).toBe("valid");
  });
});

describe("a partition whose last in-sync replica is down", () => {
  const faults = [
    { at: "1s", crash: [B2, B3], for: "4s" },
    { at: "4s", crash: B1 },
  ];

  it("stays offline", () => {
    const run = runOf({ faults });
    expect(writesOf(run, "unavailable", 6_000, 7_000)).toHaveLength(10);
    expect(evaluate(run).metrics["messages-truncated"]).toBe(0);
  });

  it.each([
    ["`uncleanLeaderElection`", { replication: { uncleanLeaderElection: true }, faults }],
    [
      "`elect-unclean`",
      { faults: [...faults, { at: "5500ms", admin: CONTROLLER, command: "elect-unclean" }] },
    ],
    ["a `reconfigure`", { faults: [...faults, change("5500ms", { uncleanLeaderElection: true })] }],
  ])("loses the 30 messages of 3 s with %s, and a consumer that had read them continues", (_, setup) => {
    const run = runOf(setup);
    expect(writesOf(run, "ok", 6_000, 7_000)).toHaveLength(10);
    expect(Object.values(evaluate(run).metrics)).toEqual([30, 0, 0]);
  });
});

it.each(["crash", "pause"])(
  "has no false 0 in the partition metrics after a %s of the controller",
  (kind) => {
    const spans = ["to 2s", "from 3s to 5s", "from 1s to 15s", "from 12s"];
    const run = runOf({
      faults: [
        { at: "2s", [kind]: CONTROLLER, for: "4s" },
        { at: "3s", crash: B3, for: "6s" },
      ],
      metrics: spans.map((span) => `under-replicated-partitions max ${span}`),
    });
    expect(Object.values(evaluate(run).metrics)).toEqual([0, null, 1, 0]);
  },
);

describe("a reconfiguration", () => {
  const replication = { minInSyncReplicas: 3 };
  const crash = { at: "1s", crash: B3 };

  it.each([
    [{ minInSyncReplicas: 2 }, false],
    [{ minInSyncReplicas: 2 }, true],
    [{ acks: 1 }, false],
  ])(
    "to %j ends the rejection of writes, with eligible leader replicas: %s",
    (to, eligibleLeaderReplicas) => {
      const run = runOf({
        replication: { ...replication, eligibleLeaderReplicas },
        faults: [crash, change("5050ms", to)],
      });
      expect(writesOf(run, "too-few-replicas", 4_000, 5_000)).toHaveLength(10);
      expect(writesOf(run, "ok", 5_100, 6_100)).toHaveLength(10);
      expect(verdictOf(run, "at-least-once")).toBe("valid");
    },
  );

  it("of the topic waits for the controller", () => {
    const outage = { at: "3s", crash: CONTROLLER, for: "3s" };
    const run = runOf({ replication, faults: [crash, outage, change("4s", { minInSyncReplicas: 2 })] });
    expect(writesOf(run, "ok", 3_000, 6_000)).toEqual([]);
    expect(writesOf(run, "ok", 6_500, 7_500)).toHaveLength(10);
  });

  it("keeps earlier changes of other keys, even after restarts", () => {
    const changes = [change("500ms", replication), change("600ms", { uncleanLeaderElection: true })];
    const restarts = { at: "3s", crash: ["s1", B2, CONTROLLER], for: "100ms" };
    const run = runOf({ faults: [...changes, crash, restarts] });
    expect(writesOf(run, "too-few-replicas", 6_000, 7_000)).toHaveLength(10);
  });
});

it("returns leadership to the preferred replica on `elect-preferred`", () => {
  const faults = [
    { at: "1s", crash: B1, for: "2s" },
    { at: "5s", admin: CONTROLLER, command: "elect-preferred" },
  ];
  expect(notesOf(runOf({ stream: { partitions: 2 }, faults }), "election")).toEqual([
    `partition 0: ${B2} leads`,
    `partition 0: ${B1} leads`,
  ]);
});

describe("under random faults", () => {
  const timing = {
    at: fc.integer({ min: 200, max: 6_000 }).map((ms) => `${ms}ms`),
    for: fc.integer({ min: 5, max: 3_000 }).map((ms) => `${ms}ms`),
  };
  const faultsOf = (kinds: readonly string[], nodes: readonly string[], maxLength: number) =>
    fc.array(
      fc
        .record({ ...timing, kind: fc.constantFrom(...kinds), node: fc.constantFrom(...nodes) })
        .map(({ kind, node, ...rest }): object =>
          kind === "partition" && node !== "s1"
            ? cutOff(node, rest.at, rest.for)
            : { ...rest, [kind === "partition" ? "isolate" : kind]: node },
        ),
      { maxLength, size: "max" },
    );
  const NODES = [B1, B1, B2, B2, B3, B3, CONTROLLER, "s1"];
  const network = fc.record({
    latency: fc.constantFrom("1ms", "lognormal(5ms, 1)"),
    duplicate: fc.constantFrom(0, 0.1),
    links: fc
      .constantFrom(0, 0.1)
      .map((loss) => [{ between: ["s-broker", ["s-broker", "s-controller"]], loss }]),
  });
  const common = { network, seed: fc.nat(1_000) };
  const producer = { policy: { timeout: "300ms", retry: { maxAttempts: 3 } } };
  const runs = { numRuns: scaledRuns(200) };

  function expectConverged(run: Run): void {
    expect(logsOf(run, B2)).toEqual(logsOf(run, B1));
    expect(logsOf(run, B3)).toEqual(logsOf(run, B1));
  }

  function expectNoLoss(run: Run): void {
    expect(run.cluster.violations).toEqual([]);
    expectConverged(run);
    const stored = logsOf(run, B1).flat();
    expect(new Set(stored).size).toBe(stored.length);
    expect(stored).toEqual(expect.arrayContaining(writesOf(run, "ok")));
    expect(Object.values(evaluate(run).metrics)).toEqual([0, 0, 0]);
  }

  it("a durable stream loses nothing", async () => {
    const replication = fc.record({
      minInSyncReplicas: fc.constantFrom(1, 2),
      eligibleLeaderReplicas: fc.boolean(),
    });
    const changes = fc.array(
      fc
        .tuple(timing.at, fc.constantFrom(1, 2, 3))
        .map(([at, min]) => change(at, { minInSyncReplicas: min })),
      { maxLength: 3 },
    );
    const faults = fc
      .tuple(faultsOf(["crash", "pause", "isolate", "partition", "disk-stall"], NODES, 10), changes)
      .map((lists) => lists.flat());
    await fc.assert(
      fc.property(fc.record({ ...common, replication, faults }), (setup) =>
        expectNoLoss(runOf({ ...setup, producer, stream: { partitions: 2, durable: true } })),
      ),
      runs,
    );
  });

  it("eligible leader replicas tolerate one crash that loses data (KIP-966)", async () => {
    const faults = fc
      .tuple(faultsOf(["pause", "isolate", "partition"], NODES, 10), faultsOf(["crash"], [B1, B2, B3], 1))
      .map((lists) => lists.flat());
    const replication = { minInSyncReplicas: 2, eligibleLeaderReplicas: true };
    const stream = { partitions: 3, disk: { flushInterval: "30s" } };
    await fc.assert(
      fc.property(fc.record({ ...common, faults }), (setup) =>
        expectNoLoss(runOf({ ...setup, producer, replication, stream })),
      ),
      runs,
    );
  });

  it("replicas converge whatever they lose, and every undelivered message is counted", async () => {
    const replication = fc.record({
      acks: fc.constantFrom(1, "all"),
      minInSyncReplicas: fc.constantFrom(1, 2),
      uncleanLeaderElection: fc.boolean(),
      eligibleLeaderReplicas: fc.boolean(),
    });
    const faults = faultsOf(["crash", "crash", "pause", "isolate", "partition"], NODES, 10);
    const slowConsumer = { at: "0s", "slow-node": "w", factor: 250, for: "7s" };
    const stream = { partitions: 2, disk: { flushInterval: "3s" } };
    const group = fc.record({
      maxPollRecords: fc.constantFrom(1, 4),
      commitInterval: fc.constantFrom("0s", "1s"),
    });
    await fc.assert(
      fc.property(fc.record({ ...common, replication, faults, group }), (setup) => {
        const run = runOf({ ...setup, faults: [...setup.faults, slowConsumer], producer, stream });
        expect(verdictOf(run, "stream-broker/log-matching")).toBe("valid");
        expectConverged(run);
        const kept = new Set(logsOf(run, B1).flat());
        const { metrics } = evaluate(run);
        const removed = writesOf(run, "ok").filter((value) => !kept.has(value)).length;
        expect(metrics["messages-truncated"]).toBeGreaterThanOrEqual(removed);
        expect(metrics["updates-undelivered"]).toBeLessThanOrEqual(removed);
        expect(metrics["messages-lost"]).toBeGreaterThanOrEqual(metrics["updates-undelivered"]!);
      }),
      runs,
    );
  });
});

it("is deterministic", () => {
  const faults = [cutOff(B1, "1s", "2s"), { at: "2500ms", crash: "s1", for: "100ms" }];
  expect(checkDeterminism(open(textOf({ replication: { acks: 1 }, faults, until: "5s" })))).toMatchObject({
    same: true,
  });
});

it("gives each shard its own brokers", () => {
  const run = runOf({ stream: { shards: { count: 2 } }, until: "9s" });
  const brokers = run.cluster.nodes.filter(({ name }) => name.endsWith("-broker3"));
  expect(brokers).toHaveLength(2);
  expect(new Set(brokers.flatMap(({ name }) => logsOf(run, name).flat()))).toEqual(
    new Set(writesOf(run, "invoke")),
  );
});

it.each([
  [{ replication: { minInSyncReplicas: 4 } }, "cannot have 4 of 3 replicas in sync"],
  [{ replication: { acks: 0 } }, "`all` or 1 is expected"],
  [{ faults: [change("1s", { minInSyncReplicas: 4 })] }, "cannot have 4 of 3 replicas in sync"],
  [{ faults: [change("1s", { factor: 5 })] }, "no partition reassignment"],
  [{ faults: [change("1s", { minInsyncReplicas: 2 })] }, 'did you mean "minInSyncReplicas"'],
  [{ stream: { replication: undefined }, faults: [change("1s", { acks: 1 })] }, "the stream has no brokers"],
  [{ stream: { partitions: 1_001 } }, "at most 1,000 partitions"],
  [
    { stream: { nodeOptions: { s1: { partitions: 2 } } } },
    "`nodeOptions` cannot be combined with `replication`",
  ],
])("rejects %j", (setup, message) => {
  const parsed = parseScenario(textOf(setup), "stream.yaml");
  expect(parsed.ok ? "" : parsed.error.map(formatInputError).join()).toContain(message);
});

it("counts acknowledged messages above a stalled high watermark as lag", () => {
  // The crashed follower stays in the in-sync set for the whole run, so consumers see none of the last 29 messages.
  const { metrics } = evaluate(
    runOf({
      replication: { acks: 1, brokerSessionTimeout: "1min", replicaLagTime: "1min" },
      faults: [{ at: "5.05s", crash: B3 }],
      metrics: ["consumer-lag max", "queue-age max"],
      until: "10s",
    }),
  );
  expect(metrics["consumer-lag max"]).toBe(29);
  expect(metrics["queue-age max"]).toBeCloseTo(4_900, -2);
});
