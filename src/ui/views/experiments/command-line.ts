import { shellQuote } from "../../../base/index.ts";
import type { SweepSource } from "../../../experiments/index.ts";

/** A flag whose value is undefined takes none. */
export type Flag = readonly [flag: string, value?: string];

/** Returns the command line that runs an experiment on a scenario with its overrides. */
export function commandLine(
  command: string,
  { file, set }: Pick<SweepSource, "file" | "set">,
  flags: readonly Flag[],
): string {
  const settings = set.map(([path, value]) => ["--set", `${path}=${value}`] as const);
  const words = [...settings, ...flags].map(([flag, value]) =>
    value === undefined ? flag : `${flag} ${shellQuote(value)}`,
  );
  return ["npx lightcone", command, shellQuote(file), ...words].join(" ");
}
