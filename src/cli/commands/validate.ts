import type { Command } from "commander";
import { pluralize } from "../../base/index.ts";
import { formatWarnings } from "../output/abridge.ts";
import { STOP_REASON_TEXT, type Cancellation } from "../cancellation.ts";
import { EXIT, worstExitCode, type ExitCode } from "../exit-code.ts";
import { printInputErrors, printJson, printLine } from "../output/print.ts";
import { withTaskThread, type RunTask } from "../tasks/thread.ts";
import type { Validation } from "../tasks/validate.ts";

export function defineValidate(command: Command, exit: (code: ExitCode) => void): void {
  command
    .argument("<files...>", "Scenario files, or names from `lightcone list`")
    .option("--json", "Print one JSON object per file")
    .action(async (files: string[], options: { json?: boolean }) =>
      exit(
        await withTaskThread((runTask, cancellation) =>
          validateAll(files, options.json === true, runTask, cancellation),
        ),
      ),
    );
}

async function validateAll(
  files: readonly string[],
  json: boolean,
  runTask: RunTask,
  cancellation: Cancellation,
): Promise<ExitCode> {
  const results: Validation[] = [];
  await runTask("validate", files, (result) => results.push(result));
  for (const result of results) report(result, json);
  const code = results.every(({ valid }) => valid) ? EXIT.valid : EXIT.input;
  if (cancellation.why === undefined) return code;
  const skipped = files.slice(results.length);
  if (json) for (const file of skipped) printJson({ file, verdict: "unknown", ended: cancellation.why });
  printLine(
    `Stopped ${STOP_REASON_TEXT.interrupted}: ${pluralize(skipped.length, "file")} not validated.`,
    true,
  );
  return skipped.length === 0 ? code : worstExitCode(code, EXIT.unknown);
}

function report(result: Validation, json: boolean): void {
  const { file, valid, errors, warnings } = result;
  printInputErrors(errors, false);
  if (json) printJson(result);
  else if (valid)
    printLine([`✓ ${file}`, ...formatWarnings(warnings).map((line) => `  ${line}`)].join("\n"), false);
}
