import { describe, expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

// Both complete 50 requests per second. The store reports no queue length, so a backlog shows only in its latency and
// pending CPU work.
const SERVICE = "s: { serviceTime: 20ms }";
const STORE = "s: { program: single-node, nodes: 1, cpuPerEvent: 20ms }";
const PAUSE = "{ at: 10s, pause: s1, for: 10s }";

function group(name: string, load: string, callee = "s"): string {
  return `${name}: { calls: ${callee}, arrivals: constant, mix: { write: 1 }, ${load}, policy: { timeout: 1h } }`;
}

/** Asserts that the recovery time is within 15% of the value from a fluid model. */
function expectSeconds(verdict: string, expected: number): void {
  const seconds = Number(/^Recovered after ([\d.]+) s/.exec(verdict)?.[1]);
  expect(Math.abs(seconds / expected - 1), verdict).toBeLessThan(0.15);
}

// By 10 s, 1,250 requests have arrived and 500 are done.
const BURST = `${group("c", "rate: 25/s")}, ${group("burst", "rate: 500/s, until: 2s")}`;
const SCALE_UP = "{ at: 10s, reconfigure: s, to: { concurrency: 2 } }";

it.each([
  [
    "more slots outlast the drain",
    `${SCALE_UP}, { at: 30s, reconfigure: s, to: { concurrency: 1 } }`,
    750 / 75,
  ],
  [
    "more slots end during the drain",
    `${SCALE_UP}, { at: 15s, reconfigure: s, to: { concurrency: 1 } }`,
    5 + 375 / 25,
  ],
  ["a lower load outlasts the drain", "{ at: 10s, load: c, to: 5/s, for: 25s }", 750 / 45],
  ["a lower load ends during the drain", "{ at: 10s, load: c, to: 5/s, for: 10s }", 10 + 300 / 25],
])("measures from the start of a temporary mitigation: %s", (_, faults, seconds) => {
  expectSeconds(verdictOf(SERVICE, BURST, faults, 50), seconds);
});

it.each([
  ["rate: 20/s", "{ at: 8s, load: c, to: 5/s, for: 18s }, { at: 10s, load: c, to: 90/s, for: 8s }"],
  [
    "rate: 20/s",
    "{ at: 10s, load: c, to: 90/s }, { at: 18s, load: c, to: 5/s }, { at: 26s, load: c, to: 20/s }",
  ],
  [
    "rate: [[0s, 20/s], [10s, 20/s], [10.1s, 90/s], [18s, 90/s], [18.1s, 5/s], [26s, 5/s], [26.1s, 20/s]]",
    "",
  ],
])("measures from the end of a surge, not of the dip that follows it: %s %s", (rate, faults) => {
  expectSeconds(verdictOf(SERVICE, group("c", rate), faults, 50), 320 / 45);
});

it("ends the recovery before the mitigation ends if all requests of the baseline failed", () => {
  const groups = `${group("c", "rate: 25/s")}, ${group("d", "rate: 50/s, until: 14s")}`.replaceAll(
    "1h",
    "2s",
  );
  // The backlog of 350 requests drains at 45 per second.
  expectSeconds(verdictOf(SERVICE, groups, "{ at: 14s, load: c, to: 5/s, for: 24s }", 60), 350 / 45);
});

it.each([
  ["a higher load", group("c", "rate: 20/s"), `${PAUSE}, { at: 15s, load: c, to: 24/s }`, 220 / 26],
  [
    "a client group without a baseline",
    `${group("c", "rate: 0.2/s")}, ${group("d", "rate: 25/s, from: 11s")}`,
    PAUSE,
    227 / 24.8,
  ],
])("waits for a backlog that only the latency shows, under %s", (_, groups, faults, seconds) => {
  expectSeconds(verdictOf(STORE, groups, faults, 50), seconds);
});

it("does not accept a higher latency if the load falls and then partly rises", () => {
  // Each request that finds the service idle for long enough waits for a cold start.
  expect(
    verdictOf(
      "s: { concurrency: 10, serviceTime: 10ms, coldStart: 3s }",
      group("c", "rate: 200/s"),
      "{ at: 40s, load: c, to: 0.5/s }, { at: 42s, load: c, to: 1/s }",
      100,
    ),
  ).toMatch(/^No recovery .*the mean latency/);
});

it("does not attribute the queueing under a later client group to a short pause", () => {
  const groups = `${group("c", "rate: 10/s")}, ${group("d", "rate: 70/s, from: 14s")}`.replaceAll(
    "arrivals: constant, ",
    "",
  );
  // The 10 requests queued during the pause drain at 90 per second.
  expect(verdictOf("s: { serviceTime: 10ms }", groups, "{ at: 10s, pause: s1, for: 1s }", 50)).toMatch(
    /^Recovered after [12]00 ms: .*the load change persists/,
  );
});

it("waits for a visibility timeout even though an earlier backlog has inflated the lag", () => {
  const groups = `${group("c", "rate: 15/s", "q")}, ${group("burst", "rate: 200/s, until: 2s", "q")}`;
  const services = `q: { program: queue, consumer: s, prefetch: 5, visibilityTimeout: 15s }, ${SERVICE}`;
  expectSeconds(verdictOf(services, groups, "{ at: 11s, crash: s1, for: 100ms }", 60), 15);
});

it("names a repeating fault that has had no effect yet", () => {
  const groups = `${group("c", "rate: 20/s")}, ${group("d", "rate: 5/s, from: 60s")}`;
  const faults = "{ at: 5s, cut: [d1, s1], for: 2s, every: 10s }, { at: 10s, pause: s1, for: 1s }";
  expect(verdictOf(SERVICE, groups, faults, 30)).toMatch(
    /^Recovered .*"cut d1 to s1 for 2s" keeps repeating/,
  );
});

it.each([
  ["1/s, for: 25s", 750 / 49],
  ["0/s, for: 25s", 750 / 50],
  ["1/s, for: 17s", 750 / 49],
])("measures the drain of a store that few requests observe: %s", (load, seconds) => {
  expectSeconds(verdictOf(STORE, BURST, `{ at: 10s, load: c, to: ${load} }`, 50), seconds);
});

it("measures the drain of a store after a pause, even though no request starts during it", () => {
  const faults = `${PAUSE}, { at: 19s, load: c, to: 0/s, for: 20s }`;
  expectSeconds(verdictOf(STORE, group("c", "rate: 40/s"), faults, 50), 360 / 50);
});

describe.each([SERVICE, STORE])("a lasting load reduction on %s", (service) => {
  const reduction = "{ at: 10s, load: c, to: 10/s }";
  const pause = (seconds: number): string => `{ at: ${seconds}s, pause: s1, for: 1s }`;

  it.each([
    ["alone", "100/s", reduction, 500 / 40],
    ["before a later fault", "100/s", `${reduction}, ${pause(35)}`, 500 / 40],
    ["with a fault during the drain", "100/s", `${reduction}, ${pause(15)}`, 550 / 40],
    ["on a curve", "[[0s, 100/s], [10s, 100/s], [10s, 10/s]]", pause(35), 500 / 40],
    // The time is measured from the load increase, which is the cause.
    ["after a rise", "8/s", `{ at: 5s, load: c, to: 100/s }, ${reduction}, ${pause(35)}`, 5 + 250 / 40],
  ])("has its drain measured %s", (_, rate, faults, seconds) => {
    expectSeconds(verdictOf(service, group("c", `rate: ${rate}`), faults, 50), seconds);
  });
});

it("keeps the baseline after a harmless load reduction", () => {
  const faults = "{ at: 10s, load: c, to: 10/s }, { at: 20s, pause: s1, for: 5s }";
  const verdict = verdictOf(SERVICE, group("c", "rate: 40/s"), faults, 40);
  expectSeconds(verdict, 50 / 40);
  expect(verdict).toContain("counted from 25 s");
});

it.each([
  // With a concurrency of 2, the service completes 100 requests per second, so about 10 of the 100 clients are thinking
  // and 2 are in service.
  [SERVICE, "100ms", SCALE_UP, /^Stable but saturated: .*the backlog of "s" is nonempty .* a mean of 8[78] /],
  [SERVICE, "3s", SCALE_UP, /^Keeping up: the fault or change persists$/],
  // The store serves the 100 clients in batches of 1 s, so the mean remaining work is half of that.
  [
    STORE,
    "100ms",
    "{ at: 10s, slow-node: s1, factor: 0.5 }",
    /^Stable but saturated: .*the CPU backlog of s1 has a mean of [45]\d\d ms/,
  ],
])(
  "reports whether closed-loop clients still saturate %s with a think time of %s",
  (service, think, fault, expected) => {
    const clients = `c: { calls: s, mix: { write: 1 }, count: 100, thinkTime: ${think}, policy: { timeout: 1h } }`;
    expect(verdictOf(service, clients, fault, 30)).toMatch(expected);
  },
);

const RAMP = "rate: [[0s, 10/s], [4s, 40/s]]";
const OUTAGE = "{ at: 10s, pause: s1, for: 5s }";

it.each([
  ["a ramp", RAMP, OUTAGE],
  ["an early load change", "rate: 10/s", `{ at: 2s, load: c, to: 40/s }, ${OUTAGE}`],
  ["a ramp and a surge", RAMP, "{ at: 10s, load: c, to: 90/s, for: 5s }"],
  [
    "a ramp and a change",
    RAMP,
    "{ at: 10s, reconfigure: s, to: { serviceTime: 100ms } }, { at: 15s, reconfigure: s, to: { serviceTime: 20ms } }",
  ],
])("does not measure from a drop to the rate before the warm-up: %s", (_, load, faults) => {
  for (const rate of [9, 10, 11]) {
    const verdict = verdictOf(
      SERVICE,
      group("c", load),
      `${faults}, { at: 20s, load: c, to: ${rate}/s }`,
      45,
    );
    expect(verdict).toContain("counted from 15 s");
    // The backlog of 200 requests, or 150 after the change, falls by 10 per second until the drop.
    expectSeconds(verdict, 5 + (faults.includes("reconfigure") ? 100 : 150) / (50 - rate));
  }
});

it("does not measure from the end of a warm-up that has a `for`", () => {
  const faults = `{ at: 2s, load: c, to: 40/s, for: 18s }, ${OUTAGE}`;
  expectSeconds(verdictOf(SERVICE, group("c", "rate: 10/s"), faults, 45), 5 + 150 / 40);
});

it.each([19, 20, 21])(
  "measures from the end of a surge or a change that returns to %i instead of 20",
  (value) => {
    const after = (faults: string): string => verdictOf(SERVICE, group("c", "rate: 20/s"), faults, 50);
    expectSeconds(
      after(`{ at: 10s, load: c, to: 70/s }, { at: 20s, load: c, to: ${value}/s }`),
      200 / (50 - value),
    );
    expectSeconds(
      after(
        `{ at: 10s, reconfigure: s, to: { serviceTime: 100ms } }, { at: 20s, reconfigure: s, to: { serviceTime: ${value}ms } }`,
      ),
      100 / (1000 / value - 20),
    );
  },
);
