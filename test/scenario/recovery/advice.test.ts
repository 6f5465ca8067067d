import { expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { open, resultOf } from "../open.ts";
import { verdictOf } from "./verdict.ts";

const READS = "calls: s, rate: 50/s, arrivals: constant, mix: { read: 1 }";
const scenario = (services: string, clients: string, rest: string) =>
  open(`lightcone: 2\ntitle: T\nservices: { ${services} }\nclients: { ${clients} }\nchecks: []\n${rest}`);

it("does not count requests in flight as failures of the control run", () => {
  // Without a timeout or a limit on the queue, no request can fail.
  const verdict = verdictOf(
    "s: { concurrency: 1, serviceTime: 10ms }",
    "p: { calls: s, count: 2, thinkTime: 100ms, policy: {} }, z: { calls: s, count: 200, thinkTime: 100ms, from: 10s, policy: {} }",
    "{ at: 10s, pause: s1, for: 1s }",
    40,
  );
  expect(verdict).toContain("without the fault");
  expect(verdict).not.toMatch(/failed|succeed/);
});

it("advises a later end for a time span that ends too early", () => {
  const { whyUnknown, metrics } = resultOf(
    scenario(
      "s: { concurrency: 1, serviceTime: 10ms }",
      `p: { ${READS}, policy: { timeout: 1s } }`,
      "faults: [{ at: 10s, pause: s1, for: 5s }]\nrun: { until: 30s }\nmetrics: [recovered to 9s, recovered to 12s, recovered to 17s, recovered to 28s]",
    ),
  );
  expect(whyUnknown!["recovered to 9s"]).toBe("no fault or load change starts before 9 s");
  expect(whyUnknown!["recovered to 12s"]).toMatch(/Increase "to"$/);
  expect(whyUnknown!["recovered to 17s"]).toMatch(/Increase "to"$/);
  expect(metrics["recovered to 28s"]).toBe(1);
});

it("does not advise a longer run if the time before a harmless fault is too short", () => {
  const { whyUnknown, metrics } = resultOf(
    scenario(
      "s: { concurrency: 4, serviceTime: 10ms }",
      `p: { ${READS} }`,
      "faults: [{ at: 10s, pause: s1, for: 1ms }]\nrun: { until: 20s }\nmetrics: [recovered from 9s, recovered from 10s]",
    ),
  );
  expect(whyUnknown!["recovered from 9s"]).toMatch(/at 10 s .*Set "from" to the start of that fault$/);
  expect(metrics["recovered from 10s"]).toBe(1);
});

it("reports the failures without advising a longer run if a fraction of the calls go to a down system", () => {
  const verdict = verdictOf(
    "s: { concurrency: 10, serviceTime: 5ms, calls: { to: d, probability: 1% }, policy: { timeout: 100ms } }, d: { serviceTime: 5ms }",
    `p: { ${READS} }`,
    "{ at: 10s, crash: d1 }",
    40,
  );
  expect(verdict).toMatch(
    /"d" is still down or paused, and \d\d? of the 1,(49\d|500) completed .*own objective$/,
  );
});

it.each([
  // The 250 requests during the outage time out after 1 s and back off for 25 s, so those from its last second are not
  // retried by 40 s.
  [
    40,
    /^Recovered immediately: new requests succeed, but (49|5[01]) of the 25[01] requests in flight at 15 s had not completed by 40 s$/,
  ],
  [
    50,
    /^Recovered immediately: the 25[01] requests in flight at 15 s took until 40\.992 s to succeed or fail$/,
  ],
])("reports requests that are still in backoff after the recovery, in a run of %i s", (seconds, verdict) => {
  const clients = `p: { ${READS}, policy: { timeout: 1s, retry: { maxAttempts: 2, initialBackoff: 25s, maxBackoff: 60s, jitter: 100% } } }`;
  expect(
    verdictOf(
      "s: { concurrency: 10, serviceTime: 10ms }",
      clients,
      "{ at: 10s, crash: s1, for: 5s }",
      seconds,
    ),
  ).toMatch(verdict);
});

it.each([
  ["s1", /^No fault had an effect/],
  ["d1", /^Recovery inconclusive: s1 still serves data/],
])("waits for a TTL only if the cache can hide the slowdown of %s", (node, verdict) => {
  const services = "s: { program: cache, calls: d, ttl: 1h }, d: { serviceTime: 10ms }";
  expect(
    verdictOf(services, `p: { ${READS}, keys: 5 }`, `{ at: 10s, slow-node: ${node}, factor: 10 }`, 20),
  ).toMatch(verdict);
});

it("does not name an unrelated timer when it reports a growing backlog", () => {
  const { summary } = resultOf(
    scenario(
      "q: { program: queue, consumer: s, prefetch: 10000 }, s: { concurrency: 1, serviceTime: 10ms }",
      "p: { calls: q, rate: 200/s, mix: { write: 1 } }",
      "run: { until: 10s }",
    ),
  );
  expect(JSON.stringify(summary)).toContain("Backlog is still growing");
  expect(JSON.stringify(summary)).not.toContain("timer");
});

it.each([
  ["{ at: 5s, pause: s, for: 2s }, { at: 25s, crash: s }", 20],
  ["{ at: 5s, crash: s }, { at: 25s, restart: s }", 20],
  ["{ at: 5s, reconfigure: s, to: { serviceTime: 11ms } }, { at: 25s, pause: s }", 20],
  ["{ at: 5s, crash: s }", 12],
])("gives a metric with `to` the value of a run that stops there: %s", (faults, seconds) => {
  const valuesOf = (suffix: string, until: number): unknown[] => {
    const opened = open(
      `lightcone: 2\ntitle: T\nservices: { s: { serviceTime: 10ms } }\nclients: { p: { calls: s, rate: 20/s, policy: { timeout: 1s } } }
faults: [${faults}]\nchecks: []\nmetrics: [recovered${suffix}, recovery-time${suffix}]\nrun: { until: 30s }`,
    );
    const run = createRun(opened, { untilUs: until * 1e6 });
    run.advance();
    return Object.values(run.result().metrics);
  };
  expect(valuesOf(` to ${seconds}s`, 30)).toEqual(valuesOf("", seconds));
});

it.each([
  ["rate: 20/s", "[]", "the run has no fault or load change"],
  [
    "script: [{ at: 1ms, client: p1, read: x }]",
    "[{ at: 1ms, pause: s, for: 1ms }]",
    "no client has a rate or a think time",
  ],
])("explains why a run with { %s } and the faults %s has no recovery metrics", (load, faults, reason) => {
  const { whyUnknown } = resultOf(
    open(
      `lightcone: 2\ntitle: T\nservices: { s: {} }\nclients: { p: { calls: s, ${load} } }\nfaults: ${faults}\nmetrics: [recovered, recovery-time]\nrun: { until: 2s }`,
    ),
  );
  expect(whyUnknown).toEqual({ recovered: reason, "recovery-time": reason });
});
