import { describe, expect, it } from "vitest";
import { formatRecovery } from "../../../src/metrics/index.ts";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";
import { verdictOf } from "./verdict.ts";

describe("a client group that stops while a healthy one continues", () => {
  const verdict = (group: string, faults: string): string =>
    verdictOf(
      "s: { serviceTime: 10ms, concurrency: 4 }",
      `p: { calls: s, rate: 10/s, ${group} }, b: { calls: s, rate: 10/s }`,
      faults,
      40,
    );
  const cut = "{ at: 10s, cut: [p1, s1] }";

  it.each([
    ["soon after a lasting cut", "until: 12s", cut],
    ["long after it", "until: 20s", cut],
    ["with one of two clients cut off", "until: 20s, count: 2", cut],
    ["before a later fault", "until: 15s", `${cut}, { at: 20s, pause: s1, for: 1s }`],
  ])("is inconclusive if it stops %s", (_, group, faults) => {
    expect(verdict(group, faults)).toMatch(
      /^Recovery inconclusive: the last .*"p" failed, and no more were sent/,
    );
  });

  it.each([
    ["during a cut that heals", "until: 12s", "{ at: 10s, cut: [p1, s1], for: 5s }", /^Recovered/],
    [
      "under a harmless change",
      "until: 20s",
      "{ at: 10s, reconfigure: s, to: { serviceTime: 11ms } }",
      /^Keeping up/,
    ],
  ])("recovers if it stops %s", (_, group, faults, title) => {
    expect(verdict(group, faults)).toMatch(title);
  });

  it("makes the cut ineffective if it stops before the cut", () => {
    expect(verdict("until: 5s", cut)).toMatch(/^No fault had an effect/);
  });
});

describe("a rate curve that changes after the run", () => {
  // The change leaves a capacity of 40 requests per second.
  const direct = (finalRate: number): string =>
    verdictOf(
      "s: { serviceTime: 10ms }",
      `p: { calls: s, rate: [[0s, 5/s], [30s, 5/s], [40s, ${finalRate}/s]], policy: {} }`,
      "{ at: 10s, reconfigure: s, to: { serviceTime: 25ms } }",
      25,
    );
  // The change leaves a capacity of 6.7 messages per second.
  const queued = (points: string): string =>
    verdictOf(
      "q: { program: queue, consumer: w }, w: { serviceTime: 10ms }",
      `p: { calls: q, rate: [[0s, 10/s], ${points}], mix: { write: 100 }, keys: 200 }`,
      "{ at: 10s, reconfigure: w, to: { serviceTime: 150ms } }",
      25,
    );

  it("makes a recovery inconclusive only if it overloads the system", () => {
    expect(direct(50)).toMatch(
      /^Recovery inconclusive: all signals are normal or show no clear trend yet, but if the run continues to \d+s, .*(failed|overdue|latency|grew)/,
    );
    expect(direct(6)).toMatch(/^Keeping up/);
  });

  it("makes an overload inconclusive only if the change may end it", () => {
    expect(queued("[30s, 10/s], [100s, 1/s]")).toMatch(
      /^Recovery inconclusive: .*, but .*the signals are within their limits/,
    );
    expect(queued("[900s, 10/s], [910s, 1/s]")).toMatch(/^Recovery inconclusive: .*rate of p1 changes/);
    expect(queued("[30s, 10/s], [40s, 12/s]")).toMatch(/^No recovery/);
  });
});

describe("the reason for an inconclusive verdict", () => {
  it("does not contrast failures with a continuation that confirms them", () => {
    const run = createRun(
      open(
        "lightcone: 2\ntitle: T\nservices: { s: { serviceTime: 10ms } }\nclients: { p: { calls: s, rate: 2/min } }\nfaults: [{ at: 100s, crash: s }]\nrun: { until: 200s }",
      ),
    );
    run.advance();
    expect(formatRecovery(run.result().recovery!).reason).toMatch(
      /too small to decide; if the run continues to 400s, "s" is down or paused; 100% of/,
    );
  });

  it("reports requests without a timeout as overdue", () => {
    const services = "l: { program: load-balancer, calls: s }, s: { replicas: 30, serviceTime: 10ms }";
    expect(
      verdictOf(services, "p: { calls: l, rate: 20/s, policy: {} }", "{ at: 10s, crash: s1 }", 30),
    ).toMatch(/are overdue, against a limit/);
  });
});

describe("low-priority clients starved by a lasting load increase", () => {
  const verdict = (rate: number, think = "0ms"): string =>
    verdictOf(
      "s: { concurrency: 1, serviceTime: 10ms, queueDiscipline: priority }",
      `c: { calls: s, rate: 50/s, arrivals: constant, priority: 0, mix: { read: 1 }, policy: {} },
        d: { calls: s, count: 1, thinkTime: ${think}, priority: 9, mix: { read: 1 }, policy: {} }`,
      `{ at: 10s, load: c, to: ${rate}/s }`,
      60,
    );

  // The closed-loop client gets the remainder of the capacity of 100 requests per second.
  it.each([
    [99, 1],
    [99.8, 0.2],
  ])("are not recovered if a load of %d per second leaves them %d per second", (rate, left) => {
    expect(verdict(rate)).toContain(
      `Recovery inconclusive: the goodput of "d" is ${left} per second from 35 s to 60 s, against 50 per second`,
    );
  });

  it("are recovered if they keep most of their goodput", () => {
    expect(verdict(55)).toMatch(/^Recovered immediately/);
  });

  it("are reported as slower even if they complete few requests", () => {
    // The server is idle once every 4 s, and "d" thinks for 3 s of that period.
    expect(verdict(99.75, "3s")).toMatch(
      /the mean latency of requests of "d" from 35 s to 60 s is 1 s, up from 14 ms/,
    );
  });
});
