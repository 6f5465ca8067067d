import { MOVE_WIDTH } from "./cells.ts";
import type { Search } from "./search.ts";

/**
 * One step of a node, identified by its event and by the bounded resource that it consumes, such as a crash or a
 * duplicate (`cost`). The same event can deliver a copy of a message or the message itself, and only `cost` tells the
 * two apart.
 */
interface Transition {
  readonly node: number;
  readonly event: number;
  readonly cost: number;
}

/** Maximum length of an interleaving. A longer one is assumed not to terminate. */
const MAX_DEPTH = 2_000;

/**
 * Counts the interleavings of events that continue until no further step is possible. Two interleavings count as one if
 * every node sees the same events in the same order. So n messages to n nodes have one interleaving, while n messages
 * to one node have n!. Sleep sets (Godefroid 1996) visit each interleaving once.
 *
 * Returns -1 if counting takes more than `maxSteps` steps, as when a run need not terminate.
 */
export function countInterleavings(search: Search, maxSteps: number): number {
  const start = new Int32Array(search.table.width);
  search.table.read(0, start);
  const remaining = { steps: maxSteps, depth: MAX_DEPTH };
  const count = countFrom(search, start, [], remaining);
  return remaining.steps < 0 ? -1 : count;
}

function countFrom(
  search: Search,
  state: Int32Array,
  asleep: readonly Transition[],
  remaining: { steps: number; depth: number },
): number {
  const { cells, replicas } = search;
  let count = 0;
  let isTerminal = true;
  const sleeping = asleep.slice();
  for (let node = 0; node < replicas; node++) {
    const end = cells.endOf(state[node]!);
    for (let move = cells.firstMove.data[state[node]!]!; move < end; move += MOVE_WIDTH) {
      const next = state.slice();
      if (!search.applyMove(next, node, move)) continue;
      isTerminal = false;
      const cost = cells.moves.data[move + 2]!;
      const event = cells.moves.data[move + 3]!;
      if (sleeping.some((one) => one.node === node && one.event === event && one.cost === cost)) continue;
      if (remaining.depth === 0) remaining.steps = 0;
      if (--remaining.steps < 0) return count;
      // Sleep set: a move that was already explored stays excluded, because another interleaving covers it. Moves of
      // the node that just moved are the exception. They do not commute with the move just taken, so they become
      // eligible again.
      const stillAsleep = sleeping.filter((one) => one.node !== node);
      remaining.depth--;
      count += countFrom(search, next, stillAsleep, remaining);
      remaining.depth++;
      sleeping.push({ node, event, cost });
    }
  }
  return isTerminal ? 1 : count;
}
