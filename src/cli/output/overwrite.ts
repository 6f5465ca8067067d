/** Prevents a command from writing its output over one of its inputs. */
import { statSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Command } from "commander";
import { dataOf, decodeScenarioFile } from "../../scenario/index.ts";
import { readInput, scenarioPath } from "../files.ts";
import { historyPathsIn } from "../input/history-input.ts";

/** The options that name an output file, in any command. */
const OUTPUT_OPTIONS = ["out", "report", "svg", "trace"];

/** @throws CommanderError if an output file is an input of `command`. */
export function rejectInputOverwrite(command: Command): void {
  for (const option of OUTPUT_OPTIONS) {
    const output = command.getOptionValue(option) as string | undefined;
    if (output === undefined) continue;
    const written = fileId(output);
    if (written === undefined) continue;
    const input = inputsOf(command).find((file) => fileId(file) === written);
    if (input !== undefined)
      command.error(`error: --${option} ${output} would overwrite the input ${input}; choose another file`);
  }
}

function inputsOf(command: Command): string[] {
  if (command.name() !== "check")
    return command.args.map(scenarioPath).flatMap((file) => [file, ...lessonOf(file)]);
  return command.args.flatMap((name) => (name === "-" ? "/dev/stdin" : (historyPathsIn(name) ?? name)));
}

/** Returns the lesson file that a scenario file names, if any. */
function lessonOf(file: string): string[] {
  // Do not look for a lesson unless the scenario is a regular file. A pipe or a device can be read only once, so
  // reading it here would leave nothing for the command.
  if (fileId(file) === undefined) return [];
  const bytes = readInput(file);
  const text = bytes.ok ? decodeScenarioFile(bytes.value, file) : bytes;
  const lesson = text.ok ? dataOf(text.value)["lesson"] : undefined;
  return typeof lesson === "string" ? [join(dirname(file), lesson)] : [];
}

/**
 * Returns the device and inode of a regular file, which identify it regardless of links and path spelling. Returns
 * undefined for anything else.
 */
function fileId(path: string): string | undefined {
  try {
    const stats = statSync(path, { bigint: true });
    return stats.isFile() ? `${stats.dev}:${stats.ino}` : undefined;
  } catch {
    // The command itself reports unusable paths.
    return undefined;
  }
}
