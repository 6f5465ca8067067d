import type { ClusterSpec } from "../../runtime/index.ts";
import { Cost, EventBudget, type Bounds } from "./bounds.ts";
import { Cells, MOVE_WIDTH } from "./cells.ts";
import { LocalSteps } from "./local-steps.ts";
import { encodeObservation, GhostStates } from "./ghost-states.ts";
import { hashFactors, StateTable } from "./hash-tables.ts";
import { nodeEnvironmentOf } from "./recording-context.ts";
import { Symmetry } from "./symmetry.ts";

/**
 * Breadth-first search over the states of a cluster with arbitrary message delays and timer durations. A state is a
 * vector of integers:
 *
 * - One cell per replica, which identifies its local state and inbox (see `Cells`).
 * - The invariants' combined history variables (see `GhostStates`).
 * - The crashes, duplicates, timeouts and operations used so far (see `EventBudget`).
 */
export class Search {
  readonly locals: LocalSteps;
  readonly cells: Cells;
  readonly ghostStates: GhostStates;
  readonly budget: EventBudget;
  readonly table: StateTable;
  readonly replicas: number;
  /**
   * For each node, the list of messages that it sent at startup, as an offset that `Cells.messagesIn` resolves to
   * message IDs.
   */
  readonly sentAtStart: readonly number[];
  /** Number of transitions taken. The initial state counts as one, as in TLC. */
  transitions = 1;
  /** The depth of the breadth-first search: the number of states on the shortest path to the farthest state. */
  depth = 1;
  /** Number of states expanded. */
  expanded = 0;
  #levelEnd = 1;
  readonly #symmetry: Symmetry | undefined;
  readonly #factors: Int32Array;
  readonly #vector: Int32Array;

  constructor(spec: ClusterSpec, bounds: Bounds) {
    const environment = nodeEnvironmentOf(spec);
    this.replicas = spec.nodes.filter(({ kind }) => kind === "replica").length;
    this.locals = new LocalSteps(environment, bounds.isDiskInstant);
    this.cells = new Cells(this.locals, bounds);
    this.ghostStates = new GhostStates(spec, this.locals);
    this.budget = new EventBudget(bounds);
    const width = this.replicas + 2;
    this.table = new StateTable(width);
    this.#factors = hashFactors(width);
    this.#vector = new Int32Array(width);
    this.sentAtStart = this.#start();
    if (bounds.isSymmetric)
      this.#symmetry = new Symmetry(this.cells, this.locals, environment.nodes, this.table.states);
  }

  get isDone(): boolean {
    return this.expanded === this.table.count;
  }

  /** Expands the next state and appends new successors to the table. */
  expandNext(): void {
    const { cells, replicas, table } = this;
    const vector = this.#vector;
    const state = this.expanded++;
    if (state === this.#levelEnd) {
      this.#levelEnd = table.count;
      this.depth++;
    }
    table.read(state, vector);
    const hash = this.hash(vector);
    const symmetry = this.#symmetry;
    symmetry?.findTwins(vector);
    for (let node = 0; node < replicas; node++) {
      const cell = vector[node]!;
      const end = cells.endOf(cell);
      for (let move = cells.firstMove.data[cell]!; move < end; move += MOVE_WIDTH) {
        const moves = cells.moves.data;
        if (moves[move + 1] === 0 && moves[move + 2] === Cost.none && symmetry === undefined) {
          this.#takeLocalMove(state, hash, node, moves[move]!, moves[move + 4]!);
          continue;
        }
        if (symmetry?.isTwinMove(node, moves[move + 3]!) === true) continue;
        if (this.applyMove(vector, node, move)) {
          this.transitions++;
          symmetry?.sort(vector);
          table.add(vector, this.hash(vector), state);
        }
        table.read(state, vector);
      }
    }
  }

  /**
   * Fast path for the common transition that sends no message and counts toward no limit, such as `maxCrashes`. Such a
   * transition changes only one node and the invariants' ghost state, so the state's hash is updated incrementally.
   */
  #takeLocalMove(state: number, hash: number, node: number, next: number, observation: number): void {
    const vector = this.#vector;
    const factors = this.#factors;
    const { replicas } = this;
    const cell = vector[node]!;
    const past = vector[replicas]!;
    const nextGhost = observation < 0 ? past : this.ghostStates.after(past, observation);
    this.transitions++;
    if (next === cell && nextGhost === past) return;
    const change = Math.imul(next - cell, factors[node]!) + Math.imul(nextGhost - past, factors[replicas]!);
    vector[node] = next;
    vector[replicas] = nextGhost;
    this.table.add(vector, (hash + change) | 0, state);
    vector[node] = cell;
    vector[replicas] = past;
  }

  /**
   * Applies a node's move to `vector` in place. Returns false if the bounds forbid it, in which case `vector` must not
   * be used.
   */
  applyMove(vector: Int32Array, node: number, move: number): boolean {
    const { replicas } = this;
    const moves = this.cells.moves.data;
    const cost = moves[move + 2]!;
    const sent = moves[move + 1]!;
    const observation = moves[move + 4]!;
    if (cost !== Cost.none) {
      const spent = this.budget.spend(vector[replicas + 1]!, cost);
      if (spent < 0) return false;
      vector[replicas + 1] = spent;
      if (cost === Cost.timeout) this.cells.succeeded |= this.cells.succeededByTimeout.get(move) ?? 0;
    }
    vector[node] = moves[move]!;
    if (sent !== 0) this.#addInFlight(vector, sent);
    if (observation >= 0) vector[replicas] = this.ghostStates.after(vector[replicas]!, observation);
    return true;
  }

  /**
   * Returns the index of the cluster state `vector` in the table of visited states, or -1 if the search has not visited
   * that state. With symmetry reduction, looks up the equivalent state in which the interchangeable nodes are sorted.
   */
  stateOf(vector: Int32Array): number {
    if (this.#symmetry === undefined) return this.table.find(vector, this.hash(vector));
    const sorted = vector.slice();
    this.#symmetry.sort(sorted);
    return this.table.find(sorted, this.hash(sorted));
  }

  hash(vector: Int32Array): number {
    const factors = this.#factors;
    let hash = 0;
    for (let at = 0; at < vector.length; at++) hash = (hash + Math.imul(vector[at]!, factors[at]!)) | 0;
    return hash;
  }

  /** Adds the initial state, in which all nodes have started and no message has been delivered. */
  #start(): number[] {
    const { cells, locals, ghostStates, replicas } = this;
    const vector = this.#vector;
    const starts = Array.from({ length: replicas }, (_, node) => locals.start(node));
    starts.forEach(({ local }, node) => (vector[node] = cells.numberOf(local, 0)));
    const sent = starts.map((start, node) => cells.listOf(node, start.sent));
    for (const list of sent) this.#addInFlight(vector, list);
    vector[replicas] = starts.reduce(
      (now, { local }) => ghostStates.after(now, encodeObservation(local, false)),
      ghostStates.start(),
    );
    this.table.add(vector, this.hash(vector), -1);
    return sent;
  }

  #addInFlight(vector: Int32Array, list: number): void {
    const { cells } = this;
    const end = list + 1 + 2 * cells.sent.data[list]!;
    for (let at = list + 1; at < end; at += 2) {
      const to = cells.sent.data[at]!;
      vector[to] = cells.receive(vector[to]!, cells.sent.data[at + 1]!);
    }
  }
}
