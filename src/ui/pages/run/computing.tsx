import type { ReactNode } from "react";
import { formatTimestamp, formatSeconds } from "../../shared/format/time.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";

/** Shows a placeholder over the diagram, charts, and tables until the simulation reaches the playhead. */
export function Computing(): ReactNode {
  const wantedUs = usePlayhead((state) => (state.isUnsettled ? state.timeUs : undefined));
  const computedUs = useRun((state) => (wantedUs === undefined ? 0 : state.computedUs));
  if (wantedUs === undefined || computedUs >= wantedUs) return null;
  return (
    <p className="views-computing quiet">
      Computing the run up to {formatTimestamp(wantedUs)}
      {computedUs > 0 && `, ${formatSeconds(computedUs, 1)} s done`}…
    </p>
  );
}
