import type { NodeId } from "../../runtime/index.ts";

/** An immutable chain configuration, ordered from head to tail. Each change increments `number`. */
export interface Configuration {
  readonly number: number;
  readonly members: readonly NodeId[];
  /** The number of the configuration in which each member last joined. Parallel to `members`. */
  readonly since: readonly number[];
}

/** Sentinel for a missing node. */
export const NO_NODE = -1;

export function createConfiguration(members: readonly NodeId[]): Configuration {
  return { number: 1, members, since: members.map(() => 1) };
}

/** Removes a node (§3). The others stay in order, so a server's predecessors still have every update that it has. */
export function withoutMember({ number, members, since }: Configuration, node: NodeId): Configuration {
  const isOther = (_: unknown, position: number): boolean => members[position] !== node;
  return { number: number + 1, members: members.filter(isOther), since: since.filter(isOther) };
}

/** Adds a node after the current tail (§3). */
export function withNewTail({ number, members, since }: Configuration, node: NodeId): Configuration {
  return { number: number + 1, members: [...members, node], since: [...since, number + 1] };
}

/** Returns the number of the configuration in which the node joined, or 0 if it is not a member. */
export function sinceOf({ members, since }: Configuration, node: NodeId): number {
  return since[members.indexOf(node)] ?? 0;
}

export function headOf({ members }: Configuration): NodeId {
  return members[0] ?? NO_NODE;
}

export function tailOf({ members }: Configuration): NodeId {
  return members[members.length - 1] ?? NO_NODE;
}

export function successorOf({ members }: Configuration, node: NodeId): NodeId {
  const position = members.indexOf(node);
  return position < 0 ? NO_NODE : (members[position + 1] ?? NO_NODE);
}

export function predecessorOf({ members }: Configuration, node: NodeId): NodeId {
  return members[members.indexOf(node) - 1] ?? NO_NODE;
}

/** Returns a server's role in the chain. A sole server is reported as the head but also acts as the tail. */
export function roleIn(configuration: Configuration, node: NodeId): string {
  if (headOf(configuration) === node) return "head";
  if (tailOf(configuration) === node) return "tail";
  return configuration.members.includes(node) ? "middle" : "spare";
}
