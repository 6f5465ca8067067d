import { err, ok, type InputError, type Result } from "../../base/index.ts";
import { RESERVED_SEED, type SweepSource } from "../../experiments/index.ts";
import type { LaterSettings } from "../../scenario/index.ts";
import { checkSettings, readScenarioText } from "./open-scenario.ts";
import type { Settings } from "../options/settings.ts";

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
