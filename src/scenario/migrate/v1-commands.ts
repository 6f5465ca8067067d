/**
 * Converts the command and flag names of Lightcone 0.6 to the current ones. The old names still work, but do not appear
 * in help text.
 */
import { migrateExpression, migrateGaugeSum, migrateMetricName } from "./v1-names.ts";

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

/**
 * Maps each flag whose value contains metric or gauge names to the function that converts that value. The keys are the
 * current flag names.
 */
const VALUES = new Map([
  ["--metric", migrateMetricName],
  ["--condition", migrateExpression],
  ["--constraint", migrateExpression],
  ["--minimize", migrateExpression],
  ["--gauge", migrateGaugeSum],
]);

/**
 * Converts the arguments that follow `lightcone` from version 0.6 to the current syntax. Arguments after `--` are
 * unchanged.
 *
 * The metric name `throughput` is valid in both versions, with different meanings. So metric names are converted only
 * if the command line also has an old command or flag name.
 */
export function migrateArguments(args: readonly string[]): readonly string[] {
  const end = args.includes("--") ? args.indexOf("--") : args.length;
  const renamed = renameCommandAndFlags(args.slice(0, end));
  if (renamed.every((arg, index) => arg === args[index])) return args;
  const converted = renamed.map((arg, index) => {
    const [flag, inlineValue] = splitFlag(arg);
    const convertInline = inlineValue === "" ? undefined : VALUES.get(flag);
    if (convertInline !== undefined) return `${flag}=${convertInline(inlineValue.slice(1))}`;
    return VALUES.get(renamed[index - 1] ?? "")?.(arg) ?? arg;
  });
  return [...converted, ...args.slice(end)];
}

function renameCommandAndFlags(args: readonly string[]): string[] {
  const given = args[0] ?? "";
  const command = COMMANDS.get(given) ?? given;
  return args.map((arg, index) => {
    if (index === 0) return command;
    if (!arg.startsWith("--")) return arg;
    const [flag, inlineValue] = splitFlag(arg);
    const alias = FLAGS[command]?.[flag] ?? flag;
    return (typeof alias === "string" ? alias : alias(inlineValue || (args[index + 1] ?? ""))) + inlineValue;
  });
}

/** Splits `--flag=value` before the equals sign. */
function splitFlag(arg: string): [flag: string, inlineValue: string] {
  const flag = arg.split("=", 1)[0]!;
  return [flag, arg.slice(flag.length)];
}
