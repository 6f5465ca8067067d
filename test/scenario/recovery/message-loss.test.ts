import { expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { sampledSystems } from "../../../src/scenario/metrics/recovery/recovery-evidence.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";
import { isThorough } from "../../thorough.ts";

/**
 * The consumer takes `work` plus a 2 ms round trip per message, and the queue drops the rest of the 100 messages per
 * second.
 */
function verdictWith(work: string, fault: string): string {
  return verdictOf(
    `q: { program: queue, consumer: w, prefetch: 1, maxLength: 5, overflow: drop-newest }, w: { serviceTime: ${work} }`,
    "p: { calls: q, rate: 100/s, arrivals: constant, mix: { write: 1 }, keys: 100 }",
    fault,
    24,
  );
}

const changeTo = (work: string): string => `{ at: 10s, reconfigure: w, to: { serviceTime: ${work} } }`;

it("does not recover if the loss rises by more than 5 percentage points, even if it does not double", () => {
  // 1 - 10 / 10.9 is 8.3%, and 1 - 10 / 11.9 is 16%.
  expect(verdictWith("8900us", changeTo("9900us"))).toMatch(
    /^No recovery within 14 s: (15|16)\S*% of the messages that left "q" from 17 s to 24 s were dropped, against a loss of 8\S*% from 5 s to 10 s$/,
  );
});

it("keeps up if an existing loss rises by about one percentage point", () => {
  expect(verdictWith("8400us", changeTo("8500us"))).toMatch(/^Keeping up/);
});

it("does not tolerate a small loss if the baseline has none", () => {
  expect(verdictWith("5ms", changeTo("8300us"))).toMatch(/^No recovery.*messages of "q" keep being dropped$/);
});

it("recovers from a pause if the loss returns to its baseline", () => {
  expect(verdictWith("8400us", "{ at: 10s, pause: w, for: 1s }")).toMatch(/^Recovered/);
});

it.runIf(isThorough)("reports a lasting increase in loss that is within the tolerance", () => {
  // 1 - 10 / 10.1 is 1%, and 1 - 10 / 10.35 is 3.4%.
  const services =
    "q: { program: queue, consumer: w, prefetch: 1, maxLength: 5, overflow: drop-newest }, w: { serviceTime: 8100us }";
  const clients = "p: { calls: q, rate: 100/s, arrivals: constant, mix: { write: 1 }, keys: 100 }";
  expect(
    verdictOf(services, clients, "{ at: 30s, reconfigure: w, to: { serviceTime: 8350us } }", 60),
  ).toMatch(
    /persists, and 3\.[345]% of the messages that left "q" from 45 s to 60 s were dropped, against a loss of (0\.9|1|1\.1)% /,
  );
});

it("counts a message that is processed twice as one success", () => {
  // Each message outlasts its visibility timeout and uses both prefetch credits for 27 ms, so 37 of the 100 per second
  // get through.
  const verdict = verdictOf(
    "q: { program: queue, consumer: w, prefetch: 2, visibilityTimeout: 15ms, maxLength: 5, overflow: drop-newest }, w: { concurrency: 10, serviceTime: 19ms }",
    "p: { calls: q, rate: 100/s, arrivals: constant, mix: { write: 1 }, keys: 100 }",
    changeTo("25ms"),
    24,
  );
  expect(verdict).toMatch(/^No recovery within 14 s: 63% of the messages/);
});

it.each([
  ["maxPollRecords: 1", "crash: w1, for: 1s"],
  ["maxPollRecords: 8", "crash: w1, for: 1s"],
  ["commit: before", "admin: q, command: replay"],
])("counts each message of a stream once with %s and %s", (option, fault) => {
  const run = createRun(
    open(`lightcone: 2
title: T
services:
  q: { program: stream, partitions: 2, consumerGroups: { g: { consumer: w, ${option} } } }
  w: { concurrency: 8, serviceTime: exponential(10ms) }
clients: { p: { calls: q, rate: 50/s, maxOperations: 200, mix: { write: 1 }, keys: 100 } }
faults: [{ at: 3s, ${fault} }]
checks: []
metrics: [messages-processed]
run: { until: 20s }`),
  );
  run.advance();
  const { completed, dropped } = sampledSystems(run.cluster).find(({ name }) => name === "q")!;
  expect(run.result().metrics["messages-processed"]).toBeGreaterThan(300);
  expect([completed.at(-1), dropped.at(-1)]).toEqual([200, 0]);
});

/** Returns the totals of a stream that receives 200 messages and processes them out of order. */
function streamTotals(retention: number, group: string, faults: string, seconds: number) {
  const run = createRun(
    open(`lightcone: 2
title: T
services:
  q: { program: stream, partitions: 1, retention: { messages: ${retention} }, consumerGroups: { g: { consumer: w, maxPollRecords: 20, ${group} } } }
  w: { concurrency: 20, serviceTime: exponential(300ms) }
clients: { p: { calls: q, rate: 50/s, maxOperations: 200, mix: { write: 1 }, keys: 100 } }
faults: [${faults}]
checks: []
metrics: [messages-processed]
run: { until: ${seconds}s }`),
  );
  run.advance();
  const { completed, dropped } = sampledSystems(run.cluster).find(({ name }) => name === "q")!;
  const processed = run.result().metrics["messages-processed"];
  return { processed, finished: completed.at(-1)!, lost: dropped.at(-1)! };
}

it("counts a stream message when it is processed, even if an earlier one is still in flight", () => {
  const { processed, finished } = streamTotals(200, "commit: after", "", 2);
  expect(finished).toBe(processed);
});

it.each([
  [20, "commit: after", "crash: w1, for: 1s"],
  [200, "commit: after", "crash: w1, for: 1s"],
  [200, "commit: after", "crash: q, for: 1s"],
  [20, "commit: after", "admin: q, command: replay"],
  [200, "commit: before", "admin: q, command: replay"],
])(
  "counts each message as either finished or lost with a retention of %i, %s and %s",
  (retention, group, fault) => {
    const { finished, lost } = streamTotals(retention, group, `{ at: 2s, ${fault} }`, 30);
    expect(finished + lost).toBe(200);
  },
);

it("does not mistake random bursts of loss for an increase", () => {
  // Only the pauses cause loss, and the change does not affect them.
  const verdict = verdictOf(
    "q: { program: queue, consumer: w, prefetch: 1, maxLength: 5, overflow: drop-newest }, w: { serviceTime: 1ms, pauses: { interval: exponential(3s), duration: 130ms } }",
    "p: { calls: q, rate: 100/s, arrivals: constant, mix: { write: 1 }, keys: 100 }",
    "{ at: 10s, reconfigure: w, to: { maxInFlight: 100 } }",
    24,
  );
  expect(verdict).toMatch(/^Keeping up/);
  expect(verdict).not.toContain("dropped");
});

it.each([
  ["", /^Recovery inconclusive: \d+ more deliveries of "q" became unconfirmed .*State the acceptable loss/],
  [", for: 5s", /^Recovered immediately/],
])("does not keep up while at-most-once deliveries keep getting no response: %s", (end, verdict) => {
  expect(
    verdictOf(
      "q: { program: queue, consumer: w, delivery: at-most-once, visibilityTimeout: 100ms, prefetch: 500 }, w: { replicas: 2, serviceTime: 1ms }",
      "p: { calls: q, rate: 10/s, mix: { write: 1 }, keys: 100 }",
      `{ at: 10s, packet-loss: [q1, w], probability: 20%${end} }`,
      60,
    ),
  ).toMatch(verdict);
});

it("recovers if deliveries become unconfirmed no faster than in the baseline", () => {
  const run = createRun(
    open(`lightcone: 2
title: T
services: { q: { program: queue, consumer: w, delivery: at-most-once, visibilityTimeout: 100ms, prefetch: 500 }, w: { serviceTime: 1ms } }
clients: { p: { calls: q, rate: 50/s, mix: { write: 1 }, keys: 100 } }
network: { links: [{ from: q1, to: w1, loss: 5% }] }
faults: [{ at: 20s, pause: w1, for: 50ms }]
run: { until: 60s }`),
  );
  run.advance();
  expect(run.result().recovery?.kind).toBe("recovered");
});

it.each([
  [70, /^Recovery inconclusive: .* became unconfirmed .*Increase run.until$/],
  [120, /^(Caught up|Recovered) after/],
])("waits for the visibility timeouts from a past fault to expire, in a run of %i s", (seconds, verdict) => {
  expect(
    verdictOf(
      "q: { program: queue, consumer: w, delivery: at-most-once, prefetch: 500 }, w: { replicas: 2, serviceTime: 1ms }",
      "p: { calls: q, rate: 10/s, mix: { write: 1 }, keys: 100 }",
      "{ at: 20s, cut: [q1, w1], for: 2s }",
      seconds,
    ),
  ).toMatch(verdict);
});

it.each([21, 22])("does not mistake late responses for a loss in a run of %i s", (seconds) => {
  // 4% of the responses arrive after the visibility timeout, and none is lost.
  const verdict = verdictOf(
    "q: { program: queue, consumer: w, delivery: at-most-once, visibilityTimeout: 200ms, prefetch: 500 }, w: { concurrency: 500, serviceTime: 30ms }",
    "p: { calls: q, rate: 200/s, arrivals: constant, mix: { write: 1 }, keys: 100 }",
    "{ at: 10s, reconfigure: w, to: { serviceTime: exponential(60ms) } }",
    seconds,
  );
  expect(verdict).toMatch(/^Keeping up/);
});
