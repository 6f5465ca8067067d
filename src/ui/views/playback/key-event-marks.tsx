import type { ReactNode } from "react";
import { useBookmarks } from "../../run/state/bookmarks-store.ts";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { goToEvent } from "../../run/state/player.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useTextSize } from "../../shared/theme/theme-store.ts";
import { textWidth } from "../../shared/components/fit-text.ts";
import { thin } from "../charts/kit/thin-labels.ts";
import { groupKeyEvents, type KeyEventGroup } from "../common/key-event-groups.ts";
import { type TimelineLayout } from "../common/timeline-scale.ts";
import { goToBookmark } from "../bookmarks/bookmark-actions.ts";

const AlertMarks = onDemand(async () => (await import("../services/alert-marks.tsx")).AlertMarks);

export interface MarksProps extends TimelineLayout {
  /** Called when a marker is pressed, with a callback that seeks to it. The press may begin a drag instead. */
  readonly onPress: (jump: () => void) => void;
}

/** Width reserved for each bookmark so that labels do not cover it, in pixels. */
const BOOKMARK_WIDTH = 18;

/**
 * Marks leader changes and violations on the timeline, with the user's bookmarks on top. Events that playback has not
 * reached yet are hidden, because a lesson may ask the user to predict them. So are all violations until it is answered.
 */
export function KeyEventMarks({ x, rows, isPhone, onPress }: MarksProps): ReactNode {
  const keyEvents = useRun((state) => state.data?.keyEvents);
  useRun((state) => state.version);
  const leaders = usePlayhead((state) => keyEvents?.rankFrom("leader", state.seenEvent + 1) ?? 0);
  const violations = usePlayhead((state) => keyEvents?.rankFrom("violation", state.seenEvent + 1) ?? 0);
  const isQuestionPending = useLesson(isWithheld);
  const marks = useBookmarks((state) => state.marks);
  const hasServices = useRun((state) => state.data?.samples !== undefined);
  const size = useTextSize();
  if (keyEvents === undefined) return null;
  const groups = [
    ...groupKeyEvents(keyEvents, "leader", leaders, x),
    ...groupKeyEvents(keyEvents, "violation", isQuestionPending ? 0 : violations, x),
  ].sort((a, b) => a.first.event - b.first.event);
  const wishes = [
    ...marks.map(({ timeUs }) => ({ at: x(timeUs) + 5, size: BOOKMARK_WIDTH })),
    ...groups.map((group) => {
      const width = textWidth(labelOf(group), size);
      return { at: x(group.first.timeUs) - 4 + width / 2, size: width + 8 };
    }),
  ];
  const centers = thin(wishes, 0, x.range()[1]! + 8).slice(marks.length);
  return (
    <>
      {groups.map((item, index) => (
        <Mark
          key={`${item.first.kind} ${item.first.event}`}
          group={item}
          x={x(item.first.timeUs)}
          labelX={isPhone ? undefined : centers[index]}
          {...{ rows, onPress }}
        />
      ))}
      {hasServices && <AlertMarks {...{ x, rows, isPhone, onPress }} taken={wishes} />}
      <BookmarkFlags x={x} rows={rows} onPress={onPress} />
    </>
  );
}

interface MarkProps extends Pick<MarksProps, "rows" | "onPress"> {
  readonly group: KeyEventGroup;
  readonly x: number;
  /** The center of the label, if there is space for it. */
  readonly labelX: number | undefined;
}

function Mark({ group, x, labelX, rows, onPress }: MarkProps): ReactNode {
  const { event, text, kind } = group.first;
  const isViolation = kind === "violation";
  // A marker seeks to its exact event, whereas a click on the timeline is approximate. Keyboard users can use the
  // command palette.
  return (
    <g className="key-event-mark" onPointerDown={() => onPress(() => goToEvent(event))}>
      <title>{text}</title>
      <circle cx={x} cy={rows.line} r="9" fill="transparent" />
      {isViolation ? (
        <>
          <circle className="violation-mark" cx={x} cy={rows.line} r="6" />
          <path className="violation-cross" d={`M${x - 2.5} ${rows.line - 2.5}l5 5m0-5l-5 5`} />
        </>
      ) : (
        <circle
          className={group.count > 1 ? "leader-mark many" : "leader-mark"}
          cx={x}
          cy={rows.line}
          r="4"
        />
      )}
      {labelX !== undefined && (
        <text className={isViolation ? "mid tf tb halo" : "mid tl halo"} x={labelX} y={rows.labels}>
          {labelOf(group)}
        </text>
      )}
    </g>
  );
}

function labelOf({ first, count }: KeyEventGroup): string {
  if (first.kind === "violation") return count > 1 ? `${count} violations` : "violated";
  if (count === 1) return first.text;
  return first.text.endsWith(" leads") ? `${count} elections` : `${count} ballots`;
}

/** Size of the touch target, in pixels. */
const HIT_SIZE = 24;

/**
 * Draws bookmarks as flags below the timeline, since the fault handles are above it. The list in the inspector provides
 * keyboard access.
 */
function BookmarkFlags({ x, rows, onPress }: Omit<MarksProps, "isPhone">): ReactNode {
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
