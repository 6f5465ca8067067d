import type { ReactNode } from "react";
import { formatInteger } from "../../shared/format/time.ts";
import { formatTimeEstimate } from "./time-left.ts";
import type { ExperimentState } from "./use-experiment.ts";

interface Props {
  readonly experiment: ExperimentState<{ readonly runs: number; readonly expected: number }>;
}

/** Shows the progress of an experiment whose total number of runs is only an estimate. */
export function ExperimentProgress({ experiment }: Props): ReactNode {
  const { phase, results, elapsedMs, error, cancel } = experiment;
  const { runs, expected } = results;
  const remainingMs = runs === 0 ? undefined : (Math.max(0, expected - runs) * elapsedMs) / runs;
  return (
    <div className={`sweep-progress ${phase}`} role={phase === "failed" ? "alert" : undefined}>
      <progress max={expected} value={phase === "done" ? expected : runs} aria-label="Runs computed" />
      <p>
        {formatInteger(runs)} {phase === "running" && `of about ${formatInteger(Math.max(runs, expected))} `}
        runs
        {phase === "running" && remainingMs !== undefined && `, ${formatTimeEstimate(remainingMs)} left`}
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
