import { useState, type ReactNode } from "react";
import { formatTestedLoad } from "./threshold-labels.ts";
import { runColumns } from "./run-columns.ts";
import type { ThresholdRun } from "./search-threshold.ts";

interface Props {
  readonly runs: readonly ThresholdRun[];
  readonly onOpen: (run: ThresholdRun) => void;
}

/** Lists every run by seed, as an accessible alternative to the chart. */
export function RunList({ runs, onOpen }: Props): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <details className="run-list" onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>All runs as a list</summary>
      {isOpen && (
        <table>
          <thead>
            <tr>
              <th scope="col">requests/s</th>
              <th scope="col">recovered: seeds</th>
              <th scope="col">stayed down: seeds</th>
              <th scope="col">inconclusive: seeds</th>
            </tr>
          </thead>
          <tbody>
            {runColumns(runs).map((column) => (
              <tr key={column.at}>
                <th scope="row">{formatTestedLoad(column.at)}</th>
                {[true, false, undefined].map((hasRecovered) => (
                  <td key={String(hasRecovered)}>
                    {column.runs
                      .filter(({ didHold }) => didHold === hasRecovered)
                      .map((run) => (
                        <button key={run.seed} type="button" className="small" onClick={() => onOpen(run)}>
                          {run.seed}
                        </button>
                      ))}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </details>
  );
}
