import type { Trial, TrialRunner } from "../fuzz/run-trial.ts";
import type { RawScenario } from "../fuzz/fuzz-target.ts";
import { scenarioPasses } from "./scenario-passes.ts";
import { shrink, type ShrinkLimits, type ShrinkResult } from "./shrink.ts";
import { fromSketch, toSketch } from "./sketch.ts";

/**
 * Shrinks a scenario that expects a violation. A smaller candidate is kept if its verdict is still `valid`, which means
 * that the expected violation still occurs. Only candidates that pass `accepts` are run.
 */
export function shrinkScenario(
  data: RawScenario,
  runner: TrialRunner,
  limits: ShrinkLimits = {},
  accepts: (candidate: RawScenario) => boolean = () => true,
  onSmaller?: (smaller: RawScenario, trial: Trial) => void,
): ShrinkResult<RawScenario> {
  const { value, ...rest } = shrink(
    toSketch(data),
    (candidate) => {
      const smaller = fromSketch(candidate);
      const trial = accepts(smaller) ? runner.run(smaller) : undefined;
      if (trial?.result.verdict !== "valid") return false;
      onSmaller?.(smaller, trial);
      return true;
    },
    scenarioPasses,
    limits,
  );
  return { value: fromSketch(value), ...rest };
}
