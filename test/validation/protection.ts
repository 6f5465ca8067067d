import type { Published } from "./published.ts";
import {
  meanTimeInSystem,
  openLoopClients,
  percentageOf,
  toPublished,
  type ExactFigure,
  type Row,
} from "./queues.ts";

/**
 * Overload protections (rate limits, load shedding and fair sharing), with expected values that follow from their
 * definitions.
 */
const rows: readonly Row[] = [
  {
    what: "token bucket of 5, ρ = 0.8",
    source: "M/D/1 with limited work",
    services: "s: { serviceTime: 0, rateLimit: { rate: 1/s, burst: 5 } }",
    clients: openLoopClients("0.8/s"),
    runs: 60,
    figures: [percentageOf("requests-throttled", "requests", 3.53, 0.1)],
  },
  windowBoundaryBurst("fixed-window", 20),
  windowBoundaryBurst("sliding-log", 11),
  {
    what: "CoDel, delay permanently above the target",
    source: "RFC 8289, interval / √n",
    services: "s: { serviceTime: 200us, loadShedding: codel }",
    // With constant arrivals, the first 5 ms wait ends at 10.1 ms, and the first request is shed one interval later.
    clients: openLoopClients("10000/s", "arrivals: constant, policy: {}"),
    runs: 2,
    until: "440ms",
    record: "full",
    figures: [
      ...[0, 100, 170.7, 228.4, 278.5, 323.2].map((ms, before) => shedAt(110.1 + ms, before)),
      { metric: "requests-shed", expected: 6, within: "0.1" },
    ],
  },
  {
    what: "client throttling, K = 2, a tenth is accepted",
    source: "Google SRE book, ch. 21",
    services: "s: { serviceTime: 0, rateLimit: 100/s }",
    clients: openLoopClients("1000/s", "policy: { adaptiveThrottling: { multiplier: 2, window: 10s } }"),
    runs: 4,
    until: "60s",
    figures: [{ metric: "requests from 20s to 60s", expected: 200, within: "5%", scale: 1 / 40 }],
  },
  {
    what: "burn-rate alerts, everything fails from 50 s on",
    source: "SRE workbook, table 5-8",
    services: "s: { replicas: 3, concurrency: 100, serviceTime: 10ms }",
    clients: openLoopClients("100/s", "policy: { timeout: 50ms }"),
    faults: "{ at: 50s, crash: s }",
    // The first alert fires after 5,184 failures. That count has a standard deviation of 72, which corresponds to 0.7
    // s.
    runs: 16,
    until: "330s",
    // Each client detects a failure after 50 ms, and alerts are evaluated ten times per second.
    figures: [
      { metric: "time-to-detect 1h", expected: 51.84, within: "1%", scale: 1 / 1000 },
      { metric: "time-to-detect 6h", expected: 129.6, within: "1%", scale: 1 / 1000 },
      { metric: "time-to-detect 3d", expected: 259.2, within: "1%", scale: 1 / 1000 },
    ],
  },
  ...[
    { setting: "", expected: 66.667, source: "λT / (1+λT)" },
    { setting: ", slidingTtl: true", expected: 86.466, source: "1 − e^(−λT)" },
  ].map(({ setting, expected, source }): Row => ({
    what: `one key, asked for twice in its time to live${setting}`,
    source,
    services: `s: { program: cache, calls: t, ttl: 2s${setting} }, t: { concurrency: 1000, serviceTime: 0 }`,
    clients: openLoopClients("1/s", "keys: 1, policy: {}"),
    runs: 16,
    figures: [{ metric: "hit-ratio", expected, within: "0.3", scale: 100 }],
  })),
  cacheRecomputation("single flight", "singleFlight: true", 0.0951),
  cacheRecomputation("without it", "singleFlight: false", 4.85),
  {
    what: "two tenants share a processor 2 : 1",
    source: "Fayolle et al. 1980",
    services:
      "s: { concurrency: 100000, cores: 1, tenantWeights: { gold: 2 }, serviceTime: exponential(1s) }",
    clients: ["gold", "free"]
      .map((tenant) => openLoopClients("0.4/s", `policy: {}, tenant: ${tenant}`).replace("people", tenant))
      .join(", "),
    runs: 100,
    figures: [meanTimeInSystem(3.8889, 3, " of gold"), meanTimeInSystem(6.1111, 3, " of free")],
  },
];

export const protection: readonly Published[] = rows.map(toPublished);

/**
 * Returns an experiment with a cached value that is read 100 times per second, has a TTL of 10 s, and takes 0.5 s to
 * recompute.
 */
function cacheRecomputation(what: string, setting: string, perSecond: number): Row {
  return {
    what: `a recomputed value, ${what}`,
    source: "renewal theory: (1 + λf) / (T + f + 1/λ)",
    services: `s: { program: cache, calls: t, ttl: 10s, policy: { timeout: 2s }, ${setting} }, t: { concurrency: 1000, serviceTime: constant(500ms) }`,
    clients: openLoopClients("100/s", "keys: 1, policy: {}"),
    runs: 16,
    until: "1100s",
    figures: [{ metric: "cache-fetches from 100s", expected: perSecond, within: "2%", scale: 1 / 1000 }],
  };
}

/**
 * Returns an experiment with a rate limit window that starts at 1 s, and 20 requests each just before and just after
 * its end.
 */
function windowBoundaryBurst(by: string, expected: number): Row {
  const at = (ms: number, count: number): string[] =>
    Array.from({ length: count }, () => `{ at: ${ms}ms, client: c, read: x }`);
  const script = [...at(1000, 1), ...at(1995, 20), ...at(2001, 20)].join(", ");
  return {
    what: `limit of 10 a second by ${by}, around a window's end`,
    source: "2 · 10; 10 in any second",
    services: `s: { serviceTime: 0, rateLimit: { rate: 10/s, algorithm: ${by} } }`,
    clients: `people: { calls: s, count: [c], policy: {}, script: [${script}] }`,
    runs: 2,
    until: "3s",
    figures: [{ metric: "requests-served", expected, within: "0.1" }],
  };
}

/**
 * Expects one request to be shed at `ms` milliseconds, after `before` others. The metric counts operations by start
 * time. One starts every 0.1 ms and one is dequeued every 0.2 ms, in addition to those that are shed.
 */
function shedAt(ms: number, before: number): ExactFigure {
  const begunUs = Math.round((ms / 2) * 1000) + before * 100;
  return {
    metric: `operations-fail from ${begunUs - 200}us to ${begunUs + 200}us`,
    expected: 1,
    within: "0.1",
  };
}
