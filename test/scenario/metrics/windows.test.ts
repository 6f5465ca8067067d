import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { LATENCY_COMPONENT } from "../../../src/rpc/index.ts";
import { createRun, allMetrics } from "../../../src/scenario/index.ts";
import { scaledRuns } from "../../thorough.ts";
import { evaluate, open } from "../open.ts";

interface Setup {
  readonly services: string;
  readonly clients: string;
  readonly faults: readonly string[];
  readonly record: string;
}

/** Runs for 4 s. Messages take 100 ms, so constant arrivals fall exactly on the boundaries of spans. */
function measure({ services, clients, faults, record }: Setup, names: readonly string[]) {
  const run = createRun(
    open(`lightcone: 2
title: Time spans
network: { latency: 100ms }
services: { ${services} }
clients: { people: { calls: front, ${clients} } }
faults: [${faults.join(", ")}]
run: { until: 4s, record: ${record} }
metrics: [${names.join(", ")}]`),
  );
  run.advance();
  return evaluate(run).metrics;
}

const BACK = "back: { serviceTime: exponential(20ms) }";
const tenths = fc.integer({ min: 1, max: 39 }).map((count) => count * 100);
const setups: fc.Arbitrary<Setup> = fc.record({
  services: fc.constantFrom(
    "front: { serviceTime: exponential(40ms), maxInFlight: 8 }",
    `front: { concurrency: 2, serviceTime: 100ms, calls: back, policy: { timeout: 500ms } }, ${BACK}`,
    `front: { program: load-balancer, calls: back }, ${BACK}`,
    `front: { program: cache, ttl: 300ms, calls: back }, ${BACK}`,
    `front: { program: queue, consumer: back }, ${BACK}`,
    `front: { program: stream, consumerGroups: { g: { consumer: back } } }, ${BACK}`,
    "front: { program: single-node }",
  ),
  clients: fc
    .tuple(
      fc.constantFrom("rate: 20/s", "rate: 10/s, arrivals: constant"),
      fc.constantFrom("policy: {}", "policy: { timeout: 600ms, retry: { initialBackoff: 100ms } }"),
    )
    .map((options) => `mix: { write: 1 }, ${options.join(", ")}`),
  faults: fc.array(
    fc
      .tuple(tenths, fc.constantFrom("pause", "crash"), tenths)
      .map(([atMs, kind, forMs]) => `{ at: ${atMs}ms, ${kind}: front, for: ${forMs / 2}ms }`),
    { maxLength: 2 },
  ),
  record: fc.constantFrom("full", "metrics"),
});
const spans = fc
  .uniqueArray(tenths, { minLength: 2, maxLength: 2 })
  .map((cuts) => cuts.toSorted((a, b) => a - b))
  .map(([a, b]) => [`from 0s to ${a}ms`, `from ${a}ms to ${b}ms`, `from ${b}ms to 4s`]);

const PARTS = Object.keys(LATENCY_COMPONENT).map((part) => `${part}-time`);
const COUNTS = allMetrics()
  .map(({ name }) => name)
  .filter((name) =>
    /^(operations|reads|writes|requests|cache-|messages-|attempts|late-responses|rebalances|skipped-faults)/.test(
      name,
    ),
  );

describe("in any time span", () => {
  it("the latency components sum to the mean latency", async () => {
    const property = fc.property(setups, spans, (setup, within) => {
      const names = within.flatMap((span) => ["latency mean", ...PARTS].map((name) => `${name} ${span}`));
      const found = measure(setup, names);
      for (const span of within) {
        const mean = found[`latency mean ${span}`]!;
        const parts = PARTS.map((part) => found[`${part} ${span}`]!);
        expect(parts.map((ms) => ms === null)).toEqual(PARTS.map(() => mean === null));
        expect(parts.reduce((sum, ms) => sum + ms, 0)).toBeCloseTo(mean ?? 0, 6);
      }
    });
    await fc.assert(property, { numRuns: scaledRuns(500) });
  });

  it("counts are nonnegative, and those of adjacent spans sum to the total", async () => {
    const property = fc.property(setups, spans, (setup, within) => {
      const found = measure(
        setup,
        COUNTS.flatMap((name) => [name, ...within.map((span) => `${name} ${span}`)]),
      );
      for (const name of COUNTS) {
        const counts = within.map((span) => found[`${name} ${span}`] ?? 0);
        expect(Math.min(...counts), name).toBeGreaterThanOrEqual(0);
        expect(counts[0]! + counts[1]! + counts[2]!, name).toBe(found[name] ?? 0);
      }
    });
    await fc.assert(property, { numRuns: scaledRuns(500) });
  });
});

// Requests are sent at 0.1 s, 0.2 s and so on, and arrive 0.1 s later.
describe.each(["full", "metrics"])("during a pause from 1 s to 3 s, with record: %s", (record) => {
  const paused: Setup = {
    services: "front: { serviceTime: 10ms, concurrency: 100 }",
    clients: "mix: { write: 1 }, rate: 10/s, arrivals: constant, policy: {}",
    faults: ["{ at: 1s, pause: front, for: 2s }"],
    record,
  };
  const expectMetrics = (changes: Partial<Setup>, expected: Record<string, number>): void =>
    expect(measure({ ...paused, ...changes }, Object.keys(expected))).toEqual(expected);

  it("the wait belongs to the span in which a request started", () => {
    // The requests that arrive from 1.1 s to 2 s wait between 1.9 s and 1 s.
    expectMetrics({}, { "queue-time from 1s to 2s": 1450, "queue-time from 3s": 0 });
  });

  it.each([
    ["service", paused.services],
    ["balancer", `front: { program: load-balancer, calls: back }, ${BACK}`],
    ["queue", `front: { program: queue, consumer: back }, ${BACK}`],
    ["stream", `front: { program: stream, consumerGroups: { g: { consumer: back } } }, ${BACK}`],
  ])("a %s counts each request once, when it arrives", (_, services) => {
    expectMetrics(
      { services },
      { "requests of front from 2s to 3s": 10, "requests of front from 3s": 11, "requests of front": 39 },
    );
  });

  it.each([
    ["ends", paused.faults],
    ["ends in a crash", ["{ at: 1s, pause: front }", "{ at: 2950ms, crash: front }"]],
    [
      "is interrupted for an instant",
      ["{ at: 1s, pause: front, for: 1s }", "{ at: 2s, pause: front, for: 1s }"],
    ],
  ])("each request waits once if the pause %s", (_, faults) => {
    expectMetrics({ faults }, { "requests-queued from 1100ms to 3s": 19, "requests from 1100ms to 3s": 19 });
  });

  it("a request that waits for the pause and then in the queue counts once", () => {
    // Of the requests that arrive from 3 s on, only the first waits. It is behind the 20 that arrived from 1 s to 2.9
    // s, which take 1 ms each.
    expectMetrics(
      { services: "front: { serviceTime: 1ms }" },
      {
        "requests-queued from 1100ms to 3s": 19,
        "requests-queued from 3s": 1,
        "queue-time from 2900ms to 3s": 20,
      },
    );
  });

  it("a retry counts when it arrives", () => {
    const clients =
      "mix: { write: 1 }, rate: 1/s, arrivals: constant, maxOperations: 1, policy: { timeout: 1s, retry: { maxAttempts: 2, initialBackoff: 100ms, jitter: 100% } }";
    expectMetrics({ clients }, { "requests-retried to 3s": 1, "requests-retried from 3s": 0 });
  });

  it("events at a boundary belong to the later span", () => {
    expectMetrics(
      {},
      {
        "attempts to 2s": 19,
        "operations to 2s": 19,
        "requests to 1s": 8,
        "attempts from 2s to 4s": 21,
        "operations from 2s to 4s": 21,
      },
    );
  });
});
