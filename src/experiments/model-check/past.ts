import { clone } from "../../base/index.ts";
import { replicasByGroup, unmetCondition, type ClusterSpec, type Invariant } from "../../runtime/index.ts";
import { answersClients } from "../../scenario/index.ts";
import type { LocalSteps } from "./local-steps.ts";
import { PairTable } from "./pair-table.ts";
import { valueKey } from "./value-key.ts";

/** An invariant over one group, and the ghosts that it can have. */
interface Watch {
  /** `raft/election-safety` */
  readonly name: string;
  readonly invariant: Invariant;
  readonly members: ReadonlySet<number>;
  /** True if the program handles client operations. */
  readonly servesClients: boolean;
  readonly ghosts: unknown[];
  readonly numbers: Map<string, number>;
  /** From a ghost and a view of a node to the next ghost. */
  readonly next: PairTable;
  /** The violation in one sentence. */
  message?: string;
}

/** The ghost of an invariant that was violated; it is not checked any more. */
const BROKEN = 0;

/** Any number for a look at a node: `2 · local state`, one more when it has just restarted. */
export function lookAt(local: number, isRestart: boolean): number {
  return 2 * local + (isRestart ? 1 : 0);
}

/** What the invariants remember of the past, by number, and how each look at a node changes it. */
export class Past {
  readonly watches: readonly Watch[];
  /** By number, the ghost of each watch. */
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

  /** The number of the past of a cluster that has not started. */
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

  /** The first invariant that is violated in a past. */
  brokenIn(past: number): Watch | undefined {
    // As long as none was, there is nothing to look for.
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

/** The invariants that the cluster's checks ask for and its programs promise. */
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
