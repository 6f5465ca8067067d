/** Summarizes the verdicts of the scenario's `checks` over the runs of one cell. */
import { pluralize, sum, valuesOf } from "../../base/index.ts";
import { levelsOf, weakerThan } from "../../checkers/index.ts";
import { toOperations } from "../../history/index.ts";
import { isSelfCheck, worstVerdict, type Run, type Verdict } from "../../scenario/index.ts";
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

/** Returns whether some checks include a consistency model of single objects, such as linearizability. */
export const hasObjectModel = (checks: readonly string[]): boolean =>
  levelsOf("objects").some(({ name }) => checks.includes(name));

/** A read is close to a write if it starts before this long after the write's end. */
const CLOSE_US = 10_000;
/** If a tenth of the close reads is stale, this many miss all of them with a probability of 4%. */
const MIN_CLOSE_READS = 30;

/** Counts the successful operations that can return a value, and that closely follow or overlap an update of their key. */
export function countCloseReads({ history }: Run["cluster"]): number {
  const updatedUntilUs = new Map<string | undefined, number>();
  let count = 0;
  for (const { f, key, type, invokeUs = 0, completeUs = invokeUs } of toOperations(valuesOf(history))) {
    const untilUs = updatedUntilUs.get(key) ?? -Infinity;
    if (f !== "write" && type === "ok" && invokeUs <= untilUs + CLOSE_US) count++;
    if (f !== "read" && type !== "fail") updatedUntilUs.set(key, Math.max(untilUs, completeUs));
  }
  return count;
}

/** Describes runs that would probably pass a consistency check even if the design had stale reads. */
export function describeWeakTest(runs: readonly StudyRun[]): string | undefined {
  const count = sum(runs.map(({ closeReads = Infinity }) => closeReads));
  return count < MIN_CLOSE_READS
    ? `all runs together have only ${pluralize(count, "read")} during or just after a write of the same key, and a consistency check needs ${MIN_CLOSE_READS}. Send both reads and writes, to fewer \`keys\``
    : undefined;
}
