import type { NodeInfo } from "../../../session/index.ts";

/** A system or a client group in a run with multiple systems. */
export interface NodeGroup {
  readonly name: string;
  /** Node IDs in ascending order. */
  readonly nodes: readonly number[];
  /** For a client group, the system that it calls. */
  readonly calls: string | undefined;
}

/** Returns all groups, systems first. Returns none if the run has a single system, whose nodes need no grouping. */
export function groupsOf(nodes: readonly NodeInfo[]): readonly NodeGroup[] {
  if (nodes.some(({ group }) => group === undefined)) return [];
  const groups = Map.groupBy(nodes.keys(), (id) => nodes[id]!.group!);
  const all = Array.from(groups, ([name, ids]) => ({ name, nodes: ids, calls: nodes[ids[0]!]!.calls }));
  return all.filter(isSystem).length < 2 ? [] : all;
}

export const isSystem = ({ calls }: NodeGroup): boolean => calls === undefined;

/** Returns a node's short name for display next to its group name: `store2` becomes `2`, and `shop-v2-1` becomes `v2-1`. */
export function nameInGroup({ name, group }: Pick<NodeInfo, "name" | "group">): string {
  const number = group !== undefined && name.startsWith(group) ? name.slice(group.length) : "";
  return /^(\d+|-.+-\d+)$/.test(number) ? number.replace(/^-/, "") : name;
}

/** Returns the accessible name for screen readers and voice control, such as `store 2` when only `2` is visible. */
export const spokenName = (name: string, shown: string): string =>
  shown === name ? name : `${name.slice(0, name.length - shown.length)} ${shown}`;

/**
 * Returns whether the clients call more than one system. If so, the history mixes operations on different systems and
 * does not describe a single object.
 */
export const callsMultipleSystems = (nodes: readonly NodeInfo[]): boolean =>
  new Set(nodes.flatMap(({ calls }) => calls ?? [])).size > 1;
