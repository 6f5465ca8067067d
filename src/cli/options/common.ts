/** Arguments and options that most commands share. */
import { Argument, Option } from "commander";

export function scenarioArgument(): Argument {
  return new Argument("<file>", "Scenario file, saved run, or name from `lightcone list`");
}

export function timeLimitOption(description = "Wall-clock limit; prints partial results"): Option {
  return new Option("--time-limit <duration>", description);
}

export function jsonOption(): Option {
  return new Option("--json", "Print the result as JSON");
}
