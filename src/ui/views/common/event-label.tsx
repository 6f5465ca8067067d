import type { ReactNode } from "react";
import { formatSeconds } from "../../shared/format/time.ts";
import { formatEventLabel } from "../../run/data/event-labels.ts";
import { useRun } from "../../run/state/run-store.ts";

/** Shows a short event summary without waiting for the engine. The inspector has the full description. */
export function EventLabel({ event }: { readonly event: number }): ReactNode {
  const info = useRun((state) => state.info);
  const data = useRun((state) => state.data);
  if (info === undefined || data === undefined || event >= data.columns.length) return null;
  return (
    <>
      <span className="quiet">{formatSeconds(data.columns.timeUs[event]!)}</span>{" "}
      {formatEventLabel(info, data, event)}
    </>
  );
}
