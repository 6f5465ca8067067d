/** Opens scenarios and saved runs from text. The session loads this module, and with it the YAML parser, on demand. */
import { ok, type InputError, type Result } from "../../base/index.ts";
import { dataOf, ENGINE, loadProgramsOf, parseScenario } from "../../scenario/index.ts";
import { type SavedRun, type ScenarioSource } from "../api.ts";
import type { Branch } from "./branch.ts";
import type { RetentionLimits } from "./branches.ts";
import * as changing from "./change.ts";
import { openRun, type OpenedRun } from "./saved.ts";

/** Loads the programs that a scenario's text names. */
export async function loadProgramsIn(text: string): Promise<void> {
  await loadProgramsOf(dataOf(text));
}

/** Returns the errors in a scenario's text. */
export function findErrors(text: string, file: string): readonly InputError[] {
  const parsed = parseScenario(text, file);
  return parsed.ok ? [] : parsed.error;
}

export function openSource(
  source: ScenarioSource,
  retention: RetentionLimits,
): Result<OpenedRun, readonly InputError[]> {
  const parsed = parseScenario(source.text, source.file, { set: source.set ?? [] });
  return parsed.ok ? openRun(source, parsed.value, retention) : parsed;
}

/**
 * Restores a saved run with its tree of branches, which are the edited variants of the run. Fails if any branch is
 * invalid, because a partial tree would be misleading.
 */
export function openSaved(
  saved: SavedRun,
  retention: RetentionLimits = {},
): Result<OpenedRun, readonly InputError[]> {
  const { file, text, seed, set } = saved;
  const opened = openSource({ file, text, seed, set }, retention);
  if (!opened.ok) return opened;
  const { branches } = opened.value;
  const restored: Branch[] = [branches.main];
  for (const branch of saved.branches) {
    const added = branches.addSaved(restored[branch.parent] ?? branches.main, branch, changing);
    if (!added.ok) return added;
    restored.push(added.value);
  }
  branches.show(restored[saved.shown] ?? branches.main);
  const isOtherEngine = saved.engine !== ENGINE;
  return ok(isOtherEngine ? { ...opened.value, notice: formatEngineNotice(saved.engine) } : opened.value);
}

function formatEngineNotice(engine: string): string {
  return `This run was saved by engine ${engine}; it is now simulated by engine ${ENGINE}, so the results may differ.`;
}
