import { useMemo, type ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { useRun } from "../../run/state/run-store.ts";
import { CostFacts } from "./cost-facts.tsx";
import { findMapModel, weakerOf, lowercaseTitle, type MapModel } from "../../../checkers/index.ts";
import { witnessedBy, type ModelStates } from "./model-states.ts";
import { StatusMark } from "./status-mark.tsx";
import { WitnessSection } from "./witness/witness-section.tsx";
import { resolveWitness, type ResolvedWitness } from "./witness/resolve-witness.ts";
import { sessionGuaranteeDefinition, describeRelaxation } from "./model-descriptions.ts";
import { useKnownLevels } from "./use-levels.ts";

interface Props {
  readonly model: MapModel;
  readonly states: ModelStates;
  readonly onChoose: (id: string) => void;
  /** Whether the panel is inside the list, which already shows the title. */
  readonly isInList?: boolean;
}

/** Shows a model's definition and the current run's verdict for it. */
export function ModelPanel({ model, states, onChoose, isInList = false }: Props): ReactNode {
  const { id, title, definition, source, family } = model;
  const { status, why, follows } = states[id]!;
  const witness = useWitness(id, states);
  return (
    <div className="model-panel">
      {!isInList && (
        <>
          <StatusMark status={status} />
          <h2>
            {title}
            {family === "transactions" && <span className="quiet">, of transactions</span>}
          </h2>
        </>
      )}
      <p className="read">{definition}</p>
      <p className="model-source">{source}</p>
      {follows !== undefined && <Follows follows={follows} status={status} onChoose={onChoose} />}
      {witness !== undefined ? (
        <WitnessSection witness={witness} why={states[witnessedBy(id, states)]!.why} />
      ) : (
        follows === undefined && <p className="model-why">{why}</p>
      )}
      {status === "violated" && <StillHolds id={id} states={states} />}
      <CheckDefinition id={id} />
      <CostFacts />
      <CheckStats />
    </div>
  );
}

function useWitness(id: string, states: ModelStates): ResolvedWitness | undefined {
  const data = useRun((state) => state.data);
  const found = states[witnessedBy(id, states)]?.result?.witness;
  return useMemo(
    () => (found === undefined || data === undefined ? undefined : resolveWitness(found, data)),
    [found, data],
  );
}

function Follows({
  follows,
  status,
  onChoose,
}: {
  readonly follows: string;
  readonly status: string;
  readonly onChoose: (id: string) => void;
}): ReactNode {
  const { title } = findMapModel(follows)!;
  return (
    <p className="model-follows">
      {status === "violated" ? "Follows from the weaker " : "Follows from the stronger "}
      <button type="button" className="textual" onClick={() => onChoose(follows)}>
        {lowercaseTitle(title)}
      </button>
      {status === "violated" ? ", which is violated." : ", which holds and implies this model."}
    </p>
  );
}

/** Shows the next weaker model that holds, and which requirement of the violated model it drops. */
function StillHolds({ id, states }: { readonly id: string; readonly states: ModelStates }): ReactNode {
  const held = weakerOf(id).find((weaker) => states[weaker]?.status === "holds");
  const relaxation = held === undefined ? undefined : describeRelaxation(id, held);
  if (held === undefined || relaxation === undefined) return null;
  return (
    <section>
      <h3>Next weaker model that holds: {lowercaseTitle(findMapModel(held)!.title)}</h3>
      <p className="second">{relaxation}</p>
    </section>
  );
}

/** Shows the exact definition used to check a session guarantee. */
function CheckDefinition({ id }: { readonly id: string }): ReactNode {
  const definitionText = sessionGuaranteeDefinition(id);
  if (definitionText === undefined) return null;
  return (
    <section>
      <h3>How it is checked</h3>
      <p className="second">{definitionText}</p>
    </section>
  );
}

/** Shows the number of operations checked and the time taken. */
function CheckStats(): ReactNode {
  const levels = useKnownLevels();
  if (levels === undefined) return null;
  const { results, family, operations, elapsedMs, phase, anomalies } = levels;
  const count = Object.values(results).filter(({ verdict }) => verdict !== "unknown").length;
  if (elapsedMs === 0) return null;
  return (
    <section>
      <h3>Checked</h3>
      <ul className="model-rows">
        <li>
          <span>
            {count} {count === 1 ? "model" : "models"}, {formatInteger(operations)}{" "}
            {family === "transactions" ? "transactions" : "operations"}
          </span>
          <span className="second">
            in {formatTime(elapsedMs * 1_000)}
            {phase === "stopped" && ", canceled"}
          </span>
        </li>
        {anomalies.length > 0 && (
          <li>
            <span>Anomalies found</span>
            <span className="second">{anomalies.join(", ")}</span>
          </li>
        )}
      </ul>
    </section>
  );
}
