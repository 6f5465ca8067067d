import { describe, expect, it } from "vitest";
import { formatRecovery } from "../../../src/metrics/index.ts";
import { createRun, type Recovery, type RunResult } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../open.ts";
import { isThorough } from "../../thorough.ts";

const RETRIES = "policy: { timeout: 500ms, retry: { maxAttempts: 3 } }";

function scenarioOf(services: string, clients: string, faults: string, rest = "run: { until: 40s }"): string {
  return `lightcone: 2\ntitle: T\nservices: { ${services} }\nclients: { ${clients} }\nfaults: [${faults}]\nchecks: []\n${rest}`;
}

function run(...parts: Parameters<typeof scenarioOf>): RunResult {
  return resultOf(open(scenarioOf(...parts)));
}

function recoveryOf(...parts: Parameters<typeof scenarioOf>): Recovery {
  return run(...parts).recovery!;
}

/** Returns the recovery time in seconds. */
function timeOf(recovery: Recovery): number {
  if (recovery.kind !== "recovered") throw new Error(recovery.reason);
  return recovery.recoveryTimeUs / 1e6;
}

const reads = (settings: string): string => `p: { calls: s, mix: { read: 1 }, ${settings} }`;
const writes = (settings: string): string => `p: { calls: q, mix: { write: 1 }, keys: 100, ${settings} }`;
const PAUSE = "{ at: 5s, pause: s, for: 2s }";

describe("recovered", () => {
  it.each([20, 50, 80])("drains a backlog in the time that the fluid model predicts at %d% load", (rate) => {
    const recovery = recoveryOf(
      "s: { serviceTime: 10ms }",
      reads(`rate: ${rate}/s, arrivals: constant, policy: {}`),
      PAUSE,
    );
    expect(recovery.faultEndUs).toBe(7e6);
    expect(Math.abs(timeOf(recovery) - (2 * rate) / (100 - rate))).toBeLessThanOrEqual(0.1 + 1e-9);
  });

  it.each([
    ["queue", "q: { program: queue, consumer: s }"],
    ["stream", "q: { program: stream, partitions: 4, consumerGroups: { g: { consumer: s } } }"],
  ])("waits for the backlog of a %s, which its clients do not see", (_, front) => {
    const result = run(`${front}, s: { serviceTime: 10ms }`, writes("rate: 50/s, arrivals: constant"), PAUSE);
    expect(result.operations.ok).toBeGreaterThan(1990);
    // 100 messages drain at 50 per second, or somewhat slower if the consumer waits for the network.
    expect(timeOf(result.recovery!)).toBeGreaterThan(1.5);
    expect(timeOf(result.recovery!)).toBeLessThan(4);
  });

  it.each(["1", "2", "3", "4", "5"])("ignores requests in flight at the end, with seed %s", (seed) => {
    const text = scenarioOf(
      's: { concurrency: 1000, serviceTime: "lognormal(300ms, 1)" }',
      reads("rate: 50/s, policy: { timeout: 30s }"),
      "{ at: 2s, pause: s, for: 100ms }",
      "run: { until: 20s }",
    );
    expect(resultOf(open(text), seed).recovery?.kind).toBe("recovered");
  });

  it.each(["1", "2", "3", "30"])(
    "does not let a rare operation inflate the recovery time, with seed %s",
    (seed) => {
      const clients = "p: { calls: s, rate: 10/s, mix: { read: 90, write: 8, cas: 2 }, policy: {} }";
      const text = scenarioOf(
        "s: { serviceTime: 10ms }",
        clients,
        "{ at: 100s, pause: s, for: 20s }",
        "run: { until: 150s }",
      );
      // About 200 requests drain at 90 per second.
      expect(timeOf(resultOf(open(text), seed).recovery!)).toBeCloseTo(2.2, 0);
    },
  );

  it.each(["load: p, to: 51/s", "reconfigure: s, to: { maxInFlight: 9000 }"])(
    "leaves the recovery time unchanged after a harmless %s",
    (later) => {
      const parts = ["s: { serviceTime: 10ms }", reads("rate: 50/s, policy: {}")] as const;
      const alone = timeOf(recoveryOf(...parts, PAUSE));
      expect(alone).toBeGreaterThan(1);
      expect(timeOf(recoveryOf(...parts, `${PAUSE}, { at: 25s, ${later} }`))).toBe(alone);
    },
  );

  it("measures from the load surge, not from the scale-up that absorbs it", () => {
    const faults = "{ at: 5s, load: p, to: 150/s }, { at: 15s, reconfigure: s, to: { concurrency: 4 } }";
    // 500 requests accumulate in 10 s and drain at 250 per second.
    expect(
      timeOf(
        recoveryOf("s: { serviceTime: 10ms }", reads("rate: 50/s, arrivals: constant, policy: {}"), faults),
      ),
    ).toBeCloseTo(12, 0);
  });

  it("ignores a client group that has finished", () => {
    const clients = `${reads("rate: 50/s, policy: { timeout: 500ms }")}, batch: { calls: s, rate: 200/s, from: 5s, until: 9s, policy: { timeout: 500ms } }`;
    expect(recoveryOf("s: { serviceTime: 10ms }", clients, PAUSE, "run: { until: 60s }").kind).toBe(
      "recovered",
    );
  });

  it("needs only a few requests after a fault has ended", () => {
    expect(
      timeOf(recoveryOf("s: { serviceTime: 10ms }", reads("rate: 0.3/s, policy: { timeout: 1s }"), PAUSE)),
    ).toBe(0);
  });

  it("does not wait for open-loop requests lost in a crash", () => {
    expect(
      timeOf(
        recoveryOf(
          "s: { serviceTime: 10ms }",
          reads("rate: 50/s, policy: {}"),
          "{ at: 5s, crash: s, for: 2s }",
        ),
      ),
    ).toBe(0);
  });

  it("waits for closed-loop clients until their lost requests time out", () => {
    const clients = reads("count: 10, thinkTime: 100ms, policy: { timeout: 15s }");
    expect(
      timeOf(
        recoveryOf("s: { concurrency: 10, serviceTime: 10ms }", clients, "{ at: 5s, crash: s, for: 2s }"),
      ),
    ).toBeCloseTo(13.1, 0);
  });

  it("accepts the higher latency of a higher load that the service can sustain", () => {
    const recovery = recoveryOf(
      "s: { serviceTime: exponential(10ms) }",
      reads("rate: 10/s, policy: {}"),
      "{ at: 5s, load: p, to: 80/s }",
    );
    expect(recovery.kind).toBe("recovered");
  });

  it("accepts a failure rate that the system had before the fault", () => {
    const rest = "network: { loss: 3% }\nrun: { until: 60s }";
    const recovery = recoveryOf(
      "s: { serviceTime: 1ms }",
      reads("rate: 200/s, policy: { timeout: 100ms }"),
      PAUSE,
      rest,
    );
    expect(timeOf(recovery)).toBeLessThan(1);
  });
});

describe("not recovered", () => {
  it.each([
    [
      "twice the capacity without a timeout",
      "s: { serviceTime: 10ms }",
      reads("rate: 50/s, policy: {}"),
      "{ at: 5s, load: p, to: 200/s }",
      /the backlog of "s" grew by (9\d|10\d)\b.* per second after [\d.]+ s, to [\d,]+ at [\d.]+ s/,
    ],
    [
      "overload of shared cores",
      "s: { serviceTime: 10ms, concurrency: 10000, cores: 1 }",
      reads("rate: 50/s, policy: {}"),
      "{ at: 5s, load: p, to: 150/s }",
      /the backlog of "s" grew/,
    ],
    [
      "an outbox that cannot publish",
      "s: { program: single-node, nodes: 1, options: { cdc: t } }, t: { program: single-node, nodes: 1 }",
      "p: { calls: s, rate: 50/s, mix: { write: 1 } }",
      "{ at: 5s, cut: [s, t] }",
      /the backlog of "s" grew/,
    ],
    [
      "a write-behind cache with few keys and no store",
      "q: { program: cache, calls: s, writePolicy: write-behind }, s: { program: single-node, nodes: 1 }",
      "p: { calls: q, rate: 50/s, keys: 2, mix: { write: 1 } }",
      "{ at: 5s, crash: s }",
      /a flush of "q" is [\d.]+ s overdue/,
    ],
    [
      "a slow server although the load has changed too",
      "s: { serviceTime: 10ms, concurrency: 100 }",
      reads("rate: 50/s"),
      "{ at: 5s, slow-node: s, factor: 30 }, { at: 6s, load: p, to: 49/s }",
      /mean latency/,
    ],
    [
      "a slow server after a warm-up of the load",
      "s: { serviceTime: 10ms, concurrency: 100 }",
      reads("rate: [[0s, 1/s], [6s, 50/s]]"),
      "{ at: 10s, slow-node: s, factor: 5 }",
      /mean latency/,
    ],
    [
      "a slow server after a fault without effect",
      "s: { serviceTime: 10ms, concurrency: 100 }",
      reads("rate: 50/s"),
      "{ at: 1ms, clock-step: s, by: 1s }, { at: 5s, slow-node: s, factor: 30 }",
      /mean latency/,
    ],
    [
      "a slow server with a baseline of four requests",
      "s: { serviceTime: 10ms, concurrency: 100 }",
      reads("rate: 1/s, arrivals: constant, policy: {}"),
      "{ at: 4500ms, slow-node: s, factor: 30 }",
      /mean latency/,
    ],
    [
      "closed-loop clients at a third of their goodput",
      "s: { serviceTime: 10ms, concurrency: 4 }",
      reads("count: 10, thinkTime: 0ms"),
      "{ at: 5s, slow-node: s, factor: 2.8 }",
      /goodput of "p" is 14\d per second from .*, against 39\d/,
    ],
    [
      "an at-most-once queue whose consumer fails",
      "q: { program: queue, consumer: s, delivery: at-most-once }, s: { serviceTime: 1ms, calls: t, policy: { timeout: 10ms } }, t: { serviceTime: 1ms }",
      writes("rate: 20/s"),
      "{ at: 5s, crash: t }",
      /messages of "q" keep being lost$/,
    ],
    [
      "a retry storm",
      "s: { serviceTime: 10ms }",
      reads(`rate: 60/s, ${RETRIES}`),
      PAUSE,
      /100% of the requests of "p" from \S+ s to \S+ s failed/,
    ],
    [
      "a bad release",
      "s: { serviceTime: 10ms, maxInFlight: 50 }",
      reads("rate: 20/s, policy: { timeout: 1s }"),
      "{ at: 5s, reconfigure: s, to: { serviceTime: 2s } }",
      /100% .* failed/,
    ],
    [
      "a release that only raises latency",
      "s: { serviceTime: 10ms, concurrency: 100 }",
      reads("rate: 20/s, policy: {}"),
      "{ at: 5s, reconfigure: s, to: { serviceTime: 200ms } }",
      /mean latency .* is 202 ms, up from 12 ms/,
    ],
    [
      "a dead consumer",
      "q: { program: queue, consumer: s }, s: { serviceTime: 10ms }",
      writes("rate: 50/s"),
      "{ at: 5s, crash: s }",
      /"s" is down or paused; the backlog of "q" grew/,
    ],
    [
      "a queue that drops what it cannot hold",
      "q: { program: queue, consumer: s, maxLength: 10, overflow: drop-oldest }, s: { serviceTime: 10ms }",
      writes("rate: 50/s"),
      "{ at: 5s, reconfigure: s, to: { serviceTime: 100ms } }",
      /messages of "q" keep being dropped$/,
    ],
    [
      "closed-loop clients that wait forever",
      "s: { concurrency: 10, serviceTime: 10ms }",
      reads("count: 20, thinkTime: 100ms, policy: {}"),
      "{ at: 5s, crash: s, for: 2s }",
      /20 of 20 clients of "p" are blocked/,
    ],
    [
      "a small client group",
      "s: { serviceTime: 1ms }, t: { serviceTime: 1ms }",
      `${reads("rate: 200/s, policy: {}")}, few: { calls: t, rate: 2/s, mix: { read: 1 }, policy: { timeout: 1s } }`,
      "{ at: 5s, crash: t }",
      /requests of "few" from .* failed/,
    ],
    [
      "a rare operation",
      "s: { serviceTime: 1ms, concurrency: 50, calls: [{ to: t, only: writes }], policy: { timeout: 100ms } }, t: { serviceTime: 1ms }",
      "p: { calls: s, rate: 200/s, mix: { read: 99, write: 1 }, policy: { timeout: 1s } }",
      "{ at: 5s, crash: t }",
      /write requests of "p" from .* failed/,
    ],
  ])("reports %s", (_, services, clients, fault, reason) => {
    expect(recoveryOf(services, clients, fault)).toMatchObject({
      kind: "not-recovered",
      reason: expect.stringMatching(reason),
    });
  });

  it("counts an update that keeps conflicting as one request", () => {
    const clients =
      "p: { calls: s, count: 5, rate: 20/s, keys: 1, mix: { update: 1 }, policy: { timeout: 30s, retry: { maxAttempts: 1000, initialBackoff: 0s } } }";
    const recovery = recoveryOf(
      "s: { program: single-node, nodes: 1, cpuPerEvent: 2ms }",
      clients,
      "{ at: 5s, pause: s, for: 3s }",
      "run: { until: 30s }",
    );
    expect(recovery).toMatchObject({ kind: "not-recovered", withinUs: 22e6 });
  });
});

describe("inconclusive until the run is longer", () => {
  it.each([
    [
      "a backlog that is draining",
      "s: { serviceTime: 10ms }",
      reads("rate: 90/s, arrivals: constant, policy: { timeout: 500ms }"),
      "{ at: 5s, pause: s, for: 6s }",
      /fell by (9\.9\d*|10(\.0\d*)?) per second after \S+ s, to [\d,]+ at \S+ s\. Increase/,
    ],
    [
      "a CPU queue that is draining",
      "s: { program: single-node, nodes: 1, cpuPerEvent: 10ms }",
      reads("rate: 90/s, arrivals: constant, policy: { timeout: 500ms }"),
      "{ at: 5s, pause: s, for: 6s }",
      /fell by .* per second/,
    ],
    [
      "an open circuit breaker",
      "s: { serviceTime: 1ms }",
      reads(
        "count: 1, rate: 50/s, policy: { timeout: 100ms, circuitBreaker: { consecutiveFailures: 5, openDuration: 60s } }",
      ),
      PAUSE,
      /open circuit breaker of p1 lasts 60s/,
    ],
    [
      "an ejected server",
      "s: { program: load-balancer, calls: t, policy: { timeout: 100ms }, passiveHealthCheck: { ejectionDuration: 60s } }, t: { replicas: 2, serviceTime: 1ms }",
      reads("rate: 50/s, policy: { timeout: 1s }"),
      "{ at: 5s, pause: t, for: 2s }",
      /return timer of s1/,
    ],
    [
      "a fault that ends after the run",
      "s: { serviceTime: 1ms }",
      reads("rate: 50/s, policy: { timeout: 1s }"),
      "{ at: 5s, crash: s, for: 50s }",
      /not over until 55 s/,
    ],
    [
      "a backlog that drained just before the end",
      "s: { serviceTime: 10ms }",
      reads("rate: 85/s, arrivals: constant, policy: {}"),
      "{ at: 5s, pause: s, for: 5s }",
      /last sign of harm is only 1\.\d s/,
    ],
    [
      "responses that a fault has delayed",
      "s: { serviceTime: 1ms }",
      reads("count: 5, thinkTime: 100ms, policy: {}"),
      "{ at: 5s, slow-link: [s, p], add: 50s, for: 1s }",
      /a message to p\d does not arrive until 55s/,
    ],
    [
      "a batch that is not finished",
      "s: { serviceTime: 10ms }",
      `${reads("rate: 20/s, policy: {}")}, batch: { calls: s, rate: 120/s, maxOperations: 4500, from: 8s, policy: {} }`,
      PAUSE,
      /the load of batch\d ends after the run/,
    ],
    [
      "a backlog from before a reconfiguration",
      "s: { serviceTime: 10ms }",
      reads("rate: 180/s, arrivals: constant, policy: {}"),
      "{ at: 12s, reconfigure: s, to: { concurrency: 2 } }",
      /fell by .* per second/,
    ],
    [
      "a fault just before the end",
      "s: { serviceTime: 1ms }",
      reads("rate: 50/s, policy: { timeout: 1s }"),
      "{ at: 38s, pause: s, for: 1s }",
      /the observation after the last fault or load change lasts only 1 s/,
    ],
  ])("explains %s", (_, services, clients, fault, reason) => {
    expect(recoveryOf(services, clients, fault)).toMatchObject({
      kind: "inconclusive",
      needsLongerRun: true,
      reason: expect.stringMatching(reason),
    });
    expect(recoveryOf(services, clients, fault, "run: { until: 120s }").kind).toBe("recovered");
  });

  it.each([
    // Draining takes pause × rate / (100 - rate), so it ends at 8.5 s and at 25 s, respectively.
    ["2 s", 20, 2.8, 11],
    ["a quarter of the recovery time", 75, 5, 29],
  ])("reports the run length needed to observe normal behavior for %s", (_, rate, pause, needed) => {
    const clients = reads(`rate: ${rate}/s, arrivals: constant, policy: {}`);
    const runUntil = (seconds: number): Recovery =>
      recoveryOf(
        "s: { serviceTime: 10ms }",
        clients,
        `{ at: 5s, pause: s, for: ${pause}s }`,
        `run: { until: ${seconds}s }`,
      );
    expect(runUntil(needed - 1)).toHaveProperty(
      "reason",
      expect.stringContaining(`until at least ${needed} s.`),
    );
    expect(runUntil(needed).kind).toBe("recovered");
  });

  it("makes a claim about recovery unknown instead of false", () => {
    const rest =
      'run: { until: 8s }\nmetrics: [recovered]\nclaims: [{ description: S, expect: "metric(recovered) == 1" }]';
    const { metrics, verdict } = run("s: { serviceTime: 1ms }", reads("rate: 50/s"), PAUSE, rest);
    expect([metrics["recovered"], verdict]).toEqual([null, "unknown"]);
  });
});

it.each(["token-bucket, burst: 2000", "fixed-window", "sliding-window", "sliding-log"])(
  "does not mistake the burst allowance of a rate limit for a recovery, with algorithm: %s",
  (rule) => {
    const service = `s: { serviceTime: 1ms, rateLimit: { rate: 3600/h, algorithm: ${rule} } }`;
    const parts = [service, reads("rate: 0.5/s, policy: {}"), "{ at: 5s, load: p, to: 30/s }"] as const;
    expect(recoveryOf(...parts)).toMatchObject({
      kind: "inconclusive",
      reason: expect.stringContaining("burst allowance"),
    });
    // The run does not show what happens when a window of one hour resets.
    expect(recoveryOf(...parts, "run: { until: 400s }")).toMatchObject({
      kind: rule.startsWith("token-bucket") ? "not-recovered" : "inconclusive",
      reason: expect.stringContaining("failed") as string,
    });
  },
);

it.each([200, 300])(
  "does not mistake the start of a rate limit window for a recovery in a run of %i s",
  (seconds) => {
    // 1,500 requests per minute exceed the quota of 1,000, so the last third of every window fails.
    const service = "s: { serviceTime: 1ms, rateLimit: { rate: 1000/min, algorithm: fixed-window } }";
    const parts = [service, reads("rate: 12/s, policy: {}"), "{ at: 10s, load: p, to: 25/s }"] as const;
    expect(recoveryOf(...parts, `run: { until: ${seconds}s }`).kind).toBe("not-recovered");
  },
);

it("does not count delayed messages that are not yet due", () => {
  const services = "q: { program: queue, consumer: s, deliveryDelay: 10s }, s: { serviceTime: 1ms }";
  expect(timeOf(recoveryOf(services, writes("rate: 50/s"), PAUSE))).toBe(0);
});

it.each([
  [
    "a retry budget",
    "s: { serviceTime: 12ms, concurrency: 10 }",
    reads(
      "count: 1, rate: 50/s, policy: { timeout: 20ms, retry: { maxAttempts: 9, initialBackoff: 1ms }, retryBudget: { maxTokens: 300000, retryCost: 1000 } }",
    ),
    // Retries mask the losses, and few requests need enough retries to triple their latency.
    "{ at: 5s, packet-loss: [p, s], probability: 12% }",
    /has used part of its retry budget/,
  ],
  [
    "closed-loop clients that hang one by one",
    "s: { serviceTime: 1ms }",
    reads("count: 100, thinkTime: 1s, policy: {}"),
    "{ at: 5s, packet-loss: [p, s], probability: 0.1% }",
    /hang without a response/,
  ],
])("does not report a persistent fault as tolerated because of %s", (_, services, clients, fault, reason) => {
  expect(recoveryOf(services, clients, fault)).toMatchObject({
    kind: "inconclusive",
    reason: expect.stringMatching(reason),
  });
  expect(recoveryOf(services, clients, fault, "run: { until: 400s }").kind).toBe("not-recovered");
});

it.runIf(isThorough)("waits for a queue to reclaim the deliveries lost in a partition", () => {
  const parts = [
    "q: { program: queue, consumer: s, prefetch: 4 }, s: { serviceTime: 10ms }",
    writes("rate: 50/s"),
    "{ at: 5s, partition: [[q1], [s1]], for: 700ms }",
  ] as const;
  // The visibility timeouts expire at 35 s.
  for (const until of ["30s", "35200ms", "36s"])
    expect(recoveryOf(...parts, `run: { until: ${until} }`).kind).toBe("inconclusive");
  expect(recoveryOf(...parts, "run: { until: 400s }").kind).toBe("recovered");
});

it.runIf(isThorough)("does not report recovery while a rarely called dependency is down", () => {
  const services =
    "s: { serviceTime: 1ms, concurrency: 20, calls: [{ to: t, probability: 0.5% }], policy: {} }, t: { serviceTime: 1ms }";
  const parts = [services, reads("rate: 20/s, policy: { timeout: 1s }"), "{ at: 5s, crash: t }"] as const;
  expect(recoveryOf(...parts)).toMatchObject({ kind: "inconclusive", needsLongerRun: true });
  expect(recoveryOf(...parts, "run: { until: 600s }").kind).toBe("not-recovered");
});

it.runIf(isThorough)("does not report recovery while a cache masks a dead store", () => {
  const parts = [
    "s: { program: cache, calls: t, ttl: 60s }, t: { serviceTime: 1ms }",
    reads("rate: 50/s, keys: 5"),
    "{ at: 5s, crash: t }",
  ] as const;
  expect(recoveryOf(...parts)).toMatchObject({ kind: "inconclusive", needsLongerRun: true });
  expect(recoveryOf(...parts, "run: { until: 200s }").kind).toBe("not-recovered");
});

it.each([
  [
    "a write-behind cache that was still filling",
    "q: { program: cache, calls: s, writePolicy: write-behind, flushInterval: 200ms }, s: { serviceTime: 400ms, concurrency: 1000 }",
    writes("rate: 50/s"),
    "{ at: 300ms, pause: q, for: 10ms }",
    /Start the first fault later/,
  ],
  [
    "a queue that dropped half of its messages all along",
    "q: { program: queue, consumer: s, maxLength: 10, overflow: drop-newest }, s: { serviceTime: 10ms }",
    writes("rate: 200/s"),
    PAUSE,
    /5[89]\S*% of the messages .* were dropped, against a loss of 5[89]\S*% .* healthy baseline/,
  ],
  [
    "a failure rate just below the limit",
    "s: { serviceTime: 1ms, replicas: 25 }",
    reads("rate: 200/s, target: random, policy: { timeout: 50ms }"),
    "{ at: 5s, crash: s1 }",
    /against a limit of 5%/,
  ],
  [
    "a fault from the start",
    "s: { serviceTime: 1ms }",
    reads("rate: 50/s"),
    "{ at: 0s, slow-node: s, factor: 5 }",
    /no baseline/,
  ],
])("is inconclusive for %s, regardless of run length", (_, services, clients, fault, reason) => {
  expect(recoveryOf(services, clients, fault)).toMatchObject({
    kind: "inconclusive",
    needsLongerRun: false,
    reason: expect.stringMatching(reason),
  });
});

it("reports the growing backlog of a replica that stays paused", () => {
  // One of 25 replicas receives 8 of the 200 requests per second.
  const clients = reads("rate: 200/s, target: random, policy: { timeout: 50ms }");
  expect(recoveryOf("s: { serviceTime: 1ms, replicas: 25 }", clients, "{ at: 5s, pause: s1 }")).toMatchObject(
    {
      kind: "not-recovered",
      reason: expect.stringMatching(/backlog of "s" grew by [78]/),
    },
  );
});

it("reports when the observation starts if a load change follows the fault", () => {
  const clients = reads(`rate: 20/s, ${RETRIES}`);
  const faults = "{ at: 5s, crash: s }, { at: 10s, load: p, to: 0/s, for: 5s }";
  expect(formatRecovery(recoveryOf("s: { serviceTime: 1ms }", clients, faults))).toEqual({
    title: "No recovery within 25 s",
    reason: expect.stringMatching(/; observed from 15 s in a run with several faults or changes$/),
  });
});

it("suggests more load instead of a longer run if the clients stop before the fault", () => {
  expect(recoveryOf("s: { serviceTime: 1ms }", reads("rate: 50/s, until: 4s"), PAUSE)).toMatchObject({
    kind: "inconclusive",
    needsLongerRun: false,
  });
});

it("reports first that a queue dropped messages before it recovered", () => {
  const services =
    "q: { program: queue, consumer: s, maxLength: 10, overflow: drop-newest }, s: { serviceTime: 1ms }";
  const { summary, metrics } = run(
    services,
    writes("rate: 50/s"),
    PAUSE,
    "run: { until: 20s }\nmetrics: [messages-dropped]",
  );
  expect(summary).toMatchObject({
    status: "degraded",
    title: `${metrics["messages-dropped"]} messages dropped`,
  });
  expect(summary.others[0]!.title).toMatch(/^Recovered/);
});

it("gives no verdict without a fault", () => {
  expect(run("s: { serviceTime: 1ms }", reads("rate: 50/s"), "").recovery).toBeUndefined();
});

it.each(["", " to 20s", " from 8s"])("gives the same recovery-time%s at every recording level", (span) => {
  const rest = `run: { until: 40s }\nmetrics: [recovery-time${span}]`;
  const scenario = open(
    scenarioOf("s: { serviceTime: 10ms }", reads("rate: 60/s, policy: { timeout: 1s }"), PAUSE, rest),
  );
  const [full, least] = (["full", "least"] as const).map((record) => {
    const one = createRun(scenario, { record });
    one.advance();
    return one.result();
  });
  expect(full!.metrics[`recovery-time${span}`]).toBeGreaterThan(1000);
  expect([least!.metrics, least!.recovery]).toEqual([full!.metrics, full!.recovery]);
});

describe("a relapse without a new fault", () => {
  it.each([
    ["2s", "55s"],
    ["8s", "55s"],
    ["8s", "360s"],
  ])("is not attributed to an earlier fault: pauses of %s in a run of %s", (duration, until) => {
    const recovery = recoveryOf(
      `s: { serviceTime: 10ms, pauses: { interval: 30s, duration: ${duration} } }`,
      reads("rate: 10/s, policy: { timeout: 1s }"),
      "{ at: 10s, pause: s, for: 100ms }",
      `run: { until: ${until} }`,
    );
    expect(recovery).toMatchObject({ kind: "inconclusive", needsLongerRun: false });
    expect(recovery).toHaveProperty(
      "reason",
      expect.stringContaining("normal at first, but the system later degraded"),
    );
  });
});

describe("state that outlasts the run", () => {
  const BURST = "{ at: 5s, load: p, to: 300/s, for: 5s }";
  it.each([
    [
      "log replay",
      "s: { program: single-node, nodes: 1, options: { replayTime: 100ms } }",
      "p: { calls: s, rate: 30/s, mix: { write: 1 } }",
      "{ at: 10s, crash: s, for: 1s }",
    ],
    [
      "rate limit window",
      "s: { concurrency: 4, rateLimit: { rate: 1500/min, algorithm: sliding-log } }",
      reads("rate: 10/s"),
      BURST,
    ],
    [
      "rate limit window",
      "s: { concurrency: 4 }",
      reads("rate: 10/s, policy: { rateLimit: { rate: 1500/min, algorithm: fixed-window } }"),
      BURST,
    ],
    [
      "adaptive throttling window",
      "s: { concurrency: 4 }",
      reads("rate: 30/s, policy: { timeout: 1s, adaptiveThrottling: {} }"),
      "{ at: 2s, reconfigure: s, to: { serviceTime: 1s, maxInFlight: 1 } }, { at: 24s, reconfigure: s, to: { serviceTime: 10ms, maxInFlight: 99 } }",
    ],
  ])("is inconclusive during a %s, and recovers in a longer run", (name, services, clients, faults) => {
    const short = recoveryOf(services, clients, faults, "run: { until: 30s }");
    expect(short).toMatchObject({ kind: "inconclusive", reason: expect.stringContaining(name) as string });
    expect(recoveryOf(services, clients, faults, "run: { until: 300s }").kind).toBe("recovered");
  });

  it.each([
    "concurrency: 10, serviceTime: 10ms, policy: {}",
    "concurrency: 10, serviceTime: 10ms, policy: { timeout: 1h }",
    "program: load-balancer, connections: 10, policy: { timeout: 1h }",
    "program: queue, prefetch: 10, visibilityTimeout: 1h",
  ])("does not report recovery while lost calls consume capacity: %s", (settings) => {
    const parts = [
      `s: { ${settings.includes("program: queue") ? "consumer" : "calls"}: d, ${settings} }, d: { serviceTime: 1ms }`,
      "p: { calls: s, rate: 20/s, keys: 100, mix: { write: 1 } }",
      "{ at: 10s, packet-loss: [s1, d1], probability: 1% }",
    ] as const;
    expect(recoveryOf(...parts, "run: { until: 30s }").kind).toBe("inconclusive");
    expect(run(...parts, "run: { until: 120s }\nmetrics: [requests of d from 100s]").metrics).toEqual({
      "requests of d from 100s": 0,
    });
  });
});

describe("a fault late in a long run", () => {
  const parts = [
    "q: { program: queue, consumer: s }, s: { serviceTime: 10ms }",
    writes("rate: 20/s, from: 6000s"),
  ] as const;

  it.runIf(isThorough)("is inconclusive until the backlog has been sampled often enough", () => {
    const fault = "{ at: 6101s, reconfigure: s, to: { serviceTime: 1s } }";
    expect(recoveryOf(...parts, fault, "run: { until: 6109s }").kind).toBe("inconclusive");
    expect(recoveryOf(...parts, fault, "run: { until: 6300s }").kind).toBe("not-recovered");
  });

  it("bounds the recovery time of a backlog that drains between two samples", () => {
    // 400 messages drain at up to 80 per second.
    const recovery = recoveryOf(...parts, "{ at: 6101s, pause: s, for: 20s }", "run: { until: 6300s }");
    expect(recovery).toMatchObject({ kind: "recovered", recoveryTimeUs: 9e6, resolutionUs: 10e6 });
  });
});

describe("the baseline", () => {
  const SLOW = "{ at: 20s, slow-node: s, factor: 8 }";

  it("excludes an earlier burst from another client group", () => {
    const batch = "b: { calls: s, rate: 150/s, from: 5s, until: 10s, mix: { write: 1 }, policy: {} }";
    const clients = `${reads("rate: 10/s, policy: {}")}, ${batch}`;
    expect(recoveryOf("s: { concurrency: 4, serviceTime: 40ms }", clients, SLOW).kind).toBe("not-recovered");
  });

  it("is missing for a client group that starts after a persistent fault", () => {
    const clients = `${reads("rate: 10/s")}, b: { calls: t, rate: 10/s, from: 21s, mix: { read: 1 } }`;
    expect(
      recoveryOf("s: {}, t: { serviceTime: 1ms }", clients, "{ at: 20s, slow-node: t, factor: 8 }"),
    ).toMatchObject({
      kind: "inconclusive",
      reason: expect.stringContaining('the requests of "b" have no baseline') as string,
    });
  });

  it("is missing for an operation that never succeeds", () => {
    expect(
      recoveryOf(
        "s: { program: spanner }",
        "p: { calls: s, rate: 10/s }",
        "{ at: 20s, pause: s, for: 100ms }",
      ),
    ).toMatchObject({
      kind: "inconclusive",
      reason: expect.stringContaining("never succeeded") as string,
    });
  });
});

describe.each(["full", "metrics"])("the lookahead with record: %s", (record) => {
  it.each([
    [
      "a wave of retries",
      "not-recovered",
      "s: { serviceTime: 10ms }",
      reads(
        "rate: 60/s, policy: { timeout: 500ms, retry: { maxAttempts: 3, initialBackoff: 15s, multiplier: 1, jitter: 100% } }",
      ),
      "{ at: 15s, crash: s, for: 8s }",
    ],
    [
      "work that shares a core",
      "recovered",
      "s: { serviceTime: 50ms, concurrency: 1000, cores: 1 }",
      reads("rate: 16/s, policy: {}"),
      "{ at: 10s, pause: s, for: 10s }",
    ],
  ])("withholds a verdict that %s reverses", (_, kind, services, clients, fault) => {
    const verdictAt = (until: string): Recovery =>
      recoveryOf(services, clients, fault, `run: { until: ${until}, record: ${record} }`);
    expect(verdictAt("30s")).toMatchObject({
      kind: "inconclusive",
      reason: expect.stringContaining("if the run continues") as string,
    });
    expect(verdictAt("300s").kind).toBe(kind);
  });
});

it("detects a wave of retries long after the fault", () => {
  const clients = reads("rate: 60/s, policy: { preset: failover, timeout: 15s, deadline: 60s }");
  const time = timeOf(
    recoveryOf("s: { serviceTime: 10ms }", clients, "{ at: 10s, crash: s, for: 8s }", "run: { until: 100s }"),
  );
  // The lost requests are retried from 25 s to 33 s. They leave a backlog of about 160, which drains in 4 s.
  expect(Math.abs(18 + time - 37)).toBeLessThan(2);
});

it("reports a slow decline of a very large backlog", () => {
  // 1,500 requests drain at 5 per second, from 310 s on.
  const clients = reads("rate: 5/s, arrivals: constant, policy: {}");
  expect(
    recoveryOf(
      "s: { serviceTime: 100ms }",
      clients,
      "{ at: 10s, pause: s, for: 300s }",
      "run: { until: 320s }",
    ),
  ).toMatchObject({
    kind: "inconclusive",
    reason: expect.stringMatching(
      /fell by (4\.9\d|5|5\.0\d) per second after 315 s, to 1,4[45]\d at 320 s/,
    ) as string,
  });
});

it.runIf(isThorough)(
  "never reports the ordinary backlog of a heavy-tailed service as a failure to recover",
  () => {
    const text = scenarioOf(
      's: { serviceTime: "lognormal(30ms, 1.5)" }',
      reads("rate: 5/s, policy: {}"),
      PAUSE,
      "run: { until: 25s }",
    );
    const kinds = Array.from({ length: 100 }, (_, seed) => resultOf(open(text), String(seed)).recovery!.kind);
    expect(kinds).not.toContain("not-recovered");
  },
);

it("waits for the visibility timeout of messages that were in flight at a crash", () => {
  const parts = [
    "q: { program: queue, consumer: s, prefetch: 100, visibilityTimeout: 30s }, s: { serviceTime: 10ms }",
    writes("rate: 50/s"),
    "{ at: 10s, crash: s, for: 1s }",
  ] as const;
  expect(recoveryOf(...parts, "run: { until: 30s }").kind).toBe("inconclusive");
  expect(Math.abs(timeOf(recoveryOf(...parts, "run: { until: 100s }")) - 30)).toBeLessThan(2);
});

it("does not accept a high latency after the load is reduced", () => {
  const faults = "{ at: 10s, reconfigure: s, to: { serviceTime: 100ms } }, { at: 11s, load: p, to: 20/s }";
  expect(
    recoveryOf("s: { serviceTime: 20ms, concurrency: 100 }", reads("rate: 50/s, policy: {}"), faults).kind,
  ).toBe("not-recovered");
});

it.each([
  ["pause: s", "resume: s"],
  ["crash: s", "restart: s"],
  ["cut: [p, s]", "heal: all"],
])("measures from the actual end of a fault that is repaired early: %s", (fault, repair) => {
  const faults = `{ at: 10s, ${fault}, for: 20s }, { at: 13s, ${repair} }`;
  expect(recoveryOf("s: { serviceTime: 10ms }", reads("rate: 50/s"), faults).faultEndUs).toBe(13e6);
});

it("does not report recovery merely because clients have stopped", () => {
  const clients = `${reads("rate: 5/s")}, b: { calls: s, rate: 50/s, mix: { read: 1 } }`;
  expect(recoveryOf("s: { serviceTime: 1ms }", clients, "{ at: 10s, pause: b }").kind).toBe("inconclusive");
});

it("excludes a one-time jump from the growth rate of a backlog", () => {
  // 150 requests per second arrive and 100 are served. The pause at 30 s adds 300 once.
  const recovery = recoveryOf(
    "s: { serviceTime: 10ms, pauses: { interval: 30s, duration: 3s } }",
    reads("rate: 50/s, arrivals: constant, policy: {}"),
    "{ at: 5s, load: p, to: 150/s }",
  );
  expect(recovery).toHaveProperty("reason", expect.stringMatching(/grew by (49|50|51)\b/));
});

describe("the advice in an inconclusive verdict", () => {
  it("suggests a longer run if that gives a verdict without more load", () => {
    const parts = [
      "s: { program: single-node, nodes: 1, options: { cdc: w } }, w: { serviceTime: 1ms }",
      "p: { calls: s, rate: 5/s, until: 65s, mix: { write: 100 }, keys: 500 }",
      "{ at: 19.9s, crash: w1 }",
    ] as const;
    expect(recoveryOf(...parts, "run: { until: 100s }")).toMatchObject({
      reason: expect.stringMatching(/continues to 200s.*Increase run\.until$/) as string,
      needsLongerRun: true,
    });
    expect(recoveryOf(...parts, "run: { until: 200s }")).toMatchObject({ kind: "not-recovered" });
  });

  it.each(["40s", "100s"])("does not suggest a longer run if the system has plateaued after %s", (until) => {
    const parts = [
      "s: { serviceTime: exponential(10ms), maxInFlight: 50 }",
      reads("rate: 50/s, policy: {}"),
      "{ at: 5s, load: p, to: 100/s }",
    ] as const;
    const recovery = recoveryOf(...parts, `run: { until: ${until} }`);
    expect(recovery).toMatchObject({
      kind: "inconclusive",
      reason: expect.stringContaining("does not decide it either") as string,
    });
    expect(recovery).toHaveProperty("reason", expect.not.stringContaining("Increase run.until"));
  });

  it("suggests less load if the system was overloaded before the fault", () => {
    const recovery = recoveryOf(
      "s: { serviceTime: 10ms }",
      reads("rate: 120/s, policy: {}"),
      "{ at: 10s, load: p, to: 100/s }",
    );
    expect(recovery).toMatchObject({
      kind: "inconclusive",
      needsLongerRun: false,
      reason: expect.stringMatching(/already risen before the fault. Keep the load below/) as string,
    });
  });
});

// The load is 5 requests per second. One of the 5 slots serves 4.7 or 5.2 per second, and three serve at least 14.
it.each(["210ms", "190ms"])(
  "requires spare capacity beyond the slots held by lost calls, with a service time of %s",
  (work) => {
    const text = scenarioOf(
      `s: { concurrency: 5, serviceTime: 1ms, calls: b, policy: {} }, b: { concurrency: 10, serviceTime: ${work} }`,
      reads("rate: 5/s, policy: {}"),
      "{ at: 10s, crash: b, for: 600ms }",
      'run: { until: 20s }\nmetrics: ["latency max from 0s to 11s"]',
    );
    const outcomes = Array.from({ length: 30 }, (_, seed) => {
      const { coverage, recovery } = resultOf(open(text), String(seed));
      return { stuck: Object.values(coverage)[0]!.inFlight, kind: recovery!.kind };
    });
    const kinds = (from: number, to: number): string[] =>
      outcomes.filter(({ stuck }) => stuck >= from && stuck <= to).map(({ kind }) => kind);
    expect(kinds(4, 4).length).toBeGreaterThan(3);
    expect(kinds(4, 5)).not.toContain("recovered");
    expect(new Set(kinds(1, 2))).toEqual(new Set(["recovered"]));
  },
);

it("names no operation when a retry storm fails all of them", () => {
  const recovery = recoveryOf(
    "s: { concurrency: 4, serviceTime: 20ms }",
    `p: { calls: s, rate: 150/s, mix: { read: 1, write: 1 }, ${RETRIES} }`,
    PAUSE,
  );
  expect(formatRecovery(recovery).reason).toMatch(/100% of the requests of "p" from \S+ s to \S+ s failed/);
  expect(formatRecovery(recovery).reason).not.toMatch(/read|write/);
});

describe("a system with periodic behavior", () => {
  const PAUSING = "s: { serviceTime: 10ms, pauses: { interval: 60s, duration: 8s } }";
  const LONG = "run: { until: 800s }";

  it("does not attribute its pauses to a harmless fault", () => {
    const clients = reads("rate: 20/s, policy: { timeout: 1s }");
    expect(recoveryOf(PAUSING, clients, "{ at: 10s, pause: s1, for: 100ms }", LONG)).toMatchObject({
      kind: "inconclusive",
      needsLongerRun: false,
      reason: expect.stringContaining("this also happens without the fault") as string,
    });
  });

  it("does not attribute periodic pauses to a harmless configuration change", () => {
    const clients = reads("rate: 20/s, policy: { timeout: 1s }");
    const recovery = recoveryOf(
      PAUSING,
      clients,
      "{ at: 10s, reconfigure: s, to: { serviceTime: 11ms } }",
      "run: { until: 600s }",
    );
    expect(formatRecovery(recovery).reason).toContain("this also happens without the fault");
  });

  it("still reports a fault that makes it worse", () => {
    const clients = reads("rate: 20/s, policy: { timeout: 1s }");
    expect(recoveryOf(PAUSING, clients, "{ at: 10s, load: p, to: 110/s }", "run: { until: 300s }").kind).toBe(
      "not-recovered",
    );
  });

  it.runIf(isThorough)(
    "reports no recovery if a fault makes the backlog of each pause last much longer",
    () => {
      // An 8 s pause queues 160 requests. The backlog drains in 2 s with a service time of 10 ms, and in 32 s with 40 ms.
      const clients = reads("rate: 20/s, policy: { timeout: 1s }");
      const recovery = recoveryOf(
        PAUSING,
        clients,
        "{ at: 10s, reconfigure: s, to: { serviceTime: 40ms } }",
        LONG,
      );
      expect(recovery.kind).toBe("not-recovered");
    },
  );

  it("does not mistake a flush interval for an overload", () => {
    const recovery = recoveryOf(
      "q: { program: cache, calls: d, writePolicy: write-behind, flushInterval: 30s }, d: { program: single-node, nodes: 1 }",
      "p: { calls: q, rate: 20/s, keys: 5000, mix: { write: 1 } }",
      "{ at: 10s, pause: q1, for: 1s }",
      "run: { until: 250s }",
    );
    expect(recovery.kind).toBe("recovered");
  });
});

describe("a time span with an explicit start", () => {
  const parts = [
    "s: { serviceTime: 10ms, concurrency: 4 }",
    reads("rate: 50/s, policy: { timeout: 1s }"),
  ] as const;

  it("measures from 0 s rather than from the end of the fault", () => {
    const rest = "run: { until: 40s }\nmetrics: [recovery-time, recovery-time from 0s]";
    expect(run(...parts, "{ at: 0s, crash: s, for: 5s }", rest).metrics).toEqual({
      "recovery-time": 0,
      "recovery-time from 0s": 5000,
    });
  });

  it.each([
    ["starts within 1 s", "{ at: 8500ms, crash: s, for: 6500ms }"],
    ["finds the system degraded", "{ at: 8s, crash: s, for: 3s }, { at: 11s, cut: [p, s], for: 4s }"],
  ])("counts a fault that %s", (_, faults) => {
    const { metrics } = run(...parts, faults, "run: { until: 30s }\nmetrics: [recovery-time from 8s]");
    expect(metrics).toEqual({ "recovery-time from 8s": 7000 });
  });

  it("counts the first fault of the run, however late it starts", () => {
    const rest =
      "run: { until: 40s }\nmetrics: [recovery-time from 0s, recovery-time from 5s, recovered from 5s]";
    expect(run(...parts, "{ at: 10s, crash: s, for: 5s }", rest).metrics).toEqual({
      "recovery-time from 0s": 15_000,
      "recovery-time from 5s": 10_000,
      "recovered from 5s": 1,
    });
  });

  it("does not mistake queueing before the first fault for an incident", () => {
    const metricsAt = (rate: number, seed: number): unknown =>
      run(
        "s: { serviceTime: 10ms }",
        `p: { calls: s, rate: ${rate}/s, policy: {} }`,
        "{ at: 10s, pause: s1, for: 10s }",
        `seed: ${seed}\nrun: { until: 60s }\nmetrics: [recovery-time from 0s, recovery-time from 0s to 9s]`,
      ).metrics;
    // At half load, the backlog of a 10 s pause drains in another 10 s. At 80%, it takes 40 s, until the end of the run.
    expect(metricsAt(50, 1)).toEqual({
      "recovery-time from 0s": expect.closeTo(30_000, -3.5),
      "recovery-time from 0s to 9s": 0,
    });
    expect(metricsAt(80, 6)).toMatchObject({ "recovery-time from 0s": null });
  });

  it.each(["recovery-time from 0s", "recovered from 0s", "recovery-time from 5s", "recovery-time from 8s"])(
    "reports a second incident within the span: %s",
    (metric) => {
      const rest = `run: { until: 40s }\nclaims: [{ description: C, expect: "metric(${metric}) > ${metric.startsWith("recovered") ? "0" : "1s"}" }]`;
      const faults = "{ at: 3s, crash: s, for: 1s }, { at: 10s, crash: s, for: 5s }";
      const claims = JSON.stringify(run(...parts, faults, rest).claims);
      expect(claims).toMatch(/later degraded (again )?until 15 s\. A fault starts at 10 s/);
    },
  );
});
