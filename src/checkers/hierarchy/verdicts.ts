import { weakerThan, type Family } from "../consistency-levels.ts";
import type { LevelResult } from "../level-result.ts";
import { mapLevelsOf } from "./hierarchy.ts";

/** The known results of one family's levels, by name. */
export type Results = Readonly<Record<string, LevelResult>>;

/**
 * Adds the results that follow by implication. A history that satisfies a level also satisfies every weaker level. A
 * history that violates a level also violates every stronger level.
 */
export function withImpliedResults(family: Family, results: Results): Results {
  const levels = mapLevelsOf(family);
  const all: Record<string, LevelResult> = { ...results };
  const setImplied = (name: string, result: LevelResult): void => {
    if (all[name] === undefined || all[name].verdict === "unknown") all[name] = result;
  };
  for (const { name, title } of levels) {
    const weaker = weakerThan(levels, name);
    const { verdict } = all[name] ?? {};
    if (verdict === "valid")
      for (const one of weaker) setImplied(one, { verdict, why: holdsBy(title), follows: name });
  }
  for (const { name, title } of levels.toReversed()) {
    if (all[name]?.verdict !== "invalid") continue;
    for (const one of levels.filter((level) => weakerThan(levels, level.name).includes(name)))
      setImplied(one.name, { verdict: "invalid", why: violatedBy(one.title, title), follows: name });
  }
  return all;
}

function holdsBy(stronger: string): string {
  return `${stronger} holds and implies this model.`;
}

function violatedBy(title: string, weaker: string): string {
  return `${title} implies ${lowercaseTitle(weaker)}, which is violated. The same witness applies.`;
}

/** Lowercases a model's title for use within a sentence. Acronyms are unchanged. */
export function lowercaseTitle(title: string): string {
  return title === "PRAM" ? title : title.charAt(0).toLowerCase() + title.slice(1);
}

/** Returns the level to check next, or undefined if all have a result. */
export function nextLevelToCheck(family: Family, results: Results): string | undefined {
  const [strongest, ...rest] = mapLevelsOf(family).map(({ name }) => name);
  // If the strongest level holds, all do. Otherwise start with the weak levels: they are fast to check, and each
  // violation also decides the stronger, slower levels.
  return [strongest!, ...rest.reverse()].find((name) => results[name] === undefined);
}

/** Returns the levels that hold and are not implied by another level that holds. */
export function strongestHeld(family: Family, results: Results): readonly string[] {
  const levels = mapLevelsOf(family);
  const held = levels.filter(({ name }) => results[name]?.verdict === "valid").map(({ name }) => name);
  return held.filter((name) => !held.some((other) => weakerThan(levels, other).includes(name)));
}
