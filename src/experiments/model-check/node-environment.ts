import { Groups, type ClusterSpec, type NodeId, type NodeSpec } from "../../runtime/index.ts";

/** The cluster's nodes and groups, as handlers see them during model checking. */
export interface NodeEnvironment {
  /** Replicas first, then clients, as in the cluster. */
  readonly nodes: readonly NodeSpec[];
  readonly groups: Groups;
  nameOf(id: NodeId): string;
}

export function nodeEnvironmentOf({ nodes }: ClusterSpec): NodeEnvironment {
  return { nodes, groups: new Groups(nodes), nameOf: (id) => nodes[id]?.name ?? "a client" };
}
