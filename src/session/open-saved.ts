import { ok, type InputError, type Result } from "../base/index.ts";
import { ENGINE } from "../scenario/index.ts";
import type { SavedRun } from "./api.ts";
import type { Branch } from "./branch.ts";
import type { Keeping } from "./branches.ts";
import * as changing from "./change.ts";
import { openSource, type Opened } from "./saved.ts";

/** Restores a saved tree. Fails if any branch is invalid, because a partial tree would be misleading. */
export function openSaved(saved: SavedRun, keeping: Keeping = {}): Result<Opened, readonly InputError[]> {
  const { file, text, seed, set } = saved;
  const opened = openSource({ file, text, seed, set }, keeping);
  if (!opened.ok) return opened;
  const { branches } = opened.value;
  const made: Branch[] = [branches.main];
  for (const branch of saved.branches) {
    const added = branches.addSaved(made[branch.parent] ?? branches.main, branch, changing);
    if (!added.ok) return added;
    made.push(added.value);
  }
  branches.show(made[saved.shown] ?? branches.main);
  const isOther = saved.engine !== ENGINE;
  return ok(isOther ? { ...opened.value, notice: otherEngine(saved.engine) } : opened.value);
}

function otherEngine(engine: string): string {
  return `This run was saved by engine ${engine}; here it is computed by engine ${ENGINE}, which may give another run.`;
}
