import type { ReactNode } from "react";
import type { TimelineRows, TimeScale } from "../common/timeline-scale.ts";
import { goToBookmark } from "./bookmark-actions.ts";
import { useBookmarks } from "../../run/state/bookmarks-store.ts";

/** Size of the touch target, in pixels. */
const HIT_SIZE = 24;

interface Props {
  readonly x: TimeScale;
  readonly rows: TimelineRows;
  readonly onPress: (jump: () => void) => void;
}

/**
 * Draws bookmarks as flags below the timeline, since the fault handles are above it. The list in the inspector provides
 * keyboard access.
 */
export function BookmarkFlags({ x, rows, onPress }: Props): ReactNode {
  const marks = useBookmarks((state) => state.marks);
  return marks.map((mark) => {
    const { event, timeUs, name } = mark;
    const at = Math.round(x(timeUs)) + 0.5;
    return (
      <g key={event} className="mark-flag" onPointerDown={() => onPress(() => goToBookmark(mark))}>
        <title>{name}</title>
        <rect x={at - HIT_SIZE / 2} y={rows.line - 2} width={HIT_SIZE} height={HIT_SIZE} fill="transparent" />
        <path className="mark-pole" d={`M${at} ${rows.line - 5}v20`} />
        <path className="mark-pennant" d={`M${at} ${rows.line + 7}l9 4-9 4z`} />
      </g>
    );
  });
}
