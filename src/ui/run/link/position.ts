import { compareWith, stateHash } from "../engine/run-controller.ts";
import { setBookmarks, useBookmarks } from "../state/bookmarks-store.ts";
import { notify } from "../../shared/notice/notice-store.ts";
import { mostRelevantEvent } from "../../../session/index.ts";
import { filterNow, noFilter, setFilter } from "../state/filter-store.ts";
import { goToEvent, resetPlayhead, seek, seekEvent } from "../state/player.ts";
import { playheadNow } from "../state/playhead-store.ts";
import { runNow, useCompared, useRun, type RunState } from "../state/run-store.ts";
import { select, selectionNow, type Selection } from "../state/selection-store.ts";
import { setView, useView } from "../state/view-store.ts";
import { tabsOf, type SavedViewState, type RunPosition } from "./link-state.ts";

/** Captures the user's position in the open run. */
export function capturePosition(): RunPosition {
  const { event, timeUs, seenUs } = playheadNow();
  const {
    workspace,
    tab,
    inspector,
    editor,
    isFollowing,
    fromUs,
    spanUs,
    models,
    report,
    step,
    course,
    hide,
    group,
  } = useView.getState();
  // While the diagram scrolls with the playhead, the diagram's left edge (`fromUs`) is computed from the playhead's
  // time and need not be saved.
  const view: SavedViewState = {
    tab,
    isFollowing,
    fromUs: isFollowing ? 0 : fromUs,
    spanUs,
    ...(models === undefined ? {} : { models }),
    // In class mode, `report` also makes the Report tab available, so it is kept in the other tabs.
    ...(report === undefined || (workspace !== "report" && hide === undefined) ? {} : { report }),
    ...(step === undefined || workspace !== "lesson" ? {} : { step }),
    ...(course === undefined ? {} : { course }),
    ...(hide === undefined ? {} : { hide }),
    ...(group === undefined ? {} : { group }),
  };
  const compared = comparedBranchIndex();
  const selection = selectionNow();
  // Omitting the tabs that the position implies keeps links short.
  const implied = tabsOf({ view, selection, ...(compared === undefined ? {} : { compared }) });
  const filter = filterNow();
  const { marks } = useBookmarks.getState();
  return {
    event,
    timeUs: Math.floor(timeUs),
    ...(Math.floor(seenUs) > Math.floor(timeUs) ? { seenUs: Math.floor(seenUs) } : {}),
    selection,
    view: {
      ...view,
      ...(workspace === "run" && implied.workspace === "run" ? {} : { workspace }),
      ...(inspector === implied.inspector ? {} : { inspector }),
      ...(editor === implied.editor ? {} : { editor }),
    },
    ...(JSON.stringify(filter) === JSON.stringify(noFilter) ? {} : { filter }),
    ...(marks.length === 0 ? {} : { marks }),
    ...(compared === undefined ? {} : { compared }),
  };
}

/**
 * Restores a position once the simulation has reached it. Stops early if the run is closed first. Leaves the view alone,
 * because the user can already have changed it.
 */
export async function restorePosition(position: RunPosition, isCanceled: () => boolean): Promise<void> {
  const { selection, timeUs, seenUs = timeUs, event = -1, compared } = position;
  setFilter(position.filter ?? noFilter);
  setBookmarks(position.marks ?? []);
  // Simulating up to the position can take seconds, so show the target time meanwhile.
  if (runNow().computedUs < timeUs) resetPlayhead(timeUs);
  const lastEvent = selection.kind === "event" ? Math.max(event, selection.event) : event;
  await waitForRun(({ data, computedUs, done, budget, phase }) => {
    if (isCanceled() || data === undefined || phase === "bug") return true;
    return done || budget !== undefined || (computedUs >= seenUs && data.columns.length > lastEvent);
  });
  const { data, info } = runNow();
  if (isCanceled() || data === undefined || info === undefined) return;
  if (seenUs > timeUs) seek(seenUs);
  seek(timeUs);
  if (position.event !== undefined && playheadNow().event !== event) seekEvent(event);
  // Selecting switches the inspector's tab, so keep the one that the link or the user chose.
  const { inspector } = useView.getState();
  select(selectionExists(selection) ? selection : { kind: "none" });
  setView({ inspector });
  const comparedBranch = compared === undefined ? undefined : info.branches[compared];
  if (comparedBranch !== undefined) compareWith(comparedBranch.id);
  // A lesson holds the playhead at its unanswered question, where the state is a different one.
  const isHeldBack = timeUs > playheadNow().gateUs;
  if (position.stateHash !== undefined && !isHeldBack) await compareState(position.stateHash, isCanceled);
}

/**
 * Waits until the run has been checked, and then seeks to the first violation, or else to the last role change or
 * fault. Does nothing if the user has already moved the playhead.
 */
export async function seekToMostRelevantEvent(isCanceled: () => boolean): Promise<void> {
  await waitForRun(
    ({ report, budget, phase }) => (report ?? budget) !== undefined || phase === "bug" || isCanceled(),
  );
  const { data, report } = runNow();
  const event = data === undefined ? -1 : mostRelevantEvent(data, report);
  if (!isCanceled() && playheadNow().event < 0 && event >= 0) goToEvent(event);
}

/** Warns if the locally computed state differs from the state that the link was created from. */
async function compareState(expected: string, isCanceled: () => boolean): Promise<void> {
  const found = await stateHash(playheadNow().event);
  if (found === undefined || isCanceled()) return;
  if (found !== expected)
    notify({
      subject: "result",
      text: `This state differs from the one that was shared: found ${found}, expected ${expected}.`,
    });
}

/** Warns if the run's fingerprint differs from `expected` once the simulation is complete. */
export function compareFingerprint(expected: string | undefined): void {
  const branch = runNow().info?.branch;
  if (expected === undefined) return;
  void waitForRun(({ info, fingerprint }) => info?.branch !== branch || fingerprint !== undefined).then(
    ({ info, fingerprint }) => {
      const text = `This run differs from the one that was shared: found ${fingerprint}, expected ${expected}.`;
      if (info?.branch === branch && fingerprint !== expected) notify({ subject: "result", text });
    },
  );
}

/** Resolves to the first state of the run that meets a condition. */
function waitForRun(isMet: (run: RunState) => boolean): Promise<RunState> {
  return new Promise((resolve) => {
    if (isMet(runNow())) return resolve(runNow());
    const unsubscribe = useRun.subscribe((run) => {
      if (!isMet(run)) return;
      unsubscribe();
      resolve(run);
    });
  });
}

function selectionExists(selection: Selection): boolean {
  const { info, data } = runNow();
  const nodes = info?.nodes.length ?? 0;
  switch (selection.kind) {
    case "none":
      return true;
    case "node":
      return selection.node < nodes;
    case "group":
      return info?.nodes.some(({ group }) => group === selection.name) === true;
    case "link":
      return selection.from < nodes && selection.to < nodes;
    case "event":
      return selection.event < (data?.columns.length ?? 0);
    case "operation":
      return selection.index < (data?.operations.all.length ?? 0);
  }
}

/**
 * During a side-by-side comparison of two branches, returns the second branch's index in the list of branches. Saved
 * runs refer to a branch by this index instead of by its ID. Returns undefined if there is no comparison.
 */
function comparedBranchIndex(): number | undefined {
  const compared = useCompared.getState().info?.branch;
  const index = runNow().info?.branches.findIndex(({ id }) => id === compared) ?? -1;
  return compared === undefined || index < 0 ? undefined : index;
}
