import type { Command } from "commander";
import type { Cluster } from "../cluster/index.ts";
import { verify, type Verification } from "../scenario/index.ts";
import { startUp, ENDED_TEXT, withEnding } from "./ending.ts";
import { EXIT, exitCodeOf, type ExitCode } from "./exit-code.ts";
import { RunProgress } from "./progress.ts";
import { printInputErrors, printJson, tell, thousands, verdictMark } from "./print.ts";
import { addRunFlags, openRun, type RunFlags } from "./open-run.ts";
import { compareWithSaved, type Comparison } from "./saved-fingerprint.ts";

interface VerifyOptions extends RunFlags {
  readonly json?: boolean;
}

export function addVerify(program: Command, exit: (code: ExitCode) => void): void {
  const command = program
    .command("verify")
    .description("run a scenario twice, compare event by event, and print the fingerprint");
  addRunFlags(command, "wall time it may take before the answer is unknown; without end unless given")
    .option("--json", "print one JSON object")
    .action(async (file: string, options: VerifyOptions) => exit(await verifyFile(file, options)));
}

async function verifyFile(name: string, options: VerifyOptions): Promise<ExitCode> {
  const json = options.json === true;
  const opened = await startUp(() => openRun(name, options));
  if (!opened.ok) return printInputErrors(opened.error, json);
  const { scenario, limits, saved } = opened.value;
  const progress = new RunProgress(scenario);
  const seed = limits.seed ?? scenario.seed;
  let partial: Verification = { same: null, seed, events: 0, fingerprint: "", budget: "interrupted" };
  const onProgress = (cluster: Cluster): void => {
    partial = { ...partial, events: cluster.events, fingerprint: cluster.fingerprint() };
    progress.update(cluster);
  };
  const result =
    (await withEnding((ending) => ending.attempt(() => verify(scenario, { ...limits, onProgress })))) ??
    partial;
  progress.end();
  const comparison =
    saved === undefined || result.same !== true ? undefined : compareWithSaved(saved, result.fingerprint);
  if (json) printJson({ ...result, ...toldOf(comparison) });
  else tell([describeVerification(result), ...describeComparison(comparison)].join("\n"), false);
  if (result.same === null) return EXIT.unknown;
  if (!result.same) return EXIT.bug;
  return comparison === undefined ? EXIT.valid : exitCodeOf(comparison.verdict);
}

function toldOf(comparison: Comparison | undefined): { readonly saved?: object } {
  if (comparison === undefined) return {};
  const { saved, verdict } = comparison;
  return { saved: { ...saved, verdict } };
}

function describeComparison(comparison: Comparison | undefined): string[] {
  return comparison === undefined ? [] : [`${verdictMark(comparison.verdict)}  ${comparison.text}`];
}

function describeVerification({ same, events, fingerprint, difference, budget }: Verification): string {
  const why =
    budget === "interrupted" ? `stopped ${ENDED_TEXT.interrupted}` : `the budget of ${budget} ran out`;
  if (same === null) return `? unknown  ${why}; no difference in the ${thousands(events)} events until then`;
  if (same) return `✓ same  ${thousands(events)} events, fingerprint ${fingerprint}`;
  return `✗ differs at event ${thousands(events)}: ${difference}`;
}
