import { firstScenario } from "../../shared/catalog/scenarios.ts";
import { useLesson } from "../../run/state/lesson-store.ts";
import { keepUnsaved } from "../../run/saved-runs/autosave.ts";
import { useMarks } from "../../run/state/marks-store.ts";
import {
  entryNote,
  isAtOwnAddress,
  replaceAddress,
  visitNow,
  type EntryNote,
} from "../../shared/navigation/address.ts";
import { keptHash, parseRoute, runHash } from "../../shared/navigation/route.ts";
import { useFilter } from "../../run/state/filter-store.ts";
import { playheadNow, usePlayhead } from "../../run/state/playhead-store.ts";
import { runNow, useCompared, useRun, type RunState } from "../../run/state/run-store.ts";
import { useSelection } from "../../run/state/selection-store.ts";
import { useView } from "../../run/state/view-store.ts";
import type { LinkState } from "../../run/link/link-state.ts";
import { addressOf, editedNow, stateNow } from "../../run/link/state-now.ts";
import { LONGEST_LINK } from "../../run/link/write-link.ts";

/** The page must have been still for so long. Browsers allow a few changes of the address a second. */
const STILL_MS = 600;
/** The least time between the addresses of two edits: who drags a slider makes many. */
const EDIT_MS = 300;

/**
 * Keeps the address where the reader is, so that reloading, coming back and copying it lead there; and keeps what was
 * edited in the browser. An edit is written at once, the place in the run when the page is still. While the run plays,
 * only the time and the answer are noted. Ends with the function that it returns.
 */
export function followAddress(): () => void {
  const visit = visitNow();
  const treeAsOpened = treeNow();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let editTimer: ReturnType<typeof setTimeout> | undefined;
  let editMs = -EDIT_MS;
  let isEnded = false;
  let notedMs = 0;

  const write = async (isEdit: boolean): Promise<void> => {
    const { phase, info } = runNow();
    // An opening begins anew with a reload.
    const isOpening = useLesson.getState().opening !== undefined;
    const isMoving = playheadNow().isPlaying && !isEdit;
    if (isEnded || isMoving || isOpening || phase !== "ready" || info === undefined) return;
    const state = await (isEdit ? editedNow() : stateNow());
    const written = state && (await whereIs(state, treeNow() !== treeAsOpened));
    if (isEnded || visitNow() !== visit || !isAtOwnAddress()) return;
    if (written === undefined) return schedule();
    // An address that was typed or clicked, and still leads here, stays as it is.
    const hash = written.hash === asWritten(visit.hash) ? visit.hash : written.hash;
    replaceAddress(hash, written.note);
  };
  /** One after the other: an older state must not come after a newer one. */
  let last = Promise.resolve();
  const writeNext = (isEdit: boolean): void => {
    // A browser that cannot write a link leaves the address as it is.
    last = last.then(() => write(isEdit)).catch(() => undefined);
  };
  // Beforehand: once the reader has left, the entry of the browser's history is another one.
  const noteWhilePlaying = (): void => {
    const { isPlaying, timeUs } = playheadNow();
    const { opening, answer, reason } = useLesson.getState();
    const isDue = isPlaying && opening === undefined && performance.now() - notedMs >= STILL_MS;
    if (!isDue || runNow().phase !== "ready" || visitNow() !== visit || !isAtOwnAddress()) return;
    notedMs = performance.now();
    const answered = answer === undefined ? {} : { answer, reason };
    replaceAddress(location.hash, { ...entryNote(), ...answered, atUs: Math.floor(timeUs) });
  };
  const schedule = (): void => {
    noteWhilePlaying();
    clearTimeout(timer);
    if (!isEnded) timer = setTimeout(writeNext, STILL_MS, false);
  };
  const onEdit = (): void => {
    editTimer ??= setTimeout(
      () => {
        editTimer = undefined;
        editMs = performance.now();
        writeNext(true);
      },
      editMs + EDIT_MS - performance.now(),
    );
  };
  const stores = [usePlayhead, useSelection, useView, useFilter, useMarks, useLesson];
  // What is only computed further leads nowhere else.
  const onRun = (now: RunState, before: RunState): void => {
    const isNews = now.info !== before.info || now.phase !== before.phase;
    if (isNews || now.fingerprint !== before.fingerprint) schedule();
  };
  const stops = [
    ...stores.map((store) => store.subscribe(schedule)),
    useRun.subscribe(onRun),
    // The engine tells of a run anew when it was changed, or another branch is shown.
    useRun.subscribe((now, before) => now.info !== before.info && onEdit()),
    useCompared.subscribe(onRun),
  ];
  // The address of a file does not survive a reload, so it cannot wait until playback stops.
  if (parseRoute(visit.hash, "").page === "file") writeNext(true);
  schedule();
  return () => {
    isEnded = true;
    clearTimeout(timer);
    clearTimeout(editTimer);
    for (const stop of stops) stop();
  };
}

/** What was edited is kept in the browser as well; what is too long for an address is only there, and named in it. */
async function whereIs(
  state: LinkState,
  isEdited: boolean,
): Promise<{ readonly hash: string; readonly note: EntryNote }> {
  const link = await addressOf(state);
  const isLong = link.length > LONGEST_LINK;
  const unsaved = isEdited || isLong ? await keepUnsaved(state) : entryNote().unsaved;
  const { answer, reason } = useLesson.getState();
  const { models, hide } = useView.getState();
  const note = {
    ...(unsaved === undefined ? {} : { unsaved }),
    ...(hide === undefined ? {} : { classHash: entryNote().classHash ?? visitNow().hash }),
    ...(answer === undefined ? {} : { answer, reason }),
    ...(models === undefined ? {} : { models, isAbove: entryNote().isAbove === true }),
  };
  return { hash: isLong && unsaved !== undefined ? keptHash(unsaved) : link, note };
}

/** As the page itself would write an address that names a run. */
function asWritten(hash: string): string {
  const route = parseRoute(hash, firstScenario?.name ?? "");
  return route.page === "lab" ? runHash(route) : hash;
}

/** Another text when something was edited. */
function treeNow(): string {
  return JSON.stringify(
    runNow().info?.branches.map(({ name, parent, what, seed }) => [name, parent, what, seed]),
  );
}
