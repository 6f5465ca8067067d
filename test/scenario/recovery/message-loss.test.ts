import { expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { sampledSystems } from "../../../src/scenario/metrics/recovery/recovery-evidence.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";

/** The consumer takes one message per `work` plus a round trip of 2 ms, and the queue drops the rest of the 100 per second. */
function verdictWith(work: string, fault: string): string {
  return verdictOf(
    `q: { program: queue, calls: w, prefetch: 1, room: 5, overflow: drop-newest }, w: { work: ${work} }`,
    "p: { calls: q, rate: 100/s, arrivals: constant, mix: { write: 1 }, keys: 100 }",
    fault,
    24,
  );
}

const changeTo = (work: string): string => `{ at: 10s, change: w, to: { work: ${work} } }`;

it("does not recover if the loss rises by more than 5 points, although it does not double", () => {
  // 1 - 10 / 10.9 is 8.3%, and 1 - 10 / 11.9 is 16%.
  expect(verdictWith("8900us", changeTo("9900us"))).toMatch(
    /^No recovery within 14 s: (15|16)\S*% of the messages that left "q" from 17 s to 24 s were dropped, against a loss of 8\S*% from 5 s to 10 s$/,
  );
});

it("keeps up if a loss from before the change rises by about one point", () => {
  expect(verdictWith("8400us", changeTo("8500us"))).toMatch(/^Keeping up/);
});

it("does not tolerate a small loss if the baseline has none", () => {
  expect(verdictWith("5ms", changeTo("8300us"))).toMatch(/^No recovery.*messages of "q" keep being dropped$/);
});

it("recovers from a pause if the loss returns to its baseline", () => {
  expect(verdictWith("8400us", "{ at: 10s, pause: w, for: 1s }")).toMatch(/^Recovered/);
});

it("reports a lasting rise of the loss within the tolerance", () => {
  // 1 - 10 / 10.1 is 1%, and 1 - 10 / 10.35 is 3.4%.
  const services =
    "q: { program: queue, calls: w, prefetch: 1, room: 5, overflow: drop-newest }, w: { work: 8100us }";
  const clients = "p: { calls: q, rate: 100/s, arrivals: constant, mix: { write: 1 }, keys: 100 }";
  expect(verdictOf(services, clients, "{ at: 30s, change: w, to: { work: 8350us } }", 60)).toMatch(
    /persists, and 3\.[345]% of the messages that left "q" from 45 s to 60 s were dropped, against a loss of (0\.9|1|1\.1)% /,
  );
});

it("counts a message that is processed twice as one success", () => {
  // Each message outlasts its lease and holds both credits for 27 ms, so 37 of the 100 per second get through.
  const verdict = verdictOf(
    "q: { program: queue, calls: w, prefetch: 2, lease: 15ms, room: 5, overflow: drop-newest }, w: { slots: 10, work: 19ms }",
    "p: { calls: q, rate: 100/s, arrivals: constant, mix: { write: 1 }, keys: 100 }",
    changeTo("25ms"),
    24,
  );
  expect(verdict).toMatch(/^No recovery within 14 s: 63% of the messages/);
});

it.each([
  ["inFlight: 1", "crash: w1, for: 1s"],
  ["inFlight: 8", "crash: w1, for: 1s"],
  ["commit: before", "ask: q, to: replay"],
])("counts each message of a stream once with %s and %s", (option, fault) => {
  const run = createRun(
    open(`lightcone: 1
title: T
services:
  q: { program: stream, partitions: 2, groups: { g: { calls: w, ${option} } } }
  w: { slots: 8, work: exponential(10ms) }
clients: { p: { calls: q, rate: 50/s, operations: 200, mix: { write: 1 }, keys: 100 } }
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
    open(`lightcone: 1
title: T
services:
  q: { program: stream, partitions: 1, retention: { messages: ${retention} }, groups: { g: { calls: w, inFlight: 20, ${group} } } }
  w: { slots: 20, work: exponential(300ms) }
clients: { p: { calls: q, rate: 50/s, operations: 200, mix: { write: 1 }, keys: 100 } }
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

it("counts a message of a stream when it is processed, although an earlier one is still in flight", () => {
  const { processed, finished } = streamTotals(200, "commit: after", "", 2);
  expect(finished).toBe(processed);
});

it.each([
  [20, "commit: after", "crash: w1, for: 1s"],
  [200, "commit: after", "crash: w1, for: 1s"],
  [200, "commit: after", "crash: q, for: 1s"],
  [20, "commit: after", "ask: q, to: replay"],
  [200, "commit: before", "ask: q, to: replay"],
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
    "q: { program: queue, calls: w, prefetch: 1, room: 5, overflow: drop-newest }, w: { work: 1ms, pauses: { every: exponential(3s), for: 130ms } }",
    "p: { calls: q, rate: 100/s, arrivals: constant, mix: { write: 1 }, keys: 100 }",
    "{ at: 10s, change: w, to: { room: 100 } }",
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
      "q: { program: queue, calls: w, acknowledges: before, lease: 100ms, prefetch: 500 }, w: { replicas: 2, work: 1ms }",
      "p: { calls: q, rate: 10/s, mix: { write: 1 }, keys: 100 }",
      `{ at: 10s, lossy: [q1, w], probability: 20%${end} }`,
      60,
    ),
  ).toMatch(verdict);
});

it("recovers if deliveries become unconfirmed no faster than in the baseline", () => {
  const run = createRun(
    open(`lightcone: 1
title: T
services: { q: { program: queue, calls: w, acknowledges: before, lease: 100ms, prefetch: 500 }, w: { work: 1ms } }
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
])("waits for the leases of a past fault to expire, in a run of %i s", (seconds, verdict) => {
  expect(
    verdictOf(
      "q: { program: queue, calls: w, acknowledges: before, prefetch: 500 }, w: { replicas: 2, work: 1ms }",
      "p: { calls: q, rate: 10/s, mix: { write: 1 }, keys: 100 }",
      "{ at: 20s, cut: [q1, w1], for: 2s }",
      seconds,
    ),
  ).toMatch(verdict);
});

it.each([21, 22])("does not take late responses for a loss in a run of %i s", (seconds) => {
  // 4% of the responses arrive after the lease has expired, and none is lost.
  const verdict = verdictOf(
    "q: { program: queue, calls: w, acknowledges: before, lease: 200ms, prefetch: 500 }, w: { slots: 500, work: 30ms }",
    "p: { calls: q, rate: 200/s, arrivals: constant, mix: { write: 1 }, keys: 100 }",
    "{ at: 10s, change: w, to: { work: exponential(60ms) } }",
    seconds,
  );
  expect(verdict).toMatch(/^Keeping up/);
});
