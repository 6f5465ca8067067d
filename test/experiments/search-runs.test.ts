import { describe, expect, it } from "vitest";
import {
  conditionSettings,
  isSatisfied,
  parseSearchCondition,
  runJobs,
  type SweepRow,
} from "../../src/experiments/index.ts";
import { isThorough } from "../thorough.ts";

/** Runs one job of a search on a service `s` and clients `users`. */
function evaluate(
  text: string,
  service: string,
  clients: string,
  more = "run: { until: 10s }",
  seed = "1",
): SweepRow & { held: boolean | undefined } {
  const condition = parseSearchCondition(text);
  const scenario = `lightcone: 2
title: A service
services: { s: { ${service} } }
clients: { users: { calls: s, mix: { ${/queue,|stream,|behind/.test(service) ? "write" : "read"}: 1 }, ${clients} } }
network: { latency: 0 }
${more}`;
  const source = { file: "service.yaml", text: scenario, set: conditionSettings(condition) };
  const rows = runJobs(source, [{ index: 0, seed, set: [], isSearch: true }]);
  if (!rows.ok) throw new Error(rows.error[0]!.problem);
  return { ...rows.value[0]!, held: isSatisfied(condition, rows.value[0]!) };
}

const STEADY = "rate: 100/s, arrivals: constant, policy: {}";

describe.each(["full", "metrics"])("a latency objective, recording %s", (record) => {
  const run = `run: { until: 10s, record: ${record} }`;

  it.each([
    ["timing out", "serviceTime: 20ms", "rate: 100/s, policy: { timeout: 150ms }", ""],
    ["rejecting", "serviceTime: 15ms, maxInFlight: 1", STEADY, ""],
    ["starving", "serviceTime: 20ms, queueDiscipline: lifo", STEADY, ""],
    ["never answering", "serviceTime: 1ms", STEADY, "faults: [{ at: 9s, pause: s, for: 1h }]"],
  ])("cannot be met by %s", (_, service, clients, faults) => {
    for (const condition of [
      "metric(latency p99) < 200ms",
      "metric(read-latency mean) < 200ms",
      "not (metric(latency max) > 200ms)",
      "metric(service-time, from=1s) < 200ms",
    ])
      expect(evaluate(condition, service, clients, `${faults}\n${run}`).held, condition).toBe(false);
  });

  it("is met although healthy requests are in flight at the end", () => {
    expect(evaluate("metric(latency max) < 2s", "serviceTime: 1s, concurrency: 200", STEADY, run).held).toBe(
      true,
    );
  });

  it("counts a failed request as slower than all others", () => {
    // Every second request is rejected, and the others take 15 ms.
    const held = (statistic: string) =>
      evaluate(`metric(latency ${statistic}) < 16ms`, "serviceTime: 15ms, maxInFlight: 1", STEADY, run).held;
    expect([held("p25"), held("p75")]).toEqual([true, false]);
  });

  it("excludes failures that the condition limits explicitly", () => {
    const condition = "metric(latency p99) < 16ms and metric(availability) > 0.4";
    expect(evaluate(condition, "serviceTime: 15ms, maxInFlight: 1", STEADY, run).held).toBe(true);
  });
});

it("takes the percentile of all requests, not only the successful ones", () => {
  // With exponential(10ms) and a 20 ms timeout, 13.5% of requests fail. The p75 of all requests is 10 ms · ln 4 = 13.9
  // ms, and that of the successful ones is 10.5 ms.
  const clients = "rate: 500/s, policy: { timeout: 20ms }";
  const condition = "metric(latency p75) > 13ms and metric(latency p75) < 15ms";
  expect(evaluate(condition, "serviceTime: exponential(10ms), concurrency: 100", clients).held).toBe(true);
});

it("counts requests that never complete against availability", () => {
  const more = "faults: [{ at: 5s, pause: s, for: 1h }]\nrun: { until: 10s }";
  expect(evaluate("metric(availability) > 0.6", "serviceTime: 1ms", STEADY, more).held).toBe(false);
});

it.each([
  ["server", "serviceTime: 1ms, rateLimit: { rate: 3000/min }", STEADY],
  ["client", "serviceTime: 1ms", "rate: 100/s, policy: { rateLimit: { rate: 3000/min } }"],
])("does not accept a load that is using up the burst allowance of the %s", (_, service, clients) => {
  // The allowance of 3,000 requests lasts for 60 s.
  const { held, evidence } = evaluate("metric(availability) > 0.99", service, clients);
  expect([held, evidence]).toEqual([false, expect.stringContaining("in a run of 80s")]);
});

it("does not accept a configuration that leaks concurrency", () => {
  const service = "concurrency: 20, serviceTime: 1ms, calls: d, policy: {} }, d: { serviceTime: 1ms";
  const clients = "rate: 50/s, policy: { timeout: 200ms, retry: { maxAttempts: 3 } }";
  const more = "faults: [{ at: 0s, packet-loss: [s1, d1], probability: 0.5% }]\nrun: { until: 10s }";
  expect(evaluate("metric(availability) > 0.99", service, clients, more).held).toBe(false);
});

it.each([
  "metric(error-budget) < 0.000001",
  "metric(queue-length max) < 5000",
  "metric(in-flight mean) < 5000",
])("accepts %s only below capacity", (condition) => {
  expect(evaluate(condition, "serviceTime: 5ms", STEADY).held).toBe(true);
  expect(evaluate(condition, "serviceTime: 20ms", STEADY).held).toBeUndefined();
});

it("counts requests that never complete against the error budget", () => {
  const more = "faults: [{ at: 5s, crash: s }]\nrun: { until: 10s }";
  expect(evaluate("metric(error-budget) < 0.001", "serviceTime: 1ms", STEADY, more).held).toBe(false);
});

describe("an overload", () => {
  const service = "serviceTime: 5ms, queueDiscipline: priority";
  const clients = (priority: number): string =>
    `rate: 20/s, priority: ${priority}, policy: {} }, batch: { calls: s, mix: { read: 1 }, rate: 300/s, policy: {}`;

  it("fails only the objectives of the clients that it affects", () => {
    const held = (priority: number) =>
      evaluate("metric(latency p99 of users) < 10s", service, clients(priority)).held;
    expect([held(0), held(5)]).toEqual([true, false]);
    expect(evaluate("metric(latency p99 of users to 9s) < 1s", service, clients(0)).held).toBe(true);
  });

  it("is reported as a warning while a buffer hides it from the named clients", () => {
    const queue = "program: queue, maxLength: 5000, consumer: w }, w: { serviceTime: 20ms";
    expect(evaluate("metric(availability of users) > 0.99", queue, STEADY)).toMatchObject({
      held: true,
      growingBacklog: expect.stringMatching(
        /"s" grew by .* \(measured by continuing the run past its end\)$/,
      ),
    });
  });

  it("uses the actual latency of requests in a time span that ends before the overloaded run does", () => {
    // At twice the capacity, a request that starts at 8 s completes at 16 s.
    expect(evaluate("metric(latency max from 0s to 8s) < 9s", "serviceTime: 20ms", STEADY).held).toBe(true);
  });
});

it.each(["metric(latency max) < 1s", "metric(availability) > 0.99"])(
  "leaves %s undecided without load",
  (condition) => {
    const { held, evidence } = evaluate(condition, "serviceTime: 1ms", "rate: 0/s, policy: {}");
    expect([held, evidence]).toEqual([undefined, expect.stringContaining("no request started")]);
  },
);

it("is undecided for a run that stopped early", () => {
  const more = "run: { until: 10s, limits: { events: 500 } }";
  const { held, evidence } = evaluate("metric(latency p99) < 1s", "serviceTime: 1ms", STEADY, more);
  expect([held, evidence]).toEqual([undefined, expect.stringContaining("stopped early")]);
});

it("extends a run whose backlog is still draining", () => {
  // 400 requests queue up and drain at 11/s, which takes 36 s.
  const more = "faults: [{ at: 4s, pause: s, for: 4s }]\nrun: { until: 16s }";
  expect(evaluate("recovered", "serviceTime: 9ms", STEADY, more)).toMatchObject({
    held: true,
    extendedTo: "128s",
  });
});

describe("a run that is extended until it has recovered", () => {
  const more = "faults: [{ at: 4s, pause: s, for: 1s }]\nrun: { until: 10s }";

  it("reports a count for the original duration", () => {
    const text = `lightcone: 2
title: A service
services: { s: { serviceTime: 9ms } }
clients: { users: { calls: s, mix: { read: 1 }, ${STEADY} } }
metrics: [recovered, operations]
${more}`;
    const rows = runJobs({ file: "s.yaml", text, set: [] }, [
      { index: 0, seed: "1", set: [], isSearch: true },
    ]);
    expect(rows.ok && rows.value[0]).toMatchObject({
      extendedTo: "20s",
      metrics: { recovered: 1, operations: expect.closeTo(1000, -1) },
    });
  });

  it("does not fail a limit on a count because of the extension", () => {
    const condition = "metric(recovered) == 1 and metric(operations) < 1100";
    expect(evaluate(condition, "serviceTime: 9ms", STEADY, more).held).not.toBe(false);
  });
});

describe.each(["full", "metrics"])("requests in flight at the end, recording %s", (record) => {
  const run = (until: string): string => `run: { until: ${until}, record: ${record} }`;

  it.each([
    ["twice the capacity", "serviceTime: 20ms", "5s", false],
    // In these two cases, the latency stays below 30 s even in the longest run.
    ["25% above the capacity", "serviceTime: 12.5ms", "5s", undefined],
    ["a backlog of few requests", "serviceTime: 20ms", "500ms", undefined],
  ])("meet no objective under overload: %s", (_, service, until, meetsLatency) => {
    for (const [condition, expected] of [
      ["metric(availability) > 0.99", undefined],
      ["metric(latency p99) < 30s", meetsLatency],
    ] as const) {
      const { held, evidence } = evaluate(condition, service, "rate: 100/s, policy: {}", run(until));
      expect(held, evidence).toBe(expected);
      if (held === undefined) expect(evidence).toContain("grew by");
    }
    expect(evaluate("metric(latency p99) < 200ms", service, "rate: 100/s, policy: {}", run(until)).held).toBe(
      false,
    );
  });

  it("count with their eventual outcome", () => {
    const service = 'serviceTime: "mix(95% 1ms, 5% 4s)", concurrency: 100';
    for (const condition of [
      "metric(availability) == 1",
      "metric(latency max) > 3.9s and metric(latency max) < 4.1s",
    ])
      expect(evaluate(condition, service, STEADY, run("3s")).held, condition).toBe(true);
  });

  it("are not mistaken for a backlog while a slow service fills up", () => {
    expect(
      evaluate("metric(availability) == 1", "serviceTime: 4s, concurrency: 500", STEADY, run("3s")).held,
    ).toBe(true);
  });

  it("do not include requests that start after the end", () => {
    const more = `faults: [{ at: 1s, pause: s, for: 500ms }]\n${run("1200ms")}`;
    // The 21 requests from 1 s on are slow, which is 17.5% of those in the run.
    const condition = "metric(latency p75) < 2ms and metric(latency p90) > 300ms";
    expect(evaluate(condition, "serviceTime: 1ms, concurrency: 100", STEADY, more).held).toBe(true);
  });

  it("account for the requests that blocked closed-loop clients do not send", () => {
    const held = (condition: string, fault = "crash: s") =>
      evaluate(
        condition,
        "serviceTime: 10ms, concurrency: 4",
        "count: 4, thinkTime: 10ms, policy: {}",
        `faults: [{ at: 5s, ${fault} }]\n${run("20s")}`,
      ).held;
    expect(held("metric(latency max) < 200ms")).toBe(false);
    expect(held("metric(latency p99) < 200ms and metric(availability) > 0.1")).toBe(false);
    expect(held("metric(latency p99) < 200ms", "pause: s, for: 16s")).toBe(false);
    // The service is up for a quarter of the run.
    expect(held("metric(availability, to=20s) > 0.24 and metric(availability, to=20s) < 0.26")).toBe(true);
    // Without an end time, the availability keeps falling.
    expect(held("metric(availability) > 0.24")).toBe(false);
  });
});

it.each([
  "metric(availability) > 0.99 or metric(latency p99) < 200ms",
  "metric(availability) < 0.99 and metric(latency p99) < 200ms",
  "(metric(availability) > 0.99 or metric(operations) > 0) and metric(latency p99) < 200ms",
])("counts failures as slow if nothing limits them: %s", (condition) => {
  expect(evaluate(condition, "serviceTime: 15ms, maxInFlight: 1", STEADY).held).toBe(false);
});

it.each([
  ["20ms", false],
  ["5ms", true],
])("does not let a queue meet an objective by dropping messages: consumer at %s", (work, held) => {
  const services = `program: queue, consumer: w, maxLength: 10, overflow: drop-newest }, w: { serviceTime: ${work}`;
  for (const condition of [
    "metric(queue-age max) < 1s",
    "metric(latency p99) < 1s",
    "metric(availability) > 0.99",
  ])
    expect(evaluate(condition, services, STEADY).held, condition).toBe(held);
});

it("extends a run in which the age of the oldest message is below its limit, but still rising", () => {
  // The consumer takes half of the messages, so the oldest one is half as old as the run.
  const services = "program: queue, consumer: w }, w: { serviceTime: 20ms";
  expect(evaluate("metric(queue-age max) < 6s", services, STEADY)).toMatchObject({
    held: false,
    extendedTo: "20s",
  });
});

it("counts discarded messages as violations of a maximum, unless the condition allows them", () => {
  // The consumer takes 50 of the 100 messages per second, and the 10 that fit in the queue wait for about 200 ms.
  const services =
    "program: queue, consumer: w, maxLength: 10, overflow: drop-newest }, w: { serviceTime: 20ms";
  const withAge = (rest: string) => evaluate(`metric(queue-age max) < 1s${rest}`, services, STEADY);
  const { evidence } = withAge("");
  expect(evidence).not.toContain("unbounded");
  expect(Math.abs(Number(/"s" dropped (\d+) messages/.exec(evidence!)![1]) - 490)).toBeLessThan(15);
  expect(withAge(" and metric(availability) > 0.4").held).toBe(true);
  expect(withAge(" and metric(availability) > 0.6").held).toBe(false);
  expect(withAge(" and metric(availability of users) > 0.4").held).toBe(false);
});

it("does not count a request twice if two queues discard its message", () => {
  // Both queues drop the same 20 of the 100 messages per second, so 80% of the requests are served.
  const queue = (to: string) => `{ program: queue, consumer: ${to}, maxLength: 2, overflow: drop-newest }`;
  const services = `concurrency: 99, serviceTime: 1ms, calls: [[a, b]] }, a: ${queue("v")}, b: ${queue("w")}, v: { serviceTime: 12ms }, w: { serviceTime: 12ms`;
  const above = (limit: number) => evaluate(`metric(availability) > ${limit}`, services, STEADY);
  expect(above(0.7).evidence).toContain("may have discarded messages of the same request");
  expect([above(0.5).held, above(0.9).held]).toEqual([true, false]);
});

describe.each(["full", "metrics"])("a run with few requests, recording %s", (record) => {
  // The capacity is concurrency / serviceTime. With constant arrivals, no request waits up to that rate.
  it.each([
    ["serviceTime: 1s, concurrency: 1", "2/s", "15s", false],
    ["serviceTime: 1s, concurrency: 2", "2/s", "15s", true],
    ["serviceTime: 1s, concurrency: 1", "1.5/s", "30s", false],
    // The latency reaches only 12 s in the longest run, which lasts 240 s.
    ["serviceTime: 1s, concurrency: 1", "1.05/s", "30s", undefined],
    ["serviceTime: 1s, concurrency: 1", "0.95/s", "30s", true],
    ["serviceTime: 100ms, concurrency: 1", "11.5/s", "10s", undefined],
    ["serviceTime: exponential(1s), concurrency: 1", "0.7/s", "30s", true],
  ])("meets an objective only within capacity: %s at %s", (service, rate, until, held) => {
    const clients = `rate: ${rate}, arrivals: constant, policy: {}`;
    const run = `run: { until: ${until}, record: ${record} }`;
    for (const condition of ["metric(latency p90) < 20s", "metric(latency p90 of users) < 20s"])
      expect(evaluate(condition, service, clients, run).held, condition).toBe(held);
  });
});

it("fails a limit on a growing queue with the length that it reached", () => {
  // 50 requests per second accumulate for 10 s.
  const { held, evidence } = evaluate("metric(queue-length max) < 5", "serviceTime: 20ms", STEADY);
  expect([held, evidence]).toEqual([false, "metric(queue-length max) is 500"]);
});

describe.each(["full", "metrics"])(
  "a service whose service time exceeds the run duration, recording %s",
  (record) => {
    const run = `run: { until: 5s, record: ${record} }`;
    const open = "rate: 10/s, policy: {}";

    it.each([8, 15, 19])("is evaluated by its service time of %d s if no request waits", (seconds) => {
      const held = (condition: string) =>
        evaluate(condition, `serviceTime: ${seconds}s, concurrency: 1000`, open, run).held;
      expect(held(`metric(latency p99) < ${seconds + 1}s`)).toBe(true);
      expect(held(`metric(latency mean) < ${seconds + 1}s`)).toBe(true);
      expect(held(`metric(latency p99) < ${seconds - 1}s`)).toBe(false);
      expect(held("metric(availability) > 0.99")).toBe(true);
    });

    const closed = "count: 4, thinkTime: 10ms, policy: {}";

    // Every request succeeds eventually. The longest run follows requests until 160 s.
    it.each([
      ["serviceTime: 30s, concurrency: 1000", open, true],
      ["serviceTime: 1h, concurrency: 100000", open, undefined],
      ['serviceTime: "mix(90% 1ms, 10% 1h)", concurrency: 1000', open, undefined],
      ["serviceTime: 1h, concurrency: 4", closed, undefined],
      [
        "serviceTime: 1h, concurrency: 9999, calls: d, policy: {} }, d: { serviceTime: 1h, concurrency: 9999",
        open,
        undefined,
      ],
    ])("does not count slow requests as lost: { %s } with { %s }", (service, clients, held) => {
      const row = evaluate("metric(availability) > 0.99", service, clients, run);
      expect(row.held, row.evidence).toBe(held);
    });

    it("counts requests that are lost in a crash", () => {
      const more = `faults: [{ at: 1s, crash: s }]\n${run}`;
      for (const clients of [open, closed])
        expect(
          evaluate("metric(availability) > 0.99", "serviceTime: 30s, concurrency: 1000", clients, more).held,
        ).toBe(false);
    });

    it("meets an objective although closed-loop clients wait for it", () => {
      const clients = "count: 4, thinkTime: 10ms, policy: {}";
      expect(
        evaluate("metric(latency p99) < 9s", "serviceTime: 8s, concurrency: 1000", clients, run).held,
      ).toBe(true);
    });

    it("meets its objective however the number of requests in flight varies", () => {
      for (let seed = 1; seed <= 100; seed++) {
        const row = evaluate(
          "metric(latency p99) < 10s",
          "serviceTime: 8s, concurrency: 1000",
          open,
          run,
          String(seed),
        );
        expect([row.held, row.growingBacklog], row.evidence).toEqual([true, undefined]);
      }
    });

    it("reports the coverage of the requests that the value is computed from", () => {
      const { evidence } = evaluate(
        "metric(latency p99) < 1s",
        "serviceTime: 8s, concurrency: 1000",
        open,
        run,
      );
      expect(evidence).toMatch(/^metric\(latency p99\) is 8s( \(covers 100%.*)?$/);
    });
  },
);

it.each([
  ["write-behind cache", "program: cache, calls: w, writePolicy: write-behind"],
  ["queue", "program: queue, consumer: w"],
  ["queue with a large prefetch", "program: queue, consumer: w, prefetch: 1000"],
])("warns about the backlog of a %s, which clients do not wait for", (_, front) => {
  const services = `${front} }, w: { serviceTime: 50ms, concurrency: 1`;
  const clients = "rate: 50/s, keys: 100000, arrivals: constant, policy: {}";
  expect(evaluate("metric(latency p99) < 200ms", services, clients, "run: { until: 3s }")).toMatchObject({
    held: true,
    growingBacklog: expect.stringContaining("grew by"),
  });
});

it.each([
  ["serviceTime: 15ms, maxInFlight: 1", "", /is unbounded \(500 of 1,000 requests failed\)/],
  [
    "serviceTime: 1ms",
    "faults: [{ at: 9s, pause: s, for: 1h }]",
    /\(10[01] of 1,000 requests had not completed at 40s\)/,
  ],
])("names the cause of an unbounded latency: %s", (service, faults, cause) => {
  const { evidence } = evaluate(
    "metric(latency p99) < 1s",
    service,
    STEADY,
    `${faults}\nrun: { until: 10s }`,
  );
  expect(evidence).toMatch(cause);
});

describe.each(["full", "metrics"])("a run that ends in a transient, recording %s", (record) => {
  const run = `run: { until: 4s, record: ${record} }`;
  const at = (rate: number) => `rate: ${rate}/s, arrivals: constant, policy: {}`;
  // The capacity is 25/s, so the queue is full after 200 / (rate - 25) seconds.
  const bounded = "concurrency: 1, serviceTime: 40ms, maxInFlight: 200";
  // At 50/s, the allowance lasts for 300 / 45 = 6.7 s. Then the throughput is 5/s.
  const limited = "concurrency: 8, serviceTime: 1ms, rateLimit: { rate: 5/s, burst: 300 }";

  it.each([
    ["metric(operations-fail) == 0", bounded, 24, true],
    ["metric(operations-fail) == 0", bounded, 28, undefined],
    ["metric(operations-fail) == 0", bounded, 50, false],
    ["not (metric(requests-rejected) > 0)", bounded, 72, false],
    ["metric(operations-fail, to=4s) == 0", bounded, 50, true],
    ["metric(operations-fail) == 0 or metric(operations-ok, to=4s) > 90", bounded, 50, true],
    ["metric(goodput) > 20/s", bounded, 50, true],
    ["metric(goodput) > 45/s", limited, 50, false],
    ["metric(goodput) > 10/s", limited, 50, undefined],
    ["metric(goodput) > 4/s", limited, 50, true],
  ])("confirms %s for { %s } at %d/s", (condition, service, rate, held) => {
    const row = evaluate(condition, service, at(rate), run);
    expect(row.held, row.evidence).toBe(held);
  });

  it("explains why the condition is undecided", () => {
    const { evidence } = evaluate("metric(operations-fail) == 0", bounded, at(28), run);
    expect(evidence).toContain('the run ends in a transient: the backlog of "s"');
  });

  it("gives no value for a metric that the transient can still change", () => {
    const value = (rate: number) => evaluate("requests-rejected", bounded, at(rate), run).metrics;
    expect([value(24), value(50)]).toEqual([{ "requests-rejected": 0 }, { "requests-rejected": null }]);
  });

  it("reports the coverage of a latency component", () => {
    // 200 requests start in 4 s. The follow-up run completes all of them, as it does for the mean.
    const { covered, inFlight } = evaluate("queue-time", bounded, at(50), run).coverage!["queue-time"]!;
    expect({ covered, inFlight }).toEqual({ covered: 200, inFlight: 0 });
  });
});

describe("messages that an at-most-once consumer loses", () => {
  const services =
    "program: queue, consumer: w, delivery: at-most-once, prefetch: 1000, visibilityTimeout: 2s }, w: { serviceTime: 1ms, replicas: 2";
  const withCrash = (condition: string, end: string) =>
    evaluate(condition, services, STEADY, `faults: [{ at: 3s, crash: w1${end} }]\nrun: { until: 30s }`);

  it("count in the time span of their requests", () => {
    // Half of the 100 messages sent in one second are lost, which is 12.5% of the span's messages.
    const held = (condition: string) => withCrash(`metric(availability ${condition}`, ", for: 1s").held;
    expect(["from 2s to 6s) > 0.9", "from 2s to 6s) > 0.85"].map(held)).toEqual([false, true]);
    expect(["to 2s) > 0.99", "from 7s) > 0.999"].map(held)).toEqual([true, true]);
  });

  it("do not fail a later time span in which they are only detected", () => {
    expect(withCrash("metric(availability from 9s to 20s) > 0.99", ", for: 6s").held).not.toBe(false);
  });

  it.each(["metric(availability) > 0.99", "metric(queue-age max) < 5s"])(
    "leave %s undecided if the consumer never restarts",
    (condition) => {
      const { held, evidence } = withCrash(condition, "");
      expect(held).toBeUndefined();
      expect(evidence).toContain("if the unconfirmed deliveries were processed");
      // A longer run would dilute the loss.
      expect(evidence).not.toContain("in a run of");
    },
  );
});

describe.each([
  "program: queue, consumer: w, delivery: at-most-once, prefetch: 1000, visibilityTimeout: 500ms",
  "program: queue, consumer: w, delivery: at-most-once, prefetch: 1000",
  "program: stream, consumerGroups: { g: { consumer: w, commit: before, maxPollRecords: 1000, sessionTimeout: 2s } }",
])("the availability of a time span with { %s }", (broker) => {
  const crash = "{ at: 8s, crash: w1, for: 400ms }";
  const held = (span: string, limit: number, faults = crash) =>
    evaluate(
      `metric(availability ${span}) > ${limit}`,
      `${broker} }, w: { serviceTime: 1ms, concurrency: 10`,
      STEADY,
      `faults: [${faults}]\nrun: { until: 30s }`,
    ).held;

  // The 40 messages that are sent while the consumer is down are lost.
  it("is decided if the span contains the whole incident or none of it", () => {
    expect([held("from 7s to 12s", 0.93), held("from 7s to 12s", 0.91)]).toEqual([false, true]);
    expect([held("from 15s", 0.99), held("to 7s", 0.99), held("to 29s", 0.99)]).toEqual([true, true, false]);
  });

  it("is undecided if the span starts or ends before the loss is detected", () => {
    expect([held("from 8.4s to 12s", 0.99), held("from 7s to 8.4s", 0.99)]).toEqual([undefined, undefined]);
  });

  it("is not improved by earlier deliveries that succeed late", () => {
    expect(held("from 5s to 12s", 0.99, `{ at: 2s, pause: w1, for: 4s }, ${crash}`)).not.toBe(true);
  });
});

it.runIf(isThorough)("does not blame a queue for in-flight requests of clients that do not use it", () => {
  const services =
    "serviceTime: 1ms }, q: { program: queue, consumer: w, delivery: at-most-once, visibilityTimeout: 1s }, w: { serviceTime: 1ms";
  const clients = `${STEADY} }, producers: { calls: q, rate: 10/s, mix: { write: 1 }`;
  const faults = "faults: [{ at: 9s, pause: s, for: 1h }, { at: 2s, crash: w1 }]\nrun: { until: 10s }";
  const scoped = evaluate("metric(latency max of users) < 30m", services, clients, faults);
  expect(scoped.evidence).toContain("if the remaining requests complete");
});

it("does not let the loss of one consumer group hide that of another", () => {
  const group = (calls: string) =>
    `{ consumer: ${calls}, commit: before, maxPollRecords: 1000, sessionTimeout: 2s }`;
  const services = `program: stream, consumerGroups: { a: ${group("v")}, b: ${group("w")} } }, v: { serviceTime: 1ms }, w: { serviceTime: 1ms`;
  const more =
    "faults: [{ at: 5s, crash: v1, for: 500ms }, { at: 15s, crash: w1, for: 400ms }]\nrun: { until: 30s }";
  const held = (condition: string) =>
    evaluate(`metric(availability${condition}`, services, STEADY, more).held;
  // The groups lose 50 and 40 of 3,000 messages, and 40 of the 500 in the time span.
  expect([") > 0.96", ") > 0.98", ") > 0.99"].map(held)).toEqual([true, undefined, false]);
  expect([" from 14s to 19s) > 0.9", " from 14s to 19s) > 0.99"].map(held)).toEqual([true, undefined]);
});

it("allows for messages that an upstream queue holds at either end of a time span", () => {
  const services =
    "program: queue, consumer: m, deliveryDelay: 5s }, m: { serviceTime: 1ms, calls: q }, q: { program: queue, consumer: w, delivery: at-most-once, prefetch: 1000, visibilityTimeout: 500ms }, w: { serviceTime: 1ms";
  const more = "faults: [{ at: 10s, crash: w1, for: 400ms }]\nrun: { until: 30s }";
  const held = (span: string) => evaluate(`metric(availability ${span}) > 0.99`, services, STEADY, more).held;
  // The lost messages belong to the requests from 5 s to 5.4 s.
  expect(["from 4s to 7s", "from 9s to 13s", "from 15s"].map(held)).toEqual([undefined, undefined, true]);
});

it.each([
  "program: cache, writePolicy: write-behind, flushInterval: 5s, calls: q",
  "program: single-node, nodes: 1, options: { cdc: { to: q, pollInterval: 5s } }",
])("allows for writes that { %s } holds at the end of a time span", (front) => {
  const services = `${front} }, q: { program: queue, consumer: w, maxLength: 2, overflow: drop-newest }, w: { serviceTime: 2s`;
  const clients = "rate: 20/s, arrivals: constant, keys: 5000, from: 5500ms, until: 8s";
  const held = (span: string) =>
    evaluate(`metric(availability${span}) > 0.99`, services, clients, "run: { until: 30s }").held;
  // The queue drops most of these writes after 10 s.
  expect(["", " from 5s to 9s"].map(held)).toEqual([false, undefined]);
});

describe("the availability of a time span around a burst that overflows a queue", () => {
  const held = (span: string, startMs: number, latency = "0") => {
    const services =
      "program: queue, consumer: w, maxLength: 10, overflow: drop-newest }, w: { serviceTime: 5ms";
    const burst = `rate: 1000/s, arrivals: constant, mix: { write: 1 }, from: ${startMs}ms, until: ${startMs + 50}ms`;
    const clients = `rate: 2/s, arrivals: constant }, burst: { calls: s, ${burst}`;
    const more = `faults: [{ at: 1s, slow-link: [burst, s], add: ${latency} }]`;
    const run = `${latency === "0" ? "" : more}\nrun: { until: ${startMs + 10_000}ms }`;
    return evaluate(`metric(availability ${span}) > 0.99`, services, clients, run).held;
  };

  it.each([
    [5010, "from 5s to 5.1s", false],
    [5010, "from 5s to 5.09s", undefined],
    [5010, "from 5.09s to 8s", undefined],
    [5010, "from 5.2s to 8s", true],
    [700_200, "from 699s to 701s", false],
    [700_200, "from 699s to 700.9s", undefined],
    [700_200, "from 700.9s to 705s", undefined],
    [700_200, "from 701s to 705s", true],
  ])("with the burst at %i ms and the span %s: %s", (startMs, span, expected) => {
    expect(held(span, startMs)).toBe(expected);
  });

  it("allows for requests that are in the network at its start or end", () => {
    const spans = ["from 2s to 5s", "from 5s to 9s", "from 2s to 6s"];
    expect(spans.map((span) => held(span, 4940, "150ms"))).toEqual([undefined, undefined, false]);
  });
});

describe("a limit on error-rate", () => {
  it.each([
    ["metric(error-rate) < 0.6", true],
    ["metric(error-rate) < 0.4", false],
    ["metric(latency p99) < 16ms and metric(error-rate) < 0.6", true],
    ["metric(latency p99) < 16ms and metric(error-rate) > 0.4", false],
  ])("acts like one on availability if every second request is rejected: %s", (condition, expected) => {
    expect(evaluate(condition, "serviceTime: 15ms, maxInFlight: 1", STEADY).held).toBe(expected);
  });

  it("counts requests that never complete as errors", () => {
    // The last 101 of 1,000 requests reach a paused service, and have no timeout.
    const more = "faults: [{ at: 8995ms, pause: s, for: 1h }]\nrun: { until: 10s }";
    const held = (limit: string) =>
      evaluate(`metric(error-rate, to=10s) <= ${limit}`, "serviceTime: 1ms", STEADY, more).held;
    expect([held("0.1"), held("0.101")]).toEqual([false, true]);
  });
});
