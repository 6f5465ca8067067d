import {
  pathTo,
  squashBranches,
  toLessonRun,
  withPath,
  type RunInfo,
  type SavedRun,
} from "../../../session/index.ts";
import type { LinkState } from "../../run/link/link-state.ts";
import { currentRunOrigin } from "../../run/link/run-origin.ts";
import { scenarioName } from "../../shared/catalog/scenarios.ts";
import { differsFromLesson } from "../common/lesson-run.ts";

/** Returns the state with the run that the lesson was written for, or undefined if it already shows that run. */
export function withLessonRun(state: LinkState, info: RunInfo): LinkState | undefined {
  const hasLesson = (info.predict ?? state.lesson ?? currentRunOrigin().entry) !== undefined;
  if (!hasLesson || !differsFromLesson(info)) return undefined;
  const run = toLessonRun(state.run, info, currentRunOrigin().entry?.seed);
  // Events are numbered differently in that run, so only the time carries over.
  const { timeUs, view } = state.position;
  return withoutOtherBranches(
    { ...state, run, position: { timeUs, view, selection: { kind: "none" } } },
    { ...info, ...info.questionWrittenFor },
  );
}

/** Returns whether a link omits the gallery lesson's question, as it does if the main branch has another seed. */
export function dropsQuestion({ seed }: SavedRun, { hasOwnQuestion }: RunInfo): boolean {
  const { entry } = currentRunOrigin();
  return entry !== undefined && hasOwnQuestion !== true && seed !== entry.seed;
}

export function withoutOtherBranches(state: LinkState, info: RunInfo): LinkState {
  const { compared: _, ...position } = state.position;
  return {
    ...state,
    position,
    run: onlyShownBranch(state.run, info, currentRunOrigin().entry !== undefined),
  };
}

/**
 * Returns a copy of a saved run for sharing. It keeps only the edits that produced the displayed branch.
 *
 * Edits made before the lesson's question was written (or all edits, if there is no question) are merged into the
 * scenario's text. If the run uses a gallery lesson, they are merged into one branch instead, because the lesson
 * belongs to the original text.
 *
 * Edits made after the question was written are always stored as branches. The app can then tell that the settings have
 * changed, and avoids grading students against an answer that may no longer be correct.
 */
export function onlyShownBranch(run: SavedRun, info: RunInfo, hasGalleryLesson: boolean): SavedRun {
  if (run.shown === 0) return { ...run, branches: [] };
  const base = (info.predict === undefined ? undefined : info.questionWrittenFor) ?? info;
  const before = pathTo(
    run,
    info.branches.findIndex(({ id }) => id === base.branch),
  );
  const after = pathTo(run, run.shown).slice(before.length);
  if (hasGalleryLesson && info.isLessonDetached !== true)
    return withPath(run, [...squashBranches(before), ...squashBranches(after)]);
  // The app finds a gallery lesson by file name. That lesson does not apply to this run, so rename the file if it has a
  // gallery scenario's name.
  const file = scenarioName(run.file) === undefined ? run.file : "scenario.yaml";
  const source = before.length === 0 ? {} : { text: base.text, seed: base.seed, set: [] };
  // Do not merge the edits in `after`, which were made after the lesson's question was written. One edit might change
  // the title and another the systems. The app would mistake a single branch with both changes for a new scenario with
  // its own question, and would grade answers against the outdated question.
  return withPath({ ...run, file, ...source }, after);
}
