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
 * Receives the operations of a run in time order, without affecting the run. Its state is included in the
 * run's checkpoints.
 */
export interface Observer {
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
