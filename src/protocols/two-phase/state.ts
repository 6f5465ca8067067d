import type { Context, Message, NodeId } from "../../runtime/index.ts";
import type { TwoPhaseOptions } from "./options.ts";

/** The paper's names: `working` and `prepared` are undecided. */
export type Phase = "working" | "prepared" | Outcome;
export type Outcome = "committed" | "aborted";

/** One node: plain data. The first replica is the transaction manager, the others are resource managers. */
export interface TwoPhaseState {
  readonly options: TwoPhaseOptions;
  readonly isCoordinator: boolean;
  /** The transaction manager is `prepared` while its decision to commit is being written. */
  phase: Phase;
  /** The resource managers that are known to be prepared, in the nodes' order; at the transaction manager only. */
  prepared: NodeId[];
}

/** `Prepared` is a vote; `Inquire` is one that was given before a crash, and asks for the outcome. */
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
