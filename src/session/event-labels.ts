import { formatDisconnect, isAppendList, isRecord } from "../base/index.ts";
import {
  EventKind,
  operationName,
  type ClientRequest,
  type Cluster,
  type FaultPayload,
  type Message,
} from "../runtime/index.ts";
import type { Trace } from "../kernel/index.ts";

/** The cluster data needed to describe events: names, and the programs that describe their messages. */
type Names = Pick<Cluster, "nodes" | "tagNames" | "nameOf">;

const TEXT_LIMIT = 200;
/**
 * The message fields to omit from a description. `kind` is shown separately, and the other fields in this set are only
 * measurements.
 */
const HIDDEN_FIELDS: ReadonlySet<string> = new Set([
  "kind",
  "spent",
  "queuedUs",
  "cpuUs",
  "pausedUs",
  "span",
]);

/** Describes an event in one sentence, such as `n4 receives RequestVote from n5, term 4`. */
export function formatTraceEvent(cluster: Names, trace: Trace, index: number, showsPayload = true): string {
  const node = cluster.nameOf(trace.node(index));
  const from = cluster.nameOf(trace.peer(index));
  const tag = cluster.tagNames[trace.tag(index)] ?? "";
  const payload = (): string => (showsPayload ? detail(cluster, trace, index) : "");
  switch (trace.kind(index)) {
    case EventKind.start:
      return `${node} starts`;
    case EventKind.deliver:
      return `${node} receives ${tag} from ${from}${payload()}`;
    case EventKind.timer:
      return `${node}: the ${tag} timer fires`;
    case EventKind.disk:
      return `${node}: the disk has synced`;
    case EventKind.fault:
      return (trace.payload(index) as FaultPayload | undefined)?.text ?? "a fault";
    case EventKind.timeMarker:
      return `${trace.payload(index) as number} events so far`;
    case EventKind.disconnect:
      return formatDisconnect(node, from, tag);
    case EventKind.dropClosed:
      return `${tag} from ${from} to ${node} is lost with its connection${payload()}`;
    case EventKind.dropLoss:
      return `${tag} from ${from} to ${node} is lost${payload()}`;
    case EventKind.dropCut:
      return `${tag} from ${from} cannot reach ${node}: no link${payload()}`;
    case EventKind.dropDown:
      return `${tag} from ${from} is dropped: ${node} is down${payload()}`;
    case EventKind.dropFault:
      return `${tag} from ${from} to ${node} is dropped by a fault${payload()}`;
    default:
      return `${tag} from ${from} to ${node} is dropped: the send buffer is full${payload()}`;
  }
}

function detail(cluster: Names, trace: Trace, index: number): string {
  const text = formatMessagePayload(cluster, trace.peer(index), trace.payload(index));
  return text === "" ? "" : `: ${text}`;
}

/**
 * Describes a message using its sender's program, falling back to its fields. Returns an empty string if the trace has
 * no payload.
 */
export function formatMessagePayload(cluster: Names, sender: number, payload: unknown): string {
  if (payload === undefined || payload === null) return "";
  const program = cluster.nodes[sender]?.program;
  const sent = payload as Message;
  const message = sent.kind === "Request" ? { ...sent, f: operationName((sent as ClientRequest).f) } : sent;
  if (program?.display.describeMessage !== undefined)
    return program.display.describeMessage(
      message,
      (id) => cluster.nameOf(id),
      cluster.nodes[sender]!.context.replicas,
    );
  const fields = Object.entries(message).filter(([name]) => !HIDDEN_FIELDS.has(name));
  const { f, endpoint = f } = message as Partial<ClientRequest>;
  if (endpoint === f) return formatFields(fields);
  return `${endpoint}, ${formatFields(fields.filter(([name]) => !["endpoint", "f", "value"].includes(name)))}`;
}

/** Describes a disk cell using the node's program, falling back to its fields. */
export function formatDiskCell(cluster: Cluster, id: number, cell: string): string {
  const { disk, program } = cluster.nodes[id]!;
  const value = disk.cells.get(cell);
  if (program.display.describeCell !== undefined)
    return program.display.describeCell(cell, value, (node) => cluster.nameOf(node));
  return isRecord(value) && !isAppendList(value)
    ? formatFields(Object.entries(value))
    : formatPlainData(value);
}

function formatFields(fields: readonly (readonly [name: string, value: unknown])[]): string {
  const present = fields.filter(([, value]) => value !== undefined);
  return shorten(present.map(([name, value]) => `${name} ${formatPlainData(value)}`).join(", "));
}

/** Formats any plain data briefly. */
function formatPlainData(value: unknown): string {
  if (isAppendList(value)) return value.length === 1 ? "1 entry" : `${value.length} entries`;
  return shorten(
    typeof value === "string" ? value : (JSON.stringify(value, renameOperation) ?? String(value)),
  );
}

function renameOperation(field: string, value: unknown): unknown {
  return field === "f" && typeof value === "string" ? operationName(value) : value;
}

function shorten(text: string): string {
  return text.length > TEXT_LIMIT ? `${text.slice(0, TEXT_LIMIT - 1)}…` : text;
}
