import type { Trial, TrialRunner } from "../fuzz/run-trial.ts";
import type { DocumentData } from "../fuzz/subject.ts";
import { scenarioPasses } from "./scenario-passes.ts";
import { shrink, type ShrinkLimits, type Shrunk } from "./shrink.ts";
import { fromSketch, toSketch } from "./sketch.ts";

/**
 * Shrinks a scenario while its run stays valid, which means that the violation its checks expect still occurs. Only
 * candidates that pass `accepts` are run.
 */
export function shrinkScenario(
  data: DocumentData,
  runner: TrialRunner,
  limits: ShrinkLimits = {},
  accepts: (candidate: DocumentData) => boolean = () => true,
  onSmaller?: (smaller: DocumentData, trial: Trial) => void,
): Shrunk<DocumentData> {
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
