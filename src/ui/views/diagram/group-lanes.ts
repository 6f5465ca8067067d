import type { NodeInfo } from "../../../session/index.ts";
import { addToGroup } from "../../../base/index.ts";
import { isSystem, nameInGroup, type NodeGroup } from "../../run/data/groups.ts";

/**
 * Orders the lanes of several systems: first by partition side, then by system, with each system's clients above its
 * replicas.
 */
export function groupedOrder(
  ids: readonly number[],
  groups: readonly NodeGroup[],
  sideOf: (id: number) => number,
): number[] {
  const systems = groups.filter(isSystem);
  const shown = new Set(ids);
  const callers = new Map<string | undefined, NodeGroup[]>();
  for (const group of groups) addToGroup(callers, group.calls, group);
  const cells = systems.map((system) => {
    const clients = (callers.get(system.name) ?? []).flatMap(({ nodes }) => nodes);
    const home = majoritySide(system.nodes, sideOf);
    // Clients that the partition does not name can reach all sides, so they stay with their system.
    const members = [
      ...clients.map((id) => ({ id, side: sideOf(id) < 0 ? home : sideOf(id) })),
      ...system.nodes.map((id) => ({ id, side: sideOf(id) })),
    ];
    return members.filter(({ id }) => shown.has(id));
  });
  // The sort is stable, so systems keep their order within a side.
  return cells
    .flat()
    .sort((a, b) => a.side - b.side)
    .map(({ id }) => id);
}

function majoritySide(nodes: readonly number[], sideOf: (id: number) => number): number {
  const sides = nodes.map(sideOf);
  const countOf = (side: number): number => sides.filter((one) => one === side).length;
  return sides.reduce((best, side) => (countOf(side) > countOf(best) ? side : best), sides[0] ?? -1);
}

/** A lane's name and its group's name. The group name is drawn only at the first of its consecutive lanes. */
export interface GroupLabel {
  readonly group: string;
  readonly isFirst: boolean;
  readonly name: string;
}

export function groupLabels(order: readonly number[], nodes: readonly NodeInfo[]): GroupLabel[] {
  return order.map((id, index) => {
    const group = nodes[id]!.group!;
    const before = order[index - 1];
    const isFirst = before === undefined || nodes[before]!.group !== group;
    return { group, isFirst, name: nameInGroup(nodes[id]!) };
  });
}
