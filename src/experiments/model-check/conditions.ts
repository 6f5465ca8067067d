import { evaluate, IntList, referencesIn, type Environment } from "../../base/index.ts";
import type { StateCondition } from "../../scenario/index.ts";
import type { Search } from "./search.ts";
import { Cost } from "./bounds.ts";
import { MOVE_WIDTH } from "./cells.ts";

/** Evaluates a state condition on the states of a search. */
export class Condition {
  readonly #search: Search;
  readonly #condition: StateCondition;
  readonly #roles: readonly string[];
  /** For each cell (a node's state and inbox), the index of the node's role in `#roles`, or -1. */
  readonly #roleIndexes = new IntList();
  readonly #environment: Environment<string> = { read: ({ target }) => this.#countNodes(target) };
  #cells = 0;
  #state = 0;

  constructor(search: Search, condition: StateCondition) {
    this.#search = search;
    this.#condition = condition;
    this.#roles = referencesIn(condition);
  }

  holds(state: number): boolean {
    while (this.#cells < this.#search.cells.count) this.#addCell(this.#cells++);
    this.#state = state;
    return evaluate(this.#condition, this.#environment) === true;
  }

  #countNodes(role: string): number {
    const { replicas, table } = this.#search;
    const index = this.#roles.indexOf(role);
    const start = this.#state * table.width;
    let count = 0;
    for (let node = 0; node < replicas; node++)
      if (this.#roleIndexes.data[table.states[start + node]!] === index) count++;
    return count;
  }

  #addCell(cell: number): void {
    const { locals, cells } = this.#search;
    const role = locals.roleOf(cells.localOf.data[cell]!)?.role;
    this.#roleIndexes.push(role === undefined ? -1 : this.#roles.indexOf(role));
  }
}

/** A state from which a condition can no longer become true, reached by a path on which it never held. */
export interface LivenessViolation {
  readonly state: number;
  /**
   * The predecessor of each state, by state ID. Following it backward from `state` to the initial state gives the
   * counterexample: a path on which the awaited condition is never true.
   */
  readonly parents: Int32Array;
}

/**
 * Checks that a condition eventually becomes true (an `eventually` property), once all states have been explored.
 * Returns a violation, or undefined if there is none.
 *
 * The check looks for a path to a dead end, with the condition false at every step. A dead end is a state from which
 * the condition cannot become true without a fault: a crash, restart, message loss or duplicate.
 *
 * A loop that has a fault-free way out to the condition is not a violation. The check assumes that the system
 * eventually takes that way out (strong fairness).
 */
export function findLivenessViolation(search: Search, condition: Condition): LivenessViolation | undefined {
  const canReach = findStatesReaching(search, condition);
  const { count } = search.table;
  const parents = new Int32Array(count).fill(-1);
  if (condition.holds(0)) return undefined;
  const queue = [0];
  for (const state of queue) {
    if (canReach[state] === 0) return { state, parents };
    forEachNext(search, state, (next) => {
      if (next === 0 || parents[next] !== -1 || condition.holds(next)) return;
      parents[next] = state;
      queue.push(next);
    });
  }
  return undefined;
}

/** Marks with 1 each state in which the condition holds or is reachable without faults. */
function findStatesReaching(search: Search, condition: Condition): Uint8Array {
  const { count } = search.table;
  const canReach = Uint8Array.from({ length: count }, (_, state) => (condition.holds(state) ? 1 : 0));
  for (let isChanged = true; isChanged;) {
    isChanged = false;
    for (let state = count - 1; state >= 0; state--) {
      if (canReach[state] === 1) continue;
      forEachNext(search, state, (next, isFaultFree) => {
        if (!isFaultFree || canReach[next] === 0) return;
        canReach[state] = 1;
        isChanged = true;
      });
    }
  }
  return canReach;
}

const FAULT_EVENTS: readonly string[] = ["crash", "restart", "lose"];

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
    for (let move = cells.firstMove.data[cell]!; move < end; move += MOVE_WIDTH) {
      table.read(state, vector);
      if (!search.applyMove(vector, node, move)) continue;
      const { do: kind } = cells.events.all[cells.moves.data[move + 3]!]!;
      const isFault = FAULT_EVENTS.includes(kind) || cells.moves.data[move + 2] === Cost.duplicate;
      visit(search.stateOf(vector), !isFault);
    }
  }
}
