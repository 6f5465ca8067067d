import type { ReactNode } from "react";
import { countText } from "../../shared/format/time.ts";
import { forecastText } from "./time-left.ts";
import type { Work } from "./use-work.ts";

interface Props {
  readonly work: Work<{ readonly runs: number; readonly expected: number }>;
}

/** Shows the progress of an experiment whose total number of runs is only an estimate. */
export function WorkProgress({ work }: Props): ReactNode {
  const { phase, found, spentMs, error, cancel } = work;
  const { runs, expected } = found;
  const leftMs = runs === 0 ? undefined : (Math.max(0, expected - runs) * spentMs) / runs;
  return (
    <div className={`sweep-progress ${phase}`} role={phase === "failed" ? "alert" : undefined}>
      <progress max={expected} value={phase === "done" ? expected : runs} aria-label="Runs computed" />
      <p>
        {countText(runs)} {phase === "running" && `of about ${countText(Math.max(runs, expected))} `}runs
        {phase === "running" && leftMs !== undefined && `, ${forecastText(leftMs)} left`}
      </p>
      {phase === "failed" && <p>{error}</p>}
      {phase === "running" && (
        <button type="button" className="textual" onClick={cancel}>
          Cancel
        </button>
      )}
    </div>
  );
}
