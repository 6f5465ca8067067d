/** The flags that select where the jobs of an experiment run. */
import { InvalidArgumentError, Option, type Command } from "commander";
import { InvalidInputError } from "../../base/index.ts";
import { workersOption } from "./precision-options.ts";
import { unusedFlags } from "./unused-flags.ts";

export interface ExecutorFlags {
  /** Number of local worker threads. Ignored if `redis` is set. */
  readonly workers: number;
  readonly redis?: string;
}

/** Adds `--workers` and `--redis`, which exclude each other. */
export function addExecutorOptions(command: Command): void {
  command
    .addOption(workersOption())
    .addOption(redisOption("Send the runs to `lightcone worker` processes through this Redis server"))
    .hook("preAction", () => {
      const unused = unusedFlags(command, {
        workers:
          command.opts<ExecutorFlags>().redis !== undefined &&
          "with --redis, each `lightcone worker` sets its own number of threads",
      });
      if (unused.length > 0) throw new InvalidInputError(unused);
    });
}

export function redisOption(description: string): Option {
  return new Option("--redis <url>", description).argParser(parseRedisUrl);
}

function parseRedisUrl(text: string): string {
  if (URL.canParse(text) && /^rediss?:\/\/[^/]/.test(text)) return text;
  throw new InvalidArgumentError("expected a URL such as redis://127.0.0.1 or redis://host:6379");
}
