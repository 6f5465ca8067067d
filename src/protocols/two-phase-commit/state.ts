import type { Context, Message, NodeId } from "../../runtime/index.ts";
import type { TwoPhaseOptions } from "./options.ts";

/** A node's phase, named as in the paper. `working` and `prepared` are undecided. */
export type Phase = "working" | "prepared" | Outcome;
export type Outcome = "committed" | "aborted";

/**
 * The state of a node, as plain data. The first replica is the transaction manager, and the others are resource
 * managers.
 */
export interface TwoPhaseState {
  readonly options: TwoPhaseOptions;
  readonly isCoordinator: boolean;
  /** The current phase. The transaction manager is `prepared` while its decision to commit is being written. */
  phase: Phase;
  /** The resource managers known to be prepared, in node order. Used only by the transaction manager. */
  prepared: NodeId[];
}

/** A protocol message. `Prepared` is a vote. `Inquire` repeats a vote after a crash and requests the outcome. */
export interface TwoPhaseMessage extends Message {
  readonly kind: "Prepared" | "Inquire" | "Commit" | "Abort";
}

export const PHASE_CELL = "phase";

export function coordinatorOf({ replicas }: Context): NodeId {
  return replicas[0]!;
}

export function managersOf({ replicas }: Context): readonly NodeId[] {
  return replicas.slice(1);
}
