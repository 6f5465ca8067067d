import { describe, expect, test } from "vitest";
import {
  chooseScales,
  describeScaling,
  parseScale,
  RECOVERED_CONDITION,
  ScaledRun,
  ScaledThresholdSearch,
  sizeError,
  type ScalePair,
  type ScaleRequest,
} from "../../src/experiments/index.ts";
import { Confirmation } from "../../src/experiments/scale/confirmation.ts";
import { findThreshold, runScaled } from "../../src/index.ts";
import { RandomStreams } from "../../src/kernel/index.ts";

function choose(sizes: readonly number[], request: ScaleRequest, concurrency = 8): unknown {
  const fleets = sizes.map((size, index) => ({ name: `s${index}`, path: [], size, concurrency }));
  const scales = chooseScales(fleets, request);
  return scales.ok
    ? scales.value.map((scale) => scale.fleets.map(({ size }) => size))
    : scales.error[0]!.problem;
}

test("parses a scale", () => {
  expect(["auto", "1/100", "0.25", "3/50"].map(parseScale)).toEqual(["auto", 0.01, 0.25, 0.06]);
  for (const text of ["100", "1", "0", "1/0", "0/0", "-1/2", "", "1/2/3"])
    expect(parseScale(text)).toBeUndefined();
});

test("chooses two scales at which the fleets keep their proportions", () => {
  expect(choose([500], 0.01)).toEqual([[5], [15]]);
  expect(choose([73], 0.1)).toEqual([[7], [21]]);
  expect(choose([10_000, 2_000], "auto")).toEqual([
    [25, 5],
    [75, 15],
  ]);
  // With 5 of 40 replicas, the other fleet would have 7.5.
  expect(choose([60, 40], "auto")).toEqual([
    [9, 6],
    [27, 18],
  ]);
  expect(choose([500], "auto", 1)).toEqual([[16], [48]]);
  expect(choose([20], "auto")).toEqual([[5], [10]]);
});

test("names the fleet that is too small", () => {
  expect(choose([500, 3], "auto")).toContain("s1 has too few replicas to scale down: 3");
  expect(choose([500, 100], 0.01)).toContain(
    "at 1/100, s1 would have fewer than 3 replicas. Use auto, or at least 3/100",
  );
  expect(choose([500], 0.5)).toContain("must be at most 1/3.33");
});

test("the size error is exact for an effect that shrinks with the square root of the size", () => {
  const at = (size: number): number => 100 - 2 / Math.sqrt(size);
  const [smaller, larger] = [0.01, 0.03].map((size) => ({ size, fleets: [], rounding: 0 }));
  expect(sizeError([smaller!, larger!], at(0.03) - at(0.01))).toBeCloseTo(at(1) - at(0.03));
});

/** Returns the probability that an M/M/c/c queue with this offered load rejects a request (Erlang B). */
function erlangB(servers: number, load: number): number {
  return servers === 0 ? 1 : 1 / (1 + servers / (load * erlangB(servers - 1, load)));
}

/** With random routing and no retries, each replica is an independent M/M/4/4 queue. */
const lossSystem = {
  lightcone: 2,
  title: "A fleet without queues",
  services: { api: { replicas: 1_000, concurrency: 4, queueSize: 0, serviceTime: "exponential(100ms)" } },
  clients: { users: { calls: "api", count: 10, rate: "30000/s", policy: { timeout: "5s" } } },
  run: { until: "20s", record: "metrics" },
};

describe("a scaled run", () => {
  test("reports rates, totals and claims at full size, within the stated error of Erlang's formula", async () => {
    const { metrics, claims, omitted, scales } = await runScaled(
      {
        ...lossSystem,
        metrics: ["operations", "utilization of api", "latency max"],
        claims: [
          { description: "Fast", expect: "metric(goodput) > 20000/s" },
          { description: "Faster", expect: "metric(goodput) > 29000/s" },
          { description: "Borderline", expect: "metric(goodput) > 23800/s" },
        ],
      },
      { seeds: 7 },
    );
    expect(scales.map(({ size }) => size)).toEqual([0.005, 0.015]);
    const served = 1 - erlangB(4, 3);
    const expected = {
      availability: served,
      goodput: 30_000 * served,
      operations: 600_000,
      "utilization of api": 0.75 * served,
    };
    for (const [name, value] of Object.entries(expected)) {
      expect(Math.abs(metrics[name]!.value! - value), name).toBeLessThan(metrics[name]!.error!);
      expect(metrics[name]!.error! / value, name).toBeLessThan(0.05);
    }
    expect(Object.values(claims).map(({ verdict }) => verdict)).toEqual(["valid", "invalid", "unknown"]);
    expect(Object.keys(omitted)).toEqual(["latency max"]);
  });

  test("does not decide a claim about failures that are too rare for its runs", async () => {
    const api = { replicas: 1_000, concurrency: 4, serviceTime: "10ms", errorRate: 1e-7 };
    const claims = [{ description: "No failures", expect: "metric(error-rate, to=1s) == 0" }];
    const result = await runScaled(
      {
        ...lossSystem,
        services: { api },
        clients: { ...lossSystem.clients, idle: { calls: "api", rate: "0.001/s" } },
        metrics: ["goodput of idle", "latency p99.9"],
        run: { until: "2s" },
        claims,
      },
      { seeds: 2 },
    );
    expect(result.metrics["error-rate to 1s"]!.value).toBe(0);
    // Two runs of 2 s at 1.5% of the size could miss 3 events.
    expect(result.metrics["goodput of idle"]).toEqual({ value: 0, error: 3 / (2 * 0.015 * 2) });
    expect(result.metrics["latency p99.9"]!.whyUnknown).toContain("too few for this percentile");
    expect(result.claims["No failures"]!.verdict).toBe("unknown");
  });

  test("gives no result close to a recovery threshold", async () => {
    const { whyUnknown, metrics } = await runScaled(
      {
        ...lossSystem,
        services: { api: { replicas: 500, concurrency: 4, serviceTime: "exponential(50ms)" } },
        clients: {
          users: { calls: "api", rate: "25000/s", policy: { timeout: "500ms", retry: { maxAttempts: 3 } } },
        },
        faults: [{ at: "500ms", pause: "api", for: "600ms" }],
        run: { until: "8s", record: "metrics" },
      },
      { seeds: 2 },
    );
    expect(whyUnknown).toContain("close to a threshold");
    expect(metrics["goodput"]!.value).toBeUndefined();
  });

  test("adds the effect of rounded fleet sizes to the error of a run", () => {
    const scales = [0.04, 0.16].map((size) => ({ size, fleets: [], rounding: 0.02 })) as unknown as ScalePair;
    const metrics = [{ text: "goodput", isProportional: true, spanS: 1_000 }];
    const source = { file: "", text: "", set: [] };
    const run = new ScaledRun(
      {
        source,
        title: "",
        failureUnits: Infinity,
        scales,
        loadMargin: 0.1,
        metrics,
        claims: [],
        omitted: {},
      },
      {},
    );
    run.take(
      run.next().map((job) => {
        const { size, load = size } = job.scale!;
        const values = { goodput: 1_000 * load, availability: 1 };
        return {
          ...job,
          fingerprint: "",
          events: 0,
          metrics: values,
          verdicts: {},
          claims: {},
          verdict: "valid",
        };
      }),
    );
    // Goodput follows the load, so 2% more load per replica is 2% more goodput.
    expect(run.result().metrics["goodput"]!.error).toBeCloseTo(20);
  });

  test("gives no result if a small pool collapses in every run", async () => {
    const set = {
      services:
        "{ lb: { program: load-balancer, calls: api }, api: { replicas: 1000, concurrency: 4, serviceTime: 1s } }",
      "clients.users": "{ calls: lb, rate: 3760/s, policy: { timeout: 1020ms, retry: { maxAttempts: 3 } } }",
      "run.until": "40s",
    };
    const { whyUnknown } = await runScaled(lossSystem, { set, seeds: 2 });
    expect(whyUnknown).toContain("may succeed at full size");
  });

  test("covers the value without queueing if a busy pool queues at both scales", async () => {
    const set = {
      services:
        "{ lb: { program: load-balancer, calls: api }, api: { replicas: 2000, concurrency: 1, serviceTime: 2s } }",
      "clients.users": "{ calls: lb, rate: 940/s, policy: { timeout: 30s } }",
      "run.until": "40s",
      metrics: "[requests-queued]",
    };
    const { value, error } = (await runScaled(lossSystem, { set, scale: "1/50" })).metrics[
      "requests-queued"
    ]!;
    // At full size, a replica gets every 2,000th request. The gaps are 2.13 s ± 48 ms, so only 0.4% of them queue.
    expect(value).toBeGreaterThan(10_000);
    expect(value! - error!).toBeLessThan(150);
  });

  test("allows for whole replicas that fail unseen", async () => {
    const set = {
      services:
        "{ api: { replicas: 300, concurrency: 8, pools: { db: 6 }, endpoints: { get: { pool: db, steps: [{ serviceTime: 10ms }] } } } }",
      "clients.users": "{ calls: api, rate: 3000/s }",
      "run.until": "10s",
      metrics: "[operations-fail]",
    };
    const { metrics } = await runScaled(lossSystem, { set });
    // Five runs have 15 replicas each, and a full-size run has 30,000 requests.
    expect(metrics["availability"]).toMatchObject({ value: 1, error: expect.closeTo(3 / 75) as number });
    expect(metrics["operations-fail"]!.error! / 30_000).toBeCloseTo(3 / 75, 2);
  });

  test("leaves a claim open if a rare slow endpoint can block replicas", async () => {
    const set = {
      services:
        "{ api: { replicas: 5000, endpoints: { get: { serviceTime: 10ms }, report: { serviceTime: 30s } } } }",
      clients:
        "{ users: { calls: api.get, rate: 15000/s, policy: { timeout: 500ms } }, batch: { calls: api.report, rate: 0.01/s } }",
      claims: '[{ description: available, expect: "metric(availability) > 99.95%" }]',
    };
    const { claims } = await runScaled(lossSystem, { set });
    expect(Object.values(claims)).toEqual([{ verdict: "unknown" }]);
  });

  test("estimates no mean or high percentile if a lost call can stall a replica", async () => {
    const set = {
      services:
        "{ api: { replicas: 1000, serviceTime: 1ms, calls: db, policy: { timeout: 10s } }, db: { replicas: 1000, serviceTime: 5ms } }",
      "clients.users.rate": "8000/s",
      network: "{ loss: 0.002% }",
      "run.until": "5s",
      metrics: "[latency mean]",
    };
    const { metrics, omitted } = await runScaled(lossSystem, { set, seeds: 2 });
    expect(omitted["latency mean"]).toContain("a few slow requests");
    expect(metrics["latency p99"]!.whyUnknown).toContain("can stall a replica of api");
    expect(metrics["latency p50"]!.value).toBeGreaterThan(5);
  });

  test("states the requests in flight that an estimate leaves out", async () => {
    const set = {
      "run.until": "10s",
      faults: "[{ at: 4s, pause: api }]",
      "clients.users.policy": "{ timeout: 30s }",
    };
    const { metrics } = await runScaled(lossSystem, { set, seeds: 2 });
    expect(metrics["latency p50"]!.inFlight).toBeCloseTo(0.6, 1);
  });

  test("requires enough slots behind a balancer that pools them", async () => {
    const set = {
      services:
        "{ lb: { program: load-balancer, calls: api }, api: { replicas: 500, concurrency: 8, cores: 1 } }",
      "clients.users.calls": "lb",
    };
    await expect(runScaled(lossSystem, { set, scale: "1/100" })).rejects.toThrow(
      "api would have fewer than 16 replicas (behind this load balancer, a fleet needs 16 slots in total)",
    );
  });

  test("requires enough clients if each keeps a retry budget", async () => {
    const set = { "clients.users.policy": "{ retry: {}, retryBudget: {} }" };
    await expect(runScaled(lossSystem, { set, scale: "1/100" })).rejects.toThrow(
      "users would have fewer than 3 clients",
    );
  });
});

describe("a scaled threshold search", () => {
  const small = { "services.api.replicas": 40, "run.until": "5s" };
  const search = {
    vary: { "clients.users.rate": "400/s..2000/s" },
    condition: "metric(availability) > 0.8",
    scale: "auto",
  };

  test("finds the load that Erlang's formula predicts, and confirms it at full size", async () => {
    const result = await findThreshold(lossSystem, { ...search, set: small, precision: 0.05, confirm: true });
    // Each replica serves 10 requests/s per slot, and Erlang B is 20% at an offered load of 2.945.
    expect(erlangB(4, 2.945)).toBeCloseTo(0.2, 3);
    expect(result.low).toBeLessThan(40 * 29.45);
    expect(result.high).toBeGreaterThan(40 * 29.45);
    expect(result.scaled!.error).toBeLessThan(0.15);
    expect(result.scaled!.confirmation).toMatchObject({
      isConfirmed: true,
      trials: [{ runs: 3 }, { runs: 3 }],
    });
    expect([result.safe, result.noSafeValue]).toEqual([undefined, undefined]);
  });

  test.each([
    "metric(operations-fail) == 0",
    "metric(operations-fail) < 20",
    "metric(availability) > 0.9999",
    "metric(latency p99.9) < 1s",
    "metric(goodput) > 0.9999 * metric(throughput)",
    "metric(availability, from=1s, to=1100ms) > 0.8",
  ])("is inconclusive for %s, which depends on rare events", async (condition) => {
    const result = await findThreshold(lossSystem, { ...search, set: small, condition, maxRuns: 8 });
    expect(result.kind).toBe("undecided");
    expect(result.scaled!.requiredScale).toBeGreaterThan(result.scaled!.searches[0]!.scale.size);
  });

  test.each([
    "availability of admin",
    "latency p90 of admin",
    "latency p50 of admin",
    "write-latency p90",
    "call-error-rate edge admin->api",
  ])("counts only the requests in %s", async (metric) => {
    const set = {
      ...small,
      "clients.admin": "{ calls: api, rate: 5/s, mix: { write: 1 }, policy: {} }",
      "clients.users.mix": "{ read: 1 }",
    };
    const condition = `metric(${metric}) < ${metric.includes("latency") ? "1s" : "0.5"}`;
    const { scaled } = await findThreshold(lossSystem, { ...search, set, condition, maxRuns: 8 });
    expect(scaled!.requiredScale).toBeGreaterThan(0.3);
  });

  test("needs enough replicas for a 99% condition if a slow endpoint can stall one", async () => {
    const set = {
      services:
        "{ api: { replicas: 500, endpoints: { get: { serviceTime: 1ms }, export: { serviceTime: 10s } } } }",
      "clients.users.calls": "api.get",
      "run.until": "50s",
    };
    const condition = "metric(availability) > 99%";
    const { scaled } = await findThreshold(lossSystem, {
      ...search,
      scale: "1/100",
      set,
      condition,
      maxRuns: 8,
    });
    expect(scaled!.requiredScale).toBeCloseTo(100 / 500);
  });

  test("does not take runs that exceed a limit for runs with few requests", async () => {
    const set = { ...small, "run.limits.events": "500" };
    const { kind, scaled } = await findThreshold(lossSystem, { ...search, set, maxRuns: 8 });
    expect([kind, scaled!.requiredScale]).toEqual(["undecided", undefined]);
  });

  /** Searches at the scales 0.04 and 0.16, with a function in place of the simulator. */
  function searchWith(
    precision: number,
    recovers: (load: number, size: number | undefined) => boolean,
    { confirms = true, maxRuns = 4_000 } = {},
  ) {
    const scales = [0.04, 0.16].map((size) => ({ size, fleets: [], rounding: 0.01 })) as unknown as ScalePair;
    const plan = {
      parameter: "rate",
      range: { low: 0, high: 2_000, unit: "" },
      isInteger: false,
      condition: RECOVERED_CONDITION,
      probability: 0.5,
      confidence: 0.95,
      precision,
      maxRuns,
    };
    const experiment = new ScaledThresholdSearch(
      plan,
      { scales, variesClients: false, claim: undefined },
      confirms,
    );
    for (let jobs = experiment.next(); jobs.length > 0; jobs = experiment.next())
      experiment.take(
        jobs.map((job) => ({
          ...job,
          fingerprint: "",
          events: 0,
          metrics: { recovered: Number(recovers(Number(job.set[0]![1]), job.scale?.size)) },
          verdicts: {},
          claims: {},
          verdict: "valid",
        })),
      );
    return experiment.result();
  }

  test("adds the size and rounding to the error, and reports full-size runs that contradict it", () => {
    const thresholds = new Map([
      [0.04, 900],
      [0.16, 1_000],
      [undefined, 1_500],
    ]);
    const { scaled } = searchWith(0.002, (load, size) => load < thresholds.get(size)!);
    // The size adds 100 × (2.5 - 1) / (5 - 2.5) = 60, and rounding adds 10.
    expect(scaled.error).toBeCloseTo(0.072, 2);
    expect(scaled.confirmation!.isConfirmed).toBe(false);
  });

  test.each([
    [false, 500, "undecided"],
    [true, 500, "undecided"],
    [true, -1, "nowhere"],
  ])(
    "without a scaled threshold, confirms = %s and a full-size one of %d give %s",
    (confirms, full, kind) => {
      expect(searchWith(0.02, (load, size) => size === undefined && load < full, { confirms }).kind).toBe(
        kind,
      );
    },
  );

  test("does not report on a narrowed range if the runs are used up", () => {
    const result = searchWith(0.02, (load, size) => load < (size === 0.04 ? 900 : 1_500), { maxRuns: 120 });
    expect([result.kind, result.point]).toEqual(["undecided", undefined]);
    expect(describeScaling(result, String).join()).toContain("the larger scale needs more runs");
  });

  test("states a larger error if the pass rate falls gradually, even if both scales agree", () => {
    const [sharp, gradual] = [5, 100].map((width) => {
      const random = new RandomStreams("1").get("runs");
      return searchWith(0.02, (load) => random() < 1 / (1 + Math.exp((load - 1_000) / width))).scaled.error;
    });
    // The interval adds up to 2%, and rounding 1%. The size adds at least 0.5 × width × (1 - √0.16), or 3% for 100.
    expect(sharp).toBeLessThan(0.04);
    expect(gradual).toBeGreaterThan(0.05);
    expect(gradual).toBeLessThan(0.07);
  });

  test.each([
    ["+++", "---", true],
    ["+-+++", "+-+----", true],
    ["+++", "++++", false],
    ["+-".repeat(10), "---", undefined],
    ["???", "---", undefined],
  ])("with the full-size outcomes %s below and %s above, confirms: %s", (below, above, isConfirmed) => {
    const confirmation = new Confirmation([
      { at: 0, holds: true },
      { at: 1, holds: false },
    ]);
    const outcomes = [below.split(""), above.split("")];
    for (let values = confirmation.next(); values.length > 0; values = confirmation.next())
      confirmation.take(
        values.map((at) => {
          const outcome = outcomes[at]!.shift();
          expect(outcome).toBeDefined();
          return outcome === "?" ? undefined : outcome === "+";
        }),
      );
    expect([confirmation.result().isConfirmed, outcomes.flat()]).toEqual([isConfirmed, []]);
  });

  test.each([
    [{ probability: 0.95 }, "only the median threshold"],
    [{ vary: { "services.api.replicas": "100..900" } }, "cannot vary the size of api"],
    [{ condition: "metric(latency max) < 1s" }, "latency max is not known to be independent"],
  ])("refuses %j", async (options, message) => {
    await expect(findThreshold(lossSystem, { ...search, ...options })).rejects.toThrow(message);
  });
});
