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
