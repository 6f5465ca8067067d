import { readFileSync } from "node:fs";
import type { ExperimentName } from "virtual:gallery-details";
import { expect, test } from "vitest";
import {
  applicableSearches,
  conditionSettings,
  createExperimentWorker,
  formatScenarioYaml,
  fuzzTargetOf,
  planLoadSearch,
  RECOVERED_CONDITION,
  type SweepSource,
} from "../../../../src/experiments/index.ts";
import { parseCombination } from "../../../../src/experiments/sweep/sweep.ts";
import { withoutLesson } from "../../../../src/experiments/fuzz/fuzz-target.ts";
import { dataOf } from "../../../../src/scenario/index.ts";
import { CONSISTENCY_TOOLS, EXPERIMENT_TOOLS } from "../../../../src/ui/shared/catalog/tools.ts";
import { shownEntries } from "../../../../src/ui/views/scenario-list/entries.ts";

const offered = (experiment: ExperimentName): string[] =>
  shownEntries
    .filter(({ experiments }) => experiments?.includes(experiment) === true)
    .map(({ name }) => name);

const sourceOf = (name: string): SweepSource => ({
  file: name,
  text: readFileSync(`scenarios/${name}.yaml`, "utf8"),
  set: [],
});

test("offers the recovery threshold only for scenarios whose search the engine can plan", () => {
  expect(offered("threshold").filter((name) => !planLoadSearch(sourceOf(name)).ok)).toEqual([]);
});

test("offers the fuzzer only for scenarios with a property that can fail", () => {
  const pointless = offered("fuzz").filter((name) => {
    const scenario = parseCombination(sourceOf(name), []);
    if (!scenario.ok) return true;
    const { requiredChecks, workload } = fuzzTargetOf(scenario.value);
    return requiredChecks.length === 0 && workload === undefined;
  });
  expect(pointless).toEqual([]);
});

test("a run offers exactly the searches that the engine accepts", () => {
  for (const { name } of shownEntries) {
    const scenario = parseCombination(sourceOf(name), []);
    if (!scenario.ok) throw new Error(name);
    const { requiredChecks, workload } = fuzzTargetOf(scenario.value);
    expect(applicableSearches(scenario.value), name).toEqual([
      ...(planLoadSearch(sourceOf(name)).ok ? ["threshold"] : []),
      ...(requiredChecks.length > 0 || workload !== undefined ? ["fuzz"] : []),
    ]);
  }
});

test("offers rare events and model checking only for scenarios that the engine accepts", () => {
  const worker = createExperimentWorker(() => 0);
  expect(offered("rare-event").filter((name) => !worker.findRareGauges(sourceOf(name)).ok)).toEqual([]);
  expect(offered("model-check").filter((name) => !worker.readModelBounds(sourceOf(name)).ok)).toEqual([]);
});

test("opens each tool's example on a scenario to which the tool applies", () => {
  const misplaced = [...EXPERIMENT_TOOLS, ...CONSISTENCY_TOOLS].filter(
    ({ example, scenarios }) =>
      scenarios !== undefined &&
      !offered(scenarios.experiment).includes(/^#\/[\w-]+\/([^?]+)/.exec(example)![1]!),
  );
  expect(misplaced.map(({ title }) => title)).toEqual([]);
});

test.each(shownEntries.filter(({ name }) => name.startsWith("pairs/")))(
  "a search can replace the checks and metrics of $name, and the fuzzer can drop its lesson",
  ({ name }) => {
    const source = sourceOf(name);
    const measured = parseCombination(source, conditionSettings(RECOVERED_CONDITION));
    expect(measured.ok ? [] : measured.error).toEqual([]);
    const shrunk = parseCombination(
      { ...source, text: formatScenarioYaml(withoutLesson(dataOf(source.text))) },
      [],
    );
    expect(shrunk.ok ? [] : shrunk.error).toEqual([]);
  },
);
