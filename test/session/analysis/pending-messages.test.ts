import { describe, expect, it } from "vitest";
import { createSession } from "../../../src/session/index.ts";
import { RunBins } from "../../../src/session/analysis/run-bins.ts";
import { flightsAt, progressOf } from "../../../src/session/analysis/trace/in-flight.ts";
import { RunData } from "../../../src/session/analysis/run-data.ts";
import { exportText, createExportInput } from "../exports/export-input.ts";

const REQUESTS = 10;

/**
 * Returns a scenario with one read every 10 ms from 10 ms to 100 ms. The settings keep the reads from being handled
 * before the run ends.
 */
function scenarioWith(settings: string): string {
  const script = Array.from(
    { length: REQUESTS },
    (_, index) => `{ at: ${10 * (index + 1)}ms, client: c${index + 1}, read: k1 }`,
  );
  return `lightcone: 2
title: Pending messages
workload: { clients: ${REQUESTS}, policy: { preset: failover, timeout: 5s, deadline: 5s }, script: [${script.join(", ")}] }
run: { until: 150ms }
${settings}
`;
}

async function loadRun(text: string) {
  const session = createSession(() => performance.now());
  const opened = await session.open({ file: "pending.yaml", text, seed: "1" });
  if (!opened.ok) throw new Error(opened.error.map(({ problem }) => problem).join());
  const data = new RunData(opened.value);
  for (let done = false; !done;) {
    const progress = await session.advance(50);
    data.append(progress);
    done = progress.done;
  }
  return { session, info: opened.value, data, last: data.columns.length - 1 };
}

const server = "cluster: { nodes: 1, program: single-node";

describe.each([
  ["queued at a busy node", `${server}, cpuPerEvent: 1s }\nnetwork: { latency: 1ms }`, REQUESTS],
  [
    "queued at a paused node",
    `${server} }\nnetwork: { latency: 1ms }\nfaults: [{ at: 5ms, pause: n1 }]`,
    REQUESTS,
  ],
  ["still in the network", `${server} }\nnetwork: { latency: 1s }`, 0],
])("messages %s at the end of a run", (_, settings, queued) => {
  const text = scenarioWith(settings);

  const load = () => loadRun(text);

  it("are charted at their send time and stay in flight", async () => {
    const { info, data } = await load();
    const bins = new RunBins(info, data);
    bins.extend(() => false);
    // The bins are 1 ms wide.
    const expected = Array.from({ length: 150 }, (_bin, ms) => Math.min(REQUESTS, Math.floor(ms / 10)));
    expect(Array.from(bins.peakInFlight())).toEqual(expected);
    expect(bins.sent.client.total).toBe(REQUESTS);
  });

  it("are listed for the topology view and the diagram", async () => {
    const { data, last } = await load();
    const { all, newest } = flightsAt(data, last, 2);
    expect(all).toBe(REQUESTS);
    expect(newest.map(({ sentUs }) => sentUs)).toEqual([90_000, 100_000]);
  });

  it("are in the frame, either queued or in flight", async () => {
    const { session, last } = await load();
    const { nodes, messages } = await session.frame({ event: last });
    // The last event sends the last request, which has not arrived yet.
    const arrived = Math.max(0, queued - 1);
    expect(Object.values(nodes[0]!.queuedFrom ?? {})).toEqual(Array.from({ length: arrived }, () => 1));
    expect(messages).toHaveLength(REQUESTS - arrived);
  });

  it("are listed as attempts of their operations", async () => {
    const { session, data } = await load();
    const { event, process, node } = data.history.at(0)!;
    expect(await session.attempts({ event, process, node, untilUs: 150_000 })).toEqual([
      { number: 1, event, sentUs: 10_000, to: "n1", isLost: false },
    ]);
  });

  it("are in Perfetto's counter", () => {
    const counts = exportText("perfetto", createExportInput("1", text)).matchAll(
      /"args":\{"messages":(\d+)\}/g,
    );
    expect(Array.from(counts, ([, count]) => Number(count))).toEqual(
      Array.from({ length: REQUESTS }, (_count, index) => index + 1),
    );
  });
});

it.each([
  ["busy", "25ms", ""],
  ["paused", "0ms", "{ at: 5ms, pause: n1, for: 70ms }"],
  ["paused until the end", "0ms", "{ at: 5ms, pause: n1 }"],
  ["busy and paused twice", "25ms", "{ at: 25ms, pause: n1, for: 30ms }, { at: 65ms, pause: n1, for: 9ms }"],
  ["busy, then down", "25ms", "{ at: 75ms, crash: n1 }"],
  ["busy, paused, then down", "25ms", "{ at: 45ms, pause: n1 }, { at: 75ms, crash: n1 }"],
])("shows a message arriving after the link latency at a node that is %s", async (_, cpu, faults) => {
  const { data, last } = await loadRun(
    scenarioWith(`${server}, cpuPerEvent: ${cpu} }\nnetwork: { latency: 1ms }\nfaults: [${faults}]`),
  );
  const flights = Array.from(
    { length: last + 1 },
    (_one, event) => flightsAt(data, event, Infinity).newest,
  ).flat();
  expect(flights.some(({ sentUs, endUs }) => endUs - sentUs > 10_000)).toBe(true);
  for (const flight of flights) {
    expect(flight.arrivalUs - flight.sentUs).toBe(1_000);
    expect([500, 1_000].map((us) => progressOf(flight, flight.sentUs + us))).toEqual([0.5, 1]);
  }
});
