import { describe, expect, it } from "vitest";
import { exportText, createExportInput } from "./export-input.ts";

interface Span {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly kind: number;
  readonly attributes: readonly { key: string; value: { stringValue?: string } }[];
  readonly status?: { readonly message: string };
}

const PRODUCER = 4;

function spansOf(text: string): Span[] {
  const file = JSON.parse(text) as { resourceSpans: { scopeSpans: { spans: Span[] }[] }[] };
  return file.resourceSpans.flatMap(({ scopeSpans }) => scopeSpans[0]!.spans);
}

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
workload: { clients: 3, timeout: 5s, deadline: 5s, script: [${SCRIPT}] }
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

  it("have an OTLP span each", () => {
    const messages = spansOf(exportText("otlp", facts)).filter(({ kind }) => kind === PRODUCER);
    const outcomes = messages.map(
      ({ status, attributes }) =>
        status?.message ?? attributes.find(({ key }) => key === "lightcone.pending")?.value.stringValue,
    );
    expect(outcomes).toEqual(expected);
  });
});

it("puts every message span in the trace of its parent, including pending heartbeats", () => {
  const facts = createExportInput(
    "1",
    `lightcone: 2
title: Closed loop
cluster: { nodes: 3, program: raft }
network: { latency: 5ms }
workload: { clients: 2, thinkTime: 0 }
faults: [{ at: 1s, pause: [n2, n3] }]
run: { until: 2s }`,
  );
  const spans = spansOf(exportText("otlp", facts));
  const traceIds = new Map(spans.map(({ spanId, traceId }) => [spanId, traceId]));
  const messages = spans.filter(({ kind }) => kind === PRODUCER);
  expect(facts.pending.length).toBeGreaterThan(0);
  expect(traceIds.size).toBe(spans.length);
  expect(messages.filter(({ parentSpanId, traceId }) => traceIds.get(parentSpanId!) !== traceId)).toEqual([]);
});
