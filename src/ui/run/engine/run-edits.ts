/** Edits the open run, and renames and removes its branches. */
import { formatTime, reachable, type InputError, type Result } from "../../../base/index.ts";
import type { Change, RunInfo } from "../../../session/index.ts";
import { playheadNow } from "../state/playhead-store.ts";
import { runNow, useCompared, useRun } from "../state/run-store.ts";
import { isHidden } from "../state/view-store.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { currentGeneration, enqueue, isCurrent, queryEngine } from "./connection.ts";
import { pump, whileChanging } from "./pump.ts";
import { save, enqueueFor, show, navigateBranches, compareWith, switchToBranch } from "./run-controller.ts";

/** Injects a fault at the playhead. Resolves to the errors if the engine rejects it. */
export function inject(faultYaml: string): Promise<readonly InputError[]> {
  return edit({ do: "inject", atUs: Math.ceil(playheadNow().timeUs), yaml: faultYaml });
}

const NOT_APPLIED = [
  { file: "", line: 0, column: 0, problem: "the run was closed before the edit was applied" },
];

/**
 * Edits the scenario of the displayed run without moving the playhead. Resolves to the errors if the edit was rejected
 * or the run was closed first. The engine's errors are also displayed unless `showsErrors` is false.
 */
export async function edit(change: Change, showsErrors = true): Promise<readonly InputError[]> {
  return (await enqueue(() => applyEdit(change, showsErrors))) ?? NOT_APPLIED;
}

/** Like `edit`, but rewrites the scenario's text as it is after all earlier edits. Does not display errors. */
export async function editText(
  rewrite: (text: string, file: string) => Result<string, readonly InputError[]>,
): Promise<readonly InputError[]> {
  const errors = await enqueue(async () => {
    const { info } = runNow();
    const edited = info && rewrite(info.text, info.file);
    if (edited?.ok !== true) return edited?.error;
    return edited.value === info?.text ? [] : applyEdit({ do: "text", text: edited.value }, false);
  });
  return errors ?? NOT_APPLIED;
}

async function applyEdit(change: Change, showsErrors: boolean): Promise<readonly InputError[]> {
  if (isHidden("changes")) {
    notify({ subject: "class", text: "This run was prepared for a class and is read-only." });
    return [];
  }
  const { untilUs = Infinity } = runNow().info ?? {};
  if (change.do === "inject" && change.atUs >= untilUs) {
    offerMoreTime(untilUs, change);
    return [];
  }
  const result = await whileChanging(async () => {
    const response = await queryEngine((api) => api.edit(change));
    return response?.ok === true ? (await save()) && response : response;
  });
  if (result === undefined) {
    void pump();
    return NOT_APPLIED;
  }
  const { timeUs } = playheadNow();
  // The fault's time was rounded up to a whole microsecond. Move the playhead to that time, so that it is not left just
  // before the fault.
  const atUs = change.do === "inject" && change.atUs === Math.ceil(timeUs) ? change.atUs : timeUs;
  if (result.ok) switchToBranch(result.value, atUs);
  else if (showsErrors) useRun.setState({ errors: result.error });
  void pump();
  return result.ok ? [] : result.error;
}
export const removeBranch = (branch: number): Promise<void> => enqueueFor(branch, remove);

export function renameBranch(branch: number, name: string): Promise<void> {
  return enqueueFor(branch, (id) => navigateBranches((api) => api.rename(id, name)));
}

/** Removes a branch and its descendants. The UI leaves them first, so that no request refers to a deleted branch. */
async function remove(branch: number): Promise<void> {
  const { info } = runNow();
  const parent = info?.branches.find(({ id }) => id === branch)?.parent;
  if (info === undefined || parent === undefined) return;
  const removed = withDescendants(branch, info.branches);
  const compared = useCompared.getState().info?.branch ?? -1;
  // End the comparison if the compared branch is being removed, or if it is about to become the displayed branch.
  if (removed.has(compared) || (removed.has(info.branch) && compared === parent)) compareWith(undefined);
  const generation = currentGeneration();
  if (removed.has(info.branch)) await show(parent);
  if (isCurrent(generation)) await navigateBranches((api) => api.remove(branch));
}

/** Returns a branch and all of its descendants. */
function withDescendants(branch: number, branches: RunInfo["branches"]): Set<number> {
  return reachable([branch], (one) => branches.filter(({ parent }) => parent === one).map(({ id }) => id));
}

/**
 * Handles an attempt to inject `fault` at the very end of the run, where it would have no effect. Shows a notice with a
 * button that doubles the run's duration and then injects `fault`.
 */
function offerMoreTime(untilUs: number, fault: Change): void {
  const longerUs = 2 * untilUs;
  notify({
    subject: "end",
    text: `The run ends here, at ${formatTime(untilUs)}. Go back to inject a fault, or`,
    action: {
      label: `let it run to ${formatTime(longerUs)}`,
      run: () => {
        const longer: Change = { do: "set", path: "run.until", value: `${longerUs / 1e6}s` };
        void edit(longer).then((errors) => (errors.length === 0 ? edit(fault) : undefined));
      },
    },
  });
}
