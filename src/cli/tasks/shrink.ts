import { ok, type InputError, type Result } from "../../base/index.ts";
import { shrinkFailure, type Failure } from "../../experiments/index.ts";
import { openScenario, type OpenedScenario } from "../input/open-scenario.ts";
import type { Settings } from "../options/settings.ts";
import { loadThreadPrograms } from "../../../workers/plugins.node.ts";

await loadThreadPrograms();

export interface Shrunk {
  readonly title: string;
  readonly source: OpenedScenario["source"];
  readonly seed: string;
  readonly failure: Failure;
}

/**
 * Opens a scenario, reproduces its violation and shrinks the scenario. Sends each smaller failing scenario to the main
 * thread through `publish`, so that an interrupted command still has a result.
 */
export default function shrinkFile(
  { file, set, maxRuns }: { readonly file: string; readonly set: Settings; readonly maxRuns: number },
  publish: (smallest: Shrunk) => void,
): Result<Shrunk, readonly InputError[]> {
  const opened = openScenario(file, set);
  if (!opened.ok) return opened;
  const { scenario, source } = opened.value;
  const { title, seed } = scenario;
  const shrunk = shrinkFailure(scenario, maxRuns, (failure) => publish({ title, source, seed, failure }));
  return shrunk.ok ? ok({ title, source, seed, failure: shrunk.value }) : shrunk;
}
