import { err, ok, type InputError, type Result } from "../../base/index.ts";
import { knownFailure, reduce, TrialRunner, type Failure, type Find } from "../../experiments/index.ts";
import { openScenario } from "../input/open-scenario.ts";
import type { Settings } from "../options/settings.ts";

export interface Shrunk {
  readonly title: string;
  readonly failure: Failure;
}

/** Opens a scenario, reproduces its violation and shrinks it. Publishes each smaller failing scenario. */
export default function shrinkFile(
  { file, set, maxRuns }: { readonly file: string; readonly set: Settings; readonly maxRuns: number },
  publish: (smallest: Shrunk) => void,
): Result<Shrunk, readonly InputError[]> {
  const opened = openScenario(file, set);
  if (!opened.ok) return opened;
  const { scenario } = opened.value;
  const { title } = scenario;
  const onFind = (find: Find): void =>
    publish({ title, failure: { ...find, properties: [find.property], isSmallest: false } });
  const runner = new TrialRunner();
  const find = knownFailure(scenario, runner, onFind);
  if (find === undefined) {
    const problem = "no check found a violation in its run, so there is nothing to shrink";
    return err([{ file: scenario.file, line: 0, column: 0, problem }]);
  }
  onFind(find);
  return ok({ title, failure: reduce({ find, demanded: scenario.checks, tries: maxRuns }, runner, onFind) });
}
