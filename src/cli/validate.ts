import type { Command } from "commander";
import { counted, type InputError } from "../base/index.ts";
import { warningsOf } from "../scenario/index.ts";
import { formatWarnings } from "./abridge.ts";
import { ENDED_TEXT, withEnding, type Ending } from "./ending.ts";
import { EXIT, worse, type ExitCode } from "./exit-code.ts";
import { printInputErrors, printJson, tell } from "./print.ts";
import { openScenario } from "./open-scenario.ts";

export function addValidate(program: Command, exit: (code: ExitCode) => void): void {
  program
    .command("validate")
    .description("check scenario files without running them")
    .argument("<files...>", "scenario files, or names from `lightcone list`")
    .option("--json", "print one JSON object a file")
    .action(async (files: string[], options: { json?: boolean }) =>
      exit(await withEnding((ending) => validateAll(files, options.json === true, ending))),
    );
}

interface Validation {
  readonly file: string;
  readonly valid: boolean;
  readonly errors: readonly InputError[];
  readonly warnings: readonly string[];
}

async function validateAll(files: readonly string[], json: boolean, ending: Ending): Promise<ExitCode> {
  const results: Validation[] = [];
  await ending.attempt(() => {
    for (const file of files) results.push(validate(file));
    return results;
  });
  for (const result of results) report(result, json);
  const code = results.every(({ valid }) => valid) ? EXIT.valid : EXIT.input;
  if (ending.why === undefined) return code;
  const skipped = files.slice(results.length);
  if (json) for (const file of skipped) printJson({ file, verdict: "unknown", ended: ending.why });
  tell(`Stopped ${ENDED_TEXT.interrupted}: ${counted(skipped.length, "file")} not validated.`, true);
  return skipped.length === 0 ? code : worse(code, EXIT.unknown);
}

function validate(file: string): Validation {
  const opened = openScenario(file, []);
  return opened.ok
    ? { file, valid: true, errors: [], warnings: warningsOf(opened.value.scenario) }
    : { file, valid: false, errors: opened.error, warnings: [] };
}

function report(result: Validation, json: boolean): void {
  const { file, valid, errors, warnings } = result;
  printInputErrors(errors, false);
  if (json) printJson(result);
  else if (valid)
    tell([`✓ ${file}`, ...formatWarnings(warnings).map((line) => `  ${line}`)].join("\n"), false);
}
