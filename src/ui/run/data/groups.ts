import type { NodeInfo } from "../../../session/index.ts";

/** A system, or a group of clients, in a run of several systems. */
export interface NodeGroup {
  readonly name: string;
  /** Ids, ascending. */
  readonly nodes: readonly number[];
  /** Of clients: the system that they call. */
  readonly calls: string | undefined;
}

/** All groups, systems first. None where a run has a single system: its nodes need no further name. */
export function groupsOf(nodes: readonly NodeInfo[]): readonly NodeGroup[] {
  const groups = new Map<string, { name: string; nodes: number[]; calls: string | undefined }>();
  for (const [id, { group, calls }] of nodes.entries()) {
    if (group === undefined) return [];
    const known = groups.get(group);
    if (known === undefined) groups.set(group, { name: group, nodes: [id], calls });
    else known.nodes.push(id);
  }
  const all = Array.from(groups.values());
  return all.filter(isSystem).length < 2 ? [] : all;
}

export const isSystem = ({ calls }: NodeGroup): boolean => calls === undefined;

/** A node's name where its group's stands beside it: the number of a numbered node, `store2` → `2`. */
export function nameInGroup({ name, group }: Pick<NodeInfo, "name" | "group">): string {
  const number = group !== undefined && name.startsWith(group) ? name.slice(group.length) : "";
  return /^\d+$/.test(number) ? number : name;
}

/** A name for the ear and for whoever speaks to the page: `store 2`, where only the `2` is to be seen. */
export const spokenName = (name: string, shown: string): string =>
  shown === name ? name : `${name.slice(0, name.length - shown.length)} ${shown}`;

/** Whether the clients call more than one system: their history is then no single object's. */
export const callsSeveral = (nodes: readonly NodeInfo[]): boolean =>
  new Set(nodes.flatMap(({ calls }) => calls ?? [])).size > 1;
