import { clone } from "../base/index.ts";
import type { Kernel } from "../kernel/index.ts";
import { replicasByGroup } from "./groups.ts";
import type { Node, NodeSpec } from "./node/node.ts";
import type { Invariant, NodeId } from "./program/program.ts";
import type { NodeNames } from "./program/program-view.ts";
import { type SafetyCapability } from "./program/capabilities.ts";

type CheckAll = SafetyCapability<unknown>["checkAll"];

/**
 * An invariant violation. Each invariant is reported at most once per run, because later violations follow from the
 * first.
 */
export interface Violation {
  /** The qualified name, such as `raft/election-safety`. */
  readonly invariant: string;
  readonly event: number;
  readonly timeUs: number;
  readonly node: NodeId;
  /** A one-sentence description of the violation. */
  readonly message: string;
}

interface InvariantMonitor {
  readonly name: string;
  readonly invariant: Invariant;
  ghost: unknown;
  broken: boolean;
}

interface MonitoredGroup {
  readonly replicas: readonly NodeId[];
  /**
   * The program's optional fast path, which checks all of its invariants in one call. Undefined if this run checks only
   * some of those invariants.
   */
  readonly checkAll: CheckAll;
  readonly invariants: readonly Pick<InvariantMonitor, "name" | "invariant">[];
}

/**
 * Some invariants hold only with certain program options or replica counts. Returns the reason why the configuration of
 * `nodes` does not guarantee the invariant `name`, or undefined if it does.
 */
export function unmetCondition(name: string, nodes: readonly NodeSpec[]): string | undefined {
  const known = unmetConditionCache.get(nodes) ?? new Map<string, string | undefined>();
  if (known.has(name)) return known.get(name);
  const unmet = findUnmet(name, nodes);
  unmetConditionCache.set(nodes, known.set(name, unmet));
  return unmet;
}

/**
 * Caches the reason why each invariant does not apply to a list of nodes, because every run of a sweep repeats the same
 * queries.
 */
const unmetConditionCache = new WeakMap<readonly NodeSpec[], Map<string, string | undefined>>();

function findUnmet(name: string, nodes: readonly NodeSpec[]): string | undefined {
  for (const ids of replicasByGroup(nodes).values()) {
    const members = ids.map((id) => nodes[id]!);
    const { program } = members[0]!;
    const invariant = program.safety?.invariants?.find((one) => `${program.name}/${one.name}` === name);
    for (const { options } of members) {
      const unmet = invariant?.inapplicableReason?.(options, members.length);
      if (unmet !== undefined) return unmet;
    }
  }
  return undefined;
}

/**
 * Checks the invariants of a run. After each event at a replica, the invariants of its group are checked against that
 * replica.
 */
export class Monitors {
  violations: Violation[] = [];
  readonly #groups: readonly MonitoredGroup[];
  readonly #monitors: readonly InvariantMonitor[];
  /** The invariant monitors to run after an event at each node, indexed by node ID. The list is empty for a client. */
  readonly #monitorsByNode: readonly (readonly InvariantMonitor[])[];
  /**
   * For each node ID, the fast path that checks all of the program's invariants in one call. Undefined if the program
   * has no such function, or if this run checks only some of its invariants.
   */
  readonly #checkAllAt: readonly CheckAll[];
  readonly #names: NodeNames;

  /**
   * @param template - The monitors of another run with the same nodes and invariants. Their list of invariants to check
   *   is reused instead of being computed again.
   */
  constructor(
    spec: { readonly nodes: readonly NodeSpec[]; readonly invariants: readonly string[] },
    names: NodeNames,
    template?: Monitors,
  ) {
    this.#names = names;
    this.#groups = template === undefined ? monitoredGroups(spec) : template.#groups;
    const watches: InvariantMonitor[] = [];
    const monitorsByNode = spec.nodes.map((): readonly InvariantMonitor[] => []);
    const checkAllAt = spec.nodes.map((): CheckAll => undefined);
    for (const { replicas, invariants, checkAll } of this.#groups) {
      const own = invariants.map(({ name, invariant }): InvariantMonitor => {
        const ghost = invariant.ghost(spec.nodes.length, replicas.length);
        return { name, invariant, ghost, broken: false };
      });
      watches.push(...own);
      for (const id of replicas) {
        monitorsByNode[id] = own;
        checkAllAt[id] = checkAll;
      }
    }
    this.#monitors = watches;
    this.#monitorsByNode = monitorsByNode;
    this.#checkAllAt = checkAllAt;
  }

  /** The number of invariants being checked. */
  get count(): number {
    return this.#monitors.length;
  }

  /** Checks a node's invariants after the kernel's current event. */
  check({ id, state }: Node, kernel: Kernel): void {
    const watches = this.#monitorsByNode[id]!;
    const checkAll = this.#checkAllAt[id];
    // Use the fast path, `checkAll`, only until the first violation. It always checks every invariant, so it would
    // report the same violation again after later events.
    if (checkAll !== undefined && this.violations.length === 0) {
      const messages = checkAll(watches, state, id, this.#names);
      messages?.forEach((message, index) => this.#report(watches[index]!, message, id, kernel));
      return;
    }
    for (const monitor of watches) {
      if (!monitor.broken)
        this.#report(monitor, monitor.invariant.check(monitor.ghost, state, id, this.#names), id, kernel);
    }
  }

  #report(
    monitor: InvariantMonitor,
    message: string | undefined,
    node: NodeId,
    { current: event, queue }: Kernel,
  ): void {
    if (message === undefined) return;
    monitor.broken = true;
    this.violations.push({ invariant: monitor.name, event, timeUs: queue.nowUs, node, message });
  }

  /** Notifies the invariants that a node has lost its volatile state, so later checks refer to a new process. */
  onRestart(node: NodeId): void {
    for (const monitor of this.#monitorsByNode[node]!) monitor.invariant.onRestart?.(monitor.ghost, node);
  }

  checkpoint(): {
    readonly watches: readonly Pick<InvariantMonitor, "ghost" | "broken">[];
    readonly violations: readonly Violation[];
  } {
    return {
      watches: this.#monitors.map(({ ghost, broken }) => ({ ghost: clone(ghost), broken })),
      violations: this.violations.slice(),
    };
  }

  restore(saved: ReturnType<Monitors["checkpoint"]>): void {
    this.violations = saved.violations.slice();
    this.#monitors.forEach((monitor, index) => {
      const { ghost, broken } = saved.watches[index]!;
      monitor.ghost = clone(ghost);
      monitor.broken = broken;
    });
  }
}

/** Returns the invariants to check for each group. All replicas of a group run the same program. */
function monitoredGroups({
  nodes,
  invariants: enabled,
}: {
  readonly nodes: readonly NodeSpec[];
  readonly invariants: readonly string[];
}): MonitoredGroup[] {
  return Array.from(replicasByGroup(nodes).values(), (replicas) => {
    const members = replicas.map((id) => nodes[id]!);
    const { program } = members[0]!;
    const invariants = (program.safety?.invariants ?? [])
      .map((invariant) => ({ name: `${program.name}/${invariant.name}`, invariant }))
      .filter(({ name }) => enabled.includes(name) && unmetCondition(name, members) === undefined);
    const isComplete = invariants.length === program.safety?.invariants?.length;
    return { replicas, invariants, checkAll: isComplete ? program.safety.checkAll : undefined };
  });
}
