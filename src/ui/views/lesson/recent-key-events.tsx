import type { ReactNode } from "react";
import { formatSeconds } from "../../shared/format/time.ts";
import { recentKeyEvents, narratedKinds } from "../../run/data/recent-key-events.ts";
import { goToEvent } from "../../run/state/go-to.ts";
import { playheadNow, usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

/** Lists the most recent key events up to the playhead. Shown until the question appears. */
export function RecentKeyEvents(): ReactNode {
  const data = useRun((state) => state.data);
  useRun((state) => state.version);
  const kinds = data === undefined ? [] : narratedKinds(data.moments);
  usePlayhead((state) => data?.moments.countUntil(state.event, kinds));
  const lines = data === undefined ? [] : recentKeyEvents(data.moments, playheadNow().event, kinds);
  const uniqueKey = createUniqueKeys();
  return (
    <ol className="so-far" aria-label="So far">
      {lines.map(({ event, timeUs, text }) => (
        <li key={uniqueKey(`${event} ${text}`)}>
          <button type="button" onClick={() => goToEvent(event)}>
            <span>{formatSeconds(timeUs)}</span>
            <span>{text}</span>
          </button>
        </li>
      ))}
    </ol>
  );
}
