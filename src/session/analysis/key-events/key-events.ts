import {
  countLeading,
  formatFaultLabel,
  formatTime,
  isFaultChange,
  isLeadingRole,
} from "../../../base/index.ts";
import type { ViolationInfo } from "../../api.ts";
import { formatClientOperation, type Operation } from "../trace/operations.ts";
import type { Note } from "../../../runtime/index.ts";
import { capacityFor, copyIntoLarger } from "../trace/columns.ts";

/** The notable events of one kind, such as all elections or all faults, in trace order. */
abstract class KeyEventLane {
  abstract readonly length: number;
  abstract eventAt(rank: number): number;
  abstract timeUsAt(rank: number): number;
  abstract nodeAt(rank: number): number;
  /** Depending on the kind, returns an index into a table of descriptions, a committed log index or an operation index. */
  abstract valueAt(rank: number): number;

  /** Counts the entries whose trace index is less than `event`. */
  before(event: number): number {
    return countLeading(this.length, (rank) => this.eventAt(rank) < event);
  }

  /** Counts the key events at or before `us`. */
  until(us: number): number {
    return countLeading(this.length, (rank) => this.timeUsAt(rank) <= us);
  }
}

/** Stores key events in typed arrays, because a run with a million events can have hundreds of thousands of commits. */
class StoredLane extends KeyEventLane {
  length = 0;
  #event = new Uint32Array(16);
  #timeUs = new Float64Array(16);
  #node = new Uint16Array(16);
  #value = new Uint32Array(16);

  add(event: number, timeUs: number, node: number, value: number): void {
    this.#reserve(this.length + 1);
    let at = this.length++;
    // Keep the entries sorted by trace index. They are normally added in that order, but a violation may be reported
    // after entries for slightly later events.
    for (; at > 0 && this.#event[at - 1]! > event; at--) this.#move(at - 1, at);
    this.#event[at] = event;
    this.#timeUs[at] = timeUs;
    this.#node[at] = node;
    this.#value[at] = value;
  }

  eventAt(rank: number): number {
    return this.#event[rank]!;
  }

  timeUsAt(rank: number): number {
    return this.#timeUs[rank]!;
  }

  nodeAt(rank: number): number {
    return this.#node[rank]!;
  }

  valueAt(rank: number): number {
    return this.#value[rank]!;
  }

  #move(from: number, to: number): void {
    this.#event[to] = this.#event[from]!;
    this.#timeUs[to] = this.#timeUs[from]!;
    this.#node[to] = this.#node[from]!;
    this.#value[to] = this.#value[from]!;
  }

  #reserve(length: number): void {
    if (length <= this.#event.length) return;
    const capacity = capacityFor(length);
    this.#event = copyIntoLarger(this.#event, new Uint32Array(capacity));
    this.#timeUs = copyIntoLarger(this.#timeUs, new Float64Array(capacity));
    this.#node = copyIntoLarger(this.#node, new Uint16Array(capacity));
    this.#value = copyIntoLarger(this.#value, new Uint32Array(capacity));
  }
}

/** Reads the completions of operations from the operations themselves. */
class CompletionLane extends KeyEventLane {
  /** In order of completion. */
  readonly operations: Operation[] = [];

  get length(): number {
    return this.operations.length;
  }

  eventAt(rank: number): number {
    return this.operations[rank]!.completeEvent;
  }

  timeUsAt(rank: number): number {
    return this.operations[rank]!.completeUs;
  }

  nodeAt(rank: number): number {
    return this.operations[rank]!.node;
  }

  valueAt(rank: number): number {
    return this.operations[rank]!.index;
  }
}

/**
 * A notable event at which playback can stop, such as an election or a fault.
 *
 * - Kind `role` is any role change other than becoming leader.
 * - Kind `annotation` is an event that a node's program explicitly announces.
 * - Kind `decision` is such an event of a controller or coordinator. It is listed even if the run has many.
 */
export interface KeyEvent {
  readonly event: number;
  readonly timeUs: number;
  readonly node: number;
  readonly kind: KeyEventKind;
  readonly text: string;
}

export const KEY_EVENT_KINDS = [
  "leader",
  "role",
  "annotation",
  "decision",
  "fault",
  "violation",
  "commit",
  "operation",
] as const;
export type KeyEventKind = (typeof KEY_EVENT_KINDS)[number];

/**
 * Kinds of key events that the UI describes in text during playback. Commits and operation completions are too frequent
 * for that, but playback can still stop at them.
 */
export const NARRATED_KINDS: readonly KeyEventKind[] = KEY_EVENT_KINDS.filter(
  (kind) => kind !== "commit" && kind !== "operation",
);

/**
 * The events that are important enough to slow down playback. Annotations, such as a consumer group's rebalance, are
 * left out because they can be frequent.
 */
export const MAJOR_EVENT_KINDS: readonly KeyEventKind[] = ["leader", "role", "fault", "violation"];

/**
 * Indexes a run's key events, which are the notable events at which playback can stop, such as elections and faults.
 * There is one sorted list per kind, so a query costs one binary search per kind. Descriptions are formatted lazily.
 */
export class KeyEventIndex {
  readonly #lanes = {
    leader: new StoredLane(),
    role: new StoredLane(),
    annotation: new StoredLane(),
    decision: new StoredLane(),
    fault: new StoredLane(),
    violation: new StoredLane(),
    commit: new StoredLane(),
    operation: new CompletionLane(),
  } as const satisfies Record<KeyEventKind, KeyEventLane>;
  /**
   * The distinct description texts of role changes, faults, annotations and violations. An event of one of these kinds
   * stores an index into this array instead of its text.
   */
  readonly #texts: string[] = [];
  readonly #textIds = new Map<string, number>();
  readonly #nameOf: (node: number) => string;
  readonly #annotationKinds: readonly string[];

  /**
   * @param announcedKinds - Programs add notes to the trace with `Context.annotate`. Notes of these kinds, such as
   *   "rebalance", are indexed as notable events of kind `annotation`.
   */
  constructor(nameOf: (node: number) => string, announcedKinds: readonly string[]) {
    this.#nameOf = nameOf;
    this.#annotationKinds = announcedKinds;
  }

  addNote({ kind, text, event, timeUs, node, value }: Note): void {
    if (isFaultChange({ kind, text })) {
      this.#lanes.fault.add(event, timeUs, node, this.#textId(formatFaultLabel(text)));
    } else if (kind === "commit") this.#lanes.commit.add(event, timeUs, node, value);
    else if (kind === "role") {
      const role = text.split(/[\s,;:]/, 1)[0] ?? "";
      const leads = isLeadingRole(role);
      const action = PROPOSER_ACTIONS[role];
      // A node's initial role is not a key event.
      if (!leads && timeUs === 0) return;
      const description = action === undefined ? formatRoleChange(role, leads) : `${action} ballot ${value}`;
      this.#lanes[leads ? "leader" : "role"].add(event, timeUs, node, this.#textId(description));
    } else if (this.#annotationKinds.includes(kind)) {
      this.#lanes[kind === "decision" ? kind : "annotation"].add(event, timeUs, node, this.#textId(text));
    }
  }

  addViolation({ event, timeUs, node, message }: ViolationInfo): void {
    this.#lanes.violation.add(event, timeUs, node, this.#textId(message));
  }

  /** Adds a completed operation. Calls must be in order of completion. */
  addCompletion(operation: Operation): void {
    this.#lanes.operation.operations.push(operation);
  }

  /** Counts the key events of a kind with `from ≤ event < to`. */
  count(kind: KeyEventKind, from = 0, to = Infinity): number {
    const lane = this.#lanes[kind];
    return Math.max(0, lane.before(to) - lane.before(from));
  }

  /**
   * Counts the notable events of the given kinds whose trace index is at most `event`. A caller can compare two counts
   * to find out whether playback has moved past such an event.
   */
  countUntil(event: number, kinds: readonly KeyEventKind[]): number {
    return kinds.reduce((sum, kind) => sum + this.#lanes[kind].before(event + 1), 0);
  }

  /** Returns the key event at zero-based position `rank` among those of its kind. */
  at(kind: KeyEventKind, rank: number): KeyEvent | undefined {
    const lane = this.#lanes[kind];
    if (rank < 0 || rank >= lane.length) return undefined;
    const node = lane.nodeAt(rank);
    const text = this.#textOf(kind, node, rank);
    return { event: lane.eventAt(rank), timeUs: lane.timeUsAt(rank), node, kind, text };
  }

  /**
   * Returns the number stored with a key event: the committed log index for a `commit`, or the operation's index in the
   * run for an `operation`.
   *
   * @param rank - Selects the event: 0 is the run's first event of that kind, 1 is the second, and so on.
   */
  valueAt(kind: "commit" | "operation", rank: number): number {
    return this.#lanes[kind].valueAt(rank);
  }

  /**
   * Finds the first event of a kind whose trace index is at least `event`. Returns its zero-based position among the
   * events of that kind.
   */
  rankFrom(kind: KeyEventKind, event: number): number {
    return this.#lanes[kind].before(event);
  }

  /**
   * Finds the first event of a kind after the time `us`. Returns its zero-based position among the events of that kind.
   */
  rankAfter(kind: KeyEventKind, us: number): number {
    return this.#lanes[kind].until(us);
  }

  /** Returns the first notable event of the given kinds whose trace index is greater than `event`. */
  next(event: number, kinds: readonly KeyEventKind[]): KeyEvent | undefined {
    return this.#nearest(kinds, (lane) => lane.before(event + 1), 1);
  }

  /** Returns the last notable event of the given kinds whose trace index is less than `event`. */
  previous(event: number, kinds: readonly KeyEventKind[]): KeyEvent | undefined {
    return this.#nearest(kinds, (lane) => lane.before(event) - 1, -1);
  }

  /** Returns the last notable event of the given kinds whose trace index is at most `event`. */
  last(event: number, kinds: readonly KeyEventKind[]): KeyEvent | undefined {
    return this.previous(event + 1, kinds);
  }

  /**
   * Returns the times of the last key event at or before `us` and the first one after it, or ±Infinity if there is
   * none.
   */
  around(us: number, kinds: readonly KeyEventKind[]): { readonly lastUs: number; readonly nextUs: number } {
    let lastUs = -Infinity;
    let nextUs = Infinity;
    for (const kind of kinds) {
      const lane = this.#lanes[kind];
      const rank = lane.until(us);
      if (rank > 0) lastUs = Math.max(lastUs, lane.timeUsAt(rank - 1));
      if (rank < lane.length) nextUs = Math.min(nextUs, lane.timeUsAt(rank));
    }
    return { lastUs, nextUs };
  }

  #nearest(
    kinds: readonly KeyEventKind[],
    rankIn: (lane: KeyEventLane) => number,
    sign: 1 | -1,
  ): KeyEvent | undefined {
    let best: { readonly kind: KeyEventKind; readonly rank: number; readonly event: number } | undefined;
    for (const kind of kinds) {
      const lane = this.#lanes[kind];
      const rank = rankIn(lane);
      if (rank < 0 || rank >= lane.length) continue;
      const event = lane.eventAt(rank);
      if (best === undefined || (event - best.event) * sign < 0) best = { kind, rank, event };
    }
    return best === undefined ? undefined : this.at(best.kind, best.rank);
  }

  #textId(text: string): number {
    const known = this.#textIds.get(text);
    if (known !== undefined) return known;
    this.#textIds.set(text, this.#texts.length);
    return this.#texts.push(text) - 1;
  }

  #textOf(kind: KeyEventKind, node: number, rank: number): string {
    const name = this.#nameOf(node);
    const value = this.#lanes[kind].valueAt(rank);
    if (kind === "commit") return `${name} commits ${value}`;
    if (kind === "operation") return formatCompletion(name, this.#lanes.operation.operations[rank]!);
    const text = this.#texts[value] ?? "";
    if (kind === "annotation" || kind === "decision") return `${name}: ${text}`;
    return kind === "leader" || kind === "role" ? `${name} ${text}` : text;
  }
}

function formatRoleChange(role: string, leads: boolean): string {
  if (leads) return "leads";
  if (STATE_ROLES.includes(role)) return `is ${role}`;
  return `becomes ${/^[aeiou]/.test(role) ? "an" : "a"} ${role}`;
}

/**
 * Two-phase commit reports a resource manager's state as its role. These roles are adjectives, so the text is "is
 * prepared" rather than "becomes a prepared".
 */
const STATE_ROLES: readonly string[] = ["working", "prepared", "committed", "aborted"];

/** Verb phrases for Paxos proposers, which are not elected leaders. */
const PROPOSER_ACTIONS: Readonly<Record<string, string>> = {
  preparing: "prepares",
  proposer: "passes phase 1 with",
};

function formatCompletion(client: string, operation: Operation): string {
  const { outcome, completeUs, invokeUs } = operation;
  const tookUs = completeUs - invokeUs;
  return `${client}: ${formatClientOperation(operation, outcome)}, ${outcome} after ${formatTime(tookUs)}`;
}
