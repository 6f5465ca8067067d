import type { ReactNode } from "react";
import { formatRecovery } from "../../../metrics/index.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { VerdictShape } from "../../shared/components/verdict-mark.tsx";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useIsHidden } from "../../run/state/view-store.ts";
import { RecoveryThresholdButton } from "./recovery-threshold-button.tsx";
import { outcomeAt } from "./data/outcome-at.ts";

/** Shows the recovery verdict and its reason once the playhead has reached it. */
export function Outcome(): ReactNode {
  const judgement = useRun((state) => state.judgement);
  const recovery = judgement?.recovery;
  const untilUs = useRun((state) => state.info?.untilUs ?? 0);
  const isVerdictWithheld = useLesson(isWithheld);
  const isHidden = useIsHidden("details");
  const outcome = usePlayhead((state) =>
    judgement === undefined || isVerdictWithheld || isHidden
      ? undefined
      : outcomeAt(judgement, state.timeUs, untilUs),
  );
  if (outcome === undefined || recovery === undefined) return <div className="outcome" />;
  const { title, reason } = formatRecovery(recovery);
  return (
    <p className={`outcome ${outcome}`}>
      <b>
        <VerdictShape verdict={outcome} />
        {title}
      </b>
      <span>
        {reason === ""
          ? `Counted from ${formatSeconds(recovery.faultEndUs, 1)} s. Goodput, latency and backlogs are back to normal.`
          : `${reason.charAt(0).toUpperCase()}${reason.slice(1)}.`}
      </span>
      <RecoveryThresholdButton />
    </p>
  );
}
