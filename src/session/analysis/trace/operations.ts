import { formatPlainValue, addToGroup, countLeading } from "../../../base/index.ts";
import { formatTransactionSteps, TRANSACTION, type Value } from "../../../history/index.ts";
import type { RecordedEntry } from "../../../runtime/index.ts";
import type { ClientHistory } from "./client-history.ts";
import { rank } from "./columns.ts";

/** Outcomes of finished operations. */
type FinalOutcome = "ok" | "fail" | "info";

/** Indexes one client's completion events by outcome, so that they can be counted without scanning. */
class OutcomeCounts {
  readonly #events: Readonly<Record<FinalOutcome, number[]>> = { ok: [], fail: [], info: [] };

  /**
   * Records that an operation completed with `outcome` at the trace index `event`. Calls must be in ascending order of
   * `event`.
   */
  add(outcome: FinalOutcome, event: number): void {
    this.#events[outcome].push(event);
  }

  /** For each i, counts the operations that completed with `outcome` at a record in [`bounds[i]`, `bounds[i + 1]`). */
  countBetween(outcome: FinalOutcome, bounds: Uint32Array): Uint32Array {
    const events = this.#events[outcome];
    const ranks = bounds.map((bound) => rank(events, bound));
    return ranks.subarray(1).map((end, index) => end - ranks[index]!);
  }
}

export type Outcome = "open" | "ok" | "fail" | "info";

/**
 * A client operation. `invokeEntry` and `completeEntry` are indices into the run's history. `completeEntry` is −1 until
 * the operation completes.
 */
export interface Operation {
  readonly index: number;
  readonly process: number;
  /** The client node that invoked the operation. */
  readonly node: number;
  readonly f: string;
  readonly key: string;
  readonly input: unknown;
  /** The named endpoint that the operation calls. */
  readonly endpoint?: string;
  /**
   * Whether `f`, `input` and `output` are only placeholders. This is the case if the endpoint is not a plain read or
   * write of the key.
   */
  readonly isOpaque?: boolean;
  readonly invokeUs: number;
  readonly invokeEvent: number;
  readonly invokeEntry: number;
  outcome: Outcome;
  output?: unknown;
  error?: string;
  completeUs: number;
  completeEvent: number;
  completeEntry: number;
}

/** A run can have a million operations, and V8 stores class instances more compactly than literals that grow. */
class PairedOperation implements Operation {
  readonly index: number;
  readonly process: number;
  readonly node: number;
  readonly f: string;
  readonly key: string;
  readonly input: unknown;
  readonly invokeUs: number;
  readonly invokeEvent: number;
  readonly invokeEntry: number;
  outcome: Outcome = "open";
  output: unknown;
  completeUs: number;
  completeEvent: number;
  completeEntry = -1;
  declare endpoint?: string;
  declare isOpaque?: boolean;
  declare error?: string;

  constructor(index: number, invocation: RecordedEntry, invokeEntry: number, f: string, key: string) {
    this.index = index;
    this.process = invocation.process;
    this.node = invocation.node;
    this.f = f;
    this.key = key;
    this.input = invocation.value;
    this.invokeUs = invocation.timeUs;
    this.invokeEvent = invocation.event;
    this.invokeEntry = invokeEntry;
    // With an initializer, V8 would store these two as doubles, each in an allocation of its own.
    this.completeUs = this.completeEvent = Infinity;
  }
}

/** Pairs invocations with their completions incrementally, and indexes the operations by client. */
export class Operations {
  readonly all: Operation[] = [];
  readonly #byNode = new Map<number, Operation[]>();
  /** Clients that have used more than one process ID in the history. */
  readonly #multiProcessClients = new Set<number>();
  readonly #open = new Map<number, Operation>();
  #entries = 0;
  readonly #outcomes = new Map<number, OutcomeCounts>();

  readonly #updatesByKey = new Map<string, Operation[]>();
  /** The number of operations that `#updatesByKey` covers. Most runs never need that index. */
  #indexed = 0;

  readonly #texts = new Map<string, string>();
  readonly #describesData: boolean;

  /** @param describesData - Whether requests to endpoints read and write their keys in a store. */
  constructor(describesData: boolean) {
    this.#describesData = describesData;
  }

  /** Adds the next history entry. Returns the operation that it completes, if any. */
  add(entry: RecordedEntry): Operation | undefined {
    const at = this.#entries++;
    const isInvocation = entry.type === "invoke";
    const operation = isInvocation ? this.#invoke(entry, at) : this.#complete(entry, at);
    return isInvocation ? undefined : operation;
  }

  /**
   * Fills this empty index with the operations of `source` as they were after `history`, a prefix of its history.
   * A completed operation never changes, so the two indexes share it.
   *
   * @returns The completed operations, in order of completion.
   */
  copyPrefix(source: Operations, history: ClientHistory): Operation[] {
    const completed: Operation[] = [];
    for (const operation of source.all) {
      const { invokeEntry, completeEntry } = operation;
      if (invokeEntry >= history.length) break;
      if (completeEntry >= 0 && completeEntry < history.length) {
        this.#append(operation);
        completed.push(operation);
      } else this.#invoke(history.at(invokeEntry)!, invokeEntry);
    }
    completed.sort((a, b) => a.completeEntry - b.completeEntry);
    for (const { node, outcome, completeEvent } of completed)
      this.#countOutcome(node, outcome as FinalOutcome, completeEvent);
    this.#entries = history.length;
    return completed;
  }

  ofNode(node: number): readonly Operation[] {
    return this.#byNode.get(node) ?? [];
  }

  /** Returns the operations on a key other than reads, in invocation order. */
  updatesOf(key: string): readonly Operation[] {
    for (; this.#indexed < this.all.length; this.#indexed++) {
      const operation = this.all[this.#indexed]!;
      if (operation.f !== "read") addToGroup(this.#updatesByKey, operation.key, operation);
    }
    return this.#updatesByKey.get(key) ?? [];
  }

  /**
   * Returns whether a client node appears in the history under more than one process ID, in Jepsen's sense. That
   * happens if it runs operations concurrently, or if it continues as a new process after an operation with an unknown
   * outcome.
   */
  hasMultipleProcesses(node: number): boolean {
    return this.#multiProcessClients.has(node);
  }

  /** Returns a client's outcome counts, or undefined if none of its operations has completed. */
  outcomesOf(node: number): OutcomeCounts | undefined {
    return this.#outcomes.get(node);
  }

  /** Returns the operation that a history entry invokes or completes. */
  ofEntry(entry: number): Operation | undefined {
    if (entry < 0 || entry >= this.#entries) return undefined;
    // An operation usually completes soon after its invocation, so a search is cheaper than an index of all entries.
    const { all } = this;
    for (let at = countLeading(all.length, (index) => all[index]!.invokeEntry <= entry) - 1; at >= 0; at--)
      if (all[at]!.invokeEntry === entry || all[at]!.completeEntry === entry) return all[at];
    return undefined;
  }

  /**
   * Counts the operations that were invoked at or before the trace index `event`. `list` must be in invocation order.
   */
  static countUntil(list: readonly Operation[], event: number): number {
    return countLeading(list.length, (index) => list[index]!.invokeEvent <= event);
  }

  #invoke(entry: RecordedEntry, at: number): Operation {
    const operation = new PairedOperation(
      this.all.length,
      entry,
      at,
      this.#shared(entry.f),
      this.#shared(entry.key ?? ""),
    );
    if ((entry.endpoint ?? entry.f) !== entry.f) {
      operation.endpoint = this.#shared(entry.endpoint!);
      operation.isOpaque = !this.#describesData;
    }
    this.#append(operation);
    this.#open.set(entry.process, operation);
    return operation;
  }

  #append(operation: Operation): void {
    const { node, process } = operation;
    this.all.push(operation);
    const lane = this.#byNode.get(node);
    if (lane === undefined) this.#byNode.set(node, [operation]);
    else lane.push(operation);
    if (lane !== undefined && lane[0]!.process !== process) this.#multiProcessClients.add(node);
  }

  #complete(entry: RecordedEntry, at: number): Operation | undefined {
    const operation = this.#open.get(entry.process);
    if (operation === undefined) return undefined;
    this.#open.delete(entry.process);
    operation.outcome = this.#shared(entry.type) as FinalOutcome;
    this.#countOutcome(operation.node, operation.outcome, entry.event);
    if (entry.type === "ok") operation.output = entry.value;
    if (entry.error !== undefined) operation.error = this.#shared(entry.error);
    operation.completeUs = entry.timeUs;
    operation.completeEvent = entry.event;
    operation.completeEntry = at;
    return operation;
  }

  /** Returns one instance for all equal strings. Each entry that comes from a worker has its own copies. */
  #shared(text: string): string {
    const known = this.#texts.get(text);
    if (known === undefined) this.#texts.set(text, text);
    return known ?? text;
  }

  #countOutcome(node: number, outcome: FinalOutcome, event: number): void {
    let counts = this.#outcomes.get(node);
    if (counts === undefined) this.#outcomes.set(node, (counts = new OutcomeCounts()));
    counts.add(outcome, event);
  }
}

/**
 * Returns an operation's outcome as known at the trace index `event`. Returns `open` if the operation has not completed
 * by then.
 */
export function outcomeAt(operation: Operation, event: number): Outcome {
  return operation.completeEvent <= event ? operation.outcome : "open";
}

/**
 * Formats an operation, such as `write x 7`, `delete x`, `read x = 3`, `cas x 3 to 4`, `insert x "ab" at 0`, or
 * `r x = 1 2, append y 3`. A request to an endpoint is formatted as `checkout`, or as `get: read x = 3` if the endpoint
 * is a plain read or write.
 */
export function formatClientOperation(operation: Operation, outcome: Outcome): string {
  const { endpoint, isOpaque } = operation;
  if (endpoint === undefined) return formatAccess(operation, outcome);
  return isOpaque === true ? endpoint : `${endpoint}: ${formatAccess(operation, outcome)}`;
}

function formatAccess({ f, key, input, output }: Operation, outcome: Outcome): string {
  if (f === TRANSACTION)
    return outcome === "ok"
      ? formatTransactionSteps(output as Value, true)
      : formatTransactionSteps(input as Value, false);
  if (f === "write" && input === null) return `delete ${key}`;
  const parts = [f, key, formatInput(f, input)].filter((word) => word !== "");
  return parts.join(" ") + (outcome === "ok" ? formatResult(f, output) : "");
}

function formatInput(f: string, input: unknown): string {
  if (!Array.isArray(input)) return formatPlainValue(input);
  const [first, second] = (input as readonly unknown[]).map(formatPlainValue);
  if (f === "cas") return `${first || "null"} to ${second || "null"}`;
  return f === "insert" || f === "delete"
    ? `${f === "insert" ? `"${second}"` : second} at ${first}`
    : formatPlainValue(input);
}

/**
 * Formats the result of an operation: the value that a read returned, or the characters that a `delete` removed from a
 * text document. Other operations return no new information.
 */
function formatResult(f: string, output: unknown): string {
  if (f === "read") return ` = ${formatReadValue(output) || "null"}`;
  return f === "delete" ? ` = "${formatPlainValue(output)}"` : "";
}

/** Returns the values of concurrent writes that a read returned together, or undefined if it returned one value. */
export function siblingsOf(output: unknown): readonly Value[] | undefined {
  const { siblings } = (output ?? {}) as { readonly siblings?: unknown };
  return Array.isArray(siblings) ? (siblings as readonly Value[]) : undefined;
}

/** Formats the value of a read. A set is shown as a list of its elements. */
function formatReadValue(output: unknown): string {
  const siblings = siblingsOf(output);
  if (siblings !== undefined) return siblings.map((one) => formatPlainValue(one) || "null").join(" and ");
  return Array.isArray(output) ? output.map(formatPlainValue).join(", ") || "[]" : formatPlainValue(output);
}

/**
 * Returns whether an operation got a valid response, by the same definition as the metrics: it is `ok`, or it is a
 * compare-and-set that failed only because the value did not match.
 */
export function hasValidResponse({ outcome, f, error }: Operation): boolean {
  return outcome === "ok" || (outcome === "fail" && f === "cas" && error === undefined);
}

/** Returns the outcome of a successful operation, as its client sees it. */
export function formatSuccess({ f }: Pick<Operation, "f">): string {
  if (f === TRANSACTION) return "committed";
  return f === "read" ? "returned" : "acknowledged";
}
