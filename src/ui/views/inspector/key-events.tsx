import type { ReactNode } from "react";
import { narratedKinds, type KeyEvent } from "../../../session/index.ts";
import { pause, seekEvent } from "../../run/state/player.ts";
import { useRun } from "../../run/state/run-store.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { TimedList } from "../common/timed-list.tsx";

const MAX_LISTED = 8;

/** Lists the first faults, leader changes, and violations of a finished run. Clicking one seeks to it. */
export function KeyEvents(): ReactNode {
  const data = useRun((state) => state.data);
  if (data === undefined) return null;
  const kinds = narratedKinds(data.keyEvents);
  const listed: KeyEvent[] = [];
  let next = data.keyEvents.next(-1, kinds);
  for (; next !== undefined && listed.length < MAX_LISTED; next = data.keyEvents.next(next.event, kinds)) {
    listed.push(next);
    // A controller's decision can share its event with the fault that caused it.
    const fault = data.keyEvents.last(next.event, ["fault"]);
    const decision = data.keyEvents.last(next.event, ["decision"]);
    if (fault?.event === next.event && decision?.event === next.event) listed.splice(-1, 1, fault, decision);
  }
  if (listed.length === 0) return null;
  const items = listed.map(({ event, timeUs, text }) => ({
    time: formatSeconds(timeUs, data.samples === undefined ? 3 : 1),
    text,
    onClick() {
      pause();
      seekEvent(event);
    },
  }));
  return (
    <>
      <h3>{next === undefined ? "Key events" : `First ${listed.length} key events`}</h3>
      <TimedList label="Key events" items={items} />
    </>
  );
}
