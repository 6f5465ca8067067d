/** The settings of a preset, a node or a call policy, by key. */
import { findPreset, override, policyPresets } from "../../rpc/index.ts";
import { isRecord } from "../../base/index.ts";
import type { Ineffective } from "../../runtime/index.ts";
import { valueAtPath } from "../parse/source-location.ts";
import { optionPath } from "./ineffective-settings.ts";

type Settings = Readonly<Record<string, unknown>>;

/**
 * Adds a finding for each `preset` whose settings were all untriggered during the run. Covers presets in a node's
 * options and in its call policies.
 *
 * @param written - The options as written in the scenario.
 * @param parsed - The node's validated options, in which `preset` is expanded into its settings.
 */
export function withPresets(findings: Ineffective, written: unknown, parsed: unknown): Ineffective {
  // Every policy has a `policy.retry` key in `findings`, so those keys give the paths of the policies.
  const policies = Object.keys(findings).flatMap((option) => /^(.*policy\.)retry$/.exec(option)?.[1] ?? []);
  const presets = ["", ...policies].flatMap((prefix) => {
    const option = `${prefix}preset`;
    const own = valueAtPath(written, optionPath([], option).slice(0, -1));
    if (!isRecord(own) || own["preset"] === undefined) return [];
    const preset = prefix === "" ? valueAtPath(parsed, ["preset"]) : presetOfPolicy(own);
    if (!isRecord(preset)) return [];
    return [[option, untriggeredPreset(preset, own, (setting) => findings[prefix + setting])] as const];
  });
  // A program's own finding for its preset takes precedence.
  return { ...Object.fromEntries(presets), ...findings };
}

/** Returns the settings that the `preset` of a valid policy expands to. */
function presetOfPolicy({ preset: names }: Settings): Settings {
  return [names as string | readonly string[]]
    .flat()
    .map((name) => findPreset(policyPresets, name))
    .reduce<Settings>((all, preset) => ("policy" in preset ? override(all, preset.policy) : all), {});
}

/**
 * Returns evidence that a preset was never triggered, or false if it may have been.
 *
 * @param own - The settings written next to `preset`, which override it.
 * @param findingOf - Returns the finding for a setting, by its dotted path relative to `own`.
 */
function untriggeredPreset(
  preset: Settings,
  own: Settings,
  findingOf: (setting: string) => Ineffective[string] | undefined,
): string | false {
  const supplied = suppliedSettings(preset, own, "");
  if (supplied.length === 0) return "all its settings are overridden";
  return (
    supplied.every((setting) => typeof findingOf(setting) === "string") &&
    `its ${supplied.map((setting) => `\`${setting}\``).join(", ")} never acted`
  );
}

/** Returns the dotted paths of the preset's settings that `own` does not override. */
function suppliedSettings(preset: Settings, own: Settings, prefix: string): string[] {
  return Object.entries(preset).flatMap(([key, value]) => {
    const written = own[key];
    const isMerged = prefix === "" ? isRecord(written) : key === "compat";
    if (isMerged && isRecord(value))
      return suppliedSettings(value, isRecord(written) ? written : {}, `${prefix}${key}.`);
    return written === undefined ? prefix + key : [];
  });
}
