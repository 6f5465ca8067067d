import { describe, expect, it } from "vitest";
import { verdictOf } from "./verdict.ts";

describe("a fault that would keep repeating after the run", () => {
  const SERVICE = "s: { concurrency: 100, serviceTime: 10ms }";
  const USERS = "c: { calls: s, rate: 20/s }";

  it("is not tolerated if its repetitions accumulate", () => {
    // The service time is 10 ms × 1.1^n after n repetitions, so it is unbounded.
    const slow = "at: 10s, slow-node: s1, factor: 1.1, every: 6s";
    expect(verdictOf(SERVICE, USERS, `{ ${slow} }`, 28)).toMatch(
      /^Recovery inconclusive: .*further repetitions .*set its "until"/,
    );
    expect(verdictOf(SERVICE, USERS, `{ ${slow}, until: 600s }`, 28)).toMatch(
      /^Recovery inconclusive: .*further repetitions .*Increase run.until$/,
    );
    expect(verdictOf(SERVICE, USERS, `{ ${slow}, until: 28s }`, 28)).toMatch(/^Keeping up/);
  });

  it("is not hidden by a temporary fault that also repeats", () => {
    const faults =
      "{ at: 5s, pause: s1, for: 10ms, every: 30s }, { at: 10s, slow-node: s1, factor: 1.1, every: 30s }";
    expect(verdictOf(SERVICE, USERS, faults, 25)).toMatch(
      /^Recovery inconclusive: .*"slow-node s1 ×1.1" keeps repeating/,
    );
  });

  it("can undo a lasting fault", () => {
    const faults = "{ at: 1s, restart: s1, every: 30s }, { at: 10s, crash: s1 }";
    expect(verdictOf(SERVICE, USERS, faults, 25)).toMatch(
      /^Recovery inconclusive: .*"restart s1" keeps repeating/,
    );
    expect(verdictOf(SERVICE, USERS, faults, 50)).toMatch(/^Recovered/);
  });

  it("qualifies a statement about the continuation", () => {
    const verdict = (every: string): string =>
      verdictOf(
        "s: { serviceTime: 10ms }",
        "c: { calls: s, rate: [[0s, 5/s], [30s, 5/s], [40s, 50/s]], policy: {} }",
        `{ at: 8s, pause: s1, for: 1s${every} }, { at: 10s, reconfigure: s, to: { serviceTime: 25ms } }`,
        25,
      );
    expect(verdict(", every: 30s")).toMatch(/continues to \d+s with no further fault repetitions, /);
    expect(verdict("")).toMatch(/continues to \d+s, /);
  });
});

describe("a lasting load change", () => {
  it("does not justify a higher latency if the load is lower", () => {
    const verdict = (service: string): string =>
      verdictOf(
        `s: { concurrency: 10, serviceTime: 10ms${service} }`,
        "c: { calls: s, rate: 200/s, arrivals: constant, mix: { read: 100 }, policy: { timeout: 30s } }",
        "{ at: 60s, load: c, to: 1/s }",
        120,
      );
    expect(verdict(", coldStart: 3s")).toMatch(/^No recovery .*the mean latency .* up from 12 ms/);
    expect(verdict("")).toBe("Recovered immediately: ");
  });

  it("reports the latency at a higher load", () => {
    // M/D/1 at a utilization of 0.6: 10 ms of service, 7.5 ms of waiting and 2 ms in the network.
    const verdict = verdictOf(
      "s: { concurrency: 1, serviceTime: 10ms }",
      "c: { calls: s, rate: 10/s, mix: { read: 100 } }",
      "{ at: 20s, load: c, to: 60/s }",
      60,
    );
    const [, meanMs] =
      /^Recovered immediately: the load change persists, and the mean latency .* is (\S+) ms, up from/.exec(
        verdict,
      )!;
    expect(Math.abs(Number(meanMs) - 19.5)).toBeLessThan(2);
  });
});

it("names a growing queue even if the number of unacknowledged messages is falling", () => {
  expect(
    verdictOf(
      "q: { program: queue, consumer: s, prefetch: 10000, delivery: at-most-once }, s: { concurrency: 1, serviceTime: 10ms }",
      "c: { calls: q, rate: 50/s, keys: 100, mix: { write: 100 } }",
      "{ at: 10s, cut: [q1, s1] }",
      60,
    ),
  ).toMatch(
    /: the backlog of "q" grew .* to 954 at 60 s, but the number of unacknowledged messages of "q" fell/,
  );
});
