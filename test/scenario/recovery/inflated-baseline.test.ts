import { expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";
import { isThorough } from "../../thorough.ts";

const SERVICE = "s: { concurrency: 1, serviceTime: 10ms }";
const PAUSE = "{ at: 10s, pause: s1, for: 2s }";

function group(name: string, load: string): string {
  return `${name}: { calls: s, mix: { write: 1 }, ${load}, policy: { timeout: 1h } }`;
}

function withBurst(load: string, burstRate: number): string {
  return `${group("c", load)}, ${group("burst", `rate: ${burstRate}/s, until: 2s`)}`;
}

/**
 * Asserts that the recovery time is within 25% of the fluid model's value: the backlog divided by the spare capacity.
 */
function expectDrainTime(verdict: string, backlog: number, sparePerSecond: number): void {
  const seconds = Number(/^Recovered after ([\d.]+) s/.exec(verdict)?.[1]);
  expect(Math.abs(seconds / (backlog / sparePerSecond) - 1), verdict).toBeLessThan(0.25);
}

it.each(["rate: 50/s", "rate: 50/s, until: 60s"])(
  "waits for the backlog of an earlier burst, with %s",
  (load) => {
    // By 12 s, 2,600 requests have arrived and 1,000 are done.
    expectDrainTime(verdictOf(SERVICE, withBurst(load, 1000), PAUSE, 70), 1600, 50);
  },
);

it.each([20, 35])("is inconclusive while the backlog of an earlier burst is draining at %d s", (seconds) => {
  expect(verdictOf(SERVICE, withBurst("rate: 50/s", 1000), PAUSE, seconds)).toMatch(
    /^Recovery inconclusive: the backlog of "s" fell by/,
  );
});

it("does not mistake the start of a slow drain for a healthy period", () => {
  // By 12 s, 56 requests have arrived and 20 are done. The drain takes 24 s on average, with a wide spread.
  expect(
    verdictOf("s: { concurrency: 1, serviceTime: 500ms }", withBurst("rate: 0.5/s", 25), PAUSE, 120),
  ).toMatch(/^Recovered after [1-4]\d(\.\d)? s/);
});

it("waits for an earlier backlog that only the latency shows", () => {
  const store = "s: { program: single-node, nodes: 1, cpuPerEvent: 10ms }";
  // By 12 s, 1,360 requests have arrived and 1,000 are done.
  expectDrainTime(verdictOf(store, withBurst("rate: 30/s", 500), PAUSE, 40), 360, 70);
});

it.runIf(isThorough)("waits for the backlog of a cold start after the load drops", () => {
  const service = "s: { concurrency: 2, serviceTime: 10ms, coldStart: 3s }";
  // The 1,200 requests from the first 3 s are served after the cold start.
  expectDrainTime(
    verdictOf(service, group("c", "rate: 400/s"), "{ at: 3s, load: c, to: 1/s }", 30),
    1200,
    199,
  );
});

it.each([
  ["a growing backlog", "", 2, 200],
  ["a full queue", ", maxInFlight: 300", 8, 300],
])("waits for %s to drain after a capacity increase", (_, limit, at, backlog) => {
  const change = `{ at: ${at}s, reconfigure: s, to: { concurrency: 3 } }`;
  expectDrainTime(
    verdictOf(`s: { concurrency: 1, serviceTime: 10ms${limit} }`, group("c", "rate: 200/s"), change, 20),
    backlog,
    100,
  );
});

it("does not report a recovery while cold starts keep rebuilding a large backlog", () => {
  expect(
    verdictOf(
      "s: { concurrency: 1, serviceTime: 10ms, coldStart: 10s }",
      group("c", "rate: 80/s"),
      "{ at: 12s, pause: s1, for: 2s }",
      120,
    ),
  ).toMatch(/^Recovery inconclusive: the backlog of "s" is [\d,]+ at 120 s/);
});

it("keeps the standing backlog of closed-loop clients as their baseline, even if they stop later", () => {
  expect(verdictOf(SERVICE, group("c", "count: 200, thinkTime: 100ms, until: 30s"), PAUSE, 50)).toMatch(
    /^Recovered immediately/,
  );
});

it("does not measure background failures against a baseline that contains an outage", () => {
  // The store is unavailable for the first 10 s. Even without the fault, the client's bulkhead rejects about 3% of the
  // later requests.
  const verdict = verdictOf(
    "m: { program: load-balancer, algorithm: least-connections, passiveHealthCheck: {}, calls: s }, s: { replicas: 2, concurrency: 2, serviceTime: exponential(40ms), calls: db, policy: { timeout: 500ms, adaptiveThrottling: {} } }, db: { program: multi-paxos, nodes: 3 }",
    "c: { calls: m, keys: 30, mix: { read: 70, write: 30 }, policy: { bulkhead: 4, timeout: 2s }, rate: 25/s }",
    "{ at: 12s, slow-node: s1, factor: 3, for: 4s }",
    40,
  );
  expect(verdict).toMatch(/^Recovery inconclusive: .*68.3% failed among those completed from 6 s to 12 s/);
});
