import type { Operation } from "../../runtime/index.ts";

/** The limits of the state space to explore. */
export interface Bounds {
  /**
   * The network model.
   *
   * - `once`: each message is delivered once, at any time.
   * - `lossy`: like `once`, and dropping a message is a separate step.
   * - `set`: a message stays in flight and can be delivered any number of times, as in most TLA+ specifications.
   * - `late`: like `once`, but a delivery that the node would ignore is skipped, so the message stays in flight. This
   *   misses no invariant violation: a message need never arrive, so the state before such a delivery allows everything
   *   that the state after it does. This model cannot check liveness.
   */
  readonly messages: "late" | "once" | "lossy" | "set";
  /** Whether an fsync completes in the step that issues it, so that no crash can intervene. */
  readonly isDiskInstant: boolean;
  /** Client operations. Each is sent at most once, at any time, to any replica. */
  readonly operations: readonly Operation[];
  readonly maxCrashes: number;
  /** Maximum number of duplicated messages. Does not apply to the `set` model. */
  readonly maxDuplicates: number;
  /**
   * Maximum number of timers that fire, across all nodes. If this is unlimited and `messages` is `late`, identical
   * in-flight messages to a node are merged into one, because repeated heartbeats would otherwise make the state space
   * infinite.
   */
  readonly maxTimeouts: number;
  /** The highest term, ballot or epoch. */
  readonly maxTerms: number;
  /** Maximum number of commands in one node's log, including leaders' no-op entries. */
  readonly maxEntries: number;
  /** Whether to use symmetry reduction for interchangeable nodes. */
  readonly isSymmetric: boolean;
}

export const NO_BOUNDS: Bounds = {
  messages: "late",
  isDiskInstant: true,
  operations: [],
  maxCrashes: 0,
  maxDuplicates: 0,
  maxTimeouts: Infinity,
  maxTerms: Infinity,
  maxEntries: Infinity,
  isSymmetric: false,
};
