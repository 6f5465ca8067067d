import { err, ok, type InputError, type Result } from "../../base/index.ts";
import { rangeValue } from "../threshold/range.ts";
import { findVariedConflicts, parseCombination, type SweepSource } from "../sweep/sweep.ts";
import { factorValue, toIntegerFactor, type Factor } from "./factor.ts";

/**
 * Validates both bounds of each factor (varied parameter) against the scenario. If the scenario rejects a fractional
 * value for a factor, the factor is restricted to integers.
 */
export function resolveFactors(
  source: SweepSource,
  factors: readonly Factor[],
): Result<readonly Factor[], readonly InputError[]> {
  const conflicts = findVariedConflicts(
    source,
    factors.map(({ path }) => path),
  );
  if (conflicts.length > 0) return err(conflicts);
  const resolved: Factor[] = [];
  for (const factor of factors) {
    const read = (value: string): ReturnType<typeof parseCombination> =>
      parseCombination(source, [[factor.path, value]]);
    for (const end of [0, 1]) {
      const parsed = read(factorValue(factor, end));
      if (!parsed.ok) return err(parsed.error);
    }
    const integerFactor = toIntegerFactor(factor);
    const requiresIntegers =
      integerFactor.kind === "range" &&
      integerFactor.isInteger &&
      !read(rangeValue(integerFactor.range, integerFactor.range.low + 0.5)).ok;
    resolved.push(requiresIntegers ? integerFactor : factor);
  }
  return ok(resolved);
}
