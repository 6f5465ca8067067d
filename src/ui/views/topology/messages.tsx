import type { ReactNode } from "react";
import { formatInteger } from "../../shared/format/time.ts";
import { crossPath, glyphPath } from "../../shared/components/glyphs.ts";
import { EventKind, isDrop, flightsAt, progressOf, type Flight } from "../../../session/index.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { openFaultMenu } from "../inject/fault-menu-store.ts";
import { select, useSelection } from "../../run/state/selection-store.ts";
import { useSide } from "../../run/state/sides.ts";
import { useRun } from "../../run/state/run-store.ts";
import { pointAlongLink, fractionAtWall } from "./link-geometry.ts";
import type { Point, TopologyLayout } from "./layout/topology-layout.ts";

interface Props {
  readonly layout: TopologyLayout;
  readonly points: readonly Point[];
  readonly isClient: (node: number) => boolean;
  readonly isPhone: boolean;
  readonly textSize: number;
  /** Size of the topology view, in pixels. */
  readonly width: number;
  readonly height: number;
}

/** Only this many of the newest messages are drawn. The rest are counted. */
const MAX_MESSAGES = 160;
/** Length of the trail behind a message, in pixels. */
const TAIL = 30;
/** Sideways offset that separates the two directions of a link, in pixels. */
const LANE_OFFSET_PX = 4;

/** Draws the messages in flight at the playhead's exact time. Rerenders on every animation frame. */
export function Messages(props: Props): ReactNode {
  const { layout, points, isClient, isPhone, textSize, width, height } = props;
  const timeUs = usePlayhead((state) => state.timeUs);
  const event = usePlayhead((state) => state.event);
  const { isMain } = useSide();
  const data = useRun((state) => state.data);
  const tags = useRun((state) => state.info?.tags);
  const selected = useSelection(({ selection }) =>
    selection.kind === "event" ? selection.event : undefined,
  );
  if (data === undefined || tags === undefined) return null;
  const { all, newest: flights } = flightsAt(data, event, MAX_MESSAGES);
  const radiusOf = (node: number): number => (isClient(node) ? layout.clientSide / 2 + 2 : layout.radius + 3);
  return (
    <g className="messages">
      {all > flights.length && (
        // Center the caption, because with this many messages the clients fill the left and right edges from top to
        // bottom.
        <text className="t3 mid halo" x={width / 2} y={height - 4} style={{ fontSize: textSize - 1 }}>
          {flights.length} newest of {formatInteger(all)} messages
        </text>
      )}
      {flights.map((flight) => {
        const a = points[flight.from];
        const b = points[flight.to];
        const tag = tags[flight.tag];
        if (a === undefined || b === undefined || tag === undefined || flight.from === flight.to) return null;
        const position = positionOf(flight, timeUs, offsetRight(a, b), layout, radiusOf);
        const size = isPhone ? 4.5 : Math.max(5, layout.radius * 0.22);
        const { x, y } = position.head;
        return (
          // A message can be clicked but cannot receive keyboard focus. Keyboard users can drop or delay it through
          // "Inject a fault", and can see its details in the events table.
          <g
            key={flight.record}
            className={`message ${tag.family} ${position.isDropped ? "dead" : ""}`}
            onClick={({ currentTarget }) => {
              if (flight.record < 0) select({ kind: "event", event: flight.cause });
              else if (flight.record !== selected) select({ kind: "event", event: flight.record });
              else if (isMain && !position.isDropped)
                openFaultMenu({ kind: "message", ...flight }, currentTarget);
            }}
          >
            <line className="message-tail" x1={position.tail.x} y1={position.tail.y} x2={x} y2={y} />
            <g transform={`translate(${x} ${y})`}>
              {flight.record === selected && <circle className="node-selected" r={size + 5} />}
              <path className={tag.reply ? "glyph reply" : "glyph"} d={glyphPath(tag.family, size)} />
              {position.isDropped && <path className="message-cross" d={crossPath(size)} />}
            </g>
          </g>
        );
      })}
    </g>
  );
}

interface MessagePosition {
  readonly head: Point;
  readonly tail: Point;
  readonly isDropped: boolean;
}

function positionOf(
  flight: Flight,
  timeUs: number,
  [a, b]: readonly [Point, Point],
  layout: TopologyLayout,
  radiusOf: (node: number) => number,
): MessagePosition {
  const radii = [radiusOf(flight.from), radiusOf(flight.to)] as const;
  const wanted = progressOf(flight, timeUs);
  const end = dropFraction(flight, a, b, layout);
  const fraction = Math.min(wanted, end);
  const head = pointAlongLink(a, b, fraction, ...radii);
  const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
  // A message queued at its receiver is not moving, so it has no trail.
  const tail =
    timeUs > flight.arrivalUs && fraction === 1
      ? head
      : pointAlongLink(a, b, Math.max(0, fraction - TAIL / length), ...radii);
  return { head, tail, isDropped: wanted > end };
}

/**
 * Returns the fraction of its path at which a dropped message stops: just before a partition wall, or partway along a
 * lossy link.
 */
function dropFraction(flight: Flight, a: Point, b: Point, layout: TopologyLayout): number {
  if (!isDrop(flight.endKind) || flight.endKind === EventKind.dropDown) return 1;
  if (flight.endKind === EventKind.dropCut) return fractionAtWall(a, b, layout.walls, 9) ?? 0.72;
  return 0.6;
}

/** Offsets a path to its right, so that messages traveling in opposite directions do not collide. */
function offsetRight(a: Point, b: Point): readonly [Point, Point] {
  const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
  const dx = (-(b.y - a.y) / length) * LANE_OFFSET_PX;
  const dy = ((b.x - a.x) / length) * LANE_OFFSET_PX;
  return [
    { x: a.x + dx, y: a.y + dy },
    { x: b.x + dx, y: b.y + dy },
  ];
}
