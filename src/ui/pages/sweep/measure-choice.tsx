import { useId, type ReactNode } from "react";
import type { Measure } from "./measure.ts";
import type { SweepUrl } from "../../views/experiments/sweep-url.ts";

interface Props {
  readonly results: readonly Measure[];
  readonly measure: Measure;
  readonly against: Measure | undefined;
  /** Whether there is more than one combination to compare. */
  readonly hasSeveral: boolean;
  readonly onViewChange: (news: Pick<SweepUrl, "show" | "against">) => void;
}

/** Selects the measure to plot and, optionally, a second measure for a trade-off chart. */
export function MeasureChoice({ results, measure, against, hasSeveral, onViewChange }: Props): ReactNode {
  const id = useId();
  const others = results.filter(({ name }) => name !== measure.name);
  return (
    <p className="sweep-choice">
      <label htmlFor={id}>Show</label>
      <select
        id={id}
        value={measure.name}
        onChange={(event) => onViewChange({ show: event.currentTarget.value })}
      >
        <Measures results={results} />
      </select>
      {hasSeveral && others.length > 0 && (
        <>
          <label htmlFor={`${id}-against`}>weighed against</label>
          <select
            id={`${id}-against`}
            value={against?.name ?? ""}
            onChange={(event) => onViewChange({ against: event.currentTarget.value })}
          >
            <option value="">nothing</option>
            <Measures results={others} />
          </select>
        </>
      )}
    </p>
  );
}

const GROUPS = [
  ["metric", "Metrics"],
  ["check", "Checks"],
  ["claim", "Claims"],
] as const;

function Measures({ results }: Pick<Props, "results">): ReactNode {
  return GROUPS.map(([kind, title]) => {
    const members = results.filter((one) => one.kind === kind);
    return members.length === 0 ? null : (
      <optgroup key={kind} label={title}>
        {members.map(({ name }) => (
          <option key={name}>{name}</option>
        ))}
      </optgroup>
    );
  });
}
