import { describe, expect, it } from "vitest";
import {
  ThresholdSearch,
  Optimizer,
  combinationsOf,
  conditionSettings,
  formatOptimizeResult,
  formatConfirmation,
  formatScope,
  parseSearchCondition,
  runJobs,
  type ThresholdPlan,
  type ThresholdResult,
  type OptimizeResult,
  type Experiment,
} from "../../src/experiments/index.ts";
import { isThorough } from "../thorough.ts";

function runSearch(search: Experiment, text: string, condition: string): void {
  const source = { file: "s.yaml", text, set: conditionSettings(parseSearchCondition(condition)) };
  for (let jobs = search.next(); jobs.length > 0; jobs = search.next()) {
    const rows = runJobs(source, jobs);
    if (!rows.ok) throw new Error(rows.error[0]!.problem);
    search.take(rows.value);
  }
}

function scenario(services: string, more = "run: { until: 2s }"): string {
  return `lightcone: 2
title: A service
services: { ${services} }
clients: { users: { calls: s, rate: 50/s, arrivals: constant, keys: 20, mix: { read: 1 }, policy: {} } }
network: { latency: 0 }
${more}`;
}

function boundary(text: string, condition: string, changes: Partial<ThresholdPlan> = {}): ThresholdResult {
  const search = new ThresholdSearch({
    parameter: "clients.users.rate",
    range: { low: 30, high: 70, unit: "/s" },
    isInteger: false,
    condition: parseSearchCondition(condition),
    probability: 0.5,
    confidence: 0.95,
    precision: 0.005,
    maxRuns: 2_000,
    ...changes,
  });
  runSearch(search, text, condition);
  return search.result();
}

/** Runs the optimizer over `values`, which must be in order of cost. */
function cheapest(text: string, condition: string, path: string, values: string[]): OptimizeResult {
  const search = new Optimizer({
    points: combinationsOf([[path, values]]),
    cost: { kind: "known", of: (set) => values.indexOf(set[0]![1]) },
    condition: parseSearchCondition(condition),
    probability: 0.7,
    confidence: 0.95,
    maxRuns: 100,
  });
  runSearch(search, text, condition);
  return search.result();
}

it.each([
  ["<= 1", "undecided"],
  ["<= 2", "holds"],
  ["< 1", "fails"],
])("evaluates 1 lost and 1 unconfirmed message against the limit %s as %s", (limit, verdict) => {
  // The consumer crashes while processing the first message, and is paused permanently during the second.
  const text = `lightcone: 2
title: A stream
services:
  q: { program: stream, partitions: 1, consumerGroups: { g: { consumer: w, commit: before, sessionTimeout: 3s } } }
  w: { serviceTime: 3s }
clients: { c: { calls: q, script: [{ at: 10ms, client: c1, write: [a, 1] }, { at: 8s, client: c1, write: [b, 1] }] } }
faults: [{ at: 2s, crash: w, for: 1s }, { at: 9s, pause: w }]
run: { until: 20s }`;
  const condition = `metric(messages-lost) ${limit}`;
  const { tried } = cheapest(text, condition, "services.w.concurrency", ["1"]);
  expect(tried[0]!.verdict).toBe(verdict);
});

describe("threshold", () => {
  it("does not call a slight overload safe", () => {
    // At 51/s, a server with a capacity of 50/s is 40 ms behind after 2 s, and 400 ms after 20 s.
    const { safe, contradictions, untilUs } = boundary(
      scenario("s: { serviceTime: 20ms }"),
      "metric(latency max) < 100ms",
    );
    expect(safe!.value).toBeLessThanOrEqual(50.2);
    expect(safe!.value).toBeGreaterThan(45);
    expect(safe!.longRuns).toMatchObject({ passed: 8, runs: 8, untilUs: 20e6 });
    expect([untilUs, contradictions[0]!.contradiction]).toEqual([2e6, "fails-later"]);
  });

  it.runIf(isThorough)(
    "states that runs were extended, and rejects a safe value whose backlog grows slowly",
    () => {
      // The capacity is 50/s. Within 2 s, the latency would reach 1 s only at 75/s; within 20 s, at 52.5/s.
      const result = boundary(scenario("s: { serviceTime: 20ms }"), "metric(latency max) < 1s");
      expect(formatScope(result)).toBe(" for runs of 2s (extended to as much as 16s if not yet settled)");
      expect(result.safe!.value).toBeLessThanOrEqual(50.1);
      expect(result.safe!.value).toBeGreaterThan(45);
    },
  );

  it("checks the lower end with long runs if the condition holds everywhere", () => {
    // With concurrency 1 the service is overloaded by 1%, and with 2 it is half idle.
    const slots = {
      parameter: "services.s.concurrency",
      range: { low: 1, high: 2, unit: "" },
      isInteger: true,
    };
    expect(
      boundary(scenario("s: { serviceTime: 20.2ms }"), "metric(latency max) < 100ms", slots),
    ).toMatchObject({
      kind: "everywhere",
      contradictions: [{ at: 1, contradiction: "fails-later" }],
    });
  });

  it("reports that a burst allowance raises the threshold of a short run", () => {
    // The bucket admits 50/s + 8 / 2 s = 54/s in the run, and 50.4/s in a long one.
    const limited = scenario("s: { serviceTime: 1ms, rateLimit: { rate: 50/s, burst: 8 } }");
    const { safe, point, contradictions } = boundary(limited, "metric(operations-fail) == 0");
    expect(point).toBeGreaterThan(51);
    expect(safe!.value).toBeLessThanOrEqual(50.4);
    expect(contradictions[0]!.contradiction).toBe("fails-later");
  });
});

describe("optimize", () => {
  const sizes = (condition: string, more?: string): OptimizeResult =>
    cheapest(scenario("s: { serviceTime: 20ms }", more), condition, "services.s.serviceTime", [
      "20.2ms",
      "19ms",
    ]);

  it("rejects a configuration that is overloaded by 1%", () => {
    const result = sizes("metric(latency max) < 100ms");
    expect(result.tried.map(({ verdict }) => verdict)).toEqual(["fails", "holds"]);
    expect(formatOptimizeResult(result, (set) => set[0]![1])).toMatch(
      /^The cheapest for runs of 2s: 19ms.* 8 of 8 runs of 20s\. With 20\.2ms, the condition does not hold in longer runs/,
    );
  });

  it.each([
    ["an explicit end", "metric(latency max, to=2s) < 100ms"],
    ["a total over the run", "metric(latency max) < 100ms and metric(messages) < 500"],
  ])("reports that longer runs were not checked with %s", (_, condition) => {
    expect(formatOptimizeResult(sizes(condition), (set) => set[0]![1])).toMatch(
      /^The cheapest for runs of 2s: 20\.2ms.* Longer runs were not checked\.$/,
    );
  });

  it("explains why longer runs were skipped with a small budget", () => {
    const text = scenario(
      "s: { concurrency: 1, serviceTime: 5ms }",
      "run: { until: 2s, limits: { events: 2500 } }",
    );
    const result = cheapest(text, "metric(latency max) < 100ms", "services.s.serviceTime", ["10ms", "5ms"]);
    const reason = "a run of 20s exceeds the limit of 2500 events (see run.limits)";
    expect(formatOptimizeResult(result, (set) => set[0]![1])).toContain(
      `Longer runs were not checked: ${reason}.`,
    );
    expect(result.tried.map(({ longRunsSkipped }) => longRunsSkipped)).toContain(reason);
  });

  it("does not select a configuration whose backlog grows too slowly to fail a long run", () => {
    // At 1% over capacity, the latency reaches only 220 ms in 20 s.
    const [overloaded, sufficient] = sizes("metric(latency max) < 1s").tried;
    expect([overloaded!.verdict, sufficient!.verdict]).toEqual(["undecided", "holds"]);
    expect(overloaded!.evidence).toContain('the backlog of "s" grew');
  });

  it("states that runs were extended", () => {
    // At 25 ms, the latency is 0.5 s after 2 s and 4 s after 16 s.
    const result = cheapest(
      scenario("s: { serviceTime: 20ms }"),
      "metric(latency max) < 2s",
      "services.s.serviceTime",
      ["25ms", "19ms"],
    );
    expect(formatOptimizeResult(result, (set) => set[0]![1])).toContain(
      "The cheapest for runs of 2s (extended to as much as 16s if not yet settled): 19ms",
    );
  });

  it.each([
    ["1s", "Longer runs were not checked: the load ends before the run does."],
    ["1h", "It also passed in 8 of 8 runs of 20s."],
  ])("claims long runs only if the load continues: until %s", (until, sentence) => {
    const text = scenario("s: { serviceTime: 20ms }").replace("rate: 50/s", `rate: 50/s, until: ${until}`);
    const result = cheapest(text, "metric(latency max) < 100ms", "services.s.serviceTime", ["10ms", "5ms"]);
    expect(formatOptimizeResult(result, (set) => set[0]![1])).toContain(sentence);
  });

  it("does not mistake a lower bound on a count for a warm-up effect", () => {
    // A Poisson count with a mean of 20 exceeds 23 in 21% of the runs, and one with a mean of 200 always does.
    const text = scenario("s: { serviceTime: 1ms }").replace("arrivals: constant, ", "");
    const { tried } = cheapest(text, "metric(operations-ok) > 23", "clients.users.rate", [
      "9/s",
      "10/s",
      "30/s",
    ]);
    expect(tried.map(({ verdict }) => verdict)).toEqual(["fails", "fails", "holds"]);
    expect(tried.flatMap(({ longRuns }) => longRuns?.contradiction ?? [])).toEqual([]);
  });

  it("states the run duration if no configuration passes the long runs", () => {
    const result = cheapest(
      scenario("s: { serviceTime: 20ms }"),
      "metric(latency max) < 100ms",
      "services.s.serviceTime",
      ["20.2ms"],
    );
    expect(formatOptimizeResult(result, String)).toMatch(
      /^No combination both meets the constraint for runs of 2s/,
    );
  });

  it.each([
    "metric(operations-ok) < 110",
    "not (metric(operations-ok) >= 110)",
    "metric(operations-ok) * 2 < 220",
    "0 < 11 * 5 - metric(operations-ok) / 2",
  ])("neither rejects nor confirms %s merely because a long run has a higher count", (condition) => {
    // At 50/s, about 100 requests succeed in 2 s and 1,000 in 20 s.
    expect(formatOptimizeResult(sizes(condition), (set) => set[0]![1])).toMatch(
      /^The cheapest.* Longer runs were not checked: the condition limits a count/,
    );
  });

  it.each([
    // The server is overloaded from 5 s to 10 s, and healthy again in the last 2 s.
    ["in the middle", "from: 5s, until: 10s", "metric(availability) > 0.99", "fails", "0 of 4 runs of 20s ("],
    [
      "a limit of zero failures in the middle",
      "from: 5s, until: 10s",
      "metric(operations-fail) < 1",
      "fails",
      "0 of 4 runs of 20s (",
    ],
    // At most 200 of 1,200 requests fail, but half of those in the last 2 s.
    [
      "at the end",
      "from: 18s",
      "metric(availability) > 0.8",
      "undecided",
      "0 of 4 runs of 20s, with 4 undecided (",
    ],
  ])(
    "does not confirm a configuration that fails %s of a long run",
    (_, span, condition, verdict, counts) => {
      const text = scenario("s: { serviceTime: 10ms, maxInFlight: 2 }").replace(
        "clients: {",
        `clients: { batch: { calls: s, rate: 150/s, arrivals: constant, ${span}, policy: {} },`,
      );
      const result = cheapest(text, condition, "services.s.serviceTime", ["10ms", "1ms"]);
      expect(result.tried.map((one) => one.verdict)).toEqual([verdict, "holds"]);
      expect(formatOptimizeResult(result, String)).toContain(counts);
    },
  );

  it("does not present mixed long runs as a confirmation", () => {
    expect(formatConfirmation({ untilUs: 20e6, passed: 29, runs: 32, undecided: 1, evidence: "why" })).toBe(
      "Longer runs do not confirm this result: it passed in 29 of 32 runs of 20s, with 1 undecided (why).",
    );
  });

  it("reports a failure that only a cold start causes", () => {
    // At least 19 of the first 100 requests miss the cache in a typical run, and none of the later ones.
    const cached = scenario("s: { program: cache, calls: d }, d: { concurrency: 50, serviceTime: 50ms }");
    const result = cheapest(cached, "metric(latency p90) < 20ms", "services.d.serviceTime", ["50ms", "10ms"]);
    expect(result.tried[0]).toMatchObject({ verdict: "fails", longRuns: { contradiction: "fails-early" } });
    expect(formatOptimizeResult(result, (set) => set[0]![1])).toContain(
      "With 50ms, the condition does better in longer runs: it passed in 8 of 8 runs of 20s",
    );
  });

  it("spends only one long run on a persistent failure", () => {
    const { longRuns } = sizes("metric(latency min) < 20ms").tried[0]!;
    expect([longRuns!.runs, longRuns!.contradiction]).toEqual([1, undefined]);
  });
});
