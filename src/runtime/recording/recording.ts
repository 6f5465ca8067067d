import type { EventKind } from "../event-kind.ts";
import type { NodeId } from "../program/program.ts";
import type { ClientEntry } from "./recorder.ts";

/**
 * Limits what a run records in addition to its trace. By default, a run records everything. This affects neither the
 * run nor its fingerprint.
 */
export interface Recording {
  /**
   * The kinds of notes to record, in addition to faults. Operations are not recorded; the observer counts them instead.
   */
  readonly notes: ReadonlySet<string>;
  readonly observer: Observer;
}

/**
 * Receives the messages and operations of a run in time order, without affecting the run. Its state is included in the
 * run's checkpoints.
 */
export interface Observer {
  /** Called when a message is sent. A duplicate counts as a separate message. */
  onSend(timeUs: number, from: NodeId, to: NodeId): void;
  /**
   * Called once for every sent message, when it is handled or dropped. The event kind is `deliver` or one of the drop
   * kinds.
   */
  onArrival(timeUs: number, from: NodeId, to: NodeId, fate: EventKind): void;
  /** Called when a client invokes or completes an operation. */
  onEntry(timeUs: number, client: NodeId, entry: ClientEntry): void;
  /**
   * Returns a snapshot that later changes do not affect. Its cost must be small or proportional to the changes since
   * the last one.
   */
  checkpoint(): unknown;
  /** Restores a snapshot that `checkpoint` returned. */
  restore(saved: unknown): void;
}
