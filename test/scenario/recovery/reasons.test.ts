import { expect, it } from "vitest";
import { formatRecovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";

it("states the measured backlog if it has no established trend", () => {
  expect(
    verdictOf(
      "q: { program: stream, partitions: 1, groups: { g: { calls: s, maxPoll: 100ms } } }, s: { work: 5ms, slots: 4 }",
      "p: { calls: q, rate: 0.5/s, keys: 100, mix: { write: 1 } }",
      "{ at: 30s, change: s, to: { work: 200ms } }",
      45,
    ),
  ).toMatch(/"q" is \d+ at 45 s, with a recent mean of \d+ against a baseline of 0$/);
});

it.each([
  ["behind", /^Keeping up: .*delivery by "q" may be slower/],
  ["around", /^Recovered immediately/],
])("reports a cache with writes: %s under a lasting change", (writes, verdict) => {
  expect(
    verdictOf(
      `q: { program: cache, calls: s, writes: ${writes} }, s: { work: 5ms, slots: 4 }`,
      "p: { calls: q, rate: 20/s, keys: 1, mix: { write: 1 } }",
      "{ at: 5s, change: s, to: { work: 6ms } }",
      15,
    ),
  ).toMatch(verdict);
});

it("says only once that a paused client has stopped", () => {
  expect(
    verdictOf(
      "s: { slots: 4, work: 10ms }",
      "p: { calls: s, rate: 50/s, policy: { timeout: 1s } }",
      "{ at: 10s, pause: p1 }",
      30,
    ),
  ).toMatch(/p1 has stopped, so its requests are missing from the load\. Keep the clients sending/);
});

it("does not advise a longer run if some clients stay paused", () => {
  expect(
    verdictOf("s: { work: 10ms }", "p: { calls: s, nodes: 2, rate: 50/s }", "{ at: 10s, pause: p1 }", 20),
  ).toMatch(/p1 has stopped.*Keep the clients sending/);
});

it("states a symptom of several operations once", () => {
  expect(
    verdictOf(
      "s: { slots: 4, work: 5ms }",
      "p: { calls: s, rate: 50/s }",
      "{ at: 5s, change: s, to: { work: 30ms } }",
      15,
    ),
  ).toMatch(
    /: the mean latency of \w+ requests of "p" is [^,]+, up from [^,]+, with the same symptom for \w+ and \w+ requests$/,
  );
});

it("calls a recovery time uncertain if the lookahead has a different one", () => {
  const run = createRun(
    open(`lightcone: 1
title: T
network: { latency: 1ms }
services: { s: { work: exponential(10ms) } }
clients: { p: { calls: s, rate: 50/s, mix: { read: 100 }, policy: {} } }
faults: [{ at: 10s, load: p, to: 90/s }]
run: { until: 30s }`),
    { seed: "3" },
  );
  run.advance();
  const { title, reason } = formatRecovery(run.result().recovery!);
  expect(title).toMatch(/^Recovered after/);
  expect(reason).toMatch(/^the recovery time is uncertain: it is 0 ?\S* if the run continues to /);
});
