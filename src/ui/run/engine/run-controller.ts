import type { InputError, Result } from "../../../base/index.ts";
import type {
  AttemptInfo,
  AttemptsOf,
  Change,
  CheckView,
  Divergence,
  EventDetail,
  ExportedFile,
  ExportFormat,
  Followed,
  FollowOf,
  RunInfo,
  SavedRun,
  ScenarioSource,
  StoryLine,
} from "../../../session/index.ts";
import { playheadNow } from "../state/playhead-store.ts";
import { pause, resetPlayhead, settle, unsettle } from "../state/player.ts";
import { emptyRun, runNow, useCompared, useRun } from "../state/run-store.ts";
import { isHidden } from "../state/view-store.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { select, selectionNow } from "../state/selection-store.ts";
import { forgetRuns, keepRun, knownOf, newRun, runOf, takeBeginning, type BranchRun } from "./branch-runs.ts";
import {
  ask,
  currentTurn,
  isCurrent,
  newTurn,
  onEngineFailure,
  send,
  stopEngine,
  whileOpening,
} from "./link.ts";
import { offerMoreTime } from "./offer-more-time.ts";
import { askComparedFrame, askFrame, inUse, pump, whileChanging } from "./pump.ts";

/** The UI side of the session. Opens and edits scenarios, switches branches, and updates the run stores. */

onEngineFailure((message) => {
  newTurn();
  pause();
  forgetRuns();
  const event = (runNow().data?.columns.length ?? 0) - 1;
  useRun.setState({ phase: "bug", bug: { message, event } });
});

/** Opens a scenario. If it is invalid, the previous run stays open and the errors are put in the store. */
export async function openRun(source: ScenarioSource, atUs = 0): Promise<boolean> {
  return whileOpening(() => begin(source, atUs, (api) => api.open(source)));
}

/** Opens a saved run with its branches and seeks to `atUs`. */
export async function openSaved(saved: SavedRun, atUs = 0): Promise<boolean> {
  const { file, text, seed, set } = saved;
  return whileOpening(() => begin({ file, text, seed, set }, atUs, (api) => api.restore(saved)));
}

/** Serializes the open run and its branches. Returns undefined if no run is open. */
export function saveRun(): Promise<SavedRun | undefined> {
  if (runNow().info === undefined) return Promise.resolve(undefined);
  return ask((api) => api.save());
}

type Opening = (
  api: Parameters<Parameters<typeof ask>[0]>[0],
) => Promise<Result<RunInfo, readonly InputError[]>>;

async function begin(source: ScenarioSource, atUs: number, opening: Opening): Promise<boolean> {
  if (runNow().phase === "bug") stopEngine();
  if (runNow().info === undefined || runNow().phase === "bug") useRun.setState({ ...emptyRun, source });
  const opened = await whileChanging(() => send(opening));
  if (opened === undefined) return false;
  if (opened.ok) {
    newTurn();
    forgetRuns();
    useCompared.setState(emptyRun);
    useRun.setState({ ...emptyRun, source, opened: opened.value });
    put(opened.value, newRun(opened.value));
    resetPlayhead(atUs);
    askFrame();
  } else {
    useRun.setState({ errors: opened.error, refused: source, phase: "ready" });
  }
  void pump();
  return opened.ok;
}

/** Closes the run and stops the engine, so that no simulation continues in the background. */
export function closeRun(): void {
  newTurn();
  pause();
  stopEngine();
  forgetRuns();
  useRun.setState(emptyRun);
  useCompared.setState(emptyRun);
}

/** Injects a fault at the playhead. Resolves to the errors if the engine rejects it. */
export function inject(faultYaml: string): Promise<readonly InputError[]> {
  return edit({ do: "inject", atUs: Math.ceil(playheadNow().timeUs), yaml: faultYaml });
}

/**
 * Edits the scenario of the displayed run without moving the playhead. Resolves to the errors if the engine rejects the
 * edit. They are also displayed unless `showsErrors` is false.
 */
export async function edit(change: Change, showsErrors = true): Promise<readonly InputError[]> {
  if (isHidden("changes")) {
    notify({ subject: "class", text: "This run was prepared for a class and is not to be changed." });
    return [];
  }
  const { untilUs = Infinity } = runNow().info ?? {};
  if (change.do === "inject" && change.atUs >= untilUs) {
    offerMoreTime(untilUs, change, edit);
    return [];
  }
  const answer = await whileChanging(() => ask((api) => api.edit(change)));
  if (answer === undefined) {
    void pump();
    return [];
  }
  const { timeUs } = playheadNow();
  // A fault injected between two microseconds occurs at the later one, so move the playhead past it.
  const atUs = change.do === "inject" && change.atUs === Math.ceil(timeUs) ? change.atUs : timeUs;
  if (answer.ok) await turnTo(answer.value, atUs);
  else if (showsErrors) useRun.setState({ errors: answer.error });
  void pump();
  return answer.ok ? [] : answer.error;
}

export function undo(): Promise<void> {
  return goTo((api) => api.undo());
}

export function redo(): Promise<void> {
  return goTo((api) => api.redo());
}

/** Switches to another branch at the same virtual time. */
export function showBranch(branch: number): Promise<void> {
  if (branch === runNow().info?.branch) return Promise.resolve();
  return goTo((api) => api.show(branch, runOf(branch) === undefined));
}

export function renameBranch(branch: number, name: string): Promise<void> {
  return goTo((api) => api.rename(branch, name));
}

/**
 * Removes a branch and its descendants. They are first removed from the UI so that no request refers to a deleted
 * branch.
 */
export async function removeBranch(branch: number): Promise<void> {
  const { info } = runNow();
  const parent = info?.branches.find(({ id }) => id === branch)?.parent;
  if (info === undefined || parent === undefined) return;
  const gone = withThoseOf(branch, info.branches);
  const compared = useCompared.getState().info?.branch ?? -1;
  // If the UI falls back to the parent and the parent is the compared branch, there is nothing left to compare.
  if (gone.has(compared) || (gone.has(info.branch) && compared === parent)) compareWith(undefined);
  const mine = currentTurn();
  if (gone.has(info.branch)) await showBranch(parent);
  if (isCurrent(mine)) await goTo((api) => api.remove(branch));
}

/** Returns a branch and all of its descendants. Requires that parents precede their children in `branches`. */
function withThoseOf(branch: number, branches: RunInfo["branches"]): Set<number> {
  const found = new Set([branch]);
  for (const { id, parent } of branches) if (parent !== undefined && found.has(parent)) found.add(id);
  return found;
}

async function goTo(question: Parameters<typeof ask<RunInfo>>[0]): Promise<void> {
  const info = await whileChanging(async () => {
    const told = await ask(question);
    const isForgotten = told !== undefined && told.keepRecords > 0 && runOf(told.branch) === undefined;
    return isForgotten ? ask((api) => api.show(told.branch, true)) : told;
  });
  if (info !== undefined) await turnTo(info, playheadNow().timeUs);
  void pump();
}

/** Shows a second branch next to the current one, with the same playhead. Pass undefined to end the comparison. */
export function compareWith(branch: number | undefined): void {
  const { info } = runNow();
  if (info === undefined || branch === undefined) {
    useCompared.setState(emptyRun);
    return;
  }
  void beginComparison(branch);
}

async function beginComparison(branch: number): Promise<void> {
  const info = await whileChanging(() => ask((api) => api.info(branch, runOf(branch) === undefined)));
  if (info !== undefined) {
    const run = runOf(branch) ?? newRun(info);
    keepRun(run, [...inUse(), branch]);
    useCompared.setState({ ...emptyRun, phase: "ready", info, ...knownOf(run) });
    askComparedFrame();
  }
  void pump();
}

/** Returns the first event at which two branches differ, within the part simulated for both. */
export function divergence(a: number, b: number): Promise<Divergence | undefined> {
  return ask((api) => api.divergence(a, b));
}

export function eventDetail(index: number): Promise<EventDetail | undefined> {
  return ask((api) => api.event(index));
}

/** Returns the causes of a violation in chronological order. */
export async function storyOf({ event, witness }: CheckView): Promise<readonly StoryLine[]> {
  const told = await ask((api) =>
    api.story({
      ...(event === undefined ? {} : { event }),
      ...(witness === undefined ? {} : { witness }),
    }),
  );
  return told ?? [];
}

export async function attemptsOf(of: AttemptsOf): Promise<readonly AttemptInfo[]> {
  return (await ask((api) => api.attempts(of))) ?? [];
}

/** Traces an update, or all requests for a key, across nodes. Returns undefined if the engine did not respond. */
export function followed(of: FollowOf): Promise<Followed | undefined> {
  return ask((api) => api.follow(of));
}

/** Validates a scenario text and returns its errors, or undefined if the engine did not respond. */
export function checkText(text: string): Promise<readonly InputError[] | undefined> {
  return send((api) => api.check(text));
}

export function exportRun(format: ExportFormat): Promise<ExportedFile | undefined> {
  return ask((api) => api.exportRun(format));
}

/** Returns the hash of the exact state after an event in the displayed run. */
export async function stateHash(event: number): Promise<string | undefined> {
  const frame = await ask((api) => api.frame({ event, hash: true }));
  return frame?.stateHash;
}

/** Shows the errors from a failed attempt to open a run. The current run stays open. */
export function showErrors(errors: readonly InputError[]): void {
  useRun.setState({ errors, refused: undefined, phase: "ready" });
}

export function dismissErrors(): void {
  useRun.setState({ errors: [], refused: undefined });
}

/** Closes the error list but leaves the rejected scenario in the editor. */
export function correctRefused(): void {
  useRun.setState({ errors: [] });
}

/** Switches the UI to the engine's current branch. */
async function turnTo(info: RunInfo, atUs: number): Promise<void> {
  const mine = currentTurn();
  if (info.branch === runNow().info?.branch) {
    useRun.setState({ info, errors: [] });
    return;
  }
  const kept = runOf(info.branch);
  const run = kept ?? (await whileChanging(() => takeBeginning(newRun(info), info)));
  if (!isCurrent(mine)) return;
  const shared = sharedRecords(info, kept);
  put(info, run);
  dropLostSelection(info, shared);
  unsettle(Math.min(shared, run.data.columns.length), atUs);
  settle();
  askFrame();
}

/** Returns the number of leading records that the next run is guaranteed to have in common with the displayed one. */
function sharedRecords(info: RunInfo, kept: BranchRun | undefined): number {
  const before = runNow().data?.columns;
  if (kept === undefined || before === undefined) return info.keepRecords;
  const after = kept.data.columns;
  const divergeUs = info.branches.reduce(
    (least, branch) => (branch.id === 0 ? least : Math.min(least, branch.divergeUs)),
    Infinity,
  );
  return Math.min(before.length, after.length, after.lastAt(divergeUs - 1) + 1);
}

function put(info: RunInfo, run: BranchRun): void {
  keepRun(run, inUse());
  const { version } = runNow();
  useRun.setState({ phase: "ready", info, ...knownOf(run), version: version + 1, errors: [] });
}

/** Drops a selection that exists only in the previous run. */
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
