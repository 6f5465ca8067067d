import { isMap, stringify, type YAMLMap } from "yaml";
import type { Scenario } from "../scenario.ts";
import { changeMap, parsesTo, splice, withLineEndsOf, type Entry } from "./yaml-edit.ts";
import { readYaml, type YamlText } from "../parse/yaml-text.ts";
import { withoutKeys } from "../../base/index.ts";

/**
 * Returns a self-contained scenario file that reproduces a run. Sets the run's seed and removes the `lesson` key,
 * because that key refers to another file. Preserves comments and formatting.
 */
export function standaloneText({ text, file, document }: Scenario, seed: string): string {
  const withoutLesson = applyChange(text, file, (data) => withoutKeys(data, ["lesson"]));
  return document.seed === seed
    ? withoutLesson
    : applyChange(withoutLesson, file, (data) => ({ ...data, seed: seedValue(seed) }));
}

/** Converts an integer seed to a number, so that it is written without quotes: `seed: 42`. */
function seedValue(seed: string): string | number {
  return /^\d+$/.test(seed) && String(Number(seed)) === seed ? Number(seed) : seed;
}

/**
 * Applies `change` to the text. If the change affects a YAML anchor, the scenario is reserialized and loses its
 * comments.
 */
function applyChange(text: string, file: string, change: (data: Entry) => Entry): string {
  const before = parseValidScenario(text, file);
  const data = before.data as Entry;
  const after = change(data);
  const spliced = splice(text, changeMap(before, before.document.contents as YAMLMap, data, after));
  return parsesTo(spliced, after) ? spliced : withLineEndsOf(text, stringify(after, { lineWidth: 0 }));
}

/** Parses text that is already known to be a valid scenario. */
function parseValidScenario(text: string, file: string): YamlText {
  const read = readYaml(text, file);
  if (!read.ok || !isMap(read.value.document.contents)) throw new Error(`${file} is not a scenario`);
  return read.value;
}
