import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { Cluster } from "../../../src/runtime/index.ts";
import { createRun, type Diagnosis } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import { scaledRuns } from "../../thorough.ts";
import { generateCallGraph } from "./graphs.ts";
import { runOf } from "./oracle.ts";
import { SHOP } from "./shop.ts";

function diagnose(text: string): Diagnosis | undefined {
  const run = createRun(open(text));
  run.advance();
  return run.result({ diagnoses: true, acceptsOutage: true }).diagnosis;
}

function diagnosisOf(services: string, clients: string, faults = "", seconds = 20): Diagnosis {
  const text = `lightcone: 2\ntitle: T\nservices: { ${services} }\nclients: { c: { arrivals: constant, ${clients} } }\nnetwork: { latency: 100us }\nfaults: [${faults}]\nrun: { until: ${seconds}s }`;
  return diagnose(text)!;
}

function galleryDiagnosis(name: string): Diagnosis | undefined {
  return diagnose(readFileSync(`scenarios/${name}.yaml`, "utf8"));
}

/** Matches a measured rate within 10% of its theoretical value. */
const near = (value: number): unknown => expect.toSatisfy((rate: number) => Math.abs(rate / value - 1) < 0.1);

/** Serves 2 / 20 ms = 100 requests per second. */
const DB = "db: { concurrency: 2, serviceTime: constant(20ms) }";
const RETRIES = "policy: { timeout: 500ms, retry: { maxAttempts: 3 } }";
const PAUSE = "{ at: 4s, pause: db, for: 2s }";

it("follows blocked services from the queue to the one that is saturated by its own work", () => {
  // Payments serves 8 / 40 ms = 200 requests per second, and the clients make 3 attempts at 100 per second.
  expect(diagnose(SHOP)).toMatchObject({
    headline: "Retries keep payments saturated",
    detail: expect.stringContaining("The bottleneck there is the concurrency limit of checkout.") as string,
    isOngoing: true,
    path: ["frontend", "checkout", "payments"],
    bottleneck: {
      system: "payments",
      kind: "work",
      capacity: near(200),
      offered: near(300),
      firstAttempts: near(100),
    },
    loop: "client-retries",
    retrying: ["users"],
  });
});

it("finds the saturated CPU of a cluster", () => {
  // Each request takes 2 ms of CPU time, and the clients start 350 per second.
  expect(galleryDiagnosis("overload/retry-storm")).toMatchObject({
    headline: "Retries keep the CPU of n1 saturated",
    bottleneck: {
      system: "cluster",
      nodes: ["n1"],
      kind: "cpu",
      capacity: near(500),
      firstAttempts: near(350),
    },
    loop: "client-retries",
  });
});

it("does not blame retries for a load that is too high without them", () => {
  expect(diagnosisOf(DB, `calls: db, rate: 150/s, ${RETRIES}`)).toMatchObject({
    bottleneck: { system: "db", capacity: near(100), offered: near(450), firstAttempts: near(150) },
    loop: "abandoned-work",
  });
  expect(diagnosisOf(DB, "calls: db, rate: 150/s, policy: {}")).toMatchObject({
    headline: "The load exceeds the capacity of db",
    loop: "none",
  });
});

it("reports an unknown loop if the load without retries equals the capacity", () => {
  expect(diagnosisOf(DB, `calls: db, rate: 100/s, ${RETRIES}`, PAUSE).loop).toBe("unknown");
});

it("does not blame retries if too few requests arrived to tell the load from the capacity", () => {
  // The capacity is 9.76 per second. Some seeds bring fewer than 9 requests per second in the measured 14 s.
  for (const seed of [1, 2, 3, 4, 5, 6, 7, 8]) {
    const { loop } = diagnose(
      `lightcone: 2\ntitle: T\nseed: ${seed}\nservices: { db: { concurrency: 2, serviceTime: constant(205ms) } }\nclients: { c: { calls: db, rate: 10/s, ${RETRIES} } }\nfaults: [${PAUSE}]\nrun: { until: 34s }`,
    )!;
    expect(loop).toMatch(/^(unknown|abandoned-work)$/);
  }
});

it("does not call it a plain overload if a cache's fetches time out", () => {
  const services = `cache: { program: cache, ttl: 60s, calls: db, policy: { timeout: 10ms } }, ${DB}`;
  expect(
    diagnosisOf(services, "calls: cache, rate: 150/s, keys: 5, mix: { read: 1 }, policy: {}", "", 10),
  ).toMatchObject({
    bottleneck: { system: "db" },
    loop: "unknown",
    detail: expect.stringContaining("Most fetches of cache time out"),
  });
});

it("names the slow dependency that holds a service's slots", () => {
  const services =
    "api: { concurrency: 4, serviceTime: 0, calls: db, policy: {} }, db: { concurrency: 100, serviceTime: constant(400ms) }";
  expect(diagnosisOf(services, "calls: api, rate: 20/s, policy: {}").detail).toContain(
    "mostly for db, which takes 400 ms per request.",
  );
});

it("tells the retries of a service from those of its clients", () => {
  const services = `api: { concurrency: 10000, serviceTime: 1ms, calls: db, ${RETRIES} }, ${DB}`;
  expect(diagnosisOf(services, "calls: api, rate: 60/s, policy: {}", PAUSE)).toMatchObject({
    path: ["db"],
    bottleneck: { offered: near(180), firstAttempts: near(60) },
    loop: "service-retries",
    retrying: ["api"],
  });
});

/** Returns a service that holds a slot until its dependency responds. */
const tier = (name: string, callee: string, options: string): string =>
  `${name}: { serviceTime: 0, calls: ${callee}, policy: {}, ${options} }`;

it.each([
  ["queue", "concurrency: 300", "concurrency: 100"],
  ["reject", "concurrency: 10000, rateLimit: 150/s", "concurrency: 100, queueSize: 1000"],
  ["shed", "concurrency: 600, queueTimeout: 100ms", "concurrency: 100"],
])("counts the load that several tiers %s", (_, outer, inner) => {
  const services = `lb: { program: load-balancer, calls: web, policy: { timeout: 60s } }, ${tier("web", "api", outer)}, ${tier("api", "db", inner)}, ${DB}`;
  expect(diagnosisOf(services, `calls: lb, rate: 70/s, ${RETRIES}`, PAUSE)).toMatchObject({
    bottleneck: { system: "db", capacity: near(100), offered: near(210), firstAttempts: near(70) },
    loop: "client-retries",
    retrying: ["c"],
  });
  // The database receives a third of its 100 requests per second as first attempts, but 130 would not fit.
  expect(diagnosisOf(services, `calls: lb, rate: 130/s, ${RETRIES}`, "", 12)).toMatchObject({
    bottleneck: { system: "db", offered: near(390), firstAttempts: near(130) },
    loop: expect.stringMatching(/^(none|abandoned-work)$/),
  });
});

function withTwoClients(services: string, first: string, second: string, faults = ""): Diagnosis {
  return diagnosisOf(`${services}, ${DB}`, `${first} }, d: { arrivals: constant, ${second}`, faults);
}

it("adds up the routes to a shared bottleneck", () => {
  const api = tier("api", "db", "concurrency: 20");
  const web = "calls: api, rate: 50/s, policy: {}";
  const overloaded = {
    headline: "The load exceeds the capacity of db",
    bottleneck: { capacity: near(100), offered: near(130), firstAttempts: near(130) },
    loop: "none",
  };
  expect(withTwoClients(api, web, "calls: db, rate: 80/s, policy: { timeout: 1s }")).toMatchObject(
    overloaded,
  );
  const jobs = tier("jobs", "db", "concurrency: 1000");
  expect(withTwoClients(`${api}, ${jobs}`, web, "calls: jobs, rate: 80/s, policy: {}")).toMatchObject(
    overloaded,
  );
  // Only the direct client retries: 50 + 3 × 30 requests per second.
  expect(withTwoClients(api, web, `calls: db, rate: 30/s, ${RETRIES}`, PAUSE)).toMatchObject({
    bottleneck: { offered: near(140), firstAttempts: near(80) },
    loop: "client-retries",
    retrying: ["d"],
  });
});

it("gives no load if requests stall between two calls to the bottleneck", () => {
  // The first attempts need 2 × 60 calls per second, but most second calls have not been made yet.
  const services = `${tier("api", "[db, db]", "concurrency: 10000")}, ${DB}`;
  const { bottleneck, loop } = diagnosisOf(services, `calls: api, rate: 60/s, ${RETRIES}`);
  expect([bottleneck?.system, bottleneck?.offered, loop]).toEqual(["db", undefined, "unknown"]);
});

it("finds redeliveries that keep a consumer saturated", () => {
  const services = `q: { program: queue, consumer: db, prefetch: 1000, visibilityTimeout: 500ms }, ${DB}`;
  expect(diagnosisOf(services, "calls: q, rate: 60/s, mix: { write: 1 }", PAUSE).loop).toBe("redeliveries");
});

it.each([
  // Each resource serves 100 requests per second, and the database could serve 10,000.
  ["cores", "concurrency: 50, cores: 1, serviceTime: constant(10ms)"],
  ["concurrency", "concurrency: 1, serviceTime: 0, calls: db"],
  ["pool", "concurrency: 50, pools: { p: 1 }, endpoints: { e: { pool: p, call: db } }"],
  ["lock", "concurrency: 50, locks: { p: { perKey: false } }, endpoints: { e: { lock: p, call: db } }"],
  ["in-flight", "concurrency: 50, serviceTime: constant(50ms), maxInFlight: 5"],
  ["rate-limit", "concurrency: 50, serviceTime: 1ms, rateLimit: 100/s"],
])("names the limit of a service: %s", (kind, options) => {
  const db = options.includes("db") ? ", db: { concurrency: 100, serviceTime: constant(10ms) }" : "";
  const services = `api: { ${options} }${db}`;
  const target = options.includes("endpoints") ? "api.e" : "api";
  expect(diagnosisOf(services, `calls: ${target}, rate: 150/s, policy: {}`, "", 6).bottleneck).toMatchObject({
    system: "api",
    kind,
    offered: near(150),
  });
});

it.each([
  // One delivery at a time takes 20 ms, which gives 50 per second.
  ["prefetch", "program: queue, consumer: db, prefetch: 1"],
  ["partitions", "program: stream, partitions: 1, consumerGroups: { g: { consumer: db } }"],
])("names the limit on deliveries in flight: %s", (resource, options) => {
  const services = `q: { ${options} }, db: { concurrency: 16, serviceTime: constant(20ms) }`;
  expect(diagnosisOf(services, "calls: q, rate: 80/s, keys: 10, mix: { write: 1 }", "", 6)).toMatchObject({
    headline: `The bottleneck is the "${resource}" limit of q`,
    bottleneck: { system: "q", kind: "deliveries", resource, offered: near(80) },
    admitted: near(50),
    loop: "none",
  });
});

it("accounts for the requests that closed-loop clients would start without retries", () => {
  const closed = (count: number): Diagnosis =>
    diagnose(
      `lightcone: 2\ntitle: T\nservices: { ${DB} }\nclients: { c: { calls: db, count: ${count}, thinkTime: 1s, policy: { timeout: 1s, retry: { maxAttempts: 3 } } } }\nfaults: [${PAUSE}]\nrun: { until: 30s }`,
    )!;
  // Without retries, each client starts one request per second of think time plus second of timeout.
  expect(closed(300)).toMatchObject({ bottleneck: { firstAttempts: near(150) }, loop: "abandoned-work" });
  // By the response time law, 170 clients saturate the database at a latency of 170 / 100 - 1 = 0.7 s, without timeouts.
  expect(closed(170)).toMatchObject({
    headline: "Retries keep db overloaded",
    bottleneck: { firstAttempts: near(100) },
    loop: "client-retries",
  });
});

it("counts the late responses of a hot replica without those of the others", () => {
  const services = `lb: { program: load-balancer, calls: db, weights: { db1: 4 } }, db: { replicas: 5, serviceTime: constant(100ms), concurrency: 1 }`;
  expect(
    diagnosisOf(services, "calls: lb, rate: 26/s, policy: { timeout: 1s, retry: { maxAttempts: 3 } }"),
  ).toMatchObject({
    bottleneck: { nodes: ["db1"] },
    loop: "abandoned-work",
    detail: expect.stringContaining("Most responses arrive after"),
  });
});

it("names a service that rejects bursts without being saturated", () => {
  // Erlang's loss formula for one slot at half of its capacity gives 0.5 / 1.5.
  const text = `lightcone: 2\ntitle: T\nservices: { db: { concurrency: 1, queueSize: 0, serviceTime: constant(5ms) } }\nclients: { c: { calls: db, rate: 100/s, policy: {} } }\nrun: { until: 20s }`;
  expect(diagnose(text)).toMatchObject({
    headline: "Requests are rejected at db",
    detail: expect.stringMatching(/^It rejects 3\d% of its requests/),
  });
});

it("names both retries and hedges if a caller makes both", () => {
  const policy = "policy: { timeout: 500ms, hedging: { delay: 200ms }, retry: { maxAttempts: 2 } }";
  expect(diagnosisOf(DB, `calls: db, rate: 60/s, ${policy}`, PAUSE)).toMatchObject({
    headline: "Retries and hedges keep db saturated",
    detail: expect.stringContaining("without retries and hedges, db keeps up at a load of 60 req/s"),
    bottleneck: { firstAttempts: near(60) },
  });
});

it("reports a retry storm that precedes the pause in which the run ends", () => {
  const faults = `${PAUSE}, { at: 18s, pause: db, for: 5s }`;
  expect(diagnosisOf(DB, `calls: db, rate: 60/s, ${RETRIES}`, faults)).toMatchObject({
    headline:
      "Retries kept db saturated before the last fault; at the end of the run, db is unavailable, which may be why requests fail",
    bottleneck: { offered: near(180) },
  });
});

it("points out idle replicas beside a saturated one, and errors that cause retries", () => {
  const services = `lb: { program: load-balancer, calls: db, algorithm: consistent-hash }, db: { replicas: 4, serviceTime: constant(20ms), concurrency: 1 }`;
  expect(diagnosisOf(services, "calls: lb, rate: 70/s, keys: 1, policy: {}", "", 6).detail).toContain(
    "100% of the requests to db go to 1 of its 4 replicas. The other replicas of db are at 0% utilization.",
  );
  const failing = "db: { concurrency: 2, serviceTime: constant(20ms), errorRate: 100% }";
  expect(diagnosisOf(failing, `calls: db, rate: 70/s, ${RETRIES}`, "", 6).detail).toContain(
    "100% of its responses are errors.",
  );
});

it.each([
  ["spare capacity", 30],
  ["none to spare", 45],
])("does not blame retries for a slow replica if the others have %s", (_, rate) => {
  // Each replica receives a third of the first attempts. The slow one serves 4 per second, and the others 25.
  const services = `lb: { program: load-balancer, calls: db }, db: { replicas: 3, concurrency: 2, serviceTime: constant(80ms) }`;
  const slow = "{ at: 4s, slow-node: db1, factor: 6.25 }";
  expect(diagnosisOf(services, `calls: lb, rate: ${rate}/s, ${RETRIES}`, slow, 40)).toMatchObject({
    // The slow replica needs the whole timeout of 500 ms even without a queue.
    headline:
      "The load exceeds the capacity of db1 even without retries; requests fail even with unlimited capacity there",
    bottleneck: { nodes: ["db1"], capacity: near(4) },
  });
});

it("leads with the bottleneck that fails requests, and names the others", () => {
  const batch = "q: { program: queue, consumer: w }, w: { concurrency: 1, serviceTime: constant(100ms) }";
  expect(
    withTwoClients(
      batch,
      `calls: db, rate: 40/s, ${RETRIES}`,
      "calls: q, rate: 80/s, mix: { write: 1 }",
      PAUSE,
    ),
  ).toMatchObject({
    headline: "Retries keep db saturated",
    detail: expect.stringContaining("Elsewhere, the load exceeds the capacity of w."),
    others: [{ path: ["q", "w"], bottleneck: { capacity: near(10), offered: near(80) } }],
  });
  const services = `api: { concurrency: 50, policy: { timeout: 200ms }, endpoints: { e: [{ call: ads, optional: true }, db] } }, ads: { concurrency: 1, serviceTime: 200ms }, db: { concurrency: 4, serviceTime: 100ms, queueSize: 2 }`;
  expect(diagnosisOf(services, "calls: api, rate: 70/s, policy: {}", "", 10)).toMatchObject({
    bottleneck: { system: "db", capacity: near(40), offered: near(70) },
    others: [{ bottleneck: { system: "ads" } }],
  });
});

it("finds the retries of clients with a control run if the load cannot be measured", () => {
  const services = `${tier("api", "[db, db]", "concurrency: 10000")}, ${DB}`;
  expect(diagnosisOf(services, `calls: api, rate: 30/s, ${RETRIES}`, PAUSE)).toMatchObject({
    headline: "Retries keep db saturated",
    bottleneck: { firstAttempts: near(60) },
  });
});

it("names no loop if the control run does not finish", () => {
  const run = createRun(open(SHOP));
  run.advance();
  let name = "";
  const { diagnosis } = run.result({
    diagnoses: true,
    acceptsOutage: true,
    onProgress: (current) => (name = current),
    shouldStop: () => name === "control run without retries",
  });
  expect(diagnosis).toMatchObject({
    headline: "The bottleneck is payments",
    detail: expect.stringContaining("The control run without retries was interrupted."),
    loop: "unknown",
  });
});

it("keeps the retries that are not on the way to the bottleneck in the control run", () => {
  const auth = "{ call: auth, policy: { retry: { maxAttempts: 9, initialBackoff: 1ms } } }";
  const services = `api: { concurrency: 10000, endpoints: { e: [${auth}, { call: db, policy: {} }] } }, auth: { concurrency: 50, serviceTime: 1ms, errorRate: 30% }, ${DB}`;
  expect(diagnosisOf(services, `calls: api, rate: 120/s, ${RETRIES}`)).toMatchObject({
    headline: "The load exceeds the capacity of db even without retries",
    bottleneck: { firstAttempts: near(120) },
  });
});

it("does not blame retries that carry the load of a crashed replica", () => {
  // The two remaining replicas serve 100 of the 120 requests per second. Without retries, they receive only 80.
  const services =
    "lb: { program: load-balancer, calls: db, policy: {} }, db: { replicas: 3, concurrency: 1, serviceTime: constant(20ms) }";
  expect(diagnosisOf(services, `calls: lb, rate: 120/s, ${RETRIES}`, "{ at: 4s, crash: db1 }")).toMatchObject(
    {
      headline: "The load exceeds the capacity of part of db (2 of 3 replicas)",
      detail: expect.stringContaining("serving all of them would take about 120 req/s"),
      loop: "none",
    },
  );
});

it("finds a service whose own backoff holds its slots", () => {
  // A request backs off 0.3 × 500 ms + 0.09 × 1 s on average, so 30 per second need 7 slots.
  const services =
    "api: { concurrency: 2, serviceTime: 1ms, calls: db, policy: { retry: { maxAttempts: 3, initialBackoff: 500ms, jitter: 100%..100% } } }, db: { concurrency: 50, serviceTime: 5ms, errorRate: 30% }";
  expect(diagnosisOf(services, "calls: api, rate: 30/s, policy: {}")).toMatchObject({
    headline: "Retries between services keep the concurrency limit of api saturated",
    retrying: ["api"],
  });
});

it.each(["1", "2"])(
  "does not call a service saturated that rejects bursts and idles between them (%s)",
  (multiplier) => {
    const run = createRun(
      open(readFileSync("scenarios/overload/thundering-herd.yaml", "utf8"), [["multiplier", multiplier]]),
    );
    run.advance();
    const { headline, fromUs } = run.result({ diagnoses: true }).diagnosis!;
    expect(headline).toMatch(/^Requests (are|were) rejected at tickets$/);
    expect(fromUs).toBeGreaterThan(1_000_000);
  },
);

it("does not blame retries for the queue of closed-loop clients whose requests succeed", () => {
  const services = "db: { concurrency: 2, serviceTime: constant(20ms), errorRate: 10% }";
  const text = `lightcone: 2\ntitle: T\nservices: { ${services} }\nclients: { c: { calls: db, count: 50, thinkTime: 10ms, policy: { retry: { maxAttempts: 3, initialBackoff: 1ms } } } }\nrun: { until: 10s }`;
  expect(diagnose(text)).toMatchObject({ headline: "The bottleneck is db", loop: "unknown" });
});

it("names no loop if the control run has no queue but is close to its capacity", () => {
  const clients = "calls: db, rate: 97/s, policy: { timeout: 100ms, retry: { maxAttempts: 3 } }";
  expect(diagnosisOf(DB, clients, "{ at: 1s, pause: db, for: 100ms }")).toMatchObject({
    detail: expect.stringContaining("db may still be saturated at a load of 97 req/s"),
    loop: "unknown",
  });
});

it("does not call it a plain overload if the capacity has fallen since the fault", () => {
  const db =
    "db: { concurrency: 40, serviceTime: constant(20ms), contention: { halfSpeedAt: 5, exponent: 2 } }";
  expect(diagnosisOf(db, "calls: db, rate: 60/s, policy: {}", PAUSE, 40)).toMatchObject({
    detail: expect.stringContaining("Contention lowers its throughput"),
    loop: "contention",
  });
});

it.each([
  [
    "a client's circuit breaker",
    DB,
    "calls: db, policy: { timeout: 1s, retry: { maxAttempts: 3 }, circuitBreaker: { openDuration: 2s, window: 2s } }",
  ],
  [
    "a service's circuit breaker",
    `api: { concurrency: 1000, serviceTime: 0, calls: db, policy: { timeout: 500ms, circuitBreaker: { openDuration: 5s } } }, ${DB}`,
    "calls: api, policy: {}",
  ],
])("finds the overload that %s hides", (_, services, clients) => {
  expect(diagnosisOf(services, `rate: 160/s, ${clients}`, "", 30)).toMatchObject({
    headline: "The load exceeds the capacity of db",
    detail: expect.stringContaining("without circuit breakers"),
    bottleneck: { capacity: near(100), offered: near(160) },
  });
});

it("finds no overload behind a circuit breaker that is still open after a fault", () => {
  const policy =
    "policy: { timeout: 500ms, retry: { maxAttempts: 3 }, circuitBreaker: { consecutiveFailures: 5, openDuration: 60s } }";
  expect(diagnosisOf(DB, `calls: db, rate: 60/s, ${policy}`, PAUSE).bottleneck?.kind).not.toBe("work");
});

it("tells the retries that started an outage from the cache misses that sustain it", () => {
  // Without retries, the cache would survive the pause. Once it is empty, the first attempts are twice the capacity.
  const services =
    "cache: { program: cache, calls: db, ttl: 2s, policy: { timeout: 500ms } }, db: { concurrency: 1, serviceTime: 20ms }";
  const clients =
    "calls: cache, count: 2, rate: 100/s, keys: 20, mix: { read: 1 }, policy: { timeout: 3s, retry: { maxAttempts: 3, retryOn: [error, timeout] } }";
  const text = `lightcone: 2\ntitle: T\nservices: { ${services} }\nclients: { u: { ${clients} } }\nfaults: [{ at: 6s, pause: db, for: 1s }]\nrun: { until: 20s }`;
  expect(diagnose(text)).toMatchObject({
    headline: "Cache misses keep db saturated",
    detail: expect.stringContaining("without retries from 13.5 s on, db is still overloaded"),
  });
});

it("does not blame the retries that an error rate makes necessary", () => {
  // The errors alone require 80 × (1 + 0.4 + 0.16) = 125 attempts per second.
  const db = DB.replace("{ ", "{ errorRate: 40%, queueSize: 10, ");
  expect(diagnosisOf(db, `calls: db, rate: 80/s, ${RETRIES}`)).toMatchObject({
    headline: "The bottleneck is db",
    detail: expect.stringContaining("only because requests fail"),
  });
});

it("reports a retry storm as ongoing although an unconnected system has a late fault", () => {
  const faults = `${PAUSE}, { at: 14s, crash: other, for: 5s }`;
  expect(
    withTwoClients(
      "other: {}",
      `calls: db, rate: 60/s, ${RETRIES}`,
      "calls: other, rate: 5/s, policy: {}",
      faults,
    ),
  ).toMatchObject({
    headline: "Retries keep db saturated",
    isOngoing: true,
  });
});

it("does not single out one of several sources of retries", () => {
  // The clients' retries alone would make 180 requests per second.
  const api =
    "api: { concurrency: 10000, serviceTime: 0, calls: db, policy: { timeout: 100ms, retry: { maxAttempts: 4 } } }";
  expect(diagnosisOf(`${api}, ${DB}`, `calls: api, rate: 60/s, ${RETRIES}`, PAUSE)).toMatchObject({
    headline: "Retries keep db saturated",
    retrying: ["api", "c"],
  });
});

it("does not blame ejections for an overload that lasts without them", () => {
  // The pool serves 120 requests per second, but the clients make 300 attempts.
  const services = `lb: { program: load-balancer, calls: api, policy: { timeout: 200ms }, passiveHealthCheck: { maxFailures: 3, ejectionDuration: 1s } }, api: { replicas: 3, concurrency: 1, serviceTime: constant(25ms) }`;
  const pause = "{ at: 4s, pause: api, for: 2s }";
  expect(diagnosisOf(services, `calls: lb, rate: 100/s, ${RETRIES}`, pause).loop).not.toBe("ejections");
});

it.each([
  ["repeats", DB, "calls: db, policy: { timeout: 500ms%s }", ", retry: { maxAttempts: 3 }"],
  ["repeats", DB, "calls: db, policy: { timeout: 500ms%s }", ", hedging: { delay: 50ms, onFailure: true }"],
  [
    "repeats",
    `api: { calls: db, policy: { timeout: 1s%s } }, ${DB}`,
    "calls: api, policy: {}",
    ", retry: { maxAttempts: 3 }",
  ],
  [
    "repeats",
    `q: { program: queue, consumer: db, visibilityTimeout: 1s, maxDeliveries: 1%s }, ${DB}`,
    "calls: q, mix: { write: 1 }, policy: {}",
    "0",
  ],
  ["breakers", DB, "calls: db, policy: { timeout: 500ms%s }", ", circuitBreaker: { consecutiveFailures: 3 }"],
  [
    "ejections",
    "lb: { program: load-balancer, calls: db, policy: { timeout: 1s }%s }, db: { replicas: 2 }",
    "calls: lb, policy: {}",
    ", passiveHealthCheck: { maxFailures: 1 }",
  ],
] as const)(
  "runs the control without %s like a scenario without them (%#)",
  (mechanism, services, clients, option) => {
    const specOf = (value: string) =>
      createRun(
        open(
          `lightcone: 2\ntitle: T\nservices: { ${services} }\nclients: { c: { rate: 60/s, ${clients} } }\nfaults: [${PAUSE}]\nrun: { until: 10s }`.replace(
            "%s",
            value,
          ),
        ),
      ).cluster.spec;
    const fingerprintOf = (spec: Cluster["spec"]): string => {
      const cluster = Cluster.create(spec, "1", "off");
      cluster.run(spec.untilUs);
      return cluster.fingerprint();
    };
    const callees = new Set(specOf(option).nodes.flatMap(({ group }, id) => (group === "db" ? id : [])));
    expect(
      fingerprintOf({ ...specOf(option), suppression: { mechanisms: [mechanism], callees, fromUs: 0 } }),
    ).toBe(fingerprintOf(specOf("")));
    expect(fingerprintOf(specOf(option))).not.toBe(fingerprintOf(specOf("")));
  },
);

it("names a paused replica that holds the queue", () => {
  const db = "db: { replicas: 3, concurrency: 2, serviceTime: constant(20ms) }";
  expect(diagnosisOf(db, "calls: db, rate: 30/s, policy: {}", "{ at: 4s, pause: db2 }", 10).headline).toBe(
    "Requests wait for db2, which is unavailable",
  );
});

it("follows a blocked caller through a service that does not block", () => {
  const services = `${tier("web", "api", "concurrency: 20")}, ${tier("api", "db", "blocking: false")}, ${DB}`;
  expect(diagnosisOf(services, "calls: web, rate: 150/s, policy: {}", "", 6)).toMatchObject({
    headline: "The load exceeds the capacity of db",
    path: ["web", "api", "db"],
  });
});

it("names a crashed server, and does not count requests in flight as successes", () => {
  expect(diagnosisOf(DB, `calls: db, rate: 30/s, ${RETRIES}`, "{ at: 4s, crash: db }", 12)).toMatchObject({
    headline: "No bottleneck, but db is unavailable",
    detail: expect.stringContaining("100% of the completed requests fail"),
  });
});

it("names a dependency that a fault has slowed down", () => {
  const services = `${tier("api", "db", "concurrency: 4")}, db: { concurrency: 100, serviceTime: constant(20ms) }`;
  const slow = "{ at: 2s, slow-node: db, factor: 20 }";
  expect(diagnosisOf(services, "calls: api, rate: 20/s, policy: {}", slow, 10)).toMatchObject({
    headline: "The bottleneck is the concurrency limit of api",
    detail: expect.stringContaining("mostly for db, which takes 400 ms"),
  });
});

it.each([
  ["No bottleneck, but the policy of c rejects requests", DB, "calls: db, policy: { rateLimit: 10/s }", ""],
  [
    "The outbox of s is behind",
    `s: { program: single-node, nodes: 1, options: { cdc: db } }, ${DB}`,
    "calls: s, mix: { write: 1 }",
    "",
  ],
  [
    "Requests back up at api while s1 and s2 are unavailable",
    `${tier("api", "s", "concurrency: 2")}, s: { program: raft, nodes: 3 }`,
    "calls: api",
    "{ at: 2s, crash: [s1, s2] }",
  ],
])("reports what it can without a bottleneck: %s", (headline, services, clients, faults) => {
  expect(diagnosisOf(services, `rate: 70/s, ${clients}`, faults, 8).headline).toBe(headline);
});

it.each([20.5, 21.5])(
  "averages the capacity over the cycles of a repeating pause, in a run of %d s",
  (seconds) => {
    const pauses = "{ at: 4s, pause: db, for: 1s, every: 2s }";
    expect(diagnosisOf(DB, "calls: db, rate: 70/s, policy: {}", pauses, seconds)).toMatchObject({
      headline: "The load exceeds the capacity of db",
      detail: expect.stringContaining("It is paused 50% of the time."),
      bottleneck: { capacity: near(50), offered: near(70) },
    });
  },
);

it("describes a storm that ended with the load in the past tense", () => {
  expect(diagnosisOf(DB, `calls: db, rate: 60/s, until: 12s, ${RETRIES}`, PAUSE, 40)).toMatchObject({
    headline: "Retries kept db saturated",
    isOngoing: false,
  });
});

it("names only the callers that can retry", () => {
  const services = `${tier("web", "db", "concurrency: 10000")}, api: { concurrency: 10000, serviceTime: 0, calls: db, ${RETRIES} }`;
  const [first, second] = ["web", "api"].map((name) => `calls: ${name}, rate: 35/s, policy: {}`);
  expect(withTwoClients(services, first!, second!, PAUSE).retrying).toEqual(["api"]);
});

it("reports a retry storm that a fault interrupts just before the end", () => {
  const faults = `${PAUSE}, { at: 19s, crash: db, for: 200ms }`;
  expect(diagnosisOf(DB, `calls: db, rate: 60/s, ${RETRIES}`, faults).headline).toBe(
    "Retries kept db saturated before the last fault",
  );
});

it("agrees with the operational laws on generated call graphs", { timeout: 3_600_000 }, () => {
  const loops = Array.from({ length: scaledRuns(200) }, (_, index) => {
    const { graph, rates } = generateCallGraph(`g${index}`);
    const run = runOf(graph, 40, { metrics: ["offered-load"] });
    run.advance();
    const { bottleneck, loop, headline, isOngoing } = run.result({
      diagnoses: true,
      acceptsOutage: true,
    }).diagnosis!;
    const label = `graph ${index}: ${headline}`;
    const isOverloaded = Object.values(rates).some(({ load, capacity }) => load > capacity);
    expect(isOverloaded && !isOngoing, label).toBe(false);
    if (bottleneck === undefined) return loop;
    const { load, capacity, replicas } = rates[bottleneck.system]!;
    const part = bottleneck.nodes.length / replicas;
    expect(load > capacity ? loop : headline, label).not.toMatch(load > capacity ? /retries/ : /exceed/);
    // A drain can be too short for precise rates.
    if (!isOngoing) return loop;
    expect(bottleneck.capacity ?? part * capacity, label).toEqual(near(part * capacity));
    // The calls with a probability add sampling error.
    expect(Math.abs((bottleneck.firstAttempts ?? part * load) / (part * load) - 1), label).toBeLessThan(0.2);
    return loop;
  });
  expect(loops).toEqual(expect.arrayContaining(["client-retries", "abandoned-work", "none"]));
  expect(loops.filter((loop) => loop === "unknown").length / loops.length).toBeLessThan(0.25);
});

it("names a load balancer's connection limit", () => {
  const services = `lb: { program: load-balancer, calls: db, connections: 1 }, db: { concurrency: 100, serviceTime: constant(10ms) }`;
  expect(diagnosisOf(services, "calls: lb, rate: 150/s, policy: {}", "", 6).bottleneck).toMatchObject({
    system: "lb",
    kind: "connections",
  });
});

it("does not blame a service whose calls hang in a partition", () => {
  const services = `api: { concurrency: 5, serviceTime: 1ms, calls: db, policy: {} }, ${DB}`;
  const diagnosis = diagnosisOf(
    services,
    "calls: api, rate: 50/s, policy: {}",
    "{ at: 4s, isolate: db }",
    10,
  );
  expect(diagnosis).toMatchObject({
    headline: "Requests back up at api during a fault: isolate db",
    path: ["api"],
    loop: "unknown",
  });
  expect(diagnosis.bottleneck).toBeUndefined();
});

it.each(["isolate: db", "crash: db"])("finds the slots that stay blocked after %s", (fault) => {
  const services = `api: { concurrency: 5, serviceTime: 1ms, calls: db, policy: {} }, ${DB}`;
  expect(
    diagnosisOf(services, "calls: api, rate: 50/s, policy: {}", `{ at: 2s, ${fault}, for: 1s }`, 10),
  ).toMatchObject({
    headline: "Lost calls without a timeout block api",
    bottleneck: { system: "api", kind: "lost-calls" },
  });
});

it("does not blame redeliveries while a dependency of the consumer is down", () => {
  const services = `q: { program: queue, consumer: api }, api: { serviceTime: 1ms, calls: db, policy: { timeout: 100ms } }, ${DB}`;
  const clients = "calls: q, rate: 20/s, mix: { write: 1 }, policy: {}";
  expect(diagnosisOf(services, clients, "{ at: 2s, crash: db }").headline).toBe(
    "Requests back up at q while db is unavailable",
  );
});

it("describes a backlog that has drained in the past tense", () => {
  expect(diagnosisOf(DB, "calls: db, rate: 60/s, policy: {}", PAUSE)).toMatchObject({
    headline: "A backlog kept db saturated before the recovery",
    isOngoing: false,
    // The first sample after the pause.
    fromUs: 6_100_000,
  });
});

it("does not blame retries that fit the capacity for a backlog", () => {
  const pause = "{ at: 4s, pause: db, for: 4s }";
  expect(diagnosisOf(DB, `calls: db, rate: 25/s, ${RETRIES}`, pause, 40)).toMatchObject({
    headline: "A backlog kept db saturated before the recovery",
    bottleneck: { offered: near(75), firstAttempts: near(25) },
    loop: "none",
  });
});

it("finds no bottleneck in a system with spare capacity", () => {
  const diagnosis = diagnosisOf(DB, "calls: db, rate: 60/s, policy: {}", "", 6);
  expect(diagnosis).toMatchObject({ headline: "No bottleneck at this load", path: [], loop: "none" });
  expect(diagnosis.detail).toContain("db, at 60% utilization");
  // 40 requests per second hold one of 10 slots for 200 ms each.
  const blocked =
    "api: { concurrency: 10, serviceTime: 0, calls: db }, db: { concurrency: 100, serviceTime: constant(200ms) }";
  expect(diagnosisOf(blocked, "calls: api, rate: 40/s, policy: {}", "", 6).detail).toContain(
    "api, at 80% utilization",
  );
});

it("finds a burst that is too short to count as congestion", () => {
  // During a pause of 600 ms, 60 requests per second add up to 36.
  const db = "db: { concurrency: 20, serviceTime: constant(20ms) }";
  const { headline, detail, path } = diagnosisOf(
    db,
    "calls: db, rate: 60/s, policy: {}",
    "{ at: 4.01s, pause: db, for: 600ms }",
  );
  expect([headline, path]).toEqual(["Requests piled up briefly at db", ["db"]]);
  expect(detail).toMatch(/^At 4\.6 s, db had 3[5-7] requests in flight/);
});

it("reports the largest of several bursts", () => {
  const service = "{ concurrency: 40, serviceTime: constant(20ms) }";
  const [first, second] = ["a", "db"].map((name) => `calls: ${name}, rate: 60/s, policy: {}`);
  const pauses = "{ at: 4.01s, pause: a, for: 600ms }, { at: 4.01s, pause: db, for: 400ms }";
  expect(withTwoClients(`a: ${service}`, first!, second!, pauses).path).toEqual(["a"]);
});

it.each([
  ["caches/stampede", { headline: "Cache misses piled up briefly at pages", isOngoing: false }],
  ["caches/cold-cache", { loop: "cache-misses", bottleneck: { system: "database", capacity: near(400) } }],
  ["overload/health-check-cascade", { loop: "ejections" }],
  [
    "overload/thread-pool-exhaustion",
    { isOngoing: false, bottleneck: { system: "reviews", kind: "unavailable" } },
  ],
  ["services/pool-deadlock", { bottleneck: { system: "orders", kind: "deadlock" } }],
  [
    "messages/unbounded-queue",
    { path: ["jobs", "workers"], bottleneck: { capacity: near(100), offered: near(120) } },
  ],
  ["messages/poison-message", { loop: "redeliveries" }],
])("agrees with the lesson of %s", (name, expected) => {
  expect(galleryDiagnosis(name)).toMatchObject(expected);
});

it("has nothing to say about a protocol without saturation", () => {
  expect(galleryDiagnosis("consensus/leader-partition")).toBeUndefined();
});

it("tells whether retries are the loop if only some endpoints are retried", () => {
  const scenarioOf = (cheap: string, costly: string, faults: string): string => `lightcone: 2
title: T
services: { db: { concurrency: 4, endpoints: { cheap: { serviceTime: 10ms }, costly: { serviceTime: 250ms } } } }
clients:
  u: { calls: db, arrivals: constant, rate: 50/s, mix: { cheap: 1 }, ${cheap} }
  v: { calls: db, arrivals: constant, mix: { costly: 1 }, ${costly} }
faults: [${faults}]
run: { until: 20s }`;
  // The first attempts need 5.5 of the 4 slots.
  expect(diagnose(scenarioOf(RETRIES, "rate: 20/s, policy: {}", ""))).toMatchObject({
    headline: "The load exceeds the capacity of db even without retries",
    loop: "abandoned-work",
  });
  // The first attempts need 2.5 slots, and all attempts 6.5.
  expect(diagnose(scenarioOf("policy: {}", `rate: 8/s, ${RETRIES}`, PAUSE))).toMatchObject({
    loop: "client-retries",
    retrying: ["v"],
  });
});

it("counts the time that slots wait for calls against the capacity", () => {
  const services =
    "api: { concurrency: 2, serviceTime: constant(18500us), calls: db }, db: { concurrency: 9, serviceTime: constant(1300us) }";
  // With the round trip, a request holds its slot for 20 ms.
  expect(diagnosisOf(services, "calls: api, rate: 150/s, policy: {}").bottleneck!.capacity).toBeCloseTo(
    100,
    0,
  );
});

it("names a timeout that is shorter than the service time", () => {
  const services = "api: { concurrency: 99, serviceTime: 1ms, calls: db, policy: { timeout: 10ms } }, " + DB;
  expect(diagnosisOf(services, "calls: api, rate: 20/s, policy: {}").headline).toBe(
    "No bottleneck, but most responses to api arrive after its timeout",
  );
});

it.each([
  ["a queue", "", 25],
  ["a queue", "", 36],
  ["rejections", "queueSize: 5, ", 32],
])("finds %s (%s) after a client group joins at %i s", (_, limit, start) => {
  const clients = `calls: db, rate: 20/s, policy: {} }, late: { calls: db, arrivals: constant, rate: 130/s, from: ${start}s, policy: {}`;
  expect(diagnosisOf(DB.replace("{ ", `{ ${limit}`), clients, "", 40)).toMatchObject({
    headline: "The load exceeds the capacity of db",
    isOngoing: true,
    bottleneck: { offered: near(150), capacity: near(100) },
  });
});

it("counts the requests that the network duplicates", () => {
  const fault = "{ at: 1s, duplicate: [c, db], probability: 100% }";
  expect(diagnosisOf(DB, "calls: db, rate: 70/s, policy: {}", fault)).toMatchObject({
    headline: "The load exceeds the capacity of db",
    bottleneck: { offered: near(140) },
  });
});

it.each([
  ["load: c, to: 200/s", 135, 100],
  ["slow-node: db, factor: 10", 70, 55],
])("averages over the cycles of a repeating %s", (fault, load, capacity) => {
  const faults = `{ at: 4s, every: 6s, ${fault}, for: 3s }`;
  expect(diagnosisOf(DB, `calls: db, rate: 70/s, ${RETRIES}`, faults, 39.5)).toMatchObject({
    headline: "The load exceeds the capacity of db even without retries",
    bottleneck: { firstAttempts: near(load), capacity: near(capacity) },
  });
});

it("names a rate limit that rejects more than a slow replica holds up", () => {
  const services = "db: { replicas: 3, concurrency: 1, serviceTime: constant(21ms), rateLimit: 9/s }";
  const fault = "{ at: 2s, slow-node: db2, factor: 5 }";
  expect(diagnosisOf(services, "calls: db, rate: 90/s, policy: {}", fault).bottleneck).toMatchObject({
    kind: "rate-limit",
    nodes: ["db1", "db2", "db3"],
  });
});

it.each(["db", "worker"])(
  "counts a queue's arrivals as first attempts while it redelivers to %s",
  (consumer) => {
    const worker =
      consumer === "db" ? "" : "worker: { concurrency: 200, serviceTime: 1ms, calls: db, policy: {} }, ";
    const services = `q: { program: queue, consumer: ${consumer}, visibilityTimeout: 1s, prefetch: 300 }, ${worker}${DB}`;
    expect(
      diagnosisOf(services, "calls: q, rate: 60/s, mix: { write: 1 }, policy: {}", PAUSE, 30),
    ).toMatchObject({
      loop: "redeliveries",
      bottleneck: { system: "db", firstAttempts: near(60) },
    });
  },
);

it.each([
  // After the purge, the cached call alone is 15 requests per second, and db serves 5.
  ["cache-misses", "", ""],
  ["cache-misses", "{ call: flags, cache: 1ms }, ", ""],
  // The uncached calls alone, 8 per second after the load has risen, exceed the capacity.
  ["unknown", "{ call: db, probability: 0.2 }, ", ", { at: 10s, load: c, to: 40/s }"],
])("blames a step's cache only if the load fits without its misses: %s %s", (loop, other, load) => {
  const services = `api: { concurrency: 100, endpoints: { page: [${other}{ call: db, cache: 600s, policy: { timeout: 500ms } }] } },
    db: { concurrency: 1, serviceTime: constant(200ms) }${other.includes("flags") ? ", flags: { serviceTime: 1ms }" : ""}`;
  const faults = `{ at: 10s, pause: db1, for: 2s }, { at: 10s, admin: api1, command: purge }${load}`;
  const clients = "calls: api, rate: 15/s, keys: 1, policy: { timeout: 1s }";
  expect(diagnosisOf(services, clients, faults, 25).loop).toBe(loop);
});

it("does not blame a cached step that calls another system than the bottleneck", () => {
  const services = `api: { concurrency: 100, endpoints: { page: [{ call: flags, cache: 1ms }, { call: db, policy: { timeout: 500ms } }] } },
    db: { concurrency: 1, serviceTime: constant(200ms) }, flags: { serviceTime: 1ms }`;
  const { loop, detail } = diagnosisOf(services, "calls: api, rate: 15/s, policy: { timeout: 1s }");
  expect(loop).toBe("none");
  expect(detail).not.toMatch(/refill|cache/);
});

it.each([
  ["{ at: 5s, crash: pay }", "", /pay is unavailable/],
  ["", ", errorRate: 90%", /the error rate of pay is (8[5-9]|9[0-5])%/],
])("names a failing dependency behind a rate limit: %s%s", (fault, option, cause) => {
  const services = `api: { concurrency: 100, serviceTime: 10ms, rateLimit: 100/s, calls: pay, policy: { timeout: 200ms } },
    pay: { concurrency: 100, serviceTime: 10ms${option} }`;
  const { headline, detail } = diagnosisOf(
    services,
    "calls: api, rate: 150/s, policy: { timeout: 1s }",
    fault,
  );
  expect(headline).toMatch(/^The bottleneck is the rate limit of api; in addition, /);
  expect(headline).toMatch(cause);
  expect(detail).toMatch(/it serves (99(\.\d)?|10[01]) req\/s/);
  expect(detail).toMatch(cause);
});

it("counts failed requests toward what a concurrency limit serves", () => {
  // Each request holds one of the 5 slots for 100 ms.
  const services = `api: { concurrency: 5, serviceTime: constant(10ms), calls: pay, policy: { timeout: 2s } },
    pay: { concurrency: 100, serviceTime: constant(90ms), errorRate: 50% }`;
  expect(diagnosisOf(services, "calls: api, rate: 60/s, policy: {}").admitted).toEqual(near(50));
});

it("names the service whose errors fail requests if nothing is congested", () => {
  const services =
    "api: { concurrency: 9, serviceTime: 1ms, calls: pay, policy: {} }, pay: { serviceTime: 1ms, errorRate: 100% }";
  expect(diagnosisOf(services, "calls: api, rate: 20/s, policy: {}").headline).toBe(
    "No bottleneck, but the error rate of pay is 100%",
  );
});

it.each([
  [
    "600ms",
    "Most responses to c arrive after its timeout; in addition, the",
    /without this limit of recs, 0% of the requests succeed, as in this run/,
  ],
  ["100ms", "The", /^(?!.*without this limit)/],
])(
  "does not blame failures on an optional dependency, with a required one of %s",
  (time, start, sentence) => {
    const services = `api: { concurrency: 200, endpoints: { page: [{ call: recs, optional: true, policy: { timeout: 50ms } }, { call: pay, policy: {} }] } },
    recs: { concurrency: 1, serviceTime: 50ms }, pay: { concurrency: 50, serviceTime: constant(${time}) }`;
    const { headline, detail } = diagnosisOf(services, "calls: api, rate: 30/s, policy: { timeout: 500ms }");
    expect(headline).toBe(`${start} load exceeds the capacity of recs`);
    expect(detail).toMatch(sentence);
  },
);

it("blames retries if the control run's backlog drains within the diagnosed time", () => {
  // The spike leaves 125 requests, which drain at 8 per second.
  const services =
    "api: { concurrency: 4, serviceTime: 2ms, calls: db }, db: { concurrency: 1, serviceTime: constant(30ms) }";
  const spike = "{ at: 8s, load: c, to: 75/s, for: 3s }";
  for (const seconds of [30, 32, 34, 36])
    expect(diagnosisOf(services, `calls: api, rate: 25/s, ${RETRIES}`, spike, seconds).loop).toBe(
      "client-retries",
    );
});

it("names a service that retries into a cache", () => {
  // Each of the 20 slots of api sends an attempt every 100 ms, which is twice the capacity of db.
  const services = `api: { concurrency: 20, serviceTime: 1ms, calls: cache, policy: { timeout: 100ms, retry: { maxAttempts: 4, initialBackoff: 0s } } },
    cache: { program: cache, calls: db, capacity: 1, policy: { timeout: 1s } }, ${DB}`;
  const clients = "calls: api, rate: 60/s, keys: 1000, mix: { read: 1 }, policy: { timeout: 1s }";
  expect(diagnosisOf(services, clients, PAUSE, 30)).toMatchObject({
    retrying: ["api"],
    loop: "service-retries",
  });
});

it.each([
  // The 3 slots serve 3 / 145 ms = 20.7 requests per second, and db serves 22.2.
  ["21.5/s", "api", "concurrency"],
  ["30/s", "db", "work"],
])("names the caller's slots if its busy dependency could serve the load: %s", (rate, system, kind) => {
  const services = `api: { concurrency: 3, endpoints: { page: [{ serviceTime: constant(100ms) }, db] }, policy: {} },
    db: { concurrency: 1, serviceTime: constant(45ms) }`;
  const { bottleneck, detail } = diagnosisOf(services, `calls: api, rate: ${rate}, policy: {}`, "", 60);
  expect(detail.includes("The concurrency of api is a limit too")).toBe(system === "db");
  expect(bottleneck).toMatchObject({ system, kind });
});

it("names a prefetch that would be too low even without redeliveries", () => {
  // Two deliveries at a time allow at most 1.7 of the 10 messages per second.
  const services = `jobs: { program: queue, consumer: workers, visibilityTimeout: 1s, maxDeliveries: 5, prefetch: 2 },
    workers: { concurrency: 20, serviceTime: constant(1200ms) }`;
  expect(
    diagnosisOf(services, "calls: jobs, rate: 10/s, mix: { write: 1 }, policy: {}").bottleneck,
  ).toMatchObject({
    system: "jobs",
    resource: "prefetch",
  });
});

it.each(["4ms", "25ms"])(
  "names a dependency whose slots are full while it calls a third service for %s",
  (time) => {
    // The 4 slots of db serve less than 120 requests per second.
    const services = `api: { concurrency: 10, serviceTime: 1ms, calls: db, policy: {} },
    db: { replicas: 2, concurrency: 2, serviceTime: exponential(30ms), calls: tax, policy: {} }, tax: { concurrency: 50, serviceTime: ${time} }`;
    expect(diagnosisOf(services, "calls: api, rate: 130/s, policy: {}").bottleneck?.system).toBe("db");
  },
);

it.each([120, 140, 200])(
  "finds an overload of %d requests per second behind flapping health checks",
  (rate) => {
    // The two remaining replicas serve 2 × 2 / 40 ms = 100 requests per second.
    const services = `lb: { program: load-balancer, calls: api, healthCheck: { interval: 500ms, timeout: 500ms }, policy: { timeout: 2s } },
    api: { replicas: 3, concurrency: 2, serviceTime: constant(40ms) }`;
    const clients = `calls: lb, rate: ${rate}/s, policy: { timeout: 1s }`;
    const { headline, detail, bottleneck } = diagnosisOf(services, clients, "{ at: 8s, crash: api1 }", 60);
    expect(headline).toMatch(/^The load exceeds the capacity of part of api/);
    expect(detail).toMatch(/eject/);
    expect(bottleneck).toMatchObject({ offered: near(rate), capacity: near(100) });
  },
);

it("names a crashed service as well as an unrelated bottleneck", () => {
  const [first, second] = [
    "calls: a, rate: 150/s, policy: { timeout: 1s }",
    "calls: db, rate: 150/s, policy: {}",
  ];
  expect(
    withTwoClients("a: { serviceTime: 1ms, calls: db }", first, second, "{ at: 4s, crash: a }").headline,
  ).toBe("The load exceeds the capacity of db; in addition, a is unavailable");
});

it("names the next limit if lifting the bottleneck's does not end the overload", () => {
  // Without its own limit, api passes all 150 req/s on to db, which serves 100.
  const services = `api: { concurrency: 500, cores: 1, serviceTime: constant(20ms), maxInFlight: 500, calls: db, policy: {} }, ${DB}`;
  const clients = "calls: api, policy: { timeout: 1s }, rate:";
  const { headline, detail } = diagnosisOf(services, `${clients} 150/s`);
  expect(headline).toMatch(/ of api; the next limit is the capacity of db$/);
  expect(detail).toContain(
    "In a control run without this limit of api, 0% of the requests succeed, as in this run.",
  );
  expect(diagnosisOf(services, `${clients} 80/s`).headline).not.toContain(";");
});

it("shows that a rate limit protects the service behind it", () => {
  const service = "db: { concurrency: 2, serviceTime: constant(20ms), rateLimit: 75/s }";
  expect(diagnosisOf(service, "calls: db, rate: 150/s, policy: { timeout: 1s }")).toMatchObject({
    headline: "The bottleneck is the rate limit of db; the next limit is the capacity of db",
    detail: expect.stringContaining("0% of the requests succeed instead of 50%") as string,
  });
});

it("lifts a limit that a reconfiguration has set", () => {
  const faults =
    "{ at: 0s, reconfigure: db, to: { concurrency: 4 } }, { at: 4s, reconfigure: db, to: { concurrency: 1 } }";
  expect(diagnosisOf(DB, "calls: db, rate: 150/s, policy: { timeout: 1s }", faults).headline).toBe(
    "The load exceeds the capacity of db",
  );
});

it("only names a system that is down if the bottleneck's limit cannot be lifted", () => {
  const services = `a: { serviceTime: 1ms, calls: api },
    api: { concurrency: 500, locks: { row: {} }, endpoints: { get: { lock: row, steps: [{ serviceTime: constant(10ms) }] } } }`;
  const clients = "calls: a, rate: 50/s, policy: { timeout: 1s } }, d: { calls: api, rate: 150/s, policy: {}";
  expect(diagnosisOf(services, clients, "{ at: 4s, crash: a }").headline).toMatch(
    /api; a is unavailable, which may be why requests fail$/,
  );
});

it("does not take a wave of completions on shared cores for the capacity", () => {
  // Two cores serve 2 / 20 ms = 100 requests per second.
  const service = "api: { concurrency: 1000, cores: 2, serviceTime: constant(20ms) }";
  const clients = "calls: api, rate: 70/s, policy: { timeout: 1s, retry: { maxAttempts: 3 } }";
  expect(diagnosisOf(service, clients, "{ at: 8s, pause: api, for: 3s }", 25).admitted).toEqual(near(100));
});

it.each(["rate: 200/s, until: 12s", "rate: 200/s, maxOperations: 2400", "rate: [[12s, 200/s], [12s, 0/s]]"])(
  "does not average the load across its drop: %s",
  (load) => {
    const clients = (policy: string): string =>
      `calls: db, rate: 20/s, ${policy} }, d: { count: 1, arrivals: constant, calls: db, ${load}, ${policy}`;
    // After the drop, even three attempts per request fit the capacity.
    expect(diagnosisOf(DB, clients(RETRIES))).toMatchObject({
      headline: "A backlog keeps db saturated",
      bottleneck: { offered: near(60) },
      loop: "none",
    });
    const bounded = "db: { concurrency: 2, serviceTime: constant(20ms), queueSize: 10 }";
    expect(diagnosisOf(bounded, clients("policy: {}"))).toMatchObject({
      headline: "The load exceeded the capacity of db",
      bottleneck: { offered: near(220), capacity: near(100) },
      isOngoing: false,
    });
  },
);

it("measures the load before the only client group stops, although its requests still wait", () => {
  expect(diagnosisOf(DB, "calls: db, rate: 250/s, until: 12s, policy: {}").bottleneck).toMatchObject({
    offered: near(250),
  });
});

it("finds a backlog that drains within the final time span", () => {
  // The 420 requests of the cold start drain at 40 per second, until 17.5 s.
  const service = "db: { concurrency: 2, serviceTime: constant(20ms), coldStart: constant(7s) }";
  expect(diagnosisOf(service, "calls: db, rate: 60/s, policy: { timeout: 500ms }")).toMatchObject({
    headline: "A backlog kept db saturated",
    isOngoing: false,
  });
});

it("names a consumer's slots if the prefetch only just fills them", () => {
  const services = `jobs: { program: queue, consumer: worker, prefetch: 2 },
    worker: { concurrency: 2, serviceTime: constant(10ms), calls: partner, policy: {} },
    partner: { concurrency: 100, serviceTime: constant(190ms) }`;
  expect(diagnosisOf(services, "calls: jobs, rate: 25/s, mix: { write: 100 }, policy: {}")).toMatchObject({
    bottleneck: { system: "worker", kind: "concurrency" },
    detail: expect.stringContaining("mostly for partner, which takes 190 ms per request") as string,
  });
});

it("names an open circuit breaker that outlasts the congestion", () => {
  const policy = "policy: { timeout: 500ms, circuitBreaker: { openDuration: 60s } }";
  expect(
    diagnosisOf(DB, `calls: db, rate: 60/s, ${policy}`, "{ at: 4s, pause: db, for: 5s }").headline,
  ).toMatch(/the policy of c rejects requests/);
});

it.each([
  [10, 120, false],
  [120, 10, true],
])("weighs late responses by the traffic of each caller: %i and %i req/s", (short, long, isLate) => {
  const caller = (timeout: string): string =>
    `{ concurrency: 2000, serviceTime: 1ms, calls: db, policy: { timeout: ${timeout} } }`;
  const { detail } = diagnosisOf(
    `web: ${caller("500ms")}, reports: ${caller("60s")}, ${DB}`,
    `calls: web, rate: ${short}/s, policy: {} }, d: { calls: reports, rate: ${long}/s, policy: {}`,
  );
  expect(detail.includes("Most responses arrive after")).toBe(isLate);
});

it("counts a queue's consumer among the callers whose responses are in time", () => {
  const services = `jobs: { program: queue, consumer: w, prefetch: 20 },
    w: { concurrency: 20, serviceTime: 2ms, calls: db, policy: { timeout: 5s } }, ${DB}`;
  const clients =
    "calls: jobs, rate: 110/s, mix: { write: 100 } }, d: { calls: db, rate: 20/s, policy: { timeout: 150ms }";
  const { bottleneck, detail } = diagnosisOf(services, clients);
  expect(bottleneck?.system).toBe("db");
  expect(detail).not.toContain("Most responses");
});

it("does not take the responses to duplicates for timeouts", () => {
  const text = `lightcone: 2\ntitle: T\nservices: { ${DB} }\nclients: { c: { calls: db, rate: 80/s, policy: { timeout: 60s } } }\nnetwork: { duplicate: 50% }\nrun: { until: 20s }`;
  expect(diagnose(text)).toMatchObject({
    headline: "The load exceeds the capacity of db",
    detail: expect.stringMatching(/^(?!.*Most responses).*the network duplicates/) as string,
  });
});

it.each([18, 20, 30])("reports the retry storm before a final crash, in a run of %i s", (seconds) => {
  const faults = `${PAUSE}, { at: 17s, crash: db }`;
  expect(diagnosisOf(DB, `calls: db, rate: 60/s, ${RETRIES}`, faults, seconds).headline).toBe(
    "Retries kept db saturated before the last fault; at the end of the run, db is unavailable, which may be why requests fail",
  );
});

it("does not take new, uncacheable traffic for a cache that cannot refill", () => {
  const services = `cache: { program: cache, ttl: 60s, calls: db, policy: { timeout: 60s } }, ${DB}`;
  const group = "calls: cache, mix: { read: 100 }, policy: { timeout: 1s }";
  const clients = `${group}, rate: 200/s, keys: 50 }, scan: { ${group}, rate: 5/s, keys: 1000000`;
  expect(diagnosisOf(services, clients, "{ at: 10s, load: scan, to: 150/s }")).toMatchObject({
    headline: "The bottleneck is db",
    detail: expect.stringContaining("The miss ratio of cache rose") as string,
    loop: "unknown",
  });
});

const OVERLOAD = "calls: db, rate: 150/s, policy: { timeout: 500ms }";

it.each(["load: c, to: 155/s", "reconfigure: db, to: { queueSize: 100000 }"])(
  "reports an overload that outlasts a change just before the end (%s)",
  (change) => {
    expect(diagnosisOf(DB, OVERLOAD, `{ at: 19.8s, ${change} }`)).toMatchObject({
      headline: "The load exceeded the capacity of db before the change at 19.8 s",
      isOngoing: true,
      bottleneck: { capacity: near(100), offered: near(150) },
    });
  },
);

it("says so if the time after the last change is too short to measure", () => {
  const fault = "{ at: 19.8s, load: c, to: 5000/s }";
  expect(diagnosisOf(DB, "calls: db, rate: 50/s", fault).headline).toBe("Bottleneck unknown");
});

it("reports the overload before a final crash or pause", () => {
  expect(diagnosisOf(DB, OVERLOAD, "{ at: 15s, crash: db }").headline).toMatch(
    /^The load exceeded the capacity of db before the last fault; at the end of the run, db is unavailable/,
  );
  expect(diagnosisOf(DB, OVERLOAD, "{ at: 15s, pause: db }")).toMatchObject({
    headline: "Requests wait for db, which is unavailable",
    detail: expect.stringContaining("The load exceeded the capacity of db before the last fault.") as string,
  });
});

it("describes the load in the past tense once the clients have stopped", () => {
  expect(diagnosisOf(DB, "calls: db, rate: 150/s, until: 10s, policy: {}", "", 12)).toMatchObject({
    headline: "The load exceeded the capacity of db",
    isOngoing: true,
  });
});

it("names the fault during which requests fail without a queue, and the change that lowered a capacity", () => {
  const services = `api: { concurrency: 50, calls: db, policy: { timeout: 500ms } }, ${DB}`;
  const clients = "calls: api, rate: 70/s, policy: { timeout: 1s }";
  expect(diagnosisOf(services, clients, "{ at: 5s, isolate: db }").headline).toBe(
    "No bottleneck, but requests fail during a fault: isolate db",
  );
  expect(
    diagnosisOf(services, clients, "{ at: 5s, reconfigure: db, to: { serviceTime: 50ms } }").detail,
  ).toContain("reconfigure db: serviceTime 50 ms");
});

it("does not take the duplicate responses to a service for timeouts", () => {
  const services = `api: { concurrency: 50, errorRate: 20%, calls: db, policy: { timeout: 500ms } }, ${DB}`;
  const fault = "{ at: 5s, duplicate: all, probability: 100% }";
  expect(diagnosisOf(services, "calls: api, rate: 30/s, policy: {}", fault).headline).toContain(
    "the error rate of api",
  );
});

it.each([1, 2, 3])("counts the load that fails while every backend is ejected (seed %i)", (seed) => {
  const { headline, detail, bottleneck } = diagnose(`lightcone: 2
title: T
seed: ${seed}
services:
  lb: { program: load-balancer, calls: web, healthCheck: { interval: 500ms } }
  web: { replicas: 4, concurrency: 3, serviceTime: 50ms, calls: db }
  db: { concurrency: 20, serviceTime: 10ms }
clients:
  users: { calls: lb, rate: 150/s, policy: { timeout: 1s, retry: { maxAttempts: 2 } } }
faults: [{ at: 8s, crash: [web1, web2] }]
run: { until: 25s }`)!;
  expect(headline).not.toContain("backlog");
  expect(detail).toContain("Its load balancer ejects replicas.");
  // With seed 2, no request reaches a backend, so the load cannot be measured.
  expect(bottleneck!.offered).toEqual(seed === 2 ? undefined : near(300));
});

it("does not say that retries add load if they replace the new requests of closed-loop clients", () => {
  const closed = "calls: db, count: 200, thinkTime: 0, policy: { timeout: 1s, retry: { maxAttempts: 3 } }";
  const { detail } = diagnosisOf(DB, `calls: db, rate: 20/s, policy: {} }, batch: { ${closed}`);
  expect(detail).toContain("Retries from batch are part of its load.");
});

/** Serves 4 / 59.9 ms = 66.8 requests per second. */
const HEAVY_TAIL = 'db: { concurrency: 4, serviceTime: "mix(99% 10ms, 1% 5s)" }';

it("does not take a few slow requests for a lack of capacity", () => {
  for (let seed = 1; seed <= 8; seed++) {
    const text = `lightcone: 2\ntitle: T\nseed: ${seed}\nservices: { ${HEAVY_TAIL} }\nclients: { c: { calls: db, rate: 50/s, ${RETRIES} } }\nrun: { until: 40s }`;
    expect(diagnose(text)!.headline, `seed ${seed}`).not.toContain("exceed");
  }
  expect(diagnosisOf(HEAVY_TAIL, "calls: db, rate: 400/s, policy: {}").headline).toBe(
    "The load exceeds the capacity of db",
  );
});

it("names a queue that comes and goes if it causes the failures", () => {
  expect(diagnosisOf(HEAVY_TAIL, "calls: db, rate: 50/s, policy: { timeout: 1s }", "", 300)).toMatchObject({
    headline: "Requests queue intermittently at db",
    bottleneck: { system: "db", kind: "work" },
  });
});

it("leads with the one of two bottlenecks that causes the failures", () => {
  const services = `api: { concurrency: 500, policy: { timeout: 30s }, endpoints: { page: [{ parallel: [a, b] }] } },
    a: { serviceTime: constant(30ms) }, b: { serviceTime: constant(100ms), queueSize: 2 }`;
  const { bottleneck, others } = diagnosisOf(services, "calls: api, rate: 40/s, policy: { timeout: 60s }");
  expect([bottleneck!.system, others![0]!.bottleneck!.system]).toEqual(["b", "a"]);
});

it.each([
  ["contention: { halfSpeedAt: 1000 }", "contention: { halfSpeedAt: 4 }"],
  ["warmUp: { duration: 1s }", "warmUp: { duration: 60s }"],
  ["pauses: { interval: 1s, duration: 1ms }", "pauses: { interval: 1s, duration: 300ms }"],
])("names a slowdown only if it has an effect: %s", (...options) => {
  const details = options.map(
    (option) => diagnosisOf(DB.replace(" }", `, ${option} }`), "calls: db, rate: 150/s, policy: {}").detail,
  );
  expect(details.map((detail) => detail.includes("lowers its throughput"))).toEqual([false, true]);
});

it("mentions a retry storm that began before a late rise in the load", () => {
  const faults = `${PAUSE}, { at: 16s, load: c, to: 150/s }`;
  expect(diagnosisOf(DB, `calls: db, rate: 60/s, ${RETRIES}`, faults)).toMatchObject({
    headline: "The load exceeds the capacity of db even without retries",
    detail: expect.stringContaining("Retries kept db saturated before the change at 16 s.") as string,
  });
});

it.each(["interval: 20ms, timeout: 5s", "interval: 1s, timeout: 10ms"])(
  "names the health checks that eject every backend (%s)",
  (check) => {
    const services = `lb: { program: load-balancer, calls: api, healthCheck: { ${check} } },
      api: { replicas: 2, concurrency: 2, serviceTime: constant(50ms) }`;
    const { headline, detail } = diagnosisOf(
      services,
      "calls: lb, rate: 50/s, policy: { timeout: 1s }",
      "",
      30,
    );
    expect(`${headline} ${detail}`).toMatch(/health checks of lb (eject|overload)/);
    expect(headline).not.toContain("intermittently");
  },
);

it("does not blame the retries that a rate limit rejects for a backlog that drains", () => {
  const db = "db: { concurrency: 4, serviceTime: constant(50ms), rateLimit: 60/s }";
  const { loop, headline } = diagnosisOf(
    db,
    `calls: db, rate: 50/s, ${RETRIES}`,
    "{ at: 8s, pause: db, for: 10s }",
    30,
  );
  expect(loop).toBe("none");
  expect(headline).toBe("A backlog kept db saturated before the recovery");
});

it("does not blame a few redeliveries on a side route for a storm of client retries", () => {
  const policy = "policy: { timeout: 300ms, retry: { maxAttempts: 3 } }";
  const services = `q: { program: queue, consumer: worker }, worker: { concurrency: 4, serviceTime: 1ms, calls: db, ${policy} }, ${DB}`;
  const clients = `calls: db, rate: 40/s, ${policy} }, p: { calls: q, rate: 25/s, mix: { write: 100 }`;
  expect(diagnosisOf(services, clients, "{ at: 5s, pause: db, for: 3s }", 30)).toMatchObject({
    headline: "Retries keep db saturated",
    loop: "client-retries",
    retrying: ["c"],
  });
});

it("does not count the requests that a partition drops as load", () => {
  const clients = `calls: db, rate: 40/s, ${RETRIES} }, v: { calls: db, rate: 20/s, ${RETRIES}`;
  expect(diagnosisOf(DB, clients, `${PAUSE}, { at: 4s, partition: [[v], [db]] }`, 30)).toMatchObject({
    bottleneck: { offered: near(120), firstAttempts: near(40) },
    loop: "client-retries",
    retrying: ["c"],
  });
});

it("leads with a timeout that is shorter than the service time, and not with the next limit", () => {
  const services = `api: { concurrency: 15, serviceTime: 1ms, calls: db, policy: { timeout: 100ms, retry: { maxAttempts: 3 } } },
    db: { concurrency: 12, serviceTime: constant(150ms) }`;
  expect(diagnosisOf(services, "calls: api, rate: 50/s, policy: { timeout: 2s }").headline).toBe(
    "Most responses to api arrive after its timeout; in addition, the bottleneck is db",
  );
});

it("leads with a timeout that is too short behind two limits", () => {
  const services = `api: { concurrency: 10, serviceTime: 1ms, calls: db, policy: { timeout: 300ms, retry: { maxAttempts: 3 } } },
    db: { concurrency: 50, serviceTime: constant(400ms) }`;
  expect(diagnosisOf(services, "calls: api, rate: 60/s, policy: { timeout: 1s }").headline).toBe(
    "Most responses to api arrive after its timeout; in addition, the bottleneck is the concurrency limit of api",
  );
});

it.each([
  "program: stream, partitions: 2, consumerGroups: { g: { consumer: w } }",
  "program: stream, partitions: 64, consumerGroups: { g: { consumer: w } }",
  "program: queue, consumer: w, orderByKey: true, prefetch: 10",
])("names a key whose messages arrive faster than they can be delivered in order: %s", (broker) => {
  // With zipf(2), the first key has 6 / π² = 61% of the load, and one delivery at a time serves 33 per second.
  const services = `s: { ${broker} }, w: { replicas: 2, concurrency: 8, serviceTime: constant(30ms) }`;
  const found = diagnosisOf(
    services,
    "calls: s, rate: 80/s, keys: 500, keyDistribution: zipf(2), mix: { write: 1 }",
  );
  expect(found.bottleneck).toMatchObject({ system: "s", kind: "hot-key" });
  const [, capacity, offered] = /at ([\d.]+) per second, but ([\d.]+)/.exec(found.detail)!.map(Number);
  expect([capacity, offered]).toEqual([near(33), near(49)]);
});

it("names the partitions if no single key exceeds what one of them delivers", () => {
  const services = `s: { program: stream, partitions: 2, consumerGroups: { g: { consumer: w } } }, w: { replicas: 2, concurrency: 8, serviceTime: constant(30ms) }`;
  expect(diagnosisOf(services, "calls: s, rate: 90/s, keys: 20, mix: { write: 1 }").bottleneck).toMatchObject(
    {
      kind: "deliveries",
      resource: "partitions",
    },
  );
});

it("names a default timeout that is shorter than the service time", () => {
  const services = (slots: number): string =>
    `api: { concurrency: 100, serviceTime: 2ms, calls: db }, db: { concurrency: ${slots}, serviceTime: constant(600ms) }`;
  const clients = "calls: api, rate: 40/s, policy: { timeout: 3s }";
  expect(diagnosisOf(services(40), clients).headline).toContain(
    "Most responses to api arrive after its timeout",
  );
  expect(diagnosisOf(services(60), clients).detail).toContain("50% of its requests are repeated attempts");
});

it("diagnoses a long shortage of capacity that ends just before the run does", () => {
  const change = (at: number, slots: number): string =>
    `{ at: ${at}s, reconfigure: db, to: { concurrency: ${slots} } }`;
  const found = diagnosisOf(
    DB,
    `calls: db, rate: 70/s, ${RETRIES}`,
    `${PAUSE}, ${change(8, 1)}, ${change(19, 2)}`,
  );
  expect(found).toMatchObject({
    headline: "The load exceeded the capacity of db even without retries until 19 s",
    bottleneck: { capacity: near(50), firstAttempts: near(70) },
  });
});

it("blames retries if the requests that time out during periodic pauses are served anyway", () => {
  // Pauses leave a capacity of 75 to 80 requests per second, which is enough for 60 but not for three attempts of each.
  const db = DB.replace("{ ", "{ pauses: { interval: 6s, duration: 1500ms }, ");
  const found = diagnosisOf(
    db,
    "calls: db, rate: 60/s, policy: { timeout: 1s, retry: { maxAttempts: 3 } }",
    "",
    40,
  );
  expect(found.headline).toContain("Retries keep db saturated");
  expect(found.bottleneck).toMatchObject({ firstAttempts: near(60) });
});

it("names a service whose backoff after lost messages holds its slots", () => {
  // A request holds a slot for 105 ms, and for another second if one of its two messages is lost: 4 slots serve under 15/s.
  const services = `api: { concurrency: 4, serviceTime: constant(100ms), calls: db, policy: { timeout: 50ms, retry: { maxAttempts: 3, initialBackoff: 1s } } },
    db: { concurrency: 10, serviceTime: constant(5ms) }`;
  const loss = "{ at: 4s, packet-loss: [api, db], probability: 12% }";
  expect(diagnosisOf(services, "calls: api, rate: 25/s, policy: { timeout: 3s }", loss, 30)).toMatchObject({
    bottleneck: { system: "api", kind: "concurrency" },
    retrying: ["api"],
  });
});

it("names ejections that recur long after a crash", () => {
  const services = `lb: { program: load-balancer, calls: api, algorithm: round-robin, healthCheck: { interval: 500ms, timeout: 300ms }, policy: { timeout: 1s } },
    api: { replicas: 3, concurrency: 2, serviceTime: exponential(100ms) }`;
  const text = `lightcone: 2\ntitle: T\nnetwork: { latency: 500us }\nservices: { ${services} }\nclients: { u: { calls: lb, rate: 45/s, policy: { timeout: 1s } } }\nfaults: [{ at: 8s, crash: api1, for: 5s }]\nrun: { until: 120s }`;
  expect(diagnose(text)).toMatchObject({
    loop: "ejections",
    path: ["api"],
    toUs: expect.closeTo(120e6, -6) as number,
  });
});

it("names a retry storm although closed-loop background clients saturate the service without it", () => {
  const text = `lightcone: 2
title: T
network: { latency: 1ms }
services: { api: { concurrency: 4, serviceTime: constant(40ms) } }
clients:
  web: { calls: api, rate: 50/s, policy: { timeout: 1s, retry: { maxAttempts: 3 } } }
  batch: { calls: api, count: 8, thinkTime: 0, policy: { timeout: 10s } }
faults: [{ at: 5s, pause: api, for: 3s }]
run: { until: 40s }`;
  const run = createRun(open(text));
  run.advance();
  const { diagnosis, recovery } = run.result({ diagnoses: true, acceptsOutage: true });
  expect(diagnosis).toMatchObject({ loop: "client-retries", retrying: ["web"] });
  expect(recovery).toMatchObject({ reason: expect.stringMatching(/^100% of the requests of "web"/) });
});

it.each(["5s", "1s", "300ms"])(
  "counts the requests that wait %s for a connection in vain as demand",
  (timeout) => {
    const services = `lb: { program: load-balancer, calls: db, connections: 2, policy: { timeout: ${timeout} } }, ${DB}`;
    expect(diagnosisOf(services, "calls: lb, rate: 400/s, policy: { timeout: 1s }", "", 15)).toMatchObject({
      bottleneck: { system: "db", offered: near(400), capacity: near(100) },
      admitted: near(100),
    });
  },
);

it("does not blame the concurrency of a service whose slots wait for its pool", () => {
  const services = `api: { concurrency: 20, pools: { conn: 2 }, endpoints: { get: { pool: conn, call: db, policy: { timeout: 5s } } } }, ${DB}`;
  const { headline, detail } = diagnosisOf(
    services,
    "calls: api.get, rate: 150/s, policy: { timeout: 1s }",
    "",
    15,
  );
  expect(headline).toContain('pool "conn"');
  expect(detail).not.toContain("The concurrency of api");
});

it.each([28, 30, 31, 32, 34])(
  "attributes the failures to a backlog that drains around the end, at %d s",
  (seconds) => {
    const db = "db: { concurrency: 4, serviceTime: constant(40ms) }";
    const found = diagnosisOf(
      db,
      `calls: db, rate: 30/s, ${RETRIES}`,
      "{ at: 8s, pause: db, for: 3s }",
      seconds,
    );
    expect(found.headline).not.toContain("still fail");
    expect(found.bottleneck).toMatchObject({ system: "db", kind: "work" });
  },
);

it("states no capacity for a service whose health checks need all of it", () => {
  const services = `lb: { program: load-balancer, calls: api, healthCheck: { interval: 50ms, timeout: 20s } }, api: { serviceTime: constant(60ms) }`;
  const { headline, bottleneck } = diagnosisOf(services, "calls: lb, rate: 5/s, policy: { timeout: 1s }");
  expect([headline, bottleneck!.capacity]).toEqual(["The health checks of lb overload api", undefined]);
});

it.each([60, 155])("names message loss that causes the failures at %d requests per second", (rate) => {
  // All three attempts fail for (1 − 0.75²)³ = 8.4% of the requests, whatever the capacity.
  const text = `lightcone: 2
title: T
network: { loss: 25% }
services: { api: { concurrency: 4, serviceTime: constant(20ms) } }
clients: { u: { calls: api, rate: ${rate}/s, policy: { timeout: 1s, retry: { maxAttempts: 3 } } } }
run: { until: 30s }`;
  expect(diagnose(text)!.headline).toMatch(/^(No bottleneck, but t|T)he network loses 25% of the messages/);
});

it("names the saturated link of a client", () => {
  const text = `lightcone: 2\ntitle: T\nservices: { ${DB} }\nclients: { c: { calls: db, rate: 30/s, policy: { timeout: 20s } } }\nnetwork: { bandwidth: 1kB/s }\nrun: { until: 5s }`;
  expect(diagnose(text)?.headline).toBe("The bottleneck is the network link of c");
});

it.each([1, 3])(
  "does not single out the replicas of a busy fleet that are saturated by chance (seed %d)",
  (seed) => {
    // Each replica can serve 10 requests per second, and gets 8.7.
    const { headline, detail } = diagnose(`lightcone: 2
title: T
services: { orders: { replicas: 300, concurrency: 4, serviceTime: exponential(400ms), queueSize: 2 } }
clients: { users: { calls: orders, rate: 2600/s, target: random, policy: { timeout: 10s } } }
run: { until: 10s, record: metrics }
seed: ${seed}`)!;
    expect(headline).not.toContain("part of");
    expect(detail).toContain("it has spare capacity on average");
  },
);

it("finds the slow replica of a busy fleet", () => {
  const services =
    "db: { replicas: 20, concurrency: 4, serviceTime: exponential(40ms), nodeOptions: { db7: { serviceTime: exponential(100ms) } } }";
  const { bottleneck } = diagnosisOf(
    services,
    "calls: db, rate: 1600/s, target: random, policy: { timeout: 2s }",
  );
  expect(bottleneck).toMatchObject({ nodes: ["db7"], capacity: near(40) });
});

it.each([
  ["{ row: {} }", "", { resource: "row" }],
  ["{ row: {}, table: {} }", ", { lock: table, serviceTime: 1us }", {}],
])("blames the locks %s, and not a proxy's limit, for a congestion that is over", (locks, other, name) => {
  // The lock admits 100 requests per second.
  const { bottleneck } = diagnosisOf(
    `proxy: { concurrency: 20, serviceTime: 10us, calls: db, policy: { timeout: 10s } }, db: { concurrency: 100, locks: ${locks}, endpoints: { put: [{ lock: row, serviceTime: 10ms }${other}] } }`,
    "calls: proxy.put, rate: 50/s, policy: { timeout: 10s }",
    "{ at: 4s, load: c, to: 150/s, for: 4s }",
  );
  expect(bottleneck).toMatchObject({ system: "db", kind: "lock", ...name });
});

const RAFT = "db: { nodes: 3, program: raft, options: { initialLeader: db1, diskTimeout: 1s } }";

it.each([
  ["a follower's disk", "disk-stall: db3"],
  ["a former leader's disk", "disk-stall: db1"],
])("does not blame %s, which no request waits for", (_, fault) => {
  const faults = `{ at: 2s, ${fault}, for: 5s }`;
  const load = "rate: 10/s, policy: { timeout: 1s }";
  expect(diagnosisOf(RAFT, `calls: db, ${load}`, faults)).toBeUndefined();
  const behindService = diagnosisOf(
    `api: { serviceTime: 1ms, calls: db }, ${RAFT}`,
    `calls: api, ${load}`,
    faults,
  );
  expect(behindService.headline).not.toContain("disk");
});

it("blames the disks of followers that a quorum waits for", () => {
  const faults = "{ at: 2s, disk-stall: [db2, db3], for: 5s }";
  expect(
    diagnosisOf(RAFT, "calls: db, rate: 10/s, policy: { timeout: 1s }", faults).bottleneck,
  ).toMatchObject({
    kind: "disk",
    nodes: ["db2", "db3"],
  });
});

it.each([
  ["some requests fail for another reason", "api: { serviceTime: 1ms, errorRate: 5%, calls: db }"],
  ["a queue is in front of it", "api: { program: queue, consumer: db }"],
])("does not blame a follower's disk if %s", (_, front) => {
  const faults = "{ at: 2s, disk-stall: db3, for: 5s }";
  const { bottleneck } = diagnosisOf(
    `${front}, ${RAFT}`,
    "calls: api, rate: 20/s, mix: { write: 1 }",
    faults,
    12,
  );
  expect(bottleneck).toBeUndefined();
});

it("does not name the connection limit of a pooler that waits for a slow database", () => {
  // The 10 connections suffice until the database takes 200 ms per request.
  const { headline } = diagnosisOf(
    "pool: { program: pooler, calls: db, poolSize: 10 }, db: { concurrency: 4, serviceTime: 20ms }",
    "calls: pool, rate: 100/s, policy: { timeout: 2s }",
    "{ at: 5s, slow-node: db, factor: 10 }",
  );
  expect(headline).toBe("The load exceeds the capacity of db");
});

it("names the conflicts that make a service repeat its updates", () => {
  const { detail } = diagnosisOf(
    `api: { concurrency: 100, endpoints: { buy: [{ update: db, write: cas, add: 1, maxAttempts: 10 }] } },
      db: { program: single-node, nodes: 1, cpuPerEvent: 3ms }`,
    "calls: api.buy, keys: 1, rate: 200/s, policy: { timeout: 2s }",
    "",
    10,
  );
  expect(detail).toContain("Conflicts make api repeat at least");
});

it("turns off conflict retries in the control run, also those that a reconfiguration adds", () => {
  // The store serves 100 requests per second. A read and a write for each of 20 updates per second would fit.
  const endpoints = (attempts: number): string =>
    `endpoints: { buy: [gate, { update: db, write: cas, maxAttempts: ${attempts} }] }`;
  const found = diagnosisOf(
    `api: { concurrency: 50, ${endpoints(2)} }, gate: { concurrency: 100, serviceTime: 1ms },
      db: { program: single-node, nodes: 1, cpuPerEvent: 10ms }`,
    "calls: api.buy, keys: 1, rate: 20/s, policy: { timeout: 2s }",
    `{ at: 1s, reconfigure: api, to: { ${endpoints(500)} }, restartNodes: true }, { at: 4s, pause: gate, for: 2s }`,
  );
  expect(found).toMatchObject({ loop: "service-retries", retrying: ["api"], bottleneck: { system: "db" } });
});

it("says when a saturated node was the primary, if it lost that role in the measured time", () => {
  const { detail } = diagnose(`lightcone: 2
title: T
services:
  db: { program: primary-backup, nodes: 3, cpuPerEvent: 20ms, options: { mode: async, failover: managed, heartbeatInterval: 1s } }
  prm: { program: failover-manager, nodes: 3, options: { manages: db, coordinator: crm, loopInterval: 1s, ttl: 4s, retryTimeout: 1s } }
  crm: { program: single-node, nodes: 1 }
clients:
  app: { calls: db, discovery: prm, rate: 30/s, keys: 100, mix: { read: 95, write: 5 }, policy: { timeout: 2s } }
  migration: { calls: db, discovery: prm, rate: 30/s, from: 20s, until: 80s, keys: 100, mix: { write: 100 }, policy: { timeout: 2s } }
network: { latency: 200us, connections: {} }
run: { until: 120s }
checks: []`)!;
  expect(detail).toContain("db3 was primary from 57.235 s to 118.035 s, and db1 has been since 93.134 s.");
});

it("says which retries a control run keeps", () => {
  // The replicas lose their leases in the pause, and then retry at 10 times the capacity of db.
  const { headline, detail } = diagnosisOf(
    `api: { replicas: 10, lease: { call: db, ttl: 3s, retryInterval: 10ms, policy: { timeout: 100ms, retry: { maxAttempts: 2 } } } },
      db: { concurrency: 1, serviceTime: 50ms }`,
    "calls: api, rate: 10/s, policy: { timeout: 1s }",
    "{ at: 4s, pause: db, for: 4s }",
  );
  expect(headline).not.toContain("without retries");
  expect(detail).toContain("In a control run without retries (except those of leases)");
});

it("names a collapsed dependency before the rate limit that was added to protect it", () => {
  // With 30 deliveries in flight, db runs at 1 / (1 + 7.5³) of its speed, although most of its slots are free.
  const { bottleneck, others } = diagnosisOf(
    `lb: { program: load-balancer, calls: jobs }, jobs: { program: queue, consumer: worker, prefetch: 30 },
      worker: { concurrency: 30, calls: db, policy: { timeout: 60s } },
      db: { concurrency: 200, serviceTime: 100ms, contention: { halfSpeedAt: 4, exponent: 3 } }`,
    "calls: lb, rate: 10/s, mix: { write: 1 }, policy: { timeout: 2s }",
    "{ at: 4s, load: c, to: 60/s, for: 2s }, { at: 12s, reconfigure: lb, to: { rateLimit: 1/s } }",
  );
  expect(bottleneck).toMatchObject({ system: "db" });
  expect(others).toMatchObject([{ bottleneck: { system: "lb", kind: "rate-limit" } }]);
});

it("describes an outage rather than the restart that ends it", () => {
  const { toUs, bottleneck } = diagnosisOf(
    `pool: { program: pooler, calls: db, poolSize: 2, queueTimeout: 2s }, db: { concurrency: 10, serviceTime: 1ms }`,
    "calls: pool, rate: 10/s, policy: { timeout: 3s }",
    "{ at: 3s, packet-loss: [pool, db], probability: 100%, for: 1s }, { at: 30s, crash: pool, for: 2s }",
    45,
  );
  // The requests that the network loses hold both connections until the pooler restarts.
  expect(toUs).toBeLessThan(30e6);
  expect(bottleneck).toMatchObject({ system: "pool", kind: "connections" });
});

it("does not blame a database that is down while its pooler is paused", () => {
  const { headline, detail } = diagnosisOf(
    "pool: { program: pooler, calls: db }, db: { program: single-node, nodes: 1 }",
    "calls: pool, rate: 10/s, policy: { timeout: 1s }",
    "{ at: 10s, admin: pool, command: pause }, { at: 12s, crash: db1, for: 5s }, { at: 30s, admin: pool, command: resume }",
    45,
  );
  expect(headline).toBe("Requests backed up at pool during a fault: pool: pause");
  expect(detail).not.toContain("waited for db");
});

it("lists a change of one key of a setting after another key has changed", () => {
  const change = (at: string, key: string): string =>
    `{ at: ${at}, reconfigure: s, to: { replication: { ${key} } } }`;
  const { detail } = diagnosisOf(
    "s: { program: stream, replication: { factor: 3, minInSyncReplicas: 2 }, consumerGroups: { g: { consumer: w } } }, w: { serviceTime: 1ms }",
    "calls: s, rate: 10/s, mix: { write: 1 }, policy: { timeout: 1s }",
    `${change("5s", "minInSyncReplicas: 3")}, ${change("8s", "uncleanLeaderElection: true")}, { at: 10s, crash: s-broker3 }`,
    60,
  );
  expect(detail).toMatch(/Changes in effect: .*minInSyncReplicas 3.*uncleanLeaderElection true/);
});

it.each([
  [
    "s: { program: stream, replication: { factor: 3, minInSyncReplicas: 2 }, consumerGroups: { g: { consumer: w } } }, w: { serviceTime: 1ms }",
    "crash: [s-broker2, s-broker3]",
    "crash s-broker2",
  ],
  [
    `s: { concurrency: 100, calls: db, policy: { timeout: 1s } }, etcd: { program: single-node, nodes: 1 },
     db: { program: primary-backup, nodes: 2, options: { mode: async, failover: managed } },
     ha: { program: failover-manager, nodes: 2, options: { preset: patroni, manages: db, coordinator: etcd } }`,
    "crash: etcd1",
    "crash etcd1",
  ],
])("names the fault of a system that no request passes through (%#)", (services, fault, label) => {
  const faults = `{ at: 10s, ${fault}, for: 50s }, { at: 55s, crash: s1, for: 100ms }`;
  expect(
    diagnosisOf(services, "calls: s, rate: 5/s, mix: { write: 1 }, policy: { timeout: 2s }", faults, 100)
      .headline,
  ).toContain(label);
});

it("does not blame a crash for a queue that preceded it", () => {
  const { headline, detail } = diagnosisOf(
    "pool: { program: pooler, calls: db, poolSize: 2, queueTimeout: 1s }, db: { concurrency: 100, serviceTime: 100ms }",
    "calls: pool, rate: 40/s, policy: { timeout: 3s }",
    "{ at: 10s, crash: pool, for: 15s }, { at: 20s, reconfigure: pool, to: { poolSize: 20 } }",
    60,
  );
  expect(headline).toMatch(/connection.* of pool before 10 s$/);
  expect(detail).toMatch(/From 10 s on: .*crash pool/);
});

it("says that a pooler rejects requests while it cannot connect", () => {
  const found =
    diagnose(`lightcone: 2\ntitle: T\nnetwork: { connections: {} }\nrun: { until: 60s }\nfaults: [{ at: 5s, crash: db1 }]
services: { pool: { program: pooler, preset: pgbouncer, calls: db }, db: { program: single-node, nodes: 1 } }
clients: { c: { calls: pool, rate: 10/s, policy: { timeout: 1s } } }`);
  expect(found?.headline).toBe("Requests fail at pool while db is unavailable");
  expect(found?.detail).toContain("rejects new requests during each `connectBackoff`");
});

it("names a pooler's query timeout that fails requests", () => {
  // An exponential service time exceeds its mean with a probability of 1/e = 37%.
  const found =
    diagnose(`lightcone: 2\ntitle: T\nrun: { until: 60s }\nclients: { c: { calls: pool, rate: 200/s } }
services:
  pool: { program: pooler, calls: api, poolSize: 200, queryTimeout: 200ms }
  api: { concurrency: 200, serviceTime: exponential(200ms) }`);
  expect(found?.headline).toMatch(/but 3[6-8]% of the requests to pool exceed its `queryTimeout`$/);
});

it("names an idle timeout that closes connections under running requests", () => {
  const found =
    diagnose(`lightcone: 2\ntitle: T\nrun: { until: 120s }\nnetwork: { connections: { idleTimeout: 2s } }
services: { api: { concurrency: 100, serviceTime: exponential(2s) } }
clients: { c: { calls: api, count: 50, rate: 5/s, policy: { timeout: 30s } } }`);
  expect(found?.headline).toBe(
    "No bottleneck, but `connections.idleTimeout` closed connections during the run",
  );
});

it.each(["pause: app", "slow-node: app, factor: 4000"])(
  "does not blame %s inside a longer outage",
  (fault) => {
    const found = diagnose(`lightcone: 2\ntitle: T\nrun: { until: 70s }\nchecks: []
services: { app: { concurrency: 10, serviceTime: 1ms, calls: db, policy: { timeout: 200ms } }, db: { program: single-node, nodes: 1 } }
clients: { c: { calls: app, rate: 10/s, policy: { timeout: 1s } } }
faults: [{ at: 10s, crash: db1, for: 40s }, { at: 20s, ${fault}, for: 5s }]`);
    expect(found?.headline).toContain("crash db1 for 40 s");
  },
);

it("does not lead with a brief restart during a bad release", () => {
  const found =
    diagnose(`lightcone: 2\ntitle: T\nrun: { until: 60s }\nservices: { app: { concurrency: 50, serviceTime: 5ms } }
clients: { c: { calls: app, rate: 20/s, policy: { timeout: 1s } } }
faults: [{ at: 10s, reconfigure: app, to: { errorRate: 50% } }, { at: 20s, crash: app, for: 1s }, { at: 30s, reconfigure: app, to: { errorRate: 0% } }]`);
  expect(found?.headline).toMatch(/but the error rate of app was (4\d|5\d)%$/);
});

it("names a receive buffer that limits the throughput", () => {
  // Two messages of 100 bytes per round trip of 100 ms are 20 per second.
  const headlineAt = (rate: number) =>
    diagnose(`lightcone: 2\ntitle: T\nnetwork: { latency: 50ms, connections: { receiveBuffer: 200B } }\nrun: { until: 20s }
services: { api: { concurrency: 100, serviceTime: 10ms } }\nclients: { c: { calls: api, rate: ${rate}/s, policy: { timeout: 1s } } }`)
      ?.headline;
  expect([headlineAt(5), headlineAt(30)]).toEqual([
    "No bottleneck at this load",
    "The bottleneck is the connection from c1 to api1",
  ]);
});

it("does not single out the first of two faults that are in effect", () => {
  const { headline } = diagnosisOf(
    `pool: { program: pooler, calls: db }, db: { nodes: 3, program: primary-backup, options: { mode: async, failover: manual } }`,
    "calls: pool, rate: 10/s, policy: { timeout: 1s }",
    "{ at: 2s, isolate: db3 }, { at: 6s, isolate: db1 }",
  );
  expect(headline).toBe("Requests back up at pool during faults: isolate db3 and isolate db1");
});

it("says that the impact covers more than the fault that the recovery time is counted from", () => {
  const run = createRun(
    open(`lightcone: 2\ntitle: T\nservices: { ${DB} }\nclients: { c: { calls: db, rate: 50/s, policy: { timeout: 1s } } }
faults: [{ at: 4s, pause: db, for: 2s }, { at: 20s, crash: db, for: 2s }]\nrun: { until: 30s }`),
  );
  run.advance();
  expect(run.result().summary.detail).toMatch(/^counted from 6 s .*; across all faults, of the /);
});

it("names the connection setup of a pooler whose connections are replaced too often", () => {
  // Each connection serves one request and takes 40 ms to open.
  const { headline, detail } = diagnosisOf(
    "pool: { program: pooler, calls: db, connectTime: 40ms, maxAge: 10ms }, db: { concurrency: 50, serviceTime: constant(20ms) }",
    "calls: pool, rate: 50/s, policy: { timeout: 1s }",
  );
  expect(headline).toBe("The bottleneck is the connection setup of pool");
  expect(detail).toMatch(/it serves 2[45](\.\d)? req\/s.* Requests wait for new connections/);
});

it("names a pooler as the busiest resource", () => {
  // By Little's law, 100 requests per second × 20 ms hold 2 of the 4 connections.
  const { detail } = diagnosisOf(
    "pool: { program: pooler, calls: db, poolSize: 4 }, db: { concurrency: 50, serviceTime: constant(20ms) }",
    "calls: pool, rate: 100/s",
  );
  expect(detail).toMatch(/The busiest resource is the connection pool of pool, at 5\d% utilization/);
});

it("diagnoses a service that only periodic calls overload", () => {
  // The service can serve 10 requests per second.
  const withReplicas = (replicas: number) =>
    diagnose(`lightcone: 2\ntitle: T\nrun: { until: 20s }\nservices:
  agent: { replicas: ${replicas}, periodic: { list: { call: api, interval: 1s, policy: { timeout: 5s } } } }
  api: { concurrency: 2, serviceTime: 200ms }`);
  expect(withReplicas(20)).toMatchObject({
    bottleneck: { system: "api", kind: "work" },
    detail: expect.stringContaining("The load on api includes the periodic calls of agent.") as string,
  });
  expect(withReplicas(4)).toBeUndefined();
});
