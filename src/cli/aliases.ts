/** Command and flag names from version 0.6. They still work, but do not appear in help text or in any other module. */

const COMMANDS = new Map([
  ["boundary", "threshold"],
  ["cache", "cache-replay"],
  ["cheapest", "optimize"],
  ["claims", "compare"],
  ["explore", "model-check"],
  ["rare", "rare-event"],
  ["verify", "check-determinism"],
]);

/** Maps an old flag to its current name, which may depend on the flag's value. */
type FlagAliases = Readonly<Record<string, string | ((value: string) => string)>>;

const TIME = { "--time": "--time-limit" };
const RUNS = { "--runs": "--max-runs" };

/** Old flags, keyed by the current name of their command. */
const FLAGS: Readonly<Record<string, FlagAliases>> = {
  "cache-replay": { "--entries": "--capacity" },
  check: { ...TIME, "--level": "--consistency", "--stale-by": "--max-staleness" },
  "check-determinism": TIME,
  compare: TIME,
  export: { ...TIME, "--to": "--format" },
  fuzz: { ...TIME, ...RUNS },
  "model-check": { ...TIME, "--states": "--max-states", "--orders": "--count-interleavings" },
  optimize: {
    ...TIME,
    ...RUNS,
    "--keep": "--constraint",
    "--cost": "--minimize",
    "--share": "--probability",
  },
  "rare-event": {
    ...TIME,
    ...RUNS,
    "--watch": "--gauge",
    "--reach": "--threshold",
    "--calm": "--baseline",
    "--effort": "--splits",
  },
  run: {
    ...TIME,
    ...RUNS,
    "--why": "--explain",
    "--steady": "--steady-state",
    "--repeat": (value) => (value.includes("%") ? "--precision" : "--seeds"),
  },
  sensitivity: { ...TIME, "--walks": "--trajectories", "--points": "--samples" },
  shrink: RUNS,
  sweep: { ...TIME, ...RUNS, "--against": "--baseline" },
  threshold: { ...TIME, ...RUNS, "--until": "--condition", "--share": "--probability" },
};

/** Replaces old command and flag names in the arguments that follow `lightcone`. Arguments after `--` are unchanged. */
export function resolveAliases(args: readonly string[]): string[] {
  const given = args[0] ?? "";
  const command = COMMANDS.get(given) ?? given;
  const end = args.includes("--") ? args.indexOf("--") : args.length;
  return args.map((arg, index) => {
    if (index === 0) return command;
    if (index >= end || !arg.startsWith("--")) return arg;
    const flag = arg.split("=", 1)[0]!;
    const inlineValue = arg.slice(flag.length);
    const alias = FLAGS[command]?.[flag] ?? flag;
    return (typeof alias === "string" ? alias : alias(inlineValue || (args[index + 1] ?? ""))) + inlineValue;
  });
}
