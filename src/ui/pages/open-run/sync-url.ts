import { firstScenario } from "../../shared/catalog/scenarios.ts";
import { useLesson } from "../../run/state/lesson-store.ts";
import { autosaveRun, findStoredRun, lessonHashOf } from "../../run/saved-runs/stored-runs.ts";
import { replaceLesson } from "../../views/courses/course-storage.ts";
import { useBookmarks } from "../../run/state/bookmarks-store.ts";
import {
  beforeLeaving,
  historyEntryState,
  isUrlInSync,
  replaceUrl,
  visitNow,
  type HistoryEntryState,
} from "../../shared/navigation/url.ts";
import { storedRunHash, parseRoute, runHash } from "../../shared/navigation/route.ts";
import { useFilter } from "../../run/state/filter-store.ts";
import { playheadNow, usePlayhead } from "../../run/state/playhead-store.ts";
import { runNow, useCompared, useRun, type RunState } from "../../run/state/run-store.ts";
import { useSelection } from "../../run/state/selection-store.ts";
import { useView } from "../../run/state/view-store.ts";
import type { LinkState } from "../../run/link/link-state.ts";
import {
  shortestHashFor,
  captureEditedState,
  captureLinkState,
  toLinkState,
} from "../../run/link/capture-state.ts";
import { currentRunOrigin } from "../../run/link/run-origin.ts";
import { flushEdits } from "../../run/engine/connection.ts";
import { lastSavedRun, saveRun } from "../../run/engine/run-controller.ts";
import { capturePosition } from "../../run/link/position.ts";
import { backUpWork, workAheadOfUrl } from "../../run/link/work-backup.ts";
import { MAX_LINK_LENGTH } from "../../run/link/write-link.ts";

/** Debounce delay for URL updates. Browsers allow only a few updates per second. */
const DEBOUNCE_MS = 600;
/** Minimum interval between URL updates caused by edits. Dragging a slider produces many edits. */
const MIN_EDIT_INTERVAL_MS = 300;
const TAB_KEYS = ["workspace", "tab", "editor", "report", "step"] as const;

/**
 * Keeps the URL in sync with the UI so that reloading, navigating back, or copying the URL restores the current state.
 * Also autosaves edits in the browser.
 *
 * - Edits are backed up synchronously, and written to the URL as soon as possible.
 * - The position in the run is written once the UI is idle.
 * - During playback, only the time and the user's prediction are recorded, in the browser's history entry.
 * - A navigation waits until pending edits are applied and autosaved, so that the next page sees them.
 *
 * @returns A function that stops syncing.
 */
export function syncUrl(): () => void {
  const visit = visitNow();
  const isUrlBehind = workAheadOfUrl() !== undefined || runNow().info?.text !== runNow().opened?.text;
  const workAsOpened = isUrlBehind ? "" : serializeWork();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let editTimer: ReturnType<typeof setTimeout> | undefined;
  let lastEditMs = -MIN_EDIT_INTERVAL_MS;
  let isEnded = false;
  let lastRecordedMs = 0;
  let editCount = 0;
  let wasEdited = false;
  let { unsaved } = historyEntryState();
  let autosavedWork = workAsOpened;
  let lastAutosave = Promise.resolve();
  // The history entry gets its ID now, because it cannot be changed once the user has left it.
  const workId = Date.now();
  if (isUrlInSync()) replaceUrl(location.hash, { ...historyEntryState(), workId });

  const savedId = (): string | undefined => unsaved ?? currentRunOrigin().savedId;
  const backUp = (hash?: string): void => {
    wasEdited ||= serializeWork() !== workAsOpened;
    const state = wasEdited && visitNow() === visit && captureAppliedEdits();
    if (state) backUpWork({ workId, state, hash, savedId: savedId() });
  };
  const autosave = (state: LinkState, work: string): Promise<void> =>
    (lastAutosave = lastAutosave.then(async () => {
      const before = await courseLessonOf(savedId());
      unsaved = await autosaveRun(state, savedId());
      const after = await courseLessonOf(unsaved);
      // The author may also have opened the lesson from the course, by its link.
      const opened = useLesson.getState().isEditing && visit.hash.startsWith("#/x/") ? visit.hash : undefined;
      if (after?.hash !== undefined) replaceLesson([before?.hash, opened], after.hash, after.title);
      autosavedWork = work;
    }));
  beforeLeaving(async () => {
    await flushEdits();
    await lastAutosave;
    const state = !isEnded && serializeWork() !== autosavedWork && captureAppliedEdits();
    if (state) await autosave(state, serializeWork()).then(() => backUp());
  });
  const isCurrent = (): boolean => !isEnded && visitNow() === visit && isUrlInSync();
  const write = async (isEdit: boolean): Promise<void> => {
    const { phase, info } = runNow();
    const isMoving = playheadNow().isPlaying && !isEdit;
    if (isEnded || isMoving || phase !== "ready" || info === undefined) return;
    const editsBefore = editCount;
    const work = serializeWork();
    const state = await (isEdit ? captureEditedState() : captureLinkState());
    if (state === undefined) return schedule();
    const link = await shortestHashFor(state);
    const isLong = link.length > MAX_LINK_LENGTH;
    if (isCurrent() && (isLong || work !== workAsOpened || work !== autosavedWork))
      await autosave(state, work);
    if (!isCurrent()) return;
    // If the link would be too long, the fragment refers to the autosaved run instead.
    const written = isLong && unsaved !== undefined ? storedRunHash(unsaved) : link;
    // If the URL that the user typed or clicked already describes the current state, keep its spelling instead of
    // rewriting it in canonical form.
    const hash = written === canonicalHash(visit.hash) ? visit.hash : written;
    replaceUrl(hash, { ...captureEntryState(), ...(unsaved === undefined ? {} : { unsaved }), workId });
    if (editCount === editsBefore) backUp(location.hash);
  };
  /** Serializes writes so that an older state never overwrites a newer one. */
  let lastWrite = Promise.resolve();
  const writeNext = (isEdit: boolean): void => {
    // If the browser cannot encode a link, leave the URL unchanged.
    lastWrite = lastWrite.then(() => write(isEdit)).catch(() => undefined);
  };
  // Record the position during playback, but not after the user has navigated away, because that would overwrite
  // another page's history entry.
  const recordPlaybackPosition = (): void => {
    const { isPlaying, timeUs } = playheadNow();
    const { answer, reason } = useLesson.getState();
    const isDue = isPlaying && performance.now() - lastRecordedMs >= DEBOUNCE_MS;
    if (!isDue || runNow().phase !== "ready" || !isCurrent()) return;
    lastRecordedMs = performance.now();
    const answered = answer === undefined ? {} : { answer, reason };
    replaceUrl(location.hash, { ...historyEntryState(), ...answered, atUs: Math.floor(timeUs) });
  };
  const schedule = (): void => {
    recordPlaybackPosition();
    clearTimeout(timer);
    if (!isEnded) timer = setTimeout(writeNext, DEBOUNCE_MS, false);
  };
  const onEdit = (): void => {
    editCount++;
    backUp();
    editTimer ??= setTimeout(
      () => {
        editTimer = undefined;
        lastEditMs = performance.now();
        writeNext(true);
      },
      lastEditMs + MIN_EDIT_INTERVAL_MS - performance.now(),
    );
  };
  const stores = [usePlayhead, useSelection, useView, useFilter, useBookmarks, useLesson];
  // Simulation progress alone does not change the URL.
  const onRun = (now: RunState, before: RunState): void => {
    const hasChanged = now.info !== before.info || now.phase !== before.phase;
    if (hasChanged || now.fingerprint !== before.fingerprint) schedule();
  };
  const unsubscribers = [
    ...stores.map((store) => store.subscribe(schedule)),
    useRun.subscribe(onRun),
    // The engine sends new run info after an edit or a branch switch.
    useRun.subscribe((now, before) => now.info !== before.info && onEdit()),
    // A reload restores the tab even if playback never pauses.
    useView.subscribe((now, before) => TAB_KEYS.some((key) => now[key] !== before[key]) && onEdit()),
    useLesson.subscribe(({ isEditing, text }, before) => {
      if (isEditing && text !== before.text) onEdit();
      if (isEditing !== before.isEditing && isCurrent())
        replaceUrl(location.hash, { ...historyEntryState(), isEditing });
    }),
    useCompared.subscribe(onRun),
  ];
  // The URL of a local file does not contain the file, so write one that does right away, even during playback.
  if (isUrlBehind || parseRoute(visit.hash, "").page === "file") onEdit();
  // The backup of a lesson's text needs a serialized run.
  void saveRun();
  schedule();
  return () => {
    isEnded = true;
    beforeLeaving(undefined);
    clearTimeout(timer);
    clearTimeout(editTimer);
    for (const stop of unsubscribers) stop();
  };
}

/** Returns the link and title of a saved lesson. A failure must not stop autosaving. */
async function courseLessonOf(id?: string): Promise<{ hash: string | undefined; title: string } | undefined> {
  const found = id === undefined ? undefined : await findStoredRun(id);
  const run = found?.ok === true ? found.value : undefined;
  return run && { hash: await lessonHashOf(run).catch(() => undefined), title: run.title };
}

/** Captures the work without waiting for the engine. */
function captureAppliedEdits(): LinkState | undefined {
  const run = lastSavedRun();
  if (run === undefined || runNow().info === undefined) return undefined;
  const { event: _, ...position } = capturePosition();
  return toLinkState(run, position);
}

function captureEntryState(): HistoryEntryState {
  const { answer, reason, isEditing } = useLesson.getState();
  const { models, hide } = useView.getState();
  return {
    ...(isEditing && { isEditing }),
    ...(hide === undefined ? {} : { classHash: historyEntryState().classHash ?? visitNow().hash }),
    ...(answer === undefined ? {} : { answer, reason }),
    ...(models === undefined ? {} : { models, isAbove: historyEntryState().isAbove === true }),
  };
}

/** Returns the canonical form of a URL fragment that names a run. */
function canonicalHash(hash: string): string {
  const route = parseRoute(hash, firstScenario?.name ?? "");
  return route.page === "run" ? runHash(route) : hash;
}

/** Serializes the scenario, its branches and the lesson's text so that edits can be detected by comparison. */
function serializeWork(): string {
  const tree = runNow().info?.branches.map(({ name, parent, seed }) => [name, parent, seed]);
  return JSON.stringify([tree, runNow().info?.text, currentRunOrigin().lesson]);
}
