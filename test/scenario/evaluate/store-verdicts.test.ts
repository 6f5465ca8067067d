import { describe, expect, it } from "vitest";
import type { RunResult, Verdict } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../open.ts";

function expectVerdicts(text: string, expected: Record<string, Verdict>, seed?: string): RunResult {
  const claims = JSON.stringify(
    Object.keys(expected).map((claim) => ({ description: claim, expect: claim })),
  );
  const result = resultOf(open(`lightcone: 2\ntitle: Test\n${text}\nclaims: ${claims}`), seed);
  expect(Object.fromEntries(result.claims.map(({ description, verdict }) => [description, verdict]))).toEqual(
    expected,
  );
  return result;
}

describe("claim expressions", () => {
  const RAFT =
    "cluster: { program: raft, nodes: 3 }\nfaults: [{ at: 900ms, crash: n1, for: 100ms }, { at: 950ms, crash: n2 }]\nrun: { until: 1s }";

  it("ignores floating-point rounding, but not small differences", () => {
    expectVerdicts(RAFT, {
      "999 / 1000 >= 99.9%": "valid",
      "1 - 0.999 <= 0.1%": "valid",
      "1.001s == 1001ms": "valid",
      "0.1 + 0.2 > 0.3": "invalid",
      "0.99999999 < 1": "valid",
      "100d < 100d + 1us": "valid",
      "1 / 0 == 2 / 0": "unknown",
    });
  });

  it("divides a number by a function, and counts the last instant of the run", () => {
    expectVerdicts(RAFT, {
      "6 / count(fault) == 3": "valid",
      "count(status, from=990ms, to=1s) == 1": "valid",
      'role(n2) == "none"': "valid",
    });
  });

  it.each([
    ["metric(time-until queue-length >= 9 <= 5) > 0s", "no value is both >= 9 and <= 5"],
    ["leader(at=1ms, at=2ms) == n1", '"at" is given twice'],
  ])("rejects %s", (claim, problem) => {
    expect(() => expectVerdicts(RAFT, { [claim]: "valid" })).toThrow(problem);
  });

  it("does not round the reported value to the threshold", () => {
    const { claims } = expectVerdicts(
      `cluster: { program: single-node }
workload: { kind: key-value, clients: 1, thinkTime: 1ms, mix: { read: 1 }, maxOperations: 1 }
run: { until: 10000s }`,
      { "metric(goodput) == 0/s": "invalid" },
    );
    expect(claims[0]!.found).toContain("is 0.0001/s");
  });
});

describe("election metrics", () => {
  it("tracks terms and leaders separately for each system", () => {
    // The three nodes of "a" are down from 1 s on. Each system has one election, in term 1.
    expectVerdicts(
      `services:
  a: { program: raft, nodes: 3, options: { initialLeader: a1 } }
  b: { program: raft, nodes: 1 }
  c: { program: raft, nodes: 1 }
  d: { program: single-node }
clients: { ${["a", "b", "c", "d"].map((name) => `to-${name}: { calls: ${name}, rate: 1/s }`).join(", ")} }
faults: [{ at: 1s, crash: [a1, a2, a3] }]
run: { until: 3s }`,
      {
        "metric(elections of b c) == 2": "valid",
        "metric(terms) == 3": "valid",
        "metric(leaderless from 500ms) == 2s": "valid",
        "metric(time-to-leader) > 1.9s": "valid",
        "metric(time-to-leader of b d) <= 310ms": "valid",
        "leader() == b1": "unknown",
      },
    );
  });

  it.each([
    ["chain", "crash: leader", "time-to-leader"],
    ["primary-backup", "crash: leader", "time-to-leader-known"],
    ["multi-paxos", "crash: leader", "time-to-leader-known"],
    ["primary-backup", "isolate: n3", "time-to-leader"],
    ["quorum", "crash: n1", "leaderless"],
  ])("does not claim that %s waits for a leader after %s (%s)", (program, fault, metric) => {
    expectVerdicts(
      `cluster: { program: ${program}, nodes: 3 }\nfaults: [{ at: 1s, ${fault} }]\nrun: { until: 4s }`,
      {
        [`metric(${metric}) > 2s`]: "unknown",
      },
    );
  });

  it("does not count a pause that causes no election as a leader loss", () => {
    expectVerdicts(
      "cluster: { program: raft, nodes: 3 }\nfaults: [{ at: 1s, pause: leader, for: 10ms }]\nrun: { until: 4s }",
      { "metric(time-to-leader) < 350ms": "valid", "metric(time-to-leader from 500ms) > 2s": "unknown" },
    );
  });

  it("does not count the crash of a replaced leader as a leader loss", () => {
    expectVerdicts(
      `cluster: { program: raft, nodes: 3, options: { initialLeader: n1 } }
faults: [{ at: 1s, isolate: n1 }, { at: 2s, crash: n1 }]
run: { until: 4s }`,
      { "metric(time-to-leader) < 1s": "valid" },
    );
  });
});

describe("store metrics", () => {
  it.each(["raft", "multi-paxos", "primary-backup", "chain"])(
    "loses no update of %s if the run ends before the failover",
    (program) => {
      for (const seed of ["1", "2", "3", "4", "5", "6"])
        expectVerdicts(
          `cluster: { program: ${program}, nodes: 3 }
workload: { kind: key-value, clients: 1, keys: 1, thinkTime: 1ms, mix: { write: 1 } }
faults: [{ at: 600ms, crash: leader }]
checks: []
run: { until: 650ms }`,
          { "metric(lost-updates) == 0": "valid" },
          seed,
        );
    },
  );

  it.each([
    ["pn-counter", "counter"],
    ["text", "text"],
  ])("does not report the reads of an isolated %s as fresh", (data, kind) => {
    expectVerdicts(
      `cluster: { program: multi-leader, nodes: 3, options: { crdt: ${data} } }
workload: { kind: ${kind}, clients: 3, rate: 50/s }
faults: [{ at: 0s, isolate: n1 }]
run: { until: 1s }`,
      {
        "metric(fresh-reads) == none and metric(stale-reads) == none and metric(staleness max) == none":
          "valid",
      },
    );
  });

  it("excludes the reads of a stateless service from a store's staleness", () => {
    expectVerdicts(
      `services: { db: { program: single-node }, web: {} }
clients: { a: { calls: db, kind: key-value, rate: 50/s }, b: { calls: web, kind: key-value, rate: 50/s } }
run: { until: 1s }`,
      { "metric(stale-reads) == 0 and metric(staleness max) == 0s": "valid" },
    );
  });

  it("accepts writes with `maxLag: 0`, which disables the limit in Redis", () => {
    expectVerdicts(
      `cluster: { program: redis, nodes: 2, initiallyDown: [n2], options: { minReplicas: 1, maxLag: 0 } }
workload: { clients: 1, rate: 50/s, mix: { write: 1 } }
run: { until: 1s }`,
      { "metric(availability) == 1": "valid" },
    );
  });

  it("does not report divergence while a queue still delivers updates", () => {
    const behindQueue = (options: string, until: string): string => `
services: { q: { program: queue, consumer: db, prefetch: 1 }, db: { program: multi-leader, nodes: 3, options: { ${options} } } }
clients: { u: { calls: q, kind: key-value, rate: 1000/s, until: 500ms, mix: { write: 1 } } }
network: { latency: 10ms }
checks: [convergence]
run: { until: ${until} }`;
    for (const until of ["2s", "2005ms", "2010ms", "2015ms"])
      expectVerdicts(behindQueue("", until), { "check(convergence) != invalid": "valid" });
    expectVerdicts(behindQueue("replication: state, gossipInterval: 1h", "15s"), {
      "check(convergence) == invalid": "valid",
    });
  });
});
