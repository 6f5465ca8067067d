import {
  toKeyString,
  toCanonicalJson,
  type MicroOperation,
  type Operation,
  type Value,
} from "../../../src/history/index.ts";
import type { TransactionStyle } from "../../../src/checkers/transactions/index.ts";

/**
 * Isolation levels that are checked directly from their axioms (Cerone, Bernardi & Gotsman, CONCUR 2015), by trying
 * every commit order and every visibility relation. Feasible only for a handful of transactions.
 *
 * The session levels, causal and prefix also require session order, as in Biswas & Enea, OOPSLA 2019.
 */
export type Axiomatic =
  | "read-committed"
  | "monotonic-atomic-view"
  | "cursor-stability"
  | "read-atomic"
  | "causal"
  | "prefix"
  | "snapshot-isolation"
  | "strong-session-snapshot-isolation"
  | "strong-snapshot-isolation"
  | "repeatable-read"
  | "serializable"
  | "strong-session-serializable"
  | "strict-serializable";

/**
 * Returns whether the isolation level allows the history. An indeterminate transaction may or may not have committed.
 */
export function allows(
  level: Axiomatic,
  operations: readonly Operation[],
  style: TransactionStyle,
  initial: Value = null,
): boolean {
  const certain = operations.filter(({ type }) => type === "ok");
  const open = operations.filter(({ type }) => type === "info");
  return subsetsOf(open).some((some) =>
    permutationsOf([...certain, ...some]).some((order) => new Axioms(order, style, initial).hold(level)),
  );
}

/** Evaluates the axioms for one commit order. Transactions are identified by their index in that order. */
class Axioms {
  readonly #order: readonly Operation[];
  readonly #style: TransactionStyle;
  readonly #initial: Value;

  constructor(order: readonly Operation[], style: TransactionStyle, initial: Value) {
    this.#initial = initial;
    this.#order = order;
    this.#style = style;
  }

  hold(level: Axiomatic): boolean {
    return this.#isTraceable() && this.#holds(level);
  }

  /**
   * Checks Elle's interpretation of lists: every observed version, including a transaction's own, is a prefix of a
   * single final list.
   */
  #isTraceable(): boolean {
    if (this.#style === "rw-register") return true;
    return this.#order.every(
      (operation, at) =>
        operation.type !== "ok" ||
        stepsOf(operation).every(([f, name, value], step, steps) => {
          if (f !== "r") return true;
          const key = toKeyString(name);
          const all = this.#versionOf(key, this.#order.length - 1) as Value[];
          const list = (value ?? []) as Value[];
          // Equal elements are still distinct appends, so a transaction must see its own at their final positions.
          const own = steps
            .slice(0, step)
            .filter((one) => one[0] !== "r" && toKeyString(one[1]) === key).length;
          if (own > 0 && list.length !== (this.#versionOf(key, at - 1) as Value[]).length + own) return false;
          return toCanonicalJson(all.slice(0, list.length)) === toCanonicalJson(list);
        }),
    );
  }

  #holds(level: Axiomatic): boolean {
    switch (level) {
      case "read-committed":
        return this.#order.every((_, at) => this.#readsCommitted(at));
      case "read-atomic":
        return this.#order.every((_, at) => subsetsOf(range(at)).some((seen) => this.#explains(at, seen)));
      case "causal":
        return this.#isCausal([]);
      case "monotonic-atomic-view":
        return this.#order.every((_, at) => this.#readsForward(at));
      case "cursor-stability":
        return this.#order.every((_, at) => this.#readsCommitted(at) && this.#losesNothing(at));
      case "prefix":
        return this.#order.every((_, at) =>
          this.#cuts(at, this.#sessionOf(at)).some((cut) => this.#explains(at, range(cut))),
        );
      case "snapshot-isolation":
        return this.#hasSnapshots(() => []);
      case "strong-session-snapshot-isolation":
        return this.#hasSnapshots((at) => this.#sessionOf(at));
      case "strong-snapshot-isolation":
        return this.#hasSnapshots((at) => this.#endedBefore(at));
      case "strict-serializable":
        return this.#keepsRealTime() && this.#holds("serializable");
      case "strong-session-serializable":
        return this.#keepsSessions() && this.#holds("serializable");
      default:
        return this.#order.every((_, at) => this.#explains(at, range(at)));
    }
  }

  /**
   * Returns whether every transaction has a snapshot that includes the transactions given by `all`, with no conflicting
   * write after it.
   */
  #hasSnapshots(all: (at: number) => readonly number[]): boolean {
    return this.#order.every((_, at) =>
      this.#cuts(at, all(at)).some((cut) => this.#explains(at, range(cut)) && !this.#conflicts(cut, at)),
    );
  }

  /** Returns the snapshots that include `all`, each as its number of commits. */
  #cuts(at: number, all: readonly number[]): number[] {
    return range(at + 1).filter((cut) => all.every((one) => one < cut));
  }

  #endedBefore(at: number): number[] {
    const { invokeEntry } = this.#order[at]!;
    return range(this.#order.length).filter((one) => {
      const { type, completeEntry } = this.#order[one]!;
      return type === "ok" && completeEntry < invokeEntry;
    });
  }

  /** Returns the indices of the transactions that the same process completed before this one began. */
  #sessionOf(at: number): number[] {
    const { process, invokeEntry } = this.#order[at]!;
    return range(this.#order.length).filter((one) => {
      const before = this.#order[one]!;
      return before.process === process && before.type === "ok" && before.completeEntry < invokeEntry;
    });
  }

  #keepsSessions(): boolean {
    return this.#order.every((_, at) => this.#sessionOf(at).every((one) => one < at));
  }

  /** Searches, one transaction at a time, for a visibility relation that is transitive and includes session order. */
  #isCausal(visible: readonly (readonly number[])[]): boolean {
    const at = visible.length;
    if (at === this.#order.length) return true;
    return subsetsOf(range(at)).some(
      (seen) =>
        seen.every((one) => visible[one]!.every((further) => seen.includes(further))) &&
        this.#sessionOf(at).every((one) => seen.includes(one)) &&
        this.#explains(at, seen) &&
        this.#isCausal([...visible, seen]),
    );
  }

  #conflicts(from: number, at: number): boolean {
    const written = (one: number): string[] =>
      stepsOf(this.#order[one]!).flatMap(([f, key]) => (f === "r" ? [] : [toKeyString(key)]));
    return range(at).some((one) => one >= from && written(one).some((key) => written(at).includes(key)));
  }

  #keepsRealTime(): boolean {
    return this.#order.every((later, at) =>
      this.#order.slice(at + 1).every((next) => next.type !== "ok" || next.completeEntry > later.invokeEntry),
    );
  }

  /**
   * Checks the INT and EXT axioms: every read follows from the visible transactions and the transaction's own writes.
   */
  #explains(at: number, seen: readonly number[]): boolean {
    const operation = this.#order[at]!;
    if (operation.type !== "ok") return true;
    const held = new Map<string, Value>();
    for (const [f, name, value] of stepsOf(operation)) {
      const key = toKeyString(name);
      if (!held.has(key))
        held.set(key, this.#versionOf(key, seen.findLast((one) => this.#writes(one, key)) ?? -1));
      if (f !== "r") held.set(key, this.#write(held.get(key)!, value));
      else if (toCanonicalJson(held.get(key)!) !== toCanonicalJson(this.#normal(value))) return false;
    }
    return true;
  }

  /** Checks PL-2: each read returns a previously committed version or the transaction's own write. */
  #readsCommitted(at: number): boolean {
    const operation = this.#order[at]!;
    if (operation.type !== "ok") return true;
    const own = new Map<string, Value[]>();
    for (const [f, name, value] of stepsOf(operation)) {
      const key = toKeyString(name);
      const mine = own.get(key) ?? [];
      own.set(key, mine);
      if (f !== "r") mine.push(value);
      else if (!this.#canRead(at, key, this.#normal(value), mine)) return false;
    }
    return true;
  }

  /**
   * Checks monotonic atomic view: once a read observes a transaction, no later read misses that transaction's writes.
   */
  #readsForward(at: number): boolean {
    const operation = this.#order[at]!;
    if (operation.type !== "ok") return true;
    const own = new Map<string, Value[]>();
    let ways: readonly (readonly number[])[] = [[]];
    for (const [f, name, value] of stepsOf(operation)) {
      const key = toKeyString(name);
      const mine = own.get(key) ?? [];
      own.set(key, mine);
      if (f !== "r") mine.push(value);
      else
        ways = ways.flatMap((seen) =>
          this.#writersOf(at, key)
            .filter((writer) => seen.every((one) => one <= writer || !this.#writes(one, key)))
            .filter(
              (writer) =>
                toCanonicalJson(this.#readOf(key, writer, mine)) === toCanonicalJson(this.#normal(value)),
            )
            .map((writer) => [...seen, writer]),
        );
    }
    return ways.length > 0;
  }

  #readOf(key: string, writer: number, mine: readonly Value[]): Value {
    const version = this.#versionOf(key, writer);
    return this.#style === "list-append" ? [...(version as Value[]), ...mine] : (mine.at(-1) ?? version);
  }

  /**
   * Checks cursor stability: for each key that the transaction writes, its last read before the write returned the
   * latest version.
   */
  #losesNothing(at: number): boolean {
    const operation = this.#order[at]!;
    if (operation.type !== "ok") return true;
    const read = new Map<string, Value>();
    const written = new Set<string>();
    for (const [f, name, value] of stepsOf(operation)) {
      const key = toKeyString(name);
      if (f === "r" && !written.has(key)) read.set(key, this.#normal(value));
      if (f !== "r") written.add(key);
    }
    return [...read].every(
      ([key, value]) =>
        !written.has(key) ||
        toCanonicalJson(this.#versionOf(key, this.#writersOf(at, key).at(-1)!)) === toCanonicalJson(value),
    );
  }

  #writersOf(at: number, key: string): number[] {
    return [-1, ...range(at).filter((one) => this.#writes(one, key))];
  }

  #canRead(at: number, key: string, value: Value, mine: readonly Value[]): boolean {
    const versions = this.#writersOf(at, key).map((one) => this.#versionOf(key, one));
    if (this.#style === "rw-register")
      return [...versions, ...mine].some((one) => toCanonicalJson(one) === toCanonicalJson(value));
    return versions.some((one) => toCanonicalJson([...(one as Value[]), ...mine]) === toCanonicalJson(value));
  }

  #writes(one: number, key: string): boolean {
    return stepsOf(this.#order[one]!).some(([f, name]) => f !== "r" && toKeyString(name) === key);
  }

  /** Returns the value of a key after a transaction. A list contains all appends so far, in commit order. */
  #versionOf(key: string, one: number): Value {
    const all = range(one + 1).flatMap((each) =>
      stepsOf(this.#order[each]!).flatMap(([f, name, value]) =>
        f !== "r" && toKeyString(name) === key ? [value] : [],
      ),
    );
    return this.#style === "list-append" ? all : (all.at(-1) ?? this.#initial);
  }

  #write(held: Value, value: Value): Value {
    return this.#style === "list-append" ? [...(held as Value[]), value] : value;
  }

  #normal(value: Value): Value {
    return this.#style === "list-append" ? (value ?? []) : value;
  }
}

function stepsOf({ type, input, output }: Operation): readonly MicroOperation[] {
  return (type === "ok" ? output : input) as unknown as readonly MicroOperation[];
}

function range(count: number): number[] {
  return Array.from({ length: count }, (_, index) => index);
}

function subsetsOf<T>(items: readonly T[]): T[][] {
  return range(1 << items.length).map((bits) => items.filter((_, index) => (bits & (1 << index)) !== 0));
}

function permutationsOf<T>(items: readonly T[]): T[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((first, at) => permutationsOf(items.toSpliced(at, 1)).map((rest) => [first, ...rest]));
}
