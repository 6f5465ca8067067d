import type { RunReport } from "../../api.ts";
import { MAJOR_EVENT_KINDS } from "./key-events.ts";
import type { RunData } from "../run-data.ts";

/**
 * Returns the event at which to open a finished run: the first violation, or else the last role change or fault.
 * Returns −1 if there is none.
 */
export function mostRelevantEvent({ keyEvents, columns }: RunData, report: RunReport | undefined): number {
  const violated = report?.checks.flatMap(({ verdict, event }) =>
    verdict === "invalid" && event !== undefined ? [event] : [],
  );
  if (violated !== undefined && violated.length > 0) return Math.min(...violated);
  return keyEvents.last(columns.length, MAJOR_EVENT_KINDS)?.event ?? -1;
}
