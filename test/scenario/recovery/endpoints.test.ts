import { describe, expect, it } from "vitest";
import { generateGraph, RUN_SECONDS } from "./graphs.ts";
import { runOf } from "./oracle.ts";
import { verdictOf } from "./verdict.ts";

const CLIENTS = "c: { calls: s, rate: 50/s, policy: { timeout: 1s } }";
const PAUSE = "{ at: 10s, pause: s, for: 2s }";

/** Opens after 5 timeouts, about 200 ms into an outage at 10 s, and lets calls through again at about 15.2 s. */
const BREAKER = "policy: { timeout: 100ms, circuitBreaker: { consecutiveFailures: 5, openDuration: 5s } }";
const PAUSE_DEPENDENCY = "{ at: 10s, pause: t, for: 2s }";

describe("a backlog that a timeout limits", () => {
  it("does not count as recovered if it stops growing only because propagated deadlines expire", () => {
    // After a surge, retries keep the service behind the cache overloaded. Its backlog varies between 190 and 420, and
    // no request succeeds in a run ten times as long.
    const run = runOf(generateGraph("graph-5"), RUN_SECONDS);
    run.advance();
    expect(run.result().recovery).toMatchObject({ kind: "not-recovered" });
  });

  it("does not recover from a pool deadlock that forms again after each acquireTimeout", () => {
    const service =
      "s: { concurrency: 10000, pools: { p: { size: 10, acquireTimeout: 30s } }, endpoints: { a: { pool: p, steps: [{ serviceTime: 10ms }, { pool: p, serviceTime: 10ms }] } } }";
    expect(verdictOf(service, CLIENTS, PAUSE, 30)).toMatch(/^No recovery.*100% of the requests/);
  });
});

describe("errorRate", () => {
  const flaky = (rate: string, more = ""): string =>
    `s: { concurrency: 100, serviceTime: 10ms, errorRate: ${rate}${more} }`;

  it.each(["10%", "30%"])("of %s counts as normal operation", (rate) => {
    expect(verdictOf(flaky(rate), CLIENTS, PAUSE, 30)).toMatch(/^Recovered (immediately|after 100 ms)/);
  });

  it("counts as normal operation if the clients stop before the run ends", () => {
    const clients = "c: { calls: s, rate: 20/s, until: 18s, policy: { timeout: 1s } }";
    expect(verdictOf(flaky("20%"), clients, PAUSE, 30)).toMatch(/^Recovered/);
  });

  it("does not hide an outage that outlasts the fault", () => {
    const services = `${flaky("30%", `, calls: t, ${BREAKER}`)}, t: { concurrency: 10, serviceTime: 2ms }`;
    expect(verdictOf(services, CLIENTS, PAUSE_DEPENDENCY, 30)).toMatch(/^Recovered after 3\.[1-5] s/);
  });

  it("leads to no recovery if it rises permanently from 30% to 60%", () => {
    expect(
      verdictOf(flaky("30%"), CLIENTS, "{ at: 10s, reconfigure: s, to: { errorRate: 60% } }", 30),
    ).toMatch(/^No recovery/);
  });

  it("does not excuse the failures of an overloaded baseline", () => {
    const service = "s: { concurrency: 1, serviceTime: 40ms, maxInFlight: 2, errorRate: 5% }";
    expect(verdictOf(service, CLIENTS, PAUSE, 30)).toMatch(/^Recovery inconclusive.*healthy baseline/);
  });
});

describe("degraded responses", () => {
  const withOptionalCall = (policy: string, errorRate = "0%"): string =>
    `s: { concurrency: 100, ${policy}, endpoints: { a: [{ serviceTime: 100ms }, { call: t, optional: true }] } }, t: { concurrency: 100, serviceTime: 2ms, errorRate: ${errorRate} }`;
  const TIMEOUT = "policy: { timeout: 10ms }";

  it("count toward the recovery time", () => {
    expect(verdictOf(withOptionalCall(BREAKER), CLIENTS, PAUSE_DEPENDENCY, 30)).toMatch(
      /^Recovered after 3\.[0-4] s.*the fraction of degraded responses of "s" returned to normal last/,
    );
  });

  it("do not delay recovery if they were as frequent before the fault", () => {
    expect(verdictOf(withOptionalCall(TIMEOUT, "40%"), CLIENTS, PAUSE, 30)).toMatch(
      /^Recovered (immediately|after \d+ ms)/,
    );
  });

  it("are reported under a lasting fault", () => {
    expect(verdictOf(withOptionalCall(TIMEOUT), CLIENTS, "{ at: 10s, cut: [s, t] }", 30)).toMatch(
      /^Keeping up.*100% of the successful responses of "s" from 20 s to 30 s were degraded, against 0%/,
    );
  });
});

describe("pools and locks", () => {
  it("measures the time to drain the waiters of a lock", () => {
    // The surge leaves (200 - 100) × 3 = 300 requests, which drain at 100 - 50 per second.
    const service =
      "s: { concurrency: 10, locks: { l: {} }, endpoints: { a: { lock: l, serviceTime: 10ms } } }";
    expect(verdictOf(service, CLIENTS, "{ at: 10s, load: c, to: 200/s, for: 3s }", 30)).toMatch(
      /^Recovered after [56]\.\d s/,
    );
  });

  it("waits for the lease of a crashed holder to expire", () => {
    const services =
      "s: { concurrency: 100000, locks: { l: { store: db, ttl: 100s, retryInterval: 5s } }, endpoints: { a: { lock: l, serviceTime: 10ms } } }, db: { program: single-node, nodes: 1 }";
    const clients = "c: { calls: s, rate: 20/s, arrivals: constant, policy: { timeout: 1s } }";
    expect(verdictOf(services, clients, "{ at: 10010ms, crash: s, for: 1s }", 30)).toMatch(
      /^Recovery inconclusive.*the lease "l" of s1 lasts 100 ?s/,
    );
  });
});
