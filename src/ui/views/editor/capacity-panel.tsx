import { useEffect, useState, type ReactNode } from "react";
import type { CapacityText } from "../../../session/index.ts";
import { sendToEngine } from "../../run/engine/connection.ts";
import { isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { isCutShort, useRun } from "../../run/state/run-store.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { useDraft } from "./draft.ts";
import "./capacity-panel.css";

/** The number of resources listed. The busiest come first. */
const MAX_ROWS = 50;

/** Shows the estimated utilization for the editor's text, and the simulated one once a run of that text has stopped. */
export function CapacityPanel(): ReactNode {
  const capacity = useCapacity();
  const isStale = useDraft(({ errors }) => errors.length > 0);
  const rows = (capacity?.rows ?? [])
    .filter(({ peak, load }) => peak !== undefined || load === "0")
    .sort((a, b) => (b.peak ?? -1) - (a.peak ?? -1));
  if (capacity === undefined || rows[0]?.peak === undefined) return null;
  const { headline, notes, simulated } = capacity;
  return (
    <aside className="inspector capacity stack" aria-label="Capacity estimate">
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- A scrollable region must be focusable. */}
      <section className="inspector-body panel" tabIndex={0}>
        <h2>{headline}</h2>
        {isStale && <p className="quiet">These values are for the last valid version.</p>}
        <table>
          <colgroup span={1} />
          <colgroup span={3} />
          <thead>
            <tr>
              <th scope="col" rowSpan={2}>
                Resource
              </th>
              <th scope="colgroup" colSpan={3} className="capacity-group">
                Estimated
              </th>
              <th scope="col" rowSpan={2}>
                Simulated utilization
              </th>
            </tr>
            <tr>
              <th scope="col">Demand (ms)</th>
              <th scope="col">Utilization</th>
              <th scope="col">Headroom</th>
            </tr>
          </thead>
          <tbody>
            {rows.slice(0, MAX_ROWS).map((row) => (
              <tr key={`${row.system} ${row.resource}`}>
                <th scope="row">
                  {row.system} <small>{row.peak === undefined ? "no estimated load" : row.resource}</small>
                </th>
                <td>{row.demand}</td>
                <td>{row.utilization}</td>
                <td>{row.headroom}</td>
                <td>{row.simulatedUtilization}</td>
              </tr>
            ))}
          </tbody>
        </table>
        {rows.length > MAX_ROWS && <p className="quiet">and {formatInteger(rows.length - MAX_ROWS)} more</p>}
        <p className="quiet capacity-notes">
          {simulated ?? "Simulated values appear when a run of this text ends."}
        </p>
        <p className="quiet capacity-notes">{notes.join(" ")}</p>
      </section>
    </aside>
  );
}

/** Returns the estimate for the last valid text. The previous one remains until the worker has responded. */
function useCapacity(): CapacityText | undefined {
  const text = useDraft(({ checked, errors }) => (errors.length === 0 ? checked : undefined));
  const endedRun = useRun((run) => (run.done || isCutShort(run) ? run.info : undefined));
  const isHidden = useLesson(isWithheld);
  const [capacity, setCapacity] = useState<CapacityText>();
  useEffect(() => {
    if (text === undefined) return undefined;
    let isCurrent = true;
    void sendToEngine((api) => api.capacity(text, endedRun !== undefined && !isHidden)).then(
      (result) => isCurrent && result !== undefined && setCapacity(result),
    );
    return () => {
      isCurrent = false;
    };
  }, [text, endedRun, isHidden]);
  return capacity;
}
