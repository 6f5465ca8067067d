import { useState, type ReactNode } from "react";
import type { ReportedWitness, CheckReport } from "../../../checkers/report/index.ts";
import { witnessTransactionName } from "./drawn-operations.ts";
import { formatOperationLines, formatOperationTimes } from "./operation-labels.ts";

interface Props {
  readonly witness: ReportedWitness;
  readonly read: CheckReport["read"];
  readonly selected: number | undefined;
  readonly onSelect: (index: number) => void;
}

/** Number of rows shown initially. These are the last rows, where the violation appears. */
const INITIAL_ROWS = 12;

/** Lists the witness operations in order. Clicking a row selects its operation. */
export function OperationList({ witness, read, selected, onSelect }: Props): ReactNode {
  const { operations } = witness;
  const [isExpanded, setExpanded] = useState(false);
  const hidden = isExpanded ? 0 : Math.max(0, operations.length - INITIAL_ROWS);
  const isTimed = operations.some(({ invokeUs }) => invokeUs !== undefined);
  return (
    <div className="operation-list">
      {hidden > 0 && (
        <button type="button" className="textual" onClick={() => setExpanded(true)}>
          Show {hidden} earlier operations
        </button>
      )}
      <table aria-label="Operations of the witness">
        <thead>
          <tr>
            <th>Operation</th>
            <th>By</th>
            <th>Lines</th>
            {isTimed && <th className="list-time">Time</th>}
          </tr>
        </thead>
        <tbody>
          {operations.slice(hidden).map((operation) => (
            <tr key={operation.index} className={operation.index === selected ? "selected" : ""}>
              <td>
                <button
                  type="button"
                  aria-pressed={operation.index === selected}
                  onClick={() => onSelect(operation.index)}
                >
                  <span className="strong">{witnessTransactionName(witness, operation.index)}</span>{" "}
                  {operation.text}
                </button>
              </td>
              <td>{operation.caller}</td>
              <td>{formatOperationLines(operation).replace(/^lines? /, "")}</td>
              {isTimed && <td className="list-time">{formatOperationTimes(operation, read.startUs)}</td>}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
