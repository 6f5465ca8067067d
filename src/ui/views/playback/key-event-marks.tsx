import { memo, type ReactNode } from "react";
import { BookmarkFlags } from "../bookmarks/bookmark-flags.tsx";
import { useBookmarks } from "../../run/state/bookmarks-store.ts";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { goToEvent } from "../../run/state/player.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useTextSize } from "../../shared/theme/theme-store.ts";
import { thin } from "../charts/kit/labels.ts";
import { groupKeyEvents, type KeyEventGroup } from "../common/key-event-groups.ts";
import { textWidth, type TimelineRows, type TimeScale } from "../common/timeline-scale.ts";

const AlertMarks = onDemand(async () => (await import("../services/alert-marks.tsx")).AlertMarks);

interface Props {
  readonly x: TimeScale;
  readonly rows: TimelineRows;
  readonly isPhone: boolean;
  /** Called when a marker is pressed, with a callback that seeks to it. */
  readonly onPress: (jump: () => void) => void;
}

/** Width reserved for each bookmark so that labels do not cover it, in pixels. */
const BOOKMARK_WIDTH = 18;

/**
 * Marks leader changes and violations on the timeline, with the user's bookmarks on top. Events that playback has not
 * reached yet are hidden, because a lesson may ask the user to predict them. So are all violations until it is answered.
 */
export function KeyEventMarks({ x, rows, isPhone, onPress }: Props): ReactNode {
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
          event={item.first.event}
          title={item.first.text}
          isViolation={item.first.kind === "violation"}
          label={labelOf(item)}
          isMany={item.count > 1}
          x={x(item.first.timeUs)}
          labelX={isPhone ? undefined : centers[index]}
          rows={rows}
          onPress={onPress}
        />
      ))}
      {hasServices && <AlertMarks {...{ x, rows, isPhone, onPress }} taken={wishes} />}
      <BookmarkFlags x={x} rows={rows} onPress={onPress} />
    </>
  );
}

interface MarkProps {
  readonly event: number;
  readonly title: string;
  readonly isViolation: boolean;
  readonly label: string;
  readonly isMany: boolean;
  readonly x: number;
  /** The center of the label, if there is space for it. */
  readonly labelX: number | undefined;
  readonly rows: TimelineRows;
  readonly onPress: Props["onPress"];
}

const Mark = memo(function Mark({
  event,
  title,
  isViolation,
  label,
  isMany,
  x,
  labelX,
  rows,
  onPress,
}: MarkProps): ReactNode {
  // A marker seeks to its exact event, whereas a click on the timeline is approximate. Keyboard users can use the
  // command palette.
  return (
    <g className="key-event-mark" onPointerDown={() => onPress(() => goToEvent(event))}>
      <title>{title}</title>
      <circle cx={x} cy={rows.line} r="9" fill="transparent" />
      {isViolation ? (
        <>
          <circle className="violation-mark" cx={x} cy={rows.line} r="6" />
          <path className="violation-cross" d={`M${x - 2.5} ${rows.line - 2.5}l5 5m0-5l-5 5`} />
        </>
      ) : (
        <circle className={isMany ? "leader-mark many" : "leader-mark"} cx={x} cy={rows.line} r="4" />
      )}
      {labelX !== undefined && (
        <text className={isViolation ? "mid tf tb halo" : "mid tl halo"} x={labelX} y={rows.labels}>
          {label}
        </text>
      )}
    </g>
  );
});

function labelOf({ first, count }: KeyEventGroup): string {
  if (first.kind === "violation") return count > 1 ? `${count} violations` : "violated";
  if (count === 1) return first.text;
  return first.text.endsWith(" leads") ? `${count} elections` : `${count} ballots`;
}
