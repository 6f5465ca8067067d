import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import {
  formatMitigationCells,
  formatMitigationNotes,
  MitigationComparison,
} from "../../src/experiments/index.ts";
import {
  runMitigationJob,
  type MitigationPlan,
  type MitigationRun,
} from "../../src/experiments/mitigations/jobs.ts";
import { mitigate, simulate } from "../../src/index.ts";
import { SHOP } from "../scenario/recovery/shop.ts";
import { isThorough } from "../thorough.ts";

function planOf(text: string): MitigationPlan {
  const plan = runMitigationJob({ file: "test.yaml", text, set: [] }, { kind: "plan" });
  if (!plan.ok || plan.value.kind !== "plan") throw new Error(JSON.stringify(plan));
  return plan.value;
}

const gallery = (name: string): string => readFileSync(`scenarios/overload/${name}.yaml`, "utf8");

const settingsOf = ({ variants }: MitigationPlan): Record<string, Record<string, string>> =>
  Object.fromEntries(variants.map(({ name, set }) => [name, Object.fromEntries(set)]));

/** Serves 100 requests per second. Three attempts of 60 requests per second exceed that. */
const SMALL = `lightcone: 2
title: A small shop
services:
  shop: { concurrency: 2, serviceTime: constant(20ms) }
clients:
  people: { calls: shop, rate: 60/s, policy: { timeout: 400ms, retry: { maxAttempts: 3 } } }
faults:
  - { at: 3s, pause: shop, for: 1s }
run: { until: 12s }
claims:
  - { description: Clients do not retry., with: { clients.people.policy.retry.maxAttempts: 1 }, expect: metric(recovered) == 1 }
  - { description: It has fewer requests., with: { clients.people.rate: 20/s }, expect: metric(recovered) == 1 }
  - { description: It has no fault., with: { faults: [] }, expect: metric(availability) == 1 }
`;

test("derives the values of the mitigations from the diagnosis", () => {
  const shop = settingsOf(planOf(SHOP));
  expect(shop).toMatchObject({
    "Load shedding": { "services.frontend.queueTimeout": "500ms" },
    "LIFO queue": { "services.frontend.queueDiscipline": "lifo" },
    "Fewer attempts": { "clients.users.policy.retry.maxAttempts": "1" },
    "More capacity": { "services.payments.concurrency": "16" },
    "Queue timeout at the bottleneck": { "services.payments.queueTimeout": expect.stringMatching(/^\d+ms$/) },
  });
  expect(Object.keys(shop["Load shedding at every tier"]!).sort()).toEqual(
    ["checkout", "frontend", "payments"].map((name) => `services.${name}.queueTimeout`),
  );
  expect(shop["Larger bottleneck"]).toEqual({ "services.payments.concurrency": "16" });
  const plan = planOf(SMALL);
  // 100 requests per second drain 20 requests in half of the timeout, and 90% of the capacity is 90 per second.
  expect(settingsOf(plan)).toMatchObject({
    "Bounded queue": { "services.shop.queueSize": "20" },
    "Rate limit": { "services.shop.rateLimit": "90/s" },
  });
  // One claim repeats a standard mitigation, and the others change the problem.
  expect(plan.variants).toHaveLength(11);
  expect(plan.skipped).toEqual([
    { name: "Request coalescing", reason: "no cache is in front of the bottleneck" },
    { name: "Lower prefetch", reason: "no queue's redeliveries were found to load the bottleneck" },
    { name: "No hedging", reason: "no caller on the way to the bottleneck hedges" },
    { name: "Health checks", reason: "no fault affects a load balancer's backend that has several replicas" },
    {
      name: "Least connections",
      reason: "the bottleneck is not an unevenly loaded service behind a load balancer",
    },
  ]);
});

const queued = (concurrency: number): string => `lightcone: 2
title: A queue
services:
  jobs: { program: queue, consumer: worker, prefetch: 1 }
  worker: { concurrency: ${concurrency}, serviceTime: constant(20ms) }
clients: { producers: { calls: jobs, rate: 80/s, arrivals: constant, mix: { write: 1 } } }
network: { latency: 100us }
run: { until: 6s }
`;

test("raises a queue's prefetch, and ranks by a backlog that producers do not notice", async () => {
  expect(settingsOf(planOf(queued(1)))["More capacity"]).toEqual({
    "services.worker.concurrency": "2",
    "services.jobs.prefetch": "2",
  });
  const { headline, baseline, mitigations } = await mitigate(queued(16), { seeds: 5 });
  expect(headline).toBe("More capacity leaves the fewest undelivered messages without losing availability");
  expect(mitigations[0]!.set).toEqual([["services.jobs.prefetch", "2"]]);
  // 80 messages arrive per second and one leaves every 20.2 ms, for 6 s.
  expect(baseline!.backlog!.value).toBeCloseTo(6 * (80 - 1 / 0.0202), -1);
  expect(mitigations[0]!.backlog!.value).toBeLessThan(10);
});

const system = (services: string, clients: string, faults = ""): string =>
  `lightcone: 2\ntitle: T\nservices: { ${services} }\nclients: { u: { ${clients} } }\nfaults: [${faults}]\nrun: { until: 40s }`;

test("changes a setting in the reconfigure fault that replaces it", () => {
  const db = "db: { concurrency: 4, serviceTime: constant(400ms) }";
  const retries = "{ at: 4s, reconfigure: u, to: { policy: { timeout: 1s, retry: { maxAttempts: 4 } } } }";
  const storm = planOf(
    system(db, "calls: db, rate: 6/s, policy: { timeout: 1s }", `${retries}, { at: 8s, pause: db, for: 4s }`),
  );
  expect(settingsOf(storm)).toMatchObject({
    "Fewer attempts": { "faults[0].to.policy.retry.maxAttempts": "1" },
    "Deadline propagation": { "faults[0].to.policy.propagateDeadline": "true" },
  });
  const shrunk = planOf(
    system(db, "calls: db, rate: 4/s", "{ at: 4s, reconfigure: db1, to: { concurrency: 1 } }"),
  );
  expect(shrunk.variants.find(({ name }) => name === "More capacity")).toEqual({
    name: "More capacity",
    change: "2× concurrency at db, from the reconfiguration at 4 s",
    set: [["faults[0].to.concurrency", "2"]],
  });
  const rollback =
    "{ at: 4s, reconfigure: db, to: { concurrency: 1 } }, { at: 8s, reconfigure: db, to: { concurrency: 4 } }";
  const restored = planOf(system(db, "calls: db, rate: 12/s, policy: {}", rollback));
  expect(restored.variants.find(({ name }) => name === "More capacity")).toEqual({
    name: "More capacity",
    change: "2× concurrency at db, except after the reconfiguration at 4 s",
    set: [
      ["services.db.concurrency", "8"],
      ["faults[1].to.concurrency", "8"],
    ],
  });
});

test("raises only the limit that a bad change set, and neither adds nor tightens one", () => {
  const faults = ["1/s", "1000/s"].map(
    (rate, at) => `{ at: ${10 + 10 * at}s, reconfigure: db, to: { rateLimit: ${rate} } }`,
  );
  const plan = planOf(
    system("db: { concurrency: 50 }", "calls: db, rate: 20/s, policy: { timeout: 1s }", faults.join()),
  );
  expect(settingsOf(plan)["More capacity"]).toEqual({ "faults[0].to.rateLimit": "2/s" });
});

test("changes the retries of a client that overrides its group's policy", () => {
  const plan = planOf(
    system(
      "db: { concurrency: 1, serviceTime: constant(100ms) }",
      "calls: db, count: 2, rate: 6/s, policy: { timeout: 1s }, overrides: { u1: { policy: { retry: { maxAttempts: 6 } } } }",
      "{ at: 5s, pause: db, for: 5s }",
    ),
  );
  expect(settingsOf(plan)["Fewer attempts"]).toEqual({
    "clients.u.overrides.u1.policy.retry.maxAttempts": "1",
  });
  expect(settingsOf(plan)["Deadline propagation"]).toEqual({ "clients.u.policy.propagateDeadline": "true" });
});

test("sizes the limits of a replica by the saturated replicas", () => {
  const plan = planOf(
    system(
      "lb: { program: load-balancer, calls: db, weights: { db1: 8 } }, db: { replicas: 3, concurrency: 1, serviceTime: constant(200ms) }",
      "calls: lb, rate: 9/s, policy: { timeout: 2s }",
    ),
  );
  // A replica serves 5 requests per second, and 5 requests in half of the timeout.
  expect(settingsOf(plan)).toMatchObject({
    "Rate limit": { "services.db.rateLimit": "4.5/s" },
    "Bounded queue": { "services.db.queueSize": "5" },
    "Least connections": { "services.lb.algorithm": "least-connections" },
  });
});

test("makes a failover policy wait after a timeout", async () => {
  const policy =
    "policy: { preset: failover, timeout: 200ms, deadline: 1s, retry: { maxAttempts: unlimited } }";
  const text = system(
    "db: { concurrency: 1, serviceTime: constant(100ms) }",
    `calls: db, rate: 7/s, ${policy}`,
    "{ at: 2s, pause: db, for: 2s }",
  );
  const set = settingsOf(planOf(text))["Backoff with jitter"]!;
  const attempts = async (changes: typeof set): Promise<number> =>
    (await simulate(text, { set: { ...changes, metrics: "[offered-load]" } })).metrics["offered-load"]!;
  // Five attempts of 200 ms fit in the deadline. With mean waits of 100 ms and 200 ms between them, about three do.
  expect((await attempts({})) / 7).toBeCloseTo(5, 0);
  expect((await attempts(set)) / 7).toBeCloseTo(3, 0);
});

test("lowers limits that are too high, from the start and in every reconfigure", () => {
  const plan = planOf(
    system(
      "db: { concurrency: 1, serviceTime: constant(200ms), rateLimit: 20/s, queueTimeout: 100s }",
      "calls: db, rate: 8/s, policy: { timeout: 2s }",
      "{ at: 20s, reconfigure: db, to: { queueSize: 1000 } }",
    ),
  );
  expect(settingsOf(plan)).toMatchObject({
    "Rate limit": { "services.db.rateLimit": "4.5/s" },
    "Load shedding": { "services.db.queueTimeout": "1s" },
    "Bounded queue": { "services.db.queueSize": "5", "faults[0].to.queueSize": "5" },
  });
});

test("counts dropped messages as undelivered, and does not propose to drop more", async () => {
  const text = queued(16).replace("prefetch: 1", "prefetch: 1, maxLength: 100, overflow: drop-oldest");
  const { baseline, skipped } = await mitigate(text, { seeds: 1 });
  expect(baseline!.backlog!.value).toBeCloseTo(6 * (80 - 1 / 0.0202), -1);
  expect(skipped).toContainEqual({ name: "Bounded queue", reason: "it would drop acknowledged messages" });
});

test.runIf(isThorough)(
  "removes hedging, adds health checks, and limits a rate below one request per second",
  () => {
    const plan = planOf(
      system(
        "lb: { program: load-balancer, calls: db, policy: { timeout: 60s } }, db: { replicas: 2, concurrency: 1, serviceTime: constant(1s) }",
        "calls: lb, rate: 4/s, policy: { timeout: 5s, hedging: { delay: 2s } }",
        "{ at: 2s, crash: db1 }",
      ),
    );
    expect(plan.diagnosis!.detail).toContain("1 of the 2 replicas of db is down or paused.");
    expect(settingsOf(plan)).toMatchObject({
      "No hedging": { "clients.u.policy": "{ timeout: 5s }" },
      "Health checks": { "services.lb.healthCheck": "{ interval: 2500ms, timeout: 2500ms }" },
      "Rate limit": { "services.db.rateLimit": expect.stringMatching(/^0\.(8[5-9]|9[0-5]?)\/s$/) },
    });
  },
);

test("limits the retries of every tier if their load cannot be measured", async () => {
  const text = system(
    "api: { concurrency: 16, serviceTime: 0, calls: [db, db] }, db: { concurrency: 1, serviceTime: constant(100ms) }",
    "calls: api, rate: 3/s, arrivals: constant, policy: { timeout: 1s, retry: { maxAttempts: 3 } }",
    "{ at: 6s, pause: db, for: 6s }",
  );
  const plan = planOf(text);
  // Before the fault, 6 calls per second keep the database 60% busy, so it can take 5 requests per second.
  expect(plan.diagnosis).toMatchObject({
    headline: "Retries keep db saturated",
    detail: expect.stringContaining("without retries, db keeps up at a load of 6 req/s"),
  });
  expect(settingsOf(plan)["Fewer attempts"]).toMatchObject({
    "clients.u.policy.retry.maxAttempts": "1",
    "services.api.policy.retry.maxAttempts": "1",
  });
});

test("changes the options that single nodes override", () => {
  const db =
    "db: { concurrency: 8, serviceTime: constant(400ms), nodeOptions: { db1: { cores: 1, queueSize: 1000 } } }";
  const settings = settingsOf(planOf(system(db, "calls: db, rate: 4/s, policy: { timeout: 4s }")));
  expect(settings["More capacity"]).toEqual({ "services.db.nodeOptions.db1.cores": "2" });
  expect(settings["Bounded queue"]).toEqual({
    "services.db.queueSize": "5",
    "services.db.nodeOptions.db1.queueSize": "5",
  });
});

test("addresses the redeliveries of a queue that is overloaded even without them", () => {
  const plan = planOf(
    system(
      "q: { program: queue, consumer: w, visibilityTimeout: 2s, prefetch: 30 }, w: { concurrency: 1, serviceTime: constant(200ms) }",
      "calls: q, rate: 8/s, mix: { write: 1 }",
    ),
  );
  expect(settingsOf(plan)).toMatchObject({
    "Lower prefetch": { "services.q.prefetch": "1" },
    "Rate limit": { "clients.u.policy.rateLimit": "4.5/s" },
  });
  expect(plan.skipped).toContainEqual({
    name: "Retry budget",
    reason: "no retries were found on the way to the bottleneck",
  });
});

test("raises a bulkhead that rejects calls, and the concurrency that a node overrides", () => {
  const bulkhead = planOf(
    system(
      "api: { concurrency: 50, serviceTime: 0, calls: db, policy: { bulkhead: 1 } }, db: { concurrency: 10, serviceTime: 300ms }",
      "calls: api, rate: 10/s, policy: {}",
    ),
  );
  // Erlang's loss formula for one server: 3 / (1 + 3) of the calls are rejected.
  expect(bulkhead.diagnosis).toMatchObject({
    headline: "The bottleneck is the bulkhead of api",
    detail: expect.stringMatching(/delayed or rejected 7\d%/),
  });
  expect(settingsOf(bulkhead)["More capacity"]).toEqual({
    "services.api.policy.bulkhead.maxConcurrent": "8",
  });
  const db = "db: { concurrency: 4, serviceTime: 400ms, nodeOptions: { db1: { concurrency: 1 } } }";
  expect(settingsOf(planOf(system(db, "calls: db, rate: 4/s, policy: {}")))["More capacity"]).toMatchObject({
    "services.db.nodeOptions.db1.concurrency": "2",
  });
});

test("ends a redelivery loop with a lower prefetch, and says which mitigations made no difference", async () => {
  const text = system(
    "q: { program: queue, consumer: worker, visibilityTimeout: 1s, maxDeliveries: 5, prefetch: 20 }, worker: { concurrency: 1, serviceTime: constant(120ms) }",
    "calls: q, rate: 5/s, mix: { write: 1 }, policy: { timeout: 2s }",
    "{ at: 5s, pause: worker, for: 5s }",
  );
  const ranking = await mitigate(text, { seeds: 1 });
  expect(ranking.baseline!.recovered!.count).toBe(0);
  expect(ranking.mitigations.find(({ name }) => name === "Lower prefetch")).toMatchObject({
    set: [["services.q.prefetch", "1"]],
    recovered: { count: 1 },
  });
  // The producers' requests never fail.
  expect(formatMitigationNotes(ranking)).toContainEqual(
    expect.stringMatching(/^Same results as the baseline: .*Circuit breaker/),
  );
});

const chain = (api: string, clients: string, faults = ""): string => `lightcone: 2
title: A chain
services:
  api: { serviceTime: 0, calls: db, ${api} }
  db: { concurrency: 2, serviceTime: constant(20ms) }
clients: { ${clients} }
faults: [${faults}]
run: { until: 15s }
`;

test("protects a bottleneck that some clients reach without passing the queue", () => {
  const plan = planOf(
    chain(
      "concurrency: 10, policy: { timeout: 20s }",
      "web: { calls: api, rate: 50/s, policy: { timeout: 1s } }, batch: { calls: db, rate: 80/s, policy: { timeout: 5s } }",
    ),
  );
  expect(plan.diagnosis?.path).toEqual(["api", "db"]);
  const settings = settingsOf(plan);
  expect(settings["Rate limit"]).toEqual({ "services.db.rateLimit": "90/s" });
  expect(settings).toMatchObject({
    "Load shedding": { "services.api.queueTimeout": "500ms", "services.db.queueTimeout": "500ms" },
    "Bounded queue": { "services.db.queueSize": "50" },
  });
  // The client's deadline always comes before that of api.
  expect(settings["Deadline propagation"]).not.toHaveProperty(["services.api.policy.propagateDeadline"]);
});

test("propagates the deadline of an inner service whose timeout drives the retries", () => {
  const text = chain(
    "concurrency: 200, policy: { timeout: 200ms, retry: { maxAttempts: 3 } }",
    "users: { calls: api, rate: 60/s, policy: { timeout: 2s } }",
    "{ at: 3s, pause: db, for: 1s }",
  );
  expect(settingsOf(planOf(text))["Deadline propagation"]).toEqual({
    "clients.users.policy.propagateDeadline": "true",
    "services.api.policy.propagateDeadline": "true",
  });
});

test("applies each mitigation at every bottleneck", () => {
  const services = ["a", "b"]
    .map((name) => `${name}: { concurrency: 1, serviceTime: constant(200ms) }`)
    .join();
  const plan = planOf(
    system(services, "calls: a, rate: 8/s, policy: {} }, v: { calls: b, rate: 9/s, policy: {}"),
  );
  expect(settingsOf(plan)).toMatchObject({
    "More capacity": { "services.a.concurrency": "2", "services.b.concurrency": "2" },
    "Rate limit": { "services.a.rateLimit": "4.5/s", "services.b.rateLimit": "4.5/s" },
  });
});

test("marks a gain in availability that is due to successes after the end", async () => {
  const text = system(
    "db: { concurrency: 10, serviceTime: 10ms, rateLimit: 50/s }",
    "calls: db, rate: 80/s, policy: { timeout: 1s, retry: { maxAttempts: 3 } }",
  ).replace("40s", "8s");
  const { baseline, mitigations } = await mitigate(text, { seeds: 1 });
  const backoff = mitigations.find(({ name }) => name === "Backoff with jitter")!;
  // The rate limit admits the same number of requests per second with any backoff.
  expect(backoff.availability!.value).toBeGreaterThan(baseline!.availability!.value);
  expect(mitigations.filter(({ isPostponed }) => isPostponed)).toEqual([backoff]);
  expect(mitigations[0]).toMatchObject({
    set: [["services.db.rateLimit", "100/s"]],
    availability: { value: 1 },
  });
});

test("raises a timeout and a limit on requests in flight that are too low", () => {
  const db = "db: { concurrency: 50, serviceTime: constant(200ms)";
  expect(
    settingsOf(planOf(system(`${db} }`, "calls: db, rate: 5/s, policy: { timeout: 100ms }"))),
  ).toMatchObject({
    "Longer timeouts": { "clients.u.policy.timeout": "400ms" },
  });
  expect(
    settingsOf(planOf(system(`${db}, maxInFlight: 1 }`, "calls: db, rate: 9/s, policy: {}"))),
  ).toMatchObject({
    "More capacity": { "services.db.maxInFlight": "8" },
  });
});

test.each([
  ["prefetched messages", "program: queue, consumer: db, prefetch: 1000"],
  ["the changes in an outbox", "program: single-node, nodes: 1, options: { cdc: db }"],
])("counts %s as undelivered", async (_, options) => {
  const text = system(
    `s: { ${options} }, db: { concurrency: 1, serviceTime: constant(200ms) }`,
    "calls: s, rate: 10/s, arrivals: constant, mix: { write: 1 }",
  ).replace("40s", "10s");
  // 100 writes arrive, and 50 are processed.
  expect((await mitigate(text, { seeds: 1 })).baseline!.backlog!.value).toBeCloseTo(50, -1);
});

test("counts the writes that a write-behind cache loses in a crash as discarded", async () => {
  const text = system(
    "s: { program: cache, calls: db, writePolicy: write-behind, flushInterval: 5s }, db: { program: single-node, nodes: 1 }",
    "calls: s, rate: 10/s, arrivals: constant, keys: 100000, mix: { write: 1 }",
    "{ at: 3s, crash: s1, for: 1s }",
  ).replace("40s", "10s");
  // The crash comes before the first flush.
  expect((await mitigate(text, { seeds: 1 })).baseline!.discarded!.value).toBeCloseTo(30, -0.5);
});

test("gives every variant the same availability in an outage that none of them ends", async () => {
  const text = system(
    "db: { serviceTime: 1ms }",
    "calls: db, rate: 20/s, policy: { timeout: 1s, retry: { maxAttempts: 3 } }",
    "{ at: 4s, isolate: db }",
  ).replace("40s", "12s");
  const { baseline, mitigations } = await mitigate(text, { seeds: 1 });
  expect(new Set(mitigations.map(({ availability }) => availability!.value))).toEqual(
    new Set([baseline!.availability!.value]),
  );
});

test("sheds the requests that wait for a pool", () => {
  const api = "api: { concurrency: 50, pools: { p: 1 }, endpoints: { e: { pool: p, serviceTime: 200ms } } }";
  expect(settingsOf(planOf(system(api, "calls: api.e, rate: 8/s, policy: { timeout: 2s }")))).toMatchObject({
    "Load shedding": { "services.api.pools.p": "{ size: 1, acquireTimeout: 500ms }" },
    "More capacity": { "services.api.pools.p.size": "2" },
  });
});

test("skips what is already in place", () => {
  const { skipped } = planOf(
    SMALL.replace("(20ms)", "(20ms), queueTimeout: 100ms").replace("400ms,", "400ms, retryBudget: {},"),
  );
  expect(skipped).toContainEqual({ name: "Load shedding", reason: "already in place" });
  expect(skipped).toContainEqual({ name: "Retry budget", reason: "already in place" });
});

test("changes the clients and the CPU of a cluster, and keeps a default policy", () => {
  const text = gallery("retry-storm");
  expect(planOf(text).variants[0]!.change).toBe("Timeout 200 ms, unlimited attempts at clients");
  expect(settingsOf(planOf(text))).toMatchObject({ "More capacity": { "cluster.cpuPerEvent": "1ms" } });
  // Remove the policy, and the parameter and claim that refer to it.
  const withoutPolicy = text.replaceAll(/^.*maxAttempts.*\n/gm, "");
  expect(settingsOf(planOf(withoutPolicy))["Retry budget"]).toMatchObject({
    "workload.policy.preset": "failover",
  });
});

test("adds the variants of a scenario's claims under readable names", () => {
  const { variants } = planOf(gallery("retry-storm-mitigations"));
  const claimed = variants.filter(({ set }) => set[0]?.[0] === "mitigation");
  expect(claimed).toHaveLength(10);
  expect(claimed[1]).toMatchObject({
    name: "Retry budget at 14 s",
    change: "With a retry budget of one retry per ten requests, the shop recovers",
  });
  expect(variants.filter(({ name, change }) => /[{}]/.test(name + change))).toEqual([]);
});

test("ranks mitigations whose settings reproduce their results", async () => {
  const { baseline, mitigations, seeds, timesUs } = await mitigate(SMALL, { seeds: 2 });
  expect([seeds, timesUs.length, timesUs.at(-1)]).toEqual([2, 60, 12_000_000]);
  expect(baseline).toMatchObject({ recovered: { count: 0 }, notWithinUs: 8_000_000 });
  // Only the requests of the first 3 s of 12 s succeed, and then each is sent three times.
  expect(baseline!.availability!.value).toBeCloseTo(3 / 12, 1);
  expect(baseline!.goodput.values.at(-1)).toBe(0);
  expect(baseline!.offered.values.slice(-20).reduce((sum, rate) => sum + rate) / 20 / 180).toBeCloseTo(1, 0);
  const best = mitigations[0]!;
  expect(best.recovered?.count).toBe(2);
  const runs = await Promise.all(
    [1, 2].map((seed) => simulate(SMALL, { seed, set: Object.fromEntries(best.set) })),
  );
  const timesToRecover = runs.map(({ recovery }) =>
    recovery?.kind === "recovered" ? recovery.recoveryTimeUs : NaN,
  );
  expect(best.recoveryTimeUs!.value).toBeCloseTo((timesToRecover[0]! + timesToRecover[1]!) / 2);
});

/**
 * Ranks variants by their recovery times in seconds, which repeat every three seeds. The first variant is the baseline.
 * A run whose time is −1 exceeds its limits.
 */
function rank(
  variants: Record<string, readonly (number | undefined)[]>,
  seeds = 3,
  availability: Record<string, number> = {},
) {
  const names = Object.keys(variants);
  const comparison = new MitigationComparison({ seeds });
  const mitigations = names.map((name) => ({ name, change: "", set: [] }));
  comparison.take([{ kind: "plan", title: "", diagnosis: undefined, variants: mitigations, skipped: [] }]);
  const common = { faultEndUs: 0, faults: 1 };
  for (let seed = 0; seed < seeds; seed++)
    comparison.take(
      names.map((name): MitigationRun => {
        const seconds = variants[name]![seed % 3];
        const recovery =
          seconds === undefined
            ? { ...common, kind: "not-recovered" as const, withinUs: (9 + seed) * 1e6, reason: "" }
            : { ...common, kind: "recovered" as const, recoveryTimeUs: seconds * 1e6 };
        return runWith({
          recovery,
          hasStoppedEarly: seconds === -1,
          availability: availability[name] ?? 0.5,
        });
      }),
    );
  return comparison.result();
}

test("ranks by the fraction recovered before the recovery time, and names a winner only if its lead is significant", () => {
  const clear = rank({ Baseline: [], Lucky: [0.1], Slow: [5, 6.1, 7], Fast: [1, 2, 3] });
  expect(clear.mitigations.map(({ name }) => name)).toEqual(["Fast", "Slow", "Lucky"]);
  expect(clear.headline).toBe("Fast recovers fastest of those that recovered in every run");
  expect(rank({ Baseline: [], Slow: [5, 6.1, 7], Fast: [1, 2, 3] }).headline).toBe("Fast recovers fastest");
  expect(rank({ Baseline: [], A: [] }, 1).headline).toBe(
    "Too few seeds to decide; no mitigation has recovered so far",
  );
  // The t interval of 1, 2 and 3 is 2 ± 4.303 / √3, and the exact interval of 3 in 3 starts at ∛0.025.
  expect(clear.mitigations[0]).toMatchObject({
    recoveryTimeUs: { value: 2e6, high: expect.closeTo(4.484e6, -4) },
    recovered: { count: 3, low: expect.closeTo(0.292, 3) },
  });
  expect(rank({ Baseline: [], A: [1, 3, 2], B: [3, 1, 2.5] }, 6).headline).toBe(
    "A (statistically tied with B) recovers fastest",
  );
  expect(rank({ Baseline: [], A: [1] }).headline).toBe(
    "No mitigation recovers in every run; A recovers in 1 of 3 runs",
  );
  expect(rank({ Baseline: [], A: [1, -1, -1], B: [5, 5] }).headline).toBe(
    "No mitigation is shown to recover in every run; B recovers in 2 of 3 runs",
  );
  expect(rank({ Baseline: [], A: [] }).headline).toBe("No mitigation recovers within 9 s");
  expect(rank({ Baseline: [1, 2, 3], A: [1, 2, 3] }, 6).headline).toBe(
    "No mitigation is clearly better than the baseline",
  );
});

test("also names a slower variant whose availability is clearly higher", () => {
  const headlineAt = (Slow: number): string =>
    rank({ Baseline: [], Slow: [5, 6.1, 7], Fast: [1, 2, 3] }, 3, { Slow }).headline;
  expect(headlineAt(0.54)).toBe("Fast recovers fastest; Slow has the highest availability");
  expect(headlineAt(0.52)).toBe("Fast recovers fastest");
});

test("follows the requests in flight at the end, and ranks by degraded responses if none fails", async () => {
  // The optional call gives up after three timeouts, long before the client does.
  const text = system(
    "api: { concurrency: 1000, endpoints: { e: { call: db, optional: true, policy: { timeout: 500ms, retry: { maxAttempts: 3 } } } } }, db: { concurrency: 1, serviceTime: constant(100ms) }",
    "calls: api, rate: 13/s, policy: { timeout: 60s }",
    "",
  );
  const { baseline, mitigations } = await mitigate(text, { seeds: 1 });
  const longer = mitigations.find(({ name }) => name === "Longer timeouts")!;
  expect([baseline!.availability!.value, longer.availability!.value]).toEqual([1, 1]);
  expect(baseline!.degraded!.value).toBeGreaterThan(0.5);
  expect(mitigations[0]).toMatchObject({ name: "More capacity", availability: { value: 1 } });
});

test("does not count the requests in flight at a slow but healthy service as failed", async () => {
  const text = system(
    "db: { concurrency: 100, serviceTime: constant(1600ms) }",
    "calls: db, rate: 10/s, policy: { timeout: 5s }",
  );
  expect((await mitigate(text, { seeds: 1 })).baseline!.availability!.value).toBe(1);
});

test("names only a leader while there are too few seeds to decide", () => {
  for (const seeds of [1, 2, 4]) {
    expect(rank({ Baseline: [], A: [9, 1, 2], B: [1, 3, 2.5] }, seeds).headline).toBe(
      "Too few seeds to decide; B leads so far",
    );
    expect(rank({ Baseline: [1, 2, 3], A: [1, 2, 3] }, seeds).headline).toBe(
      "Too few seeds to decide; no mitigation beats the baseline so far",
    );
  }
  expect(rank({ Baseline: [9], A: [1] }, 1).headline).toBe("Too few seeds to decide; A leads so far");
});

test("does not name a steady small gain as the highest availability", () => {
  const runs = { Baseline: runsOf(0.2, 0.45), Steady: runsOf(0.45, 0.7), Full: runsOf(1, 1) };
  expect(rankRuns(runs).headline).toBe("Too few seeds to decide; Full leads so far");
});

test("lists the runs of an unfinished first seed, but names no winner", () => {
  const comparison = new MitigationComparison({ seeds: 3 });
  const variants = ["Baseline", "A", "B"].map((name) => ({ name, change: "", set: [] }));
  comparison.take([{ kind: "plan", title: "", diagnosis: undefined, variants, skipped: [] }]);
  expect(comparison.result([0.2, 0.9].map((availability) => runWith({ availability })))).toMatchObject({
    headline: "No seed has finished yet",
    seeds: 0,
    baseline: { availability: { value: 0.2 } },
    mitigations: [{ name: "A", availability: { value: 0.9 } }],
  });
});

test("adds a timeout to calls that a fault can lose", () => {
  const text = SMALL.replace(
    "constant(20ms) }",
    "1ms, calls: db, policy: {} }\n  db: { serviceTime: 1ms }",
  ).replace("pause: shop", "isolate: db");
  expect(settingsOf(planOf(text))["Timeouts"]).toEqual({ "services.shop.policy.timeout": "400ms" });
  const recoveryOf = (set: MitigationPlan["variants"][number]["set"]) =>
    runMitigationJob({ file: "test.yaml", text, set: [] }, { kind: "run", set, seed: "1" });
  expect(recoveryOf([])).toMatchObject({ value: { recovery: { kind: "not-recovered" } } });
  expect(recoveryOf([["services.shop.policy.timeout", "400ms"]])).toMatchObject({
    value: { recovery: { kind: "recovered" } },
  });
});

test("tries longer timeouts after a slowdown, and names the mitigations that do harm", async () => {
  const text = SMALL.replace("concurrency: 2", "concurrency: 20").replace(
    "pause: shop, for: 1s",
    "reconfigure: shop, to: { serviceTime: 2s }",
  );
  const ranking = await mitigate(text, { seeds: 4 });
  expect(ranking.mitigations.map(({ name }) => name)).toContain("Longer timeouts");
  // A limit for the slow service also rejects most requests before the slowdown.
  expect(formatMitigationNotes(ranking).join("\n")).toContain(
    "Lower availability than the baseline: Rate limit.",
  );
});

test("changes the retries that hold a service's slots, and enlarges a service that rejects bursts", () => {
  const settingsFor = (services: string) =>
    settingsOf(
      planOf(
        `lightcone: 2\ntitle: T\nservices: { ${services} }\nclients: { c: { calls: api, rate: 60/s, policy: {} } }\nrun: { until: 10s }`,
      ),
    );
  const retrying =
    "api: { concurrency: 5, calls: db, policy: { retry: { maxAttempts: 4, initialBackoff: 500ms } } }";
  expect(settingsFor(`${retrying}, db: { serviceTime: 1ms, errorRate: 40% }`)["Fewer attempts"]).toEqual({
    "services.api.policy.retry.maxAttempts": "1",
  });
  expect(settingsFor("api: { concurrency: 2, serviceTime: 20ms, queueSize: 0 }")["More capacity"]).toEqual({
    "services.api.concurrency": "4",
  });
});

type PartialRun = Partial<MitigationRun & MitigationRun["groups"][number]>;

/** Returns a run with one client group. */
const runWith = (fields: PartialRun): MitigationRun => ({
  kind: "run",
  recovery: undefined,
  hasStoppedEarly: false,
  timesUs: [],
  goodput: [],
  offered: [],
  availability: 1,
  groups: [{ requests: 100, availability: 1, ...fields }],
  ...fields,
});

function rankRuns(runs: Record<string, readonly PartialRun[]>) {
  const seeds = Object.values(runs)[0]!.length;
  const comparison = new MitigationComparison({ seeds });
  const variants = Object.keys(runs).map((name) => ({ name, change: "", set: [] }));
  comparison.take([{ kind: "plan", title: "T", diagnosis: undefined, variants, skipped: [] }]);
  for (let seed = 0; seed < seeds; seed++)
    comparison.take(Object.values(runs).map((all) => runWith(all[seed]!)));
  return comparison.result();
}

const runsOf = (...values: number[]) => values.map((availability) => ({ availability }));
const thrice = (run: PartialRun) => [run, run, run];

test("does not name a variant for successes after the end", () => {
  const runs = {
    Baseline: thrice({ availability: 0.5 }),
    Late: thrice({ availability: 0.7, afterEnd: 0.15 }),
  };
  expect(rankRuns({ ...runs, Real: thrice({ availability: 0.6 }) }).headline).toBe(
    "Real has the highest availability of those whose gain lasts",
  );
  expect(formatMitigationNotes(rankRuns(runs)).join(" ")).toContain("that it lasts: Late.");
});

test("decides by latency only among the variants that keep the availability", () => {
  const { headline } = rankRuns({
    Baseline: thrice({ latencyUs: 900 }),
    Shedding: thrice({ latencyUs: 100, availability: 0.9 }),
    Larger: thrice({ latencyUs: 300 }),
  });
  expect(headline).toBe("Larger has the lowest mean latency without losing availability");
});

test("warns of a lower availability only if the difference by seed is significant", () => {
  const ranking = rankRuns({
    Baseline: runsOf(0.8, 0.81, 0.82),
    Noisy: runsOf(0.6, 0.8, 0.9),
    Worse: runsOf(0.5, 0.51, 0.52),
    "Slightly worse": runsOf(0.79, 0.8, 0.81),
  });
  expect(formatMitigationNotes(ranking)).toContain(
    "Lower availability than the baseline: Slightly worse, Worse.",
  );
});

test("allows for inconclusive runs in the upper bound of the recovered fraction", () => {
  const recovery = { kind: "inconclusive" } as MitigationRun["recovery"];
  expect(rankRuns({ Baseline: thrice({ recovery }) }).baseline!.recovered).toEqual({
    count: 0,
    inconclusive: 3,
    low: 0,
    high: 1,
  });
});

test("finds and doubles the rate limit on a service's calls", () => {
  const api =
    "api: { concurrency: 100, serviceTime: 2ms, calls: db, policy: { timeout: 2s, rateLimit: 4/s } }";
  const plan = planOf(
    system(`${api}, db: { serviceTime: 10ms }`, "calls: api, rate: 8/s, arrivals: constant, policy: {}"),
  );
  expect(plan.diagnosis).toMatchObject({
    headline: "The bottleneck is the rate limit on the calls of api",
    detail: expect.stringMatching(/rejected (4[89]|5[01])%/),
  });
  expect(settingsOf(plan)["More capacity"]).toEqual({ "services.api.policy.rateLimit": "8/s" });
});

test("lengthens a timeout behind the bottleneck, and that of closed-loop clients in a plain overload", () => {
  const api = "api: { concurrency: 2, calls: db, policy: { timeout: 200ms, retry: { maxAttempts: 3 } } }";
  const blocked = planOf(
    system(
      `${api}, db: { concurrency: 50, serviceTime: constant(250ms) }`,
      "calls: api, rate: 5/s, policy: { timeout: 2s }",
    ),
  );
  expect(blocked.diagnosis!.detail).toContain("Most responses to its own calls arrive after their timeout.");
  expect(settingsOf(blocked)["Longer timeouts"]).toEqual({
    "clients.u.policy.timeout": "8s",
    "services.api.policy.timeout": "800ms",
  });
  // 30 clients wait at most 3 s for one slot.
  const closed = planOf(
    system(
      "db: { concurrency: 1, serviceTime: constant(100ms) }",
      "calls: db, count: 30, thinkTime: 100ms, policy: { timeout: 1s }",
    ),
  );
  expect(settingsOf(closed)["Longer timeouts"]).toEqual({ "clients.u.policy.timeout": "4s" });
  const pooled = planOf(
    system(
      "pool: { program: pooler, calls: db, queryTimeout: 200ms }, db: { concurrency: 50, serviceTime: exponential(200ms) }",
      "calls: pool, rate: 20/s, policy: { timeout: 30s }",
    ),
  );
  expect(settingsOf(pooled)["Longer timeouts"]).toMatchObject({ "services.pool.queryTimeout": "800ms" });
});

test("says that the fastest mitigation discards acknowledged messages", async () => {
  const text = `lightcone: 2
title: A burst of jobs
services:
  jobs: { program: queue, consumer: workers, visibilityTimeout: 20s, prefetch: 200, delivery: at-most-once }
  workers: { concurrency: 1, serviceTime: 100ms }
clients:
  users: { calls: jobs, rate: 4/s, mix: { write: 100 } }
faults: [{ at: 4s, load: users, to: 40/s, for: 4s }]
run: { until: 40s }
`;
  const ranking = await mitigate(text, { seeds: 5 });
  const [best] = ranking.mitigations;
  expect(best!.name).toBe("Rate limit");
  expect(ranking.baseline!.discarded).toBeUndefined();
  // The burst has 160 messages, of which the limit of 9 per second admits about 45.
  expect(best!.discarded!.value).toBeGreaterThan(90);
  expect(best!.discarded!.value).toBeLessThan(140);
  expect(ranking.headline).toMatch(/^Rate limit \(which discards \d+ messages per run\) recovers fastest/);
  expect(formatMitigationNotes(ranking).join("\n")).toMatch(
    /lost or dead-lettered than in the baseline: .*Rate limit/,
  );
});

test("names every resource that more capacity doubles", () => {
  const text = system(
    "db: { concurrency: 2, cores: 2, serviceTime: 40ms }",
    "calls: db, rate: 70/s, policy: { timeout: 500ms }",
  );
  expect(planOf(text).variants.find(({ name }) => name === "More capacity")).toMatchObject({
    change: "2× concurrency and cores at db",
    set: [
      ["services.db.concurrency", "4"],
      ["services.db.cores", "4"],
    ],
  });
});

test.each(["20s", "60s"])(
  "does not recommend longer timeouts for a permanent overload that lasts %s",
  async (until) => {
    // The queue's delay grows by 0.12 s per second, and reaches the longer timeout of 4 s after 33 s.
    const text = system(
      "db: { concurrency: 1, serviceTime: constant(40ms) }",
      "calls: db, rate: 28/s, arrivals: constant, policy: { timeout: 1s }",
    ).replace("until: 40s", `until: ${until}`);
    const { headline, mitigations } = await mitigate(text, { seeds: 2 });
    expect(mitigations.find(({ name }) => name === "Longer timeouts")!.isPostponed).toBe(true);
    expect(mitigations.find(({ name }) => name === "LIFO queue")!.isPostponed).toBeUndefined();
    expect(headline).toBe("More capacity has the highest availability");
  },
);

test("combines health checks with more capacity if a backend's replica crashes", () => {
  const services = `lb: { program: load-balancer, calls: api, policy: { timeout: 1s } },
    api: { replicas: 3, concurrency: 1, serviceTime: 200ms }`;
  const plan = planOf(
    system(services, "calls: lb, rate: 13/s, policy: { timeout: 1s }", "{ at: 5s, crash: api1 }"),
  );
  expect(Object.keys(settingsOf(plan)["Health checks and more capacity"]!)).toEqual([
    "services.lb.healthCheck",
    "services.api.concurrency",
  ]);
});

test("derives limits per replica from the replicas that still run", () => {
  const services = `lb: { program: load-balancer, calls: app, healthCheck: { interval: 1s, timeout: 500ms }, policy: { timeout: 1s } },
    app: { replicas: 4, concurrency: 2, serviceTime: constant(50ms) }`;
  const plan = planOf(
    system(services, "calls: lb, rate: 110/s, policy: { timeout: 2s }", "{ at: 10s, crash: [app1, app2] }"),
  );
  // 90% of 2 / 50 ms, less one health check per second.
  expect(settingsOf(plan)["Rate limit"]).toEqual({ "services.app.rateLimit": "35/s" });
});

test("ranks a gain that may not last below a lasting one, but above a loss", () => {
  const { mitigations } = rankRuns({
    Baseline: runsOf(0.5, 0.5, 0.5),
    Harmful: runsOf(0.3, 0.3, 0.3),
    Postponing: thrice({ availability: 0.9, isPilingUp: true }),
    Lasting: runsOf(0.6, 0.6, 0.6),
  });
  expect(mitigations.map(({ name }) => name)).toEqual(["Lasting", "Postponing", "Harmful"]);
});

test("continues a run to see that a capacity just below the load does not last", () => {
  // Twice the capacity is 40 req/s. The queue then grows by 1 per second, and exceeds the timeout after 80 s.
  const db = "db: { concurrency: 1, serviceTime: constant(50ms) }";
  const isPilingUpAt = (rate: number) => {
    const text = system(
      db,
      `calls: db, arrivals: constant, count: 1, rate: ${rate}/s, policy: { timeout: 2s }`,
    );
    const set = [["services.db.concurrency", "2"]] as const;
    const run = runMitigationJob({ file: "test.yaml", text, set: [] }, { kind: "run", set, seed: "1" });
    return run.ok && (run.value as MitigationRun).groups[0]!.isPilingUp;
  };
  expect([isPilingUpAt(41), isPilingUpAt(39)]).toEqual([true, false]);
});

test("ignores a gain that has faded by the end of the run", () => {
  const { mitigations } = rankRuns({
    Baseline: thrice({ availability: 0.37, finalAvailability: 0.33 }),
    Faded: thrice({ availability: 0.49, finalAvailability: 0.33 }),
    Lasting: thrice({ availability: 0.46, finalAvailability: 0.43 }),
  });
  expect(mitigations.map(({ name, isPostponed }) => [name, isPostponed])).toEqual([
    ["Lasting", undefined],
    ["Faded", true],
  ]);
});

test("puts a circuit breaker at the clients that wait, and not at a queue's producers", () => {
  const services = `web: { concurrency: 50, serviceTime: 5ms, calls: db, policy: { timeout: 500ms } },
    jobs: { program: queue, consumer: worker, prefetch: 100, visibilityTimeout: 60s },
    worker: { concurrency: 100, serviceTime: 5ms, calls: db, policy: { timeout: 10s } },
    db: { concurrency: 1, serviceTime: 50ms }`;
  const clients =
    "calls: web, rate: 10/s, policy: { timeout: 1s } }, batch: { calls: jobs, rate: 12/s, mix: { write: 100 }";
  const settings = settingsOf(planOf(system(services, clients)));
  expect(Object.keys(settings["Circuit breaker"]!)).toEqual(["clients.u.policy.circuitBreaker"]);
  expect(settings["Retry budget"]).toBeUndefined();
});

test("puts a circuit breaker in front of an overloaded optional dependency", () => {
  const services = `site: { concurrency: 200, endpoints: { page: { call: rec, optional: true, policy: { timeout: 200ms } } } },
    rec: { concurrency: 1, serviceTime: 40ms }`;
  const settings = settingsOf(
    planOf(system(services, "calls: site, rate: 40/s, policy: { timeout: 500ms }")),
  );
  expect(Object.keys(settings["Circuit breaker"]!)).toEqual([
    "services.site.endpoints.page.policy.circuitBreaker",
  ]);
});

test("sizes limits for the capacity before a scale-up that does not end the outage", () => {
  const clients = "calls: db, rate: 40/s, policy: { timeout: 1s, retry: { maxAttempts: 3 } }";
  const faults = "{ at: 5s, pause: db, for: 3s }, { at: 25s, reconfigure: db, to: { concurrency: 2 } }";
  const plan = planOf(system("db: { concurrency: 1, serviceTime: constant(20ms) }", clients, faults));
  // 90% of 1 / 20 ms.
  expect(settingsOf(plan)["Rate limit"]).toEqual({ "services.db.rateLimit": "45/s" });
});

test("counts the runs that have collapsed together with those that are about to", () => {
  const { mitigations } = rankRuns({
    Baseline: thrice({ availability: 0.36, finalAvailability: 0 }),
    Short: [{ finalAvailability: 0 }, { isPilingUp: true }, {}].map((run) => ({ availability: 0.7, ...run })),
  });
  expect(mitigations[0]!.isPostponed).toBe(true);
});

test("keeps the gain of a mitigation that ends a retry storm before an unrelated crash", async () => {
  const clients = "calls: db, rate: 15/s, policy: { timeout: 1s, retry: { maxAttempts: 3 } }";
  const faults = "{ at: 5s, pause: db, for: 3s }, { at: 30s, crash: db }";
  const { mitigations } = await mitigate(system("db: { serviceTime: constant(40ms) }", clients, faults), {
    seeds: 1,
  });
  const shedding = mitigations.find(({ name }) => name === "Load shedding")!;
  expect(shedding.availability!.value).toBeGreaterThan(0.6);
  expect(shedding.isPostponed).toBeUndefined();
});

test("limits the retries of a tier that retries only early in the outage", () => {
  // Once the pause is over, the 2 slots of api keep the queue of db too short for a timeout.
  const services = `api: { concurrency: 2, serviceTime: 1ms, calls: db, policy: { timeout: 300ms, retry: { maxAttempts: 3 } } },
    db: { serviceTime: constant(40ms) }`;
  const clients = "calls: api, rate: 15/s, policy: { timeout: 1s, retry: { maxAttempts: 3 } }";
  const plan = planOf(system(services, clients, "{ at: 5s, pause: db, for: 3s }"));
  expect(plan.diagnosis!.retrying).toEqual(["u"]);
  expect(settingsOf(plan)["Fewer attempts"]).toEqual({
    "clients.u.policy.retry.maxAttempts": "1",
    "services.api.policy.retry.maxAttempts": "1",
  });
});

test("adds capacity until the load fits", () => {
  const services = `api: { concurrency: 500, serviceTime: 1ms, blocking: false, calls: [a, b], policy: { timeout: 1s } },
    a: { concurrency: 1, serviceTime: constant(100ms) }, b: { concurrency: 1, serviceTime: constant(50ms) }`;
  // At 30 req/s, a needs 3 slots and b needs 1.5.
  const plan = planOf(system(services, "calls: api, rate: 30/s, policy: { timeout: 3s }"));
  expect(settingsOf(plan)["More capacity"]).toMatchObject({
    "services.a.concurrency": "4",
    "services.b.concurrency": "2",
  });
  expect(plan.variants.find(({ name }) => name === "More capacity")!.change).toBe(
    "4× concurrency at a; 2× concurrency at b",
  );
  const { variants } = planOf(
    system("db: { serviceTime: constant(100ms) }", "calls: db, rate: 30/s, policy: {}"),
  );
  expect(variants.find(({ name }) => name === "More capacity")!.change).toBe("4× concurrency at db");
});

test("lets longer runs decide whether a gain lasts", () => {
  const comparison = new MitigationComparison({ seeds: 1 });
  const names = ["Baseline", "Slow", "Short", "Modest", "Harmful"];
  const variants = names.map((name) => ({ name, change: "", set: [["title", name]] as const }));
  comparison.take([{ kind: "plan", title: "T", diagnosis: undefined, variants, skipped: [] }]);
  const take = (...runs: (readonly [number, number])[]) =>
    comparison.take(
      runs.map(([availability, finalAvailability]) => runWith({ availability, finalAvailability })),
    );
  const pending = () =>
    comparison.next().map((job) => job.kind === "run" && `${job.set[0]![1]} ${job.stretch}`);
  take([0.2, 0], [0.4, 0], [0.9, 0.9], [0.6, 0.6], [0.1, 0]);
  expect(pending()).toEqual(["Baseline 4", "Slow 4", "Short 4"]);
  take([0.05, 0], [0.7, 1], [0.3, 0]);
  // The leader has dropped out, so the next one is tested.
  expect(pending()).toEqual(["Modest 4"]);
  take([0.6, 0.6]);
  expect(pending()).toEqual([]);
  expect(formatMitigationNotes(comparison.result()).join(" ")).toContain("fades in longer runs: Short.");
  expect(comparison.progress).toEqual({ runs: 10, expected: 10 });
  expect(comparison.result().mitigations.map(({ name, isPostponed }) => [name, isPostponed])).toEqual([
    ["Modest", undefined],
    ["Slow", undefined],
    ["Short", true],
    ["Harmful", undefined],
  ]);
});

test("limits the concurrency of a service that contention has slowed down", async () => {
  const services = "api: { concurrency: 50, serviceTime: 20ms, cores: 1, contention: { halfSpeedAt: 20 } }";
  const text = system(
    services,
    "calls: api, rate: 30/s, policy: { timeout: 1s }",
    "{ at: 5s, pause: api, for: 2s }",
  );
  const { diagnosis, mitigations } = await mitigate(text, { seeds: 1 });
  expect(diagnosis).toMatchObject({
    headline: "Contention keeps the CPU of api saturated",
    loop: "contention",
  });
  expect(mitigations.find(({ name }) => name === "Concurrency limit")).toMatchObject({
    set: [["services.api.maxInFlight", "8"]],
    recovered: { count: 1 },
  });
});

test("relaxes the health checks in front of an overloaded service", () => {
  const services = `lb: { program: load-balancer, calls: web, healthCheck: { interval: 500ms, timeout: 1s } },
    web: { replicas: 2, serviceTime: 50ms }`;
  const plan = planOf(system(services, "calls: lb, rate: 60/s, policy: { timeout: 1s }"));
  expect(settingsOf(plan)["Tolerant health checks"]).toEqual({ "services.lb.healthCheck.timeout": "4s" });
});

test("describes and charts a retry storm between services where it happens", async () => {
  const services = `api: { concurrency: 500, serviceTime: 1ms, calls: db, policy: { timeout: 500ms, retry: { maxAttempts: 3 } } },
    db: { serviceTime: constant(40ms) }`;
  const clients = "calls: api, rate: 15/s, arrivals: constant, policy: { timeout: 5s }";
  const text = system(services, clients, "{ at: 5s, pause: db, for: 3s }");
  const { baseline, offeredAt } = await mitigate(text, { seeds: 1 });
  expect([baseline!.change, offeredAt]).toEqual(["Timeout 500 ms, 3 attempts at api", "db"]);
  expect(baseline!.offered.values.slice(-20).reduce((a, b) => a + b) / 20).toBeCloseTo(45, -0.5);
});

test("judges a gain by the clients that have it, and not by an unrelated overload", async () => {
  const services = `api: { concurrency: 50, serviceTime: 1ms, calls: db, policy: { timeout: 400ms, retry: { maxAttempts: 3 } } },
    db: { serviceTime: constant(50ms) }, report: { serviceTime: 200ms }`;
  const clients =
    "calls: api, rate: 10/s, policy: { timeout: 2s } }, batch: { calls: report, rate: 25/s, policy: { timeout: 60s }";
  const text = system(services, clients, "{ at: 4s, pause: db, for: 2s }").replace("40s", "20s");
  const { diagnosis, mitigations } = await mitigate(text, { seeds: 1 });
  expect(diagnosis!.headline).toBe("Retries between services keep db saturated");
  expect(mitigations.find(({ name }) => name === "Fewer attempts")).not.toHaveProperty("isPostponed");
});

test("raises a visibility timeout that is shorter than the service time", () => {
  const services = `jobs: { program: queue, consumer: worker, prefetch: 4, visibilityTimeout: 100ms },
    worker: { concurrency: 2, serviceTime: constant(150ms) }`;
  const plan = planOf(system(services, "calls: jobs, rate: 8/s, mix: { write: 100 }"));
  expect(settingsOf(plan)["Longer visibility timeout"]).toEqual({ "services.jobs.visibilityTimeout": "1s" });
});

test("is not distracted by a saturated service that closed-loop clients use without failures", async () => {
  const services = "api: { concurrency: 4, serviceTime: 20ms }, other: { serviceTime: 100ms }";
  const clients =
    "calls: api, rate: 50/s, policy: { timeout: 500ms } }, v: { calls: other, count: 5, thinkTime: 1ms, policy: { timeout: 5s }";
  const text = system(services, clients, "{ at: 5s, slow-link: [u, api], add: 600ms }").replace("40s", "20s");
  const { diagnosis, baseline, mitigations } = await mitigate(text, { seeds: 1 });
  expect(diagnosis!.headline).toBe("No bottleneck for u, but most responses to u arrive after its timeout");
  const availabilityOf = (name: string) => mitigations.find((one) => one.name === name)!.availability!.value;
  expect(availabilityOf("Longer timeouts")).toBe(1);
  expect(availabilityOf("More capacity")).toBeCloseTo(baseline!.availability!.value, 2);
});

test("names no trade-off if one of the fastest is tied for the highest availability", () => {
  const runs = (seconds: number, availability: number, noise = 0): PartialRun[] =>
    [1, -1, 1, -1, 0].map((sign) => ({
      availability: availability + sign * noise,
      recovery: { kind: "recovered", faultEndUs: 0, faults: 1, recoveryTimeUs: seconds * 1e6 },
    }));
  const common = { Baseline: runs(30, 0.5), Bounded: runs(2, 0.9), LIFO: runs(20, 0.951, 0.01) };
  expect(rankRuns({ ...common, Shedding: runs(2, 0.95) }).headline).toMatch(/recovers fastest$/);
  expect(rankRuns({ ...common, Shedding: runs(9, 0.95) }).headline).toBe(
    "Bounded recovers fastest; LIFO (statistically tied with Shedding) has the highest availability",
  );
});

test.each([
  "{ algorithm: aimd, latencyThreshold: 500ms, initialLimit: 4, minLimit: 1, maxLimit: 4 }",
  "{ algorithm: aimd, latencyThreshold: 20ms, initialLimit: 2, minLimit: 2 }",
])("raises the bounds of the adaptive limit %s", async (limit) => {
  const text = `lightcone: 2
title: An adaptive limit
services: { api: { concurrency: 64, serviceTime: constant(50ms), maxInFlight: ${limit} } }
clients: { users: { calls: api, rate: 120/s, arrivals: constant, policy: { timeout: 1s } } }
run: { until: 8s }
`;
  const { set } = planOf(text).variants.find(({ name }) => name === "More capacity")!;
  const { metrics } = await simulate(text, {
    set: { ...Object.fromEntries(set), metrics: "[availability]" },
  });
  expect(metrics["availability"]).toBeGreaterThan(0.99);
});

test("tests a gain with every seed if one longer run collapses by chance", () => {
  const comparison = new MitigationComparison({ seeds: 5 });
  const variants = ["Baseline", "Larger", "Shedding"].map((name) => ({
    name,
    change: "",
    set: [["title", name]] as const,
  }));
  comparison.take([{ kind: "plan", title: "T", diagnosis: undefined, variants, skipped: [] }]);
  for (let jobs = comparison.next(); jobs.length > 0; jobs = comparison.next())
    comparison.take(
      jobs.map((job) => {
        if (job.kind !== "run") throw new Error("expected a run");
        const availability = { Baseline: 0.1, Larger: 1, Shedding: 0.6 }[job.set[0]![1]]!;
        const collapses = availability === 1 && job.stretch !== undefined && job.seed === "1";
        return runWith({
          availability: collapses ? 0.4 : availability,
          finalAvailability: collapses ? 0 : availability,
        });
      }),
    );
  expect(comparison.result().headline).toBe("Larger has the highest availability");
  expect(formatMitigationNotes(comparison.result())).toContain(
    "The gain does not last in every longer run: Larger (fades in 1 of 5).",
  );
});

test("says from when a run with several faults did not recover", () => {
  const recovery = { kind: "not-recovered", faultEndUs: 30e6, withinUs: 6e6, faults: 2, reason: "" } as const;
  const { baseline } = rankRuns({ Baseline: thrice({ recovery }) });
  expect(formatMitigationCells(baseline!).recoveryTime).toEqual(["Not within 6 s", "(from 30 s)"]);
});

test("relieves a service that its health checks saturate", () => {
  const services = `lb: { program: load-balancer, calls: api, healthCheck: { interval: 100ms, timeout: 200ms } },
    api: { replicas: 2, concurrency: 1, serviceTime: constant(100ms) }`;
  const plan = planOf(system(services, "calls: lb, rate: 10/s, policy: { timeout: 500ms }"));
  expect(plan.diagnosis).toMatchObject({ bottleneck: { system: "api", kind: "work" } });
  expect(settingsOf(plan)).toMatchObject({
    "More capacity": { "services.api.concurrency": "2" },
    "Fewer health checks": { "services.lb.healthCheck.interval": "1s" },
  });
});

test("guards a bottleneck with two routes although its capacity cannot be measured", () => {
  const plan = planOf(`lightcone: 2
title: Two routes
services:
  api: { concurrency: 20, serviceTime: 1ms, calls: db, policy: { timeout: 5s } }
  db: { concurrency: 2, serviceTime: constant(40ms) }
  rep: { concurrency: 20, serviceTime: 1ms, calls: db, policy: { timeout: 300ms, retry: { maxAttempts: 5 } } }
clients:
  u: { calls: api, rate: 25/s, policy: { timeout: 1s } }
  r: { calls: rep, rate: 12/s, policy: { timeout: 10s } }
faults: [{ at: 8s, pause: db, for: 2s }]
run: { until: 30s }`);
  // The database serves 2 / 40 ms = 50 requests per second.
  expect(settingsOf(plan)).toMatchObject({
    "LIFO queue": { "services.db.queueDiscipline": "lifo" },
    "Rate limit": { "services.db.rateLimit": "45/s" },
  });
});

test("adds retries if a crash stops only some replicas of a service", async () => {
  const textOf = (crash: string): string => `lightcone: 2
title: Test
services: { api: { replicas: 3, concurrency: 8, serviceTime: 10ms } }
clients: { users: { calls: api, rate: 30/s, policy: { timeout: 200ms } } }
faults: [{ at: 2s, crash: ${crash}, for: 2s }]
run: { until: 8s }`;
  expect(settingsOf(planOf(textOf("api")))).not.toHaveProperty("Retries");
  const { baseline, mitigations } = await mitigate(textOf("api1"), { seeds: 3 });
  // A third of the requests fail for a quarter of the run.
  expect(baseline!.availability!.value).toBeCloseTo(11 / 12, 1);
  expect(mitigations.find(({ name }) => name === "Retries")!.availability!.value).toBeGreaterThan(0.99);
});
