import { describe, expect, it } from "vitest";
import { EventKind, isDrop } from "../../../src/runtime/index.ts";
import type { ExportInput } from "../../../src/session/exports/index.ts";
import { exportText, createExportInput, smallScenario } from "./export-input.ts";

interface Span {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly name: string;
  readonly kind: number;
  readonly startTimeUnixNano: string;
  readonly endTimeUnixNano: string;
  readonly attributes: readonly { key: string; value: { intValue?: string; stringValue?: string } }[];
  readonly status?: { readonly code: number; readonly message: string };
}
interface Resource {
  readonly resource: { readonly attributes: Span["attributes"] };
  readonly scopeSpans: readonly {
    readonly scope: { name: string; version: string };
    readonly spans: readonly Span[];
  }[];
}

const facts = createExportInput();
const { trace, cluster } = facts;
const resources = resourcesOf(facts);
const spans = spansOf(facts);
const eventOf = (span: Span): number =>
  Number(span.attributes.find(({ key }) => key === "lightcone.event")!.value.intValue);
const isOperation = (span: Span): boolean => span.kind === 3;
const isMessage = (span: Span): boolean =>
  span.kind === 4 && !span.attributes.some(({ key }) => key === "lightcone.pending");

function resourcesOf(of: ExportInput): readonly Resource[] {
  const file = JSON.parse(exportText("otlp", of)) as { readonly resourceSpans: readonly Resource[] };
  return file.resourceSpans;
}

function spansOf(of: ExportInput): readonly Span[] {
  return resourcesOf(of).flatMap(({ scopeSpans }) => scopeSpans.flatMap((scope) => scope.spans));
}

/** Converts a Unix timestamp in nanoseconds to virtual time in microseconds, where 0 is 2000-01-01. */
function timeUs(unixNano: string): number {
  return Number((BigInt(unixNano) - 946_684_800_000_000_000n) / 1000n);
}

describe("the OTLP/JSON export", () => {
  it("has one resource per node, with the node's name as service.name", () => {
    const names = resources.map(
      ({ resource }) => resource.attributes.find(({ key }) => key === "service.name")!.value.stringValue,
    );
    expect(names).toEqual(["lightcone", "n1", "n2", "n3", "c1", "c2"]);
  });

  it("has nonzero hexadecimal IDs of 16 and 8 bytes, and unique span IDs", () => {
    for (const { traceId, spanId } of spans) {
      expect(traceId).toMatch(/^(?!0+$)[0-9a-f]{32}$/);
      expect(spanId).toMatch(/^(?!0+$)[0-9a-f]{16}$/);
    }
    expect(new Set(spans.map(({ spanId }) => spanId)).size).toBe(spans.length);
  });

  it("has nanosecond timestamps as strings, and no span starts before its parent", () => {
    const byId = new Map(spans.map((span) => [span.spanId, span]));
    for (const { startTimeUnixNano, endTimeUnixNano, parentSpanId, traceId } of spans) {
      expect(startTimeUnixNano).toMatch(/^\d{18}$/);
      expect(BigInt(startTimeUnixNano)).toBeLessThanOrEqual(BigInt(endTimeUnixNano));
      if (parentSpanId === undefined) continue;
      const parent = byId.get(parentSpanId)!;
      expect(parent.traceId).toBe(traceId);
      expect(BigInt(parent.startTimeUnixNano)).toBeLessThanOrEqual(BigInt(startTimeUnixNano));
    }
  });

  it("has one span per message at its sender, with an error status if it was dropped", () => {
    const ends = Array.from({ length: trace.length }, (_, index) => index).filter(
      (index) => trace.kind(index) === EventKind.deliver || isDrop(trace.kind(index)),
    );
    expect(
      spans
        .filter(isMessage)
        .map(eventOf)
        .toSorted((a, b) => a - b),
    ).toEqual(ends);
    for (const span of spans.filter(isMessage)) {
      const index = eventOf(span);
      expect(timeUs(span.startTimeUnixNano)).toBe(trace.timeUs(trace.cause(index)));
      expect(timeUs(span.endTimeUnixNano)).toBe(trace.timeUs(index));
      expect(span.status?.code).toBe(isDrop(trace.kind(index)) ? 2 : undefined);
    }
    resources.slice(1).forEach(({ scopeSpans }, node) => {
      for (const span of scopeSpans[0]!.spans.filter(isMessage)) expect(trace.peer(eventOf(span))).toBe(node);
    });
  });

  it("gives each operation its own trace, which contains the request and the response", () => {
    const operations = spans.filter(isOperation);
    expect(new Set(operations.map(({ traceId }) => traceId)).size).toBe(operations.length);
    expect(operations.length).toBeGreaterThan(100);
    let answered = 0;
    for (const operation of operations) {
      const inside = spans.filter((span) => isMessage(span) && span.traceId === operation.traceId);
      const request = inside.find(({ parentSpanId }) => parentSpanId === operation.spanId)!;
      expect(request.name).toBe("Request");
      if (inside.some(({ name, parentSpanId }) => name === "Response" && parentSpanId !== undefined))
        answered++;
    }
    expect(answered).toBeGreaterThan(operations.length / 2);
  });

  it("puts heartbeats in traces of their own, outside operations", () => {
    const inOperations = new Set(spans.filter(isOperation).map(({ traceId }) => traceId));
    const timers = spans.filter(({ name }) => name === "timer heartbeat");
    expect(timers.length).toBeGreaterThan(10);
    for (const { traceId } of timers) expect(inOperations.has(traceId)).toBe(false);
  });

  it("marks failed operations with an error status", () => {
    const entries = cluster.history.length;
    const failed = spans.filter((span) => isOperation(span) && span.status !== undefined);
    expect(failed.length).toBeGreaterThan(0);
    expect(failed.length).toBeLessThan(entries / 2);
    for (const { status } of failed) expect(status!.message).not.toBe("");
  });

  it("has one span per fault, with the fault's duration", () => {
    const faults = resources[0]!.scopeSpans[0]!.spans;
    const crash = faults.find(({ name }) => name === "crash n1 for 300ms")!;
    expect([timeUs(crash.startTimeUnixNano), timeUs(crash.endTimeUnixNano)]).toEqual([1_000_000, 1_300_000]);
  });

  it("has one root per trace, which is the fault if a fault issued the operation", () => {
    const issued = smallScenario.replace(
      "run:",
      "  - { at: 3s, operation: c1, do: { write: [x, 7] } }\nrun:",
    );
    const all = spansOf(createExportInput("7", issued));
    const roots = all.filter(({ parentSpanId }) => parentSpanId === undefined);
    expect(roots.length).toBe(new Set(all.map(({ traceId }) => traceId)).size);
    const fault = all.find(({ name }) => name.startsWith("operation c1"))!;
    const operation = all.find(({ parentSpanId }) => parentSpanId === fault.spanId)!;
    expect([operation.kind, operation.name, operation.traceId]).toEqual([3, "write x", fault.traceId]);
    expect(
      all.some(({ parentSpanId, name }) => parentSpanId === operation.spanId && name === "Request"),
    ).toBe(true);
  });

  it("has different IDs for a different seed", () => {
    const other = exportText("otlp", createExportInput("8"));
    expect(other).not.toContain(spans[0]!.traceId.slice(0, 16));
  });
});
