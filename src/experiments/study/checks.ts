/** Summarizes the verdicts of the scenario's `checks` over the runs of one cell. */
import { levelsOf, weakerThan } from "../../checkers/index.ts";
import { isSelfCheck, worstVerdict, type Verdict } from "../../scenario/index.ts";
import type { StudyRun } from "./jobs.ts";

/** The outcome of the scenario's own `checks` in one cell. */
export interface CellChecks {
  /** Set if several consistency models are checked: the strongest ones that held in every run. */
  readonly consistency?: string;
  /** Whether all of those models held. */
  readonly isConsistent?: boolean;
  /** The other checks that some run violated. */
  readonly violated: readonly string[];
}

export function checksOf(runs: readonly StudyRun[]): CellChecks {
  const verdicts = checkVerdictsOf(runs);
  const [levels = []] = (["objects", "transactions"] as const)
    .map((family) => levelsOf(family))
    .toSorted(
      (a, b) =>
        b.filter(({ name }) => verdicts.has(name)).length - a.filter(({ name }) => verdicts.has(name)).length,
    );
  const checked = levels.filter(({ name }) => verdicts.has(name));
  const ranked = checked.length < 2 ? [] : checked;
  const violated = Array.from(verdicts).flatMap(([name, verdict]) =>
    verdict === "invalid" && (isSelfCheck(name) || !ranked.some((level) => level.name === name)) ? name : [],
  );
  if (ranked.length === 0) return { violated };
  const held = ranked.filter(({ name }) => verdicts.get(name) === "valid");
  const implied = new Set(held.flatMap(({ name }) => weakerThan(levels, name)));
  const strongest = held.flatMap(({ name }) => (implied.has(name) ? [] : name));
  const isOpen = ranked.some(({ name }) => verdicts.get(name) === "unknown" && !implied.has(name));
  const consistency =
    strongest.length === 0
      ? isOpen
        ? "unknown"
        : "none"
      : `${isOpen ? "at least " : ""}${strongest.join(", ")}`;
  return { consistency, isConsistent: held.length === ranked.length, violated };
}

/** Returns the worst verdict of each check over some runs. A run that stopped early makes it unknown. */
export function checkVerdictsOf(runs: readonly StudyRun[]): Map<string, Verdict> {
  const names = new Set(runs.flatMap(({ checks }) => Object.keys(checks)));
  return new Map(
    Array.from(names, (name) => [name, worstVerdict(runs.map(({ checks }) => checks[name] ?? "unknown"))]),
  );
}
