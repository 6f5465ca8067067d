import type { ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { formatClientOperation, outcomeAt } from "../../../session/index.ts";
import { goToEvent } from "../../run/state/player.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { OUTCOME_LABELS } from "../common/outcome-labels.ts";
import { Facts } from "../../shared/components/facts.tsx";
import { TextButton } from "../../shared/components/controls.tsx";

const Journey = onDemand(async () => (await import("../services/data/journey.tsx")).Journey);
const Steps = onDemand(async () => (await import("../services/data/request-steps.tsx")).Steps);
const Waterfall = onDemand(async () => (await import("../services/waterfall.tsx")).Waterfall);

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
  const { node, process, key, isOpaque, invokeUs, completeUs, error } = operation;
  const facts = [
    { label: "client", value: `${names?.[node]?.name}${hasSeveral === true ? `, process ${process}` : ""}` },
    { label: "key", value: isOpaque === true ? key : undefined },
    { label: "invoked", value: `${formatSeconds(invokeUs, 6)} s` },
    {
      label: OUTCOME_LABELS[outcome],
      value: isDone
        ? `${formatSeconds(completeUs, 6)} s, after ${formatTime(completeUs - invokeUs)}`
        : undefined,
    },
    { label: "error", value: isDone ? error : undefined },
  ];
  return (
    <>
      <h2>
        {formatClientOperation(operation, outcome)} <small>{OUTCOME_LABELS[outcome]}</small>
      </h2>
      <Facts facts={facts} />
      {hasServices && <Waterfall operation={operation} />}
      {hasServices && <Steps key={`steps of ${index}`} operation={operation} />}
      {hasServices && key !== "" && isOpaque !== true && <Journey key={index} operation={operation} />}
      <p className="panel-actions actions">
        <TextButton onClick={() => goToEvent(operation.invokeEvent)}>Go to invocation</TextButton>
        {isDone && (
          <TextButton onClick={() => goToEvent(operation.completeEvent)}>Go to completion</TextButton>
        )}
      </p>
    </>
  );
}
