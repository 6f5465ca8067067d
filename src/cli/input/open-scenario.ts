import { decodeUtf8, err, ok, type InputError, type Result } from "../../base/index.ts";
import { RESERVED_SEED, type SweepSource } from "../../experiments/index.ts";
import {
  decodeScenarioFile,
  findIgnoredParts,
  findSettingConflicts,
  parseScenario,
  standaloneText,
  type LaterSettings,
  type Scenario,
} from "../../scenario/index.ts";
import {
  isRunFile,
  isTraceTruncated,
  readRunFile,
  readTraceFile,
  scenarioOf,
  type SavedRun,
} from "../../session/index.ts";
import { formatWarnings } from "../output/abridge.ts";
import { createLessonReader, readScenarioFile } from "../files.ts";
import { printLine } from "../output/print.ts";
import type { SavedFingerprint } from "./saved-fingerprint.ts";
import type { Settings } from "../options/settings.ts";

export interface OpenedScenario {
  /** The scenario source before settings are applied, for the result record. */
  readonly source: Pick<SweepSource, "file" | "text">;
  readonly scenario: Scenario;
  /** The final fingerprint recorded in a saved run. It applies to the run as saved, without any `--set` overrides. */
  readonly saved?: SavedFingerprint;
}

interface OpenOptions extends Pick<LaterSettings, "reserved"> {
  /** The command's own settings, which are applied last and may replace the user's. */
  readonly overrides?: Settings;
}

/**
 * Opens a scenario by path or built-in name, or the selected branch of a saved run or exported trace. Conflicting
 * `settings` are an input error.
 */
export function openScenario(
  name: string,
  settings: Settings,
  { overrides = [], ...later }: OpenOptions = {},
): Result<OpenedScenario, readonly InputError[]> {
  const read = readScenarioFile(name);
  if (!read.ok) return read;
  const { bytes, file } = read.value;
  const saved = readSaved(bytes, file);
  // Warn about a truncated file only once. A command first opens the file without `overrides`. It may then open the
  // file again to add its own settings, such as the metrics from `--metric`.
  if (saved?.ok === true && overrides.length === 0 && isTraceTruncated(new TextDecoder().decode(bytes)))
    printLine(
      `Warning: ${file} is truncated. The run is recomputed from its header; export it again for a complete file.`,
      true,
    );
  const set = [...settings, ...overrides];
  let opened: Result<OpenedScenario, readonly InputError[]>;
  if (saved === undefined) {
    const scenario = parseScenario(bytes, file, { set, readLesson: createLessonReader(file) });
    const text = decodeScenarioFile(bytes, file);
    if (!scenario.ok) return scenario;
    opened = text.ok ? ok({ scenario: scenario.value, source: { file, text: text.value } }) : text;
  } else opened = saved.ok ? openSavedRun(saved.value, set) : saved;
  if (!opened.ok) return opened;
  const conflicts = checkSettings({ file, text: opened.value.scenario.text, set: settings }, later);
  return conflicts.length > 0 ? err(conflicts) : opened;
}

/**
 * Validates the `--set` options. Returns an error for each option that conflicts with another option, or with a setting
 * that the command controls, such as the seed in a sweep.
 *
 * If there are no errors, also prints warnings for values that will be overwritten. For example, if the command chooses
 * the request rate, the `rate` in `--set workload={rate: 5/s, …}` has no effect.
 */
function checkSettings(source: SweepSource, later: LaterSettings): InputError[] {
  const conflicts = findSettingConflicts(source, later);
  if (conflicts.length === 0)
    for (const line of formatWarnings(findIgnoredParts(source, later))) printLine(line, true);
  return conflicts;
}

/** Returns the path and text of the scenario that `openScenario` would open, without validating the text. */
export function readScenarioText(
  name: string,
): Result<{ readonly file: string; readonly text: string }, readonly InputError[]> {
  const read = readScenarioFile(name);
  if (!read.ok) return read;
  const { bytes, file } = read.value;
  const saved = readSaved(bytes, file);
  if (saved === undefined) {
    const text = decodeScenarioFile(bytes, file);
    return text.ok ? { ok: true, value: { file, text: text.value } } : text;
  }
  const opened = saved.ok ? openSavedRun(saved.value, []) : saved;
  return opened.ok ? { ok: true, value: opened.value.scenario } : opened;
}

function readSaved(bytes: Uint8Array, file: string): Result<SavedRun, readonly InputError[]> | undefined {
  const text = decodeUtf8(bytes);
  if (!text.ok) return undefined;
  return isRunFile(text.value) ? readRunFile(text.value, file) : readTraceFile(text.value, file);
}

function openSavedRun(saved: SavedRun, settings: Settings): Result<OpenedScenario, readonly InputError[]> {
  const selected = scenarioOf(saved);
  if (!selected.ok) return selected;
  const { scenario, notice } = selected.value;
  const { fingerprint, engine } = saved;
  const source = { file: scenario.file, text: standaloneText(scenario, scenario.seed) };
  const origin = fingerprint === undefined ? { source } : { source, saved: { fingerprint, engine } };
  if (notice !== undefined) printLine(notice, true);
  if (settings.length === 0) return { ok: true, value: { scenario, ...origin } };
  const set = parseScenario(scenario.text, scenario.file, { set: settings, original: scenario.original });
  if (!set.ok) return set;
  // Use the seed stored in the saved run's file, unless a `--set` value or one of the command's overrides sets the
  // seed.
  const setsSeed = settings.some(
    ([name]) => (scenario.params.find((param) => param.name === name)?.path ?? name) === "seed",
  );
  return ok({ scenario: setsSeed ? set.value : { ...set.value, seed: scenario.seed }, ...origin });
}

/**
 * Reads a scenario by path or built-in name, with its settings, for an experiment that runs it many times.
 *
 * @param later - The paths that the command varies or sets itself. A setting that conflicts with these, or sets the
 *   seed, is an input error.
 */
export function readSource(
  name: string,
  set: Settings,
  later: LaterSettings = {},
): Result<SweepSource, readonly InputError[]> {
  const read = readScenarioText(name);
  if (!read.ok) return read;
  const source = { file: read.value.file, text: read.value.text, set };
  const conflicts = checkSettings(source, {
    ...later,
    reserved: { ...RESERVED_SEED, ...later.reserved },
  });
  return conflicts.length > 0 ? err(conflicts) : ok(source);
}
