import { createDigest, formatDigest, mixString } from "../../base/index.ts";
import { EventKind } from "../../runtime/index.ts";
import { formatTraceEvent } from "../text/event-sentence.ts";
import { EMBEDDED_RUN_KEY } from "./embedded-run.ts";
import { savedRunOf, type ExportInput } from "./export-input.ts";
import { serviceOf, SPAN_KIND, spansByNode, type Attributes, type OtlpSpan } from "./otlp-spans.ts";
import { lastingFaults } from "./trace-event.ts";

/** Unix time in seconds for virtual time 0 (2000-01-01T00:00:00Z). In OTLP, a timestamp of 0 means "unknown". */
const EPOCH_SECONDS = 946_684_800;

const STATUS_ERROR = 2;

/** The span ID of a fault is its event's index plus this offset, which exceeds the ID of every recorded span. */
const FAULT_IDS = 0x1_0000_0000_0000;

/**
 * Yields one OTLP/JSON `ExportTraceServiceRequest`, with a resource per node and a trace per request. IDs are
 * deterministic, so the same run produces the same file.
 */
export function* otlpPieces(exportInput: ExportInput): Generator<string> {
  const spans = spansByNode(exportInput);
  const header = { "service.name": "lightcone", [EMBEDDED_RUN_KEY]: JSON.stringify(savedRunOf(exportInput)) };
  const prefix = traceIdPrefix(exportInput);
  yield '{"resourceSpans":[\n';
  yield* resource(exportInput, header, prefix, faultSpans(exportInput));
  for (const node of exportInput.cluster.nodes) {
    if (spans[node.id]!.length === 0) continue;
    yield ",\n";
    const attributes = { "service.name": serviceOf(node), "service.instance.id": node.name };
    yield* resource(exportInput, attributes, prefix, spans[node.id]!);
  }
  yield "\n]}\n";
}

function* resource(
  { engine, scenario, seed }: ExportInput,
  own: Attributes,
  prefix: string,
  spans: Iterable<OtlpSpan>,
): Generator<string> {
  const attributes = formatAttributes({
    "service.namespace": "lightcone",
    "lightcone.scenario": scenario.file.replace(/^.*[\\/]/, ""),
    "lightcone.seed": seed,
    ...own,
  });
  const scope = JSON.stringify({ name: "lightcone", version: engine.replace(/^.*\//, "") });
  yield `{"resource":{"attributes":${attributes}},"scopeSpans":[{"scope":${scope},"spans":[`;
  let separator = "\n";
  for (const span of spans) {
    yield separator + formatSpan(span, prefix);
    separator = ",\n";
  }
  yield "\n]}]}";
}

/** Yields the simulator's own spans, one per fault. Instantaneous faults have zero duration. */
function* faultSpans(exportInput: ExportInput): Generator<OtlpSpan> {
  const { trace, cluster } = exportInput;
  const ends = new Map(lastingFaults(exportInput).map(({ event, endUs }) => [event, endUs]));
  for (let index = 0; index < trace.length; index++) {
    if (trace.kind(index) !== EventKind.fault) continue;
    yield {
      root: FAULT_IDS + index,
      id: FAULT_IDS + index,
      name: formatTraceEvent(cluster, trace, index),
      kind: SPAN_KIND.internal,
      startUs: trace.timeUs(index),
      endUs: ends.get(index) ?? trace.timeUs(index),
      attributes: { "lightcone.event": index },
    };
  }
}

function formatSpan(
  { root, id, parent, name, kind, startUs, endUs, attributes, error }: OtlpSpan,
  prefix: string,
): string {
  const above = parent === undefined ? "" : `"parentSpanId":"${hex(parent)}",`;
  const status =
    error === undefined ? "" : `,"status":{"code":${STATUS_ERROR},"message":${JSON.stringify(error)}}`;
  return (
    `{"traceId":"${prefix}${hex(root)}","spanId":"${hex(id)}",${above}"name":${JSON.stringify(name)},"kind":${kind},` +
    `"startTimeUnixNano":"${unixNano(startUs)}","endTimeUnixNano":"${unixNano(endUs)}",` +
    `"attributes":${formatAttributes({ ...attributes, "error.type": error })}${status}}`
  );
}

function formatAttributes(attributes: Attributes): string {
  return JSON.stringify(
    Object.entries(attributes).flatMap(([key, value]) =>
      value === undefined ? [] : { key, value: toAnyValue(value) },
    ),
  );
}

function toAnyValue(value: string | number | boolean): object {
  if (typeof value === "string") return { stringValue: value };
  if (typeof value === "boolean") return { boolValue: value };
  return Number.isSafeInteger(value) ? { intValue: String(value) } : { doubleValue: value };
}

/** Formats a Unix timestamp in nanoseconds by string concatenation, because it exceeds the safe integer range. */
function unixNano(timeUs: number): string {
  const us = timeUs % 1e6;
  return `${EPOCH_SECONDS + (timeUs - us) / 1e6}${String(us).padStart(6, "0")}000`;
}

/** Returns 16 hexadecimal digits that distinguish this run's trace IDs from those of other runs. */
function traceIdPrefix({ scenario, seed, engine }: ExportInput): string {
  const digest = createDigest();
  for (const text of [engine, scenario.text, seed]) mixString(digest, text);
  return formatDigest(digest);
}

function hex(id: number): string {
  return id.toString(16).padStart(16, "0");
}
