import { expect, it } from "vitest";
import { open, resultOf } from "../open.ts";
import { verdictOf } from "./verdict.ts";

// A pause of d seconds leaves a backlog of 30d requests, which drains at 20 per second in 1.5d seconds.
const SERVICE = "s: { serviceTime: 20ms }";
const CLIENTS = "p: { calls: s, rate: 30/s, arrivals: constant, policy: {} }";
const PAUSE = "{ at: 5s, pause: s, for: 3s }";
const SLOW = "slow-node: s, factor: 1.001";
const TINY = "slow-node: s, factor: 1.0001";

function resultWith(faults: string, seconds: number, rest = "", services = SERVICE, clients = CLIENTS) {
  return resultOf(
    open(
      `lightcone: 2\ntitle: T\nservices: { ${services} }\nclients: { ${clients} }\nfaults: [${faults}]\nchecks: []\nmetrics: [recovery-time, recovered]\nrun: { until: ${seconds}s }\n${rest}`,
    ),
  );
}

it.each([
  ["lies within the recovery", `{ at: 10s, ${SLOW}, for: 1s }`],
  ["ends just after the recovery", `{ at: 10s, ${SLOW}, for: 2700ms }`],
  ["outlasts the recovery", `{ at: 10s, ${SLOW}, for: 20s }`],
  ["never ends", `{ at: 10s, ${SLOW} }`],
  ["overlaps the harmful one and outlasts the recovery", `{ at: 6s, ${SLOW}, for: 20s }`],
  ["surrounds the incident", `{ at: 3s, ${SLOW}, for: 20s }`],
  ["ends just before it", `{ at: 4s, ${SLOW}, for: 500ms }`],
  ["ends during it", "{ at: 6s, load: p, to: 31/s, for: 500ms }"],
  ["overlaps its end", `{ at: 7s, ${SLOW}, for: 3s }`],
  ["starts just after it", `{ at: 8500ms, ${SLOW}, for: 2s }`],
  ["repeats around it", `{ at: 3s, every: 700ms, until: 20s, ${SLOW}, for: 100ms }`],
  ["is a change just before it", "{ at: 4500ms, reconfigure: s, to: { maxInFlight: 9000 } }"],
  ["is a burst", "{ at: 10s, load: p, to: 31/s, for: 1s }"],
  ["repeats", `{ at: 10s, every: 500ms, until: 20s, ${SLOW}, for: 100ms }`],
])("measures from the harmful fault if a harmless one %s", (_, harmless) => {
  expect(verdictOf(SERVICE, CLIENTS, `${PAUSE}, ${harmless}`, 45)).toMatch(
    /^Recovered after 4\.[3-7] s: counted from 8 s \(the end of "pause s1"\) /,
  );
});

it("measures from the first fault if a second one prolongs the recovery", () => {
  // The pauses total 5 s, so the backlog is gone at 5 + 2.5 × 5 = 17.5 s.
  expect(verdictOf(SERVICE, CLIENTS, `${PAUSE}, { at: 10s, pause: s, for: 2s }`, 40)).toMatch(
    /^Recovered after 9\.[3-6] s: counted from 8 s /,
  );
});

it.each([
  ["a repeating pause", "{ at: 10s, pause: s, for: 2s, every: 4800ms, until: 35s }", 2000],
  ["a second pause", "{ at: 10s, pause: s, for: 5s }, { at: 20500ms, pause: s, for: 3s }", 5000],
  // The first two pauses total 5 s, so the backlog is gone at 20 s, which is 7 s after the first one ends.
  [
    "a third pause",
    "{ at: 10s, pause: s, for: 3s }, { at: 14s, pause: s, for: 2s }, { at: 20500ms, pause: s, for: 3s }",
    7000,
  ],
])("closes an incident that ends shortly before %s", (_, faults, expectedMs) => {
  // At half the capacity, a backlog takes as long to drain as it took to build up.
  const clients = "p: { calls: s, rate: 100/s, arrivals: constant, policy: { timeout: 60s } }";
  const { metrics } = resultWith(faults, 50, "", "s: { concurrency: 1, serviceTime: 5ms }", clients);
  expect(metrics["recovery-time"]).toBe(expectedMs);
});

it.each([
  ["bridges the last gap", `{ at: 11100ms, ${TINY}, for: 5100ms }`],
  ["bridges both gaps", `{ at: 8s, ${TINY}, for: 10s }`],
  ["starts in the baseline and never ends", `{ at: 500ms, ${TINY} }`],
  ["starts 150 times", `{ at: 15s, every: 100ms, until: 30s, ${TINY}, for: 10ms }`],
])("gives the same recovery time with a harmless fault that %s", (_, harmless) => {
  const outages =
    "{ at: 6600ms, slow-node: s, factor: 3, for: 2400ms }, { at: 9500ms, load: p, to: 80/s, for: 2500ms }, { at: 17300ms, slow-node: s, factor: 3, for: 1400ms }";
  const [without, added] = [outages, `${outages}, ${harmless}`].map(
    (faults) => resultWith(faults, 40).metrics["recovery-time"],
  );
  expect(without).toBeGreaterThan(7000);
  expect(added).toBe(without);
});

it("measures from the end of overlapping outages", () => {
  expect(verdictOf(SERVICE, CLIENTS, `${PAUSE}, { at: 6s, pause: s, for: 5s }`, 40)).toMatch(
    /^Recovered after (8\.[89]|9) s: counted from 11 s /,
  );
});

it.each([15, 40])(
  "does not prolong an incident with slow requests that a crash at %i s interrupts",
  (seconds) => {
    const faults = `{ at: 10s, crash: s, for: 1s }, { at: ${seconds}s, crash: s, for: 10s }`;
    const clients = "p: { calls: s, rate: 20/s, policy: { timeout: 5s } }";
    expect(verdictOf("s: { serviceTime: 1s, concurrency: 100 }", clients, faults, 80)).toMatch(
      /^Recovered immediately/,
    );
  },
);

it("finds a long recovery in the middle of many faults", () => {
  const faults = `{ at: 3s, every: 3s, until: 120s, ${SLOW}, for: 100ms }, { at: 22s, pause: s, for: 6s }`;
  expect(verdictOf(SERVICE, CLIENTS, faults, 130)).toMatch(
    /^Recovered after (8\.[89]|9) s: counted from 28 s /,
  );
});

it("gives no recovery time if there are too many faults", () => {
  const { metrics, claims, summary } = resultWith(
    `${PAUSE}, { at: 15s, every: 100ms, until: 30s, pause: s, for: 30ms }`,
    40,
    'claims: [{ description: C, expect: "metric(recovery-time) < 1s" }]',
  );
  expect(metrics).toEqual({ "recovery-time": null, recovered: 1 });
  expect(claims[0]!.verdict).toBe("unknown");
  expect(summary.title).toBe("Recovered after the last fault");
});

it("does not decide a claim within the sampling interval of a late recovery", () => {
  const { claims } = resultWith(
    "{ at: 701s, pause: w, for: 500ms }",
    730,
    'claims: [{ description: A, expect: "metric(recovery-time) > 300ms" }, { description: B, expect: "metric(recovery-time) < 2s" }]',
    "s: { program: queue, consumer: w }, w: { serviceTime: 1ms }",
    "p: { calls: s, rate: 5/s, from: 680s, arrivals: constant, mix: { write: 1 } }",
  );
  expect(claims.map(({ verdict }) => verdict)).toEqual(["unknown", "valid"]);
});

it("gives the last recovery of all independent systems", () => {
  const { recovery } = resultWith(
    `${PAUSE}, { at: 20s, pause: t, for: 1s }`,
    40,
    "",
    `${SERVICE}, t: { serviceTime: 20ms }`,
    `${CLIENTS}, q: { calls: t, rate: 30/s, arrivals: constant, policy: {} }`,
  );
  expect(recovery).toMatchObject({ faultEndUs: 8e6, lastRecoveryUs: expect.closeTo(22.5e6, -5.6) as number });
});

it("names the independent system that makes a verdict inconclusive", () => {
  const { whyUnknown } = resultOf(
    open(`lightcone: 2
title: T
services: { ${SERVICE}, t: { serviceTime: 20ms } }
clients: { ${CLIENTS}, q: { calls: t, rate: 30/s, arrivals: constant, policy: {} } }
faults: [${PAUSE}, { at: 20s, pause: t, for: 1s }]
metrics: [recovery-time from 8s]
run: { until: 40s }`),
  );
  expect(whyUnknown?.["recovery-time from 8s"]).toMatch(
    /^considering only "q", "t": all signals were normal at first/,
  );
});

const SLOWDOWN = "{ at: 10s, reconfigure: s, to: { serviceTime: 50ms } }";
const ROLLBACK = "reconfigure: s, to: { serviceTime: 20ms }";
const HARMLESS_CHANGE = "{ at: 5s, reconfigure: s, to: { concurrency: 2 } }";

it.each([
  ["a rollback", "pause: s", SLOWDOWN, ROLLBACK],
  ["a rollback", "crash: s", SLOWDOWN, ROLLBACK],
  ["a second harmless change", "crash: s", HARMLESS_CHANGE, "reconfigure: s, to: { concurrency: 3 }"],
  [
    "a change after an earlier fault",
    "crash: s",
    "{ at: 5s, pause: s, for: 10ms }",
    "reconfigure: s, to: { concurrency: 3 }",
  ],
  ["a load change", "pause: p", HARMLESS_CHANGE, "load: p, to: 25/s"],
])("gives the same recovery for %s during and just after { %s }", (_, outage, earlier, change) => {
  const [during, after] = ["21s", "22001ms"].map((at) => {
    const { recovery } = resultWith(
      `${earlier}, { at: 20s, ${outage}, for: 2s }, { at: ${at}, ${change} }`,
      60,
    );
    if (recovery?.kind !== "recovered") throw new Error(`no recovery with the change at ${at}`);
    return recovery;
  });
  expect(during!.faultEndUs).toBe(22e6);
  expect(after!.faultEndUs).toBeCloseTo(22e6, -4);
  expect(during!.recoveryTimeUs).toBeCloseTo(after!.recoveryTimeUs, -6);
});

it("measures from a rollback during a harmless fault that outlasts the recovery", () => {
  // The slowdown leaves a backlog of 100 requests, which drains at 20 per second.
  const faults = `${SLOWDOWN}, { at: 15s, ${SLOW}, for: 25s }, { at: 20s, ${ROLLBACK} }`;
  expect(verdictOf(SERVICE, CLIENTS, faults, 60)).toMatch(
    /^Recovered after (4\.[7-9]|5) s: counted from 20 s /,
  );
});

it("measures from the end of an overload, not from a client pause that outlasts it", () => {
  // 200 requests are queued at 20 s and 100 at 22 s. They then drain at 20 per second until 27 s.
  const faults = "{ at: 10s, load: p, to: 70/s, for: 11s }, { at: 20s, pause: p, for: 2s }";
  expect(verdictOf(SERVICE, CLIENTS, faults, 40)).toMatch(
    /^Recovered after (5\.[89]|6) s: counted from 21 s /,
  );
});

it("measures from the rollback of a harmful change made during an outage", () => {
  // The backlog of 90 requests grows by 10 per second until 15 s, and then drains at 20 per second.
  const faults = `${PAUSE}, { at: 6s, reconfigure: s, to: { serviceTime: 50ms } }, { at: 15s, ${ROLLBACK} }`;
  expect(verdictOf(SERVICE, CLIENTS, faults, 40)).toMatch(
    /^Recovered after (7\.[89]|8) s: counted from 15 s \(the end of "reconfigure s1"\)/,
  );
});

it("does not let a harmless fault merge two outages", () => {
  const faults = `${PAUSE}, { at: 7s, ${SLOW}, for: 3500ms }, { at: 10s, pause: s, for: 2s }`;
  expect(verdictOf(SERVICE, CLIENTS, faults, 40)).toMatch(/^Recovered after 9\.[3-6] s: counted from 8 s /);
});

it("measures from faults that are harmful only in combination", () => {
  // A load of 45/s exceeds the capacity of 35.7/s for 8 s. About 69 requests are left at 15 s, and drain at 20 per second.
  const both = "{ at: 5s, slow-node: s, factor: 1.4, for: 10s }, { at: 6s, load: p, to: 45/s, for: 8s }";
  expect(verdictOf(SERVICE, CLIENTS, `${both}, { at: 15500ms, ${SLOW}, for: 1s }`, 30)).toMatch(
    /^Recovered after 3\.[3-5] s: counted from 15 s /,
  );
});

it.each([`{ at: 19s, ${SLOW}, for: 3s }`, `{ at: 10s, every: 700ms, until: 30s, ${SLOW}, for: 100ms }`])(
  "finds a recovery that involves few requests, despite %s",
  (harmless) => {
    // Without the harmless fault, the recovery takes 1.8 s.
    const clients = "p: { calls: s, rate: 1/s, arrivals: constant, policy: {} }";
    expect(
      verdictOf("s: { serviceTime: 600ms }", clients, `{ at: 15s, pause: s, for: 3s }, ${harmless}`, 50),
    ).toMatch(/^Recovered after [12](\.\d)? s: counted from 18 s /);
  },
);

it("does not attribute a disturbance with another cause to an ineffective change", () => {
  const clients = `${CLIENTS}, batch: { calls: s, rate: 60/s, from: 10s, until: 11s, arrivals: constant, policy: {} }`;
  expect(verdictOf(SERVICE, clients, "{ at: 10s, reconfigure: s, to: { maxInFlight: 9000 } }", 30)).toMatch(
    /^Recovered after (1.9|2) s: counted from 11 s \(the end of the load change of batch1\)/,
  );
});

function timesOf(faults: string, workMs: number) {
  const text = `lightcone: 2\ntitle: T\nservices: { s: { serviceTime: ${workMs}ms } }\nclients: { ${CLIENTS} }\nfaults: [${faults}]\nchecks: []\nmetrics: [recovery-time, recovery-time from 8s]\nrun: { until: 40s }`;
  const { metrics, recovery } = resultOf(open(text));
  expect(recovery).toMatchObject({ kind: "recovered", faultEndUs: 8e6 });
  // The metric is null for a time span that contains a second incident.
  expect([metrics["recovery-time"], null]).toContain(metrics["recovery-time from 8s"]);
  return metrics["recovery-time"]!;
}

it.each(
  [16, 20].flatMap((workMs) =>
    [400, 900, 1300].flatMap((everyMs) => [20, 700].map((gapMs) => [workMs, everyMs, gapMs] as const)),
  ),
)(
  "does not recover sooner with more or longer pauses: service time %i ms, every %i ms, after a gap of %i ms",
  (workMs, everyMs, gapMs) => {
    const train = (count: number, forMs: number): string[] =>
      Array.from(
        { length: count },
        (_, i) => `{ at: ${8000 + gapMs + i * everyMs}ms, pause: s, for: ${forMs}ms }`,
      );
    const timesMs = [train(0, 0), train(1, 30), train(8, 30), train(8, 70), train(8, 120)].map((pauses) =>
      timesOf([PAUSE, ...pauses].join(), workMs),
    );
    const utilization = (30 * workMs) / 1000;
    expect(Math.abs(timesMs[0]! - (3000 * utilization) / (1 - utilization))).toBeLessThan(300);
    expect(timesMs).toEqual(timesMs.toSorted((a, b) => a - b));
  },
);

it.each([
  [10, 30],
  [8, 150],
])(
  "gives the same time as `from` for a service time of %i ms and pauses of %i ms during the drain",
  (workMs, forMs) => {
    const train = `{ at: 12500ms, every: 900ms, until: 24s, pause: s, for: ${forMs}ms }`;
    const text = `lightcone: 2\ntitle: T\nservices: { s: { serviceTime: ${workMs}ms } }\nclients: { ${CLIENTS.replace("30/s", "80/s")} }\nfaults: [{ at: 10s, pause: s, for: 2s }, ${train}]\nchecks: []\nmetrics: [recovery-time, recovery-time from 12s]\nrun: { until: 60s }`;
    const { metrics } = resultOf(open(text));
    // The 160 requests from the first pause cannot drain faster than the spare capacity allows.
    expect(metrics["recovery-time"]).toBeGreaterThan(160_000 / (1000 / workMs - 80));
    expect(metrics["recovery-time"]).toBe(metrics["recovery-time from 12s"]);
  },
);

it("counts short pauses that keep the tail slow after a drain as separate incidents", () => {
  // The 160 requests drain in about 5 s. Until 24 s, each pause then delays 5% of the requests by several times their 8 ms.
  const train = "{ at: 12500ms, every: 900ms, until: 24s, pause: s, for: 50ms }";
  const text = `lightcone: 2\ntitle: T\nservices: { s: { serviceTime: 8ms } }\nclients: { ${CLIENTS.replace("30/s", "80/s")} }\nfaults: [{ at: 10s, pause: s, for: 2s }, ${train}]\nchecks: []\nmetrics: [recovery-time, recovery-time from 12s]\nrun: { until: 60s }`;
  expect(resultOf(open(text)).metrics).toEqual({ "recovery-time": 5100, "recovery-time from 12s": null });
});

it("does not count a later outage if the system is normal in the short gap before it", () => {
  const faults = "{ at: 5s, crash: s, for: 1s }, { at: 6300ms, crash: s, for: 5s }";
  const clients = "p: { calls: s, rate: 30/s, arrivals: constant, policy: { timeout: 100ms } }";
  expect(verdictOf(SERVICE, clients, faults, 25)).toMatch(/^Recovered immediately/);
});

it.each([
  [12, /^Recovered after 4\.\d s: counted from 8 s /],
  [13, /^Recovered after the last fault/],
])("tests at most 12 distinct faults of an incident: %i", (count, verdict) => {
  const harmless = Array.from(
    { length: count - 1 },
    (_, i) => `{ at: ${8100 + 200 * i}ms, slow-node: s, factor: ${1 + (i + 1) / 1024}, for: 100ms }`,
  );
  expect(verdictOf(SERVICE, CLIENTS, [PAUSE, ...harmless].join(), 20)).toMatch(verdict);
});

it("gives no recovery time for an incident that is the same without its faults", () => {
  // The script leaves a backlog of 80 requests, with or without the faults.
  const script = Array.from({ length: 80 }, (_, index) => `{ at: 10s, client: batch${index + 1}, read: k }`);
  const clients = `${CLIENTS}, batch: { calls: s, count: 80, rate: 0/s, script: [${script.join(", ")}], policy: {} }`;
  const faults = `{ at: 9s, ${SLOW}, for: 100ms }, { at: 9500ms, ${SLOW}, for: 2s }`;
  expect(verdictOf(SERVICE, clients, faults, 30)).toMatch(/^Recovered immediately/);
  // Failures are reported even if they also occur without the faults.
  expect(verdictOf(SERVICE, clients.replace("policy: {}", "policy: { timeout: 500ms }"), faults, 30)).toMatch(
    /^Recovery inconclusive: a signal is outside its limits until 1(3\.[89]|4(\.1)?) s/,
  );
});

it.each([
  // Clients of a queue do not notice a slow consumer.
  [
    'the backlog of "s"',
    "s: { program: queue, consumer: w }, w: { serviceTime: 20ms }",
    "pause: w, for: 3s",
    "{}",
  ],
  // The service has no backlog while the circuit breaker is open.
  [
    'the goodput of the requests of "p"',
    SERVICE,
    "crash: s, for: 1s",
    "{ timeout: 100ms, circuitBreaker: { consecutiveFailures: 3, openDuration: 5s } }",
  ],
])("names %s as the signal that returns to normal last", (signal, services, fault, policy) => {
  const clients = `p: { calls: s, rate: 30/s, arrivals: constant, mix: { write: 1 }, policy: ${policy} }`;
  const { recovery, summary } = resultWith(`{ at: 5s, ${fault} }`, 25, "", services, clients);
  expect(recovery).toMatchObject({ lastSignal: signal });
  expect(summary.detail).toContain(`; ${signal} returned to normal last`);
});

// A crash loses the message in progress, which stays pending until its visibility timeout expires 30 s after delivery.
function queueResult(faults: string, seconds: number) {
  const text = `lightcone: 2\ntitle: T\nservices: { q: { program: queue, consumer: m }, m: { serviceTime: 30ms } }\nclients: { u: { calls: q, rate: 20/s, keys: 50, mix: { write: 100 } } }\nfaults: [${faults}]\nchecks: []\nmetrics: [recovery-time, recovery-time from 12s]\nrun: { until: ${seconds}s }`;
  return resultOf(open(text));
}

const TWO_CRASHES = "{ at: 10s, crash: m, for: 2s }, { at: 25s, crash: m, for: 2s }";

it.each([
  [TWO_CRASHES, 25, "1 later fault or change"],
  ["{ at: 10s, every: 25s, until: 90s, crash: m, for: 2s }", 85, "3 later faults or changes"],
])("includes the messages that later faults of an incident delay: %s", (faults, lastSeconds, later) => {
  const { metrics, summary } = queueResult(faults, 145);
  expect(Math.abs(metrics["recovery-time"]! / 1000 - (lastSeconds + 30 - 12))).toBeLessThan(0.2);
  expect(metrics["recovery-time from 12s"]).toBe(metrics["recovery-time"]);
  expect(summary.detail).toContain(`; the time includes ${later}; `);
});

it("gives no time with `from` while a message affected by a later fault is pending", () => {
  expect(queueResult(TWO_CRASHES, 50).metrics["recovery-time from 12s"]).toBeNull();
});

it.each([
  ["one similar setting", [5, 6], "30s"],
  ["two similar settings", [5, 6, 7], "30s"],
  ["a similar setting and then by itself", [5, 6, 5], "50s"],
])("measures from the rollback if a harmful setting is replaced by %s", (_, timeoutsMs, rollback) => {
  // Every timeout is shorter than the service time, and leaves no backlog.
  const change = (at: string, timeout: string): string =>
    `{ at: ${at}, reconfigure: p, to: { policy: { timeout: ${timeout} } } }`;
  const faults = timeoutsMs.map((ms, index) => change(`${10 + 5 * index}s`, `${ms}ms`));
  const { metrics } = resultWith(
    [...faults, change(rollback, "1s")].join(", "),
    70,
    "",
    "s: { concurrency: 4, serviceTime: 10ms }",
    "p: { calls: s, rate: 100/s, policy: { timeout: 1s } }",
  );
  expect(metrics["recovery-time"]).toBe(0);
});
