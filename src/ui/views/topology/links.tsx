import { memo, type MouseEvent, type ReactNode } from "react";
import type { LinkFrame } from "../../../session/index.ts";
import { crossPath } from "../../shared/components/glyphs.ts";
import { pointAlongLink } from "./link-geometry.ts";
import type { Point } from "./layout/topology-layout.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

interface Props {
  readonly replicas: readonly number[];
  readonly points: readonly Point[];
  readonly radius: number;
  readonly conditions: readonly LinkFrame[];
  /**
   * Messages in flight. With more than `MAX_FULL_MESH_REPLICAS` replicas, only links that have a fault or carry one of
   * these messages are drawn. With fewer replicas, all links are drawn and this is unused.
   */
  readonly messages: readonly Endpoints[] | undefined;
  /**
   * Returns the index of the side of the network partition that a node is on, or -1 if the node is not confined to one
   * side.
   *
   * The result determines each link's style. A link whose two nodes are on different sides is dashed. Any other link is
   * solid, with a cross for each blocked direction.
   */
  readonly sideOf: (node: number) => number;
  readonly selected: string;
  readonly onOpen: (from: number, to: number, target: Element) => void;
}

/** The endpoints of a link. */
type Endpoints = Pick<LinkFrame, "from" | "to">;

/** Above this many replicas, a full mesh is unreadable, so only active or faulty links are drawn. */
export const MAX_FULL_MESH_REPLICAS = 12;
const MAX_BUSY_LINKS = 200;

/** Draws a thin line between each pair of replicas. Partitioned links are dashed, and faulty links are marked. */
export const Links = memo(function Links(props: Props): ReactNode {
  const { replicas, points, radius, conditions, messages, sideOf, selected, onOpen } = props;
  const pairs =
    replicas.length > MAX_FULL_MESH_REPLICAS
      ? busyPairs(replicas, [...conditions, ...(messages ?? [])])
      : replicas.flatMap((a, index) => replicas.slice(index + 1).map((b) => [a, b] as const));
  return (
    <g className="links">
      {pairs.map(([a, b]) => {
        const from = points[a];
        const to = points[b];
        if (from === undefined || to === undefined) return null;
        const faults = conditions.filter(
          (one) => (one.from === a && one.to === b) || (one.from === b && one.to === a),
        );
        const [sideA, sideB] = [sideOf(a), sideOf(b)];
        const isPartitioned = sideA !== sideB && sideA !== -1 && sideB !== -1;
        const open = (event: MouseEvent): void => onOpen(a, b, event.currentTarget);
        const line = { x1: from.x, y1: from.y, x2: to.x, y2: to.y };
        return (
          <g key={`${a}-${b}`}>
            <line
              {...line}
              className={`link ${isPartitioned ? "partitioned" : ""} ${selected === `${a}-${b}` ? "selected" : ""}`}
            />
            {!isPartitioned && <LinkFaults faults={faults} points={points} radius={radius} />}
            {/* Keyboard users reach the same menu through "Inject a fault". */}
            <line {...line} className="link-hit" onClick={open} />
          </g>
        );
      })}
    </g>
  );
});

/**
 * Returns the distinct pairs of replicas that the links in `wanted` connect, in order of first appearance. Each pair
 * has the lower node ID first. Returns at most `MAX_BUSY_LINKS` pairs.
 */
export function busyPairs(
  replicas: readonly number[],
  wanted: readonly Endpoints[],
): (readonly [number, number])[] {
  const known = new Set(replicas);
  const pairs = new Map<string, readonly [number, number]>();
  for (const { from, to } of wanted) {
    if (pairs.size >= MAX_BUSY_LINKS) break;
    if (from === to || !known.has(from) || !known.has(to)) continue;
    const pair = [Math.min(from, to), Math.max(from, to)] as const;
    pairs.set(pair.join("-"), pair);
  }
  return [...pairs.values()];
}

interface FaultsProps {
  readonly faults: readonly LinkFrame[];
  readonly points: readonly Point[];
  readonly radius: number;
}

function LinkFaults({ faults, points, radius }: FaultsProps): ReactNode {
  const uniqueKey = createUniqueKeys();
  return faults.map(({ from, to, kind }) => {
    const a = points[from];
    const b = points[to];
    if (a === undefined || b === undefined) return null;
    return (
      <LinkFault
        key={uniqueKey(`${from}-${to}-${kind}`)}
        kind={kind}
        from={pointAlongLink(a, b, 0, radius, radius)}
        to={pointAlongLink(a, b, 1, radius, radius)}
      />
    );
  });
}

interface FaultProps {
  readonly kind: LinkFrame["kind"];
  readonly from: Point;
  readonly to: Point;
  /** Label position, as a fraction of the link's length. */
  readonly fraction?: number | undefined;
}

/**
 * Marks a fault in one direction of a link, with a line from the sender that stops short of the receiver. If the fault
 * blocks all messages (a cut or a partition), the line ends in a cross. Otherwise, it ends in the name of the fault.
 */
export function LinkFault({ kind, from, to, fraction = 0.62 }: FaultProps): ReactNode {
  const isCut = kind === "cut" || kind === "partition";
  const at = pointAlongLink(from, to, isCut ? 0.78 : fraction, 0, 0);
  return (
    <g className="link-fault">
      <line x1={from.x} y1={from.y} x2={at.x} y2={at.y} />
      {isCut ? (
        <path d={crossPath(5)} transform={`translate(${at.x} ${at.y})`} />
      ) : (
        <text className="mid tf halo" x={at.x} y={at.y + 4}>
          {kind}
        </text>
      )}
    </g>
  );
}
