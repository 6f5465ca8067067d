import { formatDisconnect, formatFaultLabel } from "../../../base/index.ts";
import { EventKind, isDrop, type RunInfo, type RunData } from "../../../session/index.ts";

/** Formats a short event description from the UI's copy of the trace. The engine provides a longer one. */
export function formatEventLabel(info: RunInfo, { columns, faults }: RunData, event: number): string {
  const kind = columns.kind[event]!;
  const node = info.nodes[columns.node[event]!]?.name ?? "";
  const peer = info.nodes[columns.peer[event]!]?.name ?? "";
  const tag = info.tags[columns.tag[event]!]?.name ?? "";
  if (kind === EventKind.start) return `${node} starts`;
  if (kind === EventKind.deliver) return `${node} receives ${tag} from ${peer}`;
  if (kind === EventKind.timer) return `${node}: the ${tag} timer fires`;
  if (kind === EventKind.disk) return `${node}: the disk has synced`;
  if (kind === EventKind.io) return `${node}: disk I/O completes`;
  if (kind === EventKind.disconnect) return formatDisconnect(node, peer, tag);
  if (isDrop(kind)) return `${tag} from ${peer} to ${node} is dropped: ${formatDropReason(kind)}`;
  return formatFaultLabel(faults.texts.get(event) ?? "a fault").replace(OPERATION, "manual operation: ");
}

/**
 * Prefix of the trace notes for manual operations, which are client operations written in the scenario's `faults` list.
 * They are recorded with the event kind `fault`, but are not displayed as faults.
 */
const OPERATION = /^operation /;

/** Returns a one-word label of the event kind for the table and its filter. `text` is the record's note, if any. */
export function eventKindLabel(kind: number, text = ""): string {
  if (kind === EventKind.start) return "start";
  if (kind === EventKind.deliver) return "message";
  if (kind === EventKind.timer) return "timer";
  if (kind === EventKind.disk || kind === EventKind.io) return "disk";
  if (kind === EventKind.disconnect) return "disconnect";
  if (isDrop(kind)) return "dropped";
  return OPERATION.test(text) ? "operation" : "fault";
}

/** Formats the reason a message was dropped. */
export function formatDropReason(kind: number): string {
  if (kind === EventKind.dropCut) return "no link";
  if (kind === EventKind.dropDown) return "node is down";
  if (kind === EventKind.dropOverflow) return "buffer full";
  if (kind === EventKind.dropFault) return "dropped manually";
  if (kind === EventKind.dropClosed) return "connection closed";
  return "lost";
}
