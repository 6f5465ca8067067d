import { describe, expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";
import { isThorough } from "../../thorough.ts";

function resultOf(body: string) {
  const run = createRun(open(`lightcone: 2\ntitle: T\nchecks: []\n${body}`));
  run.advance();
  return run.result({ diagnoses: true });
}

const SERVICE = "s: { serviceTime: 20ms }";
const CLIENTS = "p: { calls: s, rate: 30/s, arrivals: constant, policy: { timeout: 10s } }";

describe("outages in the headline", () => {
  it("states an outage that a rollback ends, and keeps the recovery time", () => {
    const { summary, recovery, metrics } = resultOf(`
services: { api: { concurrency: 1, serviceTime: 4ms, maxInFlight: 200 } }
clients: { users: { calls: api, rate: 60/s, policy: { timeout: 1s, retry: { maxAttempts: 3 } } } }
faults:
  - { at: 15s, reconfigure: api, to: { serviceTime: 15ms } }
  - { at: 50s, pause: api, for: 3s }
  - { at: 100s, reconfigure: api, to: { serviceTime: 4ms } }
run: { until: 140s }
metrics: [recovery-time, goodput from 51s to 100.7s, goodput from 100.7s to 100.8s]`);
    expect(summary.title).toMatch(/^Recovered after 1\.2 s, ending an outage of 50(\.\d)? s$/);
    expect(metrics["recovery-time"]).toBe(1200);
    expect(metrics["goodput from 51s to 100.7s"]).toBe(0);
    expect(metrics["goodput from 100.7s to 100.8s"]).toBeGreaterThan(0);
    expect(recovery).toMatchObject({ outage: { fromUs: expect.closeTo(50e6, -6), toUs: 100_700_000 } });
  });

  it.each(["22s", "24s"])("does not join two outages across a pause of the load from %s", (at) => {
    const { recovery } = resultOf(`
services: { api: { serviceTime: 1ms } }
clients: { users: { calls: api, rate: 20/s, policy: { timeout: 1s } } }
faults:
  - { at: 20s, crash: api, for: 3s }
  - { at: ${at}, load: users, to: 0/s }
  - { at: 60s, crash: api, for: 3s }
  - { at: 60s, load: users, to: 20/s }
run: { until: 90s }`);
    const { fromUs, toUs } = (recovery as Extract<typeof recovery, { kind: "recovered" }>).outage!;
    expect(toUs - fromUs).toBeCloseTo(3e6, -6);
  });

  it("counts the time in which no request succeeds, although later ones survive by retrying", () => {
    const { recovery } = resultOf(`
services: { edge: { program: load-balancer, calls: app }, app: { concurrency: 1000, serviceTime: 20ms } }
clients:
  users: { calls: edge, rate: 20/s, policy: { timeout: 3s, retry: { maxAttempts: 20, initialBackoff: 500ms, maxBackoff: 2s } } }
faults:
  - { at: 10s, admin: edge, command: drain, target: app }
  - { at: 60s, admin: edge, command: ready, target: app }
run: { until: 90s }`);
    expect(recovery).toMatchObject({
      outage: { fromUs: expect.closeTo(10e6, -6), toUs: expect.closeTo(60e6, -6) },
    });
  });

  it.each([
    ["a long outage", [[10, 30]], "Recovered immediately after an outage of 20 s"],
    ["no short outage", [[10, 13]], "Recovered immediately"],
    [
      "only the longer of two outages",
      [
        [10, 20],
        [25, 40],
      ],
      "Recovered immediately after an outage of 15 s",
    ],
  ])("states %s", (_, spans, title) => {
    const faults = spans.map(
      ([from, to]) =>
        `{ at: ${from}s, reconfigure: s, to: { errorRate: 100% } }, { at: ${to}s, reconfigure: s, to: { errorRate: 0% } }`,
    );
    expect(verdictOf("s: { serviceTime: 1ms }", CLIENTS, faults.join(", "), 60).split(":")[0]).toBe(title);
  });

  it("leads with an outage, although an incident without failures has a longer recovery", () => {
    // The pause leaves a backlog of 90 requests, which drains at 20 per second.
    const faults =
      "{ at: 5s, pause: s, for: 3s }, { at: 30s, reconfigure: s, to: { errorRate: 100% } }, { at: 34s, reconfigure: s, to: { errorRate: 0% } }";
    expect(verdictOf(SERVICE, CLIENTS, faults, 50)).toMatch(
      /^Recovered from an outage of 4(\.1)? s: a separate incident had the slowest recovery, after 4\.[3-7] s, counted from 8 s /,
    );
  });
});

it.runIf(isThorough)(
  "does not end an incident at a random dip in a raised latency",
  () => {
    // The lock keeps the latency high from 15 s to 100 s. It dips below its limit at 46.2 s.
    const { summary, recovery } = resultOf(`
services:
  raft: { program: raft, nodes: 5, disk: { fsyncLatency: 2ms }, options: { electionTimeout: 1s..2s, heartbeatInterval: 100ms, leaderSync: before-send, initialLeader: raft1 } }
  consul:
    concurrency: 64
    maxInFlight: 200
    contention: { halfSpeedAt: 24 }
    flags: { streaming: 0% }
    locks: { channel: {} }
    endpoints:
      put: [{ serviceTime: 2ms }, { flag: streaming, lock: channel, serviceTime: 15ms }, { call: raft.write }]
      get: [{ serviceTime: 2ms }, { call: raft.read }]
  dns: { program: registry, records: { game: game }, ttl: 5s, lease: { call: consul.get, ttl: 5s } }
  game: { replicas: 3, concurrency: 8 }
clients:
  kv: { calls: consul.put, rate: [[0s, 30/s], [35s, 30/s], [40s, 60/s]], from: 3s, keys: 100, policy: { timeout: 1s, retry: { maxAttempts: 3 } } }
  players: { calls: game, discovery: dns, count: 10, from: 3s, rate: 30/s, policy: { timeout: 1s } }
faults:
  - { at: 15s, reconfigure: consul, to: { flags: { streaming: 100% } } }
  - { at: 50s, crash: consul, for: 3s }
  - { at: 100s, reconfigure: consul, to: { flags: { streaming: 0% } } }
run: { until: 140s }`);
    expect(recovery).toMatchObject({ faultEndUs: 100e6 });
    expect(summary.title).toMatch(/^Recovered after \d+ ms, ending an outage of 50(\.\d)? s$/);
  },
  60_000,
);

it.each([
  ["{ at: 5s, pause: s, for: 3s, label: GC pause }", 'the end of "GC pause"'],
  ["{ at: 5s, pause: s, label: GC pause }, { at: 8s, resume: s }", 'the end of "GC pause"'],
  ["{ at: 5s, pause: s, label: GC pause }, { at: 8s, resume: s, label: GC done }", '"GC done"'],
  ["{ at: 5s, pause: s, for: 3s }, { at: 8s, load: p, to: 30/s, label: Other }", 'the end of "pause s1"'],
])("names the origin by its label in %s", (faults, origin) => {
  expect(verdictOf(SERVICE, CLIENTS, faults, 30)).toContain(`counted from 8 s (${origin})`);
});

it.runIf(isThorough)(
  "diagnoses a restart loop during the outage, not the congestion of a caller after it",
  () => {
    const { recovery, diagnosis } = resultOf(`
services:
  frontend: { replicas: 10, maxReplicas: 14, concurrency: 4, serviceTime: 20ms, startupTime: 15s, memory: { limit: 1250B, base: 100B, perPeer: 100B } }
  cognito: { concurrency: 20, endpoints: { login: [{ serviceTime: 5ms }, { call: frontend, optional: true }] }, policy: { timeout: 2s, retry: { maxAttempts: 3, initialBackoff: 1s } } }
clients:
  producers: { calls: frontend, rate: 50/s, policy: { timeout: 1s } }
  logins: { calls: cognito.login, rate: 20/s, policy: { timeout: 2s } }
faults:
  - { at: 20s, scale: frontend, to: 14, label: Capacity added }
  - { at: 90s, scale: frontend, to: 10, label: Capacity removed }
run: { until: 240s }`);
    expect(recovery).toMatchObject({ origin: '"Capacity removed"' });
    expect(diagnosis).toMatchObject({
      headline: "A restart loop kept replicas of frontend unavailable",
      path: ["frontend"],
      fromUs: 55e6,
      toUs: 89.9e6,
    });
    expect(diagnosis!.detail).toContain("Meanwhile, cognito, which depends on frontend, was congested.");
  },
  60_000,
);

it("says that the work of a bottleneck grows with the queue in front of it", () => {
  const { diagnosis } = resultOf(`
services:
  jobs: { program: queue, consumer: sched, visibilityTimeout: 1h, prefetch: 2 }
  sched: { concurrency: 2, policy: { timeout: 60s }, endpoints: { run: [db.scan] } }
  db: { concurrency: 2, endpoints: { scan: { serviceTime: 50ms, serviceTimePerItem: 1ms, itemsOf: jobs } } }
clients: { hooks: { calls: jobs, rate: 20/s, mix: { write: 1 } } }
faults: [{ at: 20s, load: hooks, to: 80/s, for: 4s }]
run: { until: 120s }`);
  expect(diagnosis!.detail).toContain("Its work per request grows with the length of the queue at jobs");
  expect(diagnosis!.detail).not.toContain("do not show");
});
