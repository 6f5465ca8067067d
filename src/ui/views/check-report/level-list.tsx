import type { ReactNode } from "react";
import type { CheckReport } from "../../../checkers/report/index.ts";
import { useIsNarrow } from "../../shared/browser/use-media.ts";
import { VerdictShape } from "../../shared/components/verdict-mark.tsx";

interface Props {
  readonly levels: CheckReport["levels"];
  readonly chosen: string;
  readonly onChoose: (name: string) => void;
}

const SIGNS = { valid: "✓", invalid: "✗", unknown: "?" } as const;

/** Lists all consistency levels with their verdicts, strongest first, and lets the user select one. */
export function LevelList({ levels, chosen, onChoose }: Props): ReactNode {
  const isNarrow = useIsNarrow();
  const all = Object.entries(levels);
  if (isNarrow)
    return (
      <label className="level-choice">
        Consistency level
        <select value={chosen} onChange={(event) => onChoose(event.currentTarget.value)}>
          {all.map(([name, { verdict }]) => (
            <option key={name} value={name}>{`${SIGNS[verdict]} ${name}: ${verdict}`}</option>
          ))}
        </select>
      </label>
    );
  return (
    <nav className="level-list" aria-label="Consistency levels">
      <p className="label">Consistency levels</p>
      <ul>
        {all.map(([name, { verdict }]) => (
          <li key={name}>
            <button
              type="button"
              aria-current={name === chosen ? "true" : undefined}
              aria-label={`${name}: ${verdict}`}
              onClick={() => onChoose(name)}
            >
              <VerdictShape verdict={verdict} />
              <span>{name}</span>
            </button>
          </li>
        ))}
      </ul>
    </nav>
  );
}
