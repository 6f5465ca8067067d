import { describe, expect, it } from "vitest";
import { formatInputError } from "../../src/base/index.ts";
import { cellSettingsOf, planStudy } from "../../src/experiments/index.ts";
import { simulate, study, type StudyOptions, type StudyResult } from "../../src/index.ts";
import { describeScenario } from "../../src/reports/study/cell-text.ts";
import { formatMetric } from "../../src/session/index.ts";

const QUEUE = `
services:
  s: { serviceTime: exponential(5ms) }
clients:
  users: { calls: s, rate: 100/s, target: random, mix: { read: 100 }, policy: {} }
network: { latency: 0 }
run: { until: 10s }`;

const textOf = (section: string, system = QUEUE): string =>
  `lightcone: 2\ntitle: Test${system}\nstudy:${section}\n`;
const run = (section: string, system = QUEUE, options: StudyOptions = {}): Promise<StudyResult> =>
  study(textOf(section, system), options);

/** Returns one criterion of the first quality scenario, for each candidate. */
const column = ({ candidates }: StudyResult, index = 0) =>
  candidates.map(({ scenarios }) => scenarios[0]!.criteria[index]!);

function errorsOf(section: string, set: [string, string][] = []): string[] {
  const plan = planStudy({ file: "s.yaml", text: textOf(section), set });
  return plan.ok ? [] : plan.error.map((error) => formatInputError({ ...error, accepted: [] }));
}

describe("queueing theory", () => {
  it("finds the latencies of M/M/1, M/M/2 and random routing, and the elasticity to load", async () => {
    const system = QUEUE.replace("100/s", "160/s").replace("10s", "400s, record: metrics");
    const result = await run(
      `
  candidates:
    fast: {}
    shared queue: { services.s: { concurrency: 2, serviceTime: exponential(10ms) } }
    random routing: { services.s: { replicas: 2, serviceTime: exponential(10ms) } }
  minimize: latency mean from 10s to 390s
  seeds: 12`,
      system,
    );
    const expected = [1000 / (200 - 160), 10 / (1 - 0.8 * 0.8), 1000 / (100 - 80)];
    for (const [index, { estimate }] of column(result).entries()) {
      expect(estimate!.low).toBeLessThan(expected[index]!);
      expect(estimate!.high).toBeGreaterThan(expected[index]!);
      expect(estimate!.high! / estimate!.value).toBeLessThan(1.03);
    }
    expect(result.candidates.map(({ dominatedBy }) => dominatedBy)).toEqual([
      [],
      ["fast"],
      ["fast", "shared queue"],
    ]);
    const varied = await run(
      `\n  minimize: latency mean from 10s to 390s\n  sensitivity: clients.users.rate\n  seeds: 6`,
      system,
    );
    const { elasticity } = varied.sensitivityPoints[0]!.effects[0]!;
    // ρ / (1 − ρ)
    expect(elasticity!.low).toBeLessThan(4);
    expect(elasticity!.high).toBeGreaterThan(4);
    expect(elasticity!.high! - elasticity!.low!).toBeLessThan(0.6);
  }, 300_000);
});

describe("requirements", () => {
  it("are met, missed or borderline, depending on the distance from the true mean of 10 ms", async () => {
    const result = await run(`
  require: [metric(latency mean) < 20ms, metric(latency mean) < 10ms, 5ms > metric(latency mean)]`);
    expect([0, 1, 2].map((index) => column(result, index)[0]!.status)).toEqual([
      "met",
      "borderline",
      "missed",
    ]);
    expect(result.verdict).toBe("invalid");
  });

  it("are missed by a single run if they limit a count", async () => {
    const system = QUEUE.replace("5ms)", "5ms), errorRate: 0.05%");
    const result = await run(`\n  require: metric(operations-fail) + metric(operations-info) == 0`, system);
    expect(new Set(column(result)[0]!.values)).toEqual(new Set([0, 1]));
    expect(result.verdict).toBe("invalid");
  });

  it("count failed requests as slow, unless the availability is limited too", async () => {
    const system = QUEUE.replace("5ms)", "5ms), errorRate: 20%");
    const statusOf = async (criteria: string) =>
      column(await run(`\n  seeds: 3\n  ${criteria}`, system))[0]!.status;
    expect(await statusOf("require: metric(latency p99) < 1s")).toBe("missed");
    expect(await statusOf("require: metric(latency p99) < 1s\n  maximize: availability")).toBe("missed");
    expect(await statusOf("require: [metric(latency p99) < 1s, metric(availability) > 70%]")).toBe("met");
    expect(await statusOf("require: metric(latency p99) < 1s and metric(availability) > 70%")).toBe("met");
  });

  it("are not met by an overloaded system whose latency is still below the limit", async () => {
    const result = await run(
      `\n  seeds: 3\n  require: metric(latency p99) < 1min`,
      QUEUE.replace("100/s", "240/s"),
    );
    expect(column(result)[0]).toMatchObject({ status: "unknown", isLowerBound: true });
  });

  it.each([
    [
      "the fault has no effect",
      "faults: [{ at: 1s, restart: s1 }], require: metric(availability) > 99%",
      /had no effect/,
    ],
    [
      "a percentile has too few requests",
      "with: { clients.users.rate: 5/s }, require: metric(latency p99.9) < 1s",
      /needs 2995/,
    ],
    ["an availability has too few requests", "require: metric(availability) > 99.99%", /needs 29956/],
    [
      "a mean has too few requests",
      "with: { clients.users.rate: 1/s }, require: metric(latency mean to 10s) < 1s",
      /needs 100/,
    ],
    [
      "a slow step is too rare to occur",
      "with: { services.t: { serviceTime: 1h }, services.s.calls: [{ to: t, probability: 0.0001% }], services.s.policy: {} }, require: metric(latency mean) < 50ms",
      /only 1 of 1,000,000 requests/,
    ],
    ...[
      "metric(requests-failed) == 0",
      "metric(requests-rejected of s) < 5",
      "metric(operations-fail) + metric(operations-info) == 0",
      "metric(queue-length max) < 5",
      "check(no-deadlock) == valid",
    ].map((requirement): [string, string, RegExp] => [
      `there is no load for ${requirement}`,
      `with: { clients.users.rate: 0/s }, require: ${requirement}`,
      /no run has a request that .* applies to/,
    ]),
    [
      "the named system receives no request",
      "with: { services.t: {}, clients.idle: { calls: t, rate: 0/s } }, require: metric(requests-failed of t) == 0",
      /no run has a request that requests-failed of t applies to/,
    ],
    [
      "the named endpoint receives no request",
      "with: { services.s: { endpoints: { a: { serviceTime: 1ms }, b: { serviceTime: 1ms } } }, clients.users: { calls: s.a, rate: 10/s } }, require: metric(server-errors of s endpoint b) == 0",
      /no run has a request that server-errors of s endpoint b applies to/,
    ],
    ...(
      [
        ["read: 1", 1, "writes"],
        ["write: 1", 1, "reads"],
        ["read: 1, write: 1", 1_000_000, "reads of written keys"],
      ] as const
    ).map(([mix, keys, missing]): [string, string, RegExp] => [
      `a consistency model is checked without ${missing}`,
      `with: { services.s: { program: single-node }, clients.users.mix: { ${mix} }, clients.users.keys: ${keys} }, require: check(linearizable) == valid`,
      /only 0 reads during or just after a write/,
    ]),
    [
      "the clients send no request of the counted kind",
      "require: metric(writes-fail) == 0",
      /no run has a request that writes-fail applies to/,
    ],
    ...["availability to 10s) == 100%", "availability to 10s) >= 100%", "error-rate to 10s) == 0"].map(
      (rest): [string, string, RegExp] => [
        `metric(${rest} has too few requests`,
        `with: { clients.users.rate: 1/s }, require: metric(${rest}`,
        /needs 100\b/,
      ],
    ),
    ["a fraction of calls has too few of them", "require: metric(call-error-rate) < 0.01%", /needs 29956/],
    [
      "a percentile at a server has too few requests",
      "with: { clients.users.rate: 5/s }, require: metric(server-latency p99.9) < 1s",
      /needs 2995/,
    ],
    [
      "calls hang until after the metric's time span",
      "faults: [{ at: 3s, pause: s1, for: 4s }], require: metric(call-latency p99 to 6s) < 1s",
      /omits about \d+ client requests/,
    ],
    [
      "a latency of calls omits those that time out",
      "with: { clients.users.policy.timeout: 5ms }, require: metric(call-latency p99 to 9s) < 6ms",
      /omits [\d,]+ failed requests/,
    ],
    [
      "an outage still uses the error budget at the end",
      "with: { clients.users.policy.timeout: 1s, clients.users.slo: 99% }, faults: [{ at: 4s, crash: s1 }], require: metric(error-budget) < 1%",
      /still bad or unanswered at the end/,
    ],
    [
      "the clients are paused during an outage",
      "faults: [{ at: 4s, crash: s1, for: 3s }, { at: 4s, pause: users, for: 3s }], require: metric(availability to 9s) > 60%",
      /stops or slows the client "users"/,
    ],
    [
      "a percentile in arithmetic has too few requests",
      "with: { clients.users.rate: 2/s }, require: metric(latency p99 to 5s) - 1s < 0ms",
      /needs 299/,
    ],
    [
      "closed-loop clients hide a stall from a relative limit",
      "with: { clients.users: { calls: s, thinkTime: 20ms, policy: {} } }, faults: [{ at: 4s, pause: s1, for: 3s }], require: metric(latency p95 to 9s) < 2 * metric(latency p95 to 4s)",
      /closed-loop clients did not send/,
    ],
    [
      "a long outage has only begun to use the error budget",
      "with: { clients.users.policy.timeout: 1s }, faults: [{ at: 9900ms, crash: s1, for: 1h }], require: metric(error-budget) < 1%",
      /can do harm after the end/,
    ],
    [
      "a fault uses the error budget without end",
      "with: { clients.users.policy.timeout: 1s }, faults: [{ at: 1s, every: 5s, crash: s1, for: 1s }], require: metric(error-budget) < 1%",
      /repeats every 5s after the end/,
    ],
    ["a negated limit has too few requests", "require: not (metric(error-rate) > 0.01%)", /needs 29956/],
    [
      "an alternative has too few requests",
      "require: metric(latency mean) < 1ms or metric(availability) > 99.99%",
      /needs 29956/,
    ],
    [
      "a run stops at a limit",
      "with: { run.limits.events: 100 }, require: metric(availability) > 99%",
      /limit of 100 events/,
    ],
    [
      "a check does not apply",
      "with: { run.record: metrics }, require: check(linearizable) == valid",
      /linearizable/,
    ],
  ])("are unknown if %s", async (_, scenario, reason) => {
    const result = await run(`\n  seeds: 3\n  scenarios: { one: { ${scenario} } }`);
    expect(result.verdict).toBe("unknown");
    expect(result.risks[0]!.text).toMatch(reason);
  });

  it("that allow no failure are met by enough requests", async () => {
    const result = await run(`
  seeds: 3
  require:
    - metric(requests-failed of s) == 0
    - metric(reads-fail from 2s to 4s) == 0
    - metric(availability) == 100%
    - check(no-deadlock) == valid`);
    expect(result.verdict).toBe("valid");
  });

  it("decide the verdict for the decision, the selected candidates, or any candidate", async () => {
    const section = `
  seeds: 3
  candidates: { fast: {}, slow: { services.s.serviceTime: 9ms, network.latency: 100ms } }
  require: metric(latency mean) < 15ms`;
    expect((await run(section)).verdict).toBe("valid");
    expect((await run(`${section}\n  decision: slow`)).verdict).toBe("invalid");
    expect((await run(`${section}\n  decision: slow`, QUEUE, { candidates: ["fast"] })).verdict).toBe(
      "valid",
    );
    expect((await run(section, QUEUE, { candidates: ["fast", "slow"] })).verdict).toBe("invalid");
  });
});

describe("cost", () => {
  const system = `${QUEUE.replace("5ms)", "20ms), replicas: 3")}\nprices: { replicaHour: 0.1 }`;
  const statusOf = async (settings: string, span = "") =>
    column(
      await run(
        `\n  seeds: 3\n  candidates: { a: { ${settings} } }\n  require: metric(cost${span}) < 400`,
        system,
      ),
    )[0]!;

  it("is unknown while an autoscaler adds replicas, unless a time span is selected", async () => {
    // A demand of two replicas at a target of 25% needs eight, which cost 584.
    const autoscaled = "services.s.maxReplicas: 10, services.s.autoscale: { target: 25% }, run.until: 20s";
    expect(await statusOf(autoscaled)).toMatchObject({ status: "unknown", estimate: undefined });
    expect((await statusOf(autoscaled, " to 10s")).estimate!.value).toBeCloseTo(219, 6);
  });

  it("is only a lower bound if a system with priced traffic has no zone", async () => {
    const settings =
      "prices.crossZoneGB: 1, services.s.zones: [a, b, c], services.lb: { program: load-balancer, calls: s }, clients.users.calls: lb";
    expect(await statusOf(settings, " to 9s")).toMatchObject({ status: "unknown", isLowerBound: true });
  });

  it("of fixed replicas is known despite an overload", async () => {
    expect((await statusOf("clients.users.rate: 200/s")).status).toBe("met");
  });

  it.each(["program: raft, options: { reads: log }", "program: multi-paxos"])(
    "of replication does not depend on the size of the values that are read (%s)",
    async (program) => {
      const store = QUEUE.replace("serviceTime: exponential(5ms)", `${program}, nodes: 3`)
        .replace("policy: {}", "policy: { preset: failover, timeout: 1s }")
        .replace("{ latency: 0 }", "{ regions: { a: [s1], b: [s2], c: [s3] } }\nprices: { crossZoneGB: 1 }");
      const section = `\n  seeds: 1\n  candidates: { a: {}, b: { services.s.valueSize: 100kB } }\n  minimize: cost to 9s`;
      const [small, large] = column(await run(section, store)).map(({ estimate }) => estimate!.value);
      expect(small).toBeGreaterThan(0);
      expect(large).toBe(small);
    },
  );
});

it("reports a missed requirement if maxAttempts is reduced by one", async () => {
  const system = QUEUE.replace("5ms)", "1ms), errorRate: 2%").replace(
    "policy: {}",
    "policy: { retry: { maxAttempts: 2 } }",
  );
  const { risks } = await run(
    `\n  seeds: 5\n  require: metric(availability) > 99%\n  sensitivity: clients.users.policy.retry.maxAttempts`,
    system,
  );
  expect(risks.map(({ text }) => text)).toEqual([
    "availability > 99%: missed if clients.users.policy.retry.maxAttempts is 1.",
  ]);
});

it("warns that closed-loop clients hide an outage", async () => {
  const section = `\n  seeds: 1\n  scenarios: { x: { faults: [{ at: 2s, pause: s, for: 6s }], maximize: availability } }`;
  expect((await run(section, QUEUE.replace("rate: 100/s", "thinkTime: 100ms"))).notes.join()).toMatch(
    /Closed-loop/,
  );
});

describe("closed-loop clients", () => {
  const system = `
services: { s: { concurrency: 8, serviceTime: 10ms } }
clients: { users: { calls: s, count: 10, thinkTime: 100ms, policy: { timeout: 1s } } }
run: { until: 10s }`;

  it("do not let a timeout hide that a service is down for 8 of 10 s", async () => {
    const candidates = ["1s", "30s", "1h"].map(
      (timeout) => `${timeout}: { clients.users.policy.timeout: ${timeout} }`,
    );
    const result = await run(
      `\n  seeds: 3\n  candidates: { ${candidates.join(", ")} }\n  require: [metric(availability to 10s) > 50%, metric(availability to 10s) > 15%]`,
      `${system}\nfaults: [{ at: 2s, crash: s1 }]`,
    );
    expect(column(result).map(({ status }) => status)).toEqual(["unknown", "unknown", "unknown"]);
    expect(column(result, 1).map(({ status }) => status)).toEqual(["met", "met", "met"]);
    // Ten clients would have sent a request every 110 ms for 8 s, which is 727. The rate is measured in 2 s.
    expect(
      Math.abs(Number(/about (\d+) requests/.exec(column(result)[1]!.reason!)![1]) / 727 - 1),
    ).toBeLessThan(0.1);
    expect(result.candidates[2]!.dominatedBy).toEqual([]);
    // The service is up for 2 of 10 s.
    for (const { range } of column(result)) expect(range![0]).toBeCloseTo(0.2, 1);
    // With a long timeout, each client has 18 successful requests and one that hangs.
    for (const { range } of column(result).slice(1)) expect(range![1]).toBeCloseTo(18 / 19, 1);
  });

  it.each([
    ["faults: [{ at: 2s, pause: s1, for: 3s }]", "unknown"],
    ["faults: [{ at: 1s, pause: s1, for: 250ms, every: 1s }]", "unknown"],
    ["faults: [{ at: 2s, pause: s1, for: 200ms }]", "met"],
    ["", "met"],
  ])("do not hide a stall from a percentile (%s)", async (faults, status) => {
    const result = await run(
      "\n  seeds: 3\n  require: metric(latency p95 to 10s) < 50ms",
      `${system.replace("timeout: 1s", "timeout: 10s").replace("100ms", "5ms").replace("count: 10", "count: 2")}\n${faults}`,
    );
    expect(column(result)[0]!.status).toBe(status);
  });

  it("are not blocked by quick errors", async () => {
    const result = await run(
      "\n  seeds: 3\n  require: metric(availability) > 85%",
      system.replace("10ms", "10ms, errorRate: 10%"),
    );
    expect(column(result)[0]!.status).toBe("met");
  });
});

it.each(["availability to 5s) > 99%", "availability to 10s) > 99%", "goodput to 5s) > 10/s"])(
  "does not confirm metric(%s for messages that are discarded only after the run",
  async (requirement) => {
    const result = await run(
      `
  seeds: 3
  candidates:
    good: { services.w.serviceTime: 4s }
    slow: { services.w.errorRate: 100%, services.w.serviceTime: 4s }
    delayed: { services.w.errorRate: 100%, services.jobs.deliveryDelay: 15s }
  require: metric(${requirement}`,
      `
services:
  jobs: { program: queue, consumer: w, prefetch: 1000, maxDeliveries: 3 }
  w: { serviceTime: 20ms, concurrency: 1000 }
clients: { users: { calls: jobs, rate: 50/s, mix: { write: 1 } } }
run: { until: 10s }`,
    );
    expect(column(result).map(({ status }) => status)).toEqual(["met", "unknown", "unknown"]);
  },
);

describe("a store that loses its primary", () => {
  const system = `
services: { db: { program: primary-backup, nodes: 2, options: { mode: async, failoverTimeout: 2s, fencing: false } } }
clients: { users: { calls: db, rate: 50/s, mix: { write: 1 }, keys: 100, policy: { preset: failover, timeout: 500ms } } }
run: { until: 5s }
checks: []`;
  const statusOf = async (faults: string, metric: string): Promise<string | undefined> =>
    column(await run(`\n  seeds: 1\n  require: metric(${metric}) == 0`, `${system}\nfaults: [${faults}]`))[0]!
      .status;
  const crash = (cutAt: string, at: string): string =>
    `{ at: ${cutAt}, cut: { from: db1, to: db2 }, for: 1s }, { at: ${at}, crash: db1 }`;

  it("is not shown to keep its writes if the run ends before the failover", async () => {
    expect(await statusOf(crash("0.5s", "1s"), "discarded-writes to 5s")).toBe("missed");
    expect(await statusOf(crash("3.5s", "4s"), "discarded-writes to 5s")).toBe("unknown");
    expect(await statusOf("{ at: 4s, crash: db2 }", "discarded-writes to 5s")).toBe("met");
  });

  it("does not look more consistent because its failover comes after the run", async () => {
    const result = await run(
      "\n  seeds: 5\n  candidates: { quick: {}, slow: { services.db.options.failoverTimeout: 8s } }\n  minimize: stale-reads",
      `${system.replace("{ write: 1 }, keys: 100", "{ read: 1, write: 1 }, keys: 5")}\nfaults: [${crash("0.5s", "1s")}]`,
    );
    const [quick, slow] = column(result);
    expect([slow!.estimate!.value, slow!.long!.differs]).toEqual([0, true]);
    expect(quick!.versusBest).toMatchObject({ order: "unknown", isContradicted: true });
  });

  it("is not shown to return fresh data if nothing is read", async () => {
    expect(await statusOf("", "stale-reads to 5s")).toBe("unknown");
  });
});

it("does not let replicas without a location make a design cheap", async () => {
  const result = await run(
    "\n  seeds: 1\n  candidates: { one: {}, three: { services.s.replicas: 3 } }\n  minimize: traffic-cost to 1s",
    `\nprices: { crossRegionGB: 1 }${QUEUE.replace("latency: 0", "regions: { a: [users], b: [s1] }")}`,
  );
  expect(column(result).map(({ isLowerBound }) => isLowerBound)).toEqual([false, true]);
});

it("varies both ends of a range", () => {
  const text = textOf(
    "\n  minimize: latency mean\n  sensitivity: services.s.serviceTime",
    QUEUE.replace("exponential(5ms)", ".5ms..10ms"),
  );
  const plan = planStudy({ file: "s.yaml", text, set: [] });
  expect(plan.ok && plan.value.cells[0]![0]!.perturbations[0]!.values).toEqual([
    "0.475ms..9.5ms",
    "0.525ms..10.5ms",
  ]);
});

it("warns if a candidate drops the settings of a system by replacing it", async () => {
  const { notes } = await run(`
  seeds: 1
  candidates: { whole: { services.s: { concurrency: 2 } }, part: { services.s.concurrency: 2 } }
  minimize: latency mean to 1s`);
  expect(notes.filter((note) => note.includes("replaced"))).toEqual([
    expect.stringMatching(
      /^"whole" in "normal": services.s is replaced as a whole, so it loses its serviceTime\./,
    ),
  ]);
});

it("says that a ratio of counts is not tested for its sample size", async () => {
  const { notes } = await run(
    "\n  seeds: 3\n  require: metric(operations-fail) / metric(operations-ok) < 0.00001",
  );
  expect(notes.join()).toContain("the sample may be too small to show rare failures");
});

it("does not call a setting ineffective if its results are only lower bounds", async () => {
  const { notes } = await run(
    "\n  seeds: 3\n  minimize: latency mean\n  sensitivity: services.s.serviceTime",
    QUEUE.replace("exponential(5ms)", "15ms").replace("10s", "3s"),
  );
  expect(notes).toContain("The runs do not show the effect of services.s.serviceTime.");
});

describe("comparisons", () => {
  it.each(["minimize: cost", "require: metric(cost) < 9999"])(
    "do not rank a cost that depends on a rare periodic call (%s)",
    async (criterion) => {
      const result = await run(
        `\n  seeds: 3\n  candidates: { often: {}, rare: { services.s.periodic.sync.interval: 10min } }\n  ${criterion}`,
        `\nprices: { millionRequests: 1 }${QUEUE.replace("5ms) }", "5ms), policy: {}, periodic: { sync: { call: t, interval: 100ms } } }\n  t: { serviceTime: 1ms }")}`,
      );
      expect(column(result)[0]!.versusBest).toMatchObject({ name: "rare", order: "unknown" });
    },
  );

  it("do not call a design more expensive while its cache is filling", async () => {
    const result = await run(
      "\n  seeds: 3\n  candidates: { warm: { services.c.warm: true }, cold: {} }\n  minimize: cost",
      `
prices: { millionRequests: { db: 10 } }
services: { c: { program: cache, calls: db, capacity: 2000 }, db: { serviceTime: 1ms } }
clients: { users: { calls: c, rate: 40/s, keys: 2000, mix: { read: 1 }, policy: { timeout: 1s } } }
run: { until: 3s }`,
    );
    const [warm, cold] = column(result);
    expect(cold!.estimate!.value).toBeGreaterThan(warm!.estimate!.value);
    expect([cold!.versusBest!.order, result.sensitivityPoints]).toEqual(["unknown", []]);
  });

  it("do not call a design cheaper because it defers its work beyond the long runs", async () => {
    const result = await run(
      "\n  seeds: 3\n  candidates: { now: {}, later: { services.q.deliveryDelay: 10min } }\n  minimize: cost",
      `
prices: { millionRequests: { w: 1 } }
services: { q: { program: queue, consumer: w }, w: { serviceTime: 5ms } }
clients: { users: { calls: q, rate: 40/s, mix: { write: 1 }, policy: { timeout: 1s } } }
run: { until: 5s }`,
    );
    expect(column(result)[0]!.versusBest).toMatchObject({ name: "later", order: "unknown" });
    expect(result.sensitivityPoints).toEqual([]);
  });

  it("do not call a gap noise if requests that are still queued leave it open", async () => {
    const result = await run(
      "\n  seeds: 3\n  candidates: { fifo: {}, lifo: { services.s.queueDiscipline: lifo } }\n  maximize: availability to 3s",
      QUEUE.replace("exponential(5ms)", "20ms")
        .replace("policy: {}", "policy: { timeout: 100s }")
        .replace("10s }", "3s }"),
    );
    const { range, versusBest } = column(result)[1]!;
    expect(range![0]).toBeCloseTo(0.5, 1);
    expect([range![1], versusBest!.order]).toEqual([1, "unknown"]);
  });

  it("do not attribute the effect of an override to a design decision", async () => {
    const section = `
  seeds: 3
  candidates: { a: {}, b: { services.s.concurrency: 2 }, c: { services.s.concurrency: 2, services.s.serviceTime: 15ms } }
  scenarios:
    outage:
      faults: [{ at: 2s, pause: s1, for: 3s }]
      overrides: { a: { faults: [{ at: 2s, pause: s1, for: 1s }] } }
      minimize: latency mean to 10s`;
    const plan = planStudy({ file: "s.yaml", text: textOf(section), set: [] });
    expect(plan.ok && describeScenario(plan.value.scenarios[0]!)).toBe(
      'For "a": pause s1 for 1 s at 2 s. For "b", "c": pause s1 for 3 s at 2 s. Each run lasts 10 s.',
    );
    const { sensitivityPoints } = await run(section);
    expect(sensitivityPoints.map(({ effects }) => effects[0]!.text.includes("different conditions"))).toEqual(
      [true, false],
    );
  });

  it("do not prefer a design that is faster because its responses are degraded", async () => {
    const result = await run(
      "\n  seeds: 3\n  candidates: { whole: {}, degraded: { services.t: { errorRate: 100%, serviceTime: 1ms } } }\n  minimize: latency mean to 10s",
      QUEUE.replace(
        "s: { serviceTime: exponential(5ms) }",
        "s: { concurrency: 9, endpoints: { read: { call: t, optional: true } } }\n  t: { serviceTime: 5ms }",
      ).replace("s: { concurrency: 9,", "s: { concurrency: 9, policy: {},"),
    );
    expect(column(result)[0]!.versusBest).toMatchObject({ name: "degraded", order: "worse" });
    expect(result.candidates[0]!.dominatedBy).toEqual([]);
    expect(result.risks).toMatchObject([
      { candidate: "degraded", text: expect.stringContaining("100% of the responses were degraded") },
    ]);
  });

  it("do not prefer a design that is cheaper because closed-loop clients send it less", async () => {
    const result = await run(
      "\n  seeds: 3\n  candidates: { fast: {}, slow: { services.s.serviceTime: 80ms } }\n  minimize: cost to 10s",
      `\nprices: { millionRequests: 1 }${QUEUE.replace("rate: 100/s", "thinkTime: 20ms")}`,
    );
    expect(column(result)[0]!.versusBest).toMatchObject({ name: "slow", order: "worse" });
    expect(result.candidates[0]!.dominatedBy).toEqual([]);
  });

  it("do not prefer a design that is cheaper because it drops messages", async () => {
    const result = await run(
      "\n  seeds: 3\n  candidates: { complete: {}, dropping: { services.w.serviceTime: 50ms, services.q.maxLength: 5 } }\n  minimize: cost to 10s",
      `
prices: { millionRequests: { w: 1 } }
services: { q: { program: queue, consumer: w }, w: { serviceTime: 5ms } }
clients: { users: { calls: q, rate: 40/s, mix: { write: 1 }, policy: { timeout: 1s } } }
run: { until: 10s }`,
    );
    expect(column(result)[0]!.versusBest).toMatchObject({ name: "dropping", order: "worse" });
    expect(result.candidates[0]!.dominatedBy).toEqual([]);
    expect(result.risks).toMatchObject([
      { candidate: "dropping", text: expect.stringContaining("No criterion") },
    ]);
  });

  it("report designs with the same distribution as within the noise", async () => {
    // A system's name seeds its random streams.
    const copy = (name: string): string =>
      `${name}: { services: { ${name}: { serviceTime: exponential(5ms) } }, clients.users.calls: ${name} }`;
    const result = await run(
      `\n  candidates: { ${["a", "b", "c"].map(copy).join(", ")} }\n  minimize: [latency mean, latency p50]`,
    );
    expect(column(result).flatMap(({ versusBest }) => versusBest?.order ?? [])).toEqual(["noise", "noise"]);
    expect(result.candidates.flatMap(({ dominatedBy }) => dominatedBy)).toEqual([]);
    expect([...result.sensitivityPoints, ...result.tradeOffPoints]).toEqual([]);
  });

  it("detect a difference that is smaller than the intervals, by common random numbers", async () => {
    const result = await run(
      `\n  candidates: { a: {}, b: { network.latency: 50us } }\n  minimize: latency mean`,
    );
    const [a, b] = column(result);
    expect(b!.estimate!.low).toBeLessThan(a!.estimate!.high!);
    expect(b!.versusBest!.order).toBe("worse");
    expect(b!.versusBest!.difference!.value).toBeCloseTo(0.1, 2);
  });

  it("find a trade-off between latency and cost, and a design that loses in both", async () => {
    const result = await run(
      `
  seeds: 5
  candidates:
    one: {}
    two: { services.s.replicas: 2 }
    slow three: { services.s.replicas: 3, services.s.serviceTime: 20ms }
  minimize: latency mean
  sensitivity: services.s.replicas`,
      `${QUEUE}\nprices: { replicaHour: 1 }`,
    );
    expect(column(result, 1).map(({ estimate }) => Math.round(estimate!.value))).toEqual([730, 1460, 2190]);
    expect(result.candidates.map(({ dominatedBy }) => dominatedBy)).toEqual([[], [], ["one", "two"]]);
    expect(result.tradeOffPoints.map(({ title }) => title)).toContain(
      '"two" instead of "one" (services.s.replicas)',
    );
    const { effects } = result.tradeOffPoints.find(
      ({ title }) => title === 'Increasing services.s.replicas in "one"',
    )!;
    expect(effects.map(({ isBetter }) => isBetter)).toEqual([true, false]);
    expect(effects[1]!.elasticity!.value).toBeCloseTo(1, 6);
  });

  it("let a design dominate one that serves no request", async () => {
    const result = await run(
      `\n  seeds: 3\n  candidates: { good: {}, dead: { services.s.errorRate: 100% } }\n  maximize: availability\n  minimize: [latency p50, cost-per-million-requests]`,
      `${QUEUE}\nprices: { replicaHour: 1 }`,
    );
    expect(result.candidates[1]!.dominatedBy).toEqual(["good"]);
  });

  it("do not call latencies equal because abandoned requests pile up at a paused replica", async () => {
    const system = QUEUE.replace("5ms)", "5ms), replicas: 3, concurrency: 4").replace(
      "policy: {}",
      "policy: { timeout: 100ms, retry: { maxAttempts: 5 } }",
    );
    const result = await run(
      `\n  seeds: 3\n  candidates: { fast: {}, slow: { services.s.replicas: 2, clients.users.policy.timeout: 900ms } }\n  minimize: latency p99`,
      `${system}\nprices: { replicaHour: 1 }\nfaults: [{ at: 8s, pause: s1, for: 100s }]`,
    );
    expect(column(result).map(({ isUnbounded }) => isUnbounded)).toEqual([false, false]);
    expect(result.candidates[0]!.dominatedBy).toEqual([]);
  });

  it("say that a candidate's settings had no effect", async () => {
    const result = await run(
      `\n  seeds: 3\n  candidates: { a: {}, b: { services.s.maxInFlight: 9999 } }\n  minimize: latency mean`,
    );
    expect(result.notes).toContain(
      '"a" and "b" gave identical runs, so the settings in which they differ had no effect.',
    );
  });

  it("need three seeds", async () => {
    const result = await run(
      `\n  seeds: 2\n  candidates: { a: {}, b: { network.latency: 1s } }\n  minimize: latency mean`,
    );
    expect(column(result)[1]!.versusBest!.order).toBe("unknown");
    expect(result.candidates[1]!.dominatedBy).toEqual([]);
  });
});

it("gives the settings that reproduce a cell's runs, with a candidate's own faults", async () => {
  const text = textOf(
    `
  seeds: 2
  candidates: { a: {}, b: { with: { services.s.replicas: 2 } } }
  scenarios:
    crash:
      faults: [{ at: 2s, crash: s1, for: 1s }]
      overrides: { b: { faults: [{ at: 2s, crash: s2, for: 5s }] } }
      require: metric(availability) > 50%`,
    `${QUEUE.replace("policy: {}", "policy: { timeout: 100ms }")}\nfaults: [{ at: 8s, crash: s, for: 1s }]`,
  );
  const result = await study(text);
  // Both lose 1 s to the common fault. "a" loses another second, and "b" half of its requests for 5 s.
  expect(column(result).map(({ estimate }) => estimate!.value)).toEqual([
    expect.closeTo(0.8, 1),
    expect.closeTo(0.65, 1),
  ]);
  const { set, fingerprints } = result.candidates[1]!.scenarios[0]!;
  expect((await simulate(text, { set: Object.fromEntries(set), seed: 2 })).fingerprint).toBe(fingerprints[1]);
});

it.each([
  [
    "candidates: { a: { services.s.replica: 2 } }\n  minimize: latency mean",
    /^s.yaml:10:22: unknown .*"services.s.replica".*\n.*"services.s.replicas"/,
  ],
  [
    "candidates: { a: { services.s.replicas: many } }\n  minimize: latency mean",
    /^s.yaml:10:22: .*\("a" in "normal"\)/,
  ],
  [
    "candidates: { a: { clients.users.operations: many } }\n  minimize: latency mean",
    /^s.yaml:10:22: expected a whole number/,
  ],
  ["require: [metric(availability) > 99%, metric(latncy p99) < 1s]", /^s.yaml:10:41: unknown metric/],
  ["require: p99 < 200ms", /must refer to a metric or a check/],
  [
    "candidates: { a: { services.c: { program: cache, calls: s }, clients.users.calls: c } }\n  minimize: latency mean",
    /Set clients.users.keys/,
  ],
  ["minimize: cost", /^s.yaml:10:\d+: .*`prices`/],
  [
    "scenarios: { x: { faults: [{ at: 1s, crash: t1 }], maximize: availability } }",
    /^s.yaml:10:21: unknown node "t1"/,
  ],
  [
    "candidates: { a: { services.s.replicas: 2 }, b: {} }\n  scenarios: { x: { faults: [{ at: 1s, crash: s2 }], maximize: availability } }",
    /unknown node "s2".*own `faults` under study.scenarios.x.overrides \("b" in "x"\)/,
  ],
  [
    "candidates: { a: { services.t: {}, clients.users.calls: t } }\n  minimize: latency mean",
    /"s" is unused.*set all of `services` there \("a" in "normal"\)/,
  ],
  ["minimize: cost-per-request", /did you mean "cost-per-million-requests"/],
  ["scenarios: { x: {} }", /"x" needs `require`, `minimize` or `maximize`/],
  ["candidates: { a: { seed: 4 } }\n  minimize: latency mean", /seed would have no effect/],
  [
    "candidates: { a: { network.loss: 1% } }\n  scenarios: { x: { with: { network: {} }, maximize: availability } }",
    /network.loss would have no effect: study.scenarios.x.with.network overrides it/,
  ],
  [
    "candidates: { fast: {} }\n  decision: fats\n  minimize: latency mean",
    /unknown candidate "fats"\n.*"fast"/,
  ],
  ["sensitivity: clients.users.rat\n  minimize: latency mean", /must be a setting.*\n.*"clients.users.rate"/],
  ["minimize: goodput\n  maximize: goodput", /both minimized and maximized/],
])("rejects %s", (section, error) => {
  expect(errorsOf(`\n  ${section}`)).toEqual([expect.stringMatching(error)]);
});

it("warns about a system that a candidate bypasses", () => {
  const system = QUEUE.replace("5ms) }", "5ms), calls: db }\n  db: {}");
  const section = "\n  candidates: { a: {}, direct: { clients.users.calls: db } }\n  minimize: latency mean";
  const plan = planStudy({ file: "s.yaml", text: textOf(section, system), set: [] });
  expect(plan.ok && plan.value.warnings.filter((text) => text.includes("No request reaches"))).toEqual([
    expect.stringMatching(/^"direct" in "normal": No request reaches "s", but it still counts in costs/),
  ]);
});

it("describes a repeating fault once, with its interval", () => {
  const section = `
  scenarios: { x: { faults: [{ at: 1s, every: 2s, until: 8s, crash: s1, for: 1s }], maximize: availability } }`;
  const plan = planStudy({ file: "s.yaml", text: textOf(section), set: [] });
  expect(plan.ok && describeScenario(plan.value.scenarios[0]!)).toBe(
    "crash s1 for 1 s at 1 s, every 2 s until 8 s. Each run lasts 10 s.",
  );
});

it("prints an error budget as a percentage, which can exceed 100%", () => {
  expect([0.22, 2.5].map((value) => formatMetric("error-budget", value))).toEqual(["22%", "250%"]);
});

it("accepts prices for systems that only some candidates have", () => {
  const section = `
  candidates: { a: {}, b: { services: { t: { serviceTime: 1ms } }, clients.users.calls: t } }
  minimize: cost
prices: { replicaHour: { s: 1, t: 2 } }`;
  expect(errorsOf(section)).toEqual([]);
  expect(errorsOf(section.replace("t: 2", "u: 2"))).toEqual([expect.stringContaining('unknown system "u"')]);
});

it("rejects a --set that every cell overrides", () => {
  const section = `\n  candidates: { a: { network.loss: 1% } }\n  maximize: availability`;
  expect(errorsOf(section, [["network.loss", "0"]])).toEqual([
    expect.stringContaining("the study overrides it in every run"),
  ]);
});

it.each([
  ["clients.users.rate", "100/s", "1000/10s", ["950/10s", "1050/10s"]],
  ["clients.users.rate", "100/s", "1e2/s", ["95/s", "105/s"]],
  ["services.s.serviceTime", "exponential(5ms)", ".5e1ms", ["4.75ms", "5.25ms"]],
])("varies %s in the direction of its value, with %s written as %s", (setting, before, after, values) => {
  const text = textOf(`\n  maximize: goodput\n  sensitivity: ${setting}`, QUEUE.replace(before, after));
  expect(JSON.stringify(planStudy({ file: "s.yaml", text, set: [] }))).toContain(JSON.stringify(values));
});

it("does not count a check without a verdict as a violation", async () => {
  const result = await run(
    "\n  seeds: 2\n  require: check(linearizable) == valid",
    "\ncluster: { program: raft }\nworkload: { rate: 20/s, from: 5s }\nchecks: [linearizable]\nrun: { until: 1s }",
  );
  expect(column(result)[0]!.status).toBe("unknown");
});

it("refuses to start from the settings of one of its own runs", () => {
  const text = textOf(
    "\n  candidates: { one: {}, two: { services.s.replicas: 2 } }\n  minimize: latency mean",
  );
  const plan = planStudy({ file: "s.yaml", text, set: [] });
  const again = plan.ok && planStudy({ file: "s.yaml", text, set: cellSettingsOf(plan.value, 1, 0) });
  expect(JSON.stringify(again)).toContain("this is one run of a study (two in normal)");
});

it("does not fail a design on the cost of filling its cache", async () => {
  const result = await run(
    `
  seeds: 3
  candidates: { large: { services.cache.capacity: 1000 }, small: { services.cache.capacity: 10 } }
  require: metric(cost) < 500`,
    `
prices: { millionRequests: { db: 100 } }
services: { cache: { program: cache, calls: db }, db: { serviceTime: 5ms } }
clients: { users: { calls: cache, rate: 20/s, keys: 200, mix: { read: 1 } } }
run: { until: 20s }`,
  );
  expect(column(result).map(({ status }) => status)).toEqual(["unknown", "missed"]);
});

it.each([
  ["24h", "unknown"],
  // Nearly no key is requested again within this TTL, so the cache saves nothing.
  ["100ms", "missed"],
])("judges the cost of a step with a cache of %s as %s", async (ttl, status) => {
  const result = await run(
    `
  seeds: 3
  candidates: { none: { services.api.endpoints.get: db }, cached: {} }
  require: metric(cost) < 500`,
    `
prices: { millionRequests: { db: 10 }, replicaHour: 0.1 }
services: { api: { endpoints: { get: { call: db, cache: ${ttl} } } }, db: { endpoints: { get: { serviceTime: 5ms, readOnly: true } } } }
clients: { users: { calls: api, rate: 50/s, keys: 20000 } }
run: { until: 5s }`,
  );
  expect(column(result).map((outcome) => outcome.status)).toEqual(["missed", status]);
  expect(result.candidates[1]!.dominatedBy).toEqual([]);
});

it.each([
  ["97/s", "unknown"],
  ["50/s", "met"],
])("does not pass a latency limit before a queue has built up, at %s", async (rate, status) => {
  const system = QUEUE.replace("5ms", "10ms").replace("100/s", rate);
  const result = await run("\n  seeds: 3\n  require: metric(latency mean) < 1s", system);
  expect(column(result)[0]!.status).toBe(status);
});

it.each([
  [1, "10%", "10s", "unknown"],
  [4, "90%", "40s", "unknown"],
  [1, "90%", "40s", "met"],
])(
  "takes the cost of %d initial replicas with a target of %s after %s as %s",
  async (replicas, target, until, status) => {
    const result = await run(
      "\n  seeds: 2\n  require: metric(cost) < 100",
      `
prices: { replicaHour: 0.10 }
services:
  s: { replicas: ${replicas}, maxReplicas: 8, concurrency: 2, serviceTime: 50ms, autoscale: { target: ${target} } }
clients: { users: { calls: s, rate: 10/s } }
run: { until: ${until} }`,
    );
    expect(column(result)[0]!.status).toBe(status);
  },
);

describe("short runs", () => {
  const DB = "db: { concurrency: 4, serviceTime: 1ms }";
  const systemOf = (services: string, clients: string, more = ""): string =>
    `\nprices: { millionRequests: { db: 0.01 } }\nservices: { ${services} }\nclients: { users: { rate: 100/s, ${clients} } }\n${more}\nrun: { until: 10s }`;
  const warm = (mix: string): string =>
    systemOf(
      `cache: { program: cache, calls: db, warm: true, capacity: 5000 }, ${DB}`,
      `calls: cache, keys: 5000, mix: ${mix}`,
    );

  it.each([
    ["a warm cache that writes invalidate", warm("{ read: 7, write: 3 }"), "still losing entries"],
    [
      "random failures",
      systemOf("db: { serviceTime: 1ms, failures: { mtbf: 100h, mttr: 10min } }", "calls: db"),
      "random failures",
    ],
    [
      "a load ramp",
      systemOf(DB, "calls: db", "faults: [{ at: 2s, load: users, to: 9000/s, ramp: 10min }]"),
      "load ramp",
    ],
    ["a rate curve", systemOf(DB, "calls: db").replace("100/s", "[[0s, 10/s], [1h, 9000/s]]"), "load ramp"],
    [
      "a repeating fault",
      systemOf(DB, "calls: db", "faults: [{ at: 1s, every: 40s, pause: db, for: 50ms }]"),
      "repeats every 40s",
    ],
    [
      "an autoscaler",
      systemOf(
        "db: { replicas: 6, maxReplicas: 6, serviceTime: 1ms, autoscale: { target: 80% } }",
        "calls: db",
      ),
      "recommends fewer replicas",
    ],
    [
      "a rollout",
      systemOf(
        "db: { replicas: 4, serviceTime: 1ms, startupTime: 10s, versions: { v2: { errorRate: 100% } } }",
        "calls: db",
        "faults: [{ at: 5s, deploy: db, version: v2 }]",
      ),
      "fails from 10 s on in a run of 100 s",
    ],
    [
      "a lease",
      systemOf(
        "db: { serviceTime: 1ms, lease: { call: meta, ttl: 10min, renewInterval: 200s } }, meta: {}",
        "calls: db",
        "faults: [{ at: 1s, crash: meta }]",
      ),
      "lease",
    ],
    [
      "a delivery delay",
      systemOf(
        `q: { program: queue, consumer: db, deliveryDelay: 5min }, ${DB}`,
        "calls: q, mix: { write: 1 }",
      ),
      "only after 300s",
    ],
    [
      "a memory leak",
      systemOf(
        "db: { serviceTime: 1ms, memory: { limit: 100MB, leakPerRequest: 20kB } }",
        "calls: db, policy: { timeout: 100ms }",
      ),
      "fails from 10 s on in a run of 100 s",
    ],
    [
      "a memory leak, and clients that stop when the run does",
      systemOf(
        "db: { serviceTime: 1ms, memory: { limit: 100MB, leakPerRequest: 20kB } }",
        "calls: db, until: 10s, policy: { timeout: 100ms }",
      ),
      "fails from 10 s on in a run of 100 s",
    ],
    [
      "a slow memory leak",
      systemOf("db: { serviceTime: 1ms, memory: { limit: 100MB, leakPerRequest: 1kB } }", "calls: db"),
      "reaches its limit about every 1000 s",
    ],
    [
      "random failures whose rare overlaps it cannot show",
      systemOf(
        "db: { replicas: 3, serviceTime: 1ms, failures: { mtbf: 20s, mttr: 1s } }",
        "calls: db, policy: { timeout: 20ms, retry: { maxAttempts: 9 } }",
      ),
      "299 times the `mttr`",
    ],
    [
      "a limit that only a long run exceeds",
      systemOf(DB, "calls: db").replace("until: 10s", "until: 10s, limits: { events: 20000 }"),
      "a run of 100 s could not confirm it",
    ],
  ])("do not confirm an availability with %s", async (_, system, reason) => {
    const [outcome] = column(await run("\n  seeds: 2\n  require: metric(availability) > 99%", system));
    expect([outcome!.status, outcome!.reason]).toEqual(["unknown", expect.stringContaining(reason)]);
  });

  it("confirm an availability with a warm cache that only serves reads", async () => {
    const result = await run("\n  seeds: 2\n  require: metric(availability) > 99%", warm("{ read: 1 }"));
    expect(column(result)[0]!.status).toBe("met");
  });

  // In the long term, 100 writes per second cost 2.63 per month.
  it.each([
    ["program: cache, calls: db, writePolicy: write-behind, flushInterval: 5min", 2, "unknown"],
    ["program: queue, consumer: db, deliveryDelay: 5s", 2, "unknown"],
    ["program: queue, consumer: db, deliveryDelay: 5s", 3, "met"],
  ])("with the deferred work of { %s } give a cost limit of %d as %s", async (service, limit, status) => {
    const system = systemOf(`s: { ${service} }, ${DB}`, "calls: s, keys: 100000, mix: { write: 1 }");
    const [outcome] = column(await run(`\n  seeds: 2\n  require: metric(cost) < ${limit}`, system));
    expect(outcome!.status).toBe(status);
  });

  it("are shown beside the value of long runs, if that differs", async () => {
    const system = systemOf(
      `q: { program: queue, consumer: db }, ${DB}`,
      "calls: q, mix: { write: 1 }, arrivals: constant",
    );
    const [prompt, delayed] = column(
      await run(
        "\n  seeds: 3\n  candidates: { prompt: {}, delayed: { services.q.deliveryDelay: 5s } }\n  minimize: cost",
        system,
      ),
    );
    expect(prompt!.long!.differs).toBe(false);
    expect(delayed!.estimate!.value).toBeCloseTo(0.5 * 2.628, 1);
    expect(delayed!.long).toMatchObject({ differs: true, value: expect.closeTo(0.95 * 2.628, 1) });
  });

  it.each([
    ["", "unknown"],
    [" to 10s", "missed"],
    [" from 5s", "met"],
  ])("with a cold cache give metric(latency mean%s) < 10ms as %s", async (span, status) => {
    const system = systemOf(
      "cache: { program: cache, calls: db }, db: { concurrency: 999, serviceTime: 500ms }",
      "calls: cache, keys: 20, mix: { read: 1 }, policy: {}",
    ).replace("calls: db", "calls: db, policy: {}");
    const result = await run(`\n  seeds: 3\n  require: metric(latency mean${span}) < 10ms`, system);
    expect(column(result)[0]!.status).toBe(status);
  });

  it("report a missed requirement even if a long run averages out the incident", async () => {
    const system = systemOf(
      DB,
      "calls: db, policy: { timeout: 100ms }",
      "faults: [{ at: 2s, crash: db, for: 2s }]",
    );
    const [outcome] = column(await run("\n  seeds: 3\n  require: metric(availability) > 90%", system));
    expect(outcome).toMatchObject({
      status: "missed",
      long: { differs: false, value: expect.closeTo(0.98, 2) },
    });
  });

  it.each([
    ["equal", "services.db.serviceTime: 1ms"],
    ["worse", "services.db.errorRate: 0.2%"],
  ])("do not let a design that leaks memory dominate one that is %s at first", async (_, setting) => {
    const leaking =
      "services.db.memory: { limit: 100MB, leakPerRequest: 50kB }, services.db.serviceTime: 500us";
    const result = await run(
      `\n  seeds: 3\n  candidates: { leaking: { ${leaking} }, sound: { ${setting} } }\n  maximize: availability\n  minimize: service-time`,
      systemOf(DB, "calls: db, policy: { timeout: 100ms }").replace(/prices.*/, ""),
    );
    // If the two are equal at first, the long runs make the sound design the best.
    expect(column(result).flatMap(({ versusBest }) => versusBest ?? [])).toMatchObject([
      { order: "unknown", isContradicted: true },
    ]);
    expect(result.candidates[1]!.dominatedBy).toEqual([]);
  });

  it.each([
    [1.4, "mean", "unknown"],
    [1.4, "p50", "met"],
    [3, "mean", "unknown"],
    [3.5, "mean", "met"],
  ])("with a Pareto shape of %d give a limit on the %s latency as %s", async (shape, statistic, status) => {
    const system = systemOf(`db: { serviceTime: "pareto(100us, ${shape})" }`, "calls: db, policy: {}");
    const result = await run(`\n  seeds: 3\n  require: metric(latency ${statistic}) < 1s`, system);
    expect(column(result)[0]!.status).toBe(status);
  });

  it("do not apply a limit on a count to a longer period", async () => {
    // About 20 requests fail in 10 s.
    const system = systemOf("db: { serviceTime: 1ms, errorRate: 2% }", "calls: db, policy: {}");
    const result = await run("\n  seeds: 3\n  require: metric(requests-failed) < 50", system);
    expect(column(result)[0]!.status).toBe("met");
  });

  it.each([
    ["cost < 2.5", "unknown"],
    ["cost from 3s < 2.5", "missed"],
  ])("with a call at the end of a slow request give %s as %s", async (limit, status) => {
    // 100 requests per second cost 2.628 per month.
    const system = systemOf(
      `s: { concurrency: 999, endpoints: { pay: [{ serviceTime: 2s }, db] } }, ${DB}`,
      "calls: s, arrivals: constant, policy: { timeout: 5s }",
    );
    const result = await run(`\n  seeds: 2\n  require: metric(${limit.replace(" <", ") <")}`, system);
    expect(column(result)[0]!.status).toBe(status);
  });

  it.each([
    ["", "unknown"],
    [", for: 200ms", "met"],
  ])("do not dilute a late crash that lasts (%s)", async (end, status) => {
    const system = systemOf(
      DB,
      "calls: db, policy: { timeout: 100ms }",
      `faults: [{ at: 9.3s, crash: db${end} }]`,
    );
    expect(column(await run("\n  seeds: 5\n  require: metric(availability) > 85%", system))[0]!.status).toBe(
      status,
    );
  });

  it("do not confirm a compound requirement with a late crash", async () => {
    const system = systemOf(DB, "calls: db", "faults: [{ at: 9.5s, crash: db }]");
    const result = await run("\n  seeds: 2\n  require: not (metric(availability) < 80%)", system);
    expect(column(result)[0]!.status).toBe("unknown");
  });

  it("report a fixed cost above its limit as missed, even with a fault", async () => {
    const system = systemOf(DB, "calls: db", "faults: [{ at: 1s, crash: db, for: 1s }]").replace(
      "millionRequests: { db: 0.01 }",
      "replicaHour: 1",
    );
    expect(column(await run("\n  seeds: 2\n  require: metric(cost) < 100", system))[0]!.status).toBe(
      "missed",
    );
  });

  it("do not confirm a cost if the clients start late", async () => {
    const [outcome] = column(
      await run("\n  seeds: 2\n  require: metric(cost) < 2", systemOf(DB, "calls: db, from: 5s")),
    );
    expect(outcome).toMatchObject({ status: "unknown", reason: expect.stringContaining("cost) is 2.6") });
  });

  it.each(["rate: 1/min, arrivals: constant", "rate: 1/h", "thinkTime: 1min"])(
    "do not show the effect of a rare job with %s",
    async (load) => {
      const result = await run(
        "\n  seeds: 3\n  require: metric(availability of users) > 90%",
        `
services: { db: { concurrency: 1, endpoints: { get: { serviceTime: 1ms }, scan: { serviceTime: 1s } } } }
clients:
  users: { calls: db.get, rate: 30/s, policy: { timeout: 500ms } }
  job: { calls: db.scan, count: 1, ${load}, policy: { timeout: 10s } }
run: { until: 11s }`,
      );
      expect(column(result)[0]).toMatchObject({
        status: "unknown",
        reason: expect.stringContaining('"job" sends a request about every') as string,
      });
    },
  );

  it("do not rule out a cache that is still filling", async () => {
    const result = await run(
      "\n  seeds: 3\n  candidates: { direct: { clients.users.calls: db }, cached: {} }\n  minimize: latency mean",
      systemOf(`cache: { program: cache, calls: db }, ${DB}`, "calls: cache, keys: 50000, mix: { read: 1 }"),
    );
    expect(result.candidates.map(({ dominatedBy }) => dominatedBy)).toEqual([[], []]);
  });
});

describe("counts of an outage that outlasts the run", () => {
  // The requests of the second from 8.5 s are lost, and time out after the run's end.
  const systemOf = (maxAttempts: number): string => `
services: { api: { concurrency: 100, serviceTime: 10ms } }
clients:
  users: { calls: api, rate: 100/s, arrivals: constant, mix: { read: 1 }, policy: { timeout: 2s, retry: { maxAttempts: ${maxAttempts} } } }
faults: [{ at: 8500ms, crash: api, for: 1s }]
run: { until: 10s }`;

  it.each([
    ["operations-fail from 8s to 10s) == 0", 1, "missed", 100],
    ["operations-fail) < 10", 1, "missed", 100],
    ["operations-ok from 8s to 10s) > 150", 3, "met", 200],
    ["requests-retried) < 10", 3, "unknown", 0],
  ])("metric(%s with %i attempts is %s", async (condition, maxAttempts, status, count) => {
    const [outcome] = column(
      await run(`\n  seeds: 3\n  require: metric(${condition}`, systemOf(maxAttempts)),
    );
    expect([outcome!.status, Math.round(outcome!.estimate!.value / 10) * 10]).toEqual([status, count]);
  });
});

it("lists a requirement that a setting breaks, although the runs vary too much for a significant effect", async () => {
  const { risks } = await run(
    "\n  require: metric(availability) > 99%\n  sensitivity: [services.api.replicas]",
    `
services: { api: { replicas: 2, concurrency: 1, serviceTime: exponential(20ms) } }
clients: { users: { calls: api, rate: 48/s, target: random, policy: { timeout: 400ms, retry: { maxAttempts: 3 } } } }
run: { until: 10s }`,
  );
  expect(risks.map(({ text }) => text).join()).toMatch(/(missed|borderline) if services.api.replicas is 1/);
});

it("does not attribute an effect to a setting that restates the scenario's value", async () => {
  const { sensitivityPoints } = await run(
    "\n  seeds: 3\n  candidates: { today: { services.api.concurrency: 4 }, fast: { services.api.serviceTime: 1ms } }\n  minimize: latency mean",
    "\nservices: { api: { concurrency: 4, serviceTime: 20ms } }\nclients: { users: { calls: api, rate: 20/s } }\nrun: { until: 5s }",
  );
  expect(sensitivityPoints.map(({ title }) => title)).toEqual([
    '"fast" instead of "today" (services.api.serviceTime)',
  ]);
});

it("does not fail or outrank a cache that fills too slowly to show its benefit", async () => {
  const result = await run(
    "\n  seeds: 3\n  candidates: { direct: { clients.users.calls: db }, cached: {} }\n  require: metric(latency mean) < 15ms",
    `
services: { cache: { program: cache, calls: db, capacity: 50000 }, db: { concurrency: 8, serviceTime: exponential(20ms) } }
clients: { users: { calls: cache, rate: 40/s, keys: 50000, mix: { read: 1 } } }
run: { until: 10s }`,
  );
  expect(column(result).map(({ status }) => status)).toEqual(["missed", "unknown"]);
  expect(result.candidates[1]!.dominatedBy).toEqual([]);
});

it("does not count a dropped message toward goodput or the cost per request", async () => {
  // The worker handles 20 of the 40 messages per second. Two replicas cost 146 in the 2,628,000 s of a month.
  const result = await run(
    "\n  seeds: 3\n  maximize: goodput\n  minimize: cost-per-million-requests",
    `
prices: { replicaHour: 0.1 }
services:
  jobs: { program: queue, consumer: worker, prefetch: 1, maxLength: 5, overflow: drop-newest }
  worker: { concurrency: 1, serviceTime: 50ms }
clients: { users: { calls: jobs, rate: 40/s, mix: { write: 1 } } }
network: { latency: 0ms }
run: { until: 20s }`,
  );
  expect(column(result)[0]!.estimate!.value / 20).toBeCloseTo(1, 1);
  expect(column(result, 1)[0]!.estimate!.value / (146 / (20 * 2.628))).toBeCloseTo(1, 1);
});

it.each([
  ["an endpoint", "export: billed", "rate: 20/s, mix: { view: 9999, export: 1 }"],
  ["a step", "export: { call: billed, probability: 0.01% }", "rate: 20/s, mix: { export: 1 }"],
  ["a fallback", "export: { errorRate: 0.01%, fallback: billed }", "rate: 20/s, mix: { export: 1 }"],
  ["a request", "export: billed", "rate: 0.002/s, mix: { export: 1 }"],
])("does not pass a cost limit that %s which is rare and expensive exceeds", async (_, endpoint, load) => {
  // 0.002 calls per second cost 52.56 per month.
  const result = await run(
    "\n  seeds: 3\n  require: metric(cost) < 20",
    `
prices: { millionRequests: { billed: 10000 } }
services: { api: { endpoints: { view: { serviceTime: 2ms }, ${endpoint} } }, billed: { serviceTime: 1ms } }
clients: { users: { calls: api, ${load} } }
run: { until: 10s }`,
  );
  expect(column(result)[0]!.status).toBe("unknown");
});

it("sees no trade-off in entering the band between two limits", async () => {
  const { tradeOffPoints, sensitivityPoints } = await run(
    "\n  seeds: 6\n  candidates: { small: {}, right: { services.api.concurrency: 4 } }\n  require: [metric(utilization) > 20%, metric(utilization) < 50%]",
    "\nservices: { api: { concurrency: 2, serviceTime: 20ms } }\nclients: { users: { calls: api, rate: 65/s } }\nrun: { until: 10s }",
  );
  expect(tradeOffPoints).toEqual([]);
  expect(sensitivityPoints[0]!.effects.map(({ text }) => text)).toEqual([
    expect.stringMatching(/^Improves utilization < 50%/),
  ]);
});

it("does not pass a design whose clients stop before the fault", async () => {
  const result = await run(
    "\n  seeds: 3\n  require: metric(availability) > 99%",
    "\nservices: { api: { serviceTime: 1ms } }\nclients: { users: { calls: api, rate: 100/s, until: 4s } }\nfaults: [{ at: 5s, crash: api }]\nrun: { until: 10s }",
  );
  expect(column(result)[0]).toMatchObject({
    status: "unknown",
    reason: "all clients stop before the fault at 5s",
  });
});

it.each(["maximize: goodput", "minimize: cost"])(
  "does not take the requests in flight at the end for a difference (%s)",
  async (criterion) => {
    const { candidates, sensitivityPoints } = await run(
      `\n  seeds: 5\n  candidates: { fast: {}, slow: { services.api.serviceTime: 900ms } }\n  ${criterion}`,
      `
${criterion.endsWith("cost") ? "prices: { millionRequests: { db: 1 } }" : ""}
services: { api: { concurrency: 1000, serviceTime: 20ms, calls: db }, db: { concurrency: 10, serviceTime: 1ms } }
clients: { users: { calls: api, rate: 100/s, policy: { timeout: 5s } } }
run: { until: 10s }`,
    );
    expect([candidates.map(({ dominatedBy }) => dominatedBy), sensitivityPoints]).toEqual([[[], []], []]);
  },
);

it.each(["{ one: {}, two: { services.api.replicas: 2 } }", "{ two: { services.api.replicas: 2 }, one: {} }"])(
  "keeps two criteria that select the same nodes in only one of %s",
  async (candidates) => {
    const result = await run(
      `\n  seeds: 3\n  candidates: ${candidates}\n  minimize: [cost of api, cost of api1]`,
      "\nprices: { replicaHour: 0.1 }\nservices: { api: { serviceTime: 1ms } }\nclients: { users: { calls: api, rate: 5/s } }\nrun: { until: 2s }",
    );
    const costsAt = (index: number) =>
      column(result, index).map(({ estimate }) => Math.round(estimate!.value));
    expect([new Set(costsAt(0)), costsAt(1)]).toEqual([new Set([73, 146]), [73, 73]]);
  },
);

it("warns that the cost of a sharded system omits its router", async () => {
  const { notes } = await run(
    "\n  seeds: 1\n  minimize: cost of db",
    "\nprices: { crossZoneGB: 1 }\nservices: { db: { program: single-node, shards: { count: 2 } } }\nclients: { users: { calls: db, rate: 5/s, keys: 10 } }\nrun: { until: 1s }",
  );
  expect(notes.join()).toContain("omits the responses that its router sends");
});

it("warns that closed-loop clients make a slow design look cheap", async () => {
  const system = `\nprices: { millionRequests: 1 }${QUEUE.replace("rate: 100/s", "thinkTime: 100ms")}`;
  expect((await run("\n  seeds: 1", system)).notes.join()).toContain("makes it look cheaper");
});

it.each([
  "metric(cost of db) < 2000",
  "metric(replica-cost) + metric(storage-cost) < 2000",
  "metric(cost) < 2000 or metric(latency mean) < 1s",
])("still compares the total cost if a study requires %s", async (requirement) => {
  const result = await run(
    `\n  seeds: 3\n  candidates: { small: {}, big: { services.api.replicas: 10 } }\n  require: ${requirement}`,
    "\nprices: { replicaHour: 0.1 }\nservices: { api: { serviceTime: 1ms, calls: db }, db: { serviceTime: 1ms } }\nclients: { users: { calls: api, rate: 5/s } }\nrun: { until: 2s }",
  );
  // A month has 730 hours.
  expect(column(result, 1).map(({ estimate }) => Math.round(estimate!.value))).toEqual([146, 803]);
  expect(result.notes.join()).not.toContain("rare failures");
});

it.each([
  ["0.2/s", "unknown"],
  ["20/s", "met"],
])("judges a limit on the maximum latency at %s as %s", async (rate, status) => {
  const result = await run("\n  seeds: 5\n  require: metric(latency max) < 1s", QUEUE.replace("100/s", rate));
  expect(column(result)[0]!.status).toBe(status);
});

/** One worker processes half of the messages. */
const SLOW_CONSUMER = `
prices: { replicaHour: 0.10 }
services:
  api: { serviceTime: 1ms, calls: q }
  q: { program: queue, consumer: worker }
  worker: { concurrency: 1, serviceTime: 40ms }
clients: { users: { calls: api, rate: 50/s, mix: { write: 100 } } }
run: { until: 6s }`;

it("reports a growing backlog if every requirement has an end time", async () => {
  const result = await run(
    `
  seeds: 3
  candidates: { one: {}, three: { services.worker.replicas: 3 } }
  require: metric(availability from 1s to 5s) > 99%`,
    SLOW_CONSUMER,
  );
  expect(result.candidates.map(({ dominatedBy }) => dominatedBy)).toEqual([[], []]);
  expect(JSON.stringify(result.risks)).toContain("keeps growing");
});

it.each([
  ["", "{ at: 2s, load: users, to: 0/s }, { at: 3s, crash: api }", "all clients stop before the fault at 3s"],
  [
    "until: 2s,",
    "{ at: 1s, pause: api, for: 5ms }, { at: 3s, crash: api }",
    "all clients stop before the fault at 3s",
  ],
  ["from: 3s,", "{ at: 1s, crash: api, for: 1s }", "all faults end before the clients start, at 3s"],
])("does not pass an outage that no request meets: %s %s", async (times, faults, reason) => {
  const result = await run(
    "\n  seeds: 3\n  require: metric(availability) > 99%",
    `\nservices: { api: { serviceTime: 1ms } }\nclients: { users: { calls: api, ${times} rate: 100/s } }\nfaults: [${faults}]\nrun: { until: 6s }`,
  );
  expect(column(result)[0]).toMatchObject({ status: "unknown", reason });
});

it("misses a latency limit in every run if most requests of closed-loop clients are rejected", async () => {
  const result = await run(
    "\n  seeds: 5\n  candidates: { queue: {}, shed: { services.api.queueSize: 0 } }\n  require: metric(latency p99) < 300ms",
    `
services: { api: { concurrency: 4, serviceTime: exponential(20ms) } }
clients: { users: { calls: api, count: 20, thinkTime: 10ms, policy: { timeout: 5s } } }
run: { until: 10s }`,
  );
  expect(result.candidates.map(({ dominatedBy }) => dominatedBy)).toEqual([[], ["queue"]]);
});

it("compares backlogs in each quality scenario before it calls a design dominated", async () => {
  const result = await run(
    `
  seeds: 3
  candidates: { one: {}, three: { services.worker.replicas: 3 } }
  require: metric(availability) > 99%
  scenarios: { normal: {}, dead: { faults: [{ at: 1s, crash: worker }] } }`,
    SLOW_CONSUMER,
  );
  expect(result.candidates.map(({ dominatedBy }) => dominatedBy)).toEqual([[], []]);
  expect(result.headline).toContain("However, a backlog keeps growing");
});
