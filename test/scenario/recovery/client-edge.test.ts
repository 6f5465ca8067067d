import { describe, expect, it } from "vitest";
import { createRun, type Recovery } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

describe.each(["full", "least"] as const)("with record: %s", (record) => {
  function recoveryOf(services: string, clients: string, fault: string, seconds = 30): Recovery {
    const text = `lightcone: 2\ntitle: T\nservices: { ${services} }\nclients: { p: { calls: s, mix: { read: 1 }, ${clients} } }\nfaults: [{ at: 10s, ${fault} }]\nchecks: []\nrun: { until: ${seconds}s }`;
    const run = createRun(open(text), { record, analyzesRecovery: true });
    run.advance();
    return run.result().recovery!;
  }

  const closedLoop = (nodes: number): string => `count: ${nodes}, thinkTime: 50ms, policy: { timeout: 1s }`;

  it.each([1, 3])("does not recover while %d of 10 closed-loop clients are partitioned", (count) => {
    const names = ["p1", "p2", "p3"].slice(0, count).join(", ");
    const recovery = recoveryOf("s: { serviceTime: 1ms }", closedLoop(10), `cut: [[${names}], s1]`, 20);
    expect(recovery.kind).toBe("not-recovered");
    // Each of them waits for 1 s out of every 1.05 s.
    const percent = /spend ([\d.]+)% of their time/.exec(JSON.stringify(recovery))![1];
    expect(Math.abs(Number(percent) - (10 * count) / 1.05)).toBeLessThan(1);
  });

  it("recovers if the cut heals", () => {
    const healed = recoveryOf(
      "s: { serviceTime: 1ms }",
      closedLoop(10),
      "cut: [[p1, p2, p3], s1], for: 3s",
      20,
    );
    expect(healed.kind).toBe("recovered");
  });

  it("does not recover while 3 of 10 closed-loop clients are slow", () => {
    const fault = "slow-link: [[p1, p2, p3], s1], add: 150ms";
    expect(recoveryOf("s: { serviceTime: 50ms, concurrency: 20 }", closedLoop(10), fault).kind).toBe(
      "not-recovered",
    );
  });

  it("does not recover while the requests for a few keys pile up behind a lost fetch", () => {
    const services =
      "s: { program: cache, calls: d, singleFlight: true, ttl: 1s, policy: {} }, d: { serviceTime: 100ms, concurrency: 20 }";
    const kindAt = (seconds: number): string =>
      recoveryOf(services, "keys: 40, rate: 20/s, policy: {}", "crash: d1, for: 50ms", seconds).kind;
    expect(kindAt(30)).not.toBe("recovered");
    expect(kindAt(300)).toBe("not-recovered");
    const timingOut = recoveryOf(
      services,
      "keys: 40, rate: 20/s, policy: { timeout: 1s }",
      "crash: d1, for: 50ms",
      100,
    );
    expect(timingOut.kind).not.toBe("recovered");
  });
});
