import { expect, it } from "vitest";
import { formatRecovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../open.ts";
import { verdictOf } from "./verdict.ts";
import { isThorough } from "../../thorough.ts";

it("reports the measured backlog if it has no clear trend", () => {
  expect(
    verdictOf(
      "q: { program: stream, partitions: 1, consumerGroups: { g: { consumer: s, maxPollInterval: 100ms } } }, s: { serviceTime: 5ms, concurrency: 4 }",
      "p: { calls: q, rate: 0.5/s, keys: 100, mix: { write: 1 } }",
      "{ at: 30s, reconfigure: s, to: { serviceTime: 200ms } }",
      45,
    ),
  ).toMatch(
    /"q" is [\d,]+ at 45 s and is not draining: it has a mean of [\d,]+ from 37.5 s to 45 s, up from a baseline of 0$/,
  );
});

it.each([
  ["write-behind", /^Keeping up: the fault or change persists$/],
  ["write-around", /^Keeping up: the fault or change persists/],
])("reports a cache with writePolicy: %s under a persistent change", (writes, verdict) => {
  expect(
    verdictOf(
      `q: { program: cache, calls: s, writePolicy: ${writes} }, s: { serviceTime: 5ms, concurrency: 4 }`,
      "p: { calls: q, rate: 20/s, keys: 1, mix: { write: 1 } }",
      "{ at: 5s, reconfigure: s, to: { serviceTime: 6ms } }",
      15,
    ),
  ).toMatch(verdict);
});

it("reports only once that a paused client has stopped", () => {
  expect(
    verdictOf(
      "s: { concurrency: 4, serviceTime: 10ms }",
      "p: { calls: s, rate: 50/s, policy: { timeout: 1s } }",
      "{ at: 10s, pause: p1 }",
      30,
    ),
  ).toMatch(/p1 has stopped, so its requests are missing from the load\. Keep the clients sending/);
});

it("does not suggest a longer run if some clients stay paused", () => {
  expect(
    verdictOf(
      "s: { serviceTime: 10ms }",
      "p: { calls: s, count: 2, rate: 50/s }",
      "{ at: 10s, pause: p1 }",
      20,
    ),
  ).toMatch(/p1 has stopped.*Keep the clients sending/);
});

it("reports a symptom common to several operations once", () => {
  expect(
    verdictOf(
      "s: { concurrency: 4, serviceTime: 5ms }",
      "p: { calls: s, rate: 50/s }",
      "{ at: 5s, reconfigure: s, to: { serviceTime: 30ms } }",
      15,
    ),
  ).toMatch(/: the mean latency of requests of "p" from 10 s to 15 s is [^,]+, up from [^,]+$/);
});

it("reports the recovery time as uncertain if the lookahead gives a different one", () => {
  const run = createRun(
    open(`lightcone: 2
title: T
network: { latency: 1ms }
services: { s: { serviceTime: exponential(10ms) } }
clients: { p: { calls: s, rate: 50/s, mix: { read: 100 }, policy: {} } }
faults: [{ at: 10s, load: p, to: 90/s }]
run: { until: 30s }`),
    { seed: "3" },
  );
  run.advance();
  const { title, reason } = formatRecovery(run.result().recovery!);
  expect(title).toMatch(/^Recovered after/);
  expect(reason).toMatch(
    /^counted from 10 s \(the load change of p1\); the backlog of "s" returned to normal last; the load change persists, and the mean latency [^;]*; the recovery time is uncertain: it is 0 ?\S* if the run continues to /,
  );
});

it("counts failures since the fault if none is recent, and omits the lookahead's verdict", () => {
  const verdict = verdictOf(
    "a: { concurrency: 8, serviceTime: 1ms, calls: b, policy: { timeout: 2s, bulkhead: 5 } }, b: { maxInFlight: gradient, replicas: 2, concurrency: 1, serviceTime: exponential(30ms), calls: db }, db: { program: single-node, nodes: 1 }",
    "p: { calls: a, rate: 10/s, keys: 30, mix: { read: 90, write: 10 }, policy: { preset: aws-sdk, timeout: 300ms } }",
    "{ at: 10s, packet-loss: [a1, b1], probability: 20% }",
    25,
  );
  expect(verdict).toMatch(
    /^Recovery inconclusive: [1-9][.\d]*% of the write requests of "p" from 10 s to 25 s failed/,
  );
  expect(verdict).not.toContain("Recovered");
});

it("ignores a crashed dependency with a call probability of 0%", () => {
  expect(
    verdictOf(
      "a: { serviceTime: 1ms, calls: [{ to: b, probability: 0% }] }, b: { serviceTime: 10ms }",
      "p: { calls: a, rate: 20/s, policy: { timeout: 1s } }",
      "{ at: 3s, crash: b1 }",
      10,
    ),
  ).toMatch(/^Keeping up/);
});

it("reports the failure rate of an unhealthy baseline", () => {
  // The load is 100 requests per second. The capacity is 50 before the change and 20 after it.
  expect(
    verdictOf(
      "s: { serviceTime: 20ms, maxInFlight: 2 }",
      "p: { calls: s, rate: 100/s, arrivals: constant, mix: { read: 1 }, policy: {} }",
      "{ at: 4s, reconfigure: s, to: { serviceTime: 50ms } }",
      12,
    ),
  ).toMatch(
    /^No recovery.* (79|80)[.\d]*% of the .* \((49|50)[.\d]*% failed among those completed from 2 s to 4 s\)/,
  );
});

it("names a backlog that also grows without the fault", () => {
  // The load is 20 messages per second. The capacity is 16 without the change and 5 with it.
  expect(
    verdictOf(
      "q: { program: queue, consumer: s, prefetch: 1 }, s: { serviceTime: 62ms }",
      "p: { calls: q, rate: 20/s, arrivals: constant, mix: { write: 1 } }",
      "{ at: 4s, reconfigure: s, to: { serviceTime: 200ms } }",
      20,
    ),
  ).toMatch(
    /^No recovery.*grew by 15[.\d]* per.*; even without the fault, the backlog of "q" grew by 4[.\d]* per/,
  );
});

it.each([
  ["rate: 20/s", "{ at: 10s, crash: s }, { at: 11s, load: p, to: 0/s }"],
  ["rate: [[0s, 20/s], [10s, 20/s], [11s, 0/s]]", "{ at: 10s, cut: [p, s] }"],
  ["rate: 5/s, until: 12s", "{ at: 10s, reconfigure: s, to: { serviceTime: 11ms } }"],
])("suggests more load instead of a longer run if the load has ended: %s, %s", (load, faults) => {
  const verdict = verdictOf("s: { serviceTime: 10ms }", `p: { calls: s, ${load} }`, faults, 30);
  expect(verdict).toMatch(/^Recovery inconclusive: .*Keep the clients sending/);
  expect(verdict).not.toContain("run.until");
});

it.each([
  ["every call times out", "30s", "reconfigure: s, to: { serviceTime: 500ms }", /^No recovery within 15 s/],
  ["the fault is over", "30s", "pause: s, for: 2s", /lasts 30s\. Increase run\.until$/],
  [
    "it outlasts the lookahead",
    "1h",
    "pause: s, for: 2s",
    /to 200s, but .* lasts 3600s\. Increase run\.until$/,
  ],
])("looks past an open circuit breaker if %s", (_, openFor, fault, verdict) => {
  const policy = `{ timeout: 100ms, circuitBreaker: { consecutiveFailures: 5, openDuration: ${openFor} } }`;
  expect(
    verdictOf(
      "s: { serviceTime: 10ms }",
      `p: { calls: s, rate: 20/s, policy: ${policy} }`,
      `{ at: 5s, ${fault} }`,
      20,
    ),
  ).toMatch(verdict);
});

it("reports two measurements instead of a trend for a noisy, slowly growing backlog", () => {
  // Three attempts at 67/s and one at 6/s exceed the capacity of 200/s by only 7/s.
  expect(
    verdictOf(
      "portal: { serviceTime: 20ms, concurrency: 4 }",
      "students: { calls: portal, rate: 67/s, policy: { timeout: 500ms, retry: { maxAttempts: 3 } } }, staff: { calls: portal, rate: 6/s, policy: {} }",
      "{ at: 10s, pause: portal1, for: 3s }",
      40,
    ),
  ).toMatch(/"portal" is [\d,]+ at 40 s, and was [\d,]+ halfway through the observation/);
});

it("suggests a longer run in an experiment if consumers are down and the load has ended", () => {
  expect(
    verdictOf(
      "s: { program: single-node, nodes: 1, options: { cdc: w } }, w: { serviceTime: 1ms }",
      "p: { calls: s, rate: 20/s, until: 38s, mix: { write: 1 }, keys: 500 }",
      "{ at: 10s, crash: w1 }",
      60,
    ),
  ).toMatch(/"w" is down or paused.*Increase run\.until$/);
});

it.each([
  "services: { s: { serviceTime: 1ms } }\nclients: { p: { calls: s, rate: 0/s } }",
  "cluster: { program: raft, nodes: 3 }\nworkload: { clients: 2, rate: 10/s, from: 5s }",
  "cluster: { program: raft, nodes: 3 }\nchecks: [convergence]",
])("does not pass a run without requests: %j", (body) => {
  expect(resultOf(open(`lightcone: 2\ntitle: T\n${body}\nrun: { until: 2s }`))).toMatchObject({
    verdict: "unknown",
    summary: { status: "unknown", title: "No request was sent" },
  });
});

it("describes slow work on shared cores without mentioning a timer", () => {
  // With 100 requests in progress, each takes 10 ms × 100 × (1 + 100²), or about 10,000 s.
  expect(
    verdictOf(
      "s: { concurrency: 100, serviceTime: 10ms, cores: 1, contention: { halfSpeedAt: 1, exponent: 2 } }",
      "p: { calls: s, rate: 2/s, policy: {} }",
      "{ at: 5s, load: p, to: 1000/s, for: 1s }",
      20,
    ),
  ).toMatch(
    /^Recovery inconclusive: .*no work in progress on s1 is due to finish until .*Increase run\.until$/,
  );
});

it("explains why a cooldown shorter than the lookahead still affects the verdict", () => {
  const verdict = verdictOf(
    "s: { serviceTime: 10ms, concurrency: 100 }",
    "p: { calls: s, rate: 10/s, policy: { timeout: 100ms, adaptiveThrottling: {} } }",
    "{ at: 10s, reconfigure: s, to: { maxInFlight: 1, concurrency: 1, serviceTime: 1s } }",
    30,
  );
  expect(verdict).toContain("lasts 120s, more than a quarter of the 290s observed");
  expect(verdict.split(", but ")).toHaveLength(2);
});

it("omits the starting point if the system recovers immediately from every change", () => {
  const faults =
    "{ at: 5s, reconfigure: s, to: { concurrency: 8 } }, { at: 7s, reconfigure: s, to: { queueDiscipline: lifo } }";
  expect(
    verdictOf("s: { serviceTime: 10ms, concurrency: 4 }", "p: { calls: s, rate: 20/s }", faults, 15),
  ).toBe("Keeping up: a fault or change persists");
});

it.each([
  // The network adds 2 ms to the service time.
  ["25ms", /^Keeping up: the fault or change persists, and the mean latency .* is 27 ms, up from 12 ms for /],
  ["5ms", /^Keeping up: the fault or change persists$/],
])("reports the latency under a persistent change to %s only if it is higher", (work, verdict) => {
  const change = `{ at: 5s, reconfigure: s, to: { serviceTime: ${work} } }`;
  expect(
    verdictOf("s: { concurrency: 50, serviceTime: 10ms }", "p: { calls: s, rate: 50/s }", change, 15),
  ).toMatch(verdict);
});

it.runIf(isThorough)("does not expect in-flight requests to drain at a service that has no queue", () => {
  // The database's queue holds 5 s of work, so no fetch completes in time. The event limit prevents the lookahead.
  const verdict = verdictOf(
    "web: { replicas: 4, concurrency: 200, serviceTime: 2ms, calls: mc }, mc: { program: cache, calls: db, capacity: 5000 }, db: { concurrency: 8, serviceTime: 20ms, maxInFlight: 2000 }",
    "users: { calls: web, rate: 200/s, keys: 2000, mix: { read: 100 }, policy: { timeout: 1s, retry: { maxAttempts: 3 } } }",
    "{ at: 15s, load: users, to: 1000/s, ramp: 5s }, { at: 40s, admin: mc, command: purge }",
    80,
    1_000_000,
  );
  expect(verdict).toMatch(/failed; the backlog of "db" is 1,99\d at 80 s/);
  expect(verdict).not.toContain('requests in "web"');
});

it("names a down dependency that only a few requests need", () => {
  expect(
    verdictOf(
      "api: { concurrency: 100, serviceTime: 1ms, calls: [{ to: pay, probability: 3% }], policy: { timeout: 50ms } }, pay: { serviceTime: 1ms }",
      "p: { calls: api, rate: 100/s, mix: { read: 1 } }",
      "{ at: 5s, crash: pay }",
      25,
    ),
  ).toMatch(/^Recovery inconclusive: "pay" is down or paused; [\d.]+% of the requests of "p" /);
});

it.each([
  // The request at the start of the pause waits for all 3 s of it.
  ["pause", /; of the [\d,]+ requests from 5 s to [78](\.\d)? s, the slowest took at least 3 s$/],
  // All requests sent during the 3 s are lost and time out after 5 s.
  [
    "crash",
    /; of the 150 requests from 5 s to 8 s, 150 failed or timed out and the slowest took at least 5 s$/,
  ],
])("reports the start of the recovery time and the impact of a %s", (kind, impact) => {
  const run = createRun(
    open(`lightcone: 2
title: T
network: { latency: 1ms }
services: { s: { concurrency: 4, serviceTime: 10ms } }
clients: { p: { calls: s, rate: 50/s, arrivals: constant, mix: { read: 1 }, policy: { timeout: 5s } } }
faults: [{ at: 5s, ${kind}: s, for: 3s }]
run: { until: 25s }`),
  );
  run.advance();
  const { detail } = run.result().summary;
  expect(detail).toContain(kind === "pause" ? 'counted from 8 s (the end of "pause s1")' : "from 8 s on");
  expect(detail).toMatch(impact);
});

it.each([
  // The crash kills the 20 requests of the preceding 2 s, and the one that starts at the same time as the crash.
  ["a crash", "connections: {}", /^of the 21 requests from 10 s to 12\.1 s, 21 failed or timed out$/],
  [
    "a crash and background failures",
    "loss: 1%",
    /^of the [\d,]+ requests from (\S+) s to 12\.1 s, \d+ failed or timed out; other failed requests: \d+ before \1 s and \d+ from 12\.1 s on$/,
  ],
])("accounts for every failed request of a run with %s", (_, network, expected) => {
  const run = createRun(
    open(`lightcone: 2
title: T
network: { latency: 1ms, ${network} }
services: { s: { concurrency: 100, serviceTime: 2s } }
clients: { p: { calls: s, rate: 10/s, arrivals: constant, mix: { read: 1 }, policy: { timeout: 2400ms } } }
faults: [{ at: 12s, crash: s, for: 10ms }]
run: { until: 60s }`),
  );
  run.advance();
  const { recovery, summary } = run.result();
  const impact = recovery?.kind === "recovered" ? recovery.impact! : "";
  expect(impact).toMatch(expected);
  const counts = Array.from(impact.matchAll(/(\d+) (failed|before|from)/g), ([, count]) => Number(count));
  expect(JSON.stringify(summary)).toContain(`succeeded, ${counts.reduce((a, b) => a + b)} failed`);
});

it("includes marginally slow requests in the impact", () => {
  // Each of the 50 requests sent during the crash is retried at least once, after the default timeout of 500 ms.
  const run = createRun(
    open(`lightcone: 2
title: T
services: { s: { serviceTime: 1ms } }
clients: { c: { calls: s, rate: 50/s, arrivals: constant, mix: { read: 1 } } }
faults: [{ at: 10s, crash: s1, for: 1s }]
run: { until: 20s }`),
  );
  run.advance();
  expect(run.result().summary.detail).toMatch(
    /; of the 50 requests from 10 s to 11 s, the slowest took at least 1 s$/,
  );
});

it.each([
  ["1ms", undefined],
  ["10s", "the only request from 70 s to 70.1 s took at least 11 s"],
])(
  "compares an operation that has no baseline with the other operations after a pause of %s",
  (duration, impact) => {
    const run = createRun(
      open(`lightcone: 2
title: T
services: { s: { concurrency: 10, serviceTime: 1s } }
clients:
  c: { calls: s, rate: 0.05/s, from: 5s, arrivals: constant, mix: { read: 1 }, policy: {} }
faults: [{ at: 70s, operation: c1, do: { write: [k, 1] } }, { at: 70500ms, pause: s1, for: ${duration} }]
run: { until: 600s }`),
    );
    run.advance();
    expect(run.result().recovery).toMatchObject({ kind: "recovered" });
    expect((run.result().recovery as { impact?: string }).impact).toBe(impact);
  },
);

it("compares each client group with its own baseline in the impact", () => {
  const run = createRun(
    open(`lightcone: 2
title: T
services: { fast: { concurrency: 4, serviceTime: 1ms }, slow: { concurrency: 100, serviceTime: 2s } }
clients:
  a: { calls: fast, rate: 10/s, arrivals: constant, mix: { read: 1 }, policy: {} }
  b: { calls: slow, rate: 10/s, arrivals: constant, mix: { read: 1 }, policy: {} }
faults: [{ at: 10s, pause: fast, for: 1s }, { at: 10s, pause: slow, for: 1ms }]
run: { until: 60s }`),
  );
  run.advance();
  expect(run.result().summary.detail).toMatch(/the slowest took at least 1 s$/);
});

it("reports no recovery time if a longer run contradicts it", () => {
  const resultUntil = (until: string) => {
    const run = createRun(
      open(`lightcone: 2
title: A lease that ends late in the run
services: { q: { program: queue, consumer: w, visibilityTimeout: 30s }, w: { replicas: 2, serviceTime: 10ms } }
clients: { c: { count: 3, calls: q, rate: 10/s, mix: { write: 100 } } }
faults: [{ at: 42s, crash: w1 }]
run: { until: ${until} }
metrics: [recovery-time]
claims:
  - { description: Within a minute., expect: "metric(recovery-time) < 60s" }
  - { description: Within 10 s., expect: "metric(recovery-time) < 10s" }`),
    );
    run.advance();
    return run.result();
  };
  const { metrics, recovery, whyUnknown, claims } = resultUntil("80s");
  expect(metrics["recovery-time"]).toBeNull();
  expect(whyUnknown?.["recovery-time"]).toMatch(/but 30\.\d s if it continues/);
  expect(formatRecovery(recovery!).title).toMatch(/^Caught up after 0 ms to 30\.\d s$/);
  expect(claims.map(({ verdict }) => verdict)).toEqual(["valid", "unknown"]);
  // The message in flight at the crash is redelivered after the visibility timeout of 30 s.
  expect(resultUntil("120s").metrics["recovery-time"]).toBeCloseTo(30_000, -3);
});

it("cites the long queue of a blocked caller instead of the short one at its dependency", () => {
  expect(
    verdictOf(
      "api: { concurrency: 12, serviceTime: 0, calls: db, maxInFlight: 300 }, db: { concurrency: 2, serviceTime: 50ms }",
      "c: { calls: api, rate: 25/s, policy: { timeout: 1s, retry: { maxAttempts: 3 } } }",
      "{ at: 8s, pause: db, for: 3s }",
      30,
    ),
  ).toMatch(/^No recovery.*the backlog of "api" is 2\d\d/);
});
