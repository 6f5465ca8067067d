import { describe, expect, it } from "vitest";
import { protocols } from "../../../src/protocols/index.ts";
import { createRun, parseScenario, programs } from "../../../src/scenario/index.ts";
import { queue } from "../../../src/services/queue/queue.ts";
import type { QueueState } from "../../../src/services/queue/state.ts";
import { open, resultOf } from "../../scenario/open.ts";
import { services } from "../../../src/services/index.ts";
import { PROGRAM_NAMES } from "../../scenario/program-names.ts";

const BACKEND = "b: { program: single-node, nodes: 1 }";
const QUEUE = "{ program: queue, consumer: w }";

/** Returns the system `w` and the backend that it needs. */
function systemOf(program: string): string {
  if (program === "stream" || program === "push-server") return `w: { program: ${program} }`;
  if (program === "queue") return `w: { program: queue, consumer: b }, ${BACKEND}`;
  if (program in services) return `w: { program: ${program}, calls: b }, ${BACKEND}`;
  return `w: { program: ${program}, nodes: ${program === "single-node" ? 1 : 4} }`;
}

/** Returns a scenario in which the producer sends one message every 100 ms. Callers put the first fault at 3.05 s. */
function scenarioOf(system: string, faults: string, broker = QUEUE): string {
  return `lightcone: 2
title: Consumer faults
services: { q: ${broker}, ${system} }
clients: { p: { calls: q, rate: 10/s, arrivals: constant, until: 9950ms, keys: 1000, mix: { write: 1 } } }
faults: [${faults}]
checks: []
metrics: [messages-processed of q to 3s, messages-processed of q from 3s to 7s, messages-processed of q to 20s, messages-processed of q]
run: { until: 40s }`;
}

/**
 * Asserts that the queue catches up by 7 s, except for the messages that were in flight, which follow after their
 * visibility timeout.
 */
function expectRecovery(system: string, faults: string, inFlight = 1): void {
  const [before, after, beforeLease, total] = Object.values(
    resultOf(open(scenarioOf(system, faults))).metrics,
  );
  expect(before! + after!).toBeGreaterThanOrEqual(69 - inFlight);
  expect(beforeLease).toBeGreaterThanOrEqual(99 - inFlight);
  expect(total).toBe(99);
}

/** Returns the numbers of dead letters and processed messages with `maxDeliveries: 1`. */
function outage(system: string, faults: string, network = ""): number[] {
  const source = scenarioOf(
    system,
    faults,
    "{ program: queue, consumer: w, maxDeliveries: 1, visibilityTimeout: 2s }",
  ).replace(/metrics: .*/, `metrics: [dead-letters of q, messages-processed of q]\n${network}`);
  return Object.values(resultOf(open(source)).metrics) as number[];
}

const consumersOf = (broker: string): string[] =>
  PROGRAM_NAMES.filter((program) => parseScenario(scenarioOf(systemOf(program), "", broker), "test.yaml").ok);
const consumers = consumersOf(QUEUE);

it("covers every program that can be a consumer", () => {
  expect(PROGRAM_NAMES.filter((program) => !consumers.includes(program))).toEqual([
    "backup",
    "clocks",
    "failover-manager",
    "ping",
    "sentinel",
    "two-phase-commit",
    "registry",
    "subscribers",
  ]);
  // Restarts of a stream's consumer are tested in outages.test.ts.
  expect(consumersOf("{ program: stream, consumerGroups: { g: { consumer: w } } }")).toEqual(["service"]);
});

describe.each(consumers)("a queue consumed by %s", (program) => {
  const system = systemOf(program);
  const isReplicated = system.includes("nodes: 4");
  // In a leaderless store, each node is a consumer.
  const inFlight = isReplicated && programs[program]!.program.replication?.roleOf === undefined ? 4 : 1;

  const targets = isReplicated ? ["w", "w1", "w2", "w3", "w4"] : ["w"];

  it.each(targets)("resumes after a restart of %s", (target) => {
    expectRecovery(system, `{ at: 3050ms, crash: ${target}, for: 1s }`, inFlight);
  });

  it.each(targets)("resumes after a brief restart of %s", (target) => {
    expectRecovery(system, `{ at: 3050ms, crash: ${target}, for: 60ms }`, inFlight);
  });

  it.each([
    ["crash", ""],
    ["pause", ""],
    ["isolate", ""],
    ["crash", "network: { connections: {} }"],
  ])("keeps its messages during a long %s %s", (fault, network) => {
    const [dead, processed] = outage(system, `{ at: 3050ms, ${fault}: w, for: 20s }`, network);
    expect(dead).toBeLessThanOrEqual(inFlight);
    expect(dead! + processed!).toBeGreaterThanOrEqual(99);
  });
});

describe.each(consumers.filter((program) => systemOf(program).includes("nodes: 4")))(
  "a queue consumed by replicated %s",
  (program) => {
    it.each(["w1", "w2", "w3", "w4"])("resumes when %s restarts before its peers", (first) => {
      const faults = ["w1", "w2", "w3", "w4"].map(
        (node) => `{ at: 3050ms, crash: ${node}, for: ${node === first ? "500ms" : "2s"} }`,
      );
      expectRecovery(
        systemOf(program),
        faults.join(", "),
        programs[program]!.program.replication?.roleOf === undefined ? 5 : 2,
      );
    });
  },
);

it.each(["redis", "single-node", "transactional"])(
  "keeps its messages while only the primary of %s is down",
  (program) => {
    expect(outage(`w: { program: ${program}, nodes: 3 }`, "{ at: 3050ms, crash: w1, for: 20s }")).toEqual([
      1, 98,
    ]);
  },
);

describe("a queue resumes after a store has replayed its log", () => {
  const system = "w: { program: single-node, nodes: 1, options: { replayTime: 40ms } }";

  it.each(["10ms", "500ms", "1s"])("with a crash of %s", (duration) => {
    expectRecovery(system, `{ at: 3050ms, crash: w, for: ${duration} }`);
  });
});

it("does not wait for a Paxos proposer as if it were the leader", () => {
  const paxos = "w: { program: multi-paxos, nodes: 3, options: { proposers: any, electionTimeout: 2s..3s } }";
  // On this network, the heartbeat for a slow delivery arrives during phase 2.
  const source = scenarioOf(
    paxos,
    "{ at: 10s, crash: w, for: 10s }",
    "{ program: queue, consumer: w, visibilityTimeout: 3s }",
  ).replace(/metrics: .*/, "metrics: [messages-processed of q from 25s]\nnetwork: { latency: 300ms }");
  // A message takes three round trips, or 1.8 s.
  expect(Object.values(resultOf(open(source)).metrics)[0]).toBeGreaterThanOrEqual(8);
});

it("sends to the head of a chain", () => {
  const source = scenarioOf(systemOf("chain"), "{ at: 3050ms, cut: [q1, w.leader], for: 5s }");
  expect(Object.values(resultOf(open(source)).metrics).slice(0, 2)).toEqual([29, 1]);
});

describe("a queue fails over to a live node", () => {
  const FAULTS = ["crash", "isolate", "pause"];
  // These programs have no replicas or no built-in failover.
  const NO_FAILOVER = ["redis", "single-node", "spanner", "transactional"];
  const stores = consumers.filter((program) => program in protocols && !NO_FAILOVER.includes(program));

  describe.each(stores)("of %s", (program) => {
    const target = programs[program]!.program.replication?.roleOf === undefined ? "w1" : "leader";
    it.each(FAULTS)(`after a permanent %s of ${target}`, (fault) => {
      expectRecovery(systemOf(program), `{ at: 3050ms, ${fault}: ${target} }`);
    });
  });

  it.each(["raft", "multi-paxos", "primary-backup"])(
    "of %s when it still reaches a deposed leader",
    (program) => {
      expectRecovery(systemOf(program), "{ at: 3050ms, partition: [[w1], [w2, w3, w4]] }");
    },
  );

  it.each(FAULTS)("of Redis with Sentinel after a permanent %s", (fault) => {
    const sentinel = "s: { program: sentinel, nodes: 3, options: { monitor: w, downAfter: 1s } }";
    expectRecovery(`${systemOf("redis")}, ${sentinel}`, `{ at: 3050ms, ${fault}: w1 }`);
  });

  it.each(FAULTS)("of Paxos without a leader after a permanent %s", (fault) => {
    const paxos = "w: { program: multi-paxos, nodes: 3, options: { proposers: any } }";
    expectRecovery(paxos, `{ at: 3050ms, ${fault}: w1 }`);
  });

  it("of a chain whose tail crashes before it responds", () => {
    expectRecovery(systemOf("chain"), "{ at: 3050ms, crash: w4 }");
  });
});

it.each([
  ["redis", "crash: w1"],
  ["raft", "pause: w, for: 10s"],
  ["single-node", "pause: w, for: 10s"],
])("respects its prefetch limit while %s is unavailable after %s", (program, fault) => {
  const source = scenarioOf(
    systemOf(program),
    `{ at: 3050ms, ${fault} }`,
    "{ program: queue, consumer: w, visibilityTimeout: 15s }",
  );
  const { metrics } = resultOf(
    open(source.replace(/metrics: .*/, "metrics: [queue-length max of q to 12s]")),
  );
  // 69 messages arrive after the fault, and one of them is in flight.
  expect(Object.values(metrics)).toEqual([68]);
});

it.each(["crash", "isolate"])("dead-letters only one message after a %s of a chain's master", (fault) => {
  // The head still responds to heartbeats as the leader, but redirects writes until the master recovers.
  const source = scenarioOf(
    systemOf("chain"),
    `{ at: 3050ms, ${fault}: w1, for: 10s }`,
    "{ program: queue, consumer: w, maxDeliveries: 1, visibilityTimeout: 15s }",
  );
  const { metrics } = resultOf(
    open(source.replace(/metrics: .*/, "metrics: [dead-letters of q, messages-processed of q]")),
  );
  expect(Object.values(metrics)).toEqual([1, 98]);
});

it.each([2, 4])(
  "respects a prefetch limit of %i after a chain has forwarded writes to its head",
  (prefetch) => {
    // After a redirect, the queue delivers to another node, which forwards the writes. Their success does not indicate
    // a failover.
    const source = scenarioOf(
      systemOf("chain"),
      "{ at: 3350ms, crash: w1, for: 10s }",
      `{ program: queue, consumer: w, prefetch: ${prefetch}, maxDeliveries: 1, visibilityTimeout: 15s }`,
    ).replace(
      /metrics: .*/,
      "metrics: [dead-letters of q, messages-processed of q]\nnetwork: { latency: 100ms }",
    );
    // Each prefetch slot loses one message to the crashed master.
    expect(Object.values(resultOf(open(source)).metrics)).toEqual([prefetch, 99 - prefetch]);
  },
);

it("returns to a former Redis primary that restarts with its old term", () => {
  // Sentinel promotes w2 and demotes w1 by 16 s. The queue follows a redirect, so its last heartbeat still shows w1 in term 0.
  // Then everything crashes, and only w1 returns: as the primary in term 0, because Redis persists nothing.
  const source = `lightcone: 2
title: Failback
services:
  q: { program: queue, consumer: w, visibilityTimeout: 15s }
  w: { program: redis, nodes: 2 }
  s: { program: sentinel, nodes: 3, options: { monitor: w, downAfter: 1s } }
clients: { p: { calls: q, rate: 10/s, arrivals: constant, until: 24950ms, keys: 1000, mix: { write: 1 } } }
faults:
  - { at: 1s, partition: [[w1], [w2, s1, s2, s3]], for: 4s }
  - { at: 20050ms, crash: s }
  - { at: 20050ms, crash: w2 }
  - { at: 20050ms, crash: w1, for: 500ms }
checks: []
metrics: [messages-processed of q to 25s, messages-processed of q]
run: { until: 40s }`;
  // Of 249 messages, only the one that was sent to w2 waits for its visibility timeout.
  expect(Object.values(resultOf(open(source)).metrics)).toEqual([248, 249]);
});

it.each([
  // The first message arrives before the first election.
  ["next to try after a backoff", "raft", "", 110_000],
  ["suspected unavailable", "single-node", "{ at: 3050ms, crash: w }", 6_000_000],
])("describes a suspended consumer as %s", (text, program, fault, untilUs) => {
  const run = createRun(
    open(scenarioOf(systemOf(program), fault, "{ program: queue, consumer: w, visibilityTimeout: 2s }")),
  );
  run.advance({ untilUs });
  const { rows } = queue.display.describe(
    run.cluster.nodes[0]!.state as QueueState,
    () => "consumer",
    untilUs,
  );
  expect(rows.at(-1)).toEqual(["consumer", text]);
});
