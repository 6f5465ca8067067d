import { EventKind, type PendingMessage } from "../../runtime/index.ts";

const NAMES = new Map<number, string>(Object.entries(EventKind).map(([name, kind]) => [kind, name]));

/** `deliver`, `dropLoss`, …: an event's kind by the engine's name for it. */
export function kindName(kind: number): string {
  return NAMES.get(kind) ?? String(kind);
}

/** Names the state of a message that has no event yet: in the network, or waiting at a busy or paused node. */
export function pendingKindName({ isQueued }: PendingMessage): string {
  return isQueued ? "queued" : "inFlight";
}
