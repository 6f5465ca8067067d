import { spawnSync } from "node:child_process";
import { EXIT } from "../../src/cli/exit-code.ts";
import { isQuick } from "../measure.ts";

/** The arguments of `node` for one command: the CLI's entry file, followed by the CLI's own arguments. */
export type Command = readonly string[];

/** What a command costs as a whole process, including startup and all threads. */
export interface Cost {
  readonly seconds: number;
  /** The range of `seconds` over the rounds, as a fraction of their median. */
  readonly noise: number;
  /** The peak resident set size. */
  readonly megabytes: number;
  /** The JSON that the command printed. */
  readonly output: Readonly<Record<string, unknown>>;
}

/** A command was rejected, crashed or stopped at a limit, so its cost says nothing. */
export class CommandError extends Error {}

const ROUNDS = isQuick ? 1 : 3;

/** A module that makes a process write its resource usage to file descriptor 3 when it exits. */
const REPORT_USAGE = `data:text/javascript,${encodeURIComponent(`
  import { writeSync } from "node:fs";
  import { isMainThread } from "node:worker_threads";
  if (isMainThread) process.on("exit", () => writeSync(3, JSON.stringify(process.resourceUsage())));
`)}`;

/**
 * Runs the commands with `--json` in alternating rounds, and returns the median time and memory of each.
 *
 * @throws CommandError if a command does not finish its work.
 */
export function measureCommands<K extends string>(commands: Readonly<Record<K, Command>>): Record<K, Cost> {
  const rounds = Array.from({ length: ROUNDS }, () => Object.values<Command>(commands).map(runCommand));
  const costs = Object.keys(commands).map((name, index) => {
    const median = (field: "seconds" | "megabytes"): number =>
      rounds.map((round) => round[index]![field]).sort((a, b) => a - b)[Math.floor(ROUNDS / 2)]!;
    const times = rounds.map((round) => round[index]!.seconds);
    const noise = (Math.max(...times) - Math.min(...times)) / median("seconds");
    return [
      name,
      { ...rounds[0]![index]!, noise, seconds: median("seconds"), megabytes: median("megabytes") },
    ];
  });
  return Object.fromEntries(costs) as Record<K, Cost>;
}

function runCommand(command: Command): Cost {
  const {
    status,
    signal,
    stdout,
    stderr,
    output: streams,
  } = spawnSync(process.execPath, ["--import", REPORT_USAGE, ...command, "--json"], {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe", "pipe"],
    maxBuffer: Infinity,
  });
  const output = parseOutput(stdout);
  if (status === null || status >= EXIT.input || output === undefined || !streams[3]) {
    const [error] = (output?.["errors"] ?? []) as { problem?: string }[];
    const reason = error?.problem ?? stderr.trim().split("\n")[0];
    throw new CommandError(`${command[1]} exited with ${status ?? signal}: ${reason}`);
  }
  const limit = output["exceededLimit"] ?? output["budget"] ?? output["ended"];
  if (typeof limit === "string") throw new CommandError(`${command[1]} stopped early: ${limit}`);
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(streams[3]) as NodeJS.ResourceUsage;
  return { seconds: (userCPUTime + systemCPUTime) / 1e6, noise: 0, megabytes: (maxRSS * 1024) / 1e6, output };
}

function parseOutput(text: string): Cost["output"] | undefined {
  try {
    return JSON.parse(text) as Cost["output"];
  } catch {
    return undefined;
  }
}
