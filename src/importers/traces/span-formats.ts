/** Reads one span, or the description of a process, in OTLP/JSON (including Tempo's variant), Jaeger JSON or Zipkin v2. */
import { asRecord, isRecord } from "../../base/index.ts";

export const SPAN_KINDS = ["internal", "server", "client", "producer", "consumer"] as const;
export type SpanKind = (typeof SPAN_KINDS)[number];

type Json = Readonly<Record<string, unknown>>;
export type Attributes = ReadonlyMap<string, string>;

export interface RawSpan {
  readonly traceId: string;
  readonly id: string;
  /** Empty for a root span. */
  readonly parentId: string;
  /** The trace and span IDs of the spans that this one links to. */
  readonly links: readonly (readonly [traceId: string, id: string])[];
  readonly name: string;
  readonly kind: SpanKind;
  /** Unix time. NaN if it is missing. */
  readonly startUs: number;
  readonly durationUs: number;
  readonly attributes: Attributes;
  /** The status message, which may be empty, if the span is marked as failed. */
  readonly error: string | undefined;
  /** The process, or its key in the group's `processes`. An OTLP span has its group's `resource`, under the key "". */
  readonly process: Process | string;
}

export interface Process {
  readonly service: string;
  /** The namespace and the environment, within which the name is unique. Empty if the trace has neither. */
  readonly scope: string;
  /** Distinguishes the replicas of a service. Empty if the trace does not. */
  readonly instance: string;
}

const textOf = (value: unknown): string =>
  typeof value === "string"
    ? value
    : typeof value === "number" || typeof value === "boolean"
      ? String(value)
      : "";
export const listOf = (value: unknown): readonly Json[] =>
  Array.isArray(value) ? value.filter(isRecord) : [];
const numberOf = (value: unknown): number =>
  typeof value === "number" ? value : Number(textOf(value) || NaN);

const BASE64_ID = /^(?:[\w+/-]{11}=|[\w+/-]{22}==)$/;

/**
 * Returns an ID in lowercase hexadecimal without leading zeros, so that it is the same in every format. Tempo writes
 * base64, Jaeger can omit zeros, and some exporters write the missing parent of a root span as zeros.
 */
function idOf(value: unknown): string {
  let id = textOf(value);
  if (id.endsWith("=") && BASE64_ID.test(id))
    id = Array.from(atob(id.replaceAll("-", "+").replaceAll("_", "/")), (byte) =>
      byte.charCodeAt(0).toString(16).padStart(2, "0"),
    ).join("");
  return (id.startsWith("0") ? id.replace(/^0+/, "") : id).toLowerCase();
}

/** Returns the span in a record, or undefined if the record has none of the formats. */
export function readSpan(record: Json): RawSpan | undefined {
  if ("spanId" in record) return readOtlpSpan(record);
  if ("spanID" in record) return readJaegerSpan(record);
  return "traceId" in record && "id" in record ? readZipkinSpan(record) : undefined;
}

/** Reads an OTLP resource or a Jaeger process. Returns undefined if it names no service. */
export function readProcess(record: unknown): Process | undefined {
  const { attributes, tags, serviceName } = asRecord(record);
  const values = attributesOf(attributes ?? tags);
  const service = textOf(serviceName) || values.get("service.name");
  const instance = INSTANCE_KEYS.map((key) => values.get(key) ?? "").join("");
  const scope = [...new Set(SCOPE_KEYS.flatMap((key) => values.get(key) || []))].join("-");
  return service === undefined || service === "" ? undefined : { service, scope, instance };
}

const SCOPE_KEYS = [
  "service.namespace",
  "k8s.namespace.name",
  "deployment.environment.name",
  "deployment.environment",
];
const INSTANCE_KEYS = [
  "service.instance.id",
  "k8s.pod.name",
  "container.id",
  "host.name",
  "hostname",
  "process.pid",
  "ip",
];

/** Reads a list of keys and values. In OTLP, a value is wrapped in an object that names its type. */
function attributesOf(list: unknown): Map<string, string> {
  const attributes = new Map<string, string>();
  for (const { key, value } of listOf(list)) {
    const plain = isRecord(value)
      ? (value["stringValue"] ?? value["intValue"] ?? value["boolValue"] ?? value["doubleValue"])
      : value;
    attributes.set(textOf(key), textOf(plain));
  }
  return attributes;
}

function kindOf(value: unknown): SpanKind {
  if (typeof value === "number") return SPAN_KINDS[value - 1] ?? "internal";
  const word = textOf(value).toLowerCase().replace("span_kind_", "");
  return SPAN_KINDS.find((kind) => kind === word) ?? "internal";
}

/** Reads a failure from tags. OpenTelemetry's Zipkin exporter omits `error` if the status has no message. */
function errorIn(attributes: Attributes): string | undefined {
  const error = attributes.get("error");
  const hasFailed =
    (error !== undefined && error !== "false") || attributes.get("otel.status_code") === "ERROR";
  return hasFailed ? (attributes.get("otel.status_description") ?? error ?? "") : undefined;
}

/** A Unix time in nanoseconds exceeds the precision of a number, so this drops the last digits of its text. */
function nanosecondsToUs(value: unknown): number {
  return typeof value === "string" ? Number(value.slice(0, -3) || NaN) : Math.round(numberOf(value) / 1_000);
}

function readOtlpSpan(span: Json): RawSpan {
  const { code, message } = asRecord(span["status"]);
  const startUs = nanosecondsToUs(span["startTimeUnixNano"]);
  const attributes = attributesOf(span["attributes"]);
  // In the other formats, the trace state is this tag, if the exporter keeps it.
  if (span["traceState"]) attributes.set("w3c.tracestate", textOf(span["traceState"]));
  return {
    traceId: idOf(span["traceId"]),
    id: idOf(span["spanId"]),
    parentId: idOf(span["parentSpanId"]),
    links: listOf(span["links"]).map(({ traceId, spanId }) => [idOf(traceId), idOf(spanId)]),
    name: textOf(span["name"]),
    // The OpenTracing shim keeps the kind and the error as attributes.
    kind: kindOf(attributes.get("span.kind") ?? span["kind"]),
    startUs,
    durationUs: nanosecondsToUs(span["endTimeUnixNano"]) - startUs,
    attributes,
    error: code === 2 || code === "STATUS_CODE_ERROR" ? textOf(message) : errorIn(attributes),
    process: "",
  };
}

function readJaegerSpan(span: Json): RawSpan {
  const attributes = attributesOf(span["tags"]);
  const traceId = idOf(span["traceID"]);
  const references = listOf(span["references"]);
  const own = references.filter(({ traceID }) => idOf(traceID) === traceId);
  const parent = own.find(({ refType }) => refType === "CHILD_OF") ?? own[0];
  return {
    traceId,
    id: idOf(span["spanID"]),
    parentId: idOf(parent?.["spanID"] ?? span["parentSpanID"]),
    links: references
      .filter((one) => one !== parent)
      .map(({ traceID, spanID }) => [idOf(traceID), idOf(spanID)]),
    name: textOf(span["operationName"]),
    kind: kindOf(attributes.get("span.kind")),
    startUs: numberOf(span["startTime"]),
    durationUs: numberOf(span["duration"]),
    attributes,
    error: errorIn(attributes),
    process: readProcess(span["process"]) ?? textOf(span["processID"]),
  };
}

function readZipkinSpan(span: Json): RawSpan {
  const attributes = new Map(
    Object.entries(asRecord(span["tags"])).map(([key, value]) => [key, textOf(value)]),
  );
  const { serviceName, ipv4, ipv6 } = asRecord(span["localEndpoint"]);
  const peer = textOf(asRecord(span["remoteEndpoint"])["serviceName"]);
  if (peer !== "") attributes.set("peer.service", peer);
  const service = textOf(serviceName);
  return {
    traceId: idOf(span["traceId"]),
    id: idOf(span["id"]),
    parentId: idOf(span["parentId"]),
    links: [],
    name: textOf(span["name"]),
    kind: kindOf(span["kind"]),
    startUs: numberOf(span["timestamp"]),
    durationUs: numberOf(span["duration"]),
    attributes,
    error: errorIn(attributes),
    process: service === "" ? "" : { service, scope: "", instance: textOf(ipv4 ?? ipv6) },
  };
}
