/** Prevents a command from writing its output over one of its inputs. */
import { statSync } from "node:fs";
import type { Command } from "commander";
import { scenarioPath } from "./files.ts";
import { historyPathsIn } from "./history-files.ts";
import { partialOf } from "./target.ts";

/** The options that name an output file, in any command. */
const OUTPUT_OPTIONS = ["out", "report", "svg", "trace"];

/** @throws CommanderError if an output file, or its temporary file, is an input of `command`. */
export function refuseOverwrite(command: Command): void {
  for (const option of OUTPUT_OPTIONS) {
    const output = command.getOptionValue(option) as string | undefined;
    if (output === undefined) continue;
    const written = [output, partialOf(output)].map(fileId).filter((id) => id !== undefined);
    if (written.length === 0) continue;
    const input = inputsOf(command).find((file) => written.some((id) => id === fileId(file)));
    if (input !== undefined)
      command.error(`error: --${option} ${output} would overwrite the input ${input}; choose another file`);
  }
}

function inputsOf(command: Command): string[] {
  if (command.name() !== "check") return command.args.map(scenarioPath);
  return command.args.flatMap((name) => (name === "-" ? "/dev/stdin" : (historyPathsIn(name) ?? name)));
}

/** Identifies a regular file regardless of links and spelling. Returns undefined for anything else. */
function fileId(path: string): string | undefined {
  try {
    const stats = statSync(path, { bigint: true });
    return stats.isFile() ? `${stats.dev}:${stats.ino}` : undefined;
  } catch {
    // The command reports a path that it cannot use.
    return undefined;
  }
}
