import { Option, type Command } from "commander";
import type { InputError } from "../../base/index.ts";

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
