import { Command, CommanderError } from "commander";
import manifest from "../../package.json" with { type: "json" };
import { resolveAliases } from "./aliases.ts";
import { addBoundary } from "./commands/threshold/threshold.ts";
import { addCheapest } from "./commands/optimize.ts";
import { addCache } from "./commands/cache-replay/cache-replay.ts";
import { addCheck } from "./commands/check/check.ts";
import { StoppedAtStartup } from "./cancellation.ts";
import { EXIT, type ExitCode } from "./exit-code.ts";
import { addClaims } from "./commands/compare.ts";
import { addExplore } from "./commands/model-check/model-check.ts";
import { addExport } from "./commands/export.ts";
import { preloadPipes } from "./files.ts";
import { addFuzz } from "./commands/fuzz/fuzz.ts";
import { addList } from "./commands/list.ts";
import { printJson, tell } from "./output/print.ts";
import { addMerge } from "./commands/sweep/merge.ts";
import { refuseOverwrite } from "./output/overwrite.ts";
import { addRare } from "./commands/rare-event.ts";
import { addRun } from "./commands/run/run.ts";
import { addSensitivity } from "./commands/sensitivity/sensitivity.ts";
import { addServe } from "./commands/serve/serve.ts";
import { addShrink } from "./commands/fuzz/shrink.ts";
import { addSweep } from "./commands/sweep/sweep.ts";
import { addValidate } from "./commands/validate.ts";
import { addVerify } from "./commands/check-determinism.ts";
import { addWarnings } from "./output/warnings.ts";
import { addWorker } from "./commands/worker.ts";

/** Does what the words after `lightcone` say, and gives the exit code. What is a bug of ours is thrown. */
export async function execute(words: readonly string[]): Promise<ExitCode> {
  let code: ExitCode = EXIT.valid;
  const program = createProgram((ended) => {
    code = ended;
  });
  try {
    await program.parseAsync(resolveAliases(words), { from: "user" });
    return code;
  } catch (error) {
    if (error instanceof CommanderError) return endOfParsing(error, words.includes("--json"));
    if (!(error instanceof StoppedAtStartup)) throw error;
    tell(error.message, true);
    if (words.includes("--json")) printJson({ verdict: "unknown", ended: error.ended });
    return EXIT.unknown;
  }
}

function createProgram(exit: (code: ExitCode) => void): Command {
  const program = new Command("lightcone")
    .description(manifest.description)
    .version(manifest.version)
    .showSuggestionAfterError()
    .exitOverride()
    .addHelpText("after", "\nExit codes: 0 valid, 1 invalid, 2 unknown, 3 input error, 4 internal error.");
  addRun(program, exit);
  addVerify(program, exit);
  addClaims(program, exit);
  addCheck(program, exit);
  addSweep(program, exit);
  addWorker(program, exit);
  addMerge(program, exit);
  addBoundary(program, exit);
  addSensitivity(program, exit);
  addCheapest(program, exit);
  addRare(program, exit);
  addExplore(program, exit);
  addFuzz(program, exit);
  addShrink(program, exit);
  addCache(program, exit);
  addExport(program, exit);
  addServe(program, exit);
  addList(program);
  addValidate(program, exit);
  program.hook("preAction", (_, command) => refuseOverwrite(command));
  // `check` reads its pipes one at a time, and `merge` accepts none.
  program.hook("preAction", (_, command) =>
    preloadPipes(["check", "merge"].includes(command.name()) ? [] : command.args),
  );
  addWarnings(program);
  return program;
}

/** After help or the version there is nothing left to do; of an error commander has told people already. */
function endOfParsing({ exitCode, message }: CommanderError, json: boolean): ExitCode {
  if (exitCode === 0) return EXIT.valid;
  const problem = message.replace(/^error: /, "");
  if (json) printJson({ errors: [{ file: "lightcone", line: 0, column: 0, problem }] });
  return EXIT.input;
}
