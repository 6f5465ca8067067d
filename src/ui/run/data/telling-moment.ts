import type { Judgement } from "../../../session/index.ts";
import { TURNING_KINDS } from "./moments.ts";
import type { RunData } from "./run-data.ts";

/**
 * The event to show first of a finished run: what shows that a check is violated; otherwise the last moment at which
 * roles changed or something broke. −1 where nothing of that kind happened.
 */
export function tellingEvent({ moments, columns }: RunData, judgement: Judgement | undefined): number {
  const violated = judgement?.checks.flatMap(({ verdict, event }) =>
    verdict === "invalid" && event !== undefined ? [event] : [],
  );
  if (violated !== undefined && violated.length > 0) return Math.min(...violated);
  return moments.last(columns.length, TURNING_KINDS)?.event ?? -1;
}
