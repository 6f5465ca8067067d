import { EventKind, type PendingMessage } from "../../runtime/index.ts";

const NAMES = new Map<number, string>(Object.entries(EventKind).map(([name, kind]) => [kind, name]));

/** Returns the name of an event kind, such as `deliver` or `dropLoss`. */
export function kindName(kind: number): string {
  return NAMES.get(kind) ?? String(kind);
}

/** Returns the state of a message that has no event yet: in flight, or queued at a busy or paused node. */
export function pendingKindName({ isQueued }: PendingMessage): string {
  return isQueued ? "queued" : "inFlight";
}
