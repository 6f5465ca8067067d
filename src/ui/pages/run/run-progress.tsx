import { useEffect, useEffectEvent, useState, type ReactNode } from "react";
import { setStopped, useEvaluationProgress } from "../../run/engine/pump.ts";
import { isStopped as isRunStopped, useRun } from "../../run/state/run-store.ts";
import { TextButton } from "../../shared/components/controls.tsx";
import { formatTimeEstimate } from "../../shared/format/time.ts";

/** The time over which the speed is measured. Shorter work shows no time left and cannot be stopped. */
const MEASURE_MS = 2_000;

/** Shows how far the simulation or the evaluation of the open run has come, and the time left. */
export function RunProgress(): ReactNode {
  const { info, done, budget, computedUs } = useRun((state) => state);
  const isStopped = useRun(isRunStopped);
  const evaluated = useEvaluationProgress((all) => all[info?.branch ?? -1] ?? 0);
  const fraction = done ? evaluated : computedUs / (info?.untilUs ?? Infinity);
  const fractionNow = useEffectEvent(() => fraction);
  const [fractionPerMs, setSpeed] = useState(0);
  useEffect(() => {
    const [startMs, start] = [performance.now(), fractionNow()];
    const measure = (): void => setSpeed((fractionNow() - start) / (performance.now() - startMs));
    const timer = isStopped ? undefined : setInterval(measure, MEASURE_MS);
    return () => clearInterval(timer);
  }, [isStopped]);
  if (info === undefined) return null;
  if (budget !== undefined) return <span className="quiet">Stopped: limit of {budget}</span>;
  const percent = Math.floor(fraction * 100);
  if (fractionPerMs <= 0 && !isStopped)
    return <span className="quiet">{done ? "Checking…" : `Simulating: ${percent}%`}</span>;
  const left = `${formatTimeEstimate((1 - fraction) / fractionPerMs)} left`;
  // The first few percent include the start of a worker, which would inflate the estimate.
  const limit = percent < 5 ? "" : ` up to ${left}`;
  // To confirm an outage, the checks continue the run. They usually end well before the limit, at an unknown time.
  const [running, stopped] = done
    ? [`Checking…${limit}`, "Stopped without a verdict"]
    : [`Simulating: ${percent}%, ${left}`, `Stopped at ${percent}%`];
  return (
    <span className="quiet">
      {isStopped ? stopped : running}{" "}
      <TextButton onClick={() => setStopped(!isStopped)}>{isStopped ? "Proceed" : "Stop"}</TextButton>
    </span>
  );
}
