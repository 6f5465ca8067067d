import { expect, it } from "vitest";
import { formatRecovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";

function verdictOfText(body: string): string {
  const run = createRun(open(`lightcone: 2\ntitle: T\nchecks: []\n${body}`), { untilUs: 30e6 });
  run.advance();
  const { title, reason } = formatRecovery(run.result().recovery!);
  return `${title}: ${reason}`;
}

/**
 * Returns the verdict after a leader crash. The first leader, db1, is 1 ms from the client, and the other replicas are
 * `ms` away.
 */
function afterElection(ms: number, laterFaults = ""): string {
  return verdictOfText(`services: { db: { program: raft, nodes: 3 } }
network: { latency: 1ms, links: [{ between: [u1, [db2, db3]], latency: ${ms}ms }] }
clients: { u: { calls: db, rate: 20/s, mix: { read: 100 } } }
faults: [{ at: 10s, crash: leader, for: 2s }, ${laterFaults}]
run: { until: 60s }`);
}

// A read takes one round trip to the leader and a 2 ms round trip to a follower.
it.each([7, 15, 30])("finds no recovery if the new leader is %i ms from the client", (ms) => {
  expect(afterElection(ms)).toMatch(new RegExp(`^No recovery.* is ${2 * ms + 2} ms, up from 4`));
});

it("tolerates a new leader that less than triples the latency", () => {
  expect(afterElection(4)).toMatch(/^Recovered/);
});

it("is inconclusive if the leader moves back after the end of the run", () => {
  const back = "{ at: 50s, admin: leader, command: transfer-leadership, target: db1 }";
  expect(afterElection(15, back)).toMatch(/^Recovery inconclusive/);
});

it("does not mistake in-flight replication for a busy queue", () => {
  const verdict = verdictOfText(`services:
  app: { concurrency: 20, serviceTime: 5ms, calls: db }
  db: { program: primary-backup, nodes: 3, options: { mode: async, failover: automatic } }
network: { latency: 1ms, links: [{ between: [app1, [db2, db3]], latency: 35ms }] }
clients: { u: { calls: app, rate: 30/s, keys: 50, mix: { read: 50, write: 50 } } }
faults: [{ at: 10s, isolate: db1, for: 5s }]
run: { until: 60s }`);
  // 5 ms of service time, plus round trips of 2 ms and 70 ms.
  expect(verdict).toMatch(/^No recovery.* is 77 ms, up from 9 ms/);
});

it("is inconclusive while a cache refills slowly", () => {
  // A hit takes 2 ms and a miss 14 ms. After the purge, the miss ratio decays with a time constant of 100 s.
  const verdict = verdictOf(
    "s: { program: cache, calls: d }, d: { concurrency: 100, serviceTime: 10ms }",
    "c: { calls: s, rate: 10/s, keys: 1000, mix: { read: 1 } }",
    "{ at: 500s, admin: s, command: purge }",
    510,
  );
  expect(verdict).toMatch(/^Recovery inconclusive/);
});

it("does not report that a lasting slowdown of rare requests ends if the lookahead samples fewer of them", () => {
  const verdict = verdictOf(
    "s: { concurrency: 8, serviceTime: 10ms, calls: [{ to: t, probability: 3% }] }, t: { serviceTime: 10ms, concurrency: 8 }",
    "c: { calls: s, rate: 20/s, policy: { timeout: 1h } }",
    "{ at: 10s, slow-node: t1, factor: 40 }",
    30,
  );
  expect(verdict).toMatch(/continues to 60s, the evidence of a degradation is no longer significant/);
});
