import type { ReactNode } from "react";
import { formatTime, pluralize } from "../../../base/index.ts";
import type { ExperimentState } from "../../run/worker-pool/use-experiment.ts";
import { workerPoolSize } from "../../run/worker-pool/worker-pool.ts";
import { formatInteger, formatTimeEstimate } from "../../shared/format/time.ts";
import { TextButton } from "../../shared/components/controls.tsx";
import "./experiment.css";

interface Props {
  readonly experiment: ExperimentState<unknown>;
  readonly runs: number;
  /** Undefined while the total is unknown. */
  readonly expected?: number | undefined;
  /** The completed share of the work, from 0 to 1, if the runs differ in cost. Default: `runs / expected`. */
  readonly share?: number;
  /** How `expected` relates to the real total. Default: `about`. */
  readonly bound?: "about" | "at most" | "exactly";
  /** What the experiment counts, in the singular. Default: run. */
  readonly unit?: string;
  /** Whether a new attempt keeps the finished work, as every experiment made of jobs does. Default: true. */
  readonly isResumable?: boolean;
}

/** Shows an experiment's progress and time left, or how it ended, with a button to cancel or continue it. */
export function ExperimentProgress(props: Props): ReactNode {
  const { experiment, runs, expected, share, unit = "run", isResumable = true } = props;
  const { phase, cancel, retry } = experiment;
  const isRunning = phase === "running";
  return (
    <div className="experiment-progress second actions" role={phase === "failed" ? "alert" : undefined}>
      {isRunning && (
        <progress
          aria-label={`Computed ${unit}s`}
          {...(expected !== undefined &&
            runs > 0 && { max: expected, value: share === undefined ? runs : share * expected })}
        />
      )}
      <p>{formatProgress(props)}</p>
      {phase !== "done" && (
        <TextButton onClick={isRunning ? cancel : retry}>
          {isRunning ? "Cancel" : isResumable ? "Resume" : "Try again"}
        </TextButton>
      )}
    </div>
  );
}

function formatProgress(props: Props): string {
  const { experiment, runs, expected, share, bound = "about", unit = "run" } = props;
  const { phase, elapsedMs, cached, error = "" } = experiment;
  const countOf = (count: number): string => `${formatInteger(count)} ${unit}${count === 1 ? "" : "s"}`;
  if (phase === "failed") return `Failed: ${error}`;
  if (phase === "canceled") return `Canceled after ${countOf(runs)}.`;
  if (phase === "done")
    return cached > 0
      ? countOf(runs)
      : `${countOf(runs)} in ${formatTime(elapsedMs * 1_000)} on ${pluralize(workerPoolSize(), "core")}`;
  if (runs === 0) return "Computing…";
  if (expected === undefined) return `${countOf(runs)} so far`;
  const count = `${formatInteger(runs)} of ${bound === "exactly" ? "" : `${bound} `}${countOf(Math.max(runs, expected))}`;
  if (runs <= cached) return count;
  const remainingMs =
    share === undefined
      ? (Math.max(0, expected - runs) * elapsedMs) / (runs - cached)
      : (elapsedMs * (1 - share)) / share;
  return `${count}, ${formatTimeEstimate(remainingMs)} ${bound === "at most" ? "until the limit" : "left"}`;
}
