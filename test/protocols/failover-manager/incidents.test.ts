/** Replays of public incident reports, with scaled-down times and rates. Each scripts only the trigger and the operators. */
import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { evaluate, open } from "../../scenario/open.ts";

/** Returns the agents' promotions, and the availability of the client group `app` in a time window. */
function replay(body: string, window: string) {
  const metric = `availability of app ${window}`;
  const header = `lightcone: 2\ntitle: Replay\nnetwork: { latency: 200us, connections: {} }\nchecks: []`;
  const run = createRun(open(`${header}\nmetrics: [${metric}]${body}`));
  run.advance();
  const promotions = valuesOf(run.cluster.notes).filter(({ kind }) => kind === "promoted");
  return {
    promoted: promotions.map(({ text }) => text.replace("promotes ", "")),
    seconds: promotions.map(({ timeUs }) => timeUs / 1e6),
    availability: evaluate(run).metrics[metric]!,
  };
}

const STORE = "mode: async, failover: managed, heartbeatInterval: 1s";
const TIMING = "loopInterval: 1s, retryTimeout: 2s";

// https://blog.cloudflare.com/a-byzantine-failure-in-the-real-world/
describe("Cloudflare, November 2020", () => {
  // A node handles 50 events per second, so 75 reads per second need more than one.
  const cloudflare = ({ ttl = "6s", trigger = "failover", host = "etcd1" }) =>
    replay(
      `
services:
  etcd:
    program: raft
    nodes: 3
    options: { heartbeatInterval: 100ms, electionTimeout: 1s..2s, checkQuorum: true, preVote: false, forwarding: { timeout: 7s }, initialLeader: etcd3 }
  db: { program: primary-backup, nodes: 3, cpuPerEvent: 20ms, options: { ${STORE}, reads: any, rebuild: { duration: 60s, trigger: ${trigger} } } }
  ha:
    program: failover-manager
    nodes: 3
    options: { manages: db, coordinator: etcd, failureDetector: heartbeat, synchronous: true, ttl: ${ttl}, ${TIMING} }
    nodeOptions: { ha1: { coordinatorHosts: [${host}] }, ha2: { syncPriority: 2 } }
clients:
  app: { calls: db, target: random, rate: 75/s, mix: { read: 1 }, policy: { timeout: 1s } }
faults: [{ at: 10s, partition: [[etcd1], [etcd3]], for: 15s }]
run: { until: 45s }`,
      "from 35s",
    );

  it("promotes the synchronous standby, which the reads overload while the replicas are rebuilt", () => {
    const { promoted, availability } = cloudflare({});
    expect(promoted[0]).toBe("db2");
    expect(availability).toBeLessThan(50 / 75);
  });

  it("stays available if a failover rebuilds only diverged replicas", () => {
    expect(cloudflare({ trigger: "divergence" })).toMatchObject({ promoted: ["db2"], availability: 1 });
  });

  it.each([{ ttl: "30s" }, { host: "etcd2" }])("keeps the primary with %j", (fix) => {
    const { promoted, availability } = cloudflare(fix);
    expect([promoted.filter((name) => name !== "db1"), availability]).toEqual([[], 1]);
  });
});

// https://gocardless.com/blog/incident-review-api-and-dashboard-outage-on-10th-october/
describe("GoCardless, October 2017", () => {
  const gocardless = (limit: string, window: string) =>
    replay(
      `
services:
  corosync: { program: raft, nodes: 3, options: { heartbeatInterval: 300ms, electionTimeout: 1s..2s, initialLeader: corosync1 } }
  db: { program: primary-backup, nodes: 3, options: { ${STORE} } }
  ha:
    program: failover-manager
    nodes: 3
    options: { manages: db, coordinator: corosync, synchronous: true, startTimeout: 0s, ttl: 6s, ${TIMING}${limit} }
    nodeOptions: { ha2: { syncPriority: 2 } }
clients:
  app: { calls: db, discovery: ha, rate: 10/s, mix: { write: 1 }, policy: { timeout: 1s } }
faults:
  - { at: 10s, crash: db1, label: The disk array fails }
  - { at: 10s, crash: db2, for: 3s }
  - { at: 38s, reconfigure: ha, to: { maintenance: true } }
  - { at: 40s, admin: ha2, command: failover }
run: { until: 50s }`,
      window,
    );

  it("promotes no standby until an operator does", () => {
    const { promoted, seconds, availability } = gocardless(", maxFailures: 1", "from 11s to 38s");
    expect([promoted, seconds.map(Math.floor), availability]).toEqual([["db2"], [40], 0]);
    expect(gocardless(", maxFailures: 1", "from 43s").availability).toBe(1);
  });

  it("promotes the synchronous standby after its restart if its crash does not exclude it", () => {
    expect(gocardless("", "from 20s")).toMatchObject({ promoted: ["db2"], availability: 1 });
  });
});

// https://github.blog/2012-09-14-github-availability-this-week/
describe("GitHub, September 2012", () => {
  // A warm node handles 50 events per second and a cold one 10. The application needs 20, and the migration 70 more.
  const github = (maintenanceAt: string, window: string, speed = "20%") =>
    replay(
      `
services:
  crm: { program: single-node, nodes: 1 }
  db: { program: primary-backup, nodes: 3, cpuPerEvent: 20ms, options: { ${STORE}, warmUp: { duration: 4min, initialSpeed: ${speed} } } }
  ha:
    program: failover-manager
    nodes: 3
    options: { manages: db, coordinator: crm, ttl: 4s, ${TIMING} }
    nodeOptions: { ha3: { priority: 0 } }
clients:
  app: { calls: db, discovery: ha, rate: 20/s, mix: { read: 1 }, policy: { timeout: 2s } }
  migration: { calls: db, discovery: ha, rate: 70/s, from: 10s, until: 20s, mix: { read: 1 }, policy: { timeout: 2s } }
faults: [{ at: ${maintenanceAt}, reconfigure: ha, to: { maintenance: true } }]
run: { until: 70s }`,
      window,
    );

  it("fails over under the migration's load, and back because the standby is cold", () => {
    const { promoted, availability } = github("50s", "from 60s");
    expect([promoted, availability]).toEqual([["db2", "db1"], 1]);
  });

  it("fails over only once if the standby is warm enough for the application", () => {
    expect(github("50s", "from 60s", "90%")).toMatchObject({ promoted: ["db2"], availability: 1 });
  });

  it("recovers without a failover in maintenance mode", () => {
    expect(github("5s", "from 35s")).toMatchObject({ promoted: [], availability: 1 });
  });
});
