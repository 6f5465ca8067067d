import { isEmbedded } from "../../shared/navigation/is-embedded.ts";
import { send } from "../../run/engine/link.ts";
import { openRun, openSaved, showErrors } from "../../run/engine/run-controller.ts";
import { readPrediction, type GalleryHead, type Prediction } from "../../shared/catalog/scenarios.ts";
import { announceRun, beginRun } from "../../views/lesson/begin-run.ts";
import { beginLesson, commitPrediction } from "../../run/state/lesson-store.ts";
import { usualView, type Place } from "../../run/link/link-state.ts";
import { fromReadable, namesPlace, prepared, versionOf } from "../../run/link/readable.ts";
import { dismiss, notify } from "../../shared/notice/notice-store.ts";
import { noFilter, setFilter } from "../../run/state/filter-store.ts";
import { runNow } from "../../run/state/run-store.ts";
import { select } from "../../run/state/selection-store.ts";
import { setView } from "../../run/state/view-store.ts";
import { prefersReducedMotion } from "../../shared/theme/theme-store.ts";
import { entryNote } from "../../shared/navigation/address.ts";
import { setOpening, usualSelection, type Opening } from "../../run/link/opened.ts";
import { openingOf } from "./opening.ts";
import { refuse } from "../../shared/navigation/refusal-store.ts";
import type { LabRoute } from "../../shared/navigation/route.ts";

/**
 * Opens the run that a route names, at the position in the URL. If the URL has no position, playback starts where the
 * scenario specifies, unless the user prefers reduced motion or must make a prediction first. If the scenario is
 * invalid, the previous run stays open.
 *
 * @returns False if no run was opened or the user navigated away.
 */
export async function openRoute(route: LabRoute, isLeft: () => boolean): Promise<boolean> {
  // Load the engine in parallel with the scenario. Also load the parser, which only unmodified gallery scenarios do not
  // need.
  void send((api) => (route.page === "lab" && route.set === undefined ? Promise.resolve() : api.prepare()));
  const found = await openingOf(route);
  if (isLeft()) return false;
  if (!found.ok) {
    if (typeof found.error === "string") refuse(found.error);
    else showErrors(found.error);
    return false;
  }
  const { lesson } = found.value;
  // A run with its own lesson is not treated as a gallery run.
  const opening = lesson === undefined ? found.value : { ...found.value, entry: undefined };
  const { run, entry } = opening;
  const view = { ...usualView, isBuilding: route.page === "build", ...prepared(opening.address ?? {}) };
  const hide = opening.place?.view.hide ?? view.hide;
  const hidesLesson = hide?.includes("lesson") === true;
  // Load the question before the run so that the run cannot reveal the answer.
  const isOwnMain = entry !== undefined && !isEmbedded && hasOwnSettings(run, entry);
  const isOwn = isOwnMain && !("saved" in run && run.saved.branches.length > 0);
  const predict = isOwn ? await readPrediction(entry).catch(() => undefined) : undefined;
  if (isLeft()) return false;
  const isFirst = runNow().info === undefined;
  if (isFirst) setView({ hide });
  // The lesson is shown while the engine starts, which takes seconds on a slow machine. An edited run may have its own question,
  // which is unknown until then.
  const isEarly =
    isFirst && entry !== undefined && !isEmbedded && !hidesLesson && (isOwn || route.page === "lab");
  if (isEarly) {
    setOpening(opening);
    openLesson(opening, predict);
    if (isOwn && !isPlaced(opening)) announceRun(entry.view);
  }
  const isOpen =
    "saved" in run ? await openSaved(run.saved, opening.place?.timeUs) : await openRun(run.source);
  if (!isOpen || isLeft()) return false;
  setOpening(opening);
  const { info } = runNow();
  // An embedded frame shows no lesson, and an invisible question must not pause the run.
  if (isEmbedded) beginLesson(undefined, undefined, undefined);
  else if (info?.hasOwnQuestion === true)
    openLesson(info.isLessonDetached === true ? { ...opening, entry: undefined } : opening, info.predict);
  // A class link shows the gallery's question even if the run was modified.
  else if (!isEarly)
    openLesson(opening, entry === undefined || (isOwnMain && hide !== undefined) ? info?.predict : predict);
  const { atUs } = entryNote();
  setView({ ...view, hide });
  setFilter(noFilter);
  select(usualSelection());
  tell(opening);
  const place = placeAt(placeOf(opening), atUs, view);
  // A hidden question cannot be answered, so it must not stop the run.
  if (hidesLesson) commitPrediction("skipped", "");
  const needsPlace = place !== undefined || "saved" in run;
  const places = needsPlace ? await import("../../run/link/place.ts").catch(placeNotLoaded) : undefined;
  if (isLeft()) return false;
  // The position and fingerprint apply only to the run as opened. The user may edit it before the simulation finishes.
  const isReplaced = (): boolean => isLeft() || runNow().info?.branch !== info?.branch;
  if (place !== undefined) await places?.goToPlace(place, isReplaced);
  else if (predict === undefined && "saved" in run && run.saved.fingerprint !== undefined)
    await places?.goToTellingMoment(isReplaced);
  else beginRun(isOwn ? entry.view : usualBeginning(route), isLeft);
  if ("saved" in run && !isReplaced()) places?.compareFingerprint(run.saved.fingerprint);
  return !isLeft();
}

/** Opens the lesson and restores the user's previous answer, if any. */
function openLesson({ entry, lesson }: Opening, predict: Prediction | undefined): void {
  beginLesson(entry, lesson, predict);
  const { answer, reason = "" } = entryNote();
  if (answer !== undefined) commitPrediction(answer, reason);
}

/** Returns whether the URL or history entry specifies a starting position in the run. */
function isPlaced({ place, address }: Opening): boolean {
  return (
    place !== undefined || entryNote().atUs !== undefined || (address !== undefined && namesPlace(address))
  );
}

/**
 * Returns the default start position. With reduced motion, the builder opens mid-run so that the system is shown under
 * load.
 */
function usualBeginning({ page }: LabRoute): GalleryHead["view"] {
  return page === "build" && prefersReducedMotion() ? { from: "5s" } : undefined;
}

/**
 * Returns whether the main branch has the settings that the lesson was written for. A different seed or value may
 * change the answer.
 */
function hasOwnSettings(run: Opening["run"], { seed }: GalleryHead): boolean {
  const { set = [], ...source } = "saved" in run ? run.saved : run.source;
  return set.length === 0 && (source.seed === undefined || source.seed === seed);
}

function placeNotLoaded(): undefined {
  notify({
    subject: "link",
    text: "The place in the run could not be loaded: reload when the network is back.",
  });
}

/** Overrides the position in the URL with `atUs`, the time that playback had reached when the user left. */
function placeAt(place: Place | undefined, atUs: number | undefined, view: Place["view"]): Place | undefined {
  if (atUs === undefined) return place;
  const { event: _, stateHash: __, ...rest } = place ?? { selection: usualSelection(), view };
  return { ...rest, timeUs: atUs };
}

function placeOf({ place, address }: Opening): Place | undefined {
  if (address === undefined || !namesPlace(address)) return place;
  const nodes = runNow().info?.nodes.map(({ name }) => name) ?? [];
  const read = fromReadable(address, { nodes, selection: usualSelection() });
  if (read.ok) return read.value;
  notify({ subject: "link", text: `Part of this link cannot be used: ${read.error}.` });
  return place;
}

/** Shows the notices from opening this run and dismisses those from the previous run. */
function tell({ notice, address }: Opening): void {
  for (const subject of ["link", "engine", "result"]) dismiss(subject);
  const { info } = runNow();
  if (notice !== undefined) notify({ subject: "link", text: notice });
  const here = versionOf(info?.engine ?? "");
  const otherEngine =
    address?.v === undefined || address.v === here
      ? info?.notice
      : `This link was made by engine ${address.v}; here it is computed by engine ${here}, which may give another run.`;
  if (otherEngine !== undefined) notify({ subject: "engine", text: otherEngine });
}
