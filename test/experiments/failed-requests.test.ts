import { describe, expect, it } from "vitest";
import {
  Optimizer,
  conditionSettings,
  formatOptimizeResult,
  parseSearchCondition,
  runJobs,
} from "../../src/experiments/index.ts";

/**
 * Optimizes over one service time and returns the formatted result. The service has no queue and receives a request
 * every 10 ms, directly or through a `queue` with the given options.
 */
function answerFor(work: string, queue?: string): string {
  const condition = parseSearchCondition("metric(queue-length max) < 100");
  const text = `lightcone: 2
title: T
services: { s: { serviceTime: 1ms, maxInFlight: 1 }, ${queue === undefined ? "" : `q: { program: queue, consumer: s, ${queue} }`} }
clients: { p: { calls: ${queue === undefined ? "s" : "q"}, mix: { write: 1 }, rate: 100/s, arrivals: constant, policy: {} } }
network: { latency: 0 }
run: { until: 1s }`;
  const search = new Optimizer({
    points: [[["services.s.serviceTime", work]]],
    cost: { kind: "known", of: () => 1 },
    condition,
    probability: 0.5,
    confidence: 0.9,
    maxRuns: 16,
  });
  for (let jobs = search.next(); jobs.length > 0; jobs = search.next()) {
    const rows = runJobs({ file: "a.yaml", text, set: conditionSettings(condition) }, jobs);
    if (!rows.ok) throw new Error(rows.error[0]!.problem);
    search.take(rows.value);
  }
  return formatOptimizeResult(search.result(), () => work);
}

describe("the result of a search", () => {
  it("reports the fraction of failed requests", () => {
    // Every second request finds the service busy.
    expect(answerFor("15ms")).toMatch(/With 15ms, 50(\.\d)?% of the completed requests failed/);
  });

  it.each(["maxLength: 1, overflow: drop-newest", "maxLength: 1, overflow: drop-oldest", "ttl: 15ms"])(
    "counts the messages that a queue with %s discards",
    (queue) => {
      const [, lost, requests] =
        /With 40ms, "q" dropped ([\d,]+) messages in runs that completed ([\d,]+) requests/
          .exec(answerFor("40ms", queue))!
          .map((text) => Number(text.replaceAll(",", "")));
      // The consumer takes 25 of the 100 messages per second.
      expect(lost! / requests!).toBeCloseTo(0.75, 1);
    },
  );

  it("does not mention a queue that drops no messages", () => {
    expect(answerFor("5ms", "maxLength: 1, overflow: drop-newest")).toMatch(/^The cheapest(?!.*dropped)/);
  });

  it("does not mention failures if there are none", () => {
    expect(answerFor("5ms")).toMatch(/^The cheapest(?!.*failed)/);
  });
});

it("counts failed requests toward the coverage of availability in a search's evidence", () => {
  const condition = parseSearchCondition("metric(availability) > 0.99");
  const text = `lightcone: 2
title: T
services: { s: { serviceTime: 1ms, rateLimit: 10/s } }
clients: { p: { calls: s, rate: 50/s, policy: { timeout: 1s } } }
run: { until: 10s }`;
  const rows = runJobs({ file: "a.yaml", text, set: conditionSettings(condition) }, [
    { index: 0, seed: "1", set: [], isSearch: true },
  ]);
  expect(rows).toMatchObject({
    value: [{ evidence: expect.stringMatching(/is 2\d\.\d% \(covers 100% of [\d,]+ requests\)/) }],
  });
});
