import { getHeapStatistics } from "node:v8";
import type { Command } from "commander";
import { pipedInputs, preloadPipes } from "./files.ts";
import { readScenarioText } from "./input/open-scenario.ts";
import { addPluginOption } from "./options/plugin-option.ts";
import { rejectInputOverwrite } from "./output/overwrite.ts";
import { printLine } from "./output/print.ts";
import { addWarnings } from "./output/warnings.ts";
import { recordInvocation } from "./results/result-record.ts";
import { loadPrograms, migrateSource, setHeapLimit } from "../scenario/index.ts";

/** Adds the steps that precede every command's action. */
export function addHooks(command: Command): void {
  command.hook("preAction", rejectInputOverwrite);
  command.hook("preAction", () => preloadPipes(possiblePipes(command)));
  command.hook("postAction", () => pipedInputs.clear());
  command.hook("preAction", async () => {
    setHeapLimit(getHeapStatistics().heap_size_limit);
    await loadPrograms();
  });
  addPluginOption(command);
  command.hook("preAction", () => noteNewThroughput(command));
  recordInvocation(command);
  addWarnings(command);
}

/** Prints a notice if an option says `throughput` and the scenario is a version 1 file, in which the word means `goodput`. */
function noteNewThroughput(command: Command): void {
  const [name] = command.args;
  const texts = Object.values<unknown>(command.opts())
    .flat(2)
    .filter((value) => typeof value === "string");
  if (name === undefined || !texts.some((text) => /\bthroughput\b/.test(text))) return;
  const read = readScenarioText(name);
  const migrated = read.ok ? migrateSource(read.value.text, read.value.file) : read;
  if (migrated.ok && migrated.value !== undefined)
    printLine(
      `note: "throughput" on the command line counts failed requests too. In the version 1 file ${name}, it means "goodput" (successful requests only).`,
      true,
    );
}

function possiblePipes(command: Command): readonly string[] {
  // Returns the arguments that may name a pipe, so that the pipe can be read into memory before the command starts. Two
  // commands need none of that: `check` reads its pipes itself, one at a time, and `merge` does not accept pipes.
  if (["check", "merge"].includes(command.name())) return [];
  return command.name() === "rerun" ? command.args.slice(0, 1) : command.args;
}
