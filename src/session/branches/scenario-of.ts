import { ok, type InputError, type Result } from "../../base/index.ts";
import type { Scenario } from "../../scenario/index.ts";
import type { SavedRun } from "../api.ts";
import { openSaved } from "./open-saved.ts";

/** Returns the active branch of a saved run as a standalone scenario with its seed, for the CLI to run. */
export function scenarioOf(
  saved: SavedRun,
): Result<{ readonly scenario: Scenario; readonly notice?: string }, readonly InputError[]> {
  const opened = openSaved(saved);
  if (!opened.ok) return opened;
  const { branches, notice } = opened.value;
  const { scenario, seed } = branches.active;
  return ok({ scenario: { ...scenario, seed }, ...(notice === undefined ? {} : { notice }) });
}
