/** Maps the entries of `faults`, followed by those of `controllers`, to their lines in the scenario. */
import type { Path } from "../parse/source-location.ts";
import { locatePath } from "../parse/input-errors.ts";
import type { Scenario } from "../scenario.ts";
import { readYaml, type YamlText } from "../parse/yaml-text.ts";

/** Line numbers are cached per scenario, because every run of a sweep may report the same fault as skipped. */
const lines = new WeakMap<Scenario["document"], readonly number[]>();

/** Records the line of each fault from the scenario's parsed YAML, which avoids parsing it again. */
export function recordFaultLines({ document }: Scenario, yaml: YamlText): void {
  lines.set(
    document,
    pathsOf(document).map((path) => locatePath(yaml, path)?.line ?? 0),
  );
}

/**
 * Gives a variant of a scenario the same lines. Its `faults` must have the same entries in the same order. If `from` is
 * undefined, the lines are unknown.
 */
export function copyFaultLines(from: Scenario | undefined, { document }: Scenario): void {
  lines.set(
    document,
    pathsOf(document).map((_, entry) => (from === undefined ? 0 : lineOf(from, entry))),
  );
}

/** Returns the line of an entry, or 0 if it is unknown. */
export function lineOf(scenario: Scenario, entry: number): number {
  if (!lines.has(scenario.document)) {
    const yaml = readYaml(scenario.text, scenario.file);
    if (!yaml.ok) return 0;
    recordFaultLines(scenario, yaml.value);
  }
  return lines.get(scenario.document)![entry] ?? 0;
}

function pathsOf({ faults, controllers = {} }: Scenario["document"]): Path[] {
  return [
    ...faults.map((_, index) => ["faults", index]),
    ...Object.keys(controllers).map((name) => ["controllers", name]),
  ];
}
