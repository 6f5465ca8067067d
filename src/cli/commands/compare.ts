import type { Command } from "commander";
import { formatSettingLabel, toPercent } from "../../base/index.ts";
import { createRun, type RunResult, type Scenario, type SettingText } from "../../scenario/index.ts";
import { STOP_REASON_TEXT, withCancellation, type Cancellation } from "../cancellation.ts";
import { exitCodeOf, worstExitCode, EXIT, type ExitCode } from "../exit-code.ts";
import { addRunFlags, openRun, type RunFlags } from "../input/open-run.ts";
import {
  formatClaim,
  formatSummary,
  printInputErrors,
  printJson,
  printLine,
  verdictMark,
} from "../output/print.ts";
import { complete, evaluate, explainMissingValue, formatRunMetric } from "./run/run.ts";
import { jsonOption } from "../options/common.ts";
import { formatTable } from "../output/format-table.ts";

interface CompareOptions extends RunFlags {
  readonly json?: boolean;
}

type VariantClaim = Scenario["variantClaims"][number];

/** One variant of the scenario: its setting overrides and its result. */
interface Variant {
  readonly set: readonly SettingText[];
  readonly result: RunResult;
}

export function defineCompare(command: Command, exit: (code: ExitCode) => void): void {
  command.description(
    "Run a scenario and each variant that its claims define, all with the same seed. Compare their metrics and check every claim.",
  );
  addRunFlags(command, "Wall-clock limit for each run")
    .addOption(jsonOption())
    .action(async (file: string, options: CompareOptions) =>
      exit(await withCancellation((cancellation) => compareVariants(file, options, cancellation))),
    );
}

async function compareVariants(
  name: string,
  options: CompareOptions,
  cancellation: Cancellation,
): Promise<ExitCode> {
  const json = options.json === true;
  const opened = await cancellation.startUp(() => openRun(name, options));
  if (!opened.ok) return printInputErrors(opened.error, json);
  const variants: Variant[] = [];
  const unchecked: VariantClaim[] = [];
  let code: ExitCode = EXIT.valid;
  for (const set of variantSettings(opened.value.scenario)) {
    // A claim that sets its own seed takes precedence over `--seed`.
    const { seed: _, ...withoutSeed } = options;
    const variant = openRun(name, set.some(([path]) => path === "seed") ? withoutSeed : options, set);
    if (!variant.ok) return printInputErrors(variant.error, json);
    const { scenario, limits } = variant.value;
    const run = createRun(scenario, limits);
    await complete(run, limits.shouldStop, cancellation);
    // A scenario that expects a violation, as in `linearizable: invalid`, normally fails if the violation does not
    // occur. But changed settings may fix the bug, so `isVariant` lets such a run pass with or without the violation.
    // The exception is a run that overrides `checks`, because it states its own expectations.
    const isVariant = set.length > 0 && !set.some(([path]) => path.startsWith("checks"));
    // If this run was interrupted, leave it out of the comparison. Its metrics would cover less simulated time than
    // those of the finished runs.
    const result =
      cancellation.why === undefined
        ? await evaluate(run, { ...limits, isVariant }, cancellation)
        : undefined;
    if (result === undefined || cancellation.why !== undefined) break;
    code = worstExitCode(code, exitCodeOf(result.verdict));
    variants.push({ set, result });
    unchecked.push(
      ...scenario.variantClaims.filter((claim) => JSON.stringify(claim.set) === JSON.stringify(set)),
    );
  }
  if (unchecked.length > 0) code = worstExitCode(code, EXIT.unknown);
  const { scenario, record } = opened.value;
  if (json)
    printJson({ title: scenario.title, ...record, runs: variants, unchecked, ended: cancellation.why });
  else if (variants.length > 0) printLine(describe(scenario, variants, unchecked), false);
  if (cancellation.why === undefined) return code;
  printLine(
    `Stopped ${STOP_REASON_TEXT.interrupted} after ${variants.length} of ${variantSettings(scenario).length} runs.`,
    json,
  );
  return worstExitCode(code, EXIT.unknown);
}

/**
 * Returns the distinct lists of setting overrides that the scenario's claims define. The first list is empty and
 * represents the unmodified scenario.
 */
function variantSettings({ variantClaims }: Scenario): (readonly SettingText[])[] {
  const known = new Map<string, readonly SettingText[]>([["[]", []]]);
  for (const { set } of variantClaims) known.set(JSON.stringify(set), set);
  return [...known.values()];
}

function describe(
  { title }: Scenario,
  variants: readonly Variant[],
  unchecked: readonly VariantClaim[],
): string {
  const metrics = Array.from(new Set(variants.flatMap(({ result }) => Object.keys(result.metrics))));
  const rows = variants.map(({ set, result }) => [
    formatOverrides(set),
    ...metrics.map((name) => {
      if ((result.metrics[name] ?? null) === null) return "–";
      const { requests = 0, covered = 0 } = result.coverage[name] ?? {};
      // Show what percentage of the requests the metric is based on. Round down, so that 100% means every request.
      const coverage = requests === 0 ? "" : ` (covers ${toPercent(covered / requests, 1, Math.floor)}%)`;
      return formatRunMetric(name, result) + coverage;
    }),
  ]);
  const missing = variants.flatMap(({ set, result }) =>
    metrics
      .filter((name) => result.metrics[name] === null)
      .map(
        (name) => `  ${name} has no value (${formatOverrides(set)}): ${explainMissingValue(name, result)}`,
      ),
  );
  const claims = variants
    .filter(({ result }) => result.claims.length > 0)
    .flatMap(({ set, result }) => [
      `  ${formatOverrides(set)}`,
      ...result.claims.map((claim) => `    ${formatClaim(claim)}`),
    ]);
  const results = variants.flatMap(({ set, result }) => [
    `  ${formatOverrides(set)}`,
    ...formatSummary(result.summary).map((line) => `    ${line}`),
  ]);
  return [
    title,
    "",
    "Results",
    ...results,
    ...(metrics.length === 0
      ? []
      : ["", "Metrics", ...formatTable([["", ...metrics], ...rows]).map((line) => `  ${line}`), ...missing]),
    ...(claims.length === 0 ? [] : ["", "Claims", ...claims]),
    ...(unchecked.length === 0
      ? []
      : ["", "Not checked, because a claim with more settings in `with` matches the same run"]),
    ...unchecked.map(
      ({ description, set }) => `  ${verdictMark("unknown")}  ${description} (${formatOverrides(set)})`,
    ),
  ].join("\n");
}

function formatOverrides(set: readonly SettingText[]): string {
  return set.length === 0
    ? "unmodified"
    : set.map(([name, value]) => formatSettingLabel(name, value)).join(", ");
}
