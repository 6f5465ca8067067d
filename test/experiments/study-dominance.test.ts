import { expect, it } from "vitest";
import { Study } from "../../src/experiments/index.ts";
import { runStudyJob } from "../../src/experiments/study/jobs.ts";
import { study } from "../../src/index.ts";

// Both designs acknowledge a message at once, and the smaller one costs less. A worker handles 10 messages per second.
it.each([
  ["5/s", "require: metric(availability) > 90%", ["one worker"]],
  ["15/s", "require: metric(availability) > 90%", []],
  ["5/s", "maximize: availability", ["one worker"]],
  ["15/s", "maximize: availability", []],
])("a cheaper design dominates only if it keeps up with %s (%s)", async (rate, criterion, dominatedBy) => {
  const { candidates } = await study(`lightcone: 2
title: Test
prices: { replicaHour: 1 }
services:
  jobs: { program: queue, consumer: worker, prefetch: 1 }
  worker: { replicas: 1, concurrency: 1, serviceTime: 100ms }
clients: { users: { calls: jobs, rate: ${rate}, arrivals: constant, mix: { write: 1 } } }
network: { latency: 0ms }
run: { until: 30s }
study:
  seeds: 3
  candidates: { one worker: {}, three workers: { services.worker.replicas: 3, services.jobs.prefetch: 3 } }
  ${criterion}
`);
  expect(candidates[1]!.dominatedBy).toEqual(dominatedBy);
});

it.each([
  ["{ run.until: 20s }", "{}", []],
  ["{}", "{ b: { faults: [{ at: 1s, crash: api, for: 100ms }] } }", []],
  ["{ services.api.concurrency: 9 }", "{ b: { faults: [{ at: 1s, crash: api, for: 100ms }] } }", ["b"]],
])(
  "a candidate %s with the overrides %s dominates only as another design",
  async (b, overrides, dominatedBy) => {
    const { candidates, headline } = await study(`lightcone: 2
title: Test
services: { api: { concurrency: 8, serviceTime: 10ms } }
clients: { users: { calls: api, rate: 50/s, policy: { timeout: 200ms } } }
run: { until: 5s }
study:
  seeds: 3
  candidates: { a: {}, b: ${b} }
  scenarios: { crash: { faults: [{ at: 1s, crash: api, for: 2s }], overrides: ${overrides}, maximize: availability } }
`);
    expect(candidates[0]!.dominatedBy).toEqual(dominatedBy);
    expect(headline.includes("under different conditions")).toBe(dominatedBy.length > 0);
  },
);

it("does not pass a candidate whose long runs have not started when the study stops", () => {
  const text = `lightcone: 2
title: Test
services: { api: { serviceTime: 1ms } }
clients: { users: { calls: api, rate: 100/s } }
run: { until: 2s }
study:
  seeds: 3
  candidates: { first: {}, last: { services.api.concurrency: 9 } }
  require: metric(availability) > 90%`;
  const experiment = new Study();
  // The plan and the normal runs finish, and then only one long run.
  for (const count of [1, 6, 1])
    experiment.take(
      experiment
        .next()
        .slice(0, count)
        .map((job) => {
          const result = runStudyJob({ file: "test.yaml", text, set: [] }, job);
          if (!result.ok) throw new Error(result.error[0]!.problem);
          return result.value;
        }),
    );
  expect(experiment.result()!.candidates.map(({ verdict }) => verdict)).toEqual(["valid", "unknown"]);
});

it.each([
  ["goodput", 90, 100],
  // 2,628,000 seconds a month at 100 requests per second. The second hop starts 1 s late.
  ["request-cost", 0.9 * 262.8, 262.8],
])("does not rank designs by the %s of requests that complete after the run", async (metric, low, high) => {
  const { candidates } = await study(`lightcone: 2
title: Test
prices: { millionRequests: { db: 1 } }
services:
  api: { concurrency: 1000, endpoints: { get: [{ serviceTime: 1ms }, { call: db }] } }
  db: { concurrency: 1000, serviceTime: 1us }
clients: { users: { calls: api, rate: 100/s, arrivals: constant, mix: { get: 1 }, policy: { timeout: 5s } } }
network: { latency: 0ms }
run: { until: 10s }
study:
  seeds: 3
  candidates: { fast: {}, slow: { services.api.endpoints.get: [{ serviceTime: 1s }, { call: db }] } }
  scenarios: { pause: { faults: [{ at: 3s, pause: db, for: 10ms }], ${metric === "goodput" ? "maximize" : "minimize"}: ${metric} } }
`);
  const [fast, slow] = candidates.map(({ scenarios }) => scenarios[0]!.criteria[0]!);
  expect(slow!.range![0] / low).toBeCloseTo(1, 2);
  expect(slow!.range![1] / high).toBeCloseTo(1, 2);
  expect([fast, slow].map((one) => one!.versusBest?.order)).not.toContain("worse");
});

it("does not confirm a cost while a stopped consumer defers the billed work", async () => {
  const { candidates } = await study(`lightcone: 2
title: Test
prices: { millionRequests: { db: 100 } }
services:
  jobs: { program: queue, consumer: worker }
  worker: { serviceTime: 5ms, calls: db }
  db: { serviceTime: 1ms }
clients: { users: { calls: jobs, rate: 50/s, mix: { write: 1 } } }
faults: [{ at: 0s, crash: worker }]
run: { until: 10s }
study: { seeds: 3, require: "metric(cost) < 8000" }
`);
  expect(candidates[0]!.verdict).toBe("unknown");
});

it.each([
  ["read", "unknown"],
  ["write", "valid"],
])("confirms that no write is lost only if there are writes (%s)", async (operation, verdict) => {
  const { candidates } = await study(`lightcone: 2
title: Test
services: { db: { program: raft, nodes: 3 } }
clients: { users: { calls: db, rate: 20/s, from: 1s, mix: { ${operation}: 1 } } }
run: { until: 3s }
study: { seeds: 3, require: "metric(discarded-writes) == 0" }
`);
  expect(candidates[0]!.verdict).toBe(verdict);
});

it("warns if a fault replaces the setting in which the candidates differ", async () => {
  const { notes } = await study(`lightcone: 2
title: Test
services: { api: { serviceTime: 1ms } }
clients: { users: { calls: api, rate: 20/s } }
faults: [{ at: 1s, reconfigure: api, to: { serviceTime: 5ms } }]
run: { until: 2s }
study: { seeds: 1, candidates: { a: {}, b: { services.api.serviceTime: 2ms } }, minimize: latency p50 }
`);
  expect(notes).toContainEqual(expect.stringMatching(/^"b".*replaces services.api.serviceTime/));
});

// The means are 90 ms and 125 ms, but few runs reach the tail that makes the second one higher.
it("neither confirms nor ranks means that depend on an unsampled tail", async () => {
  const { candidates } = await study(`lightcone: 2
title: Test
services: { api: { concurrency: 10000, serviceTime: "lognormal(1ms, 3)" } }
clients: { users: { calls: api, rate: 50/s, policy: { timeout: 1h } } }
network: { latency: 0ms }
run: { until: 10s }
study:
  seeds: 5
  candidates: { lighter: {}, heavier: { services.api.serviceTime: "lognormal(5us, 4.5)" } }
  require: metric(latency mean) < 110ms
`);
  expect(candidates.map(({ verdict, dominatedBy }) => [verdict, dominatedBy])).toEqual([
    ["unknown", []],
    ["unknown", []],
  ]);
});

it("bills the reads of a quorum store whether or not their keys have been written", async () => {
  const { candidates } = await study(`lightcone: 2
title: Test
prices: { crossRegionGB: 1 }
services: { db: { program: quorum, nodes: 3, valueSize: 10kB } }
network: { regions: { a: [db1], b: [db2], c: [db3] } }
clients: { users: { calls: db, rate: 100/s, arrivals: constant, keys: 5000, mix: { read: 1 } } }
run: { until: 2s }
study: { seeds: 1, minimize: traffic-cost }
`);
  // Two remote replicas return 10 kB for each read, and a month has 2,628,000 s. Headers add about 2%.
  const expected = (2 * 10e3 * 100 * 2_628_000) / 1e9;
  expect(candidates[0]!.scenarios[0]!.criteria[0]!.estimate!.value / expected).toBeCloseTo(1, 1);
});

// Anti-entropy sends all keys of each range that differs, so its traffic grows with the number of written keys.
it.each([
  [100_000, "unknown"],
  [2, "valid"],
])("confirms a cost only if it has settled (%i keys)", async (keys, verdict) => {
  const { candidates } = await study(`lightcone: 2
title: Test
prices: { crossRegionGB: 1 }
services: { db: { program: quorum, nodes: 3, valueSize: 10kB, options: { antiEntropyInterval: 100ms } } }
network: { latency: "uniform(1ms, 100ms)", regions: { a: [db1], b: [db2], c: [db3] } }
clients: { users: { calls: db, rate: 50/s, arrivals: constant, keys: ${keys}, mix: { write: 1 } } }
run: { until: 8s }
study: { seeds: 3, require: "metric(traffic-cost) < 100000" }
`);
  expect(candidates[0]!.verdict).toBe(verdict);
});

// 100 requests per second cost 262.8 per month.
it.each([
  ["cost", "unknown"],
  ["cost to 5s", "invalid"],
])("does not let an idle end of the run lower %s below a limit", async (metric, verdict) => {
  const { candidates } = await study(`lightcone: 2
title: Test
prices: { millionRequests: 1 }
services: { api: { serviceTime: 1ms } }
clients: { users: { calls: api, rate: 100/s, arrivals: constant, until: 5s } }
run: { until: 10s }
study: { seeds: 3, require: "metric(${metric}) < 200" }
`);
  expect(candidates[0]!.verdict).toBe(verdict);
});

it("compares the cost in the first quality scenario without faults", async () => {
  const { candidates } = await study(`lightcone: 2
title: Test
prices: { replicaHour: 1 }
services: { api: { serviceTime: 1ms } }
clients: { users: { calls: api, rate: 20/s, policy: { timeout: 1s } } }
run: { until: 2s }
study:
  seeds: 1
  scenarios: { outage: { faults: [{ at: 1s, crash: api }] }, normal: {} }
  maximize: availability
`);
  expect(candidates[0]!.scenarios.map(({ criteria }) => criteria.map(({ metric }) => metric))).toEqual([
    ["availability"],
    ["availability", "cost"],
  ]);
});

it("ignores a restated default, and compares a cost with a tied candidate that passes", async () => {
  const { candidates, sensitivityPoints } = await study(`lightcone: 2
title: Test
prices: { replicaHour: 1 }
services: { api: { concurrency: 8, serviceTime: 50ms } }
clients: { users: { calls: api, rate: 20/s } }
run: { until: 5s }
study:
  seeds: 3
  candidates:
    slow: { services.api.replicas: 1 }
    fast: { services.api.serviceTime: 5ms }
    double: { services.api.serviceTime: 5ms, services.api.replicas: 2 }
  require: metric(latency p50) < 20ms
`);
  expect(sensitivityPoints[0]!.title).toBe('"fast" instead of "slow" (services.api.serviceTime)');
  expect(candidates[2]!.scenarios[0]!.criteria[1]!.versusBest).toMatchObject({
    name: "fast",
    order: "worse",
  });
});
