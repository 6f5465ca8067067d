import { expect, it } from "vitest";
import { steadyLatencies, type SteadyLatency } from "../../src/experiments/index.ts";
import { createRun, parseScenario } from "../../src/scenario/index.ts";

interface Variation {
  readonly work?: string;
  readonly services?: string;
  readonly calls?: string;
  readonly service?: string;
  readonly client?: string;
  readonly clients?: string;
  readonly faults?: string;
  readonly run?: string;
  readonly network?: string;
  readonly rest?: string;
}

async function estimate(variation: Variation): Promise<SteadyLatency> {
  return (await estimateAll(variation))["users"]!;
}

function estimateAll(variation: Variation): ReturnType<typeof steadyLatencies> {
  const {
    work = "exponential(10ms)",
    services = "",
    calls = "s",
    service = "",
    client = "rate: 50/s, policy: {}",
    clients = "",
    faults = "",
    run = "until: 30s",
    network = "",
    rest = "",
  } = variation;
  const text = `lightcone: 2
title: A queue
services: { s: { serviceTime: "${work}", ${service} }, ${services} }
clients: { users: { calls: ${calls}, mix: { read: 1 }, ${client} }, ${clients} }
network: { latency: 0, ${network} }
faults: [${faults}]
run: { ${run} }
${rest}
`;
  const scenario = parseScenario(text, "queue.yaml");
  if (!scenario.ok) throw new Error(scenario.error[0]!.problem);
  const main = createRun(scenario.value, { record: "full" });
  main.advance();
  return steadyLatencies(main, 0.99, (pilot) => pilot.advance());
}

it("covers the mean latency of M/M/1, 1 / (μ − λ)", async () => {
  const mean = await estimate({ run: "until: 250s" });
  expect(mean).toMatchObject({ kind: "found", successRatio: 1 });
  expect(mean.kind === "found" && [mean.low < 20, mean.high > 20]).toEqual([true, true]);
  expect(mean).not.toHaveProperty("caveat");
});

it("does not mistake a completed warm-up for rising latency", async () => {
  // 200 closed-loop clients use a service with concurrency 1, so each request after the first round takes 200 × 1 ms.
  const mean = await estimate({
    work: "1ms",
    client: "count: 200, thinkTime: 0ms, policy: {}",
    run: "until: 12s",
  });
  // The first round averages 100.5 ms, which lowers the mean of 12,000 requests by 1.7 ms.
  expect(mean.kind === "inconclusive" && mean.reason).toMatch(/no statistical basis.* is 198 ms$/);
});

it("limits the interval to the observed time if contention can make the system collapse", async () => {
  const mean = await estimate({
    service: "concurrency: 1000, contention: { halfSpeedAt: 10, exponent: 2 }",
    run: "until: 250s",
  });
  expect(mean.kind === "found" && mean.caveat).toMatch(
    /first 250s.*contention in "s".*collapse.*lightcone rare-event/,
  );
});

it.each<[string, Variation]>([
  ["overloaded", { client: "rate: 120/s, policy: {}" }],
  ["overloaded", { client: "rate: 150/s, policy: {}", service: "queueDiscipline: lifo" }],
  ["failed or are still in flight", { client: "rate: 50/s, policy: { timeout: 30ms }" }],
  ["failed or are still in flight", { service: "maxInFlight: 2" }],
  ["no request succeeded", { client: "rate: 50/s", faults: "{ at: 0s, crash: s }" }],
  ['the fault "pause s1 for 1s" at 5s', { faults: "{ at: 5s, pause: s1, for: 1s }" }],
  ["changes the system", { faults: "{ at: 5s, load: users, to: 20/s }" }],
  ['the request rate of "users" changes', { client: "rate: [[0s, 10/s], [20s, 50/s]]" }],
  ['"batch" sends requests during only part', { clients: "batch: { calls: s, rate: 5/s, from: 10s }" }],
  ['"s" pauses about every', { service: "pauses: { interval: 1h, duration: 1s }" }],
  [
    '"c" is still filling',
    {
      services: "c: { program: cache, calls: s, capacity: 100000 }",
      calls: "c",
      client: "rate: 50/s, keys: 100000, policy: {}",
    },
  ],
  ["using up its burst allowance", { service: "rateLimit: { rate: 1/s, burst: 100000 }" }],
  // Samples are taken a tenth as often after 600 s. The token bucket runs out at 1200 s, and the window quota at 2500
  // s.
  ...["rate: 1/s, burst: 1200", "rate: 5000/h, algorithm: fixed-window"].map((limit): [string, Variation] => [
    "using up its burst allowance",
    { service: `rateLimit: { ${limit} }`, client: "rate: 2/s, policy: {}", run: "until: 1000s" },
  ]),
  ['"batch" sends requests during only part', { clients: "batch: { calls: s, rate: 5/s, until: 40s }" }],
  ["has not settled", { service: "rateLimit: { rate: 1/s, burst: 1, blockDuration: 1h }" }],
  ...[
    ["mean latency changes", "concurrency: 10"],
    ["later requests fail", "concurrency: 100, rateLimit: { rate: 800/s, burst: 200 }"],
  ].map(([reason, service]): [string, Variation] => [
    reason!,
    {
      service: service!,
      client: "rate: 500/s, policy: {}",
      clients: "batch: { calls: s, rate: 450/s, mix: { read: 1 }, policy: {}, from: 31s }",
    },
  ]),
  ["Pareto distribution with shape 1.8", { work: "pareto(1ms, 1.8)" }],
  ["Pareto distribution with shape 2.5", { work: "mix(90% 1ms, 10% pareto(1ms, 2.5))" }],
  ["requests and needs about", { work: "pareto(1ms, 5)" }],
  // About 1,500 requests: 50 per second for 30 s.
  [
    'the call from "s" to "t" is expected 0.03',
    { service: "calls: { to: t, probability: 0.002%, policy: {} }", services: "t: { serviceTime: 20s }" },
  ],
  ...[
    "mix(99.99% 1ms, 0.01% 20s)",
    "percentiles(p0=1ms, p99.999=2ms, p100=1000s)",
    "lognormal(10us, 3)",
    "1ms + mix(50% 1ms, 50% 1ms + percentiles(p0=0ms, p99.999=1ms, p100=100s))",
  ].map((work): [string, { work: string }] => ['the tail of a distribution of "s" is expected', { work }]),
  [
    'the operation "write" of "batch" is expected 0.0',
    { clients: "batch: { calls: s, rate: 10/s, mix: { read: 9999, write: 1 } }" },
  ],
  // Each count is the declared rate times 30 s.
  ['a request of "batch" is expected 0.005 times', { clients: "batch: { calls: s, rate: 0.01/min }" }],
  ['a request of "batch" is expected 0.05 times', { clients: "batch: { calls: s, rate: [[0s, 0.1/min]] }" }],
  [
    'a request of "batch" is expected 0.5 times',
    { clients: "batch: { calls: s, rate: 9/s }", faults: "{ at: 0s, load: batch, to: 1/min }" },
  ],
  [
    'a request of "batch" is expected 0.0083 times',
    { clients: "batch: { calls: s, thinkTime: exponential(1h) }" },
  ],
  [
    "scripted operation at 20s",
    { clients: "batch: { calls: s, script: [{ at: 20s, client: batch1, read: x }] }" },
  ],
  [
    "a fixed number of `maxOperations`",
    { clients: "batch: { calls: s, rate: 5/s, overrides: { batch1: { maxOperations: 900 } } }" },
  ],
  ["the nemesis", { rest: "nemesis: { every: 100h, quietPeriod: 0s }" }],
  ...["loss", "duplicate", "reorder"].flatMap((key): [string, Variation][] => [
    [`\`${key}\` is expected 0.00`, { network: `${key}: 0.000001` }],
    [`\`${key}\` is expected 0.00`, { network: `clients: { ${key}: 0.000001 }` }],
  ]),
  [
    "`packet-loss` is expected 0.00",
    { faults: "{ at: 0s, packet-loss: [users, s], probability: 0.000001 }" },
  ],
  [
    'the tail of a distribution of "s"',
    { faults: '{ at: 0s, reconfigure: s, to: { serviceTime: "mix(99.99% 1ms, 0.01% 20s)" } }' },
  ],
  [
    "does not fire until 3600s",
    { service: "nodeOptions: { s1: { pauses: { interval: 1h, duration: 1s } } }" },
  ],
  ["less popular half of its keys", { client: "rate: 50/s, keys: 4, keyDistribution: zipf(10), policy: {}" }],
  ...[
    ['a request from "b" to s2 is expected 0.01', "weights: { s2: 0.00001 }"],
    ['the timer `interval` of "b" is expected 7.5 times', "healthCheck: { interval: 4s }"],
  ].map(([reason, option]): [string, Variation] => [
    reason!,
    { service: "replicas: 2", services: `b: { program: load-balancer, calls: s, ${option} }`, calls: "b" },
  ]),
  ...["rate: 5/s, from: 1h", "rate: [[0s, 0/s], [1h, 0/s], [2h, 5/s]]"].map((load): [string, Variation] => [
    '"late" starts sending requests at',
    {
      service: "concurrency: 100",
      client: "rate: 500/s, policy: {}",
      clients: `late: { calls: s, ${load} }`,
    },
  ]),
  // The beat periods are 1 / |30.001 − 30|, 1 / |60.01 − 2 × 30| and 1 / |2 × 45.001 − 3 × 30|.
  ...[
    ["30.001/s", "1000s"],
    ["60.01/s", "100s"],
    ["45.001/s", "500s"],
  ].map(([rate, period]): [string, Variation] => [
    `"users" and the arrivals of "batch" drift in and out of phase every ${period}`,
    {
      client: "rate: 30/s, arrivals: constant",
      clients: `batch: { calls: s, rate: ${rate}, arrivals: constant }`,
    },
  ]),
  [
    'the pauses of "s" drift in and out of phase every 1000s',
    { client: "rate: 5.001/s, arrivals: constant", service: "pauses: { interval: 1s, duration: 50ms }" },
  ],
  [
    "drift in and out of phase every 1000s",
    {
      client: "rate: 30/s, arrivals: constant",
      clients: "batch: { calls: s, rate: 10/s, arrivals: constant }",
      faults: "{ at: 0s, load: batch, to: 30.001/s }",
    },
  ],
  // Client groups with no system in common have no beat, so the only problem is too few requests.
  [
    "requests and needs about",
    {
      services: "t: { serviceTime: 1ms }",
      client: "rate: 30/s, arrivals: constant",
      clients: "batch: { calls: t, rate: 30.001/s, arrivals: constant, mix: { read: 1 } }",
    },
  ],
  // The run covers 30 beat periods, so the only problem is too few requests.
  [
    "requests and needs about",
    {
      work: "exponential(0.1ms)",
      client: "rate: 200/s, arrivals: constant",
      clients: "batch: { calls: s, rate: 201/s, arrivals: constant, mix: { read: 1 } }",
    },
  ],
  // The requests collide only after about 400 s.
  [
    "stay nearly in phase",
    {
      work: "1ms",
      client: "count: 1, thinkTime: 9ms, policy: {}",
      clients: "batch: { calls: s, rate: 99.999/s, arrivals: constant, from: 5ms, mix: { read: 1 } }",
      run: "until: 2s",
    },
  ],
  ["stopped early", { run: "until: 30s, limits: { events: 100 }" }],
])("is inconclusive with the reason: %s", async (reason, variation) => {
  const mean = await estimate(variation);
  expect(mean.kind === "inconclusive" && mean.reason).toContain(reason);
});

it("covers the mean when every branch is frequent", async () => {
  const mean = await estimate({
    work: "mix(90% 1ms, 10% 11ms)",
    service: "concurrency: 100",
    run: "until: 250s",
  });
  // Without queueing, the mean is 0.9 × 1 ms + 0.1 × 11 ms.
  expect(mean.kind === "found" && [mean.low < 2, mean.high > 2]).toEqual([true, true]);
});

it.each(["rate: 0/s", "rate: 5/s, from: 1h, until: 1h"])(
  "ignores an idle client group with %s",
  async (load) => {
    const means = await estimateAll({
      service: "concurrency: 100",
      client: "rate: 500/s, policy: {}",
      clients: `idle: { calls: s, ${load} }`,
    });
    expect(Object.keys(means)).toEqual(["users"]);
    const mean = means["users"]!;
    // Without queueing, the mean latency equals the mean service time.
    expect(mean.kind === "found" && [mean.low < 10, mean.high > 10]).toEqual([true, true]);
  },
);

it.each([
  "serviceTime: 'pareto(1ms, 1.5)'",
  "serviceTime: 1ms, pauses: { interval: 20s, duration: 1s }",
  "serviceTime: 1ms, pauses: { interval: 2000.1ms, duration: 1ms }",
  "program: cache, calls: s, ttl: 1h",
  "program: queue, consumer: s, ttl: 1h",
  "program: load-balancer, calls: s",
  "program: raft, nodes: 3",
  "program: primary-backup, nodes: 3",
])("gives the same estimate after adding an idle system with %s", async (options) => {
  const base = { service: "concurrency: 100", client: "rate: 500/s, policy: {}" };
  const alone = await estimate(base);
  expect(alone.kind).toBe("found");
  const idle = { services: `unused: { ${options} }`, clients: "idle: { calls: unused, rate: 0/s }" };
  expect(await estimate({ ...base, ...idle })).toEqual(alone);
});

it.each([
  ["0.25ms", "0s"],
  ["0.25ms", "500ms"],
])("gives a mean but no interval for constant arrivals that start at %s and %s", async (first, second) => {
  const mean = await estimate({
    work: "0.5ms",
    client: `rate: 500/s, arrivals: constant, from: ${first}, policy: {}`,
    clients: `other: { calls: s, mix: { read: 1 }, rate: 500/s, arrivals: constant, from: ${second}, policy: {} }`,
    run: "until: 6s",
  });
  // Each request arrives 0.25 ms after a request from the other group and waits for its remaining 0.25 ms of service
  // time.
  expect(mean.kind === "inconclusive" && mean.reason).toMatch(/no statistical basis.* is 0\.75 ms$/);
});

it("is inconclusive if the only cold start is in the warm-up", async () => {
  // With 13.5 requests in flight on average, the service is idle about every e^13.5 / 135 = 5,400 s.
  const mean = await estimate({
    work: "exponential(100ms)",
    service: "concurrency: 200, coldStart: 1s",
    client: "rate: 135/s, policy: {}",
  });
  expect(mean.kind === "inconclusive" && mean.reason).toMatch(/a cold start at .* occurred 1 time in/);
});

it("covers the mean when cold starts are frequent", async () => {
  const mean = await estimate({
    work: "exponential(1ms)",
    service: "coldStart: 2ms",
    client: "rate: 200/s, policy: {}",
    run: "until: 60s",
  });
  // M/M/1 with a constant setup time S: 1 / (μ − λ) + (2S + λS²) / (2 (1 + λS)) (Welch 1964).
  const exact = 1 / 0.8 + 4.8 / 2.8;
  expect(mean.kind === "found" && [mean.low < exact, mean.high > exact]).toEqual([true, true]);
});

it("covers the mean if no call through a circuit breaker can fail", async () => {
  const mean = await estimate({
    service: "concurrency: 100",
    client: "rate: 500/s, policy: { circuitBreaker: { consecutiveFailures: 5, openDuration: 30s } }",
    run: "until: 25s",
  });
  // With a concurrency of 100, no request waits, so the latency equals the service time.
  expect(mean.kind === "found" && [mean.low < 10, mean.high > 10]).toEqual([true, true]);
});

it("is inconclusive if a retry storm is possible, even though no request times out", async () => {
  const mean = await estimate({
    client: "rate: 60/s, policy: { timeout: 290ms, retry: { maxAttempts: 4, initialBackoff: 1ms } }",
    run: "until: 300s",
  });
  expect(mean.kind === "inconclusive" && mean.reason).toContain("may be only metastable");
});

it("is inconclusive if a circuit breaker opens only a few times", async () => {
  const mean = await estimate({
    service: "concurrency: 100",
    client:
      "rate: 100/s, policy: { timeout: 60ms, circuitBreaker: { consecutiveFailures: 1, openDuration: 10ms } }",
  });
  expect(mean.kind === "inconclusive" && mean.reason).toContain("the opening of a circuit breaker");
});

it.each<[string, Variation]>([
  [
    "a rate limit block at s1 did not occur in 100s",
    { service: "concurrency: 100, rateLimit: { rate: 5000/s, blockDuration: 60s }" },
  ],
  [
    "the opening of a circuit breaker at users1 did not occur in 100s",
    {
      client:
        "rate: 500/s, policy: { timeout: 110ms, circuitBreaker: { consecutiveFailures: 5, openDuration: 1s } }",
    },
  ],
  // The continuation of the run has 37,500 requests, of which a fraction e^-8.5 (about 8) time out.
  [
    'a retried request at "s" occurs',
    { client: "rate: 500/s, policy: { timeout: 85ms, retry: { maxAttempts: 3 } }" },
  ],
  // The cycle is 20.0001 ms, so the two groups first collide after about 1,800 s.
  [
    'the requests of "users" (every 20 ms per client) stay nearly in phase with the arrivals of "batch"',
    {
      work: "normal(1ms, 10us)",
      client: "count: 1, thinkTime: 19.0001ms, policy: {}",
      clients: "batch: { calls: s, rate: 50/s, arrivals: constant, from: 10ms, mix: { read: 1 } }",
    },
  ],
])("is inconclusive about an event that the run does not sample: %s", async (reason, variation) => {
  const mean = await estimate({
    service: "concurrency: 100",
    client: "rate: 500/s, policy: {}",
    run: "until: 25s",
    ...variation,
  });
  expect(mean.kind === "inconclusive" && mean.reason).toContain(reason);
});
