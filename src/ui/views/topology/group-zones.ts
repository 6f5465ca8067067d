import { isSystem, type NodeGroup } from "../../run/data/groups.ts";

/**
 * This module lays out the topology view for runs with several systems. It divides the view into one rectangle (a zone)
 * per side of the network partition, from left to right. It then divides each zone into one cell per system.
 */

/** The nodes of a group that are drawn together under its name. */
export interface GroupPart {
  readonly group: NodeGroup;
  readonly nodes: readonly number[];
}

/**
 * One cell of the layout grid: a system and the clients that call it, which are drawn next to it. During a network
 * partition, a cell contains only the nodes on one side.
 */
export interface Cell {
  /**
   * The system's nodes that are drawn in this grid cell. Undefined if the cell holds only clients. That happens when a
   * network partition puts the clients on a side with none of the system's nodes.
   */
  readonly system: GroupPart | undefined;
  readonly clients: readonly GroupPart[];
}

export interface Zone {
  readonly cells: readonly Cell[];
  readonly x0: number;
  readonly x1: number;
  readonly y0: number;
  readonly y1: number;
  /** Whether the zone touches the left and right edges of the view, respectively. */
  readonly isFirst: boolean;
  readonly isLast: boolean;
}

export interface Sides {
  /** The nodes on each side of a partition, including clients. Without a partition, there is one side. */
  readonly sides: readonly (readonly number[])[];
  /** Nodes that can reach more than one side. */
  readonly bridges: readonly number[];
}

/** Gap between the zones of two partition sides, in pixels. The wall that marks the partition is drawn in this gap. */
const WALL_GAP_PX = 32;
/**
 * The view's width is divided among the sides of a network partition in proportion to their node counts. This is added
 * to each count, so that a small side still has space for its names.
 */
const BASE_WEIGHT = 8;
/**
 * Minimum fraction of the height for the nodes that can reach more than one side of a partition. They are drawn below
 * the sides.
 */
const MIN_BRIDGE_FRACTION = 0.4;

/**
 * Divides the view into rectangles, called zones:
 *
 * - `sides` has one zone for each side of the network partition, from left to right. Widths are weighted by node count.
 * - `under` is a full-width zone below those, for the nodes that can reach more than one side. It is undefined if there
 *   are no such nodes.
 */
export function zonesOf(
  groups: readonly NodeGroup[],
  partitioned: Sides,
  { left, right, height }: { readonly left: number; readonly right: number; readonly height: number },
): { readonly sides: readonly Zone[]; readonly under: Zone | undefined } {
  const { sides, bridges } = withClients(groups, partitioned);
  const weights = sides.map((side) => side.length + BASE_WEIGHT);
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const availableWidth = right - left - WALL_GAP_PX * (sides.length - 1);
  const bridgeFraction = Math.max(
    MIN_BRIDGE_FRACTION,
    Math.min(0.5, bridges.length / (bridges.length + total)),
  );
  const y1 = bridges.length === 0 ? height : height * (1 - bridgeFraction);
  let x = left;
  const zones = sides.map((side, index): Zone => {
    const x0 = x;
    const x1 = x0 + (availableWidth * weights[index]!) / total;
    x = x1 + WALL_GAP_PX;
    const edges = { isFirst: index === 0, isLast: index === sides.length - 1 };
    return { cells: cellsOf(groups, side), x0, x1, y0: 0, y1, ...edges };
  });
  if (bridges.length === 0) return { sides: zones, under: undefined };
  const under = { x0: left, x1: right, y0: y1, y1: height, isFirst: true, isLast: true };
  return { sides: zones, under: { ...under, cells: cellsOf(groups, bridges) } };
}

/**
 * Decides where to draw the clients that can reach more than one side of the partition. Each goes to the zone that
 * holds the most nodes of the system that it calls.
 */
function withClients(groups: readonly NodeGroup[], { sides, bridges }: Sides): Sides {
  const all = sides.map((side) => [...side]);
  const under: number[] = [];
  // `groups` lists systems before clients. By the time a client group is placed, the nodes of the system that it calls
  // have already been assigned to their areas of the view.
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
