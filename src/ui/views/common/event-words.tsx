import type { ReactNode } from "react";
import { secondsText } from "../../shared/format/time.ts";
import { eventWords } from "../../run/data/event-words.ts";
import { useRun } from "../../run/state/run-store.ts";

/** Shows a short event summary without waiting for the engine. The inspector has the full description. */
export function EventWords({ event }: { readonly event: number }): ReactNode {
  const info = useRun((state) => state.info);
  const data = useRun((state) => state.data);
  if (info === undefined || data === undefined || event >= data.columns.length) return null;
  return (
    <>
      <span className="quiet">{secondsText(data.columns.timeUs[event]!)}</span>{" "}
      {eventWords(info, data, event)}
    </>
  );
}
