import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { runJobs, type SweepRow, type SweepSet } from "../../src/experiments/index.ts";
import { advanceToVerdict, createRun, parseScenario } from "../../src/scenario/index.ts";
import { scaledRuns } from "../thorough.ts";

/** By default, the service has a capacity of 200/s, and stalls for long enough to start a retry storm. */
const DEFAULTS = {
  service: "concurrency: 8, serviceTime: exponential(40ms)",
  others: "",
  clients: "calls: s, rate: 100/s",
  policy: "timeout: 500ms, retry: { maxAttempts: 3 }",
  faults: "{ at: 3s, pause: s, for: 2s }",
  seed: "1",
  until: "16s",
  network: "latency: 500us",
};

type System = Partial<typeof DEFAULTS>;

function runSearchJob(system: System, metrics: string, set: SweepSet = []): SweepRow {
  const { service, others, clients, policy, faults, seed, until, network } = { ...DEFAULTS, ...system };
  const text = `lightcone: 2
title: A service
services: { s: { ${service} }, ${others} }
clients: { users: { mix: { read: 1 }, ${clients}, policy: { ${policy} } } }
network: { ${network} }
faults: [${faults}]
run: { until: ${until} }
checks: []
metrics: [${metrics}]`;
  const rows = runJobs({ file: "service.yaml", text, set: [] }, [{ index: 0, seed, set, isSearch: true }]);
  if (!rows.ok) throw new Error(rows.error[0]!.problem);
  return rows.value[0]!;
}

/** Runs a system as a search does, and again to its end, which a second metric requires. */
function expectSameVerdict(system: System) {
  const [early, complete] = [runSearchJob(system, "recovered"), runSearchJob(system, "recovered, goodput")];
  expect(early.metrics["recovered"], JSON.stringify(system)).toBe(complete.metrics["recovered"]);
  return { early, complete, recovered: early.metrics["recovered"], isEarly: early.events < complete.events };
}

const BRIEF_PAUSE = "{ at: 3s, pause: s, for: 200ms }";
const withOption = (option: string): string => `${DEFAULTS.service}, ${option}`;

describe("a search for recovery", () => {
  it.each<[string, System, number]>([
    ["an unbounded queue that drains", { faults: BRIEF_PAUSE }, 1],
    ["an unbounded queue that diverges", {}, 0],
    ["a bounded queue that stays full", { service: withOption("maxInFlight: 250") }, 0],
    [
      "shared cores that diverge",
      { service: "concurrency: 32, cores: 8, serviceTime: exponential(40ms)" },
      0,
    ],
    ["contention that diverges", { service: withOption("contention: { halfSpeedAt: 24 }") }, 0],
    ["random errors and a queue that diverges", { service: withOption("errorRate: 0.05") }, 0],
    ["a fault that leaves no baseline to measure", { faults: "{ at: 500ms, pause: s, for: 2s }" }, 0],
    ["a temporary load spike", { faults: "{ at: 3s, load: users, to: 600/s, for: 1s }" }, 0],
    ["a crash that empties the queue", { faults: "{ at: 3s, crash: s, for: 500ms }" }, 1],
    [
      "closed-loop clients",
      { clients: "calls: s, count: 40, thinkTime: exponential(400ms)", faults: BRIEF_PAUSE },
      1,
    ],
    [
      "a load balancer",
      { others: "lb: { program: load-balancer, calls: s }", clients: "calls: lb, rate: 100/s" },
      0,
    ],
    ["a late second fault", { faults: `${BRIEF_PAUSE}, { at: 9s, pause: s, for: 2s }`, until: "22s" }, 0],
    [
      "a late restart that ends the storm",
      { faults: `${DEFAULTS.faults}, { at: 11s, crash: s, for: 10ms }`, until: "22s" },
      1,
    ],
    [
      "a slow drain, once it is over",
      { clients: "calls: s, rate: 55/s", faults: "{ at: 3s, pause: s, for: 3s }", until: "40s" },
      1,
    ],
  ])("ends early with %s", (_, system, recovered) => {
    const { early, complete, ...outcome } = expectSameVerdict(system);
    expect(outcome).toEqual({ recovered, isEarly: true });
    const failureRate = ({ requests }: SweepRow) =>
      requests!.failed / (requests!.failed + requests!.succeeded);
    expect(Math.abs(failureRate(early) - failureRate(complete))).toBeLessThan(0.05);
    expect([early.verdict, early.whyUnknown]).toEqual([complete.verdict, complete.whyUnknown]);
  });

  it("waits for a draining queue that overloads the next service", () => {
    const { recovered } = expectSameVerdict({
      service: "concurrency: 2, serviceTime: 10ms",
      others: "front: { concurrency: 80, serviceTime: 100ms, calls: s, policy: { timeout: 100ms } }",
      clients: "calls: front, rate: 100/s",
      policy: "timeout: 1s",
      faults: "{ at: 3s, pause: front, for: 12s }",
      until: "45s",
    });
    expect(recovered).toBe(1);
  });

  it.each<[string, System]>([
    ["a circuit breaker", { policy: `${DEFAULTS.policy}, circuitBreaker: {}` }],
    ["a retry budget", { policy: `${DEFAULTS.policy}, retryBudget: {}` }],
    [
      "a cache",
      {
        others: "c: { program: cache, calls: s, ttl: 10s }",
        clients: "calls: c, rate: 100/s",
        faults: BRIEF_PAUSE,
      },
    ],
    ["shared cores that recover", { service: withOption("cores: 6"), faults: BRIEF_PAUSE }],
    ["a lossy link", { network: "latency: 500us, loss: 0.0001", faults: BRIEF_PAUSE }],
    ["a short queue", { service: withOption("maxInFlight: 16") }],
    ["a LIFO queue", { service: withOption("queueDiscipline: lifo") }],
    [
      "periodic pauses",
      { service: withOption("pauses: { interval: 10s, duration: 2s }"), faults: BRIEF_PAUSE },
    ],
    [
      "heavy-tailed service times",
      { service: 'concurrency: 8, serviceTime: "pareto(10ms, 1.3)"', faults: BRIEF_PAUSE },
    ],
    [
      "a load close to capacity",
      { clients: "calls: s, rate: 190/s", faults: "{ at: 3s, pause: s, for: 20ms }" },
    ],
    ["an overload without the fault", { clients: "calls: s, rate: 250/s" }],
    [
      "a drain that outlasts the run",
      { clients: "calls: s, rate: 60/s", faults: "{ at: 3s, pause: s, for: 4s }" },
    ],
    [
      "a closed loop that stays overloaded",
      { clients: "calls: s, count: 150, thinkTime: exponential(100ms)" },
    ],
    [
      "a load that rises later",
      { clients: "calls: s, rate: [[0s, 100/s], [9s, 100/s], [10s, 300/s]]", faults: BRIEF_PAUSE },
    ],
    ["a load that ends later", { clients: "calls: s, rate: 100/s, until: 12s" }],
    ["a permanent fault", { faults: "{ at: 3s, slow-node: s, factor: 1.2 }" }],
    [
      "a later reconfiguration",
      { faults: `${DEFAULTS.faults}, { at: 10s, reconfigure: s, to: { concurrency: 80 } }` },
    ],
    ["a repeating fault", { faults: "{ at: 3s, every: 20s, pause: s, for: 200ms }" }],
  ])("runs to the end with %s", (_, system) => {
    const { early, complete } = expectSameVerdict(system);
    expect(early.fingerprint).toBe(complete.fingerprint);
  });

  it("runs to the end if the duration is the varied parameter", () => {
    const set: SweepSet = [["run.until", "12s"]];
    expect(runSearchJob({}, "recovered", set).events).toBe(
      runSearchJob({}, "recovered, goodput", set).events,
    );
  });

  it("does not mistake bursts of retries at a full queue for divergence", () => {
    // Three attempts at this rate are about the capacity. With this seed, the storm ends by chance after minutes.
    const file = "scenarios/overload/metastable-failure.yaml";
    const set: SweepSet = [
      ["load", "86/s"],
      ["run.until", "80s"],
    ];
    const scenario = parseScenario(readFileSync(file, "utf8"), file, { set });
    if (!scenario.ok) throw new Error(scenario.error[0]!.problem);
    expect(advanceToVerdict(createRun(scenario.value, { seed: "394", record: "least" }))).toBeUndefined();
  });

  it("agrees with complete runs of generated systems", async () => {
    const systems = fc
      .record({
        replicas: fc.integer({ min: 1, max: 2 }),
        serviceTime: fc.constantFrom("exponential(40ms)", "40ms", '"lognormal(35ms, 0.5)"'),
        limit: fc.constantFrom("", ", maxInFlight: 120", ", maxInFlight: 300"),
        rate: fc.integer({ min: 50, max: 160 }),
        timeoutMs: fc.constantFrom(400, 800),
        attempts: fc.integer({ min: 1, max: 4 }),
        backoff: fc.constantFrom("10ms", "500ms"),
        fault: fc.constantFrom("pause: s", "crash: s", "isolate: s", "slow-node: s, factor: 5"),
        faultMs: fc.integer({ min: 1, max: 25 }).map((tenths) => 100 * tenths),
        seed: fc.integer({ min: 1, max: 1000 }),
      })
      .map((one): System => ({
        service: `replicas: ${one.replicas}, concurrency: ${8 / one.replicas}, serviceTime: ${one.serviceTime}${one.limit}`,
        clients: `calls: s, target: random, rate: ${one.rate}/s`,
        policy: `timeout: ${one.timeoutMs}ms, retry: { maxAttempts: ${one.attempts}, initialBackoff: ${one.backoff} }`,
        faults: `{ at: 3s, ${one.fault}, for: ${one.faultMs}ms }`,
        seed: String(one.seed),
      }));
    await fc.assert(
      fc.property(systems, (system) => void expectSameVerdict(system)),
      { numRuns: scaledRuns(80), endOnFailure: true },
    );
  });
});

it("does not call a queue divergent while the queue of its dependency drains slowly", () => {
  // Three attempts of each call take 0.6 s, so the 100 slots of s send 500 per second. Its dependency serves 526.
  const { recovered } = expectSameVerdict({
    service:
      "concurrency: 100, serviceTime: 0.1ms, calls: b, policy: { timeout: 200ms, retry: { maxAttempts: 3, initialBackoff: 0 } }",
    others: "b: { concurrency: 1, serviceTime: 1.9ms }",
    clients: "calls: s, rate: 250/s",
    policy: "timeout: 500ms",
    faults: "{ at: 3s, pause: b, for: 1s }",
    until: "80s",
  });
  expect(recovered).toBe(1);
});
