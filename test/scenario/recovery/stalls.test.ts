import { describe, expect, it } from "vitest";
import { createRun } from "../../../src/scenario/index.ts";
import { open } from "../open.ts";

const READS = "arrivals: constant, mix: { read: 1 }";
/** A fault that blocks the link from 10 s to 70 s. */
const DELAY = "{ at: 9950ms, slow-link: [c1, s1], add: 60s, for: 100ms }";
const DELAY_END = 'the end of "slow-link c1 to s1"';

function resultOf(client: string, faults: string, network = "fifo: true", until = 300) {
  const run = createRun(
    open(`lightcone: 2
title: T
services: { s: { serviceTime: 5ms, concurrency: 4 } }
clients: { c: { calls: s, ${client}, policy: {} } }
network: { latency: 1ms, ${network} }
faults: [${faults}]
metrics: [recovery-time, recovery-time to 31s]
run: { until: ${until}s }`),
  );
  run.advance();
  const { metrics, recovery } = run.result();
  return { recovery, timeMs: metrics["recovery-time"], timeTo31Ms: metrics["recovery-time to 31s"] };
}

it.each([
  ["a baseline of a few requests", 1, 10, 100],
  ["a baseline of a few requests and a long run", 1, 10, 600],
  ["no baseline", 1, 1, 600],
  ["rare requests", 0.1, 100, 600],
  ["rare requests and a long baseline", 0.1, 500, 1200],
])("counts the requests that wait behind a delayed message, with %s", (_, rate, sentAt, until) => {
  const fault = `{ at: ${sentAt * 1000 - 50}ms, slow-link: [c1, s1], add: 60s, for: 100ms }`;
  const { timeMs } = resultOf(`rate: ${rate}/s, arrivals: constant`, fault, "fifo: true", until);
  // The link is blocked for 60 s from the middle of the fault.
  expect(timeMs).toBeCloseTo(59_950, -2);
});

it("has no recovery time for a time span that ends during a stall", () => {
  expect(resultOf(`rate: 0.5/s, ${READS}`, DELAY).timeTo31Ms).toBeNull();
});

describe.each([
  ["harmless lasting", "slow-node: s1, factor: 1.1"],
  ["harmless temporary", "slow-node: s1, factor: 1.1, for: 3s"],
  // The latency is worse than in the control run, but within its limit.
  ["mild lasting", "slow-node: s1, factor: 2.5"],
  ["mild temporary", "slow-node: s1, factor: 2.5, for: 3s"],
])("a %s fault", (_, fault) => {
  it.each([12, 15, 20, 30, 69])("at %i s does not shorten a stall of an ordered link", (at) => {
    const { timeMs, recovery } = resultOf(`rate: 0.5/s, ${READS}`, `${DELAY}, { at: ${at}s, ${fault} }`);
    expect(recovery).toMatchObject({ origin: DELAY_END });
    // The server then needs up to 100 ms for the 30 requests that arrive together.
    expect(timeMs).toBeGreaterThanOrEqual(59_950);
    expect(timeMs).toBeLessThanOrEqual(60_150);
  });

  it("does not shorten the wait for a retransmission", () => {
    const partition = "{ at: 10s, partition: [[c1], [s1]], for: 27s }";
    const [alone, both] = [partition, `${partition}, { at: 45s, ${fault} }`].map((faults) =>
      resultOf(`rate: 0.5/s, ${READS}`, faults, "connections: { timeout: 10min }"),
    );
    // The retransmission timeout doubles from 200 ms, so the first retransmission after the partition heals is 51 s
    // after the partition starts.
    expect(alone!.timeMs).toBeCloseTo(24_000, -3);
    expect(both!.recovery).toMatchObject({ origin: 'the end of "partition c1 | s1"' });
    expect(both!.timeMs).toBeCloseTo(24_000, -3);
  });
});

it("ignores a harmless fault during a stall", () => {
  const { recovery } = resultOf(`rate: 0.5/s, ${READS}`, `${DELAY}, { at: 30s, slow-node: s1, factor: 1.1 }`);
  expect(recovery).not.toHaveProperty("laterFaults");
});

it.each([90, 150])("excludes a stall from the baseline of a fault at %i s", (at) => {
  const faults = `${DELAY}, { at: ${at}s, slow-node: s1, factor: 2.5, for: 3s }`;
  expect(resultOf(`rate: 0.1/s, ${READS}`, faults).timeMs).toBeCloseTo(59_950, -2);
});

it.each(["{ at: 110s, load: c, to: 1/s }", "{ at: 130s, slow-node: s1, factor: 2.5 }"])(
  "does not treat %s as the end of a stall that follows a long baseline",
  (fault) => {
    const faults = `{ at: 96s, slow-link: [c1, s1], add: 60s, for: 4s }, ${fault}`;
    const { timeMs, recovery } = resultOf(`rate: 0.3/s, ${READS}`, faults, "fifo: true", 400);
    expect(recovery).toMatchObject({ origin: DELAY_END });
    // The request at 96.67 s blocks the link until 156.67 s.
    expect(timeMs).toBeCloseTo(56_670, -3);
  },
);

it("does not end one client's stall at a later fault just because another client succeeds", () => {
  const faults = `${DELAY}, { at: 30s, slow-node: s1, factor: 2.5 }`;
  const { timeMs, recovery } = resultOf(`count: 2, rate: 0.5/s, ${READS}`, faults);
  expect(recovery).toMatchObject({ origin: DELAY_END });
  // The recovery time ends with the last slow request, and each client sends a request every 4 s.
  expect(timeMs).toBeGreaterThanOrEqual(56_000);
  expect(timeMs).toBeLessThanOrEqual(60_150);
});

it.each([
  "cut: [s1, c1]",
  "packet-loss: [c1, s1], probability: 100%",
  "packet-loss: [c1, s1], probability: 99%",
])("measures from the end of a fault that starts while all clients are blocked: %s", (fault) => {
  const faults = `{ at: 10s, cut: [c1, s1], for: 5s }, { at: 12s, ${fault}, for: 8s }`;
  const { recovery, timeMs } = resultOf("thinkTime: 100ms", faults, "connections: {}", 60);
  // The retransmission after 6.2 s hits the second fault, and the one after 12.6 s is delivered.
  expect(recovery).toMatchObject({ kind: "recovered", faultEndUs: 20e6 });
  expect(timeMs).toBeCloseTo(2700, -2.5);
});
