import { IntList } from "../../base/index.ts";
import { evaluate, referencesIn, type Environment, type StateCondition } from "../../scenario/index.ts";
import type { Search } from "./search.ts";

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
