import { pluralize } from "../../../base/index.ts";
import type { ReactNode } from "react";
import { formatSeconds } from "../../shared/format/time.ts";
import { useFilter } from "../../run/state/filter-store.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useView } from "../../run/state/view-store.ts";
import { currentTimeWindow } from "./view.ts";

/** Describes the canvas for screen readers. Empty during playback. */
export function DiagramDescription({
  id,
  isPhone,
}: {
  readonly id: string;
  readonly isPhone: boolean;
}): ReactNode {
  const nodes = useRun((state) => state.info?.nodes);
  const columns = useRun((state) => state.data?.columns);
  const hiddenNodes = useFilter((state) => state.hiddenNodes);
  useView((state) => `${state.fromUs} ${state.spanUs} ${state.isFollowing}`);
  const seenEvent = usePlayhead((state) => (state.isPlaying ? -1 : state.seenEvent));
  usePlayhead((state) => (state.isPlaying ? -1 : state.event));
  if (nodes === undefined || columns === undefined || seenEvent < 0) return <span id={id} hidden />;
  const { fromUs, toUs } = currentTimeWindow(isPhone);
  const events = Math.max(0, Math.min(seenEvent, columns.lastAt(toUs)) - columns.lastAt(fromUs - 1));
  const lanes = nodes.filter(({ name }) => !hiddenNodes.includes(name)).length;
  const when = `from ${formatSeconds(fromUs)} to ${formatSeconds(toUs)} s`;
  return (
    <span id={id} hidden>
      {`It shows ${pluralize(lanes, "node")} ${when}: ${pluralize(events, "played event")}.`}
    </span>
  );
}
