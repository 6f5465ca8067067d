import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import type { ExportInput } from "../../../src/session/exports/index.ts";
import { createExportInput, exportText } from "./export-input.ts";

type KeyValues = readonly { key: string; value: object }[];

interface WireSpan {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly name: string;
  readonly kind: number;
  readonly startTimeUnixNano: string;
  readonly endTimeUnixNano: string;
  readonly attributes: KeyValues;
  readonly status?: { readonly code: number; readonly message: string };
}

const KINDS = ["unspecified", "internal", "server", "client", "producer", "consumer"];

function toRecord(attributes: KeyValues): Record<string, unknown> {
  return Object.fromEntries(attributes.map(({ key, value }) => [key, Object.values(value)[0]]));
}

/** Converts a Unix timestamp in nanoseconds to virtual time in milliseconds, where 0 is 2000-01-01. */
function toMs(unixNano: string): number {
  return Number(BigInt(unixNano) - 946_684_800_000_000_000n) / 1e6;
}

function spansOf(input: ExportInput) {
  const { resourceSpans } = JSON.parse(exportText("otlp", input)) as {
    resourceSpans: { resource: { attributes: KeyValues }; scopeSpans: { spans: WireSpan[] }[] }[];
  };
  return resourceSpans.flatMap(({ resource, scopeSpans }) =>
    scopeSpans[0]!.spans.map((span) => ({
      ...span,
      resource: toRecord(resource.attributes),
      attributes: toRecord(span.attributes),
      startMs: toMs(span.startTimeUnixNano),
      endMs: toMs(span.endTimeUnixNano),
    })),
  );
}

type Spans = ReturnType<typeof spansOf>;

function servicesSpans(services: string, script: string, policy = "{ timeout: 1s }"): Spans {
  const text = `lightcone: 2
title: Traces
network: { latency: 1ms }
services: { ${services} }
clients:
  users: { calls: s, count: [c], policy: ${policy}, script: [${script}] }
run: { until: 100ms }`;
  return spansOf(createExportInput("1", text));
}

/** Formats traces as indented trees. */
function treeOf(spans: Spans, parent?: string, indent = ""): string[] {
  return spans
    .filter(({ parentSpanId }) => parentSpanId === parent)
    .flatMap(({ resource, kind, name, startMs, endMs, status, spanId }) => [
      `${indent}${String(resource["service.name"])} ${KINDS[kind]} ${name} ${startMs}-${endMs}${status === undefined ? "" : ` ${status.message}`}`,
      ...treeOf(spans, spanId, `${indent} `),
    ]);
}

describe("the OTLP/JSON export of services", () => {
  it("names a service's only endpoint if a step or a queue omits it", () => {
    const spans = servicesSpans(
      `s: { endpoints: { go: [z, q] } }, z: { endpoints: { charge: { serviceTime: 2ms } } },
  q: { program: queue, consumer: y }, y: { endpoints: { ship: { serviceTime: 2ms } } }`,
      "{ at: 1ms, client: c, call: go }",
    ).filter(({ attributes }) => "rpc.method" in attributes);
    const methods = ["q/write", "s/go", "s/go", "y/ship", "z/charge", "z/charge"];
    expect(spans.map(({ name }) => name).sort()).toEqual(methods);
    expect(spans.map(({ attributes }) => attributes["rpc.method"])).toEqual(spans.map(({ name }) => name));
  });

  it.each(["single-node", "raft", "chain"])("names a fenced read of %s as a read", (program) => {
    const input = createExportInput(
      "1",
      `lightcone: 2
title: Fencing
services:
  s: { locks: { l: { store: etcd, ttl: 2s, fencing: true } }, endpoints: { e: { lock: l, update: db } } }
  etcd: { program: single-node, nodes: 1 }
  db: { program: ${program} }
clients:
  u: { calls: s, script: [{ at: 700ms, client: u1, call: e }] }
run: { until: 1s }`,
    );
    const reads = spansOf(input).filter(({ name }) => name === "db/read");
    expect(new Set(reads.map(({ kind }) => KINDS[kind]))).toEqual(new Set(["client", "server"]));
    for (const format of ["otlp", "perfetto"] as const)
      expect(exportText(format, input)).not.toContain("fenced-read");
  });

  it("has a client and a server span for each attempt", () => {
    const spans = servicesSpans(
      `s: { program: service, endpoints: { buy: [{ serviceTime: 2ms }, { call: pay, policy: { retry: { maxAttempts: 2, initialBackoff: 5ms, jitter: 100% } } }] } },
       pay: { program: service, serviceTime: 4ms, errorRate: 100% }`,
      "{ at: 10ms, client: c, call: buy }",
    );
    expect(treeOf(spans)).toEqual([
      "users internal request buy 10-31 internal",
      " users client s/buy 10-31 internal",
      "  s server s/buy 11-30 internal",
      "   s internal work 11-13",
      "   s client pay/write 13-19 internal",
      "    pay server pay/write 14-18 internal",
      "     pay internal work 14-18 internal",
      "   s client pay/write 24-30 internal",
      "    pay server pay/write 25-29 internal",
      "     pay internal work 25-29 internal",
    ]);
    const retry = spans.find(({ startMs }) => startMs === 24)!;
    expect(retry.resource).toMatchObject({ "service.name": "s", "service.instance.id": "s1" });
    expect(retry.status).toEqual({ code: 2, message: "internal" });
    expect(retry.attributes).toEqual({
      "rpc.system.name": "lightcone",
      "rpc.method": "pay/write",
      "rpc.status_code": "internal",
      "server.address": "pay",
      "network.peer.address": "pay1",
      "error.type": "internal",
      "lightcone.attempt": "2",
    });
  });

  it("shows queueing, and marks the spans that are open at the end", () => {
    const spans = servicesSpans(
      "s: { program: service, concurrency: 1, serviceTime: 60ms }",
      "{ at: 10ms, client: c, read: x }, { at: 20ms, client: c, read: y }",
    );
    expect(treeOf(spans).slice(4)).toEqual([
      "users internal request read 20-72",
      " users client s/read 20-72",
      "  s server s/read 21-72",
      "   s internal queue 21-71",
      "   s internal work 71-72",
    ]);
    expect(spans.filter(({ attributes }) => attributes["lightcone.unfinished"] === true)).toHaveLength(4);
  });

  it("continues a trace through a queue, with producer and consumer spans", () => {
    const spans = servicesSpans(
      "s: { program: queue, consumer: worker }, worker: { program: service, serviceTime: 4ms }",
      "{ at: 10ms, client: c, write: [x, 1] }",
    );
    expect(treeOf(spans)).toEqual([
      "users internal request write 10-12",
      " users producer send s 10-12",
      "  s server s/write 11-11",
      "   s client worker/write 11-17",
      "    worker consumer process s 12-16",
      "     worker internal work 12-16",
    ]);
  });
});

describe("the OTLP/JSON export of a Raft cluster with faults", () => {
  const input = createExportInput();
  const spans = spansOf(input);

  it("has nonzero hexadecimal IDs of 16 and 8 bytes, and unique span IDs", () => {
    for (const { traceId, spanId } of spans) {
      expect(traceId).toMatch(/^(?!0+$)[0-9a-f]{32}$/);
      expect(spanId).toMatch(/^(?!0+$)[0-9a-f]{16}$/);
    }
    expect(new Set(spans.map(({ spanId }) => spanId)).size).toBe(spans.length);
  });

  it("has nanosecond timestamps as strings, and no span starts before its parent", () => {
    const byId = new Map(spans.map((span) => [span.spanId, span]));
    for (const { startTimeUnixNano, startMs, endMs, parentSpanId, traceId } of spans) {
      expect(startTimeUnixNano).toMatch(/^\d{18}$/);
      expect(startMs).toBeLessThanOrEqual(endMs);
      if (parentSpanId === undefined) continue;
      expect(byId.get(parentSpanId)!.traceId).toBe(traceId);
      expect(byId.get(parentSpanId)!.startMs).toBeLessThanOrEqual(startMs);
    }
  });

  it("has exactly one trace per client request, excluding fault traces", () => {
    const ofRequests = spans.filter(({ resource }) => resource["service.name"] !== "lightcone");
    const started = valuesOf(input.cluster.history).filter(({ type }) => type === "invoke").length;
    expect(started).toBeGreaterThan(100);
    expect(new Set(ofRequests.map(({ traceId }) => traceId)).size).toBe(started);
    expect(ofRequests.filter(({ parentSpanId }) => parentSpanId === undefined)).toHaveLength(started);
  });

  it("has one span per fault, with the fault's duration", () => {
    expect(spans.find(({ name }) => name === "crash n1 for 300ms")).toMatchObject({
      startMs: 1000,
      endMs: 1300,
    });
  });

  it("has different IDs for a different seed", () => {
    expect(exportText("otlp", createExportInput("8"))).not.toContain(spans[0]!.traceId.slice(0, 16));
  });
});

it("puts the read and the compare-and-set of an update in one trace", () => {
  const text = `lightcone: 2
title: Update
cluster: { nodes: 1, program: single-node }
network: { latency: 1ms }
workload: { clients: 1, thinkTime: 10ms, maxOperations: 1, mix: { update: 1 } }
run: { until: 100ms }`;
  const lines = treeOf(spansOf(createExportInput("1", text)));
  expect(
    lines.filter((line) => line.includes("request")).map((line) => line.replace(/ [\d.-]+$/, "")),
  ).toEqual([
    "workload internal request update",
    " workload internal request read",
    " workload internal request cas",
  ]);
});
