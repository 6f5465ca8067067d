import { useCallback, useState, type ReactNode } from "react";
import { formatTime } from "../../../../base/index.ts";
import type { Operation, StepInfo } from "../../../../session/index.ts";
import { goToEvent } from "../../../run/state/player.ts";
import { usePlayhead } from "../../../run/state/playhead-store.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { formatInteger } from "../../../shared/format/time.ts";
import { Button } from "../../../shared/components/controls.tsx";
import { useAsync } from "../../../shared/browser/use-async.ts";
import { queryEngine } from "../../../run/engine/connection.ts";
import "../waterfall.css";

interface Props {
  readonly operation: Operation;
}

/** Deeper steps are not indented further, so that their text still fits. */
const MAX_INDENT = 8;

/**
 * Shows the trace of a request as a waterfall. Loading the trace may require a replay, so the section starts expanded
 * only for requests to an endpoint.
 */
export function Steps({ operation }: Props): ReactNode {
  const [isOpen, setOpen] = useState(operation.endpoint !== undefined);
  return (
    <details className="all-settings" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>Steps</summary>
      {isOpen && <StepList operation={operation} />}
    </details>
  );
}

/** Lists the steps that playback has reached. Clicking a step seeks to its start. */
function StepList({ operation }: Props): ReactNode {
  const { index, invokeUs, invokeEvent, completeUs } = operation;
  const isDone = useRun((state) => state.done);
  const fetch = useCallback(
    () => queryEngine((api) => api.steps({ index, invokeEvent, completeUs })),
    // The steps are final only once the run is done, so they are fetched again then.
    // oxlint-disable-next-line react/exhaustive-deps
    [index, invokeEvent, completeUs, isDone],
  );
  const found = useAsync(operation, fetch);
  const lastUs = Math.max(operation.invokeUs, ...(found?.steps ?? []).map(({ endUs }) => endUs));
  const nowUs = usePlayhead(({ seenUs }) => Math.min(seenUs, lastUs, found?.untilUs ?? 0));
  if (found === undefined) return <p className="quiet">Loading…</p>;
  const steps = found.steps.filter(({ startUs }) => startUs <= nowUs);
  const percentOf = (us: number): number =>
    (100 * (Math.min(us, nowUs) - invokeUs)) / Math.max(1, nowUs - invokeUs);
  return (
    <>
      <ol className="waterfall steps" aria-label="Steps">
        {steps.map((step) => (
          <li key={step.id}>
            <Button onClick={() => goToEvent(step.event, { kind: "operation", index })}>
              <span className="step-text" style={{ paddingLeft: 8 * Math.min(step.depth, MAX_INDENT) }}>
                <span>{step.text}</span> <StepOutcome step={step} nowUs={nowUs} />
              </span>
              <span className="waterfall-lane" aria-hidden="true">
                <i
                  data-step={step.kind}
                  style={{ left: `${percentOf(step.startUs)}%`, right: `${100 - percentOf(step.endUs)}%` }}
                />
              </span>
            </Button>
          </li>
        ))}
      </ol>
      {found.omitted > 0 && steps.length === found.steps.length && (
        <p className="quiet">and {formatInteger(found.omitted)} more</p>
      )}
    </>
  );
}

function StepOutcome({
  step: { startUs, endUs, error },
  nowUs,
}: {
  readonly step: StepInfo;
  readonly nowUs: number;
}): ReactNode {
  if (endUs > nowUs) return <span className="second">{formatTime(nowUs - startUs)} so far</span>;
  const duration = formatTime(endUs - startUs);
  return error === undefined ? (
    <span className="second">{duration}</span>
  ) : (
    <span className="look-fault">
      {error}, {duration}
    </span>
  );
}
