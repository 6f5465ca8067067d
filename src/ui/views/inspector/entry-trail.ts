import { create } from "zustand";
import { frameAt } from "../../run/engine/connection.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { findEntryTransition, type EntryState, type LogEntry } from "../../../session/index.ts";
import { goToEvent } from "../../run/state/player.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow } from "../../run/state/run-store.ts";

/** A replicated log entry whose append and commit the user is tracing through the run. */
interface Trail {
  readonly entry: LogEntry;
  readonly state: EntryState;
  /**
   * Index of the event at which the node appended the log entry (if `state` is `held`) or learned of its commit (if
   * `state` is `committed`). When the user selects that event, the inspector adds a note such as "n1 appends entry 7 of
   * term 2 here."
   */
  readonly event: number;
  /**
   * Index of the event at the playhead when the user clicked the log entry. The trace is searched only up to this event
   * for the entry's append or commit.
   */
  readonly seenAt: number;
}

export const useEntryTrail = create<{ readonly trail: Trail | undefined }>(() => ({ trail: undefined }));

/** Seeks to the event at which a node appended a log entry or learned that it is committed. */
export async function goToEntry(
  entry: LogEntry,
  state: EntryState,
  seenAt = playheadNow().event,
): Promise<void> {
  const { data } = runNow();
  if (data === undefined) return;
  const event = await findEntryTransition(data, entry, state, seenAt, frameAt);
  if (data !== runNow().data) return;
  if (event < 0) {
    announce(`Entry ${entry.index} is not ${state} yet`);
    return;
  }
  useEntryTrail.setState({ trail: { entry, state, event, seenAt } });
  goToEvent(event);
  announce(`Entry ${entry.index} is ${state === "held" ? "appended" : "committed"} here`);
}
