import type { ReactNode } from "react";

export interface Goal {
  readonly constraint: string;
  readonly cost: string;
}

interface Props {
  readonly goal: Goal;
  /**
   * The name of a varied parameter. It appears in the placeholder of the "Minimize" field, as an example of what to
   * enter.
   */
  readonly example: string;
  readonly onChange: (goal: Goal) => void;
}

/** Fields for the constraint that a combination must meet, and the cost to minimize. */
export function OptimizeForm({ goal, example, onChange }: Props): ReactNode {
  const { constraint, cost } = goal;
  return (
    <div className="sweep-optimize">
      <label>
        Constraint
        <input
          type="text"
          spellCheck={false}
          autoComplete="off"
          placeholder="metric(latency p50) < 50ms"
          value={constraint}
          onChange={(event) => onChange({ cost, constraint: event.currentTarget.value })}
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
          onChange={(event) => onChange({ constraint, cost: event.currentTarget.value })}
        />
      </label>
    </div>
  );
}
