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
  /** The event at which the node appended the entry (`held`) or learned of its commit (`committed`). */
  readonly event: number;
  /** The event at the playhead when the user clicked the entry. The trace is searched only up to this event. */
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
  if (event < 0) return announce(`Entry ${entry.index} is not ${state} yet`);
  useEntryTrail.setState({ trail: { entry, state, event, seenAt } });
  goToEvent(event);
  announce(`Entry ${entry.index} is ${state === "held" ? "appended" : "committed"} here`);
}
