/** Arguments and options that most commands share. */
import { Argument, Option, type Command } from "commander";
import type { InputError } from "../../base/index.ts";

export function scenarioArgument(): Argument {
  return new Argument("<file>", "Scenario file, saved run, or name from `lightcone list`");
}

export function timeLimitOption(description = "Wall-clock limit; prints partial results"): Option {
  return new Option("--time-limit <duration>", description);
}

export function jsonOption(): Option {
  return new Option("--json", "Print the result as JSON");
}

export function metricOption(): Option {
  return new Option(
    "--metric <metric>",
    'Additional metric, such as "latency p99 of c1 from 2s to 6s"; repeatable',
  )
    .argParser<readonly string[]>((text, before) => [...(before ?? []), text])
    .default([], "none");
}

/**
 * Returns an input error for each flag that was set but would have no effect.
 *
 * @param reasons - For each flag name without dashes, the reason why it has no effect, or false if it has one.
 */
export function unusedFlags(
  command: Command,
  reasons: Readonly<Record<string, string | false>>,
): InputError[] {
  return Object.entries(reasons).flatMap(([flag, problem]) =>
    problem !== false && command.getOptionValueSource(new Option(`--${flag}`).attributeName()) === "cli"
      ? [{ file: `--${flag}`, line: 0, column: 0, problem }]
      : [],
  );
}
