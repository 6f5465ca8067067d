import type { Command } from "commander";
import { formatList, formatNumber, formatPercent } from "../../base/index.ts";
import {
  estimateCapacity,
  parseScenario,
  type CapacityEstimate,
  type ResourceEstimate,
} from "../../scenario/index.ts";
import { startUp } from "../cancellation.ts";
import { EXIT, type ExitCode } from "../exit-code.ts";
import { readSource } from "../input/open-scenario.ts";
import { jsonOption, scenarioArgument } from "../options/common.ts";
import { settingsOption, type Settings } from "../options/settings.ts";
import { formatTable } from "../output/format-table.ts";
import { printInputErrors, printJson, printLine } from "../output/print.ts";

interface CapacityOptions {
  readonly set: Settings;
  readonly json?: boolean;
}

export function defineCapacity(command: Command, exit: (code: ExitCode) => void): void {
  command
    .description(
      "Estimate each component's load, utilization and headroom from the operational laws, without running the scenario.",
    )
    .addArgument(scenarioArgument())
    .addOption(settingsOption())
    .addOption(jsonOption())
    .action(async (file: string, options: CapacityOptions) => exit(await estimate(file, options)));
}

async function estimate(name: string, { set, json = false }: CapacityOptions): Promise<ExitCode> {
  const source = await startUp(() => readSource(name, set));
  if (!source.ok) return printInputErrors(source.error, json);
  const scenario = await startUp(() => parseScenario(source.value.text, source.value.file, { set }));
  if (!scenario.ok) return printInputErrors(scenario.error, json);
  const { title } = scenario.value;
  const result = estimateCapacity(scenario.value);
  if (json) printJson({ title, ...result });
  else printLine([title, ...formatEstimate(result).map((line) => line && `  ${line}`)].join("\n"), false);
  return result.bottleneck === undefined ? EXIT.unknown : EXIT.valid;
}

function formatEstimate(result: CapacityEstimate): string[] {
  const { resources, hasClosedLoop, omitted } = result;
  const hasRange = resources.some(
    ({ load, utilization = load }) => load[0] < load[1] || utilization[0] < utilization[1],
  );
  return [
    formatHeadline(result),
    "",
    ...formatTable([
      ["system", "resource", "load (req/s)", "demand (ms)", "utilization", "headroom"],
      ...resources.map(formatRow),
    ]),
    "",
    "These are estimates at the highest configured load, without faults, retries, queueing or the limits in call policies.",
    "They assume that requests spread evenly over replicas. Headroom is the growth in load at which a resource saturates.",
    ...(hasRange ? ["A range extends from caches that always hit to caches that always miss."] : []),
    ...(hasClosedLoop
      ? ["The load of closed-loop clients is an upper bound, because queueing slows them down."]
      : []),
    ...(omitted.length === 0 ? [] : [`Not included: ${formatList(omitted)}.`]),
  ];
}

function formatHeadline({ bottleneck, resources }: CapacityEstimate): string {
  if (bottleneck !== undefined)
    return `Estimated bottleneck: ${bottleneck.system} (${bottleneck.resource!}), at ${formatBounds(bottleneck.utilization, percent)} utilization`;
  if (resources.some(({ utilization }) => (utilization?.[1] ?? 0) > 0))
    return "The bottleneck depends on the hit ratio of a cache";
  return resources.some(({ load }) => load[1] > 0)
    ? "No estimate: the load uses no resource with a known capacity"
    : "No estimate: no client sends a steady load";
}

function formatRow({ system, resource = "–", load, demandUs, utilization }: ResourceEstimate): string[] {
  const headroom = (used: number): string => (used === 0 ? "unlimited" : percent(1 / used - 1));
  return [
    system,
    resource,
    formatBounds(load, formatNumber),
    formatBounds(demandUs, (us) => formatNumber(us / 1e3)),
    formatBounds(utilization, percent),
    formatBounds(utilization?.toReversed(), headroom),
  ];
}

const percent = (fraction: number): string => formatPercent(fraction, 0);

function formatBounds(bounds: readonly number[] | undefined, format: (value: number) => string): string {
  return bounds === undefined ? "–" : Array.from(new Set(bounds.map(format))).join(" to ");
}
