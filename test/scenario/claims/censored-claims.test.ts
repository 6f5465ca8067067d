import { describe, expect, it } from "vitest";
import { createRun, type RunResult, type Verdict } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

const service = (rate: string, policy: string, faults: string): string => `
services: { s: { serviceTime: 10ms } }
clients: { users: { calls: s, rate: ${rate}, mix: { read: 1 }, policy: { ${policy} } } }
faults: [${faults}]
checks: []
run: { until: 30s }`;

const CRASH = service("20/s", "timeout: 100ms", "{ at: 10s, crash: s1 }");

describe.each([undefined, "least"] as const)("record: %s", (record) => {
  function expectVerdicts(text: string, expected: Record<string, Verdict>, isObjective = false): RunResult {
    const claims = JSON.stringify(
      Object.keys(expected).map((claim) => ({ description: claim, expect: claim })),
    );
    const run = createRun(
      open(`lightcone: 2\ntitle: Test\n${text}\nclaims: ${claims}`),
      record && { record },
    );
    run.advance();
    const result = run.result({ isObjective });
    expect(
      Object.fromEntries(result.claims.map(({ description, verdict }) => [description, verdict])),
    ).toEqual(expected);
    return result;
  }

  it("does not confirm a bound on a latency component while requests wait for a paused service", () => {
    const { claims } = expectVerdicts(service("20/s", "", "{ at: 10s, pause: s1 }"), {
      "metric(queue-time) < 50ms": "unknown",
      "metric(store-time) < 50ms": "unknown",
      "metric(latency sd) < 60s": "unknown",
      "metric(service-time) > 5ms": "valid",
      "metric(queue-time, to=9s) < 50ms": "valid",
      "metric(queue-time) != none": "valid",
    });
    expect(claims[0]!.found).toContain("the requests in flight at the end can raise it without limit");
  });

  it("does not mistake the age of a backlog for its final latency", () => {
    // At twice the capacity, a request that starts at time t has latency t. The final mean is 15 s, and the mean of the
    // completed half is 7.5 s.
    expectVerdicts(service("200/s", "", ""), {
      "metric(latency mean) < 10s": "unknown",
      "not (metric(latency mean) >= 10s)": "unknown",
      "metric(latency p90) < 20s": "unknown",
      "metric(latency mean) < 1s": "invalid",
      "metric(latency p25) < 5s": "unknown",
      "metric(latency p25) < 10s": "valid",
    });
  });

  it("decides latency claims in a healthy run", () => {
    expectVerdicts(service("50/s", "", ""), {
      "metric(latency mean) < 100ms and metric(latency max) < 1s": "valid",
      "metric(queue-time) < 100ms and metric(backoff-time) == 0ms": "valid",
    });
  });

  it("does not confirm a bound on a message age that is still rising", () => {
    const queue = (fault: string): string => `
services: { q: { program: queue, consumer: w }, w: { serviceTime: 10ms } }
clients: { users: { calls: q, rate: 20/s, mix: { write: 1 } } }
faults: [{ at: 10s, pause: w1${fault} }]
checks: []
run: { until: 30s }`;
    expectVerdicts(queue(""), {
      "metric(queue-age max) < 60s": "unknown",
      "metric(queue-age max) > 5s": "valid",
      "metric(queue-age max, to=30s) < 60s": "valid",
    });
    expectVerdicts(queue(", for: 5s"), { "metric(queue-age max) < 60s": "valid" });
  });

  it.each([false, true])(
    "bounds the time until an event that did not happen (search objective: %s)",
    (isObjective) => {
      expectVerdicts(
        CRASH,
        {
          "metric(recovery-time) > 5s": "valid",
          "not (metric(recovery-time) > 5s)": "invalid",
          "metric(recovery-time) <= 5s": "invalid",
          "metric(recovery-time) == 5s": "invalid",
          "metric(recovery-time) > 21s": "unknown",
          "metric(recovery-time) < 21s": "unknown",
          "metric(recovery-time) == none": "valid",
          "metric(recovery-time) / 2 + 1s > 10s": "valid",
          "metric(recovery-time) / 2 + 1s > 12s": "unknown",
          "30s - metric(recovery-time) < 11s": "valid",
          "-metric(recovery-time) < -5s": "valid",
          "metric(time-until queue-length >= 1000) > 29s": "valid",
          "metric(time-until queue-length >= 1000, from=20s) > 11s": "unknown",
        },
        isObjective,
      );
    },
  );

  it("uses three-valued logic for other missing values", () => {
    const missing = "metric(latency p99 from 12s to 20s)";
    expectVerdicts(CRASH, {
      [`${missing} > 50ms`]: "unknown",
      [`not (${missing} > 50ms)`]: "unknown",
      [`${missing} != 50ms`]: "unknown",
      [`${missing} == ${missing}`]: "unknown",
      [`${missing} == none`]: "valid",
      [`${missing} == none or ${missing} < 50ms`]: "valid",
      [`${missing} != none and ${missing} < 50ms`]: "invalid",
      "metric(time-until consumer-lag) > 1s": "unknown",
      "metric(time-to-leader) > 1s": "unknown",
    });
    expectVerdicts(CRASH, { [`${missing} < 50ms`]: "invalid" }, true);
  });

  it("bounds the time until an alert that did not fire", () => {
    expectVerdicts(service("20/s", "", "{ at: 10s, pause: s1, for: 100ms }"), {
      "metric(time-to-detect 1h) > 19s": "valid",
      "metric(time-to-detect 1h) > 21s": "unknown",
    });
  });

  it("bounds the time to a new leader from the loss of the old one", () => {
    const raft = (faults: string): string =>
      `cluster: { program: raft, nodes: 3 }\nfaults: [${faults}]\nchecks: []\nrun: { until: 5s }`;
    expectVerdicts(raft("{ at: 2s, crash: n1 }, { at: 2s, crash: n2 }, { at: 2s, crash: n3 }"), {
      "metric(time-to-leader) > 2.9s and metric(time-to-leader-known) > 2.9s": "valid",
      "metric(time-to-leader) > 3.1s": "unknown",
    });
    expectVerdicts(raft(""), { "metric(time-to-leader, from=2s) > 1s": "unknown" });
  });
});
