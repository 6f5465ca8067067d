import { memo, type ReactNode } from "react";
import type { LinkFrame } from "../../../session/index.ts";
import { useRun } from "../../run/state/run-store.ts";
import { crossPath, type Point } from "../../shared/components/glyphs.ts";
import { textWidth } from "../../shared/components/fit-text.ts";
import { fractionAtWall, LINE_HEIGHT, pointBetween, WALL_WIDTH, wayBetween, type Scene } from "./scene.ts";
import { usePress } from "./use-press.ts";

/** Draws the links between replicas, and the walls of a partition across them. */
export const Links = memo(function Links({ scene }: { readonly scene: Scene }): ReactNode {
  return (
    <>
      <g className="links">
        {scene.links.map(([from, to]) => (
          <Link key={`${from}-${to}`} from={from} to={to} scene={scene} />
        ))}
      </g>
      {scene.walls.length > 0 && (
        <g className="walls">
          {scene.walls.map(({ x, y0, y1 }) => (
            <g key={`${x} ${y0}`} transform={`translate(${x - WALL_WIDTH / 2} ${y0})`}>
              <rect className="wall" width={WALL_WIDTH} height={y1 - y0} />
              <rect width={WALL_WIDTH} height={y1 - y0} fill="url(#hatch)" />
              <text className="mid tf halo" x={WALL_WIDTH / 2} y="-5">
                Partition
              </text>
            </g>
          ))}
        </g>
      )}
    </>
  );
});

/** Draws the links that carry a message, for a cluster that is too large for a full mesh. */
export function BusyLinks({
  scene,
  replicas,
}: {
  readonly scene: Scene;
  readonly replicas: readonly number[];
}): ReactNode {
  const messages = useRun((state) => state.frame?.messages) ?? [];
  const pairs = messages
    .filter(({ from, to }) => from !== to && replicas.includes(from) && replicas.includes(to))
    .map(({ from, to }) => ({ from: Math.min(from, to), to: Math.max(from, to) }));
  const distinct = new Map(pairs.map((pair) => [`${pair.from}-${pair.to}`, pair]));
  return [...distinct].slice(0, MAX_LINKS).map(([key, pair]) => <Link key={key} {...pair} scene={scene} />);
}

interface LinkProps {
  readonly from: number;
  readonly to: number;
  readonly scene: Scene;
}

function Link({ from, to, scene }: LinkProps): ReactNode {
  const { isSelected, onPress } = usePress({ kind: "link", from, to }, { kind: "link", from, to });
  const [a, b] = [scene.places[from]!, scene.places[to]!];
  const line = { x1: a.x, y1: a.y, x2: b.x, y2: b.y };
  const isCut = fractionAtWall(a, b, scene.walls) !== undefined;
  // In a row, one link crosses each wall. Mark where it ends on each side.
  const isOnly =
    isCut &&
    scene.links.length > 0 &&
    scene.links.every(([one, other]) => scene.places[one]!.y === scene.places[other]!.y);
  return (
    <>
      <line {...line} className={`link ${isCut ? "partitioned" : ""} ${isSelected ? "selected" : ""}`} />
      {isOnly &&
        [a, b].map((end) => {
          const other = end === a ? b : a;
          const at = pointBetween(end, other, fractionAtWall(end, other, scene.walls)!);
          return (
            <g key={end.x}>
              <line className="link" x1={end.x} y1={end.y} x2={at.x} y2={at.y} />
              <Cross at={at} />
            </g>
          );
        })}
      {/* Keyboard users reach the same menu through "Inject fault". */}
      <line {...line} className="link-hit" onClick={(event) => onPress(event.currentTarget)} />
    </>
  );
}

/** Only this many busy or faulty links are drawn. */
const MAX_LINKS = 200;
const CURVE_STEPS = 32;

/** Returns the faults that no wall shows. Those between the same two places, such as two groups, count once. */
export function visibleFaults({ places, walls }: Scene, links: readonly LinkFrame[]): LinkFrame[] {
  const found = new Map<string, LinkFrame>();
  for (const link of links) {
    const [a, b] = [places[link.from]!, places[link.to]!];
    const isWalled = link.kind === "partition" && fractionAtWall(a, b, walls) !== undefined;
    if (!isWalled && (a.x !== b.x || a.y !== b.y))
      found.set(`${a.x} ${a.y} ${b.x} ${b.y} ${link.kind}`, link);
    if (found.size >= MAX_LINKS) break;
  }
  return [...found.values()];
}

/**
 * Marks each faulty direction of a link with a line from the sender. It ends in a cross if the fault blocks all
 * messages, and otherwise in the name of the fault.
 *
 * @param isShown - Returns false for a fault that another mark already shows.
 */
export function LinkFaults({
  scene,
  isShown,
}: {
  readonly scene: Scene;
  readonly isShown?: ((link: LinkFrame) => boolean) | undefined;
}): ReactNode {
  const links = useRun(({ frame }) => (frame?.links.length === 0 ? undefined : frame?.links)) ?? [];
  const taken = scene.places.map(({ x, y, r }) => ({ x, y, rx: r, ry: r }));
  /** Returns the first point at which a label covers no node and no other label, if there is one. */
  const claim = (text: string, x: number, ys: readonly number[]): Point | undefined => {
    const [rx, ry] = [textWidth(text) / 2, LINE_HEIGHT / 2 - 1];
    const y = ys.find((at) =>
      taken.every((box) => Math.abs(box.x - x) >= box.rx + rx || Math.abs(box.y - at) >= box.ry + ry),
    );
    if (y !== undefined) taken.push({ x, y, rx, ry });
    return y === undefined ? undefined : { x, y };
  };
  return visibleFaults(scene, isShown === undefined ? links : links.filter(isShown)).map(
    ({ from, to, kind }) => {
      const [a, b] = [scene.places[from]!, scene.places[to]!];
      const isCut = kind === "cut" || kind === "partition";
      const way = wayBetween(a, b, scene.places);
      // The cross is near the receiver, however long the link is.
      const reach = isCut ? Math.max(0.78, 1 - 16 / Math.hypot(b.x - a.x, b.y - a.y)) : 0.66;
      const points = Array.from({ length: CURVE_STEPS + 1 }, (_, step) => way((reach * step) / CURVE_STEPS));
      const end = points.at(-1)!;
      const label = isCut ? undefined : claim(kind, end.x, [end.y + (from < to ? -7 : 7), end.y + a.r + 10]);
      return (
        <g key={`${from} ${to} ${kind}`} className="link-fault">
          <polyline points={points.map(({ x, y }) => `${x},${y}`).join(" ")} />
          {isCut && <Cross at={end} />}
          {label !== undefined && (
            <text className="mid tf halo" x={label.x} y={label.y + 4}>
              {kind}
            </text>
          )}
        </g>
      );
    },
  );
}

export function Cross({ at }: { readonly at: Point }): ReactNode {
  return <path className="cross" d={crossPath(4.5)} transform={`translate(${at.x} ${at.y})`} />;
}

/** Draws the tip of an arrow that ends at `to`. */
export function Arrowhead({
  from,
  to,
  size = 4.5,
}: {
  readonly from: Point;
  readonly to: Point;
  readonly size?: number;
}): ReactNode {
  const degrees = (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI;
  return (
    <path
      className="arrowhead"
      d={`M2 0l${-size * 1.8} ${-size}v${2 * size}z`}
      transform={`translate(${to.x} ${to.y}) rotate(${degrees})`}
    />
  );
}
