import {
  formatClientOperation,
  rank,
  type Operation,
  type RunData,
  type RunInfo,
} from "../../../../session/index.ts";
import { eventFilter, hasWord, searchWords, tokensOf, type EventFilter } from "../../tables/filters.ts";
import { filterNow } from "../../../run/state/filter-store.ts";

/** Number of operations to search between deadline checks. */
const BATCH_SIZE = 500;

/**
 * Incremental search over a run. An item matches if it contains every query word:
 *
 * - for an event, in the name of its node, message, timer, or kind
 * - for a fault or an operation invocation, in its text
 *
 * Events are matched per class (see `EventClasses`), so counting and navigation stay fast with millions of events.
 * Operations are searched in batches.
 */
export class Search {
  readonly #data: RunData;
  readonly #info: RunInfo;
  readonly #words: readonly string[];
  /**
   * Predicates that test an event against the query:
   *
   * - `#classFilter` searches only the names of the event's kind, node, peer, and message or timer. It gives the same
   *   result for all events that share those names.
   * - `#filter` also searches the descriptions of faults.
   */
  readonly #classFilter: EventFilter | undefined;
  readonly #filter: EventFilter | undefined;
  #classMatches = new Uint8Array(0);
  /**
   * Sorted event indexes of the faults and operations whose description matches the query. Events that `#classMatches`
   * already matches by name are left out, so that `count` does not count them twice.
   */
  readonly #faults: number[] = [];
  readonly #operations: number[] = [];
  #seenFaults = 0;
  #seenOperations = 0;

  constructor(info: RunInfo, data: RunData, text: string) {
    this.#info = info;
    this.#data = data;
    this.#words = searchWords(text);
    this.#classFilter = eventFilter(info, text);
    this.#filter = eventFilter(info, text, data.faults.texts);
  }

  /** Searches data added since the last call, for about `budgetMs` at most. Returns false if more remains. */
  extend(budgetMs: number): boolean {
    this.#extendClasses();
    this.#extendFaults();
    const { all } = this.#data.operations;
    const endMs = performance.now() + budgetMs;
    while (this.#seenOperations < all.length && performance.now() < endMs) {
      const end = Math.min(all.length, this.#seenOperations + BATCH_SIZE);
      for (; this.#seenOperations < end; this.#seenOperations++)
        this.#searchOperation(all[this.#seenOperations]!);
    }
    return this.#seenOperations === all.length;
  }

  /** Returns the number of events that match the query and have an index below `end`. */
  count(end: number): number {
    const { classes } = this.#data;
    const others = rank(this.#faults, end) + rank(this.#operations, end);
    return classes.countWanted(this.#classMatches, end) + others;
  }

  /** Returns the first match in [`from`, `end`), or -1 if none. */
  next(from: number, end: number): number {
    const found = [
      this.#data.classes.nextWanted(this.#classMatches, from, end),
      this.#faults[rank(this.#faults, from)] ?? -1,
      this.#operations[rank(this.#operations, from)] ?? -1,
    ].filter((event) => event >= 0 && event < end);
    return found.length === 0 ? -1 : Math.min(...found);
  }

  /** Returns the last match before record `end`, or -1 if none. */
  previous(end: number): number {
    return Math.max(
      this.#data.classes.previousWanted(this.#classMatches, end),
      this.#faults[rank(this.#faults, end) - 1] ?? -1,
      this.#operations[rank(this.#operations, end) - 1] ?? -1,
    );
  }

  isMatch(event: number): boolean {
    return this.next(event, event + 1) === event;
  }

  #extendClasses(): void {
    const { list } = this.#data.classes;
    if (this.#classMatches.length === list.length || this.#classFilter === undefined) return;
    // Records in one class have the same kind, node, peer, and tag, and therefore the same searchable text. Testing the
    // first record of each class is enough.
    this.#classMatches = Uint8Array.from(list, ({ first }) =>
      this.#classFilter!(this.#data.columns, first) ? 1 : 0,
    );
  }

  #extendFaults(): void {
    const { texts } = this.#data.faults;
    if (texts.size === this.#seenFaults) return;
    this.#seenFaults = texts.size;
    this.#faults.length = 0;
    for (const event of texts.keys()) {
      const isMatch = this.#filter?.(this.#data.columns, event) === true;
      if (isMatch && !this.#matchesByClass(event)) this.#faults.push(event);
    }
  }

  #searchOperation(operation: Operation): void {
    const tokens = tokensOf(formatClientOperation(operation, "open"));
    tokens.push(this.#info.nodes[operation.node]?.name.toLowerCase() ?? "");
    if (!this.#hasAll(tokens) || this.#matchesByClass(operation.invokeEvent)) return;
    // Operations invoked by the same event count as one match.
    if (this.#operations[this.#operations.length - 1] !== operation.invokeEvent)
      this.#operations.push(operation.invokeEvent);
  }

  #matchesByClass(event: number): boolean {
    return this.#classMatches[this.#data.classes.classOf(event)] === 1;
  }

  #hasAll(tokens: readonly string[]): boolean {
    return this.#words.length > 0 && this.#words.every((word) => hasWord(tokens, word));
  }
}

/** Time budget per frame for searching. */
const BUDGET_MS = 4;

const searches = new WeakMap<RunData, { readonly text: string; readonly search: Search }>();

/**
 * Continues the current search for one frame's time budget and returns the search. `isComplete` is true once the whole
 * run has been searched. Returns undefined if the query is empty.
 */
export function currentSearch(
  info: RunInfo,
  data: RunData,
): { readonly search: Search; readonly isComplete: boolean } | undefined {
  const text = filterNow().search.trim();
  if (text === "") return undefined;
  let cached = searches.get(data);
  if (cached?.text !== text) searches.set(data, (cached = { text, search: new Search(info, data, text) }));
  return { search: cached.search, isComplete: cached.search.extend(BUDGET_MS) };
}
