import { formatRecovery } from "../../../../metrics/index.ts";
import type { RunReport } from "../../../../session/index.ts";

/**
 * How long after the fault ends the "not recovered" or "unknown" verdict appears. If the run ends sooner, the verdict
 * appears at its end.
 */
const REVEAL_DELAY_US = 5_000_000;

/** Returns the recovery verdict once the playhead has reached the time at which it becomes visible. */
export function outcomeAt(
  { recovery, summary }: Pick<RunReport, "recovery" | "summary">,
  timeUs: number,
  untilUs: number,
): "valid" | "invalid" | "unknown" | "inapplicable" | undefined {
  if (recovery === undefined) return undefined;
  if (recovery.kind === "recovered") {
    if (timeUs < (recovery.lastRecoveryUs ?? recovery.faultEndUs + recovery.recoveryTimeUs)) return undefined;
    if (recovery.isWithoutEffect) return "unknown";
    // A degraded recovery is not shown as valid. The summary marks a recovery as degraded if a harmful fault repeats,
    // earlier requests never complete, or a system stays saturated.
    const { title } = formatRecovery(recovery);
    const conclusion = [summary, ...summary.others].find((one) => one.title === title);
    return conclusion?.status === "degraded" ? "inapplicable" : "valid";
  }
  if (timeUs < Math.min(untilUs, recovery.faultEndUs + REVEAL_DELAY_US)) return undefined;
  return recovery.kind === "not-recovered" ? "invalid" : "unknown";
}
