import { clone } from "../../base/index.ts";
import { replicasByGroup, unmetCondition, type ClusterSpec, type Invariant } from "../../runtime/index.ts";
import { programServesClients } from "../../scenario/index.ts";
import type { LocalSteps } from "./local-steps.ts";
import { PairTable } from "./hash-tables.ts";
import { valueKey } from "./node-image.ts";

/** An invariant over one replica group, with its interned ghost states (history variables). */
interface Monitor {
  /** The qualified name, such as `raft/election-safety`. */
  readonly name: string;
  readonly invariant: Invariant;
  readonly members: ReadonlySet<number>;
  /** Whether the program handles client operations. */
  readonly servesClients: boolean;
  readonly ghosts: unknown[];
  readonly ids: Map<string, number>;
  /**
   * Caches the results of the invariant's `check` function, which updates the invariant's history variable (its ghost
   * state) after a node's step:
   *
   * (ID of the old ghost state, the node's state after the step) → ID of the new ghost state
   *
   * The node's state is packed by `encodeObservation`.
   */
  readonly next: PairTable;
  /** A one-sentence description of the violation. */
  message?: string;
}

/** The reserved ghost state (history variable) ID of an invariant that has been violated and is no longer checked. */
const VIOLATED = 0;

/**
 * Packs the two inputs for checking the invariants after a node's step into one integer. The lowest bit says whether
 * the node has just restarted. The other bits hold `local`, the ID of the node's new state.
 */
export function encodeObservation(local: number, isRestart: boolean): number {
  return 2 * local + (isRestart ? 1 : 0);
}

/**
 * Tracks what the invariants remember about the past. Each invariant has a history variable, called its ghost state.
 *
 * The tuple of all invariants' ghost states is called the combined state. This class gives each distinct tuple an
 * integer ID, and caches which tuple follows it after a node's step.
 */
export class GhostStates {
  readonly monitors: readonly Monitor[];
  /**
   * The distinct combinations of the invariants' ghost states (history variables), indexed by the combination's ID.
   * Each has one ghost state ID per invariant.
   */
  readonly #combinedStates: number[][] = [];
  readonly #ids = new Map<string, number>();
  readonly #next = new PairTable();
  readonly #locals: LocalSteps;
  readonly #nameOf: (id: number) => string;

  constructor(spec: ClusterSpec, locals: LocalSteps) {
    this.#locals = locals;
    this.#nameOf = (id) => spec.nodes[id]?.name ?? "none";
    this.monitors = monitorsOf(spec);
  }

  /** Returns the ID of the initial combined state: what all invariants remember before any node has started. */
  start(): number {
    return this.#idOf(this.monitors.map((monitor) => ghostId(monitor, monitor.ghosts[1])));
  }

  after(combined: number, observation: number): number {
    const known = this.#next.get(combined, observation);
    if (known >= 0) return known;
    const ghosts = this.#combinedStates[combined]!;
    const next = this.#idOf(
      this.monitors.map((monitor, at) => this.#afterObservation(monitor, ghosts[at]!, observation)),
    );
    this.#next.add(combined, observation, next);
    return next;
  }

  /**
   * Returns the first violated invariant, if any. `combined` is the ID of the ghost states (history variables) of all
   * invariants taken together.
   */
  violatedIn(combined: number): Monitor | undefined {
    // Fast path: no violation has been recorded yet.
    if (this.monitors.every(({ message }) => message === undefined)) return undefined;
    return this.monitors[this.#combinedStates[combined]!.indexOf(VIOLATED)];
  }

  #idOf(ghosts: number[]): number {
    const key = ghosts.join();
    const known = this.#ids.get(key);
    if (known !== undefined) return known;
    this.#ids.set(key, this.#combinedStates.length);
    return this.#combinedStates.push(ghosts) - 1;
  }

  #afterObservation(monitor: Monitor, ghost: number, observation: number): number {
    const local = observation >> 1;
    const node = this.#locals.nodeOf[local]!;
    if (ghost === VIOLATED || !monitor.members.has(node)) return ghost;
    const known = monitor.next.get(ghost, observation);
    if (known >= 0) return known;
    const changed = clone(monitor.ghosts[ghost]);
    if ((observation & 1) === 1) monitor.invariant.onRestart?.(changed, node);
    const message = monitor.invariant.check(changed, this.#locals.images[local]!.state, node, this.#nameOf);
    if (message !== undefined) monitor.message ??= message;
    const next = message === undefined ? ghostId(monitor, changed) : VIOLATED;
    monitor.next.add(ghost, observation, next);
    return next;
  }
}

function ghostId({ ghosts, ids }: Monitor, ghost: unknown): number {
  const key = valueKey(ghost);
  const known = ids.get(key);
  if (known !== undefined) return known;
  ids.set(key, ghosts.length);
  return ghosts.push(ghost) - 1;
}

/**
 * Returns a monitor for each invariant that the scenario's checks request, provided that the program guarantees it with
 * its current options.
 */
/** Returns a monitor for each invariant that applies to a cluster. */
export function monitorsOf({ nodes, invariants }: ClusterSpec): Monitor[] {
  return [...replicasByGroup(nodes).values()].flatMap((ids) => {
    const members = ids.map((id) => nodes[id]!);
    const { program } = members[0]!;
    return (program.safety?.invariants ?? [])
      .map((invariant) => ({ name: `${program.name}/${invariant.name}`, invariant }))
      .filter(({ name }) => invariants.includes(name) && unmetCondition(name, members) === undefined)
      .map(({ name, invariant }): Monitor => {
        const ghost = invariant.ghost(nodes.length, members.length);
        const numbers = new Map([[valueKey(ghost), 1]]);
        const ghosts = [undefined, ghost];
        return {
          name,
          invariant,
          members: new Set(ids),
          servesClients: programServesClients(program),
          ghosts,
          ids: numbers,
          next: new PairTable(),
        };
      });
  });
}
