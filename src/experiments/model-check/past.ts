import { clone } from "../../base/index.ts";
import { replicasByGroup, unmetCondition, type ClusterSpec, type Invariant } from "../../runtime/index.ts";
import { answersClients } from "../../scenario/index.ts";
import type { LocalSteps } from "./local-steps.ts";
import { PairTable } from "./pair-table.ts";
import { valueKey } from "./value-key.ts";

/** An invariant over one replica group, with its interned ghost states (history variables). */
interface Watch {
  /** The qualified name, such as `raft/election-safety`. */
  readonly name: string;
  readonly invariant: Invariant;
  readonly members: ReadonlySet<number>;
  /** Whether the program handles client operations. */
  readonly servesClients: boolean;
  readonly ghosts: unknown[];
  readonly numbers: Map<string, number>;
  /** Maps a ghost state and a node observation to the next ghost state. */
  readonly next: PairTable;
  /** A one-sentence description of the violation. */
  message?: string;
}

/** The ghost state of a violated invariant, which is no longer checked. */
const BROKEN = 0;

/** Encodes an observation of a node as `2 * local`, plus 1 if the node has just restarted. */
export function lookAt(local: number, isRestart: boolean): number {
  return 2 * local + (isRestart ? 1 : 0);
}

/** Interns the combined ghost states of all invariants, and their transitions on each node observation. */
export class Past {
  readonly watches: readonly Watch[];
  /** For each combined state, the ghost state of each invariant. */
  readonly #pasts: number[][] = [];
  readonly #numbers = new Map<string, number>();
  readonly #next = new PairTable();
  readonly #locals: LocalSteps;
  readonly #nameOf: (id: number) => string;

  constructor(spec: ClusterSpec, locals: LocalSteps) {
    this.#locals = locals;
    this.#nameOf = (id) => spec.nodes[id]?.name ?? "nobody";
    this.watches = watchesOf(spec);
  }

  /** Returns the combined ghost state before any node has started. */
  start(): number {
    return this.#numberOf(this.watches.map((watch) => ghostNumber(watch, watch.ghosts[1])));
  }

  after(past: number, look: number): number {
    const known = this.#next.get(past, look);
    if (known >= 0) return known;
    const ghosts = this.#pasts[past]!;
    const next = this.#numberOf(this.watches.map((watch, at) => this.#afterLook(watch, ghosts[at]!, look)));
    this.#next.add(past, look, next);
    return next;
  }

  /** Returns the first invariant that is violated in a combined ghost state. */
  brokenIn(past: number): Watch | undefined {
    // Fast path: no violation has been recorded yet.
    if (this.watches.every(({ message }) => message === undefined)) return undefined;
    return this.watches[this.#pasts[past]!.indexOf(BROKEN)];
  }

  #numberOf(ghosts: number[]): number {
    const key = ghosts.join();
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    this.#numbers.set(key, this.#pasts.length);
    return this.#pasts.push(ghosts) - 1;
  }

  #afterLook(watch: Watch, ghost: number, look: number): number {
    const local = look >> 1;
    const node = this.#locals.nodeOf[local]!;
    if (ghost === BROKEN || !watch.members.has(node)) return ghost;
    const known = watch.next.get(ghost, look);
    if (known >= 0) return known;
    const changed = clone(watch.ghosts[ghost]);
    if ((look & 1) === 1) watch.invariant.onRestart?.(changed, node);
    const message = watch.invariant.check(changed, this.#locals.images[local]!.state, node, this.#nameOf);
    if (message !== undefined) watch.message ??= message;
    const next = message === undefined ? ghostNumber(watch, changed) : BROKEN;
    watch.next.add(ghost, look, next);
    return next;
  }
}

function ghostNumber({ ghosts, numbers }: Watch, ghost: unknown): number {
  const key = valueKey(ghost);
  const known = numbers.get(key);
  if (known !== undefined) return known;
  numbers.set(key, ghosts.length);
  return ghosts.push(ghost) - 1;
}

/** Returns the invariants that the checks request and that the programs guarantee with their options. */
function watchesOf({ nodes, invariants }: ClusterSpec): Watch[] {
  return [...replicasByGroup(nodes).values()].flatMap((ids) => {
    const members = ids.map((id) => nodes[id]!);
    const { program } = members[0]!;
    return (program.invariants ?? [])
      .map((invariant) => ({ name: `${program.name}/${invariant.name}`, invariant }))
      .filter(({ name }) => invariants.includes(name) && unmetCondition(name, members) === undefined)
      .map(({ name, invariant }): Watch => {
        const ghost = invariant.ghost(nodes.length, members.length);
        const numbers = new Map([[valueKey(ghost), 1]]);
        const ghosts = [undefined, ghost];
        return {
          name,
          invariant,
          members: new Set(ids),
          servesClients: answersClients(program),
          ghosts,
          numbers,
          next: new PairTable(),
        };
      });
  });
}
