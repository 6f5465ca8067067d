import type { ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import type { HopInfo } from "../../../session/index.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { goToEvent } from "../../run/state/player.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import type { Selection } from "../../run/state/selection-store.ts";
import { TimedList } from "../common/timed-list.tsx";

interface Props {
  readonly label: string;
  readonly hops: readonly HopInfo[];
  /**
   * Whether the listed node-to-node requests belong to different client operations. If so, each row shows the text of
   * its request and response instead of its latency.
   */
  readonly showsRequests: boolean;
  /**
   * What the inspector should still show after the user clicks a row, such as an operation. A click moves the playhead
   * to the event that sent the row's request. Passing this selection keeps that event from becoming selected.
   */
  readonly selection: Selection;
}

/**
 * Lists requests from one node to another, up to the time that playback has reached, with their responses. Clicking a
 * request seeks to the event that sent it.
 */
export function HopList({ label, hops, showsRequests, selection }: Props): ReactNode {
  const names = useRun((state) => state.info?.nodes);
  const seenUs = usePlayhead((state) => state.seenUs);
  const now = usePlayhead((state) => state.event);
  const items = hops.map((hop) => ({
    time: formatSeconds(hop.sentUs),
    text: (
      <>
        {names?.[hop.from]?.name} → {names?.[hop.to]?.name}
        {showsRequests && ` ${hop.request}`}{" "}
        <span className="second">{formatHopOutcome(hop, seenUs, showsRequests)}</span>
      </>
    ),
    isCurrent: hop.event === now,
    onClick: () => goToEvent(hop.event, selection),
  }));
  return <TimedList label={label} items={items} />;
}

function formatHopOutcome(
  { isLost, sentUs, result = "", respondedUs = Infinity }: HopInfo,
  seenUs: number,
  isShort: boolean,
): string {
  if (isLost) return "lost";
  if (respondedUs > seenUs) return isShort ? "no response yet" : "no response";
  return isShort ? result : `${result}, ${formatTime(respondedUs - sentUs)}`;
}
