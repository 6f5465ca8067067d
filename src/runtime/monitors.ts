import { clone } from "../base/index.ts";
import type { Kernel } from "../kernel/index.ts";
import { replicasByGroup } from "./groups.ts";
import type { Node, NodeSpec } from "./node/node.ts";
import type { Invariant, NodeId, Program } from "./program/program.ts";
import type { NodeNames } from "./program/program-view.ts";

/** An invariant that an event broke. Each is reported once a run: what follows a violation is its consequence. */
export interface Violation {
  /** `raft/election-safety` */
  readonly invariant: string;
  readonly event: number;
  readonly timeUs: number;
  readonly node: NodeId;
  /** The violation, in one sentence. */
  readonly message: string;
}

interface Watch {
  readonly name: string;
  readonly invariant: Invariant;
  ghost: unknown;
  broken: boolean;
}

interface WatchedGroup {
  readonly replicas: readonly NodeId[];
  /** Where all of the program's invariants are watched. */
  readonly checkAll: Program["checkAll"];
  readonly invariants: readonly Pick<Watch, "name" | "invariant">[];
}

/** Why the program of these nodes does not promise an invariant (see `doesNotApply`); undefined where it does. */
export function unmetCondition(name: string, nodes: readonly NodeSpec[]): string | undefined {
  const known = conditions.get(nodes) ?? new Map<string, string | undefined>();
  if (known.has(name)) return known.get(name);
  const unmet = findUnmet(name, nodes);
  conditions.set(nodes, known.set(name, unmet));
  return unmet;
}

/** Of nodes asked about before: each run of a sweep asks again. */
const conditions = new WeakMap<readonly NodeSpec[], Map<string, string | undefined>>();

function findUnmet(name: string, nodes: readonly NodeSpec[]): string | undefined {
  for (const ids of replicasByGroup(nodes).values()) {
    const members = ids.map((id) => nodes[id]!);
    const { program } = members[0]!;
    const invariant = program.invariants?.find((one) => `${program.name}/${one.name}` === name);
    for (const { options } of members) {
      const unmet = invariant?.doesNotApply?.(options, members.length);
      if (unmet !== undefined) return unmet;
    }
  }
  return undefined;
}

/** Watches a run's invariants: after each event at a replica, those of its own group look at that replica. */
export class Monitors {
  violations: Violation[] = [];
  readonly #groups: readonly WatchedGroup[];
  readonly #watches: readonly Watch[];
  /** By node; none at clients. */
  readonly #watchesAt: readonly (readonly Watch[])[];
  /** By node. */
  readonly #checkAllAt: readonly Program["checkAll"][];
  readonly #names: NodeNames;

  /** `like`: monitors of another run, of the same nodes and invariants. */
  constructor(
    spec: { readonly nodes: readonly NodeSpec[]; readonly invariants: readonly string[] },
    names: NodeNames,
    like?: Monitors,
  ) {
    this.#names = names;
    this.#groups = like === undefined ? watchedGroups(spec) : like.#groups;
    const watches: Watch[] = [];
    const watchesAt = spec.nodes.map((): readonly Watch[] => []);
    const checkAllAt = spec.nodes.map((): Program["checkAll"] => undefined);
    for (const { replicas, invariants, checkAll } of this.#groups) {
      const own = invariants.map(({ name, invariant }): Watch => {
        const ghost = invariant.ghost(spec.nodes.length, replicas.length);
        return { name, invariant, ghost, broken: false };
      });
      watches.push(...own);
      for (const id of replicas) {
        watchesAt[id] = own;
        checkAllAt[id] = checkAll;
      }
    }
    this.#watches = watches;
    this.#watchesAt = watchesAt;
    this.#checkAllAt = checkAllAt;
  }

  /** Number of invariants watched. */
  get count(): number {
    return this.#watches.length;
  }

  /** Looks at a node after the event that the kernel is at. */
  check({ id, state }: Node, kernel: Kernel): void {
    const watches = this.#watchesAt[id]!;
    const checkAll = this.#checkAllAt[id];
    // What is broken already is not to be checked again.
    if (checkAll !== undefined && this.violations.length === 0) {
      const messages = checkAll(watches, state, id, this.#names);
      messages?.forEach((message, index) => this.#report(watches[index]!, message, id, kernel));
      return;
    }
    for (const watch of watches) {
      if (!watch.broken)
        this.#report(watch, watch.invariant.check(watch.ghost, state, id, this.#names), id, kernel);
    }
  }

  #report(watch: Watch, message: string | undefined, node: NodeId, { current: event, queue }: Kernel): void {
    if (message === undefined) return;
    watch.broken = true;
    this.violations.push({ invariant: watch.name, event, timeUs: queue.nowUs, node, message });
  }

  /** A node has lost its volatile state; what follows is said of a new one. */
  onRestart(node: NodeId): void {
    for (const watch of this.#watchesAt[node]!) watch.invariant.onRestart?.(watch.ghost, node);
  }

  checkpoint(): {
    readonly watches: readonly Pick<Watch, "ghost" | "broken">[];
    readonly violations: readonly Violation[];
  } {
    return {
      watches: this.#watches.map(({ ghost, broken }) => ({ ghost: clone(ghost), broken })),
      violations: this.violations.slice(),
    };
  }

  restore(saved: ReturnType<Monitors["checkpoint"]>): void {
    this.violations = saved.violations.slice();
    this.#watches.forEach((watch, index) => {
      const { ghost, broken } = saved.watches[index]!;
      watch.ghost = clone(ghost);
      watch.broken = broken;
    });
  }
}

/** The invariants to watch, by group: all replicas of one run the same program. */
function watchedGroups({
  nodes,
  invariants: wanted,
}: {
  readonly nodes: readonly NodeSpec[];
  readonly invariants: readonly string[];
}): WatchedGroup[] {
  return Array.from(replicasByGroup(nodes).values(), (replicas) => {
    const members = replicas.map((id) => nodes[id]!);
    const { program } = members[0]!;
    const invariants = (program.invariants ?? [])
      .map((invariant) => ({ name: `${program.name}/${invariant.name}`, invariant }))
      .filter(({ name }) => wanted.includes(name) && unmetCondition(name, members) === undefined);
    const isComplete = invariants.length === program.invariants?.length;
    return { replicas, invariants, checkAll: isComplete ? program.checkAll : undefined };
  });
}
