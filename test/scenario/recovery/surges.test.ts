import { expect, it } from "vitest";
import { open, resultOf } from "../open.ts";
import { verdictOf } from "./verdict.ts";

// The service admits 25 requests and completes 250 per second. A burst sends 400 in 100 ms.
const TICKETS = "s: { concurrency: 5, serviceTime: 20ms, maxInFlight: 25 }";
const retry = (factor: number): string =>
  `{ retry: { maxAttempts: 20, initialBackoff: 1s, multiplier: ${factor}, jitter: 100% } }`;

function group(name: string, load: string, policy: string): string {
  return `${name}: { calls: s, count: 20, arrivals: constant, mix: { write: 1 }, ${load}, policy: ${policy} }`;
}

function curve(seconds: number, base: number): string {
  const points = [
    [0, base],
    [seconds, base],
    [`${seconds}.000001`, 4000 + base],
    [`${seconds}.099999`, 4000 + base],
    [`${seconds}.1`, base],
  ];
  return `rate: [${points.map(([at, rate]) => `[${at}s, ${rate}/s]`).join(", ")}]`;
}

function recoverySeconds(verdict: string): number {
  if (verdict.startsWith("Recovered immediately")) return 0;
  const [, value, unit] = /^Recovered after ([\d.]+) (m?s)/.exec(verdict) ?? [];
  return Number(value) / (unit === "ms" ? 1000 : 1);
}

it.each([1, 10])("counts the waves of retries after a burst at %i s toward its recovery time", (seconds) => {
  // Each wave gets 25 requests admitted, plus 20 to 25 during its 100 ms, so 400 requests take 8 or 9 waves. The last
  // wave can be harmless.
  const time = recoverySeconds(verdictOf(TICKETS, group("p", curve(seconds, 5), retry(1)), "", 40));
  expect(time).toBeGreaterThanOrEqual(6);
  expect(time).toBeLessThan(8.5);
});

it.each([
  [1, 6],
  [2, 40],
])(
  "reports no recovery time between waves with a backoff factor of %i, in a run of %i s",
  (factor, seconds) => {
    expect(verdictOf(TICKETS, group("p", curve(1, 5), retry(factor)), "", seconds)).toMatch(
      /^Recovery inconclusive: .*Increase run.until$/,
    );
  },
);

/** Returns the clients and faults for each way to write a burst at 10 s, on top of 5 requests per second. */
function spellings(policy: string): [clients: string, faults: string][] {
  const second = (load: string): string => `${group("p", "rate: 5/s", policy)}, ${group("q", load, policy)}`;
  return [
    [group("p", curve(10, 5), policy), ""],
    [group("p", "rate: 5/s", policy), "{ at: 10s, load: p, to: 4005/s, for: 100ms }"],
    [second(curve(10, 0)), ""],
    [second("rate: 4000/s, from: 10s, until: 10100ms"), ""],
    [second("rate: 4000/s, from: 10s, maxOperations: 20"), ""],
  ];
}

it.each([
  ["retries", TICKETS, retry(1), 6, 8.5],
  ["rejections", TICKETS, "{}", 0, 0.2],
  // The 375 requests that are left at the end of the burst drain at 245 per second.
  ["a backlog", "s: { concurrency: 5, serviceTime: 20ms }", "{}", 1.4, 1.7],
  [
    "a queue",
    "s: { program: queue, consumer: w, prefetch: 20 }, w: { concurrency: 5, serviceTime: 20ms }",
    "{}",
    1.4,
    1.7,
  ],
])(
  "measures the recovery from a surge with %s, however the surge is written",
  (_, services, policy, min, max) => {
    for (const [clients, faults] of spellings(policy)) {
      const time = recoverySeconds(verdictOf(services, clients, faults, 30));
      expect(time, clients).toBeGreaterThanOrEqual(min);
      expect(time, clients).toBeLessThanOrEqual(max);
    }
  },
);

it("detects the retry storm that a second client group triggers", () => {
  const policy = "{ timeout: 500ms, retry: { maxAttempts: 4 } }";
  const clients = `${group("p", "rate: 60/s", policy)}, ${group("q", "rate: 400/s, from: 10s, until: 11s", policy)}`;
  expect(verdictOf("s: { serviceTime: 10ms }", clients, "", 30)).toMatch(/^No recovery within 19 s/);
});

it.each([
  [curve(1, 0), ""],
  ["rate: 4000/s, from: 1s, until: 1100ms", ""],
  ["rate: [[0s, 0/s]]", "{ at: 1s, load: p, to: 4000/s, for: 100ms }"],
])("gives no verdict for a burst without background traffic: %s", (load, faults) => {
  const text = `lightcone: 2\ntitle: T\nservices: { ${TICKETS} }\nclients: { ${group("p", load, retry(1))} }\nfaults: [${faults}]\nmetrics: [operations-ok]\nrun: { until: 20s }`;
  const { recovery, metrics } = resultOf(open(text));
  expect(metrics["operations-ok"]).toBeGreaterThan(390);
  expect(recovery).toBeUndefined();
});
