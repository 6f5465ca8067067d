import { IntList } from "../../base/index.ts";
import type { RoleCount, StateCondition } from "../../scenario/index.ts";
import type { Search } from "./search.ts";

/** Evaluates a state condition on the states of a search. */
export class Condition {
  readonly #search: Search;
  readonly #counts: readonly RoleCount[];
  /**
   * A table with one row per cell (a node's state and inbox) and one column per element of `#counts`. An entry is 1 if
   * the node has one of the roles being counted.
   */
  readonly #fits = new IntList();
  #cells = 0;

  constructor(search: Search, { counts }: StateCondition) {
    this.#search = search;
    this.#counts = counts;
  }

  holds(state: number): boolean {
    const { replicas, table, cells } = this.#search;
    while (this.#cells < cells.count) this.#addCell(this.#cells++);
    const start = state * table.width;
    const width = this.#counts.length;
    for (let at = 0; at < width; at++) {
      let found = 0;
      for (let node = 0; node < replicas; node++)
        found += this.#fits.data[table.states[start + node]! * width + at]!;
      if (!compare(found, this.#counts[at]!)) return false;
    }
    return true;
  }

  #addCell(cell: number): void {
    const { locals, cells } = this.#search;
    const role = locals.roleOf(cells.localOf.data[cell]!)?.role;
    for (const { roles } of this.#counts) this.#fits.push(role !== undefined && roles.includes(role) ? 1 : 0);
  }
}

function compare(found: number, { sign, count }: RoleCount): boolean {
  switch (sign) {
    case "==":
      return found === count;
    case "!=":
      return found !== count;
    case "<=":
      return found <= count;
    case ">=":
      return found >= count;
    case "<":
      return found < count;
    case ">":
      return found > count;
  }
}
