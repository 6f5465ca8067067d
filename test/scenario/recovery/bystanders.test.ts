import { describe, expect, it } from "vitest";
import { createRun, type Run } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import { isThorough } from "../../thorough.ts";

function finish(text: string): Run {
  const run = createRun(open(text));
  run.advance();
  return run;
}

describe("a restart loop behind a load balancer with a rate limit", () => {
  const HERD = `lightcone: 2
title: A herd exhausts the memory of a gateway
services:
  browser:
    concurrency: 100000
    endpoints:
      open:
        - { call: cdn.read, key: panel, policy: { timeout: 5min } }
        - { call: lb.api, policy: { timeout: 3s, retry: { maxAttempts: 8, initialBackoff: 1s, multiplier: 1, jitter: 50%..100% } } }
  cdn: { program: cache, calls: s3, singleFlight: true, policy: { timeout: 5min } }
  s3: { concurrency: 100, serviceTime: 20ms }
  lb: { program: load-balancer, calls: gateway, policy: { timeout: 3s } }
  gateway:
    replicas: 4
    maxReplicas: 8
    concurrency: 1000
    cores: 2
    startupTime: 5s..15s
    autoscale: { target: 60%, minReplicas: 4 }
    memory: { limit: 500Mi, base: 200Mi, perRequest: 2Mi }
    restartBackoff: { initialBackoff: 1s, maxBackoff: 1s }
    locks: { telemetry: {} }
    endpoints:
      api: [{ lock: telemetry, serviceTime: 30ms }, { serviceTime: 10ms }]
clients:
  users: { calls: browser.open, rate: 60/s, policy: { timeout: 5min } }
network: { latency: 1ms, connections: {} }
faults:
  - { at: 10s, slow-link: [s3, cdn], add: 30s, for: 30s }
  - { at: 10s, admin: cdn, command: purge }
  - { at: 100s, reconfigure: lb, to: { rateLimit: 1/min } }
  - { at: 125s, reconfigure: lb, to: { rateLimit: 60/s } }
  - { at: 140s, reconfigure: lb, to: { rateLimit: 1000/s } }
run: { until: 170s }
`;

  it.runIf(isThorough)(
    "is the diagnosis, although the limit rejects bursts of retries",
    () => {
      expect(finish(HERD).result({ diagnoses: true }).diagnosis!.headline).toBe(
        "A restart loop keeps replicas of gateway unavailable",
      );
    },
    120_000,
  );

  it("is not called normal if the control run is interrupted", () => {
    expect(finish(HERD).result({ shouldStop: () => true }).recovery).toMatchObject({
      kind: "inconclusive",
      reason: expect.stringMatching(/failed or are overdue.*the control run was interrupted/) as string,
    });
  }, 120_000);
});

it("gives no earlier miss ratio for a cache that was unused", () => {
  const { diagnosis } = finish(`lightcone: 2
title: A failover to a cold standby
services:
  vip: { program: load-balancer, routes: [{ to: { a: 100%, b: 0% } }], policy: { timeout: 1s } }
  a: { concurrency: 4, serviceTime: 10ms, queueTimeout: 1s, calls: poola, policy: { timeout: 1s } }
  b: { concurrency: 4, serviceTime: 10ms, queueTimeout: 1s, calls: poolb, policy: { timeout: 1s } }
  poola: { program: cache, calls: diska, warm: true }
  poolb: { program: cache, calls: diskb }
  diska: { serviceTime: 100ms }
  diskb: { serviceTime: 100ms }
clients:
  app: { calls: vip, rate: 40/s, keys: 1000, mix: { read: 1 }, policy: { timeout: 2s } }
controllers:
  to-b: { when: metric(server-error-rate of a) > 20%, interval: 5s, do: { reconfigure: vip, to: { routes: [{ to: b }] } } }
  to-a: { when: metric(server-error-rate of b) > 20%, interval: 5s, do: { reconfigure: vip, to: { routes: [{ to: a }] } } }
faults:
  - { at: 10s, slow-node: a, factor: 20, for: 10s, label: Migration }
run: { until: 45s }
`).result({ diagnoses: true });
  expect(diagnosis!.headline).toBe("The load exceeded the capacity of diskb");
  expect(diagnosis!.detail).not.toContain("miss ratio");
});

it("states the backlog that remains at a replica that gets no more requests", () => {
  const { recovery } = finish(`lightcone: 2
title: A flag is turned off again
services:
  web:
    concurrency: 1000
    flags: { report: 0% }
    endpoints: { page: [{ serviceTime: 1ms }, { flag: report, call: db, policy: { timeout: 100ms } }] }
  db: { concurrency: 1, serviceTime: 1s }
clients:
  users: { calls: web.page, rate: 20/s, arrivals: constant, policy: { timeout: 1s } }
faults:
  - { at: 10s, reconfigure: web, to: { flags: { report: 100% } } }
  - { at: 20s, reconfigure: web, to: { flags: { report: 0% } } }
run: { until: 40s }`).result();
  // Of the 200 calls, db has finished 29 and is working on one.
  expect(recovery).toMatchObject({
    kind: "recovered",
    bypassedBacklogs: ["this ignores a backlog of 170 at db1, where no new requests arrive"],
  });
});
