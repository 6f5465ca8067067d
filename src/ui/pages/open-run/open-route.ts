import { useEffect } from "react";
import { historyEntryState } from "../../shared/navigation/url.ts";
import { sendToEngine } from "../../run/engine/connection.ts";
import { closeRun, compareWith, openRun, showErrors } from "../../run/engine/run-controller.ts";
import {
  findScenario,
  galleryText,
  isOutage,
  readPrediction,
  scenarioFile,
  scenarioName,
  withView,
  type InitialView,
  type Prediction,
} from "../../shared/catalog/scenarios.ts";
import { beginBeforeQuestion, beginRun } from "../../views/lesson/begin-run.ts";
import { secondSideOf } from "../../../session/index.ts";
import { reopenPair } from "../../views/lesson/open-pair.ts";
import { beginLesson, commitPrediction, useLesson } from "../../run/state/lesson-store.ts";
import { tabsOf, type LinkState, type RunPosition } from "../../run/link/link-state.ts";
import { fromReadable, specifiesPosition, versionOf, viewOf } from "../../run/link/readable.ts";
import { dismiss, notify } from "../../shared/notice/notice-store.ts";
import { noFilter, setFilter } from "../../run/state/filter-store.ts";
import { runNow } from "../../run/state/run-store.ts";
import { select } from "../../run/state/selection-store.ts";
import { setView, useView, type ViewState } from "../../run/state/view-store.ts";
import { prefersReducedMotion } from "../../shared/theme/theme-store.ts";
import { defaultSelection, setRunOrigin, type OpenRequest } from "../../run/link/run-origin.ts";
import { setRouteError } from "../../shared/navigation/route-error-store.ts";
import type { RunRoute, RunUrlParams } from "../../shared/navigation/route.ts";
import { err, ok, type InputError, type Result } from "../../../base/index.ts";
import { setShareOpen } from "../../views/share/share-store.ts";
import { openedFile } from "../../views/file-import/opened-file.ts";
import type { DecodedLink } from "../../run/link/read-link.ts";
import { workAheadOfUrl } from "../../run/link/work-backup.ts";
import { pause } from "../../run/state/player.ts";
import { isEmbedded } from "../../shared/navigation/is-embedded.ts";

/**
 * Opens the run that a route names.
 *
 * - If the URL specifies a position, the run opens at that position.
 * - Otherwise, playback starts where the scenario specifies. It does not start if the user prefers reduced motion or
 *   must answer the lesson's question first.
 * - If the scenario is invalid, the previous run stays open.
 *
 * @returns False if no run was opened or the user navigated away.
 */
async function openRoute(route: RunRoute, isCanceled: () => boolean): Promise<boolean> {
  // Load the engine in parallel with the scenario. Also load the scenario parser, unless this is an unmodified gallery
  // scenario, which does not need parsing.
  void sendToEngine((api) =>
    route.page === "run" && route.set === undefined ? Promise.resolve() : api.prepare(),
  );
  const found = await resolveRoute(route);
  if (isCanceled()) return false;
  if (!found.ok) {
    if (typeof found.error === "string") setRouteError(found.error);
    else showErrors(found.error);
    return false;
  }
  const { lesson } = found.value;
  // If the opened file comes with its own lesson text, ignore any gallery scenario of the same name, so that the
  // gallery's lesson is not used instead.
  const { run } = found.value;
  const head = lesson === undefined ? found.value.entry : undefined;
  const { set = [], seed = head?.seed } = "saved" in run ? run.saved : run.source;
  // A saved run has its own text, so it can open even if the gallery's file cannot be loaded.
  const entry: OpenRequest["entry"] = head && (await withView(head).catch(() => head));
  const view = initialView(route, found.value);
  // A run of an outage with other settings, such as the fix, stands alone unless its link comes from the lesson.
  const isFromLesson = view.workspace === "lesson" || view.step !== undefined;
  const isOtherRun = entry !== undefined && isOutage(entry) && set.length > 0 && !isFromLesson;
  const request = { ...found.value, entry: isOtherRun ? { ...entry, lesson: undefined } : entry };
  const { hide } = view;
  const hidesLesson = hide?.includes("lesson") === true;
  // Under other settings, the lesson's question is asked but not graded. With another seed, it is not asked.
  const hasOriginalSeed = entry === undefined || seed === entry.seed;
  const isChanged = !hasOriginalSeed || set.length > 0 || ("saved" in run && run.saved.branches.length > 0);
  const isUnmodified = entry !== undefined && !isEmbedded && !isChanged;
  // Load the question before opening the run. Otherwise, playback could show the outcome before the question appears.
  const predict = isUnmodified ? await readPrediction(entry).catch(() => undefined) : undefined;
  if (isCanceled()) return false;
  const isFirst = runNow().info === undefined;
  if (isFirst) setView({ ...view, ...tabsOf({ ...request.position, view, selection: { kind: "none" } }) });
  // Show the lesson before the engine has opened the run, because the engine takes seconds to start on a slow machine.
  // Do not do so for a changed run, because only the engine knows its question and whether an answer can be graded.
  const showsLessonEarly = isFirst && isUnmodified && !hidesLesson;
  if (showsLessonEarly) {
    setRunOrigin(request);
    openLesson(request, predict);
  }
  const shownEarly = useView.getState();
  const isOpen =
    "saved" in run ? await openRun(run.saved, request.position?.timeUs) : await openRun(run.source);
  if (!isOpen || isCanceled()) return false;
  // The user may have chosen another step or tab while the engine was starting.
  const chosen = Object.entries(isFirst ? useView.getState() : {}).filter(
    ([key, value]) => value !== shownEarly[key as keyof ViewState],
  );
  setRunOrigin(request);
  const { info } = runNow();
  // An embedded frame shows no lesson, so clear the lesson. Otherwise, the run would pause for a question that the user
  // cannot see.
  if (isEmbedded) beginLesson(undefined, undefined, undefined);
  else if (info?.hasOwnQuestion === true)
    openLesson(info.isLessonDetached === true ? { ...request, entry: undefined } : request, info.predict);
  else if (!showsLessonEarly) openLesson(request, hasOriginalSeed ? info?.predict : undefined);
  const { atUs, isEditing } = historyEntryState();
  // The editor applies any part of the question that was typed just before a reload.
  if (isEditing === true) useLesson.setState({ isEditing });
  setFilter(noFilter);
  select(defaultSelection());
  showNotices(request);
  const position = resolvePosition(request);
  const startPosition = overrideTime(position && { ...position, view }, atUs, view);
  const tabs = tabsOf(startPosition ?? { view, selection: defaultSelection() });
  setView({ ...view, ...tabs, ...Object.fromEntries(chosen) });
  // Playback normally pauses until the user answers the lesson's question. If the lesson is hidden, the user cannot
  // answer, so mark the question as skipped.
  if (hidesLesson) commitPrediction("skipped", "");
  if (info?.pair !== undefined && secondSideOf(info) === undefined) await reopenPair();
  // Without its lesson, a pair shows both runs as a comparison.
  const second = hidesLesson ? secondSideOf(runNow().info) : undefined;
  if (second !== undefined) compareWith(second === runNow().info?.branch ? 0 : second);
  const needsPosition = startPosition !== undefined || "saved" in run;
  const positionModule = needsPosition
    ? await import("../../run/link/position.ts").catch(notifyPositionLoadFailed)
    : undefined;
  if (isCanceled()) return false;
  // The link's position and fingerprint apply only to the branch that was opened. The user may switch to an edited
  // branch before the simulation finishes.
  const isReplaced = (): boolean => isCanceled() || runNow().info?.branch !== info?.branch;
  if (startPosition !== undefined) await positionModule?.restorePosition(startPosition, isReplaced);
  else if (predict === undefined && "saved" in run && run.saved.fingerprint !== undefined)
    await positionModule?.seekToMostRelevantEvent(isReplaced);
  else if (isHome(route)) beginBeforeQuestion(entry?.view);
  else beginRun(isUnmodified ? entry.view : defaultStart(route));
  if ("saved" in run && !isReplaced()) positionModule?.compareFingerprint(run.saved.fingerprint);
  return !isCanceled();
}

/** Returns the view that the URL asks for. A tab named in the URL overrides the tab saved with the run. */
function initialView(route: RunRoute, { position, urlParams, lesson }: OpenRequest): RunPosition["view"] {
  // A saved view omits the first step, which must still replace the previous lesson's step.
  const view = { step: undefined, report: undefined, ...(position?.view ?? viewOf(urlParams ?? {})) };
  if (route.page === "new") return { ...view, workspace: "edit" };
  if (route.page === "file" && openedFile()?.isCorrected === true)
    return { ...view, workspace: "edit", editor: "yaml" };
  if (position === undefined && lesson !== undefined) return { ...view, workspace: "lesson" };
  const { workspace } = viewOf("workspace" in route ? { workspace: route.workspace } : {});
  return workspace === undefined
    ? view
    : { ...view, workspace, ...("report" in route && { report: route.report }) };
}

/** Opens the lesson and restores the user's previous answer, if any. A link to a later step skips the question. */
function openLesson(
  { entry, lesson, position, urlParams }: OpenRequest,
  predict: Prediction | undefined,
): void {
  beginLesson(entry, lesson, predict);
  const { step = "setup" } = position?.view ?? viewOf(urlParams ?? {});
  const isPastQuestion = step !== "setup" && step !== "predict";
  const { answer = isPastQuestion ? "skipped" : undefined, reason = "" } = historyEntryState();
  if (answer !== undefined) commitPrediction(answer, reason);
}

function isHome(route: RunRoute): boolean {
  return route.page === "run" && route.isFirst && !isEmbedded;
}

/**
 * Returns where playback starts for a custom or edited scenario. Undefined means time 0.
 *
 * If the user prefers reduced motion, playback stays paused. At time 0 there is no load to see yet, so the scenario
 * builder opens at 5 s for that user.
 */
function defaultStart({ page }: RunRoute): InitialView | undefined {
  return page === "new" && prefersReducedMotion() ? { from: "5s" } : undefined;
}

function notifyPositionLoadFailed(): undefined {
  notify({
    subject: "link",
    text: "The position in the run could not be loaded. Reload when you are back online.",
  });
}

/** Overrides the position in the URL with `atUs`, the time that playback had reached when the user left. */
function overrideTime(
  startPosition: RunPosition | undefined,
  atUs: number | undefined,
  view: RunPosition["view"],
): RunPosition | undefined {
  if (atUs === undefined) return startPosition;
  const { event: _, stateHash: __, ...rest } = startPosition ?? { selection: defaultSelection(), view };
  return { ...rest, timeUs: atUs };
}

function resolvePosition({ position, urlParams }: OpenRequest): RunPosition | undefined {
  if (urlParams === undefined || !specifiesPosition(urlParams)) return position;
  const nodes = runNow().info?.nodes.map(({ name }) => name) ?? [];
  const read = fromReadable(urlParams, { nodes, selection: defaultSelection() });
  if (read.ok) return read.value;
  notify({ subject: "link", text: `Part of this link cannot be used: ${read.error}.` });
  return position;
}

/** Shows the notices from opening this run and dismisses those from the previous run. */
function showNotices({ notice, urlParams }: OpenRequest): void {
  for (const subject of ["link", "engine", "result"]) dismiss(subject);
  const { info } = runNow();
  if (notice !== undefined) notify({ subject: "link", text: notice });
  const currentVersion = versionOf(info?.engine ?? "");
  const engineNotice =
    urlParams?.v === undefined || urlParams.v === currentVersion
      ? info?.notice
      : `This link was created with engine ${urlParams.v}. This page uses engine ${currentVersion}, so the run may differ.`;
  if (engineNotice !== undefined) notify({ subject: "engine", text: engineNotice });
}

/**
 * Resolves a route to the run to open. The error is a message if the run does not exist or the URL is malformed, or a
 * list of errors with source locations if a file is invalid.
 */
async function resolveRoute(route: RunRoute): Promise<Result<OpenRequest, string | readonly InputError[]>> {
  const backup = workAheadOfUrl();
  if (backup) return fromLinkState(ok({ state: backup.state }), backup.savedId);
  switch (route.page) {
    case "run":
      return fromGallery(route);
    case "file":
      return fromOpenedFile();
    case "new": {
      const { TEMPLATES } = await import("../../views/build/templates.ts");
      const { text } = TEMPLATES.find(({ name }) => name === route.template) ?? {};
      const names = TEMPLATES.map(({ name }) => name).join(", ");
      if (text === undefined)
        return err(`There is no template "${route.template}". The templates are: ${names}`);
      return ok({
        run: { source: { file: `${route.template}.yaml`, text } },
        entry: undefined,
        lesson: undefined,
      });
    }
    case "link": {
      const { readLink } = await import("../../run/link/read-link.ts");
      return fromLinkState(await readLink(route.packed, galleryText));
    }
    case "saved": {
      const { loadStoredRun } = await import("../../run/saved-runs/load-stored-run.ts");
      return fromLinkState(await loadStoredRun(route.id), route.id);
    }
    case "exercise":
      return (await import("../../views/exercises/open-exercise.ts")).resolveExercise(route.id);
  }
}

async function fromGallery(route: RunUrlParams): Promise<Result<OpenRequest, string>> {
  const file = await scenarioFile(route.name);
  if (file === undefined) return err(`There is no scenario "${route.name}"`);
  const { seed, set } = route;
  const settings = { ...(seed === undefined ? {} : { seed }), ...(set === undefined ? {} : { set }) };
  // Without `data`, the session validates the scenario in full, so that its author sees all errors.
  const data = import.meta.env.DEV ? undefined : file.data;
  return ok({
    run: { source: { ...file, data, ...settings } },
    urlParams: route,
    entry: findScenario(route.name),
    lesson: undefined,
  });
}

async function fromOpenedFile(): Promise<Result<OpenRequest, string | readonly InputError[]>> {
  const opened = openedFile();
  if (opened === undefined) return err("The file is no longer loaded. Open it again");
  const { file, text, lesson } = opened;
  const { readFile } = await import("../../run/link/run-file.ts");
  const read = readFile(text, file);
  if (read === undefined) return ok({ run: { source: { file, text } }, entry: undefined, lesson });
  return read.ok ? ok({ lesson, ...fromSavedRun(read.value) }) : read;
}

function fromLinkState(read: Result<DecodedLink, string>, savedId?: string): Result<OpenRequest, string> {
  if (!read.ok) return read;
  const { state, notice } = read.value;
  return ok({
    lesson: undefined,
    ...fromSavedRun(state),
    ...(notice === undefined ? {} : { notice }),
    ...(savedId === undefined ? {} : { savedId }),
  });
}

function fromSavedRun({
  run,
  ...rest
}: Partial<LinkState> & Pick<LinkState, "run">): Omit<OpenRequest, "lesson"> {
  return { ...rest, run: { saved: run }, entry: findScenario(scenarioName(run.file) ?? "") };
}

/**
 * Opens the run for a route and keeps the URL in sync, except in an embedded frame, whose URL belongs to the host page.
 * Stops the engine on unmount.
 */
export function useOpenRoute(route: RunRoute, visit: number): void {
  useEffect(() => {
    let isCanceled = false;
    let stopSync = (): void => {};
    useLesson.setState({ isOpening: true });
    void openRoute(route, () => isCanceled).then(async (isOpen) => {
      if (!isCanceled) useLesson.setState({ isOpening: false });
      if (!isOpen || isEmbedded) return;
      // The home page keeps its URL.
      if (isHome(route)) return offerUnsaved(() => isCanceled);
      // If this module fails to load, the UI still works but the URL is not updated.
      const syncModule = await import("./sync-url.ts").catch(() => undefined);
      if (!isCanceled && syncModule !== undefined) stopSync = syncModule.syncUrl();
    });
    return () => {
      isCanceled = true;
      stopSync();
      setShareOpen(false);
      pause();
    };
    // `visit` increments on every navigation, so `route` cannot change without it.
    // oxlint-disable-next-line react/exhaustive-deps
  }, [visit]);
  useEffect(() => closeRun, []);
}

/** Offers to restore an autosaved run. A user who arrives without a run URL may have closed a tab by accident. */
async function offerUnsaved(hasLeft: () => boolean): Promise<void> {
  const offer = await import("../../run/saved-runs/offer-unsaved.ts").catch(() => undefined);
  await offer?.offerUnsaved(hasLeft);
}
