import { describe, expect, it } from "vitest";
import { protocols } from "../../../src/protocols/index.ts";
import { parseScenario } from "../../../src/scenario/index.ts";
import { services } from "../../../src/services/index.ts";
import { open, resultOf } from "../../scenario/open.ts";

const programs = { ...protocols, ...services };
const BACKEND = "b: { program: single-node, nodes: 1 }";
const QUEUE = "{ program: queue, calls: w }";

/** Returns the system `w`, and the backend that it needs. */
function systemOf(program: string): string {
  if (program === "stream") return "w: { program: stream }";
  if (program in services) return `w: { program: ${program}, calls: b }, ${BACKEND}`;
  return `w: { program: ${program}, nodes: ${program === "single-node" ? 1 : 4} }`;
}

/** The producer sends one message every 100 ms. The first fault is at 3.05 s. */
function scenarioOf(system: string, faults: string, broker = QUEUE): string {
  return `lightcone: 1
title: Consumer faults
services: { q: ${broker}, ${system} }
clients: { p: { calls: q, rate: 10/s, arrivals: constant, until: 9950ms, keys: 1000, mix: { write: 1 } } }
faults: [${faults}]
checks: []
metrics: [messages processed of q to 3s, messages processed of q from 3s to 7s, messages processed of q to 20s, messages processed of q]
run: { until: 40s }`;
}

/** Expects the queue to catch up by 7 s, except for the messages that were in flight, which follow after their lease. */
function expectRecovery(system: string, faults: string, inFlight = 1): void {
  const [before, after, beforeLease, total] = Object.values(
    resultOf(open(scenarioOf(system, faults))).metrics,
  );
  expect(before! + after!).toBeGreaterThanOrEqual(69 - inFlight);
  expect(beforeLease).toBeGreaterThanOrEqual(99 - inFlight);
  expect(total).toBe(99);
}

const consumersOf = (broker: string): string[] =>
  Object.keys(programs).filter(
    (program) => parseScenario(scenarioOf(systemOf(program), "", broker), "test.yaml").ok,
  );
const consumers = consumersOf(QUEUE);

it("covers every program that can be a consumer", () => {
  expect(Object.keys(programs).filter((program) => !consumers.includes(program))).toEqual([
    "clocks",
    "ping",
    "sentinel",
    "two-phase",
  ]);
  // The restart of a stream's consumer is tested in outages.test.ts.
  expect(consumersOf("{ program: stream, groups: { g: { calls: w } } }")).toEqual(["service"]);
});

describe.each(consumers)("a queue that calls %s", (program) => {
  const system = systemOf(program);
  const isReplicated = system.includes("nodes: 4");
  // Each node of a store without roles is a consumer.
  const inFlight = isReplicated && programs[program]!.program.roleOf === undefined ? 4 : 1;

  it.each(isReplicated ? ["w", "w1", "w2", "w3", "w4"] : ["w"])("resumes after a restart of %s", (target) => {
    expectRecovery(system, `{ at: 3050ms, crash: ${target}, for: 1s }`, inFlight);
  });
});

describe("a queue moves on to a live node", () => {
  const FAULTS = ["crash", "isolate", "pause"];
  // These have no replicas, or no failover of their own.
  const NO_FAILOVER = ["redis", "single-node", "spanner", "transactional"];
  const stores = consumers.filter((program) => program in protocols && !NO_FAILOVER.includes(program));

  describe.each(stores)("of %s", (program) => {
    const target = programs[program]!.program.roleOf === undefined ? "w1" : "leader";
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
    const sentinel = "s: { program: sentinel, nodes: 3, options: { watches: w, downAfter: 1s } }";
    expectRecovery(`${systemOf("redis")}, ${sentinel}`, `{ at: 3050ms, ${fault}: w1 }`);
  });

  it.each(FAULTS)("of Paxos without a leader after a permanent %s", (fault) => {
    const paxos = "w: { program: multi-paxos, nodes: 3, options: { proposers: anyone } }";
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
])("keeps to its prefetch limit while %s is unavailable after %s", (program, fault) => {
  const source = scenarioOf(
    systemOf(program),
    `{ at: 3050ms, ${fault} }`,
    "{ program: queue, calls: w, lease: 15s }",
  );
  const { metrics } = resultOf(open(source.replace(/metrics: .*/, "metrics: [longest queue of q to 12s]")));
  // 69 messages arrive after the fault, and one of them is in flight.
  expect(Object.values(metrics)).toEqual([68]);
});
