import { isSystem, type NodeGroup } from "../../run/data/groups.ts";

/** Division of the stage among systems: sides of a partition from left to right, and in each side a cell for each system. */

/** A part of a group that stands together, under the group's name. */
export interface GroupPart {
  readonly group: NodeGroup;
  readonly nodes: readonly number[];
}

/** A system, or the part of it on one side, with the clients that stand beside it. */
export interface Cell {
  /** Undefined where only clients are: a partition cuts them off from all of their system. */
  readonly system: GroupPart | undefined;
  readonly clients: readonly GroupPart[];
}

export interface Zone {
  readonly cells: readonly Cell[];
  readonly x0: number;
  readonly x1: number;
  readonly y0: number;
  readonly y1: number;
  /** It begins at the stage's left edge; it ends at its right edge. */
  readonly isFirst: boolean;
  readonly isLast: boolean;
}

export interface Sides {
  /** All nodes that a partition keeps apart, clients too; one side where nothing is partitioned. */
  readonly sides: readonly (readonly number[])[];
  /** Nodes that reach several sides. */
  readonly bridges: readonly number[];
}

/** Between two sides: room for the wall, px. */
const WALL_ROOM = 32;
/** A small side has room for its names, too: it counts as if it had so many nodes more. */
const LEAST_NODES = 8;
/** Least share of the height for systems that no partition divides: they stand under the wall's end. */
const LEAST_UNDER = 0.4;

/** Zones of the sides from the left, as wide as they are full; last one for the bridges, under the walls. */
export function zonesOf(
  groups: readonly NodeGroup[],
  partitioned: Sides,
  { left, right, height }: { readonly left: number; readonly right: number; readonly height: number },
): { readonly sides: readonly Zone[]; readonly under: Zone | undefined } {
  const { sides, bridges } = withClients(groups, partitioned);
  const weights = sides.map((side) => side.length + LEAST_NODES);
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const room = right - left - WALL_ROOM * (sides.length - 1);
  const share = Math.max(LEAST_UNDER, Math.min(0.5, bridges.length / (bridges.length + total)));
  const y1 = bridges.length === 0 ? height : height * (1 - share);
  let x = left;
  const zones = sides.map((side, index): Zone => {
    const x0 = x;
    const x1 = x0 + (room * weights[index]!) / total;
    x = x1 + WALL_ROOM;
    const edges = { isFirst: index === 0, isLast: index === sides.length - 1 };
    return { cells: cellsOf(groups, side), x0, x1, y0: 0, y1, ...edges };
  });
  if (bridges.length === 0) return { sides: zones, under: undefined };
  const under = { x0: left, x1: right, y0: y1, y1: height, isFirst: true, isLast: true };
  return { sides: zones, under: { ...under, cells: cellsOf(groups, bridges) } };
}

/** Clients that reach every side stand where most of their system is. */
function withClients(groups: readonly NodeGroup[], { sides, bridges }: Sides): Sides {
  const all = sides.map((side) => [...side]);
  const under: number[] = [];
  // Systems come first, so that their places are known.
  for (const group of groups) {
    const system = groups.find(({ name }) => name === group.calls);
    const near = (nodes: readonly number[]): number =>
      nodes.filter((node) => system?.nodes.includes(node)).length;
    const home =
      system === undefined
        ? under
        : [...all, under].reduce((best, one) => (near(one) > near(best) ? one : best));
    home.push(...group.nodes.filter((node) => bridges.includes(node)));
  }
  return { sides: all, bridges: under };
}

function cellsOf(groups: readonly NodeGroup[], nodes: readonly number[]): Cell[] {
  const partOf = (group: NodeGroup): GroupPart[] => {
    const own = group.nodes.filter((node) => nodes.includes(node));
    return own.length === 0 ? [] : [{ group, nodes: own }];
  };
  return groups.filter(isSystem).flatMap((group) => {
    const [system] = partOf(group);
    const clients = groups.filter(({ calls }) => calls === group.name).flatMap(partOf);
    return system === undefined && clients.length === 0 ? [] : [{ system, clients }];
  });
}
