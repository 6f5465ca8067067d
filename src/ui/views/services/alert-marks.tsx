import type { ReactNode } from "react";
import { countLeading } from "../../../base/index.ts";
import { pauseAt } from "../../run/state/player.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun, useRunData } from "../../run/state/run-store.ts";
import { useTextSize } from "../../shared/theme/theme-store.ts";
import { textWidth } from "../../shared/components/fit-text.ts";
import { thin, type Wish } from "../charts/kit/thin-labels.ts";
import type { MarksProps } from "../playback/key-event-marks.tsx";
import { formatAlertLabel } from "./data/load-labels.ts";
import { loadOf } from "../../../session/index.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

interface Props extends MarksProps {
  /** Other labels, which have priority. */
  readonly taken: readonly Wish[];
}

/** Marks the start of each alert on the timeline. Alerts that playback has not reached yet are hidden. */
export function AlertMarks({ x, rows, isPhone, taken, onPress }: Props): ReactNode {
  const { info, data } = useRunData();
  useRun((state) => state.version);
  const firings = info === undefined || data === undefined ? [] : loadOf(info, data).alerts.firings;
  const count = usePlayhead(({ seenUs }) =>
    countLeading(firings.length, (index) => firings[index]!.fromUs <= seenUs),
  );
  const size = useTextSize();
  const wishes = firings.slice(0, count).map((firing) => {
    const width = textWidth(formatAlertLabel(firing), size);
    return { at: x(firing.fromUs) - 4 + width / 2, size: width + 8 };
  });
  const centers = thin([...taken, ...wishes], 0, x.range()[1]! + 8).slice(taken.length);
  const uniqueKey = createUniqueKeys();
  return firings.slice(0, count).map((item, index) => (
    <g
      key={uniqueKey(`${item.alert.name} ${item.fromUs}`)}
      className="key-event-mark"
      onPointerDown={() => onPress(() => pauseAt(item.fromUs))}
    >
      <title>{formatAlertLabel(item)}</title>
      <circle cx={x(item.fromUs)} cy={rows.line} r="9" fill="transparent" />
      <path className="alert-mark" d={`M${x(item.fromUs)} ${rows.line - 6}l6 10h-12z`} />
      {centers[index] !== undefined && !isPhone && (
        <text className="mid tf" x={centers[index]} y={rows.labels}>
          {formatAlertLabel(item)}
        </text>
      )}
    </g>
  ));
}
