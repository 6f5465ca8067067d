import type { Command } from "commander";
import type { InputError, Result } from "../../base/index.ts";
import type { Scenario } from "../../scenario/index.ts";
import { scenarioArgument, timeLimitOption } from "../options/common.ts";
import { parseLimitFlags, type LimitOptions, type Limits } from "../options/limits.ts";
import { openScenario } from "./open-scenario.ts";
import type { SavedFingerprint } from "./saved-fingerprint.ts";
import { settingsOption, type Settings } from "../options/settings.ts";
import type { Invoked } from "../results/result-record.ts";
import { resultRecordOf, type ResultRecord, type SweepSource } from "../../experiments/index.ts";

/** Flags shared by all commands that execute a single run. */
export interface RunFlags extends LimitOptions, Invoked {
  readonly set: Settings;
}

export interface OpenedRun {
  readonly scenario: Scenario;
  /** The scenario's text and the `--set` values, for running it in a worker. */
  readonly source: SweepSource;
  readonly limits: Limits;
  readonly record: ResultRecord;
  /**
   * The fingerprint stored in the file, if the input is a saved run. Absent if `--set`, `--seed`, `--until` or the
   * command's own settings change the run, because the fingerprint would no longer match.
   */
  readonly saved?: SavedFingerprint;
}

/**
 * Adds the flags for a single run. `timeLimitHelp` is the help text of `--time-limit`, whose meaning depends on the
 * command.
 */
export function addRunFlags(command: Command, timeLimitHelp: string): Command {
  return command
    .addArgument(scenarioArgument())
    .option("--seed <seed>", "Random seed (default: the scenario's)")
    .addOption(settingsOption())
    .option(
      "--until <time>",
      "Stop at this virtual time; claims that the rest of the run could make true are unknown. To extend a run, use --set run.until=TIME",
    )
    .addOption(timeLimitOption(timeLimitHelp));
}

/**
 * Opens a scenario and parses the limits for a single run. `overrides` are the command's own settings, which are
 * applied last and may replace those of `--set`.
 */
export function openRun(
  name: string,
  flags: RunFlags,
  overrides: Settings = [],
): Result<OpenedRun, readonly InputError[]> {
  const reserved = flags.seed === undefined ? {} : { seed: "--seed overrides it" };
  const opened = openScenario(name, flags.set, { reserved, overrides });
  if (!opened.ok) return opened;
  const { scenario, source, saved } = opened.value;
  const limits = parseLimitFlags(flags, scenario);
  if (!limits.ok) return limits;
  const isModified =
    flags.set.length + overrides.length > 0 || flags.seed !== undefined || flags.until !== undefined;
  const record = resultRecordOf(source, flags, flags.seed ?? scenario.seed);
  const value = { scenario, source: { ...source, set: flags.set }, limits: limits.value, record };
  return { ok: true, value: saved === undefined || isModified ? value : { ...value, saved } };
}
