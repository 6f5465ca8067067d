import { MOVE } from "./cells.ts";
import type { Search } from "./search.ts";

/** A move of a node, by the number of its event and its cost, which distinguishes a duplicate from the last delivery. */
interface Taken {
  readonly node: number;
  readonly event: number;
  readonly cost: number;
}

/** Steps of one order: a run that is longer is taken for one that need not end. */
const MOST_DEPTH = 2_000;

/**
 * The number of orders from the start to where nothing can happen any more that differ in what some node sees. Two events at different
 * nodes may change places and make no other order: n messages to n nodes have 1 order, to one node n!.
 *
 * Sleep sets (Godefroid 1996) take each such order once. −1 when there are more than `most` steps to take, as where a run need not end.
 */
export function countOrders(search: Search, most: number): number {
  const start = new Int32Array(search.table.width);
  search.table.read(0, start);
  const left = { steps: most, depth: MOST_DEPTH };
  const count = countFrom(search, start, [], left);
  return left.steps < 0 ? -1 : count;
}

function countFrom(
  search: Search,
  state: Int32Array,
  asleep: readonly Taken[],
  left: { steps: number; depth: number },
): number {
  const { cells, replicas } = search;
  let count = 0;
  let isOver = true;
  const sleeping = asleep.slice();
  for (let node = 0; node < replicas; node++) {
    const end = cells.endOf(state[node]!);
    for (let move = cells.firstMove.data[state[node]!]!; move < end; move += MOVE) {
      const next = state.slice();
      if (!search.take(next, node, move)) continue;
      isOver = false;
      const cost = cells.moves.data[move + 2]!;
      const event = cells.moves.data[move + 3]!;
      if (sleeping.some((one) => one.node === node && one.event === event && one.cost === cost)) continue;
      if (left.depth === 0) left.steps = 0;
      if (--left.steps < 0) return count;
      // What was taken here before comes first in another order, unless this move is at the same node.
      const stillAsleep = sleeping.filter((one) => one.node !== node);
      left.depth--;
      count += countFrom(search, next, stillAsleep, left);
      left.depth++;
      sleeping.push({ node, event, cost });
    }
  }
  return isOver ? 1 : count;
}
