/**
 * Converts a run's recorded spans to OpenTelemetry spans that follow the semantic conventions for RPC and messaging.
 */
import { assert, valuesOf } from "../../base/index.ts";
import { toCanonicalJson, toOperations, type Operation } from "../../history/index.ts";
import { Cluster, soleEndpointOf, UNNAMED, type Node, type Span } from "../../runtime/index.ts";
import type { ExportInput } from "./export-input.ts";

/** OTLP `SpanKind` values. */
export const SPAN_KIND = { internal: 1, server: 2, client: 3, producer: 4, consumer: 5 } as const;

export type Attributes = Readonly<Record<string, string | number | boolean | undefined>>;

export interface OtlpSpan {
  /** The ID of the trace's root span. */
  readonly root: number;
  readonly id: number;
  readonly parent?: number | undefined;
  readonly name: string;
  readonly kind: number;
  readonly startUs: number;
  readonly endUs: number;
  readonly attributes: Attributes;
  readonly error?: string | undefined;
}

type Description = Pick<OtlpSpan, "name" | "kind" | "attributes">;

/** The value of `rpc.system.name` and `messaging.system.name`. */
const SYSTEM = "lightcone";

/**
 * Returns the spans of each node, in order of their start.
 *
 * Most runs do not record spans, to save time and memory, so this function replays the run with recording enabled.
 */
export function spansByNode(exportInput: ExportInput): readonly (readonly OtlpSpan[])[] {
  const cluster = replay(exportInput);
  const history = valuesOf(cluster.history);
  const operations = toOperations(history);
  const byNode = cluster.nodes.map((): OtlpSpan[] => []);
  const soleEndpoints = cluster.nodes.map(({ spec }) => soleEndpointOf(spec));
  const roots = new Map<number, number>();
  const updates = new Map<number, { -readonly [field in keyof OtlpSpan]: OtlpSpan[field] }>();
  for (const span of cluster.recorder.spans!.all()) {
    const { id, node, startUs, end } = span;
    const [endUs, error] = [end?.timeUs ?? cluster.nowUs, end?.error];
    const isRequest = span.kind === "internal" && span.name === "request";
    const operation = isRequest ? operations[Number(span.attributes!["operation"])] : undefined;
    const invocation = operation && history[operation.invokeEntry]!;
    let parent = roots.has(span.parent) ? span.parent : undefined;
    // A client's read-modify-write consists of several operations, so add a common root span. Every span reserves
    // the next ID for its server span. An internal span has none, so the root takes that ID.
    if (invocation?.update !== undefined) {
      if (!updates.has(invocation.update.id)) {
        const own = { root: id + 1, id: id + 1, startUs, endUs, attributes: {} };
        updates.set(invocation.update.id, { ...own, name: "request update", kind: SPAN_KIND.internal });
        byNode[node]!.push(updates.get(invocation.update.id)!);
        roots.set(own.id, own.id);
      }
      const update = updates.get(invocation.update.id)!;
      const isRejected = operation!.type === "fail" && operation!.f === "cas";
      Object.assign(update, { endUs, error: error ?? (isRejected ? "conflict" : undefined) });
      parent = update.id;
    }
    const root = parent === undefined ? id : roots.get(parent)!;
    roots.set(id, root);
    const { name, kind, attributes } =
      operation === undefined
        ? describe(span, cluster, soleEndpoints)
        : describeRequest(operation, invocation!.endpoint);
    const all = end === undefined ? { ...attributes, "lightcone.unfinished": true } : attributes;
    byNode[node]!.push({ root, id, parent, name, kind, startUs, endUs, attributes: all, error });
  }
  return byNode;
}

/** Returns the `service.name` of a node, which is its system or client group. */
export function serviceOf({ spec }: Pick<Node, "spec">): string {
  return spec.group ?? UNNAMED[spec.kind];
}

function replay({ cluster: { spec, events }, seed, fingerprint }: ExportInput): Cluster {
  const cluster = Cluster.create({ ...spec, recordsSpans: true }, seed, "off");
  cluster.samples.stop();
  cluster.run(Infinity, events);
  assert(
    fingerprint === undefined || cluster.fingerprint() === fingerprint,
    "recording spans must not change a run",
  );
  return cluster;
}

function describeRequest({ f, key, process, input, output, type }: Operation, endpoint = f): Description {
  return {
    name: `request ${endpoint}`,
    kind: SPAN_KIND.internal,
    attributes: {
      "lightcone.process": process,
      "lightcone.key": key,
      "lightcone.input": toCanonicalJson(input),
      "lightcone.output": type === "ok" ? toCanonicalJson(output) : undefined,
      "lightcone.outcome": type,
    },
  };
}

function describe(
  span: Span,
  { nodes }: Cluster,
  soleEndpoints: readonly (string | undefined)[],
): Description {
  // OpenTelemetry's attribute names are in snake case.
  const own = Object.fromEntries(
    Object.entries(span.attributes ?? {}).map(([key, value]) => [
      `lightcone.${key.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)}`,
      value,
    ]),
  );
  if (span.kind === "internal") return { name: span.name, kind: SPAN_KIND.internal, attributes: own };
  const peer = nodes[span.peer!]!;
  const attributes = { ...own, "network.peer.address": peer.name };
  if (peer.program.forwarding?.isAsync === true) return describeMessage(span, serviceOf(peer), attributes);
  const callee = span.kind === "client" ? span.peer! : span.node;
  const server = serviceOf(nodes[callee]!);
  const method = `${server}/${soleEndpoints[callee] ?? span.name}`;
  return {
    name: method,
    kind: SPAN_KIND[span.kind],
    attributes: {
      "rpc.system.name": SYSTEM,
      "rpc.method": method,
      "rpc.status_code": span.end && (span.end.error ?? "ok"),
      "server.address": server,
      ...attributes,
    },
  };
}

/** Describes a send to a queue or stream, or the processing of one of its deliveries. */
function describeMessage({ kind }: Span, destination: string, attributes: Attributes): Description {
  const operation = kind === "client" ? "send" : "process";
  return {
    name: `${operation} ${destination}`,
    kind: kind === "client" ? SPAN_KIND.producer : SPAN_KIND.consumer,
    attributes: {
      "messaging.system.name": SYSTEM,
      "messaging.operation.name": operation,
      "messaging.operation.type": operation,
      "messaging.destination.name": destination,
      "server.address": destination,
      ...attributes,
    },
  };
}
