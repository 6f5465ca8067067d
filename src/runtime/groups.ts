import type { NodeSpec } from "./node/node.ts";
import type { NodeId } from "./program/program.ts";

/** A replica's group: the one that it names, or all replicas of its program. */
function groupOf({ group, program }: NodeSpec): unknown {
  return group ?? program;
}

/** The replicas of each group, groups and replicas in the nodes' order. */
export function replicasByGroup(nodes: readonly NodeSpec[]): ReadonlyMap<unknown, readonly NodeId[]> {
  const groups = new Map<unknown, NodeId[]>();
  nodes.forEach((node, id) => {
    if (node.kind === "client") return;
    const members = groups.get(groupOf(node));
    if (members === undefined) groups.set(groupOf(node), [id]);
    else members.push(id);
  });
  return groups;
}

/** The systems of a run, for their nodes. */
export class Groups {
  readonly #replicas: readonly NodeId[];
  readonly #members: ReadonlyMap<unknown, readonly NodeId[]>;
  readonly #indexes: Int32Array;

  constructor(nodes: readonly NodeSpec[]) {
    this.#members = replicasByGroup(nodes);
    this.#replicas = Array.from(nodes.keys()).filter((id) => nodes[id]!.kind === "replica");
    this.#indexes = new Int32Array(nodes.length).fill(-1);
    for (const members of this.#members.values()) members.forEach((id, index) => (this.#indexes[id] = index));
  }

  /** Returns a replica's position in its group, or −1 for a client. */
  indexOf(id: NodeId): number {
    return this.#indexes[id]!;
  }

  /** For a replica those of its own group; for a client those of the group that it calls, all unless it names one. */
  replicasOf(node: NodeSpec): readonly NodeId[] {
    if (node.kind === "replica") return this.#members.get(groupOf(node))!;
    return node.calls === undefined ? this.#replicas : this.named(node.calls);
  }

  /** The replicas of the group with this name, in order; none when there is no such group. */
  named(name: string): readonly NodeId[] {
    return this.#members.get(name) ?? [];
  }
}
