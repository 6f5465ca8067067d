/** A verdict or diagnosis rests only on the clients, actions and resources that take part in the incident. */
import { describe, expect, it } from "vitest";
import { formatRecovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";

function resultOf(text: string, diagnoses = false) {
  const run = createRun(open(`lightcone: 2\ntitle: T\nchecks: []\n${text}`), { analyzesRecovery: true });
  run.advance();
  return run.result({ diagnoses });
}

describe("a client group with few or no requests left", () => {
  const SERVICE = "s: { serviceTime: 10ms, concurrency: 1 }";
  const USERS = "p: { calls: s, rate: 20/s, policy: { timeout: 1s } }";
  const CHANGE = "{ at: 10s, reconfigure: s, to: { serviceTime: 11ms } }";

  it("leaves the verdict to a group that shared its failures", () => {
    const surge = "b: { calls: s, rate: 150/s, from: 12s, until: 16s, policy: { timeout: 1s } }";
    expect(verdictOf(SERVICE, `${USERS}, ${surge}`, CHANGE, 40)).toMatch(
      /^Recovered after [3-5](\.\d)? s: counted from 16 s/,
    );
  });

  it.each([
    ["1/s", /^Recovered immediately/],
    ["20/s", /^Recovery inconclusive: the clients of "b" stopped at 16 s/],
  ])("stops right after the fault, at a rate of %s", (rate, verdict) => {
    const other = `b: { calls: s, rate: ${rate}, until: 16s, policy: { timeout: 2s } }`;
    expect(verdictOf(SERVICE, `${USERS}, ${other}`, "{ at: 10s, crash: s, for: 5s }", 30)).toMatch(verdict);
  });

  it.each([
    ["10ms", /^Keeping up/],
    ["200ms", /^Recovery inconclusive: .*"b" have no baseline/],
  ])("needs a baseline only if its requests are slower than the others, at %s", (time, verdict) => {
    const service = `s: { concurrency: 4, endpoints: { a: [{ serviceTime: 10ms }], b: [{ serviceTime: ${time} }] } }`;
    const clients = "p: { calls: s.a, rate: 20/s }, b: { calls: s.b, rate: 0.08/s, arrivals: constant }";
    expect(verdictOf(service, clients, "{ at: 10s, slow-node: s, factor: 1.05 }", 40)).toMatch(verdict);
  });
});

describe("the last action", () => {
  const reasonWith = (faults: string): string =>
    formatRecovery(
      resultOf(`services: { s: { serviceTime: 10ms, concurrency: 4 } }
clients: { p: { calls: s, rate: 20/s, policy: { timeout: 1s } } }
controllers: { fix: { at: 32s, do: { reconfigure: s, to: { errorRate: 0% } } } }
faults: [{ at: 30s, reconfigure: s, to: { errorRate: 100% } }, ${faults}]
run: { until: 80s }`).recovery!,
    ).reason;

  it("is named only for the incident in which it occurs", () => {
    expect(reasonWith("")).toContain("the last action of a rule");
    expect(reasonWith("{ at: 50s, load: p, to: 600/s, for: 6s }")).not.toContain("last action");
    expect(reasonWith("{ at: 5s, load: p, to: 600/s, for: 6s }")).not.toContain("last action");
  });
});

describe("a store with a failover manager", () => {
  const managed = (store: string, manager: string, faults: string, seconds: number): string => `services:
  db: { program: primary-backup, nodes: 3, options: { mode: async, failover: managed, heartbeatInterval: 1s, ${store} } }
  ha: { program: failover-manager, nodes: 3, options: { manages: db, coordinator: dcs, ttl: 6s, loopInterval: 1s, retryTimeout: 2s, restart: true }, ${manager} }
  dcs: { program: single-node, nodes: 1 }
clients: { p: { calls: db, discovery: ha, rate: 10/s, mix: { write: 1 }, policy: { timeout: 1s } } }
faults: [${faults}]
run: { until: ${seconds}s }`;

  it("does not report the steps of a warm-up as actions", () => {
    const text = managed(
      "warmUp: { duration: 4s, initialSpeed: 50% }",
      "",
      "{ at: 10s, crash: [db1, ha1] }",
      50,
    );
    const { title, reason } = formatRecovery(resultOf(text).recovery!);
    expect(title).toMatch(/^Recovered after/);
    expect(reason).not.toContain("last action");
  });

  it("does not name the disk of a former primary as the bottleneck", () => {
    const noCandidate = "nodeOptions: { ha2: { priority: 0 }, ha3: { priority: 0 } }";
    const faults = "{ at: 10s, disk-stall: db1, for: 1h }, { at: 12s, crash: [db1, ha1], for: 1s }";
    const { diagnosis } = resultOf(managed("", noCandidate, faults, 40), true);
    expect(diagnosis?.bottleneck?.kind).toBeUndefined();
  });
});

it.each([
  ["poolSize: 2, queueTimeout: 1s", 100, "pool, to: { poolSize: 20 }"],
  ["poolSize: 200", 2, "db, to: { concurrency: 20 }"],
])(
  "keeps a change that fixes the initial settings in the run without the fault (%#)",
  (pool, concurrency, change) => {
    const services = `pool: { program: pooler, calls: db, ${pool} }, db: { concurrency: ${concurrency}, serviceTime: 100ms }`;
    const faults = `{ at: 1s, reconfigure: ${change} }, { at: 30s, crash: db }`;
    const verdict = verdictOf(
      services,
      "app: { calls: pool, rate: 40/s, policy: { timeout: 3s } }",
      faults,
      60,
    );
    expect(verdict).toMatch(/^No recovery/);
    expect(verdict).not.toContain("without the fault");
  },
);

it("does not date a recovery before the change that causes it", () => {
  const stream = `s: { program: stream, partitions: 1, consumerGroups: { g: { consumer: w } },
    replication: { factor: 3, acks: all, minInSyncReplicas: 2, brokerSessionTimeout: 2s } }, w: { serviceTime: 5ms }`;
  const faults = `{ at: 5s, crash: [s-broker2, s-broker3] },
    { at: 20s, reconfigure: s, to: { replication: { minInSyncReplicas: 1 } } }`;
  const clients =
    "p: { calls: s, rate: 6.14/s, arrivals: constant, mix: { write: 1 }, policy: { timeout: 1s } }";
  expect(verdictOf(stream, clients, faults, 40)).toMatch(/^Caught up after 15 s: counted from 5 s/);
});

it("does not see progress in the backlog of a disk that stalls forever", () => {
  const { recovery } = resultOf(`services:
  n: { program: raft, nodes: 5, options: { initialLeader: n1, leaderSync: before-send, diskTimeout: 2s, forwarding: { timeout: 500ms } } }
clients: { c: { calls: n, rate: 10/s, keys: 10, policy: { timeout: 1s } } }
faults: [{ at: 3s, disk-stall: n1 }, { at: 10s, disk-stall: leader }]
run: { until: 30s }`);
  const { reason } = formatRecovery(recovery!);
  expect(reason).toMatch(/n1, n2 remain stuck on a stalled disk/);
  expect(reason).not.toContain("disk backlog");
});
