/** Repeats the assumptions of a scenario with its results. */
import { formatList, isDeepEqual, pluralize } from "../../base/index.ts";
import { formatFlowYaml } from "../edit/flow-text.ts";
import { parsePath, valueAtPath } from "../parse/source-location.ts";
import type { Scenario } from "../scenario.ts";

export interface Assumption {
  /** The path of the setting. */
  readonly setting: string;
  readonly value: unknown;
  readonly alternative: unknown;
  readonly effect?: string | undefined;
}

/** The `effect` of an assumption whose alternative changes no prediction. */
export const NO_EFFECT = "none";

const valueOf = (data: unknown, setting: string): unknown =>
  valueAtPath(data, parsePath(setting) ?? [setting]);

/** Returns the assumptions whose settings still have the assumed values, in the scenario's order. */
export function openAssumptions({ document, written }: Scenario): Assumption[] {
  return Object.entries(document.assumptions ?? {})
    .filter(([setting, { value }]) => isDeepEqual(valueOf(written, setting), value))
    .map(([setting, assumption]) => ({ setting, ...assumption }));
}

/** An open assumption with its values as YAML. */
export interface AssumedSetting extends Assumption {
  readonly value: string;
  readonly alternative: string;
}

export function assumedSettingsOf(scenario: Scenario): AssumedSetting[] {
  return openAssumptions(scenario).map(({ setting, value, alternative, effect }) => ({
    setting,
    value: formatFlowYaml(value),
    alternative: formatFlowYaml(alternative),
    effect,
  }));
}

export function assumptionWarnings(scenario: Scenario): string[] {
  const missing = Object.keys(scenario.document.assumptions ?? {}).filter(
    (setting) => valueOf(scenario.original, setting) === undefined,
  );
  return [
    ...describeAssumptions(assumedSettingsOf(scenario)),
    ...missing.map(
      (setting) =>
        `\`assumptions\` lists \`${setting}\`, which the scenario does not set. Correct the path, or delete the entry.`,
    ),
  ];
}

/** Returns a sentence for each assumption that matters, and one or two for the rest. */
export function describeAssumptions(open: readonly AssumedSetting[]): string[] {
  const listOf = (some: readonly Assumption[]): string =>
    formatList(some.map(({ setting }) => `\`${setting}\``));
  const unranked = open.filter(({ effect }) => effect === undefined);
  const harmless = open.filter(({ effect }) => effect === NO_EFFECT);
  return [
    ...open
      .filter(({ effect = NO_EFFECT }) => effect !== NO_EFFECT)
      .map(
        ({ setting, value, alternative, effect }) =>
          `Assumes that \`${setting}\` is ${value}. With ${alternative} instead, ${effect!}.`,
      ),
    ...(unranked.length === 0
      ? []
      : [`Depends on ${pluralize(unranked.length, "assumption")} of unknown effect: ${listOf(unranked)}.`]),
    ...(harmless.length === 0
      ? []
      : [
          `Also assumes ${pluralize(harmless.length, "setting")} that did not matter as imported, but can after a change or another fault: ${listOf(harmless)}.`,
        ]),
  ];
}
