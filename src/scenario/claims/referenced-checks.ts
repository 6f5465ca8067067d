import { referencesIn } from "../expressions/expression.ts";
import type { Claim } from "./claim.ts";
import { claimFunctions } from "./functions.ts";

/**
 * Returns the names of the checks that claims refer to. A claim may use a consistency level that is not in the
 * scenario's `checks`, so that a lesson can show a violation without failing the run.
 */
export function checksReferencedBy(claims: readonly Claim[]): string[] {
  return claims
    .flatMap(({ expression }) => referencesIn(expression))
    .flatMap(({ name, args }) => args.filter((_, index) => claimFunctions[name]!.args[index] === "check"));
}
