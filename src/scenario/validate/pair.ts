import type { Diagnostic } from "../parse/diagnostic.ts";
import type { Sections } from "../parse/parsed-sections.ts";
import type { DataToValidate } from "../parse/yaml-text.ts";
import { validateSettingNames } from "../claims/validate-claims.ts";

/** Checks that a pair overrides existing settings, and that the run computes every outcome in its table. */
export function checkPair(
  { pair, metrics = [] }: Sections,
  yaml: DataToValidate,
  checks: readonly string[],
): Diagnostic[] {
  if (pair === undefined) return [];
  const outcomes = pair.outcomes.flatMap(({ check, metric = "" }, index): Diagnostic[] => {
    const [key, name, listed] = check === undefined ? ["metric", metric, metrics] : ["check", check, checks];
    if (listed.includes(name)) return [];
    return [{ path: ["pair", "outcomes", index, key], problem: `"${name}" must be listed in \`${key}s\`` }];
  });
  return [...validateSettingNames(yaml, pair.sides[1].with, ["pair", "sides", 1]), ...outcomes];
}
