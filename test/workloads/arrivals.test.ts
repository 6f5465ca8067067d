import { describe, expect, it } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import type { RecordedEntry } from "../../src/runtime/index.ts";
import { createRun, parseScenario } from "../../src/scenario/index.ts";
import { metricsOf } from "../services/harness.ts";

function historyOf(workload: string, network = "{ latency: 1ms }", until = "200s"): RecordedEntry[] {
  const text = `lightcone: 2\ntitle: T\ncluster: { program: raft, nodes: 1 }\nnetwork: ${network}\nworkload: ${workload}\nrun: { until: ${until} }\n`;
  const parsed = parseScenario(text, "f.yaml");
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const run = createRun(parsed.value);
  run.advance();
  return valuesOf(run.cluster.history);
}

const invocations = (history: readonly RecordedEntry[]): RecordedEntry[] =>
  history.filter(({ type }) => type === "invoke");

function gapsMs(entries: readonly RecordedEntry[]): number[] {
  return entries.slice(1).map(({ timeUs }, index) => (timeUs - entries[index]!.timeUs) / 1000);
}

describe("arrivals", () => {
  it("in an open loop have the group's total rate and exponential gaps", () => {
    const begun = invocations(historyOf("{ clients: 4, rate: 50/s, from: 1s }"));
    expect(begun.length / 199).toBeGreaterThan(50 - 4 * Math.sqrt(50 / 199));
    expect(begun.length / 199).toBeLessThan(50 + 4 * Math.sqrt(50 / 199));
    const gaps = gapsMs(begun);
    const mean = gaps.reduce((sum, gap) => sum + gap, 0) / gaps.length;
    const variance = gaps.reduce((sum, gap) => sum + (gap - mean) ** 2, 0) / gaps.length;
    expect(Math.sqrt(variance) / mean).toBeGreaterThan(0.95);
    expect(Math.sqrt(variance) / mean).toBeLessThan(1.05);
    // A fraction 1/e of an exponential distribution lies above its mean.
    expect(gaps.filter((gap) => gap > mean).length / gaps.length).toBeCloseTo(Math.exp(-1), 1);
  });

  it("can be constant", () => {
    const begun = invocations(
      historyOf("{ rate: 10/s, arrivals: constant, until: 5s }", "{ latency: 1ms }", "10s"),
    );
    expect(begun.length).toBe(49);
    expect(new Set(gapsMs(begun))).toEqual(new Set([100]));
  });

  it("in an open loop continue regardless of earlier outcomes", () => {
    const history = historyOf(
      "{ rate: 20/s, arrivals: constant, policy: { preset: failover, timeout: 1s, deadline: 1s } }",
      "{ latency: 1ms, clients: { loss: 1 } }",
      "5s",
    );
    const begun = invocations(history);
    expect(begun.length).toBe(100);
    expect(new Set(begun.map(({ process }) => process)).size).toBeGreaterThan(19);
  });

  it("in a closed loop wait for the response and then for the think time", () => {
    const history = historyOf(
      "{ clients: 1, thinkTime: 30ms, mix: { write: 1 } }",
      "{ latency: 10ms }",
      "10s",
    );
    const answered = history.filter(({ type }) => type === "ok");
    const begun = invocations(history).slice(1);
    begun.forEach(({ timeUs }, index) => expect(timeUs - answered[index]!.timeUs).toBe(30_000));
    expect(new Set(history.map(({ process }) => process))).toEqual(new Set([0]));
  });

  it("follow the operation mix", () => {
    const begun = invocations(historyOf("{ rate: 100/s, mix: { read: 6, write: 3, cas: 1 } }"));
    const share = (f: string): number => begun.filter((entry) => entry.f === f).length / begun.length;
    expect(share("read")).toBeCloseTo(0.6, 1);
    expect(share("write")).toBeCloseTo(0.3, 1);
    expect(share("cas")).toBeCloseTo(0.1, 1);
  });

  it("respect maxOperations, from and until", () => {
    const limited = invocations(
      historyOf("{ clients: 3, rate: 100/s, maxOperations: 5, overrides: { c2: { maxOperations: 0 } } }"),
    );
    expect(limited).toHaveLength(10);
    const timed = invocations(historyOf("{ rate: 100/s, from: 1s, until: 2s }"));
    expect(Math.min(...timed.map(({ timeUs }) => timeUs))).toBeGreaterThanOrEqual(1_000_000);
    expect(Math.max(...timed.map(({ timeUs }) => timeUs))).toBeLessThan(2_000_000);
  });

  it("are independent of the system's behavior, so variants get the same load", () => {
    const of = (network: string): unknown[] =>
      invocations(
        historyOf("{ clients: 2, rate: 30/s, keys: 3, mix: { read: 1, write: 1 } }", network, "20s"),
      ).map(({ timeUs, f, key, value }) => [timeUs, f, key, value]);
    expect(of("{ latency: 1ms }")).toEqual(of("{ latency: 80ms, loss: 0.3 }"));
  });
});

describe("the rate of an open loop", () => {
  const measure = (metric: string, load: string, faults = "", until = "10s", work = "5ms"): number =>
    metricsOf(
      [metric],
      `s: { serviceTime: ${work} }`,
      `p: { calls: s, ${load} }`,
      `faults: [${faults}]`,
      until,
    )[0]!;

  it.each([
    ["rate: [[0s, 50/s], [5s, 100/s]]", ""],
    ["rate: 50/s", "{ at: 1234ms, load: p, to: 100/s, ramp: 1s, for: 3s }"],
    ["rate: 50/s", "{ at: 1s, load: p, to: 0/s, for: 1s }"],
  ])("keeps the constant arrivals of a group evenly spaced: %s %s", (rate, faults) => {
    // The gaps are at least 10 ms, so no request waits.
    expect(measure("latency max", `count: 10, arrivals: constant, ${rate}`, faults)).toBe(5);
  });

  it("keeps the progress toward the next constant arrival when the load changes", () => {
    const faults = "{ at: 0s, every: 200ms, load: p, to: 3/s, for: 100ms }";
    expect(measure("operations", "arrivals: constant, rate: 1/s", faults, "10050ms")).toBe(20);
  });

  it.each(["", ", { at: 2s, load: p, to: 100/s }"])(
    "skips the arrivals of a pause and stays evenly spaced%s",
    (load) => {
      const group = "count: 10, arrivals: constant, rate: 100/s";
      const faults = `{ at: 1003ms, pause: p, for: 2s }${load}`;
      expect(measure("operations from 3003ms to 4003ms", group, faults)).toBe(100);
      expect(measure("operations from 4s to 5s", group, faults)).toBe(100);
      expect(measure("latency max from 4s", group, faults)).toBe(5);
    },
  );

  it.each([
    "rate: 100/s",
    "rate: 100/s, arrivals: constant",
    "rate: 100/s, from: 2s",
    "rate: [[0s, 90/s], [6s, 110/s]]",
  ])("resumes 1,000 paused clients without a burst: %s", (load) => {
    const faults = "{ at: 1003ms, pause: p, for: 2s }";
    const count = (span: string) => measure(`operations ${span}`, `count: 1000, ${load}`, faults);
    expect(count("from 1003ms to 3003001us")).toBe(0);
    // Three standard deviations of a Poisson count.
    expect(Math.abs(count("from 3003ms to 4003ms") - 100)).toBeLessThan(30);
  });

  it("resumes with a ramp after it dropped to zero at the time of an arrival", () => {
    const faults = "{ at: 1s, load: p, to: 0/s }, { at: 2s, load: p, to: 10/s, ramp: 2s }";
    expect(measure("operations from 4050ms to 9050ms", "arrivals: constant, rate: 1/s", faults)).toBe(50);
  });

  it.each([
    // The ramp has ended, or rises from 50/s to 70/s in the span.
    ["2s", 110 * 2],
    ["10s", 60 * 2],
  ])("returns to an earlier load with a ramp of %s when a spike ends", (over, expected) => {
    const faults = `{ at: 0s, load: p, to: 110/s, ramp: ${over} }, { at: 3s, load: p, to: 190/s, for: 1s }`;
    expect(measure("operations from 4s to 6s", "arrivals: constant, rate: 10/s", faults)).toBe(expected);
  });

  it("is not changed by rounding gaps to microseconds", () => {
    expect(measure("operations", "arrivals: constant, rate: 30000/s", "", "100ms", "0")).toBe(3000);
    expect(measure("operations", "arrivals: constant, rate: 400000/s", "", "5ms", "0")).toBe(2000);
    const poisson = measure("operations", "rate: 5000000/s", "", "500us", "0");
    expect(Math.abs(poisson - 2500)).toBeLessThan(4 * Math.sqrt(2500));
  });
});
