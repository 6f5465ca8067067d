import { Cost } from "./allowance.ts";
import { MOVE } from "./cells.ts";
import type { Condition } from "./conditions.ts";
import type { Search } from "./search.ts";

/** A state in which a condition can no longer come to hold, though it never held on the way to it. */
export interface Hopeless {
  readonly state: number;
  /** By state, the one before it on a way on which the condition never holds. */
  readonly parents: Int32Array;
}

/**
 * Judges "eventually" on a search that has seen every state. A way is fair when no step that is possible again and again is passed over for
 * ever; crashes, restarts, losses and duplicates are luck, and need not happen. A fair way without the condition
 * ends among states from which no such step leads to it. Undefined where there is no such way.
 */
export function findHopeless(search: Search, condition: Condition): Hopeless | undefined {
  const hopeful = findHopeful(search, condition);
  const { count } = search.table;
  const parents = new Int32Array(count).fill(-1);
  if (condition.holds(0)) return undefined;
  const queue = [0];
  for (const state of queue) {
    if (hopeful[state] === 0) return { state, parents };
    forEachNext(search, state, (next) => {
      if (next === 0 || parents[next] !== -1 || condition.holds(next)) return;
      parents[next] = state;
      queue.push(next);
    });
  }
  return undefined;
}

/** By state, 1 where the condition holds or can come to hold by ordinary steps. */
function findHopeful(search: Search, condition: Condition): Uint8Array {
  const { count } = search.table;
  const hopeful = Uint8Array.from({ length: count }, (_, state) => (condition.holds(state) ? 1 : 0));
  for (let isChanged = true; isChanged;) {
    isChanged = false;
    for (let state = count - 1; state >= 0; state--) {
      if (hopeful[state] === 1) continue;
      forEachNext(search, state, (next, isOrdinary) => {
        if (!isOrdinary || hopeful[next] === 0) return;
        hopeful[state] = 1;
        isChanged = true;
      });
    }
  }
  return hopeful;
}

const LUCK: readonly string[] = ["crash", "restart", "lose"];

function forEachNext(
  search: Search,
  state: number,
  visit: (next: number, isOrdinary: boolean) => void,
): void {
  const { cells, replicas, table } = search;
  const vector = new Int32Array(table.width);
  for (let node = 0; node < replicas; node++) {
    const cell = table.states[state * table.width + node]!;
    const end = cells.endOf(cell);
    for (let move = cells.firstMove.data[cell]!; move < end; move += MOVE) {
      table.read(state, vector);
      if (!search.take(vector, node, move)) continue;
      const { do: kind } = cells.events.all[cells.moves.data[move + 3]!]!;
      const isLuck = LUCK.includes(kind) || cells.moves.data[move + 2] === Cost.duplicate;
      visit(search.stateOf(vector), !isLuck);
    }
  }
}
