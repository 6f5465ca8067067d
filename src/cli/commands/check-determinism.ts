import type { Command } from "commander";
import type { DeterminismReport } from "../../scenario/index.ts";
import { STOP_REASON_TEXT, StoppedAtStartup } from "../cancellation.ts";
import { EXIT, exitCodeOf, type ExitCode } from "../exit-code.ts";
import { RunProgress } from "../output/progress.ts";
import { printInputErrors, printJson, printLine, formatThousands, verdictMark } from "../output/print.ts";
import { addRunFlags, type RunFlags } from "../input/open-run.ts";
import type { Comparison } from "../input/saved-fingerprint.ts";
import { withTaskThread } from "../tasks/thread.ts";
import type { Verified } from "../tasks/verify.ts";
import { jsonOption } from "../options/common.ts";
import { digestResult } from "../results/result-digest.ts";

interface CheckDeterminismOptions extends RunFlags {
  readonly json?: boolean;
}

export function defineCheckDeterminism(command: Command, exit: (code: ExitCode) => void): void {
  command.description("Run a scenario twice, compare the traces event by event, and print the fingerprint.");
  addRunFlags(command, "Wall-clock limit, after which the result is unknown")
    .addOption(jsonOption())
    .action(async (file: string, options: CheckDeterminismOptions) => exit(await verifyFile(file, options)));
}

async function verifyFile(file: string, options: CheckDeterminismOptions): Promise<ExitCode> {
  const json = options.json === true;
  const progress = new RunProgress();
  let partial: Verified | undefined;
  const finished = await withTaskThread((runTask) =>
    runTask("verify", { file, flags: options }, ({ result, record, position }) => {
      partial = { result, record };
      if (position !== undefined) progress.update(position);
    }),
  );
  progress.end();
  if (finished?.ok === false) return printInputErrors(finished.error, json);
  const verified = finished?.value ?? partial;
  if (verified === undefined) throw new StoppedAtStartup("interrupted");
  const { result, record, comparison } = verified;
  const digest = digestResult(result, result.same !== null);
  if (json) printJson({ ...result, ...record, digest, ...comparisonToJson(comparison) });
  else printLine([describeVerification(result), ...describeComparison(comparison)].join("\n"), false);
  if (result.same === null) return EXIT.unknown;
  if (!result.same) return EXIT.bug;
  return comparison === undefined ? EXIT.valid : exitCodeOf(comparison.verdict);
}

function comparisonToJson(comparison: Comparison | undefined): { readonly saved?: object } {
  if (comparison === undefined) return {};
  const { saved, verdict } = comparison;
  return { saved: { ...saved, verdict } };
}

function describeComparison(comparison: Comparison | undefined): string[] {
  return comparison === undefined ? [] : [`${verdictMark(comparison.verdict)}  ${comparison.text}`];
}

function describeVerification({
  same,
  events,
  fingerprint,
  difference,
  exceededLimit,
}: DeterminismReport): string {
  const why =
    exceededLimit === "interrupted"
      ? `stopped ${STOP_REASON_TEXT.interrupted}`
      : `the limit of ${exceededLimit} was reached`;
  if (same === null)
    return `? unknown  ${why}; no difference in the ${formatThousands(events)} events until then`;
  if (same) return `✓ same  ${formatThousands(events)} events, fingerprint ${fingerprint}`;
  return `✗ differs at event ${formatThousands(events)}: ${difference}`;
}
