import { sum } from "d3";
import { create } from "zustand";
import type { FaultSpan, NodeInfo } from "../../../session/index.ts";
import { groupsOf, isSystem, nameInGroup, type NodeGroup } from "../../run/data/groups.ts";

/** One node's row in the diagram. */
export interface Lane {
  readonly node: number;
  readonly name: string;
  readonly isClient: boolean;
  readonly y: number;
  /** Height in pixels. */
  readonly height: number;
  /**
   * Whether this is a client's lane that lies below the replicas' lanes. On such a lane, each operation's label is
   * drawn below the operation's bar instead of above it.
   */
  readonly isUnder: boolean;
  /** Labels for the lane and its system. Set only if the run has several systems. */
  readonly label?: GroupLabel;
}

/** Names of the nodes whose lanes the user has hidden or collapsed. */
export interface LanePreferences {
  readonly hiddenNodes: readonly string[];
  readonly thinNodes: readonly string[];
}

const DEFAULT_PREFERENCES: LanePreferences = { hiddenNodes: [], thinNodes: [] };

/**
 * Lays out lanes from top to bottom: half of the clients, the replicas, and the remaining clients.
 *
 * Replicas are grouped by the sides of the network partition `partition`, so that it can be drawn as a single strip
 * between lanes. A client that the partition names goes next to the replicas on its side, so that its messages do not
 * appear to cross the strip.
 */
export function layoutLanes(
  nodes: readonly NodeInfo[],
  partition: FaultSpan | undefined,
  top: number,
  bottom: number,
  { hiddenNodes, thinNodes }: LanePreferences = DEFAULT_PREFERENCES,
): Lane[] {
  const hidden = new Set(hiddenNodes);
  const ids = nodes.flatMap(({ name }, id) => (hidden.has(name) ? [] : [id]));
  const clients = ids.filter((id) => nodes[id]!.kind === "client");
  const groupOf = (id: number): number =>
    partition?.groups?.findIndex((group) => group.includes(id)) ?? NO_GROUP;
  const { above, under } = clientsAround(clients, groupOf);
  const replicas = ids
    .filter((id) => nodes[id]!.kind === "replica")
    .sort((a, b) => groupOf(a) - groupOf(b) || a - b);
  const groups = groupsOf(nodes);
  const order = groups.length === 0 ? [...above, ...replicas, ...under] : groupedOrder(ids, groups, groupOf);
  const labels = groups.length === 0 ? [] : groupLabels(order, nodes);
  // Operation labels go above or below their bars, so client lanes are taller if space allows.
  const fitsLabels = bottom - top >= order.length * MIN_LABELED_HEIGHT;
  const weightOf = (id: number): number => {
    if (thinNodes.includes(nodes[id]!.name)) return THIN_WEIGHT;
    return fitsLabels && nodes[id]!.kind === "client" ? CLIENT_WEIGHT : 1;
  };
  const gapBefore = (index: number): number => (index > 0 && labels[index]?.isFirst === true ? GAP : 0);
  const gaps = sum(order.map((_, index) => gapBefore(index)));
  const unit = (bottom - top) / Math.max(1, sum(order.map(weightOf)) + gaps);
  let edge = top;
  return order.map((node, index) => {
    edge += unit * gapBefore(index);
    const isClient = nodes[node]!.kind === "client";
    const isUnder = groups.length === 0 && under.includes(node);
    const label = labels[index];
    const height = unit * weightOf(node);
    const fraction = isClient && fitsLabels ? (isUnder ? 0.3 : 0.7) : 0.5;
    const y = Math.round(edge + height * fraction) + 0.5;
    edge += height;
    return { node, name: nodes[node]!.name, isClient, y, height, isUnder, ...(label && { label }) };
  });
}

const NO_GROUP = -1;

/**
 * Splits clients into those drawn above and below the replicas:
 *
 * - Clients in the network partition's first group of nodes go above.
 * - Clients in any of its other groups go below.
 * - Clients that the partition does not list are distributed so that the two counts are as even as possible.
 */
function clientsAround(
  clients: readonly number[],
  groupOf: (id: number) => number,
): { readonly above: number[]; readonly under: number[] } {
  const above = clients.filter((id) => groupOf(id) === 0);
  const under = clients.filter((id) => groupOf(id) > 0);
  const free = clients.filter((id) => groupOf(id) === NO_GROUP);
  const freeAboveCount = Math.max(0, Math.ceil(clients.length / 2) - above.length);
  return {
    above: [...free.slice(0, freeAboveCount), ...above].sort((a, b) => a - b),
    under: [...under, ...free.slice(freeAboveCount)].sort((a, b) => groupOf(a) - groupOf(b) || a - b),
  };
}

/** Gap between two groups, in lane heights. */
const GAP = 0.4;
const CLIENT_WEIGHT = 1.5;
const THIN_WEIGHT = 0.3;
/** Minimum lane height, in pixels, at which labels fit between lanes. */
const MIN_LABELED_HEIGHT = 22;

/**
 * Returns the y coordinates at which to draw a network partition: between adjacent lanes that are on different sides of
 * it.
 *
 * In a run with one system, the partition is drawn only between replicas, so client lanes are ignored. With several
 * systems, client lanes are sorted by side along with the replicas, so the partition can also be drawn next to a
 * client.
 */
export function wallHeights(lanes: readonly Lane[], groups: readonly (readonly number[])[]): number[] {
  const groupOf = (node: number): number => groups.findIndex((group) => group.includes(node));
  const sided = lanes.flatMap((lane, at) => {
    const group = groupOf(lane.node);
    return lane.isClient && (lane.label === undefined || group < 0) ? [] : [{ at, group }];
  });
  return sided.slice(1).flatMap(({ group }, index) => {
    const above = sided[index]!;
    if (group === above.group || group < 0 || above.group < 0) return [];
    return [(lanes[above.at]!.y + lanes[above.at + 1]!.y) / 2];
  });
}

/**
 * Orders the lanes of several systems: first by partition side, then by system, with each system's clients above its
 * replicas.
 */
function groupedOrder(
  ids: readonly number[],
  groups: readonly NodeGroup[],
  sideOf: (id: number) => number,
): number[] {
  const systems = groups.filter(isSystem);
  const shown = new Set(ids);
  const callers = Map.groupBy(groups, ({ calls }) => calls);
  const cells = systems.map((system) => {
    const clients = (callers.get(system.name) ?? []).flatMap(({ nodes }) => nodes);
    const homeSide = majoritySide(system.nodes, sideOf);
    // A client that the partition does not name can reach all sides. Draw its lane on `homeSide`, the side with the
    // most replicas of this system.
    const members = [
      ...clients.map((id) => ({ id, side: sideOf(id) < 0 ? homeSide : sideOf(id) })),
      ...system.nodes.map((id) => ({ id, side: sideOf(id) })),
    ];
    return members.filter(({ id }) => shown.has(id));
  });
  // The sort is stable, so lanes on the same side of the network partition stay grouped by system.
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
interface GroupLabel {
  readonly group: string;
  readonly isFirst: boolean;
  readonly name: string;
}

function groupLabels(order: readonly number[], nodes: readonly NodeInfo[]): GroupLabel[] {
  return order.map((id, index) => {
    const group = nodes[id]!.group!;
    const before = order[index - 1];
    const isFirst = before === undefined || nodes[before]!.group !== group;
    return { group, isFirst, name: nameInGroup(nodes[id]!) };
  });
}

/**
 * Vertical scroll state. If `isTall` is set, every lane is tall enough for its name and the lanes may overflow the
 * plot. `fromPx` is the scroll offset.
 */
export const useLaneWindow = create<{ readonly isTall: boolean; readonly fromPx: number | undefined }>(
  () => ({
    isTall: false,
    fromPx: undefined,
  }),
);

/** Height of a lane name, in ems. */
const NAME_HEIGHT = 1.25;

/** Returns the total height of the lanes in pixels: the plot height, or more if the user chose to show every name. */
export function heightOfLanes(lanes: number, plotHeight: number, textSize: number): number {
  return useLaneWindow.getState().isTall ? Math.max(plotHeight, lanes * textSize * NAME_HEIGHT) : plotHeight;
}

/** Heights scrolled out of view, in pixels. */
export interface LaneOverflow {
  readonly above: number;
  readonly below: number;
}

/** Applies the scroll offset to lanes that overflow the plot. The initial offset shows the first replica. */
export function applyLaneScroll(
  lanes: readonly Lane[],
  height: number,
  plotHeight: number,
): { readonly lanes: readonly Lane[]; readonly overflow?: LaneOverflow } {
  const maxOffset = height - plotHeight;
  if (maxOffset <= 0) return { lanes };
  const { fromPx } = useLaneWindow.getState();
  const replica = lanes.find(({ isClient }) => !isClient) ?? lanes[0];
  const wanted = fromPx ?? (replica === undefined ? 0 : replica.y - lanes[0]!.y);
  const above = Math.round(Math.min(maxOffset, Math.max(0, wanted)));
  return {
    lanes: lanes.map((lane) => ({ ...lane, y: lane.y - above })),
    overflow: { above, below: maxOffset - above },
  };
}

/** Scrolls the lanes. Returns false if they all fit in the plot. */
export function scrollLanes(overflow: LaneOverflow | undefined, byPx: number): boolean {
  if (overflow === undefined) return false;
  const { above, below } = overflow;
  useLaneWindow.setState({ fromPx: Math.min(above + below, Math.max(0, above + byPx)) });
  return true;
}
