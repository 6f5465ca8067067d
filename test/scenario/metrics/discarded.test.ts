import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { toOperations, toCanonicalJson, type Operation } from "../../../src/history/index.ts";
import { createRun, type Run, type RunResult } from "../../../src/scenario/index.ts";
import { isThorough } from "../../thorough.ts";
import { open } from "../open.ts";

function acknowledged(run: Run): Operation[] {
  return toOperations(valuesOf(run.cluster.history)).filter(({ f, type }) => f === "write" && type === "ok");
}

/** With these seeds no key is written twice, so any value missing from the latest primary's store was discarded. */
const FAILOVER = `lightcone: 2
title: T
cluster: { nodes: 3, program: primary-backup, options: { mode: async, fencing: false } }
network: { latency: 5ms }
workload: { clients: 2, rate: 100/s, mix: { write: 1 }, keys: 1000000 }
nemesis: { kinds: [crash-leader, partition, isolate-leader], every: 1s, for: 700ms, quietPeriod: 2s }
run: { until: 8s }
metrics: [discarded-writes, lost-updates]
`;

describe("updates that a later leader discards", () => {
  it.each(isThorough ? ["1", "2", "3"] : ["1"])(
    "are exactly those missing from its store, seed %s",
    (seed) => {
      const run = createRun(open(FAILOVER), { seed });
      run.advance();
      const leaders = run.cluster.nodes.filter(
        ({ program, state }) => program.replication?.roleOf?.(state).role === "primary",
      );
      const [latest] = leaders.sort(
        (a, b) => b.program.replication!.roleOf!(b.state).term - a.program.replication!.roleOf!(a.state).term,
      );
      const store = latest!.program.store!.contents!(latest!.state)!;
      const missing = acknowledged(run).filter(({ key, input }) => store.get(key!) !== input);
      expect(run.result().metrics["discarded-writes"]).toBe(missing.length);
    },
  );

  it("are counted even if they have since been overwritten", () => {
    const run = createRun(
      open(`lightcone: 2
title: T
cluster: { nodes: [a, b], program: primary-backup, options: { mode: async, failover: manual, fencing: false } }
workload: { clients: 1, rate: 20/s, mix: { write: 1 } }
faults: [{ at: 1s, cut: [b, a], for: 4s }, { at: 1s, admin: b, command: promote }]
run: { until: 7s }
metrics: [discarded-writes, discarded-writes to 1s, lost-updates]
`),
    );
    run.advance();
    const between = acknowledged(run).filter(({ completeUs }) => completeUs! > 1.01e6 && completeUs! < 5e6);
    const { metrics } = run.result();
    expect(between.length).toBeGreaterThan(50);
    expect(Math.abs(metrics["discarded-writes"]! - between.length)).toBeLessThan(3);
    expect(metrics).toMatchObject({ "discarded-writes to 1s": 0, "lost-updates": 0 });
  });

  it("are none with durable majority acknowledgment, and all with ack-before-sync", () => {
    const raft = (bug: string): string => `lightcone: 2
title: T
cluster: { nodes: 3, program: raft, disk: { fsyncLatency: 10s }, options: { initialLeader: n1, voteSync: 1ms, candidateSync: 1ms, bug: ${bug} } }
workload: { clients: 1, rate: 20/s, mix: { write: 1 }, until: 1s }
faults: [{ at: 2s, crash: all, for: 100ms }]
run: { until: 5s }
metrics: [discarded-writes, writes-ok]
`;
    for (const bug of ["none", "ack-before-sync"]) {
      const run = createRun(open(raft(bug)));
      run.advance();
      const { metrics } = run.result();
      expect(metrics["discarded-writes"]).toBe(metrics["writes-ok"]);
      expect(metrics["writes-ok"]! > 0).toBe(bug === "ack-before-sync");
    }
  });
});

/** Orders that pass through a volatile queue and a worker to a store. */
const QUEUE = `lightcone: 2
title: T
services:
  orders: { program: queue, consumer: worker, durable: false }
  worker: { serviceTime: 5ms, calls: store }
  store: { program: single-node, nodes: 1 }
clients: { people: { calls: orders, count: 1, rate: 20/s, until: 2s, keys: 10, mix: { write: 1 } } }
run: { until: 3s }
checks: [at-least-once]
`;

describe("updates that a queue has acknowledged", () => {
  it("are not discarded while they are still queued", () => {
    const lost = (faults: string): number | undefined => {
      const run = createRun(open(`${QUEUE}faults: [${faults}]\n`));
      run.advance();
      return run.result({ countsDiscarded: true }).discardedWrites;
    };
    const worker = "{ at: 1s, crash: worker1 }";
    expect(lost(worker)).toBeUndefined();
    expect(lost(`${worker}, { at: 2500ms, crash: orders1, for: 100ms }`)).toBeGreaterThan(0);
  });
});

describe("a run that counts discarded writes implicitly", () => {
  it("reports the count only if no metric already does", () => {
    const source = `lightcone: 2
title: T
cluster: { nodes: [a, b], program: primary-backup, options: { mode: async, failover: manual, fencing: false } }
workload: { clients: 1, rate: 20/s, mix: { write: 1 } }
faults: [{ at: 1s, cut: [b, a], for: 2s }, { at: 1s, admin: b, command: promote }]
run: { until: 4s }
`;
    const resultOf = (text: string): RunResult => {
      const run = createRun(open(text));
      run.advance();
      return run.result({ countsDiscarded: true });
    };
    const { metrics } = resultOf(`${source}metrics: [discarded-writes]\n`);
    expect(metrics["discarded-writes"]).toBeGreaterThan(20);
    expect(resultOf(source).discardedWrites).toBe(metrics["discarded-writes"]);
    expect(resultOf(`${source}metrics: [discarded-writes]\n`).discardedWrites).toBeUndefined();
  });
});

/** Sequential writes to random replicas with skewed clocks. */
const CLOCKS = `lightcone: 2
title: T
cluster: { nodes: 3, program: PROGRAM, clocks: { n2: { offset: 150ms }, n3: { offset: -200ms } } }
network: { NETWORK }
workload: { clients: 1, thinkTime: 30ms, mix: { write: 1 }, keys: 3, target: random }
run: { until: 5s }
metrics: [discarded-writes]
`;

/**
 * The timestamp of every version that any replica ever stored, by key and value. A write that is absent lost
 * immediately.
 */
type Stamps = Map<string, number>;

function isNewer(stamps: Stamps, one: Operation, other: Operation): boolean {
  const stampOf = ({ key, input }: Operation): number =>
    stamps.get(`${key} ${toCanonicalJson(input)}`) ?? -Infinity;
  return one.key === other.key && stampOf(one) > stampOf(other);
}

describe("writes that lose on timestamp", () => {
  it.each([
    ["quorum", "{ n: 3, r: 2, w: 2 }"],
    ["multi-leader", "{ clock: physical, replication: operation }"],
    ["multi-leader", "{ clock: physical, replication: state }"],
    ["causal", "{ conflicts: lww }", "latency: 2ms, links: [{ within: replicas, latency: 200ms }]"],
  ])(
    "are those with an earlier timestamp than a preceding write: %s %s",
    (program, options, network = "latency: 2ms") => {
      const source = CLOCKS.replace("PROGRAM", `${program}, options: ${options}`).replace("NETWORK", network);
      const run = createRun(open(source));
      const stamps: Stamps = new Map();
      while (run.cluster.step()) {
        for (const { state, isReplica } of run.cluster.nodes) {
          if (!isReplica || state === undefined) continue;
          const { copies, contents, store } = state as {
            store?: Map<string, { stamp: { counter: number; node: number }; value: number }>;
            copies?: Map<string, { versions: { time: number; value: number }[] }>;
            contents?: Map<string, { stamp: { l: number }; value: number }>;
          };
          for (const [key, { versions }] of copies ?? [])
            for (const { time, value } of versions) stamps.set(`${key} ${value}`, time);
          for (const [key, { stamp, value }] of store ?? [])
            stamps.set(`${key} ${value}`, stamp.counter * 10 + stamp.node);
          for (const [key, { stamp, value }] of contents ?? []) stamps.set(`${key} ${value}`, stamp.l);
        }
      }
      const writes = acknowledged(run);
      const losers = writes.filter((write) =>
        writes.some(
          (other) =>
            other.completeEntry < write.invokeEntry &&
            !isNewer(stamps, write, other) &&
            other.key === write.key,
        ),
      );
      expect(losers.length).toBeGreaterThan(5);
      const found = run.result().metrics["discarded-writes"]!;
      expect(found).toBeLessThanOrEqual(losers.length);
      // If replication takes longer than the next write, a few writes are superseded by an even newer one and are not
      // counted.
      expect(found).toBeGreaterThanOrEqual(program === "causal" ? losers.length * 0.9 : losers.length);
    },
  );
});

it("counts a deletion that lost to an earlier write as discarded, regardless of later deletions", () => {
  const run = createRun(
    open(`lightcone: 2
title: T
cluster: { nodes: 3, program: quorum }
workload:
  clients: 2
  overrides: { c1: { target: n1 }, c2: { target: n2 } }
  script:
    - { at: 1s, client: c1, write: [x, 1] }
    - { at: 2s, client: c2, delete: x }
    - { at: 3s, client: c1, delete: x }
faults: [{ at: 0, clock-step: n2, by: -1500ms }]
run: { until: 4s }
metrics: [discarded-writes, stale-reads]
`),
  );
  run.advance();
  expect(run.result().metrics).toEqual({ "discarded-writes": 1, "stale-reads": 0 });
});

it.each([
  ["probability: 50%", null],
  ["only: reads", null],
  ["only: writes", 0],
])("does not count the writes that a call with %s skips", (condition, expected) => {
  const run = createRun(
    open(`lightcone: 2
title: T
services: { s: { serviceTime: 1ms, calls: [{ to: db, ${condition} }] }, db: { program: single-node, nodes: 1 } }
clients:
  p: { calls: s, rate: 50/s, keys: 1000, mix: { write: 1 } }
  direct: { calls: db, rate: 10/s, mix: { write: 1 } }
run: { until: 1s }
checks: []
metrics: [discarded-writes, lost-updates, discarded-writes of direct]
`),
  );
  run.advance();
  expect(Object.values(run.result().metrics)).toEqual([expected, expected, 0]);
});
