import type { Recovery } from "../../metrics/index.ts";

/** A negative or inconclusive verdict appears this long after the fault, or at the end of the run if that is earlier, µs. */
const REVEAL_DELAY_US = 5_000_000;

/** Returns the recovery verdict once the playhead has reached the time at which it becomes visible. */
export function outcomeAt(
  recovery: Recovery,
  timeUs: number,
  untilUs: number,
): "valid" | "invalid" | "unknown" | undefined {
  if (recovery.kind === "recovered") {
    if (timeUs < (recovery.lastRecoveryUs ?? recovery.faultEndUs + recovery.recoveryTimeUs)) return undefined;
    return recovery.isWithoutEffect ? "unknown" : "valid";
  }
  if (timeUs < Math.min(untilUs, recovery.faultEndUs + REVEAL_DELAY_US)) return undefined;
  return recovery.kind === "not-recovered" ? "invalid" : "unknown";
}
