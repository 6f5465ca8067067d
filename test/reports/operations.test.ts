import { beforeAll, describe, expect, it } from "vitest";
import { loadPrograms } from "../../src/scenario/index.ts";
import { createSession } from "../../src/session/index.ts";
import { reportOf } from "./report-of.ts";
import { isThorough } from "../thorough.ts";

beforeAll(() => loadPrograms());

/** Returns a report's text without its links and escapes. */
async function textOf(format: string, yaml: string, growth?: string): Promise<string> {
  const source = { file: "test.yaml", text: `lightcone: 2\ntitle: Test\n${yaml}`, set: [] };
  const { markdown, figures } = await reportOf(format, source, { growth });
  expect(markdown).not.toMatch(/NaN|undefined|Infinity/);
  expect(figures.map(({ svg }) => svg).join()).not.toContain("NaN");
  return markdown.replaceAll(/\[((?:\\.|[^[\]\\])*)\]\[run-\d+\]/g, "$1").replaceAll("\\", "");
}

function expectToContain(text: string, pattern: RegExp, value: number): void {
  const [, low, high] = pattern.exec(text)!.map((one) => Number(one.replaceAll(",", "")));
  expect(low).toBeLessThanOrEqual(value);
  expect(high).toBeGreaterThanOrEqual(value);
}

/** A system whose runs have few requests. */
const small = (services: string, clients: string): string =>
  `services: { ${services} }\nclients: { ${clients} }\nnetwork: { latency: 0ms }\nrun: { until: 2s }\n`;
const API = "api: { concurrency: 2, serviceTime: 200ms }";
const users = (rate: string): string => `users: { calls: api, rate: ${rate}, policy: { timeout: 1min } }`;

describe("capacity", () => {
  it("does not confirm an SLO beyond the load that the system sustains", async () => {
    const text = await textOf(
      "capacity",
      `services: { api: { concurrency: 1, serviceTime: exponential(50ms) } }
clients: { users: { calls: api, rate: 5/s, policy: { timeout: 10s }, slo: 99% } }
run: { until: 20s }`,
    );
    // In an M/M/1 queue, exp(−(20 − λ) × 10) of the requests time out, which is 1% at λ = 19.54.
    expectToContain(text, /is missed at (\S+) to (\S+) req/, 19.54);
  });

  it("does not blame a service that only waits for a store's saturated links", async () => {
    const text = await textOf(
      "capacity",
      `services:
  api: { concurrency: 20, policy: { timeout: 500ms }, endpoints: { put: [{ serviceTime: 2ms }, db.write] } }
  db: { program: raft, nodes: 3, valueSize: 100kB, disk: { fsyncLatency: 1ms } }
network: { bandwidth: 10MB/s }
clients: { users: { calls: api, rate: 20/s, policy: { timeout: 1s } } }
run: { until: 10s }`,
    );
    // A link carries 100 values per second.
    expectToContain(text, /\*\*the system saturates at (\S+) to (\S+) req/, 100);
  });

  it("finds the limit of a bulkhead whose queue fills too slowly for a run", async () => {
    const text = await textOf(
      "capacity",
      `services:
  api:
    concurrency: 64
    endpoints:
      view: { serviceTime: 2ms }
      order: { call: pay, policy: { timeout: 10s, bulkhead: { maxConcurrent: 10, queueSize: 1000 } } }
  pay: { concurrency: 100, serviceTime: 5s }
clients: { users: { calls: api, rate: 20/s, mix: { view: 98, order: 2 }, policy: { timeout: 30s } } }
run: { until: 20s }`,
    );
    // 10 slots of 5 s carry 2 orders per second, which are 2% of 100 requests.
    expect(text).toMatch(/saturates at (?:\S+ to )?100 req\/s/);
  });

  it("finds the limit of a few closed-loop clients with long think times", async () => {
    const text = await textOf(
      "capacity",
      `services: { api: { concurrency: 1, serviceTime: 20ms } }
clients: { users: { calls: api, count: 1, thinkTime: 1s, policy: { timeout: 5s } } }
run: { until: 20s }`,
    );
    // The slot serves 50 req/s, and each client sends 0.98. They lose 10% of that at 50 / 0.88 = 57 clients.
    expectToContain(text, /saturates at (\S+) to (\S+) ×/, 57);
  });

  it("ends the saturation range at a hard limit, and says when a shrinking load falls to it", async () => {
    const text = await textOf("capacity", small(API, users("20/s")), "-10%/month");
    // 2 slots of 200 ms carry 10 req/s, and ln(10 / 20) / ln 0.9 = 6.58.
    expect(text).toMatch(
      /api saturates already, at \S+ to 10 req\/s \(the load falls to that level in 6\.6 to/,
    );
  });

  it("bounds the SLO of a busy group, although a rare one has too few requests", async () => {
    const text = await textOf(
      "capacity",
      `services: { api: { serviceTime: exponential(10ms) }, mail: { serviceTime: 1ms } }
clients:
  users: { calls: api, rate: 20/s, policy: { timeout: 10s }, slo: { target: 99%, latency: 100ms } }
  admins: { calls: mail, rate: 0.2/s }
network: { latency: 0ms }
run: { until: 20s }`,
    );
    // In an M/M/1 queue, exp(−(100 − λ) × 0.1) of the requests take over 100 ms, which is 1% at λ = 53.9.
    expectToContain(text, /is missed at (\S+) to (\S+) req/, 53.9);
  });

  it("leaves out a client group that starts after the scenario's run", async () => {
    const text = await textOf(
      "capacity",
      small(API, `${users("4/s")}, batch: { calls: api, rate: 4/s, from: 10s }`),
    );
    expectToContain(text, /api saturates at (\S+) to (\S+) req/, 10);
    expect(text).toContain("| api (concurrency) | 40% | 10 req/s |");
  });

  it("does not confirm an SLO with runs that have no requests", async () => {
    // Every request takes twice the latency that the SLO allows.
    const text = await textOf(
      "capacity",
      `services: { api: { concurrency: 1, serviceTime: 100ms } }
clients: { users: { calls: api, rate: 1/h, policy: { timeout: 3s }, slo: { target: 99%, latency: 50ms } } }
run: { until: 10s }`,
    );
    expect(text).toContain("The SLO of users");
    expect(text).not.toMatch(/The SLO of users[^\n]*(?:at least|holds up to)/);
  });

  it("brackets the capacity of an M/M/1 queue and the earlier load at which it misses its SLO", async () => {
    const text = await textOf(
      "capacity",
      `services: { api: { concurrency: 1, serviceTime: exponential(10ms) } }
clients: { users: { calls: api, rate: 25/s, policy: { timeout: 1min }, slo: { target: 90%, latency: 50ms } } }
network: { latency: 0ms }
run: { until: 4s }`,
      "10%/month",
    );
    // ln 4 / ln 1.1 = 14.55
    expect(text).toContain("| api (concurrency) | 25% | 100 req/s | in 14.5 months |");
    expectToContain(text, /api saturates in [^,]*, at (\S+) to (\S+) req/, 100);
    // P(latency > t) = exp(-(μ - λ) t) is 10% at λ = 100 - ln 10 / 0.05 = 53.9, after ln(53.9 / 25) / ln 1.1 months.
    expectToContain(text, /is missed in (\S+) to (\S+) months/, 8.07);
    expect(text).toContain("The simulation confirms");
  });

  it("names the resource with the highest utilization, although others are slower, smaller or called more often", async () => {
    const text = await textOf(
      "capacity",
      small(
        `web: { concurrency: 200, serviceTime: 10ms, calls: [auth, cache, cache, cache, db, db, search], policy: { timeout: 1min } },
  auth: { concurrency: 1, serviceTime: 40ms }, cache: { concurrency: 3, serviceTime: 20ms },
  db: { replicas: 2, concurrency: 2, serviceTime: 200ms }, search: { concurrency: 20, serviceTime: 500ms }`,
        "users: { calls: web, rate: 4/s, policy: { timeout: 1min } }",
      ),
    );
    // By the utilization law, a resource saturates at slots / (visits × service time).
    expect(text.match(/^\| (?!web)\w+ \(concurrency\).*req\/s/gm)).toEqual([
      "| db (concurrency) | 40% | 10 req/s", // 4 / (2 × 0.2 s)
      "| auth (concurrency) | 16% | 25 req/s", // 1 / 0.04 s
      "| search (concurrency) | 10% | 40 req/s", // 20 / 0.5 s
      "| cache (concurrency) | 8% | 50 req/s", // 3 / (3 × 0.02 s)
    ]);
    expectToContain(text, /db saturates at (\S+) to (\S+) req/, 10);
  });

  it("blames a missed SLO on the load if requests only wait, but not if they are slow at any load", async () => {
    const thumbnails = (api: string, rate: string): string =>
      small(
        `api: { concurrency: 1, ${api} }`,
        `users: { calls: api, rate: ${rate}, policy: { timeout: 10s }, slo: { target: 98%, latency: 200ms } }`,
      );
    const text = await textOf("capacity", thumbnails("serviceTime: 100ms", "8/s"));
    expect(text).not.toContain("may not help");
    // In an M/D/1 queue, P(wait > D) = 1 - (1 - ρ) exp(ρ), which is 2% at ρ = 0.188.
    const [, low = "0", high] =
      /is missed already, at (?:(\S+) to |an unknown load of at most )?(\S+) req/.exec(text)!;
    expect(Number(low)).toBeLessThanOrEqual(1.88);
    expect(Number(high)).toBeGreaterThanOrEqual(1.88);
    const failing = await textOf("capacity", thumbnails("serviceTime: 250ms", "2/s"));
    expect(failing).toContain("more capacity may not help");
  });

  it("does not say that an SLO holds unless the runs have enough requests to confirm it", async () => {
    const withTarget = (slo: string): Promise<string> =>
      textOf(
        "capacity",
        small(
          "api: { concurrency: 2, serviceTime: 200ms, errorRate: 0.02% }",
          `users: { calls: api, rate: 5/s, policy: { timeout: 1min }, slo: ${slo} }`,
        ),
      );
    expect(await withTarget("99.99%")).toMatch(
      /too short to decide whether the SLO|an unknown load of at most/,
    );
    expect(await withTarget("90%")).toContain("(90%) holds up to that load");
  });

  it("says which effect of a rate limit the estimates omit", async () => {
    const text = await textOf("capacity", small(API.replace("{", "{ rateLimit: 6/s,"), users("3/s")));
    expect(text).toContain("| api (rateLimit) | 50% | 6 req/s |");
    expect(text).toContain("omit services.api.rateLimit's rejection of short bursts");
  });

  it("grows every client group from its peak, and leaves out the faults", async () => {
    const clients = `${users("[[0s, 1/s], [1s, 3/s]]")}, batch: { calls: api, rate: 2/s, from: 1s }`;
    const text = await textOf(
      "capacity",
      `${small(API, clients)}faults: [{ at: 1s, crash: api }]`,
      "100%/year",
    );
    expect(text).toContain("| api (concurrency) | 50% | 10 req/s | in 1.0 years |");
    expect(text).toContain("load varies");
    expect(text).not.toContain("already");
  });

  it.each([
    ["8/s", "0%/week", "80% | 10 req/s | never"],
    ["5/s", "-5%/quarter", "50% | 10 req/s | never"],
    ["15/s", "10%/month", "150% | 10 req/s | now"],
  ])("handles %s with growth of %s", async (rate, growth, row) => {
    const text = await textOf("capacity", small(API, users(rate)), growth);
    expect(text).toContain(row);
    expect(text.includes("saturates already")).toBe(row.endsWith("now"));
  });

  it("counts on an autoscaler's maximum only if its metric can trigger it", async () => {
    const scaled = "replicas: 1, maxReplicas: 3, concurrency: 2, autoscale: { target: 70% }";
    const working = await textOf("capacity", small(`api: { ${scaled}, serviceTime: 200ms }`, users("5/s")));
    expect(working).toContain("| api (concurrency) | 50% | 30 req/s |");
    // The service's slots are full when it uses a tenth of its CPU.
    const blocked = `api: { ${scaled}, serviceTime: 20ms, calls: [db] }, db: { concurrency: 50, serviceTime: 180ms }`;
    const stuck = await textOf("capacity", small(blocked, users("5/s")));
    expect(stuck).toContain("| api (concurrency), blocking | 50% | 10 req/s |");
    expect(stuck).toContain("Autoscaling does not help api");
  });

  it.each([
    ["autoscale: { metric: utilization, target: 70% }", 30],
    ["autoscale: { metric: utilization, target: 95% }", 10],
    ["autoscale: { metric: utilization, target: 70% }, maxInFlight: 1", 5],
    ["autoscale: { metric: utilization, target: 70% }, rateLimit: 6/s", 6],
    ["autoscale: { target: 70%, behavior: { scaleUp: { selectPolicy: disabled } } }", 10],
  ])("with %s, is %i req/s", async (settings, limit) => {
    const api = `api: { replicas: 1, maxReplicas: 3, concurrency: 2, serviceTime: 200ms, ${settings} }`;
    const text = await textOf("capacity", small(api, users("2/s")));
    expect(/\| api \(.*?\| (\d+) req\/s/.exec(text)![1]).toBe(String(limit));
    expect(text.includes("Autoscaling does not help")).toBe(limit < 30);
  });

  describe("with a cache that starts cold", () => {
    const planOf = (cache: string, clients: string): Promise<string> =>
      textOf(
        "capacity",
        `services:
  cache: { program: cache, calls: db, policy: { timeout: 1min }, ${cache} }
  db: { concurrency: 1, serviceTime: 100ms }
clients: { users: { calls: cache, rate: 20/s, ${clients}, policy: { timeout: 1min } } }
network: { latency: 0ms }
run: { until: 2s }`,
      );

    it("finds the limit of the steady state", async () => {
      const text = await planOf("capacity: 800", "keys: 1000, mix: { read: 1 }");
      // The cache holds 80% of the equally popular keys, so the 10 req/s of the database serve 10 / (1 − 0.8).
      expectToContain(text, /db saturates at (\S+) to (\S+) req/, 50);
      expect(text).toContain("The runs set `warm: true` for cache");
    });

    it.runIf(isThorough)("promises no headroom if its initial entries outlast the runs", async () => {
      // In the steady state, 20 × 100,000 / (100,000 + 20 × 3,600) = 11.6 requests per second miss, which is an overload.
      const text = await planOf("capacity: 100000, ttl: 1h", "keys: 100000, mix: { read: 1 }");
      expect(text).toMatch(/the limit is unknown|an unknown load of at most/);
      expect(text).toContain("utilizations can be much too low");
    });

    it("gives a lower bound if the cache is set on a step", async () => {
      const text = await textOf(
        "capacity",
        `services:
  api: { concurrency: 1000, endpoints: { get: { call: db, cache: 1h } } }
  db: { concurrency: 1, endpoints: { get: { serviceTime: 100ms, readOnly: true } } }
clients: { users: { calls: api, rate: 5/s, keys: 20000 } }
run: { until: 2s }`,
      );
      expect(text).toMatch(/db saturates at an unknown load of at least \S+ req\/s/);
      expect(text).toContain('Longer runs can give higher limits: "api" is still filling');
      expect(text).not.toMatch(/req\/s or more|up to that load/);
    });

    it("gives a lower bound if it cannot start warm", async () => {
      // Only keys that have been written can be cached, and the store starts empty.
      const text = await textOf(
        "capacity",
        `services:
  cache: { program: cache, calls: api, negativeTtl: 0s, policy: { timeout: 1min } }
  api: { concurrency: 1, serviceTime: 100ms, calls: db }
  db: { program: single-node }
clients: { users: { calls: cache, rate: 5/s, keys: 100, mix: { read: 9, write: 1 }, policy: { timeout: 1min } } }
run: { until: 2s }`,
      );
      expect(text).toMatch(/api saturates at an unknown load of at least \S+ req\/s/);
      expect(text).toContain('Longer runs can give higher limits: "cache" is still filling');
    });

    it.each([
      ["capacity: 50000", "keys: 50000, mix: { read: 9, write: 1 }", "is still losing entries"],
      [
        "capacity: 5000",
        "keys: 50000, keyDistribution: zipf(1), mix: { read: 1 }",
        "has not yet replaced its initial entries",
      ],
    ])("gives an upper bound if the runs are too short for it (%s, %s)", async (cache, clients, reason) => {
      const text = await planOf(cache, clients);
      expect(text).toMatch(/db saturates at an unknown load of at most \S+ req\/s/);
      expect(text).toContain(`Longer runs can give lower limits: the warm cache "cache" ${reason}`);
    });
  });

  it.runIf(isThorough)("finds the limit of a caller's quota that outlasts the runs", async () => {
    const text = await textOf(
      "capacity",
      `services:
  api: { concurrency: 16, serviceTime: 20ms, calls: psp, policy: { timeout: 200ms, rateLimit: 30000/10min } }
  psp: { concurrency: 64, serviceTime: 20ms }
clients: { users: { calls: api, rate: 40/s, policy: { timeout: 500ms } } }
run: { until: 10s }`,
    );
    expectToContain(text, /saturates .*?at (\S+) to (\S+) req\/s/, 50);
  });

  it.runIf(isThorough)("names a network link that saturates before its service", async () => {
    const text = await textOf(
      "capacity",
      `services: { s: { concurrency: 4, serviceTime: 10ms, responseSize: 100kB } }
clients: { users: { calls: s, rate: 20/s, policy: { timeout: 1s } } }
network: { bandwidth: 5MB/s }
run: { until: 5s }`,
    );
    expectToContain(text, /the network link of s saturates .*?at (\S+) to (\S+) req\/s/, 49.9);
  });

  it.runIf(isThorough)(
    "leaves the first think time out of the rate of closed-loop clients, and brackets their limit",
    async () => {
      const text = await textOf(
        "capacity",
        `services: { api: { concurrency: 8, serviceTime: 100ms } }
clients: { users: { calls: api, count: 10, thinkTime: 1s, policy: { timeout: 5s } } }
network: { latency: 0ms }
run: { until: 10s }`,
      );
      // Each client sends 1 / 1.1 requests per second, and has 90% of that when 97.8 clients share 80 per second.
      expect(text).toMatch(/With 9\.(?:0\d|1) req\/s today/);
      expectToContain(text, /saturates at (\S+) to (\S+) ×/, 9.78);
    },
  );

  it("counts the spare replicas that the scenario starts", async () => {
    const text = await textOf(
      "capacity",
      `${small(API.replace("{", "{ replicas: 3, initiallyDown: 2,"), users("15/s, target: random"))}faults: [{ at: 100ms, restart: [api2, api3] }]`,
    );
    expect(text).toContain("| api (concurrency) | 50% | 30 req/s |");
  });

  it("grows closed-loop clients in number", async () => {
    // Each client holds a slot for 200 ms of every 2 s, so 20 clients fill 2 slots.
    const text = await textOf("capacity", small(API, "users: { calls: api, count: 5, thinkTime: 1800ms }"));
    expect(text).toContain("| api (concurrency) | 25% | 4 × today's clients |");
    const crowded = await textOf(
      "capacity",
      small(API, "users: { calls: api, count: 40, thinkTime: 1800ms }"),
    );
    expect(crowded).toContain("| api (concurrency) | 100% | 0.5 × today's clients |");
  });

  it("finds a consumer's limit although every request succeeds", async () => {
    const services =
      "api: { program: queue, consumer: worker, prefetch: 10 }, worker: { concurrency: 2, serviceTime: 200ms }";
    const text = await textOf(
      "capacity",
      small(services, "users: { calls: api, rate: 5/s, mix: { write: 1 } }"),
    );
    expectToContain(text, /saturates at (\S+) to (\S+) req/, 10);
  });

  it.each(["10%", "10/month", "10%/day", "-100%/month"])("rejects the growth rate %s", async (growth) => {
    await expect(textOf("capacity", small(API, users("5/s")), growth)).rejects.toThrow(/growth rate must/);
  });
});

describe("slo", () => {
  it("says that a queue drops messages whose requests count as good", async () => {
    const services = `api: { serviceTime: 1ms, calls: jobs }, worker: { concurrency: 1, serviceTime: 300ms },
  jobs: { program: queue, consumer: worker, prefetch: 1, maxLength: 5, overflow: drop-oldest }`;
    const clients = "users: { calls: api, rate: 30/s, mix: { write: 100 }, slo: 99% }";
    expect(await textOf("slo", small(services, clients))).toMatch(
      /Accepted work is lost:\*\* "jobs" dropped \d{3} messages in runs that completed \d{3} requests/,
    );
  });

  const worker = (queue: string, serviceTime: string, faults = ""): string => `services:
  q: { program: queue, consumer: w, ${queue} }
  w: { serviceTime: ${serviceTime} }
clients: { users: { calls: q, rate: 50/s, mix: { write: 1 }, slo: 99% } }
faults: [${faults}]
run: { until: 10s }`;

  it("does not confirm an SLO if only the long run shows a growing backlog", async () => {
    expect(await textOf("slo", worker("maxLength: 2000", "20ms"))).toMatch(
      /do not decide whether users .* the backlog of "q" grew/,
    );
  });

  it("does not call an incident free while it fills a queue", async () => {
    expect(await textOf("slo", worker("maxLength: 100000", "5ms", "{ at: 5s, crash: w }"))).toMatch(
      /uses an unknown part .* may use more later: the backlog of "q" grew/,
    );
  });

  it("does not rule out an alert if too few requests show no error", async () => {
    // The true burn rate is 2, which fires the 3d alert.
    const text = await textOf(
      "slo",
      `services: { api: { serviceTime: 1ms, errorRate: 0.2% } }
clients: { u: { calls: api, rate: 1/s, slo: 99.9%, policy: { timeout: 1s } } }
run: { until: 10s }`,
    );
    expect(text).toMatch(/\| 3d \|[^|]+\| May fire \|/);
  });

  it.runIf(isThorough)("names the group that the incident affects, if it is not the first one", async () => {
    const text = await textOf(
      "slo",
      `services: { api: { serviceTime: 1ms, errorRate: 5% }, other: { serviceTime: 1ms } }
clients:
  u: { calls: api, rate: 20/s, slo: 99%, policy: { timeout: 1s } }
  v: { calls: other, rate: 20/s, slo: 99%, policy: { timeout: 1s } }
faults: [{ at: 2s, crash: other, for: 3s }]
run: { until: 15s }`,
    );
    expect(text).toMatch(/u \(SLO.* misses its objective.* of the monthly error budget of v\./);
  });

  const outage = (
    until: string,
    repair: string,
  ): string => `services: { api: { concurrency: 10, serviceTime: 1ms } }
clients: { users: { calls: api, rate: 10/s, arrivals: constant, policy: { timeout: 1s }, slo: 99.9% } }
faults:
  - { at: 10s, reconfigure: api, to: { errorRate: 100% } }
  - { at: ${repair}, reconfigure: api, to: { errorRate: 0% } }
run: { until: ${until} }`;

  it("gives the budget and alert times of the SRE workbook for an outage of 120 s", async () => {
    const text = await textOf("slo", outage("150s", "130s"));
    // 30 days have 25,920,000 requests, and 120 s are 4.63% of 43.2 min.
    expect(text).toMatch(
      /\| users \| 25,920 at 10 req\/s \| 43\.2 min \| .* \| 4\.63% \| 21 \(\d+ to 21\) \|/,
    );
    expect(text).toMatch(/\| 1h \| .* \| (51\.9|52) s .*after the fault \| 51\.8 s \|/);
    expect(text).toMatch(/\| 6h \| .* \| Does not fire within the run \| 130 s \|/);
    expect(text).toMatch(/\| 3d \| .* \| Does not fire within the run \| 259 s \|/);
    expect(text).toContain("in a run of 150 s, not in a month");
  });

  it.runIf(isThorough)(
    "fits fewer incidents into a budget of which normal operation uses a part",
    async () => {
      const text = await textOf(
        "slo",
        outage("150s", "130s")
          .replace("serviceTime: 1ms", "serviceTime: 1ms, errorRate: 5%")
          .replace("errorRate: 0%", "errorRate: 5%")
          .replace("99.9%", "90%"),
      );
      // Normal operation leaves half of 3 days, and an outage of 120 s adds 114 s of errors.
      const [, incidents] = /\| users \|.*% ?[^|]*\| ([\d,]+)[^|%]*\|$/m.exec(text)!;
      expect(Number(incidents!.replace(",", "")) / ((1.5 * 86_400) / 114)).toBeCloseTo(1, 1);
    },
  );

  it.runIf(isThorough)("says which alerts also fire without the faults", async () => {
    const yaml = outage("150s", "130s")
      .replace("serviceTime: 1ms", "serviceTime: 1ms, errorRate: 1%")
      .replace("errorRate: 0%", "errorRate: 1%")
      .replace("clients: { ", "clients: { ops: { calls: api, rate: 10/s, policy: { timeout: 1s } }, ");
    const text = await textOf("slo", yaml);
    // Normal operation has a burn rate of 1% / 0.1% = 10, which is between the thresholds 6 and 14.4.
    expect(text).toMatch(/\| 1h \| .* \| Not expected to fire \| .* after the fault \|/);
    expect(text).toMatch(/\| 6h \| .* \| Fires continuously \|/);
    expect(text.match(/In a total outage, at/g)).toHaveLength(1);
  });

  it("reports a lower bound if the run ends during the outage, and does not confirm an SLO from few requests", async () => {
    const text = await textOf("slo", outage("20s", "19s, disabled: true"));
    expect(text).toMatch(/uses at least 0\.38\d% of its monthly error budget/);
    expect(text).toContain("unknown, because the incident outlasts the run");
    // Each run completes 199 requests. With 1,990 good ones, the lower limit is 0.025^(1/1990) = 99.815%.
    expect(text).toContain("100% (99.815% to 100%): undecided");
  });

  it("projects a steady error rate to a month, and knows that an outage cannot fire every alert", async () => {
    const text = await textOf(
      "slo",
      small(
        "api: { serviceTime: 1ms, errorRate: 20% }",
        "users: { calls: api, rate: 100/s, slo: 90%, policy: { timeout: 1s } }",
      ),
    );
    expect(text).toContain("Even without faults, users (SLO: 90%) misses its objective");
    expectToContain(text, /\| 3 days \| \S+ \((\S+)% to (\S+)%\)/, 200);
    expect(text).toMatch(/\| 1h \| .* \| Never \|/);
  });
});

describe("normal operation in an SLO report", () => {
  const scenario = (api: string, clients: string, rest: string): string =>
    `services: { api: { ${api} } }\nclients: { ${clients} }\n${rest}`;
  const group = (name: string, settings: string): string =>
    `${name}: { calls: api, policy: { timeout: 1s }, ${settings} }`;

  it.each(["from: 0s, until: 3s", "from: 10s, until: 13s"])(
    "omits a burst (%s), also in the long run",
    async (times) => {
      const text = await textOf(
        "slo",
        scenario(
          "concurrency: 1, serviceTime: 100ms",
          `${group("users", "rate: 3/s, slo: { target: 95%, latency: 1s }")}, ${group("batch", `rate: 20/s, ${times}`)}`,
          "run: { until: 40s }",
        ),
      );
      // Without the burst, the server is at 30% utilization.
      expect(text).toMatch(/Without faults, users .* meets its objective\. The simulated incident uses/);
      expect(text).not.toContain("Fires continuously");
    },
  );

  it("includes a steady group that starts late, but not a burst", async () => {
    const late = (times: string): Promise<string> =>
      textOf(
        "slo",
        scenario(
          "serviceTime: 1ms, errorRate: 20%",
          `${group("users", "rate: 5/s, slo: 50%")}, ${group("batch", `rate: 20/s, slo: 99%, ${times}`)}`,
          "run: { until: 10s }",
        ),
      );
    const text = await late("from: 5s");
    expect(text).not.toMatch(/simulated incident|With the faults/);
    expectToContain(text, /Normal operation uses \S+ \((\S+)% to (\S+)%\)/, (100 * 0.2) / 0.01);
    expect(await late("from: 5s, until: 7s")).toContain("unknown, because the group has no normal traffic");
  });

  it.each([
    ["rate: [[0s, 200/s], [2s, 20/s]]", "", /meets its objective[^]*518,400 at 20 req/],
    [
      "rate: 20/s",
      "faults: [{ at: 0s, load: users, to: 200/s }]",
      /misses its objective[^]*5,184,000 at 200 req/,
    ],
  ])("has the rate on which the budget is based, with %s %s", async (rate, faults, expected) => {
    const yaml = scenario(
      "serviceTime: 10ms",
      group("users", `${rate}, slo: 99%`),
      `${faults}\nrun: { until: 10s }`,
    );
    expect(await textOf("slo", yaml)).toMatch(expected);
  });

  it.runIf(isThorough)("does not mistake steady errors for an incident that continues", async () => {
    const clients = `${group("users", "rate: 5/s, slo: 99%")}, ${group("batch", "rate: 3/s, slo: 99.9%")}`;
    const crash = (duration: string): Promise<string> =>
      textOf(
        "slo",
        scenario(
          "concurrency: 50, serviceTime: 20ms, errorRate: 2%",
          clients,
          `faults: [{ at: 20s, crash: api1, for: ${duration} }]\nrun: { until: 60s }`,
        ),
      );
    expect(await crash("10s")).not.toMatch(/at least|is not over/);
    expect(await crash("50s")).toContain("is not over when the run ends");
  });

  it.runIf(isThorough)("includes random failures, unless the runs are too short for them", async () => {
    const failing = (mtbf: string): Promise<string> =>
      textOf(
        "slo",
        scenario(
          `serviceTime: 10ms, failures: { mtbf: ${mtbf}, mttr: 10s..10s }`,
          group("users", "rate: 1/s, slo: 99%"),
          "run: { until: 5min }",
        ),
      );
    const text = await failing("90s");
    expect(text).not.toContain("simulated incident");
    // The service is down for 10 s of every 100 s, which is ten times what the SLO allows.
    expectToContain(text, /Normal operation uses \S+ \((\S+)% to (\S+)%\)/, 1000);
    expect(await failing("100h")).toContain("do not decide whether");
  });
});

describe("runbook", () => {
  it.each([
    [
      "program: single-node, nodes: 1",
      "{ at: 2s, disk-lose-writes: db, for: 5s }, { at: 6s, crash: db, for: 10ms }",
      "{ timeout: 1s, retry: { maxAttempts: 3 } }",
      /service resumes, but lost or inconsistent data is not repaired/,
    ],
    ["serviceTime: 10ms", "{ at: 5s, crash: db, for: 5s }", "{}", /However, \d+ requests never completed/],
  ])("says what remains after { %s } has recovered", async (system, faults, policy, expected) => {
    const text = await textOf(
      "runbook",
      `services: { db: { ${system} } }
clients: { u: { calls: db, rate: 5/s, keys: 20, mix: { read: 1, write: 1 }, policy: ${policy} } }
faults: [${faults}]
run: { until: 20s }`,
    );
    expect(text).toMatch(expected);
    expect(text).not.toContain("it recovers on its own");
  });

  it("excludes the time after the clients stop from the normal rate", async () => {
    const text = await textOf(
      "runbook",
      `services: { api: { serviceTime: 5ms } }
clients: { u: { calls: api, rate: 20/s, until: 10s, policy: { timeout: 1s } } }
faults: [{ at: 9s, crash: api }]
run: { until: 15s }`,
    );
    expect(text).toContain("| Error rate of calls from u to api | 0% | 100% (");
    expect(text).not.toContain("Rate of completed calls");
  });

  it("does not call a failure harmless if it does harm with another seed", async () => {
    // With seed 3, no write goes through the replica whose clock is ahead.
    const text = await textOf(
      "runbook",
      `seed: 3
services: { db: { program: quorum, nodes: 3 } }
clients: { users: { calls: db, count: 3, rate: 10/s, keys: 2, mix: { read: 50, write: 50 } } }
faults: [{ at: 5s, clock-step: db1, by: 1h }]
checks: [linearizable]
run: { until: 15s }`,
    );
    expect(text).toContain("none is known to cause significant harm");
    expect(text).toContain("but does with seed 1");
  });

  it("does not offer to restart a system that stays crashed", async () => {
    const text = await textOf(
      "runbook",
      `services: { jobs: { program: queue, consumer: worker }, worker: { concurrency: 2, serviceTime: 50ms } }
clients: { users: { calls: jobs, rate: 5/s, mix: { write: 1 }, policy: { timeout: 2s } } }
faults: [{ at: 10s, crash: worker }]
run: { until: 30s }`,
    );
    expect(text).toContain("Start the crashed nodes");
    expect(text).not.toContain("Restart worker");
  });

  const shop = (faults: string): string => `services:
  web: { concurrency: 50, serviceTime: 1ms, calls: [db], policy: { timeout: 500ms } }
  db: { replicas: 1, concurrency: 50, serviceTime: 1ms }
clients: { users: { calls: web, rate: 10/s, arrivals: constant, policy: { timeout: 1s } } }
faults: [${faults}]
run: { until: 16s }`;

  it.runIf(isThorough)("does not recommend rejecting requests if a backlog drains without that", async () => {
    const text = await textOf(
      "runbook",
      `services:
  q: { program: queue, consumer: worker, prefetch: 1 }
  worker: { serviceTime: 10ms }
clients: { users: { calls: q, rate: 20/s, arrivals: constant, mix: { write: 1 } } }
faults: [{ at: 3s, pause: worker, for: 12s }]
run: { until: 30s }`,
    );
    const changes = text.split("### Design changes")[1]!;
    expect(changes).toMatch(/Avoid, because more requests fail: .*Bounded queue/);
    expect(changes).not.toContain("| Bounded queue");
  });

  it("lists the restart of a system's only node once", async () => {
    const text = await textOf("runbook", shop("{ at: 4s, pause: db1 }"));
    expect(text.match(/^\| Restart db\w*/gm)).toEqual(["| Restart db"]);
  });

  it("separates failures, tells them apart, and ranks the action that ends each", async () => {
    const text = await textOf(
      "runbook",
      shop(
        "{ at: 4s, crash: db }, { at: 7s, reconfigure: web, to: { errorRate: 100% } }, { at: 9s, pause: db, for: 1ms }",
      ),
    );
    expect(text).toContain("Of 3 simulated failures, **2 cause significant harm");
    expect(text).toContain("No significant harm on their own: pause db for 1 ms at 9 s");
    const [, crash, errors] = text.split("## Failure ");
    expect(crash).toMatch(
      /\| Error rate of calls from web to db \| 0% \| 100% \(.* to .*\) \| .* \| none \|/,
    );
    expect(errors).toMatch(
      /\| Error rate of calls from users to web \| 0% \| 100% \(0 ms to 200 ms\) \| 200 ms \| failure 1 \|/,
    );
    // Each action is taken after a third of the remaining 12 s or 9 s.
    expect(crash).toMatch(/---.*\n\| Start the crashed nodes.* \| 5 of 5 \| 4(\.[01]\d*)? s/);
    expect(errors).toMatch(/---.*\n\| Revert the change at web.* \| 5 of 5 \| 3(\.[01]\d*)? s/);
    expect(crash!.split("### Design changes")[1]).not.toContain("Start the crashed nodes");
  });

  it.runIf(isThorough)("treats a change that restores the original settings as a repair", async () => {
    const text = await textOf(
      "runbook",
      shop(
        "{ at: 4s, reconfigure: db, to: { errorRate: 100%, serviceTime: 2ms } }, { at: 7s, reconfigure: db, to: { errorRate: 0%, serviceTime: 0.001s } }",
      ),
    );
    expect(text).toContain("The simulated failure **causes significant harm**");
    expect(text).toMatch(/back to normal 3(\.\d+)? s after/);
  });

  it.runIf(isThorough)("reports faults that do harm only together", async () => {
    const retrying = shop("{ at: 4s, crash: db1, for: 6s }, { at: 5s, crash: db2, for: 6s }")
      .replace("replicas: 1", "replicas: 2")
      .replace("{ timeout: 500ms }", "{ preset: failover, timeout: 20ms, deadline: 500ms }");
    const text = await textOf("runbook", retrying);
    expect(text).toContain("## Failure 1: all faults of the scenario together");
    expect(text).not.toContain("## Failure 2");
  });

  it("includes the quality scenarios of a study that add faults, for the chosen design", async () => {
    const study = `study:
  candidates: { one: {}, two: { services.db.replicas: 2, services.web.policy: { preset: failover, timeout: 20ms, deadline: 500ms } } }
  scenarios: { calm: {}, node loss: { faults: [{ at: 4s, crash: db1, for: 2s }] } }
  require: metric(availability) > 99%
  decision: two`;
    const text = await textOf("runbook", `${shop("")}\n${study}`);
    expect(text).toContain("Of 1 simulated failure, **none causes");
    expect(text).toContain("node loss (design: two)");
  });

  it("runs the scenario's own faults with the chosen design", async () => {
    const study = `study:
  candidates: { one: {}, two: { services.db.replicas: 2, services.web.policy: { preset: failover, timeout: 20ms, deadline: 500ms } } }
  require: metric(availability) > 99%
  decision: two`;
    const text = await textOf("runbook", `${shop("{ at: 4s, crash: db1, for: 2s }")}\n${study}`);
    expect(text).toContain("Of 1 simulated failure, **none causes");
    expect(text).toMatch(/db1.* \(design: two\)/);
  });

  it.runIf(isThorough)(
    "does not call a permanent slowdown recovered if it keeps the SLO missed",
    async () => {
      const text = await textOf(
        "runbook",
        `services: { api: { concurrency: 100, serviceTime: 200ms } }
clients: { users: { calls: api, rate: 4/s, policy: { timeout: 2s }, slo: { target: 99.9%, latency: 300ms } } }
faults: [{ at: 5s, slow-node: api, factor: 1.8 }]
run: { until: 30s }`,
      );
      expect(text).toContain("does not recover on its own");
      expect(text).toContain("keeps missing its SLO");
      expect(text).not.toMatch(/back to normal|it recovers on its own/);
    },
  );

  it.each(["1%", "3%"])(
    "does not dismiss a permanent error rate of %s that few requests show",
    async (rate) => {
      const text = await textOf(
        "runbook",
        `services: { api: { concurrency: 8, serviceTime: 10ms } }
clients: { users: { calls: api, rate: 5/s, policy: { timeout: 1s }, slo: 99.9% } }
faults: [{ at: 5s, reconfigure: api, to: { errorRate: ${rate} } }]
run: { until: 20s }`,
      );
      expect(text).toContain("too few requests to show that the system meets its SLO");
      expect(text).not.toMatch(/none causes|it recovers on its own/);
    },
  );

  it.runIf(isThorough)(
    "counts no run as recovered while a permanent error rate exceeds the budget",
    async () => {
      const text = await textOf(
        "runbook",
        `services: { api: { concurrency: 8, serviceTime: 5ms } }
clients: { u: { calls: api, rate: 20/s, policy: { timeout: 500ms }, slo: 99.9% } }
faults: [{ at: 5s, reconfigure: api, to: { errorRate: 2% } }]
run: { until: 20s }`,
      );
      expect(text).toContain("The fault persists");
      expect(text).not.toMatch(/Runs recovered|degraded until|1 µs/);
    },
  );

  it.each(["0/s", "1/min"])("does not call a crash harmless at a load of %s", async (rate) => {
    const text = await textOf(
      "runbook",
      `services: { api: { serviceTime: 10ms } }
clients: { users: { calls: api, rate: ${rate}, arrivals: constant } }
faults: [{ at: 5s, crash: api1 }]
run: { until: 20s }`,
    );
    expect(text).toContain("none is known to cause significant harm");
    expect(text).toContain("The run has only 0 requests");
  });

  it.each(["pause: users", "slow-node: users, add: 1ms"])("does not call %s harmless", async (fault) => {
    const text = await textOf(
      "runbook",
      shop(`{ at: 4s, ${fault}, for: 3s }, { at: 9s, pause: db, for: 1ms }`),
    );
    expect(text).toContain("**none is known to cause significant harm**. For 1, the run does not tell.");
    expect(text).toContain('is inconclusive: a fault stops or slows the client "users"');
    expect(text).toContain("No significant harm on their own: pause db for 1 ms at 9 s.");
  });

  it("says what to add to a scenario without a fault or a load", async () => {
    await expect(textOf("runbook", shop(""))).rejects.toThrow("add one to `faults`");
    await expect(
      textOf("runbook", "cluster: { nodes: 3, program: raft }\nrun: { until: 1s }"),
    ).rejects.toThrow("add clients");
  });
});

describe("a scenario with a study", () => {
  const yaml = `${small(API.replace("{", "{ errorRate: 50%,"), users("5/s"))}claims: [{ description: Requests fail., expect: "metric(availability) < 1" }]
study:
  candidates: { today: {}, larger: { services.api: { concurrency: 4, serviceTime: 200ms } } }
  minimize: latency mean`;
  const source = { file: "test.yaml", text: `lightcone: 2\ntitle: Test\n${yaml}`, set: [] };

  it.each(["capacity", "slo"])(
    "is described as written in the format %s if it has no decision",
    async (format) => {
      expect(await textOf(format, yaml)).toContain(
        'describes the scenario as written, which is the design "today",',
      );
    },
  );

  it.each([
    ["capacity", /api \(concurrency\) \| \[?25%/],
    ["slo", /\| users \|[^|]*\| \[?100%/],
  ])(
    "has a %s report on the decision, whose links and commands run that design",
    async (format, expected) => {
      const decided = { ...source, set: [["study.decision", "larger"] as const] };
      const { markdown } = await reportOf(format, decided, { galleryName: "test" });
      expect(markdown).toContain('describes the chosen design, "larger",');
      expect(markdown).toMatch(expected);
      const queries = Array.from(markdown.matchAll(/^\[run-\d+\]: <.*?\?(.*)>$/gm), ([, query]) => query!);
      expect(queries.length).toBeGreaterThan(0);
      for (const query of queries) {
        const set = new URLSearchParams(query)
          .getAll("set")
          .map((one) => one.split(/=(.*)/s, 2) as [string, string]);
        const opened = await createSession(() => 0).open({ ...source, set });
        expect(opened.ok).toBe(true);
        expect(set).toContainEqual(["services.api", '{"concurrency":4,"serviceTime":"200ms"}']);
      }
      for (const [command] of markdown.matchAll(/^npx lightcone run .*/gm))
        expect(command).toContain('"concurrency":4');
    },
  );
});

it("runs a decision record's study with the number of seeds that the user chose", async () => {
  const text = `lightcone: 2\ntitle: Test\n${small(API, users("2/s"))}study: { seeds: 3, minimize: latency mean }`;
  const { markdown } = await reportOf("adr", { file: "test.yaml", text, set: [] }, { seeds: "4" });
  expect(markdown).toMatch(/the mean of 4 runs/);
});

describe("a run that is too short", () => {
  const client = (settings: string): string => `users: { ${settings}, policy: { timeout: 1s }, slo: 99% }`;
  const limited = (perHour: number): string =>
    small(
      `api: { concurrency: 8, serviceTime: 5ms, rateLimit: { rate: ${perHour}/h, algorithm: fixed-window } }`,
      client("calls: api, rate: 10/s"),
    ).replace("until: 2s", "until: 10s");
  const PAUSING = small(
    "api: { serviceTime: 20ms, pauses: { interval: 10min, duration: 20s } }",
    client("calls: api, rate: 20/s"),
  );

  it.runIf(isThorough)("finds the limit of an endpoint that gets 2% of the requests", async () => {
    const yaml = small(
      "api: { concurrency: 200, endpoints: { browse: { serviceTime: 2ms }, pay: { call: pay, policy: { rateLimit: { rate: 4/s } } } } }, pay: { concurrency: 10 }",
      "users: { calls: api, rate: 100/s, mix: { browse: 98, pay: 2 }, slo: 95%, policy: { timeout: 2s } }",
    ).replace("until: 2s", "until: 10s");
    // 4/s is 2% of 200/s.
    const [, low, high] = /saturates .*?at ([\d.]+) to ([\d.]+) req/
      .exec(await textOf("capacity", yaml, "5%/month"))!
      .map(Number);
    expect([low! > 0, low! <= 200, high! >= 200, high! < 300]).toEqual([true, true, true, true]);
  });

  it("does not overrule the estimated limit of a slow service", async () => {
    const slow = small(
      `${API}, export: { concurrency: 1, serviceTime: 10s }`,
      `${users("1/s")}, batch: { calls: export, rate: 3/min, policy: { timeout: 10min } }`,
    );
    // The utilization of 50% doubles after ln 2 / ln 1.05 months.
    expect(await textOf("capacity", slow, "5%/month")).toContain("export saturates in 14.2 months");
  });

  it.each([
    ["memory: { limit: 100MB, leakPerRequest: 40kB }", "the memory leak"],
    ["failures: { mtbf: 1h, mttr: 5min }", "the random failures"],
  ])("finds the capacity with %s, but does not confirm the SLO", async (setting, cause) => {
    const yaml = small(`api: { serviceTime: 100ms, ${setting} }`, client("calls: api, rate: 1/s"));
    const text = await textOf("capacity", yaml.replace("timeout: 1s", "timeout: 1min"), "5%/month");
    expect(text).toContain("The simulation confirms the first estimated limit");
    expect(text).toContain(`The plan leaves out ${cause} of "api"`);
    expect(text).toContain("The runs do not decide whether the SLO");
  });

  it("does not date a missed SLO in the future if it omits a pause", async () => {
    const text = await textOf(
      "capacity",
      PAUSING.replace("20/s", "2/s").replace("20ms", "200ms"),
      "5%/month",
    );
    expect(text).toContain("Longer runs can give lower limits");
    expect(text).not.toMatch(/holds|missed in \d/);
  });

  it.each([
    ["a rate limit", limited(18_000)],
    ["a pause", PAUSING],
    [
      "a queue at 96% utilization",
      small("api: { serviceTime: exponential(10ms) }", client("calls: api, rate: 96/s")),
    ],
    [
      "a growing backlog",
      small(
        "jobs: { program: queue, consumer: worker, maxLength: 500 }, worker: { serviceTime: 100ms }",
        client("calls: jobs, rate: 20/s, mix: { write: 1 }"),
      ).replace("until: 2s", "until: 20s"),
    ],
    [
      "a memory leak",
      small(
        "api: { serviceTime: 1ms, memory: { limit: 100MB, leakPerRequest: 200kB } }",
        client("calls: api, rate: 100/s"),
      ),
    ],
  ])("does not confirm an SLO that %s breaks later", async (_, yaml) => {
    expect(await textOf("slo", yaml)).toMatch(/do not decide whether users.* do not represent a month/);
  });

  it("does not charge a month with the bad requests of a warm-up", async () => {
    const yaml = small(
      "cache: { program: cache, calls: db }, db: { concurrency: 999, serviceTime: 100ms }",
      "users: { calls: cache, rate: 100/s, keys: 10, mix: { read: 1 }, policy: {}, slo: { target: 99%, latency: 20ms } }",
    );
    expect(await textOf("slo", yaml)).toMatch(
      /do not decide whether users.* in a run of 20 s, 100% of the requests after 2 s are good/,
    );
  });

  it.runIf(isThorough)(
    "does not reject an action whose runs end before the recovery is confirmed",
    async () => {
      const yaml = `services: { q: { program: queue, consumer: worker }, worker: { concurrency: 2, serviceTime: 10ms } }
clients: { users: { calls: q, rate: 10/s, mix: { write: 1 }, policy: { timeout: 1s } } }
faults: [{ at: 5s, crash: worker1 }]
run: { until: 20s }`;
      expect(await textOf("runbook", yaml)).toMatch(
        /Inconclusive, because the runs end too soon.*Start the crashed nodes/,
      );
    },
  );

  it.runIf(isThorough)("does not count a fault that repeats without end as one incident", async () => {
    const yaml = `${small("api: { serviceTime: 5ms }", client("calls: api, rate: 10/s")).replace("until: 2s", "until: 30s")}faults: [{ at: 5s, pause: api, for: 2s, every: 10s }]`;
    expect(await textOf("slo", yaml)).toContain("unknown, because the incident outlasts the run");
  });

  it("repeats the scenario's warnings", async () => {
    expect(await textOf("slo", PAUSING)).toMatch(
      /Warnings about the scenario\s+- `services.api.pauses` has no effect/,
    );
  });

  it("does not mistake a few requests in flight for an ongoing incident", async () => {
    const text = await textOf(
      "slo",
      `services: { api: { concurrency: 8, serviceTime: 400ms } }
clients: { users: { calls: api, rate: 2/s, policy: { timeout: 2s } } }
faults: [{ at: 1s, pause: api, for: 500ms }]
run: { until: 8s }`,
    );
    expect(text).not.toMatch(/is not over|overdue/);
  });

  it.each([
    ["an overload whose requests time out only later", "slow-node: api, factor: 2.1", "timeout: 5s", "99%"],
    [
      "a hang whose requests exceed the latency threshold",
      "pause: api",
      "timeout: 10min",
      "{ target: 99%, latency: 200ms }",
    ],
  ])("gives no exact budget for %s", async (_, fault, policy, slo) => {
    const text = await textOf(
      "slo",
      `services: { api: { concurrency: 2, serviceTime: 100ms } }
clients: { users: { calls: api, rate: 10/s, arrivals: constant, policy: { ${policy} }, slo: ${slo} } }
faults: [{ at: 5s, ${fault} }]
run: { until: 20s }`,
    );
    expect(text).toMatch(/incident uses (?:at least (?!0%)|an unknown part)/);
    expect(text).toMatch(/unknown, because the incident (?:may )?outlasts? the run/);
  });

  it("does not charge steady errors to an incident", async () => {
    const text = await textOf(
      "slo",
      `services: { api: { serviceTime: 1ms, errorRate: 2% }, other: { serviceTime: 1ms } }
clients:
  users: { calls: api, rate: 20/s, slo: 95%, policy: { timeout: 1s } }
  ops: { calls: other, rate: 5/s, policy: { timeout: 1s } }
faults: [{ at: 2s, crash: other, for: 1s }]
run: { until: 10s }`,
    );
    expect(text).toMatch(/users \(SLO: 95%\).* of the monthly error budget of ops/);
    expect(text).toMatch(/^\| users \| .* \| (at least )?0% \| [^|]* \|$/m);
  });

  it.each([
    "at: 8s, crash: other, for: 1800ms",
    "at: 2s, crash: other, for: 1s, every: 3s",
    "at: 2s, pause: ops, for: 1s",
  ])("does not warn a group that is not connected to the fault { %s }", async (fault) => {
    const text = await textOf(
      "slo",
      `services: { api: { serviceTime: 1ms }, other: { serviceTime: 1ms } }
clients:
  users: { calls: api, rate: 20/s, slo: 99%, policy: { timeout: 1s } }
  ops: { calls: other, rate: 5/s, policy: { timeout: 1s } }
faults: [{ ${fault} }]
run: { until: 10s }`,
    );
    expect(text).toMatch(/The simulated incident uses .* of the monthly error budget of ops/);
    expect(text).toMatch(/^\| users \| .* \| 0% \| no limit found \|$/m);
    expect(text).toMatch(/^\| ops \| .* \| unknown[^|]*\|$/m);
  });

  it("does not confirm an SLO for closed-loop clients that wait half of the time", async () => {
    const yaml = small(
      "api: { serviceTime: 2ms, pauses: { interval: 200ms, duration: 100ms } }",
      "users: { calls: api, thinkTime: 1ms, policy: {}, slo: { target: 90%, latency: 50ms } }",
    );
    expect(await textOf("slo", yaml)).toMatch(/that waiting clients did not send per run: undecided/);
  });

  it("confirms an SLO below a rate limit", async () => {
    expect(await textOf("slo", limited(72_000))).toContain("meets its objective.");
  });

  it("does not call a fault harmless if a cache still hides it", async () => {
    const yaml = `${small(
      "cache: { program: cache, calls: db, ttl: 60s }, db: { serviceTime: 5ms }",
      client("calls: cache, rate: 10/s, keys: 5, mix: { read: 1 }"),
    ).replace("until: 2s", "until: 30s")}faults: [{ at: 10s, crash: db }]`;
    expect(await textOf("runbook", yaml)).toMatch(/none is known to cause[^]*but may later/);
    expect(await textOf("slo", yaml)).toContain(
      "uses an unknown part of its monthly error budget, and may use more later: in a run of 5 min, the faults add at least 2,",
    );
  });
});
