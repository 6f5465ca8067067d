import { formatRecovery } from "../../../../metrics/index.ts";
import type { RunReport } from "../../../../session/index.ts";

/**
 * During playback, the UI shows a "not recovered" or "unknown" verdict only once this much virtual time has passed
 * since the end of the fault. If the run ends sooner, the verdict is shown at the end of the run.
 */
const REVEAL_DELAY_US = 5_000_000;

/**
 * Returns the recovery verdict to display when the playhead is at `timeUs`, or undefined if it is too early to reveal
 * it:
 *
 * - If the system recovered, the verdict is shown from the time of the recovery.
 * - Otherwise, it is shown from `REVEAL_DELAY_US` after the fault ends, or at the end of the run if that is sooner.
 */
export function outcomeAt(
  { recovery, summary }: Pick<RunReport, "recovery" | "summary">,
  timeUs: number,
  untilUs: number,
): "valid" | "invalid" | "unknown" | "inapplicable" | undefined {
  if (recovery === undefined) return undefined;
  if (recovery.kind === "recovered") {
    if (timeUs < (recovery.lastRecoveryUs ?? recovery.faultEndUs + recovery.recoveryTimeUs)) return undefined;
    if (recovery.isWithoutEffect) return "unknown";
    // Return "valid" only for a full recovery, and "inapplicable" for a partial one. The run's summary gives a partial
    // recovery the status `degraded`. That happens in these cases:
    //
    // - A harmful fault keeps repeating.
    // - Requests that were in flight at the recovery are still in flight at the end of the run.
    // - A fault that is still in effect keeps a system saturated.
    const { title } = formatRecovery(recovery);
    const conclusion = [summary, ...summary.others].find((one) => one.title === title);
    return conclusion?.status === "degraded" ? "inapplicable" : "valid";
  }
  if (timeUs < Math.min(untilUs, recovery.faultEndUs + REVEAL_DELAY_US)) return undefined;
  return recovery.kind === "not-recovered" ? "invalid" : "unknown";
}
