import type { Operation } from "../../runtime/index.ts";

/** How far orders are explored. */
export interface Bounds {
  /**
   * The messages under way. `once`: each arrives once, at any time; `lossy`: the same, and a loss is a step of its own; `set`: what was
   * sent stays for ever and arrives any number of times, as in most TLA+ specifications.
   *
   * `late`: as `once`, without steps in which a node ignores what arrives. The state before such a step allows all that the one after it does,
   * for a message may also never arrive; so no violation of an invariant is missed. What must happen in the end cannot be judged by it.
   */
  readonly messages: "late" | "once" | "lossy" | "set";
  /** True where a sync completes with the step that issues it, so that no crash falls between them. */
  readonly isDiskInstant: boolean;
  /** Each is sent at most once, at any time, to any replica. */
  readonly operations: readonly Operation[];
  readonly maxCrashes: number;
  /** Messages that arrive twice; only where they arrive once. */
  readonly maxDuplicates: number;
  /**
   * Timers that fire, of all nodes together. Where that is any number and messages are `late`, two that are alike are not under way to a node at
   * once: a heartbeat that is repeated for ever would otherwise make states without end.
   */
  readonly maxTimeouts: number;
  /** The highest term, ballot or epoch. */
  readonly maxTerms: number;
  /** Commands in the log of one node, the empty ones of leaders among them. */
  readonly maxEntries: number;
  /** Interchangeable nodes are not told apart. */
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
