import type { NodeSpec } from "./node/node.ts";
import type { NodeId } from "./program/program.ts";

/** Returns the key of a replica's group: its explicit group name, or else its program. */
function groupOf({ group, program }: NodeSpec): unknown {
  return group ?? program;
}

/** Returns the replicas of each group. Groups and replicas are in node order. */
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

/** Maps the nodes of a run to their systems (replica groups). */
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

  /**
   * Returns the replicas of a replica's own group, or of the group that a client calls. A client that names no group
   * gets all replicas.
   */
  replicasOf(node: NodeSpec): readonly NodeId[] {
    if (node.kind === "replica") return this.#members.get(groupOf(node))!;
    return node.calls === undefined ? this.#replicas : this.named(node.calls);
  }

  /** Returns the replicas of the named group in order, or an empty list if there is no such group. */
  named(name: string): readonly NodeId[] {
    return this.#members.get(name) ?? [];
  }
}
