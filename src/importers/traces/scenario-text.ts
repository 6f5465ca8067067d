/** Writes an imported system as a scenario, with a comment on the basis of each setting. */
import { isRecord } from "../../base/index.ts";
import { formatFlowYaml } from "../../scenario/index.ts";
import type { ImportedSystem } from "./import-traces.ts";
import { assumptionsOf } from "./review.ts";
import { describeBasis, type Finding, type Findings } from "./setting.ts";

const HEADER = `# Imported from traces. A comment gives the basis of each setting, and of all numbers in it:
#   measured     the traces show it, or a manifest or you stated it
#   lower bound  the true value is at least this, apart from sampling error
#   assumed      the traces do not show it
# Settings that are not listed have their defaults, which are assumed: for example, random balancing and unbounded queues.
# A request is assumed to wait for each call, and to fail with it, unless the traces show otherwise.
# Unless a sampling rate is stated, the traces are taken to have every request. If some are missing, the load and the limits
# can be higher, and service times can include waits. Probabilities hold at the recorded load, but a cache changes them with the load.`;

/** A list goes on several lines if it is longer than this. */
const MAX_INLINE_LENGTH = 70;

/**
 * @param effects - The effect of each assumption that has been ranked, by its setting, largest first.
 * @param caution - A line on how the scenario differs from its recording.
 */
export function formatScenario(
  system: ImportedSystem,
  effects?: ReadonlyMap<string, string>,
  caution?: string,
): string {
  const { title, settings } = system;
  const open = assumptionsOf(system);
  const assumptions = [...new Set([...(effects?.keys() ?? []), ...open.keys()])].flatMap((setting) => {
    if (!open.has(setting)) return [];
    const { value, alternative, effect = effects?.get(setting) } = open.get(setting)!;
    return `  ${formatFlowYaml(setting)}: ${formatFlowYaml({ value, alternative, ...(effect !== undefined && { effect }) })}`;
  });
  return [
    HEADER,
    ...(caution === undefined ? [] : [`# As imported: ${caution}`]),
    "lightcone: 2",
    `title: ${formatFlowYaml(title)}`,
    ...linesOf(settings, ""),
    ...(assumptions.length === 0
      ? []
      : [
          "# Results repeat each of these until you change its setting, or confirm it by deleting its line here.",
          "assumptions:",
          ...assumptions,
        ]),
    "",
  ].join("\n");
}

function linesOf(findings: Findings, indent: string): string[] {
  return [...findings].flatMap(([key, one]) => {
    const head = `${indent}${formatFlowYaml(key)}:`;
    if (one instanceof Map) return [head, ...linesOf(one, `${indent}  `)];
    const inline = formatFlowYaml(one.value);
    const { steps, ...modifiers } = isRecord(one.value) ? one.value : {};
    const list = steps ?? one.value;
    if (!Array.isArray(list) || inline.length <= MAX_INLINE_LENGTH)
      return `${head} ${inline}${commentOf(one)}`;
    const items = list.map((item) => `- ${formatFlowYaml(item)}`);
    const lines =
      steps === undefined
        ? items
        : [
            ...Object.entries(modifiers).map(([name, value]) => `${name}: ${formatFlowYaml(value)}`),
            "steps:",
            ...items.map((item) => `  ${item}`),
          ];
    return [head + commentOf(one), ...lines.map((line) => `${indent}  ${line}`)];
  });
}

function commentOf(finding: Finding): string {
  return finding.basis === undefined ? "" : ` # ${describeBasis(finding).replaceAll(/\s+/g, " ")}`;
}
