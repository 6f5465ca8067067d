import type { Command } from "commander";
import { pipedInputs, preloadPipes } from "./files.ts";
import { addPluginOption } from "./options/plugin-option.ts";
import { rejectInputOverwrite } from "./output/overwrite.ts";
import { addWarnings } from "./output/warnings.ts";
import { recordInvocation } from "./results/result-record.ts";
import { loadPrograms } from "../scenario/index.ts";

/** Adds the steps that precede every command's action. */
export function addHooks(command: Command): void {
  command.hook("preAction", rejectInputOverwrite);
  command.hook("preAction", () => preloadPipes(possiblePipes(command)));
  command.hook("postAction", () => pipedInputs.clear());
  command.hook("preAction", async () => void (await loadPrograms()));
  addPluginOption(command);
  recordInvocation(command);
  addWarnings(command);
}

function possiblePipes(command: Command): readonly string[] {
  // Returns the arguments that may name a pipe, so that the pipe can be read into memory before the command starts. Two
  // commands need none of that: `check` reads its pipes itself, one at a time, and `merge` does not accept pipes.
  if (["check", "merge"].includes(command.name())) return [];
  return command.name() === "rerun" ? command.args.slice(0, 1) : command.args;
}
