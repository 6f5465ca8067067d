import { Cost } from "./allowance.ts";
import { MOVE } from "./cells.ts";
import type { Search } from "./search.ts";

/** One step from the start to a state. */
export interface PathStep {
  readonly node: number;
  /** The event's number in `cells.events`. */
  readonly event: number;
  /** The message that arrived stays under way. */
  readonly isCopy: boolean;
  /** Messages that the node sent, by number, in order. */
  readonly sent: readonly number[];
}

/**
 * The steps that lead to a state; `parents` has for each state the one before it. Where states stand for others by symmetry, the path
 * goes on from what really happened: each next state is known by what it stands for.
 */
export function pathTo(search: Search, parents: Int32Array, state: number): PathStep[] {
  const states: number[] = [];
  for (let at = state; at > 0; at = parents[at]!) states.push(at);
  const { table } = search;
  const vector = new Int32Array(table.width);
  table.read(0, vector);
  return states.reverse().map((next) => stepTo(search, vector, next));
}

/** Moves `vector` on to a state that `next` stands for. */
function stepTo(search: Search, vector: Int32Array, next: number): PathStep {
  const { cells, replicas } = search;
  const tried = vector.slice();
  for (let node = 0; node < replicas; node++) {
    const end = cells.endOf(vector[node]!);
    for (let move = cells.firstMove.data[vector[node]!]!; move < end; move += MOVE) {
      tried.set(vector);
      if (!search.take(tried, node, move) || search.stateOf(tried) !== next) continue;
      vector.set(tried);
      const [, list, cost, event] = cells.moves.data.subarray(move, move + MOVE);
      return { node, event: event!, isCopy: cost === Cost.duplicate, sent: cells.messagesIn(list!) };
    }
  }
  throw new Error("a state is not reached from the one before it");
}
