import type { EventKind } from "../event-kind.ts";
import type { NodeId } from "../program/program.ts";
import type { ClientEntry } from "./recorder.ts";

/**
 * The part of its past that a run keeps, besides its trace: everything unless given. Neither the run nor its fingerprint
 * depends on it.
 */
export interface Recording {
  /** Kinds of notes that are kept, besides faults. Operations are not: an observer counts them. */
  readonly notes: ReadonlySet<string>;
  readonly observer: Observer;
}

/**
 * An observer follows a run as it goes. It sees messages and operations in order of time and changes nothing. What it holds
 * is part of the run's checkpoints.
 */
export interface Observer {
  /** A message leaves; a duplicate counts as a message of its own. */
  onSend(timeUs: number, from: NodeId, to: NodeId): void;
  /** The message is handled, or dropped: `fate` is `deliver` or one of the drops. Every message sent comes to this once. */
  onArrival(timeUs: number, from: NodeId, to: NodeId, fate: EventKind): void;
  /** A client begins or completes an operation. */
  onEntry(timeUs: number, client: NodeId, entry: ClientEntry): void;
  /** A copy that later changes leave alone. Its cost follows what is new, or is small. */
  checkpoint(): unknown;
  /** Goes on from what `checkpoint` gave. */
  restore(saved: unknown): void;
}
