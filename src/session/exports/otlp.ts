import { createDigest, formatDigest, mixString, valuesOf } from "../../base/index.ts";
import { EventKind, isDrop, type PendingMessage, type RecordedEntry } from "../../runtime/index.ts";
import { toCanonicalJson, toOperations, type Operation } from "../../history/index.ts";
import { NO_CAUSE, NO_NODE } from "../../kernel/index.ts";
import { formatTraceEvent } from "../event-labels.ts";
import { EMBEDDED_RUN_KEY } from "./embedded-run.ts";
import { savedRunOf, type ExportInput } from "./export-input.ts";
import { lastingFaults } from "./trace-event.ts";
import { groupRecords, isMessage, kindName, pendingKindName, type RecordLists } from "./record-lists.ts";

/** Unix time in seconds for virtual time 0 (2000-01-01T00:00:00Z). In OTLP, a timestamp of 0 means "unknown". */
const EPOCH_SECONDS = 946_684_800;

/** OTLP `SpanKind` values. */
const SPAN_KIND = { internal: 1, client: 3, producer: 4 } as const;
const STATUS_ERROR = 2;

type Attributes = readonly (readonly [key: string, value: string | number])[];

interface Span {
  readonly root: number;
  readonly id: string;
  readonly parent?: string;
  readonly name: string;
  readonly kind: number;
  readonly startUs: number;
  readonly endUs: number;
  readonly attributes: Attributes;
  readonly errorMessage?: string;
}

/**
 * Yields one OTLP/JSON `ExportTraceServiceRequest`, with a resource per node (`service.name`) and a trace per client
 * operation.
 *
 * A trace has a span for the operation at the client, and a span at the sender for each resulting message, from send to
 * arrival. Parent links follow causality. Background activity such as an election gets its own trace, rooted at the
 * timer or fault that started it. IDs are deterministic, so the same run produces the same file.
 */
export function* otlpPieces(exportInput: ExportInput): Generator<string> {
  const { cluster, trace } = exportInput;
  const traces = traceOperations(exportInput);
  const prefix = traceIdPrefix(exportInput);
  const bySender = groupRecords(trace, cluster.nodes.length, (index) =>
    isMessage(trace.kind(index)) && trace.cause(index) !== NO_CAUSE ? trace.peer(index) : -1,
  );
  const roots = findBackgroundRoots(exportInput, traces);
  const pending = cluster.nodes.map((): number[] => []);
  exportInput.pending.forEach(({ from }, index) => pending[from]!.push(index));
  yield '{"resourceSpans":[\n';
  yield* resource(
    exportInput,
    "lightcone",
    [[EMBEDDED_RUN_KEY, JSON.stringify(savedRunOf(exportInput))]],
    prefix,
    faultSpans(exportInput),
  );
  for (const { id, name } of cluster.nodes) {
    yield ",\n";
    yield* resource(
      exportInput,
      name,
      [],
      prefix,
      nodeSpans(exportInput, traces, bySender, pending[id]!, roots, id),
    );
  }
  yield "\n]}\n";
}

function* resource(
  { engine, scenario, seed }: ExportInput,
  service: string,
  extraAttributes: Attributes,
  prefix: string,
  spans: Iterable<Span>,
): Generator<string> {
  const attributes = formatAttributes([
    ["service.name", service],
    ["service.namespace", "lightcone"],
    ["lightcone.scenario", scenario.file],
    ["lightcone.seed", seed],
    ...extraAttributes,
  ]);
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
function* faultSpans(exportInput: ExportInput): Generator<Span> {
  const { trace, cluster } = exportInput;
  const ends = new Map(lastingFaults(exportInput).map(({ event, endUs }) => [event, endUs]));
  for (let index = 0; index < trace.length; index++) {
    if (trace.kind(index) !== EventKind.fault) continue;
    const name = formatTraceEvent(cluster, trace, index);
    const endUs = ends.get(index) ?? trace.timeUs(index);
    yield { ...instant(exportInput, index), endUs, name, attributes: [["lightcone.event", index]] };
  }
}

function* nodeSpans(
  exportInput: ExportInput,
  traces: OperationTraces,
  bySender: RecordLists,
  pending: readonly number[],
  roots: Uint8Array,
  node: number,
): Generator<Span> {
  const { trace, cluster } = exportInput;
  for (const operation of traces.operations)
    if (operation.node === node) yield operationSpan(exportInput, operation);
  for (let index = 0; index < trace.length; index++) {
    if (roots[index] === 0 || trace.node(index) !== node) continue;
    const name = `${kindName(trace.kind(index))} ${cluster.tagNames[trace.tag(index)] ?? ""}`.trim();
    yield { ...instant(exportInput, index), name, attributes: [["lightcone.event", index]] };
  }
  const isOperation = new Set(traces.operations.map(({ invokeEvent }) => invokeEvent));
  for (let position = 0; position < bySender.count(node); position++)
    yield messageSpan(exportInput, traces, isOperation, bySender.at(node, position));
  for (const index of pending) yield pendingSpan(exportInput, traces, isOperation, index);
}

/** Creates the span for an operation. An operation issued by a fault is a child of the fault's span. */
function operationSpan({ cluster, trace }: ExportInput, operation: TracedOperation): Span {
  const { index, f, key, process, input, output, type, error, invokeEvent, invokeUs, completeUs } = operation;
  const noResponse = operation.completeEntry < 0 ? "no response before the end of the run" : undefined;
  const errorMessage = noResponse ?? (type === "ok" ? undefined : (error ?? type));
  return {
    root: invokeEvent,
    id: operationSpanId(invokeEvent),
    ...(trace.kind(invokeEvent) === EventKind.fault ? { parent: eventId(invokeEvent) } : {}),
    name: key === undefined ? f : `${f} ${key}`,
    kind: SPAN_KIND.client,
    startUs: invokeUs!,
    endUs: completeUs ?? cluster.nowUs,
    attributes: [
      ["lightcone.event", invokeEvent],
      ["lightcone.operation", index],
      ["lightcone.process", process],
      ["lightcone.input", toCanonicalJson(input)],
      ...(type === "ok" ? ([["lightcone.output", toCanonicalJson(output)]] as const) : []),
    ],
    ...(errorMessage === undefined ? {} : { errorMessage }),
  };
}

function messageSpan(
  exportInput: ExportInput,
  traces: OperationTraces,
  operations: ReadonlySet<number>,
  index: number,
): Span {
  const { cluster, trace } = exportInput;
  const kind = trace.kind(index);
  return {
    ...sendFields(exportInput, traces, operations, { cause: trace.cause(index), tag: trace.tag(index) }),
    id: eventId(index),
    endUs: trace.timeUs(index),
    attributes: [
      ["lightcone.event", index],
      ["lightcone.to", cluster.nameOf(trace.node(index))],
    ],
    ...(isDrop(kind) ? { errorMessage: kindName(kind) } : {}),
  };
}

/**
 * Creates the span for a message that is still pending. The span ends with the run and has no status, because the
 * outcome is unknown.
 */
function pendingSpan(
  exportInput: ExportInput,
  traces: OperationTraces,
  operations: ReadonlySet<number>,
  index: number,
): Span {
  const { cluster, pending } = exportInput;
  const message = pending[index]!;
  return {
    ...sendFields(exportInput, traces, operations, message),
    id: `b${hex(index + 1, 15)}`,
    endUs: cluster.nowUs,
    attributes: [
      ["lightcone.pending", pendingKindName(message)],
      ["lightcone.to", cluster.nameOf(message.to)],
    ],
  };
}

/** Returns the fields of a message's span that are known when it is sent. */
function sendFields(
  { cluster, trace }: ExportInput,
  { root, parent }: OperationTraces,
  operations: ReadonlySet<number>,
  { cause, tag }: Pick<PendingMessage, "cause" | "tag">,
): Omit<Span, "id" | "endUs" | "attributes"> {
  const above = parent[cause]!;
  return {
    root: root[cause]!,
    parent: operations.has(above) ? operationSpanId(above) : eventId(above),
    name: cluster.tagNames[tag]!,
    kind: SPAN_KIND.producer,
    startUs: trace.timeUs(cause),
  };
}

/**
 * Marks the roots of background traces, such as an election timer, that led to at least one message. A background trace
 * without messages carries no useful information.
 */
function findBackgroundRoots(
  { trace, pending }: ExportInput,
  { operations, root }: OperationTraces,
): Uint8Array {
  const roots = new Uint8Array(trace.length);
  const mark = (cause: number): void => {
    if (cause !== NO_CAUSE && trace.node(root[cause]!) !== NO_NODE) roots[root[cause]!] = 1;
  };
  for (let index = 0; index < trace.length; index++)
    if (isMessage(trace.kind(index))) mark(trace.cause(index));
  for (const { cause } of pending) mark(cause);
  for (const { invokeEvent } of operations) roots[invokeEvent] = 0;
  return roots;
}

function instant({ trace }: ExportInput, index: number): Omit<Span, "name" | "attributes"> {
  const timeUs = trace.timeUs(index);
  return { root: index, id: eventId(index), kind: SPAN_KIND.internal, startUs: timeUs, endUs: timeUs };
}

function formatSpan(
  { root, id, parent, name, kind, startUs, endUs, attributes, errorMessage }: Span,
  prefix: string,
): string {
  const above = parent === undefined ? "" : `"parentSpanId":"${parent}",`;
  const status =
    errorMessage === undefined
      ? ""
      : `,"status":{"code":${STATUS_ERROR},"message":${JSON.stringify(errorMessage)}}`;
  return (
    `{"traceId":"${prefix}${hex(root, 16)}","spanId":"${id}",${above}"name":${JSON.stringify(name)},"kind":${kind},` +
    `"startTimeUnixNano":"${unixNano(startUs)}","endTimeUnixNano":"${unixNano(endUs)}",` +
    `"attributes":${formatAttributes(attributes)}${status}}`
  );
}

function formatAttributes(attributes: Attributes): string {
  const texts = attributes.map(([key, value]) => {
    const typed = typeof value === "number" ? { intValue: String(value) } : { stringValue: value };
    return JSON.stringify({ key, value: typed });
  });
  return `[${texts.join(",")}]`;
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
  const digits = formatDigest(digest);
  return /^0+$/.test(digits) ? "1".padStart(16, "0") : digits;
}

/**
 * Returns an event's span ID, which is never 0. The span IDs of operations and pending messages start with a letter to
 * avoid collisions.
 */
function eventId(index: number): string {
  return hex(index + 1, 16);
}

function operationSpanId(invokeEvent: number): string {
  return `a${hex(invokeEvent + 1, 15)}`;
}

function hex(value: number, digits: number): string {
  return value.toString(16).padStart(digits, "0");
}

/** A client operation with the trace events at which it started and completed. */
interface TracedOperation extends Operation {
  readonly node: number;
  readonly invokeEvent: number;
  /** Infinity if the operation never completed. */
  readonly completeEvent: number;
}

/**
 * Groups the simulator's event records into distributed traces (in the OpenTelemetry sense).
 *
 * - An event that starts a client operation is the root of a trace.
 * - A trace propagates through messages and disk completions.
 * - A timer or disconnect starts a new trace. Otherwise, all heartbeats of a leader would belong to the first request
 *   that the leader handled.
 * - As an exception, a client's timer or disconnect stays in the trace while the client's operation is open, because it
 *   is that operation's timeout or retry.
 */
interface OperationTraces {
  readonly operations: readonly TracedOperation[];
  /**
   * For each simulator event, by index, the index of the event that starts the OpenTelemetry trace to which it belongs.
   */
  readonly root: Uint32Array;
  /**
   * Determines the parent spans of messages. The span of a message sent during event `i` is a child of the span of
   * event `parent[i]`.
   *
   * `parent[i]` is the nearest message delivery in the chain of causes of event `i`, starting with `i` itself. If there
   * is no such delivery within the same OpenTelemetry trace, it is the root event of that trace.
   */
  readonly parent: Uint32Array;
}

function traceOperations(exportInput: ExportInput): OperationTraces {
  const { trace } = exportInput;
  const operations = tracedOperations(exportInput);
  const operationByInvokeEvent = new Map(operations.map((operation) => [operation.invokeEvent, operation]));
  const root = new Uint32Array(trace.length);
  const parent = new Uint32Array(trace.length);
  for (let index = 0; index < trace.length; index++) {
    const cause = trace.cause(index);
    const inheritsTrace =
      !operationByInvokeEvent.has(index) &&
      cause !== NO_CAUSE &&
      propagatesTrace(exportInput, index, operationByInvokeEvent.get(root[cause]!));
    root[index] = inheritsTrace ? root[cause]! : index;
    parent[index] = inheritsTrace && !isMessage(trace.kind(index)) ? parent[cause]! : index;
  }
  return { operations, root, parent };
}

function propagatesTrace(
  { trace }: ExportInput,
  index: number,
  operation: TracedOperation | undefined,
): boolean {
  const kind = trace.kind(index);
  if (kind !== EventKind.timer && kind !== EventKind.disconnect)
    return kind !== EventKind.fault && kind !== EventKind.start;
  return operation !== undefined && operation.node === trace.node(index) && index <= operation.completeEvent;
}

function tracedOperations({ cluster }: ExportInput): TracedOperation[] {
  const entries: readonly RecordedEntry[] = valuesOf(cluster.history);
  return toOperations(entries).map((operation) => {
    const { node, event } = entries[operation.invokeEntry]!;
    const completeEvent = entries[operation.completeEntry]?.event ?? Infinity;
    return { ...operation, node, invokeEvent: event, completeEvent };
  });
}
