import { sum } from "d3";
import type { NodeInfo } from "../../../session/index.ts";
import type { FaultSpan } from "../../run/data/fault-spans.ts";
import { groupsOf } from "../../run/data/groups.ts";
import { groupedOrder, groupLabels, type GroupLabel } from "./group-lanes.ts";

/** One line of the diagram. */
export interface Lane {
  readonly node: number;
  readonly name: string;
  readonly isClient: boolean;
  readonly y: number;
  /** The lane's own height, px. */
  readonly height: number;
  /** Clients under the cluster have their words under their bars. */
  readonly isUnder: boolean;
  /** Where a run has several systems. */
  readonly label?: GroupLabel;
}

/** Lanes that the reader hid or made thin, by the names of their nodes. */
export interface LaneWishes {
  readonly hiddenNodes: readonly string[];
  readonly thinNodes: readonly string[];
}

const NO_WISHES: LaneWishes = { hiddenNodes: [], thinNodes: [] };

/**
 * Lanes from top to bottom: half of the clients, the replicas, the other clients. Replicas stand by the groups of
 * `partition`, so that its wall is one band; clients that it takes in stand over or under it as their replicas do, so that
 * no message of theirs seems to go through the wall.
 */
export function layoutLanes(
  nodes: readonly NodeInfo[],
  partition: FaultSpan | undefined,
  top: number,
  bottom: number,
  { hiddenNodes, thinNodes }: LaneWishes = NO_WISHES,
): Lane[] {
  const ids = nodes.flatMap(({ name }, id) => (hiddenNodes.includes(name) ? [] : [id]));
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
  // The words of operations stand over or under their bars: a client's lane is wider where there is room for them.
  const hasRoom = bottom - top >= order.length * ROOMY;
  const weightOf = (id: number): number => {
    if (thinNodes.includes(nodes[id]!.name)) return THIN_WEIGHT;
    return hasRoom && nodes[id]!.kind === "client" ? CLIENT_WEIGHT : 1;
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
    const share = isClient && hasRoom ? (isUnder ? 0.3 : 0.7) : 0.5;
    const y = Math.round(edge + height * share) + 0.5;
    edge += height;
    return { node, name: nodes[node]!.name, isClient, y, height, isUnder, ...(label && { label }) };
  });
}

const NO_GROUP = -1;

/** Those of the first group above, those of the others under the replicas; whoever is in none where there is room. */
function clientsAround(
  clients: readonly number[],
  groupOf: (id: number) => number,
): { readonly above: number[]; readonly under: number[] } {
  const above = clients.filter((id) => groupOf(id) === 0);
  const under = clients.filter((id) => groupOf(id) > 0);
  const free = clients.filter((id) => groupOf(id) === NO_GROUP);
  const most = Math.max(0, Math.ceil(clients.length / 2) - above.length);
  return {
    above: [...free.slice(0, most), ...above].sort((a, b) => a - b),
    under: [...under, ...free.slice(most)].sort((a, b) => groupOf(a) - groupOf(b) || a - b),
  };
}

/** Between two groups, in heights of a lane. */
const GAP = 0.4;
const CLIENT_WEIGHT = 1.5;
const THIN_WEIGHT = 0.3;
/** Height of a lane from which on there is room for words between lanes, px. */
const ROOMY = 22;

/**
 * The gaps between neighbouring lanes that a partition cuts, as the heights of its walls. Clients count where they stand
 * among several systems.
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
