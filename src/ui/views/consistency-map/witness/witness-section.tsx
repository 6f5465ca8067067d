import type { ReactNode } from "react";
import { showWindow } from "../../diagram/view.ts";
import { formatInteger, formatSeconds } from "../../../shared/format/time.ts";
import { CopyButton } from "../../../shared/components/copy-button.tsx";
import { OutlineButton } from "../../../shared/components/controls.tsx";
import type { Operation } from "../../../../session/index.ts";
import { goToEvent } from "../../../run/state/player.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { showWitness } from "../../../run/state/witness-store.ts";
import { setView } from "../../../run/state/view-store.ts";
import { findMapModel } from "../../../../checkers/index.ts";
import { leaveMapFor } from "../open-map.ts";
import { WitnessDrawing } from "./witness-drawing.tsx";
import { witnessLines, type ResolvedWitness } from "./resolve-witness.ts";

/** Shows the minimal witness and its explanation, with buttons to view it in the run and copy it as a history. */
export function WitnessSection({
  witness,
  why,
}: {
  readonly witness: ResolvedWitness;
  readonly why: string;
}): ReactNode {
  const data = useRun((state) => state.data);
  const nodes = useRun((state) => state.info?.nodes);
  if (data === undefined || witness.operations.length === 0) return <p className="model-why">{why}</p>;
  const { operations, culprit, keys, pattern } = witness;
  const callerOf = ({ node, process }: Operation): string =>
    `${nodes?.[node]?.name}${data.operations.hasMultipleProcesses(node) ? ` p${process}` : ""}`;
  const noun = operations[0]!.f === "txn" ? "transactions" : "operations";
  return (
    <section>
      <h3>
        Smallest witness: {operations.length} of {formatInteger(data.operations.all.length)} {noun},{" "}
        {keys === 1 ? "one key" : `${keys} keys`}
        {pattern !== undefined && findMapModel(pattern) === undefined && `, known as ${pattern}`}
      </h3>
      <WitnessDrawing witness={witness} callerOf={callerOf} />
      <p className="read model-why">{why}</p>
      <div className="model-go actions">
        {culprit !== undefined && (
          <OutlineButton onClick={() => show(witness, culprit)}>
            Show in the run at {formatSeconds(culprit.completeUs)} s
          </OutlineButton>
        )}
        <CopyButton text={witnessLines(witness, data)} itemName="witness" className="outline">
          Copy witness
        </CopyButton>
      </div>
    </section>
  );
}

/** Returns a time window that covers the witness with a margin on each side. */
function windowAround(
  operations: readonly Operation[],
  culprit: Operation,
): { fromUs: number; toUs: number } {
  const firstUs = Math.min(...operations.map(({ invokeUs }) => invokeUs));
  const marginUs = Math.max(5_000, (culprit.completeUs - firstUs) * 0.15);
  return { fromUs: firstUs - marginUs, toUs: culprit.completeUs + marginUs };
}

/** Navigates to the completion of the anomalous operation and highlights the witness. */
function show({ operations }: ResolvedWitness, culprit: Operation): void {
  leaveMapFor(() => {
    showWitness(operations.map(({ index }) => index));
    setView({ workspace: "run", tab: "space-time" });
    goToEvent(culprit.completeEvent, { kind: "operation", index: culprit.index });
    showWindow(windowAround(operations, culprit));
  });
}
