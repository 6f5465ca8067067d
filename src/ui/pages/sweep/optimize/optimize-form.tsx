import { useState, type ReactNode } from "react";
import type { SweepUrl } from "../../../views/experiments/experiment-urls.ts";

interface Props extends Pick<SweepUrl, "constraint" | "cost"> {
  /**
   * The name of a varied parameter. It appears in the placeholder of the "Minimize" field, as an example of what to
   * enter.
   */
  readonly example: string;
  readonly isReady: boolean;
  readonly onSubmit: (question: { readonly constraint: string; readonly cost: string }) => void;
}

/** Form for finding the lowest-cost combination that meets a constraint. */
export function OptimizeForm({ example, isReady, onSubmit, ...first }: Props): ReactNode {
  const [constraint, setConstraint] = useState(first.constraint ?? "");
  const [cost, setCost] = useState(first.cost ?? "");
  const isComplete = constraint.trim() !== "" && cost.trim() !== "";
  return (
    <details className="sweep-optimize" open={first.constraint !== undefined}>
      <summary>Optimize cost under a constraint</summary>
      <label>
        Constraint
        <input
          type="text"
          spellCheck={false}
          autoComplete="off"
          placeholder="metric(latency p50) < 50ms"
          value={constraint}
          onChange={(event) => setConstraint(event.currentTarget.value)}
        />
      </label>
      <label>
        Minimize
        <input
          type="text"
          spellCheck={false}
          autoComplete="off"
          placeholder={`${example}, or a metric`}
          value={cost}
          onChange={(event) => setCost(event.currentTarget.value)}
        />
      </label>
      <button
        type="button"
        className="outline"
        disabled={!isReady || !isComplete}
        onClick={() => onSubmit({ constraint: constraint.trim(), cost: cost.trim() })}
      >
        Optimize
      </button>
    </details>
  );
}
