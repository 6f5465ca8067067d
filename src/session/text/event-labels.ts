import { isAppendList, isRecord } from "../../base/index.ts";
import { operationName, type ClientRequest, type Cluster, type Message } from "../../runtime/index.ts";

/** The cluster data needed to describe events: names, and the programs that describe their messages. */
export type Names = Pick<Cluster, "nodes" | "tagNames" | "nameOf">;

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
