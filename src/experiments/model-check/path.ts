import { Cost } from "./event-budget.ts";
import { MOVE_WIDTH } from "./cells.ts";
import type { Search } from "./search.ts";

/** One step on a path from the initial state. */
export interface PathStep {
  readonly node: number;
  /** The event's ID in `cells.events`. */
  readonly event: number;
  /** Whether the delivered message stays in flight. */
  readonly isCopy: boolean;
  /** The IDs of the messages that the node sent, in order. */
  readonly sent: readonly number[];
}

/**
 * Returns the steps that lead to a state, given each state's predecessor in `parents`. With symmetry reduction, the
 * path follows concrete states and matches each one by its canonical representative.
 */
export function pathTo(search: Search, parents: Int32Array, state: number): PathStep[] {
  const states: number[] = [];
  for (let at = state; at > 0; at = parents[at]!) states.push(at);
  const { table } = search;
  const vector = new Int32Array(table.width);
  table.read(0, vector);
  return states.reverse().map((next) => stepTo(search, vector, next));
}

/**
 * Finds a move that leads from `vector` to the state `next`, up to symmetry. Applies the move to `vector` in place and
 * returns it as a step.
 */
function stepTo(search: Search, vector: Int32Array, next: number): PathStep {
  const { cells, replicas } = search;
  const candidate = vector.slice();
  for (let node = 0; node < replicas; node++) {
    const end = cells.endOf(vector[node]!);
    for (let move = cells.firstMove.data[vector[node]!]!; move < end; move += MOVE_WIDTH) {
      candidate.set(vector);
      if (!search.applyMove(candidate, node, move) || search.stateOf(candidate) !== next) continue;
      vector.set(candidate);
      const [, list, cost, event] = cells.moves.data.subarray(move, move + MOVE_WIDTH);
      return { node, event: event!, isCopy: cost === Cost.duplicate, sent: cells.messagesIn(list!) };
    }
  }
  throw new Error("a state is not reachable from its predecessor");
}
