import type { Frame, NodeFrame } from "../../../session/index.ts";
import { formatSeconds } from "../../shared/format/time.ts";

/** A node property that an event changed, formatted for display. An empty string means that the property was absent. */
export interface Change {
  readonly label: string;
  readonly before: string;
  readonly after: string;
}

export interface NodeChanges {
  readonly node: number;
  readonly changes: readonly Change[];
}

/** Returns the per-node differences between the states before and after an event. */
export function frameChanges(
  before: Frame,
  after: Frame,
  termLabels: readonly (string | undefined)[] = [],
): NodeChanges[] {
  return after.nodes
    .map((now, node): NodeChanges => {
      const previous = before.nodes[node];
      return { node, changes: previous === undefined ? [] : nodeChanges(previous, now, termLabels[node]) };
    })
    .filter(({ changes }) => changes.length > 0);
}

function nodeChanges(before: NodeFrame, after: NodeFrame, termLabel = "term"): Change[] {
  const oldProperties = nodeProperties(before, termLabel);
  const newProperties = nodeProperties(after, termLabel);
  const labels = new Set([...oldProperties.keys(), ...newProperties.keys()]);
  return Array.from(labels, (label): Change => ({
    label,
    before: oldProperties.get(label) ?? "",
    after: newProperties.get(label) ?? "",
  })).filter((change) => change.before !== change.after);
}

/** Returns a node's properties by unique label. The clock is omitted because it always changes. */
function nodeProperties(
  { status, role, term, rows, log, disk, timers }: NodeFrame,
  termLabel: string,
): Map<string, string> {
  const properties = new Map<string, string>([["status", status]]);
  if (role !== undefined) properties.set("role", term === undefined ? role : `${role}, ${termLabel} ${term}`);
  for (const [label, value] of rows) properties.set(label, value);
  const last = log?.[log.length - 1];
  if (last !== undefined)
    properties.set("last entry", `${last.index}: ${last.label}, ${termLabel} ${last.term}`);
  for (const [cell, value] of disk.cells) properties.set(`disk: ${cell}`, value);
  for (const [file, length] of disk.files) properties.set(`disk: ${file}`, `length ${length}`);
  if (disk.pendingWrites > 0) properties.set("disk: not synced", String(disk.pendingWrites));
  for (const { name, dueUs } of timers) {
    const key = `timer: ${name}`;
    const due = formatSeconds(dueUs, 6);
    properties.set(key, properties.has(key) ? `${properties.get(key)}, ${due}` : due);
  }
  return properties;
}
