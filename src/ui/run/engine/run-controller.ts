import type { InputError } from "../../../base/index.ts";
import type {
  CheckView,
  EventDetail,
  ExportedFile,
  ExportFormat,
  RunInfo,
  SavedRun,
  ScenarioSource,
  StoryLine,
} from "../../../session/index.ts";
import { playheadNow } from "../state/playhead-store.ts";
import { pause, resetPlayhead, settle, unsettle } from "../state/player.ts";
import { emptyRun, runNow, useCompared, useRun } from "../state/run-store.ts";
import { select, selectionNow } from "../state/selection-store.ts";
import {
  cacheBranchRun,
  clearBranchCache,
  forkRun,
  newRun,
  runOf,
  toBranchSnapshot,
  type BranchRun,
} from "./branch-runs.ts";
import {
  currentGeneration,
  enqueue,
  isCurrent,
  nextGeneration,
  onEngineFailure,
  queryEngine,
  sendToEngine,
  stopEngine,
  unlessReplaced,
  whileOpening,
} from "./connection.ts";
import { inUse, pump, requestComparedFrame, requestFrame, whileChanging } from "./pump.ts";

/** The UI side of the session. Opens and edits scenarios, switches branches, and updates the run stores. */

onEngineFailure((message) => {
  nextGeneration();
  pause();
  clearBranchCache();
  const event = (runNow().data?.columns.length ?? 0) - 1;
  useRun.setState({ phase: "bug", bug: { message, event } });
});

/** Opens a scenario, or a saved run with its branches. If it is invalid, the previous run stays open with the errors. */
export function openRun(run: ScenarioSource | SavedRun, atUs = 0): Promise<boolean> {
  return whileOpening(() => begin(run, atUs, false));
}

/**
 * Shows a revision of the open work at the same time. `revise` sees all earlier edits, and later edits apply to its
 * result. The run is reopened unless the revision only shows another branch.
 */
export function reviseRun(revise: (saved: SavedRun, info: RunInfo) => SavedRun): Promise<void> {
  const contentOf = ({ text, seed, set, branches }: SavedRun) => JSON.stringify([text, seed, set, branches]);
  return enqueue(async () => {
    const saved = await save();
    if (saved === undefined) return;
    const info = runNow().info!;
    const run = revise(saved, info);
    if (contentOf(run) === contentOf(saved)) return show(info.branches[run.shown]!.id);
    if (await unlessReplaced(() => whileOpening(() => begin(run, playheadNow().timeUs, true)))) settle();
  });
}

/** Serializes the open run and its branches, with all edits so far. Returns undefined if no run is open. */
export const saveRun = (): Promise<SavedRun | undefined> => enqueue(save);

export async function save(): Promise<SavedRun | undefined> {
  if (runNow().info === undefined) return undefined;
  const generation = currentGeneration();
  const saved = await queryEngine((api) => api.save());
  return saved !== undefined && isCurrent(generation) ? (lastSaved = saved) : undefined;
}

/** The last serialization of the open run, which has every displayed edit. It survives a crash of the worker. */
let lastSaved: SavedRun | undefined;
export const lastSavedRun = (): SavedRun | undefined => lastSaved;

/** Starts a new engine after a crash, with the user's branches, edits, and playhead position. */
export async function restartEngine(): Promise<void> {
  const run = lastSaved ?? runNow().source;
  if (run !== undefined) await openRun(run, playheadNow().timeUs);
}

async function begin(run: ScenarioSource | SavedRun, atUs: number, isSameWork: boolean): Promise<boolean> {
  const saved = "branches" in run ? run : undefined;
  const source = saved ? { file: saved.file, text: saved.text, seed: saved.seed, set: saved.set } : run;
  if (runNow().phase === "bug") stopEngine();
  if (runNow().info === undefined || runNow().phase === "bug") useRun.setState({ ...emptyRun, source });
  const opened = await whileChanging(() =>
    sendToEngine((api) => (saved ? api.restore(saved) : api.open(run))),
  );
  if (opened === undefined) return false;
  if (opened.ok) {
    nextGeneration(isSameWork);
    clearBranchCache();
    lastSaved = saved;
    useCompared.setState(emptyRun);
    useRun.setState({ ...emptyRun, source, opened: opened.value });
    showRun(opened.value, newRun(opened.value));
    resetPlayhead(atUs);
    requestFrame();
  } else {
    useRun.setState({ errors: opened.error, rejectedSource: source, phase: "ready" });
  }
  void pump();
  return opened.ok;
}

/** Closes the run and stops the engine, so that no simulation continues in the background. */
export function closeRun(): void {
  nextGeneration();
  pause();
  stopEngine();
  clearBranchCache();
  lastSaved = undefined;
  useRun.setState(emptyRun);
  useCompared.setState(emptyRun);
}

export const undo = (): Promise<void> => enqueue(() => navigateBranches((api) => api.undo()));
export const redo = (): Promise<void> => enqueue(() => navigateBranches((api) => api.redo()));

/** Switches to another branch at the same virtual time. */
export const showBranch = (branch: number): Promise<void> => enqueueFor(branch, show);

/** Enqueues a task for a branch. Reopening renumbers the branches, but keeps their names and their order. */
export function enqueueFor(branch: number, task: (branch: number) => Promise<void>): Promise<void> {
  const generation = currentGeneration();
  const name = runNow().info?.branches.find(({ id }) => id === branch)?.name;
  const namesakes = () => runNow().info?.branches.filter((one) => one.name === name) ?? [];
  const index = namesakes().findIndex(({ id }) => id === branch);
  return enqueue(async () => {
    const id = isCurrent(generation) ? branch : namesakes()[index]?.id;
    if (runNow().info?.branches.some((one) => one.id === id)) await task(id!);
  });
}

export async function show(branch: number): Promise<void> {
  if (branch !== runNow().info?.branch)
    await navigateBranches((api) => api.show(branch, runOf(branch) === undefined));
}

export async function navigateBranches(request: Parameters<typeof queryEngine<RunInfo>>[0]): Promise<void> {
  const info = await whileChanging(async () => {
    const response = await queryEngine(request);
    const isEvicted =
      response !== undefined && response.keepRecords > 0 && runOf(response.branch) === undefined;
    const shown = isEvicted ? await queryEngine((api) => api.show(response.branch, true)) : response;
    return shown && (await save()) && shown;
  });
  if (info !== undefined) switchToBranch(info, playheadNow().timeUs);
  void pump();
}

/** Shows a second branch next to the current one, with the same playhead. Pass undefined to end the comparison. */
export function compareWith(branch: number | undefined): void {
  if (runNow().info === undefined || branch === undefined) useCompared.setState(emptyRun);
  else void beginComparison(branch);
}

async function beginComparison(branch: number): Promise<void> {
  const info = await whileChanging(() => queryEngine((api) => api.info(branch, runOf(branch) === undefined)));
  if (info !== undefined) {
    const run = runOf(branch) ?? newRun(info);
    cacheBranchRun(run, [...inUse(), branch]);
    useCompared.setState({ ...emptyRun, phase: "ready", info, ...toBranchSnapshot(run) });
    requestComparedFrame();
  }
  void pump();
}

export function eventDetail(index: number): Promise<EventDetail | undefined> {
  return queryEngine((api) => api.event(index));
}

/** Returns the causes of a violation in chronological order. */
export async function explainViolation({ event, witness }: CheckView): Promise<readonly StoryLine[]> {
  const response = await queryEngine((api) =>
    api.story({
      ...(event === undefined ? {} : { event }),
      ...(witness === undefined ? {} : { witness }),
    }),
  );
  return response ?? [];
}

/** Validates a scenario text and returns its errors, or undefined if the engine did not respond. */
export function checkText(text: string): Promise<readonly InputError[] | undefined> {
  return sendToEngine((api) => api.check(text));
}

export function exportRun(format: ExportFormat): Promise<ExportedFile | undefined> {
  return queryEngine((api) => api.exportRun(format));
}

/** Returns the hash of the exact state after an event in the displayed run. */
export async function stateHash(event: number): Promise<string | undefined> {
  const frame = await queryEngine((api) => api.frame({ event, hash: true }));
  return frame?.stateHash;
}

/** Shows the errors from a failed attempt to open a run. The current run stays open. */
export function showErrors(errors: readonly InputError[]): void {
  useRun.setState({ errors, rejectedSource: undefined, phase: "ready" });
}

export function dismissErrors(): void {
  useRun.setState({ errors: [], rejectedSource: undefined });
}

/** Closes the error list but leaves the rejected scenario in the editor. */
export function editRejectedScenario(): void {
  useRun.setState({ errors: [] });
}

/** Switches the UI to the engine's current branch. */
export function switchToBranch(info: RunInfo, atUs: number): void {
  if (info.branch === runNow().info?.branch) {
    useRun.setState({ info, errors: [] });
    return;
  }
  const cached = runOf(info.branch);
  const run = cached ?? forkRun(info);
  const shared = sharedRecords(info, cached);
  showRun(info, run);
  dropLostSelection(info, shared);
  unsettle(Math.min(shared, run.data.columns.length), atUs);
  settle();
  requestFrame();
}

/**
 * Returns the length of the trace prefix that is known to be identical in the displayed branch and in the branch that
 * the UI is switching to.
 *
 * @param info - Describes the branch that the UI is switching to.
 */
function sharedRecords(info: RunInfo, cached: BranchRun | undefined): number {
  const before = runNow().data?.columns;
  if (cached === undefined || before === undefined) return info.keepRecords;
  const after = cached.data.columns;
  const divergeUs = info.branches.reduce(
    (min, branch) => (branch.id === 0 ? min : Math.min(min, branch.divergeUs)),
    Infinity,
  );
  return Math.min(before.length, after.length, after.lastAt(divergeUs - 1) + 1);
}

function showRun(info: RunInfo, run: BranchRun): void {
  cacheBranchRun(run, inUse());
  const { version } = runNow();
  useRun.setState({ phase: "ready", info, ...toBranchSnapshot(run), version: version + 1, errors: [] });
}

/** Clears the selection if the selected item does not exist in the new run. */
function dropLostSelection({ nodes }: RunInfo, keepRecords: number): void {
  const now = selectionNow();
  const isLost =
    now.kind === "node"
      ? now.node >= nodes.length
      : now.kind === "group"
        ? nodes.every(({ group }) => group !== undefined && group !== now.name)
        : now.kind === "event"
          ? now.event >= keepRecords
          : now.kind !== "none" && keepRecords === 0;
  if (isLost) select({ kind: "none" });
}
