import { describe, expect, it } from "vitest";
import { exportText, createExportInput } from "./export-input.ts";

const SCRIPT = [1, 2, 3].map((client) => `{ at: ${client}0ms, client: c${client}, read: x }`).join(", ");
const PARTITION = "{ at: 5ms, partition: [[n1], [c1, c2, c3]] }";

describe.each([
  ["dropLoss", "", "latency: 1ms, loss: 1", ""],
  ["dropCut", "", "latency: 1ms", PARTITION],
  ["dropDown", "", "latency: 1ms", "{ at: 5ms, crash: n1 }"],
  ["dropDown", ", cpuPerEvent: 1s", "latency: 1ms", "{ at: 50ms, crash: n1, for: 1ms }"],
  ["inFlight", "", "latency: 1s", ""],
  ["inFlight", "", "latency: 1ms, connections: {}", PARTITION],
  ["queued", ", cpuPerEvent: 1s", "latency: 1ms", ""],
  ["queued", "", "latency: 1ms", "{ at: 5ms, pause: n1 }"],
])("three requests that end as %s%s (%s) %s", (outcome, server, network, fault) => {
  const facts = createExportInput(
    "1",
    `lightcone: 2
title: Undelivered messages
cluster: { nodes: 1, program: single-node${server} }
network: { ${network} }
workload: { clients: 3, policy: { preset: failover, timeout: 5s, deadline: 5s }, script: [${SCRIPT}] }
faults: [${fault}]
run: { until: 150ms }`,
  );
  const expected = [outcome, outcome, outcome];

  it("have a CSV row each", () => {
    const rows = exportText("csv", facts)
      .split("\r\n")
      .map((row) => row.split(","));
    expect(rows.filter((row) => row[5] === "Request").map((row) => row[2])).toEqual(expected);
  });

  it("have a Perfetto slice each", () => {
    const { traceEvents } = JSON.parse(exportText("perfetto", facts)) as {
      traceEvents: { ph: string; name: string; cat: string; args: { state?: string } }[];
    };
    const slices = traceEvents.filter(({ ph, name }) => name === "Request" && (ph === "X" || ph === "b"));
    expect(slices.map(({ cat, args }) => args.state ?? cat)).toEqual(expected);
  });
});
