import type { Command } from "commander";
import { formatSettingLabel, toPercent } from "../../base/index.ts";
import { createRun, type RunResult, type Scenario, type SettingText } from "../../scenario/index.ts";
import { ENDED_TEXT, withEnding, type Ending } from "../cancellation.ts";
import { exitCodeOf, worse, EXIT, type ExitCode } from "../exit-code.ts";
import { table } from "../output/format-interval.ts";
import { addRunFlags, openRun, type RunFlags } from "../input/open-run.ts";
import {
  formatClaim,
  formatSummary,
  printInputErrors,
  printJson,
  tell,
  verdictMark,
} from "../output/print.ts";
import { complete, evaluate, metricText } from "./run/run.ts";
import { jsonOption } from "../options/common.ts";

interface ClaimsOptions extends RunFlags {
  readonly json?: boolean;
}

type ClaimElsewhere = Scenario["claimsElsewhere"][number];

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
    .action(async (file: string, options: ClaimsOptions) =>
      exit(await withEnding((ending) => judgeClaims(file, options, ending))),
    );
}

async function judgeClaims(name: string, options: ClaimsOptions, ending: Ending): Promise<ExitCode> {
  const json = options.json === true;
  const opened = await ending.startUp(() => openRun(name, options));
  if (!opened.ok) return printInputErrors(opened.error, json);
  const variants: Variant[] = [];
  const unchecked: ClaimElsewhere[] = [];
  let code: ExitCode = EXIT.valid;
  for (const set of settingsOf(opened.value.scenario)) {
    // A claim that sets its own seed takes precedence over `--seed`.
    const { seed: _, ...withoutSeed } = options;
    const variant = openRun(name, set.some(([path]) => path === "seed") ? withoutSeed : options, set);
    if (!variant.ok) return printInputErrors(variant.error, json);
    const { scenario, limits } = variant.value;
    const run = createRun(scenario, limits);
    await complete(run, limits.shouldStop, ending);
    // Expected violations apply only to the unmodified scenario, unless the variant sets its own checks.
    const isVariant = set.length > 0 && !set.some(([path]) => path.startsWith("checks"));
    // Omit an interrupted variant, because its metrics cover less time than the others.
    const result =
      ending.why === undefined ? await evaluate(run, { ...limits, isVariant }, ending) : undefined;
    if (result === undefined || ending.why !== undefined) break;
    code = worse(code, exitCodeOf(result.verdict));
    variants.push({ set, result });
    unchecked.push(
      ...scenario.claimsElsewhere.filter((claim) => JSON.stringify(claim.set) === JSON.stringify(set)),
    );
  }
  if (unchecked.length > 0) code = worse(code, EXIT.unknown);
  const { scenario, record } = opened.value;
  if (json) printJson({ title: scenario.title, ...record, runs: variants, unchecked, ended: ending.why });
  else if (variants.length > 0) tell(describe(scenario, variants, unchecked), false);
  if (ending.why === undefined) return code;
  tell(
    `Stopped ${ENDED_TEXT.interrupted} after ${variants.length} of ${settingsOf(scenario).length} runs.`,
    json,
  );
  return worse(code, EXIT.unknown);
}

/** Returns the distinct overrides that the claims define, preceded by an empty list for the unmodified scenario. */
function settingsOf({ claimsElsewhere }: Scenario): (readonly SettingText[])[] {
  const known = new Map<string, readonly SettingText[]>([["[]", []]]);
  for (const { set } of claimsElsewhere) known.set(JSON.stringify(set), set);
  return [...known.values()];
}

function describe(
  { title }: Scenario,
  variants: readonly Variant[],
  unchecked: readonly ClaimElsewhere[],
): string {
  const metrics = Array.from(new Set(variants.flatMap(({ result }) => Object.keys(result.metrics))));
  const rows = variants.map(({ set, result }) => [
    settingText(set),
    ...metrics.map((name) => {
      const value = result.metrics[name] ?? null;
      if (value === null) return "–";
      const { requests = 0, covered = 0 } = result.coverage[name] ?? {};
      // Round down, so that 100% means every request.
      const coverage = requests === 0 ? "" : ` (covers ${toPercent(covered / requests, 1, Math.floor)}%)`;
      return metricText(name, value) + coverage;
    }),
  ]);
  const claims = variants
    .filter(({ result }) => result.claims.length > 0)
    .flatMap(({ set, result }) => [
      `  ${settingText(set)}`,
      ...result.claims.map((claim) => `    ${formatClaim(claim)}`),
    ]);
  const results = variants.flatMap(({ set, result }) => [
    `  ${settingText(set)}`,
    ...formatSummary(result.summary).map((line) => `    ${line}`),
  ]);
  return [
    title,
    "",
    "Results",
    ...results,
    ...(metrics.length === 0 ? [] : ["", ...table([["", ...metrics], ...rows])]),
    ...(claims.length === 0 ? [] : ["", "Claims", ...claims]),
    ...(unchecked.length === 0
      ? []
      : ["", "Not checked, because a claim with more settings in `with` matches the same run"]),
    ...unchecked.map(
      ({ description, set }) => `  ${verdictMark("unknown")}  ${description} (${settingText(set)})`,
    ),
  ].join("\n");
}

function settingText(set: readonly SettingText[]): string {
  return set.length === 0
    ? "unmodified"
    : set.map(([name, value]) => formatSettingLabel(name, value)).join(", ");
}
