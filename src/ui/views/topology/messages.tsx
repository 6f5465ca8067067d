import { memo, type ReactNode } from "react";
import { create } from "zustand";
import {
  EventKind,
  flightsAt,
  isBackground,
  isDrop,
  progressOf,
  type Flight,
  type RunData,
  type RunInfo,
} from "../../../session/index.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { select, useSelection } from "../../run/state/selection-store.ts";
import { useSide } from "../../run/state/sides.ts";
import { glyphPath, type Point } from "../../shared/components/glyphs.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { openFaultMenu } from "../inject/fault-menu-store.ts";
import { Cross } from "./links.tsx";
import { fractionAtWall, wayBetween, type Scene } from "./scene.ts";

/** Whether background traffic, such as heartbeats, is drawn. */
export const useBackgroundTraffic = create<{ readonly isShown: boolean }>(() => ({ isShown: false }));

interface Props {
  readonly info: RunInfo;
  readonly data: RunData;
  readonly scene: Scene;
  /** Whether to omit the messages of collapsed groups, whose edges show their rates instead. */
  readonly onlyBetweenNodes: boolean;
}

/** Only this many of the newest messages are drawn. The rest are counted. */
const MAX_MESSAGES = 160;
const TAIL_LENGTH = 30;
/** Sideways offset that separates the two directions of a link. */
const LANE_OFFSET = 4;

/** Draws the messages in flight at the playhead's exact time. Rerenders on every animation frame. */
export const Messages = memo(function Messages({ info, data, scene, onlyBetweenNodes }: Props): ReactNode {
  const timeUs = usePlayhead((state) => state.timeUs);
  const event = usePlayhead((state) => state.event);
  const { isMain } = useSide();
  // Without clients, the protocol's own traffic is all that there is to see.
  const showsAll = useBackgroundTraffic((state) => state.isShown) || data.operations.all.length === 0;
  const selected = useSelection(({ selection }) =>
    selection.kind === "event" ? selection.event : undefined,
  );
  const isDrawn = (flight: Flight): boolean =>
    flight.from !== flight.to &&
    // The receiver's label counts the messages that wait there.
    (timeUs <= flight.arrivalUs || flight.record === selected) &&
    !(
      onlyBetweenNodes &&
      (scene.places[flight.from]?.isHidden === true || scene.places[flight.to]?.isHidden === true)
    ) &&
    (showsAll || flight.record === selected || !isBackground(info, data, flight));
  const { all, newest } = flightsAt(data, event, MAX_MESSAGES, isDrawn);
  return (
    <g className="messages">
      {all > newest.length && (
        <text className="t3 halo" x="8" y="12">
          {newest.length} newest of {formatInteger(all)} messages
        </text>
      )}
      {newest.map((flight) => {
        const tag = info.tags[flight.tag];
        if (tag === undefined || scene.places[flight.from] === undefined) return null;
        const { head, tail, isDropped } = positionOf(flight, timeUs, scene);
        return (
          // Keyboard users can drop or delay a message through "Inject fault", and find it in the events table.
          <g
            key={flight.record}
            className={`message ${tag.family} ${isDropped ? "dead" : ""}`}
            onClick={({ currentTarget }) => {
              if (flight.record < 0) select({ kind: "event", event: flight.cause });
              else if (flight.record !== selected) select({ kind: "event", event: flight.record });
              else if (isMain && !isDropped) openFaultMenu({ kind: "message", ...flight }, currentTarget);
            }}
          >
            <line className="message-tail" x1={tail.x} y1={tail.y} x2={head.x} y2={head.y} />
            <g transform={`translate(${head.x} ${head.y})`}>
              {flight.record === selected && <circle className="node-selected" r="10" />}
              <path className={tag.reply ? "glyph reply" : "glyph"} d={glyphPath(tag.family, 5.5)} />
            </g>
            {isDropped && <Cross at={head} />}
          </g>
        );
      })}
    </g>
  );
});

function positionOf(
  flight: Flight,
  timeUs: number,
  { places, walls }: Scene,
): { head: Point; tail: Point; isDropped: boolean } {
  const [a, b] = [places[flight.from]!, places[flight.to]!];
  const length = Math.hypot(b.x - a.x, b.y - a.y) || 1;
  const way = wayBetween(a, b, places);
  const pointAt = (fraction: number): Point => {
    const { x, y } = way(fraction);
    return { x: x - ((b.y - a.y) / length) * LANE_OFFSET, y: y + ((b.x - a.x) / length) * LANE_OFFSET };
  };
  // A dropped message stops just before a wall, or partway along a lossy link.
  const isLost = isDrop(flight.endKind) && flight.endKind !== EventKind.dropDown;
  const end = !isLost
    ? 1
    : flight.endKind === EventKind.dropCut
      ? (fractionAtWall(a, b, walls) ?? 0.72)
      : 0.6;
  const progress = progressOf(flight, timeUs);
  const fraction = Math.min(progress, end);
  const tail = Math.max(0, fraction - TAIL_LENGTH / length);
  return { head: pointAt(fraction), tail: pointAt(tail), isDropped: progress > end };
}
