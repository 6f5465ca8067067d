import { Document, visit } from "yaml";
import { err, ok, type Result } from "../../../base/index.ts";
import { scenarioFile } from "../../shared/catalog/scenarios.ts";
import type { OpenRequest } from "../../run/link/run-origin.ts";
import { findExercise } from "./exercise.ts";
import { exerciseFile } from "../common/exercise-state.ts";

const TASK =
  "The code of this cluster breaks one rule of its protocol. Inject faults until a check is violated, then say which rule it is.";

/** Resolves a URL such as `#/exercise/raft-3` to the run to open. */
export async function resolveExercise(name: string): Promise<Result<OpenRequest, string>> {
  const exercise = findExercise(name);
  const scenario = await scenarioFile(`known-bad/${exercise?.bug.scenario}`);
  if (exercise === undefined || scenario === undefined) return err(`There is no exercise named "${name}"`);
  const text = exerciseText(scenario.data, exercise.title);
  return ok({
    run: { source: { file: exerciseFile(name), text } },
    urlParams: { name, tab: "lesson" },
    entry: undefined,
    lesson: TASK,
  });
}

/** The scenario fields that this module reads. */
interface ScenarioData {
  readonly network?: { readonly links?: unknown };
  readonly checks?: readonly (string | object)[];
}

/** Scenario sections that reveal the bug or solve the exercise. */
const REVEALING_SECTIONS = ["summary", "keywords", "faults", "params", "claims"];

/**
 * Converts a scenario from `scenarios/known-bad` into an exercise. Keeps the cluster, clients and checks. Removes
 * whatever gives the bug away: the description, the faults and the slow links.
 */
export function exerciseText(data: unknown, title: string): string {
  const { network = {}, checks = [], ...rest } = data as ScenarioData;
  const { links: _, ...links } = network;
  const document = new Document({
    ...Object.fromEntries(Object.entries(rest).filter(([key]) => !REVEALING_SECTIONS.includes(key))),
    title: `Find the bug: ${title}`,
    network: links,
    // Strip each check's expected verdict: `linearizable: invalid` becomes `linearizable`.
    checks: checks.map((check) => (typeof check === "string" ? check : Object.keys(check)[0]!)),
  });
  visit(document, {
    Collection(_key, node, path) {
      if (path.length > MAX_BLOCK_DEPTH) node.flow = true;
    },
  });
  return document.toString({ lineWidth: 0 });
}

/**
 * Collections deeper than this are written in YAML flow style. The depth counts syntax tree nodes. A setting directly
 * inside a section has five ancestors: document, map, pair, map, pair.
 */
const MAX_BLOCK_DEPTH = 5;
