import { MOVE_WIDTH } from "./cells.ts";
import type { Search } from "./search.ts";

/**
 * Identifies one step of a node. `cost` says which limit the step counts against, such as the number of crashes or
 * duplicates (see `Cost`). It is needed because delivering a message and delivering a duplicate of that message have
 * the same `event`.
 */
interface Transition {
  readonly node: number;
  readonly event: number;
  readonly cost: number;
}

/** Maximum length of an interleaving. A longer one is assumed not to terminate. */
const MAX_DEPTH = 2_000;

/**
 * Counts the different orders in which events can occur (interleavings), following each order until no step is left.
 * Two orders count as one if every node sees the same events in the same order. So n messages to n nodes have one
 * interleaving, while n messages to one node have n!. Sleep sets (Godefroid 1996) ensure that each interleaving is
 * visited once.
 *
 * Returns -1 if counting takes more than `maxSteps` steps, for example because the system can run forever.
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
      // `sleeping` lists the steps that were already tried first, and that are skipped to avoid counting an
      // interleaving twice. Suppose that "A, then B" has been counted, and this call now takes B first:
      // - If A is at another node, "B, then A" is the same interleaving, so keep skipping A.
      // - If A is at the same node, "B, then A" is a new interleaving, so allow A again.
      const stillAsleep = sleeping.filter((one) => one.node !== node);
      remaining.depth--;
      count += countFrom(search, next, stillAsleep, remaining);
      remaining.depth++;
      sleeping.push({ node, event, cost });
    }
  }
  return isTerminal ? 1 : count;
}
