import { create } from "zustand";
import { frameAt } from "../../run/engine/frame-at.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { whenEntry, type EntryState, type LogEntry } from "../../run/data/entry-search.ts";
import { goToEvent } from "../../run/state/go-to.ts";
import { playheadNow } from "../../run/state/playhead-store.ts";
import { runNow } from "../../run/state/run-store.ts";

/** The log entry that the reader follows through the run. */
interface Trail {
  readonly entry: LogEntry;
  readonly state: EntryState;
  /** The event that brought it into that state. The trail is shown while this event is selected. */
  readonly event: number;
  /** The event at which the reader saw the entry; the next question is about this moment. */
  readonly seenAt: number;
}

export const useEntryTrail = create<{ readonly trail: Trail | undefined }>(() => ({ trail: undefined }));

/** To the moment at which a node came to hold an entry of its log, or to know that it is committed. */
export async function goToEntry(
  entry: LogEntry,
  state: EntryState,
  seenAt = playheadNow().event,
): Promise<void> {
  const { data } = runNow();
  if (data === undefined) return;
  const event = await whenEntry(data, entry, state, seenAt, frameAt);
  if (data !== runNow().data) return;
  if (event < 0) {
    announce(`Entry ${entry.index} is not ${state} yet`);
    return;
  }
  useEntryTrail.setState({ trail: { entry, state, event, seenAt } });
  goToEvent(event);
  announce(`Entry ${entry.index} is ${state === "held" ? "appended" : "committed"} here`);
}
