import type { ReactNode } from "react";
import { levelsOf, weakerThan } from "../../../checkers/index.ts";
import type { CheckReport } from "../../../checkers/report/index.ts";

interface Props {
  readonly report: CheckReport;
  /** Name of a consistency level that holds. */
  readonly name: string;
  readonly onLevel: (name: string) => void;
}

/** Shows the next stronger consistency level that the history violates, and why. */
export function StrongerLevel({ report: { family, levels }, name, onLevel }: Props): ReactNode {
  const stronger = violatedAbove(family, levels, name);
  if (stronger === undefined) return null;
  return (
    <p className="read stronger-level">
      The next stronger level,{" "}
      <button type="button" className="textual" onClick={() => onLevel(stronger)}>
        {stronger}
      </button>
      , is violated: {levels[stronger]!.why}
    </p>
  );
}

/** Returns the weakest violated level that implies the given level. */
export function violatedAbove(
  family: CheckReport["family"],
  levels: CheckReport["levels"],
  name: string,
): string | undefined {
  const all = levelsOf(family);
  return all.findLast(
    (level) => levels[level.name]?.verdict === "invalid" && weakerThan(all, level.name).includes(name),
  )?.name;
}
