import type { ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { onDemandWithoutSuspense } from "../../shared/components/on-demand.tsx";
import { formatClientOperation, outcomeAt } from "../../../session/index.ts";
import { goToEvent } from "../../run/state/player.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { OUTCOME_LABELS } from "../common/outcome-labels.ts";

const Journey = onDemandWithoutSuspense(async () => (await import("../services/data/journey.tsx")).Journey);
const Steps = onDemandWithoutSuspense(async () => (await import("../services/data/request-steps.tsx")).Steps);
const Waterfall = onDemandWithoutSuspense(async () => (await import("../services/waterfall.tsx")).Waterfall);

/** Shows a client operation's request, result, and duration. */
export function OperationPanel({ index }: { readonly index: number }): ReactNode {
  const operation = useRun((state) => state.data?.operations.all[index]);
  const names = useRun((state) => state.info?.nodes);
  const hasSeveral = useRun(
    (state) => operation && state.data?.operations.hasMultipleProcesses(operation.node),
  );
  const hasServices = useRun((state) => state.data?.samples !== undefined && state.info?.calls.length !== 0);
  const seenEvent = usePlayhead((state) => state.seenEvent);
  if (operation === undefined) return null;
  const outcome = outcomeAt(operation, seenEvent);
  const isDone = outcome !== "open";
  return (
    <>
      <h2>
        {formatClientOperation(operation, outcome)} <small>{OUTCOME_LABELS[outcome]}</small>
      </h2>
      <dl className="facts">
        <div className="long">
          <dt>client</dt>
          <dd>
            {names?.[operation.node]?.name}
            {hasSeveral === true && `, process ${operation.process}`}
          </dd>
        </div>
        {operation.isOpaque === true && (
          <div className="long">
            <dt>key</dt>
            <dd>{operation.key}</dd>
          </div>
        )}
        <div className="long">
          <dt>invoked</dt>
          <dd>{formatSeconds(operation.invokeUs, 6)} s</dd>
        </div>
        {isDone && (
          <div className="long">
            <dt>{OUTCOME_LABELS[outcome]}</dt>
            <dd>
              {formatSeconds(operation.completeUs, 6)} s, after{" "}
              {formatTime(operation.completeUs - operation.invokeUs)}
            </dd>
          </div>
        )}
        {isDone && operation.error !== undefined && (
          <div className="long">
            <dt>error</dt>
            <dd>{operation.error}</dd>
          </div>
        )}
      </dl>
      {hasServices && <Waterfall operation={operation} />}
      {hasServices && <Steps key={`steps of ${index}`} operation={operation} />}
      {hasServices && operation.key !== "" && operation.isOpaque !== true && (
        <Journey key={index} operation={operation} />
      )}
      <p className="panel-actions">
        <button type="button" className="textual" onClick={() => goToEvent(operation.invokeEvent)}>
          Go to invocation
        </button>
        {isDone && (
          <button type="button" className="textual" onClick={() => goToEvent(operation.completeEvent)}>
            Go to completion
          </button>
        )}
      </p>
    </>
  );
}
