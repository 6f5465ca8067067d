import type { ReactNode } from "react";
import { addToGroup } from "../../../base/index.ts";
import type { LinkFrame } from "../../../session/index.ts";
import { isSystem, type NodeGroup } from "../../run/data/groups.ts";
import { LinkFault } from "./links.tsx";
import { pointAlongLink } from "./link-geometry.ts";
import type { Point } from "./layout/topology-layout.ts";

interface Props {
  readonly groups: readonly NodeGroup[];
  readonly points: readonly Point[];
  /** Node radius, in pixels. */
  readonly radius: number;
  readonly conditions: readonly LinkFrame[];
  /**
   * Returns the index of a node's side in the network partition, or -1 if it is on no side. A link between two sides
   * needs no marker, because the wall drawn between the sides already shows the fault.
   */
  readonly sideOf: (node: number) => number;
}

/**
 * Draws the faulty links between systems. If all links from one group to another share a fault, they are drawn as one
 * line.
 */
export function CrossLinks({ groups, points, radius, conditions, sideOf }: Props): ReactNode {
  const isWalled = (a: number, b: number): boolean =>
    sideOf(a) !== sideOf(b) && sideOf(a) !== -1 && sideOf(b) !== -1;
  const clients = groups.filter((group) => !isSystem(group)).flatMap(({ nodes }) => nodes);
  const others = (from: readonly number[], to: readonly number[]): Point[] =>
    clients.flatMap((node) => (from.includes(node) || to.includes(node) ? [] : (points[node] ?? [])));
  return crossings(
    groups,
    conditions.filter(({ from, to }) => !isWalled(from, to)),
  ).map(({ from, to, kind }) => {
    const [a, b] = [boxOf(from, points, radius), boxOf(to, points, radius)];
    const ends = { from: edgeOf(a, b), to: edgeOf(b, a) };
    return (
      <LinkFault
        key={`${from.join()}-${to.join()}-${kind}`}
        kind={kind}
        {...ends}
        fraction={findFreeLabelPosition(ends.from, ends.to, others(from, to))}
      />
    );
  });
}

/** Candidate label positions as fractions of the link's length, best first. */
const LABEL_POSITIONS = [0.62, 0.5, 0.74, 0.38, 0.86, 0.26, 0.14];
/** Extent of a client and its label from its center, in pixels. */
const CLIENT_EXTENT = { aside: 62, above: 36, below: 60 };

/** Returns the first label position that covers no unrelated client, or undefined to use the default. */
export function findFreeLabelPosition(from: Point, to: Point, clients: readonly Point[]): number | undefined {
  return LABEL_POSITIONS.find((fraction) => {
    const { x, y } = pointAlongLink(from, to, fraction, 0, 0);
    return clients.every(
      (one) =>
        Math.abs(x - one.x) > CLIENT_EXTENT.aside ||
        y < one.y - CLIENT_EXTENT.above ||
        y > one.y + CLIENT_EXTENT.below,
    );
  });
}

export interface Crossing {
  readonly from: readonly number[];
  readonly to: readonly number[];
  readonly kind: LinkFrame["kind"];
}

/**
 * Returns the faulty links between groups. If all links from one group to another have the same fault, they are merged
 * into a single entry.
 */
export function crossings(groups: readonly NodeGroup[], conditions: readonly LinkFrame[]): Crossing[] {
  const groupOf = new Map(groups.flatMap((group) => group.nodes.map((node) => [node, group] as const)));
  const found = new Map<string, LinkFrame[]>();
  for (const condition of conditions) {
    const [from, to] = [groupOf.get(condition.from), groupOf.get(condition.to)];
    if (from === undefined || to === undefined || from === to) continue;
    const key = `${from.name} ${to.name} ${condition.kind}`;
    addToGroup(found, key, condition);
  }
  return Array.from(found.values()).flatMap((links): Crossing[] => {
    const { from, to, kind } = links[0]!;
    const [a, b] = [groupOf.get(from)!.nodes, groupOf.get(to)!.nodes];
    if (links.length === a.length * b.length) return [{ from: a, to: b, kind }];
    return links.map((link) => ({ from: [link.from], to: [link.to], kind }));
  });
}

interface Box extends Point {
  readonly halfWidth: number;
  readonly halfHeight: number;
}

function boxOf(nodes: readonly number[], points: readonly Point[], radius: number): Box {
  const own = nodes.flatMap((node) => points[node] ?? []);
  const [xs, ys] = [own.map(({ x }) => x), own.map(({ y }) => y)];
  const [x0, x1, y0, y1] = [Math.min(...xs), Math.max(...xs), Math.min(...ys), Math.max(...ys)];
  const padding = radius + 6;
  return {
    x: (x0 + x1) / 2,
    y: (y0 + y1) / 2,
    halfWidth: (x1 - x0) / 2 + padding,
    halfHeight: (y1 - y0) / 2 + padding,
  };
}

/** Returns the point where a line toward `to` leaves the box. */
function edgeOf({ x, y, halfWidth, halfHeight }: Box, to: Point): Point {
  const [dx, dy] = [to.x - x, to.y - y];
  const fraction = Math.min(1, halfWidth / Math.max(1, Math.abs(dx)), halfHeight / Math.max(1, Math.abs(dy)));
  return { x: x + dx * fraction, y: y + dy * fraction };
}
