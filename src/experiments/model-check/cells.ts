import { IntList } from "../../base/index.ts";
import type { Message, NodeId } from "../../runtime/index.ts";
import { Cost, type Bounds } from "./bounds.ts";
import type { LocalSteps, NodeEvent } from "./local-steps.ts";
import { PairTable } from "./hash-tables.ts";
import { encodeObservation } from "./ghost-states.ts";
import { valueKey } from "./node-image.ts";

/** Interns inboxes: unordered multisets of the messages in flight to one node. The empty inbox has ID 0. */
class Inboxes {
  /** The sorted message IDs of each inbox. */
  readonly lists: (readonly number[])[] = [[]];
  readonly #ids = new Map([["", 0]]);
  readonly #withOne = new PairTable();
  readonly #withoutOne = new PairTable();

  numberOf(messages: readonly number[]): number {
    const sorted = messages.toSorted((a, b) => a - b);
    const key = sorted.join();
    const known = this.#ids.get(key);
    if (known !== undefined) return known;
    this.#ids.set(key, this.lists.length);
    return this.lists.push(sorted) - 1;
  }

  withOne(inbox: number, message: number): number {
    const known = this.#withOne.get(inbox, message);
    if (known >= 0) return known;
    const next = this.numberOf([...this.lists[inbox]!, message]);
    this.#withOne.add(inbox, message, next);
    return next;
  }

  withoutOne(inbox: number, message: number): number {
    const known = this.#withoutOne.get(inbox, message);
    if (known >= 0) return known;
    const list = this.lists[inbox]!;
    const next = this.numberOf(list.toSpliced(list.indexOf(message), 1));
    this.#withoutOne.add(inbox, message, next);
    return next;
  }
}

/** Interns events. An in-flight message is identified by the ID of its delivery event. */
class Events {
  readonly all: NodeEvent[] = [];
  readonly #ids = new Map<string, number>();

  /** Returns the ID of an event. `key` identifies it among events of the same kind. */
  numberOf(event: NodeEvent, key: string): number {
    const name = `${event.do} ${key}`;
    const known = this.#ids.get(name);
    if (known !== undefined) return known;
    this.#ids.set(name, this.all.length);
    return this.all.push(event) - 1;
  }

  ofMessage(from: NodeId, to: NodeId, message: Message): number {
    return this.numberOf({ do: "deliver", from, to, message }, `${from} ${to} ${valueKey(message)}`);
  }
}

/**
 * Number of integers per move (a transition of one node) in `Cells.moves`. They are:
 *
 * 0. The node's next cell (its local state and inbox).
 * 1. The offset in `Cells.sent` of the messages that it sends.
 * 2. The bounded resource that the move consumes (see `Cost`).
 * 3. The event's ID.
 * 4. The observation for the invariants (see `encodeObservation`), or -1 for none.
 */
export const MOVE_WIDTH = 5;

/**
 * Interns cells and their transitions (moves). A cell is a node's local state together with its inbox of in-flight
 * messages, and a cluster state has one cell per node. The moves of each cell are computed once, so a cluster step
 * takes only a few lookups.
 */
export class Cells {
  readonly events = new Events();
  readonly localOf = new IntList();
  /**
   * For each cell (a node's state and inbox), the offset in `moves` of its first outgoing transition. It is -1 until
   * `endOf` has computed the cell's transitions.
   */
  readonly firstMove = new IntList();
  readonly moves = new IntList();
  /** Packed message lists: a length, followed by pairs of receiver and message. The list at offset 0 is empty. */
  readonly sent = new IntList();
  /**
   * Which of the limits `maxTerms` and `maxEntries` have kept the model checker from exploring at least one transition.
   */
  readonly reachedBounds = new Set<"maxTerms" | "maxEntries">();
  /**
   * Bit `i` is set if the client operation at index `i` of `Bounds.operations` succeeds in at least one explored
   * interleaving.
   */
  succeeded = 0;
  /**
   * For each transition that fires a timer, the client operations that succeed in that transition, as a bit mask. The
   * key is the transition's offset in `moves`.
   *
   * These successes count only if the search really takes the transition, which the limit `maxTimeouts` may prevent. So
   * they wait here, and the search copies them to the `succeeded` mask above when it fires the timer.
   */
  readonly succeededByTimeout = new Map<number, number>();
  /**
   * For each cell (a node's state and inbox), the offset in `moves` just past its last outgoing transition, or -1 if
   * its transitions have not been computed yet.
   */
  readonly #endOfMoves = new IntList();
  readonly inboxes = new Inboxes();
  /** For each cell (a pair of a node's state and its inbox), the ID of the inbox. */
  readonly #inboxOf = new IntList();
  /** Maps the ID of one node's state and the ID of its inbox to the ID of that pair, which is called a cell. */
  readonly #ids = new PairTable();
  readonly #received = new PairTable();
  readonly #steps = new PairTable();
  readonly #stepResults = new IntList();
  readonly #locals: LocalSteps;
  readonly #bounds: Bounds;

  /** Whether to skip steps in which a node ignores a message. */
  readonly #skipsIgnoredMessages: boolean;
  /** Whether identical in-flight messages to a node are merged. */
  readonly #mergesIdenticalMessages: boolean;

  constructor(locals: LocalSteps, bounds: Bounds) {
    this.#locals = locals;
    this.#bounds = bounds;
    const { messages, maxTimeouts } = bounds;
    this.#skipsIgnoredMessages = messages === "late";
    this.#mergesIdenticalMessages = messages === "set" || (messages === "late" && maxTimeouts === Infinity);
    this.sent.push(0);
  }

  get count(): number {
    return this.localOf.length;
  }

  /** Approximate memory used by the node states, inboxes and transitions stored so far. */
  get bytes(): number {
    const { images } = this.#locals;
    return (
      60 * this.count +
      300 * this.inboxes.lists.length +
      4 * this.moves.length +
      this.#received.bytes +
      2_000 * images.length
    );
  }

  numberOf(local: number, inbox: number): number {
    const known = this.#ids.get(local, inbox);
    if (known >= 0) return known;
    const cell = this.localOf.length;
    this.#ids.add(local, inbox, cell);
    this.localOf.push(local);
    this.#inboxOf.push(inbox);
    this.firstMove.push(-1);
    this.#endOfMoves.push(-1);
    return cell;
  }

  /** Adds a message to the inbox of a cell (a node's state and inbox), and returns the ID of the resulting cell. */
  receive(cell: number, message: number): number {
    const known = this.#received.get(cell, message);
    if (known >= 0) return known;
    const inbox = this.#inboxOf.data[cell]!;
    const isMerged = this.#mergesIdenticalMessages && this.inboxes.lists[inbox]!.includes(message);
    const next = isMerged
      ? cell
      : this.numberOf(this.localOf.data[cell]!, this.inboxes.withOne(inbox, message));
    this.#received.add(cell, message, next);
    return next;
  }

  /** Returns the IDs of the messages in flight to a node, given its cell (the ID of its state and inbox). */
  inboxOf(cell: number): readonly number[] {
    return this.inboxes.lists[this.#inboxOf.data[cell]!]!;
  }

  messageAt(message: number): Extract<NodeEvent, { do: "deliver" }> {
    return this.events.all[message] as Extract<NodeEvent, { do: "deliver" }>;
  }

  /**
   * Returns the offset in `moves` just past the last outgoing transition of a cell (a node's state and inbox). Computes
   * the cell's transitions on first use.
   */
  endOf(cell: number): number {
    const end = this.#endOfMoves.data[cell]!;
    if (end >= 0) return end;
    this.#expand(cell);
    return this.#endOfMoves.data[cell]!;
  }

  #expand(cell: number): void {
    const first = this.moves.length;
    const inbox = this.#inboxOf.data[cell]!;
    const local = this.localOf.data[cell]!;
    const { isUp, timers, disk } = this.#locals.images[local]!;
    this.inboxOf(cell).forEach((message, index, messages) => {
      if (message !== messages[index - 1]) this.#addMessage(cell, message, isUp);
    });
    if (isUp) {
      for (const { name, key } of timers) {
        const event = this.events.numberOf({ do: "timer", name, key }, `${name} ${key}`);
        this.#add(cell, event, inbox, this.#bounds.maxTimeouts === Infinity ? Cost.none : Cost.timeout);
      }
      if (disk.syncs.length > 0) this.#add(cell, this.events.numberOf({ do: "sync" }, ""), inbox, Cost.none);
      if (this.#bounds.maxCrashes > 0)
        this.#add(cell, this.events.numberOf({ do: "crash" }, ""), inbox, Cost.crash);
      this.#addOperations(cell, inbox);
    } else {
      this.#add(cell, this.events.numberOf({ do: "restart" }, ""), inbox, Cost.none);
    }
    this.firstMove.data[cell] = first;
    this.#endOfMoves.data[cell] = this.moves.length;
  }

  #addMessage(cell: number, message: number, isUp: boolean): void {
    const { messages, maxDuplicates } = this.#bounds;
    const inbox = this.#inboxOf.data[cell]!;
    if (messages === "set") {
      if (isUp) this.#add(cell, message, inbox, Cost.none);
      return;
    }
    const rest = this.inboxes.withoutOne(inbox, message);
    if (isUp) this.#add(cell, message, rest, Cost.none);
    if (isUp && maxDuplicates > 0) this.#add(cell, message, inbox, Cost.duplicate);
    if (messages === "lossy")
      this.#add(cell, this.events.numberOf({ do: "lose" }, String(message)), rest, Cost.none);
  }

  #addOperations(cell: number, inbox: number): void {
    const clients = this.#locals.count;
    this.#bounds.operations.forEach(({ f, key, value }, index) => {
      const request = { kind: "Request", session: index, id: 1, f, key, value, operationId: index } as const;
      const event = { do: "operation", index, from: clients + index, request } as const;
      this.#add(cell, this.events.numberOf(event, String(index)), inbox, Cost.operation + index);
    });
  }

  /**
   * Records the transition that `event` causes from a cell (a node's state and inbox). `inbox` is the ID of the node's
   * inbox after the event.
   */
  #add(cell: number, event: number, inbox: number, cost: number): void {
    const local = this.localOf.data[cell]!;
    const step = this.#stepAt(local, event);
    const next = this.#stepResults.data[step]!;
    const sent = this.#stepResults.data[step + 1]!;
    const isIgnored = this.#stepResults.data[step + 2] === 1;
    const succeeded = this.#stepResults.data[step + 3]!;
    if (next < 0) return;
    if (cost !== Cost.timeout) this.succeeded |= succeeded;
    const isIdle =
      next === local && sent === 0 && (inbox === this.#inboxOf.data[cell] || this.#skipsIgnoredMessages);
    // Omit a transition in which the node changes nothing and sends nothing, because it leads to no new behavior. For
    // example, anything that can happen after a node ignores a client request can also happen if that request is never
    // delivered.
    if (isIdle && (isIgnored || cost !== Cost.none || this.#skipsIgnoredMessages)) return;
    if (cost === Cost.timeout && succeeded !== 0) this.succeededByTimeout.set(this.moves.length, succeeded);
    this.moves.push(isIdle ? cell : this.numberOf(next, inbox));
    this.moves.push(sent);
    this.moves.push(cost);
    this.moves.push(event);
    this.moves.push(this.#observationAfter(next, event));
  }

  /**
   * Returns the input for the invariant check that follows an event. It packs `local`, the ID of the node's state after
   * the event, together with whether the event was a restart.
   *
   * Returns -1, meaning "skip the check", for a crash or a lost message. A simulation run likewise checks invariants
   * only after events that a node handles.
   */
  #observationAfter(local: number, event: number): number {
    const { do: kind } = this.events.all[event]!;
    return kind === "crash" || kind === "lose" ? -1 : encodeObservation(local, kind === "restart");
  }

  /**
   * Applies an event to one node's state, and returns the offset of the cached result in `#stepResults`. The result has
   * four fields:
   *
   * 0. The ID of the node's next state, or -1 if that state exceeds `maxTerms` or `maxEntries`.
   * 1. The offset in `this.sent` of the list of messages that the node sent.
   * 2. 1 if the program ignored the event.
   * 3. The bit mask of the client operations that succeeded.
   */
  #stepAt(local: number, event: number): number {
    const known = this.#steps.get(local, event);
    if (known >= 0) return known;
    const taken = this.#locals.step(local, this.events.all[event]!);
    const offset = this.#stepResults.length;
    this.#steps.add(local, event, offset);
    this.#stepResults.push(this.#isOutOfBounds(taken.local) ? -1 : taken.local);
    this.#stepResults.push(this.listOf(this.#locals.nodeOf[local]!, taken.sent));
    this.#stepResults.push(taken.isIgnored ? 1 : 0);
    this.#stepResults.push(taken.succeeded.reduce((bits, index) => bits | (1 << index), 0));
    return offset;
  }

  #isOutOfBounds(local: number): boolean {
    const { maxEntries, maxTerms } = this.#bounds;
    const exceedsTerm = (this.#locals.roleOf(local)?.term ?? 0) > maxTerms;
    if (!exceedsTerm && this.#locals.entriesOf(local) <= maxEntries) return false;
    this.reachedBounds.add(exceedsTerm ? "maxTerms" : "maxEntries");
    return true;
  }

  /**
   * Returns the IDs of the messages that a node sent in one step, in send order. `list` is the offset at which `listOf`
   * stored them in `this.sent`.
   */
  messagesIn(list: number): readonly number[] {
    const { data } = this.sent;
    return Array.from({ length: data[list]! }, (_, index) => data[list + 2 + 2 * index]!);
  }

  /** Appends the messages that a node sent in one step to `this.sent`, and returns the offset at which they start. */
  listOf(from: NodeId, sent: ReturnType<LocalSteps["step"]>["sent"]): number {
    if (sent.length === 0) return 0;
    const offset = this.sent.length;
    this.sent.push(sent.length);
    for (const { to, message } of sent) {
      this.sent.push(to);
      this.sent.push(this.events.ofMessage(from, to, message));
    }
    return offset;
  }
}
