import { valuesOf } from "../../base/index.ts";
import type { Note } from "../../runtime/index.ts";
import type { ExportInput } from "./export-input.ts";
import { LANE, line, processOf, type SliceLine } from "./trace-event.ts";

/** Yields each node's status over time as consecutive slices: its role and term, down, or paused. */
export function* roleSlices({ cluster }: ExportInput): Generator<SliceLine> {
  const roles: (string | undefined)[] = cluster.nodes.map(() => undefined);
  const shown: (string | undefined)[] = roles.slice();
  for (const note of valuesOf(cluster.notes)) {
    if (note.kind !== "role" && note.kind !== "status") continue;
    if (note.kind === "role") roles[note.node] = `${note.text}, term ${note.value}`;
    if (note.text === "down") roles[note.node] = undefined;
    const name = note.kind === "status" && note.text !== "up" ? note.text : roles[note.node];
    if (name === shown[note.node]) continue;
    const lines = [
      ...(shown[note.node] === undefined ? [] : [edge(note, "E")]),
      ...(name === undefined ? [] : [edge(note, "B", name)]),
    ];
    shown[note.node] = name;
    yield { event: note.event, text: lines.join("") };
  }
  for (const [node, name] of shown.entries())
    if (name !== undefined) yield { event: cluster.events, text: edge({ node, timeUs: cluster.nowUs }, "E") };
}

function edge({ node, timeUs }: Pick<Note, "node" | "timeUs">, ph: "B" | "E", name?: string): string {
  const pid = processOf(node);
  return line({
    ph,
    pid,
    tid: LANE.role + pid,
    ts: timeUs,
    ...(name === undefined ? {} : { name, cat: "role" }),
  });
}
