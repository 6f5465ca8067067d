/**
 * Assignments of reads to writes for histories with repeated values. Every write gets a unique tag. Choosing a tag for
 * every read produces a history with unique values, which the other modules can check.
 */
import { countLeading } from "../../base/index.ts";
import {
  toKeyString,
  microOperationsOf,
  TRANSACTION,
  type MicroOperation,
  type Operation,
  type Value,
} from "../../history/index.ts";
import { describeValue } from "../describe.ts";
import { initialForKey } from "../initial-value.ts";
import type { CheckContext } from "./check-level.ts";
import { identity, tagValue } from "./steps.ts";

/** A register read, or a position in a list, that more than one write can explain. */
export interface Choice {
  /** Formats the key and value for messages. */
  readonly describe: () => string;
  /** Another ambiguous read or list position that must be matched to a write before this one is. */
  readonly after: Choice | undefined;
  /**
   * The unique tag of the most likely write. That is the write that the read would have observed if the transactions
   * had run serially in completion order.
   */
  readonly likely: Value;
  /**
   * Returns the unique IDs (tags) of the writes that may have produced this value, most likely first. `assignment`
   * holds the writes already chosen for other reads and list positions, which may rule some out. The result is never
   * empty.
   */
  readonly candidates: (assignment: Assignment) => readonly Value[];
}

/** Maps each ambiguous read that has been decided to the unique tag of the write that it observed. */
export type Assignment = ReadonlyMap<Choice, Value>;

interface Transaction {
  readonly operation: Operation;
  readonly steps: readonly MicroOperation[];
  readonly keys: Key[];
  /** The write made by each step, if any. */
  readonly writes: (Write | undefined)[];
  /**
   * For each read step, a function that returns the read's result with each value replaced by the unique ID (tag) of
   * the write that produced it. The function returns undefined if several writes could have produced a value and
   * `assignment` does not select one yet.
   */
  readonly reads: (((assignment: Assignment) => Value | undefined) | undefined)[];
}

interface Write {
  readonly transaction: Transaction;
  readonly value: Value;
  readonly tag: Value;
  /** The same transaction's next write to the key. */
  next: Write | undefined;
  /**
   * For an append, the element's position in the key's list, if a later read in the same transaction revealed it.
   * Otherwise undefined.
   */
  readAt: Position | undefined;
}

/** The writes of one value to one key. */
interface Writers {
  /** The writes that are visible to other transactions at the read committed level, in completion order. */
  readonly committed: Write[];
  /** Aborted writes and overwritten intermediate writes, in invocation order. */
  readonly dirty: Write[];
  /** The maximum number of times that the value occurs in the result of a single read of the list. */
  maxCount: number;
}

interface Key {
  readonly name: Value;
  readonly initial: Value;
  readonly writers: Map<unknown, Writers>;
  /**
   * For a key that holds a list, all lists that reads returned are merged into a trie with one node per element. This
   * map holds the nodes for the first elements, by value. It is empty for a register.
   */
  readonly positions: Map<unknown, Position>;
  longestRead: readonly Position[];
}

/**
 * A position in a list, as a node in the trie of a key's list reads. A list is append-only, so reads with equal
 * prefixes saw the same appends.
 */
interface Position {
  readonly value: Value;
  readonly writers: Writers | undefined;
  readonly parent: Position | undefined;
  readonly children: Map<unknown, Position>;
  /**
   * The closest earlier position in the list that holds the same element value, and the number of such earlier
   * positions.
   */
  readonly previous: Position | undefined;
  readonly rank: number;
  /**
   * The appends that are known to have produced this list element. An append is known if its own transaction later read
   * the list and saw the element at this index.
   */
  readonly owners: Write[];
  tag: Value;
  choice: Choice | undefined;
  /**
   * A list element is ambiguous if several appends could have produced it. This is the `Choice` for the last ambiguous
   * element at or before this position in the list.
   */
  lastChoice: Choice | undefined;
}

export class Assignments {
  readonly choices: Choice[] = [];
  /** Whether some read could be attributed to either a dirty write or a committed one. */
  hasDirtyAlternatives = false;
  /**
   * The total number of micro-operations and list elements in the history. It estimates the cost of checking one
   * assignment of reads to writes.
   */
  size = 0;
  readonly #transactions: readonly Transaction[];
  readonly #keys = new Map<string, Key>();
  readonly #writeOf = new Map<Value, Write>();
  readonly #positions: Position[] = [];
  readonly #context: CheckContext;
  readonly #allowsDirty: boolean;

  /** @param allowsDirty - If false, dirty writes are candidates only for reads that no committed write explains. */
  constructor(operations: readonly Operation[], context: CheckContext, allowsDirty: boolean) {
    this.#context = context;
    this.#allowsDirty = allowsDirty;
    this.#transactions = operations.map((operation) => this.#collectWrites(operation));
    for (const { writers } of this.#keys.values())
      for (const { committed } of writers.values()) committed.sort((a, b) => endOf(a) - endOf(b));
    for (const transaction of this.#transactions) this.#collectReads(transaction);
    for (const position of this.#positions) this.#addListChoice(position);
  }

  /**
   * Returns the history with each value replaced by the unique ID (tag) of its write. An ambiguous read is omitted if
   * `assignment` does not select a write for it yet. Omitting a read only removes constraints, so a violation in the
   * result exists whichever writes are selected later.
   */
  apply(assignment: Assignment): Operation[] {
    return this.#transactions.map(({ operation, steps, keys, writes, reads }) => {
      const tagged: MicroOperation[] = [];
      // If a read is left out of the rewritten transaction, also leave out the transaction's earlier reads of that key.
      // Cursor stability treats the last read before a write specially, so an earlier read must not take that role.
      const omitted = new Set<Key>();
      for (let at = steps.length - 1; at >= 0; at--) {
        const [f, name, plain] = steps[at]!;
        const read = reads[at];
        const value = read === undefined ? (writes[at]?.tag ?? plain) : read(assignment);
        if (value === undefined) omitted.add(keys[at]!);
        else if (f !== "r" || !omitted.has(keys[at]!)) tagged.push([f, name, value]);
      }
      tagged.reverse();
      return { ...operation, input: tagged, output: operation.type === "ok" ? tagged : null };
    });
  }

  /**
   * Returns synthetic read-only transactions that let the search reject a bad partial assignment early.
   *
   * The search decides which append produced each element of a list, from first to last. `apply` omits a read until all
   * of its elements are decided. For each partly decided list, a synthetic transaction therefore reads just the decided
   * prefix. That transaction is concurrent with all others, so it constrains only the order of the appends.
   */
  prefixReaders(assignment: Assignment): Operation[] {
    const completeEntry = 2 * this.#transactions.length;
    return [...this.#keys.values()].flatMap(({ name, longestRead }, number): Operation[] => {
      const open = longestRead.findIndex(({ choice }) => choice !== undefined && !assignment.has(choice));
      if (open <= 0) return [];
      const prefix = longestRead.slice(0, open).map((position) => tagAt(position, assignment));
      // The transaction that appended the last element of `prefix` may have appended more elements to this list. Extend
      // `prefix` with them, because only the list after a transaction's last append is a committed version.
      for (let write = this.#writeOf.get(prefix.at(-1)!)?.next; write !== undefined; write = write.next)
        if (!prefix.includes(write.tag)) prefix.push(write.tag);
      const steps = [["r", name, prefix]];
      const identifiers = { index: -1 - number, process: -1 - number, invokeEntry: -1, completeEntry };
      return [{ ...identifiers, f: TRANSACTION, type: "ok", input: steps, output: steps }];
    });
  }

  #collectWrites(operation: Operation): Transaction {
    const steps = microOperationsOf(operation.type === "ok" ? operation.output : operation.input)!;
    const transaction: Transaction = { operation, steps, keys: [], writes: [], reads: [] };
    const latest = new Map<Key, Write>();
    for (const [f, name, value] of steps) {
      const key = this.#keyOf(name);
      const write =
        f === "r"
          ? undefined
          : { transaction, value, tag: tagValue(value), next: undefined, readAt: undefined };
      transaction.keys.push(key);
      transaction.writes.push(write);
      this.size += 1 + (Array.isArray(value) ? value.length : 0);
      if (write === undefined) continue;
      const before = latest.get(key);
      if (before !== undefined) before.next = write;
      latest.set(key, write);
      this.#writeOf.set(write.tag, write);
    }
    for (const [at, write] of transaction.writes.entries()) {
      if (write === undefined) continue;
      const { writers } = transaction.keys[at]!;
      const same = writers.get(identity(write.value)) ?? { committed: [], dirty: [], maxCount: 0 };
      writers.set(identity(write.value), same);
      const isOverwritten = this.#context.style === "rw-register" && write.next !== undefined;
      (operation.type === "fail" || isOverwritten ? same.dirty : same.committed).push(write);
    }
    return transaction;
  }

  #keyOf(name: Value): Key {
    const text = toKeyString(name);
    let key = this.#keys.get(text);
    if (key === undefined) {
      const initial = initialForKey(this.#context.initial, text);
      key = { name, initial, writers: new Map(), positions: new Map(), longestRead: [] };
      this.#keys.set(text, key);
    }
    return key;
  }

  #collectReads(transaction: Transaction): void {
    const { operation, steps, keys, writes, reads } = transaction;
    if (operation.type !== "ok") return;
    const ownWrites = new Map<Key, Write[]>();
    const ownBefore = steps.map((_, at) => {
      const own = ownWrites.get(keys[at]!) ?? [];
      const write = writes[at];
      if (write !== undefined) ownWrites.set(keys[at]!, [...own, write]);
      return own;
    });
    const laterChoices = new Map<Key, Choice>();
    for (let at = steps.length - 1; at >= 0; at--) {
      const [f, , value] = steps[at]!;
      if (f !== "r") continue;
      const [key, own] = [keys[at]!, ownBefore[at]!];
      if (this.#context.style === "list-append") {
        reads[at] = this.#addListRead(key, (value ?? []) as readonly Value[], own);
        continue;
      }
      const source = this.#findSource(transaction, key, value, own);
      if ("tag" in source) {
        reads[at] = () => source.tag;
        continue;
      }
      const describe = (): string => `${toKeyString(key.name)} = ${describeValue(value)}`;
      const choice = { ...source, describe, after: laterChoices.get(key) };
      this.choices.push(choice);
      laterChoices.set(key, choice);
      reads[at] = (assignment) => assignment.get(choice);
    }
  }

  /** Returns the only write that explains a register read, or the candidates if there are several. */
  #findSource(
    reader: Transaction,
    key: Key,
    value: Value,
    own: readonly Write[],
  ): { readonly tag: Value } | Pick<Choice, "likely" | "candidates"> {
    const id = identity(value);
    const writers = key.writers.get(id);
    const source = own.findLast((write) => identity(write.value) === id);
    if (source !== undefined || writers === undefined) return { tag: source?.tag ?? value };
    const { committed, dirty } = writers;
    const { completeEntry } = reader.operation;
    const before = countLeading(committed.length, (at) => endOf(committed[at]!) < completeEntry);
    const isOther = ({ transaction }: Write): boolean => transaction !== reader;
    // Generate the writes that the read may have observed lazily. A long history has thousands of them per read, and
    // only the first few are needed here.
    function* committedTags(): Generator<Value> {
      for (let at = before - 1; at >= 0; at--) yield committed[at]!.tag;
      if (id === identity(key.initial)) yield value;
      for (let at = before; at < committed.length; at++)
        if (isOther(committed[at]!)) yield committed[at]!.tag;
    }
    function* dirtyTags(): Generator<Value> {
      for (const write of dirty) {
        if (write.transaction.operation.invokeEntry > invokedBefore) return;
        if (isOther(write)) yield write.tag;
      }
    }
    const isExplained = committedTags().next().done !== true;
    // An aborted or intermediate write may have begun after the read's transaction ended. Consider such a write as the
    // source of the read only if all committed writes of the value also began that late.
    const hasEarlierSource =
      before > 0 ||
      id === identity(key.initial) ||
      committed.some((write) => isOther(write) && write.transaction.operation.invokeEntry < completeEntry);
    const invokedBefore = hasEarlierSource ? completeEntry : Infinity;
    this.hasDirtyAlternatives ||= isExplained && dirtyTags().next().done !== true;
    const allowsDirty = this.#allowsDirty;
    function* tags(): Generator<Value> {
      yield* committedTags();
      if (allowsDirty || !isExplained) yield* dirtyTags();
    }
    const [likely, second] = tags();
    // The read has at most one candidate. If it has none, the transaction read a value that only the transaction itself
    // writes, in a later step.
    if (second === undefined) return { tag: likely ?? (committed[0] ?? dirty[0]!).tag };
    return { likely: likely!, candidates: () => [...tags()] };
  }

  #addListRead(key: Key, list: readonly Value[], own: readonly Write[]): Transaction["reads"][number] {
    const path: Position[] = [];
    const latest = new Map<unknown, Position>();
    for (const value of list) {
      const id = identity(value);
      const parent = path.at(-1);
      const siblings = parent?.children ?? key.positions;
      const position =
        siblings.get(id) ?? this.#addPosition(value, key.writers.get(id), parent, latest.get(id));
      siblings.set(id, position);
      latest.set(id, position);
      path.push(position);
    }
    if (path.length > key.longestRead.length) key.longestRead = path;
    // If the list ends with the values that the reader appended, attribute them to the reader's own appends.
    const start = path.length - own.length;
    const endsWithOwn = own.every((write, at) => {
      const position = path[start + at];
      if (position === undefined) return false;
      return identity(position.value) === identity(write.value) && (write.readAt ?? position) === position;
    });
    const tail = endsWithOwn ? own : [];
    for (const [at, write] of tail.entries()) {
      if (write.readAt === undefined) path[start + at]!.owners.push(write);
      write.readAt = path[start + at];
    }
    const head = path.slice(0, path.length - tail.length);
    return (assignment) => {
      const last = head.at(-1)?.lastChoice;
      if (last !== undefined && !assignment.has(last)) return undefined;
      return [...head.map((position) => tagAt(position, assignment)), ...tail.map(({ tag }) => tag)];
    };
  }

  #addPosition(
    value: Value,
    writers: Writers | undefined,
    parent: Position | undefined,
    previous: Position | undefined,
  ): Position {
    const rank = previous === undefined ? 0 : previous.rank + 1;
    if (writers !== undefined) writers.maxCount = Math.max(writers.maxCount, rank + 1);
    const unassigned = { tag: value, choice: undefined, lastChoice: undefined };
    const position = {
      value,
      writers,
      parent,
      previous,
      rank,
      children: new Map(),
      owners: [],
      ...unassigned,
    };
    this.#positions.push(position);
    return position;
  }

  /**
   * If several appends could have produced the list element at `position`, adds a decision between them to `choices`.
   * Must be called for the earlier elements of the list first.
   */
  #addListChoice(position: Position): void {
    const { writers, owners, rank, value } = position;
    const after = position.parent?.lastChoice;
    position.lastChoice = after;
    if (writers === undefined) return;
    const { committed, dirty, maxCount } = writers;
    const isExplained = maxCount <= committed.length;
    this.hasDirtyAlternatives ||= isExplained && owners.length === 0 && dirty.length > 0;
    const groups =
      owners.length > 0 ? [owners] : this.#allowsDirty || !isExplained ? [committed, dirty] : [committed];
    position.tag = (
      owners[0] ??
      committed[rank] ??
      dirty[rank - committed.length] ??
      committed[0] ??
      dirty[0]!
    ).tag;
    if (groups.reduce((count, group) => count + group.length, 0) === 1) return;
    position.choice = position.lastChoice = {
      describe: () => `the element ${describeValue(value)}`,
      after,
      likely: position.tag,
      candidates(assignment) {
        const unused = new Set([position.tag, ...groups.flat().map(({ tag }) => tag)]);
        for (let other = position.previous; other !== undefined; other = other.previous)
          unused.delete(tagAt(other, assignment));
        return unused.size > 0 ? [...unused] : [position.tag];
      },
    };
    this.choices.push(position.choice);
  }
}

function tagAt({ choice, tag }: Position, assignment: Assignment): Value {
  return choice === undefined ? tag : assignment.get(choice)!;
}

/**
 * Returns the history entry at which a write's transaction completed, or its invocation entry if it never completed.
 */
function endOf({ transaction: { operation } }: Write): number {
  return Math.max(operation.invokeEntry, operation.completeEntry);
}
