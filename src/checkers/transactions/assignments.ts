/**
 * Prepares histories with repeated values for the transaction checkers, which require every written value to be unique.
 *
 * Each write's value is replaced with a unique ID, called a tag. For example, two writes of 5 become writes of the tags
 * A and B. A read of 5 must then be rewritten as a read of either A or B. A set of such choices, one per read, is
 * called an assignment. Each assignment yields a history with unique values, which can be checked as usual.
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
  /**
   * Another choice that the search must make before this one, if any. For example, the search must choose the writer of
   * a list's first element before it chooses the writer of the second.
   */
  readonly after: Choice | undefined;
  /**
   * The unique ID (tag) of the write that most likely produced the value that was read. This is the write that would
   * have produced it if the transactions had run serially in completion order.
   */
  readonly likely: Value;
  /**
   * Returns the unique IDs (tags) of the writes that may have produced this value, most likely first. `assignment`
   * holds the writes already chosen for other reads and list positions, which may rule some out. The result is never
   * empty.
   */
  readonly candidates: (assignment: Assignment) => readonly Value[];
}

/**
 * The search's choices so far of which write each read observed. A key is a read, or a list element, that several
 * writes could explain. Its value is the unique ID (tag) of the chosen write.
 */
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
  /**
   * For a key that holds a list, the most copies of this value that any one read returned. For example, a read of [1,
   * 2, 1] makes it 2 for the value 1.
   */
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
   * The appends that are assumed to have produced this list element, which rules out all other appends of the same
   * value. For example, if a transaction appends 5 and then reads [1, 5], that append is an owner of the second
   * element. An element has several owners if several transactions did this.
   */
  readonly owners: Write[];
  tag: Value;
  choice: Choice | undefined;
  /**
   * The `choice` of this element or, if it has none, of the closest earlier element that has one. An element has a
   * choice only if several appends could have produced it. The search resolves a list's choices from first to last, so
   * once this choice is resolved, the writers of all elements up to here are known.
   */
  lastChoice: Choice | undefined;
}

export class Assignments {
  readonly choices: Choice[] = [];
  /**
   * Whether some read returned a value that was written both by a committed write and by a dirty (aborted or
   * intermediate) write, so that the read may have observed either one.
   */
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

  /**
   * @param allowsDirty - Whether a read may be matched to an aborted or intermediate write even if a committed write
   *   stored the same value. If false, such writes are used only when no committed write explains the read.
   */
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
      // Leave a read out of the rewritten transaction if its write has not been chosen yet. Also leave out the
      // transaction's earlier reads of the same key. Otherwise, one of them would become the last read before a write,
      // and the cursor stability check would apply to the wrong read.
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
   * Returns synthetic read-only transactions that let the search detect a wrong choice early.
   *
   * The search decides which append produced each list element, from first to last, and a real read can be checked only
   * after all of its elements are decided. For example, if only the first two elements of [1, 2, 1] are decided, a
   * synthetic read of [1, 2] lets those two choices be checked right away.
   *
   * Each synthetic transaction is concurrent with all others, so it constrains only the order of the appends.
   */
  prefixReaders(assignment: Assignment): Operation[] {
    const completeEntry = 2 * this.#transactions.length;
    return [...this.#keys.values()].flatMap(({ name, longestRead }, number): Operation[] => {
      const open = longestRead.findIndex(({ choice }) => choice !== undefined && !assignment.has(choice));
      if (open <= 0) return [];
      const prefix = longestRead.slice(0, open).map((position) => tagAt(position, assignment));
      // Do not end `prefix` in the middle of one transaction's appends, which would look like a read of uncommitted
      // state. If the transaction that appended the last element made further appends to this list, include them too.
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
    // Use generators to list the candidate writes. A long history has thousands of them per read, and only the first
    // few are needed here.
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
    // Decide which aborted or intermediate writes count as possible sources of this read. Normally, only those that
    // began before the reading transaction ended count. If the value is not the initial value and no committed write of
    // it began by then, later ones count too, because most isolation levels ignore real time.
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
    // With fewer than two candidate writes, there is nothing to choose. Zero candidates means that the transaction read
    // a value that it wrote itself only afterward. In that case, match the read to that later write, so that the
    // checker reports the anomaly.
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
    // Match the end of the list to the transaction's own earlier appends (`own`). For example, if the transaction
    // appended 5 and then read [1, 5], assume that it read its own 5, even if another transaction also appended 5.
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
   * Determines which appends could have produced the list element at `position`. If there are several, adds an entry to
   * `choices` so that the search tries each of them. Must be called for the earlier elements of the list first.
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
