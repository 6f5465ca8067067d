import type { ReactNode } from "react";
import { useRun } from "../../run/state/run-store.ts";
import { goToEntry, useEntryTrail } from "./entry-trail.ts";

/** Describes the log entry that the user followed to this event, with a link to its commit or append. */
export function EntryTrailNote({ event }: { readonly event: number }): ReactNode {
  const trail = useEntryTrail((state) => state.trail);
  const name = useRun((state) => (trail === undefined ? "" : state.info?.nodes[trail.entry.node]?.name));
  const termLabel = useRun((state) =>
    trail === undefined ? undefined : state.info?.nodes[trail.entry.node]?.termLabel,
  );
  if (trail?.event !== event) return null;
  const { entry, state, seenAt } = trail;
  const other = state === "held" ? "committed" : "held";
  return (
    <p className="entry-trail">
      {name} {state === "held" ? "appends" : "learns of the commit of"} entry {entry.index} of{" "}
      {termLabel ?? "term"} {entry.term} here.{" "}
      <button type="button" className="textual" onClick={() => void goToEntry(entry, other, seenAt)}>
        {other === "committed" ? "To its commit" : "To its append"}
      </button>
    </p>
  );
}
