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
 * Opens what the address says, at the place that it says; without a place it plays from where the document wants, unless
 * the reader wants no motion or has to predict first. A document that cannot be used leaves the run before it on the page. False when nothing was
 * opened, or when the reader went elsewhere.
 */
export async function openRoute(route: LabRoute, isLeft: () => boolean): Promise<boolean> {
  // The engine is fetched while the document is, and with it the parser that only the gallery's documents do without.
  void send((api) => (route.page === "lab" && route.set === undefined ? Promise.resolve() : api.prepare()));
  const found = await openingOf(route);
  if (isLeft()) return false;
  if (!found.ok) {
    if (typeof found.error === "string") refuse(found.error);
    else showErrors(found.error);
    return false;
  }
  const { lesson } = found.value;
  // A run that has a lesson of its own is no longer the gallery's.
  const opening = lesson === undefined ? found.value : { ...found.value, entry: undefined };
  const { run, entry } = opening;
  const view = { ...usualView, isBuilding: route.page === "build", ...prepared(opening.address ?? {}) };
  const hide = opening.place?.view.hide ?? view.hide;
  const hidesLesson = hide?.includes("lesson") === true;
  // Before the run is: nothing of it may be seen that a question comes before.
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
  // A frame has no room for a lesson, and a question nobody sees must not stop the run.
  if (isEmbedded) beginLesson(undefined, undefined, undefined);
  else if (info?.hasOwnQuestion === true)
    openLesson(info.isLessonDetached === true ? { ...opening, entry: undefined } : opening, info.predict);
  // A class link asks the gallery's question in a changed run too.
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
  // The place and the fingerprint belong to the run that was opened, which the reader can change before it is computed.
  const isReplaced = (): boolean => isLeft() || runNow().info?.branch !== info?.branch;
  if (place !== undefined) await places?.goToPlace(place, isReplaced);
  else if (predict === undefined && "saved" in run && run.saved.fingerprint !== undefined)
    await places?.goToTellingMoment(isReplaced);
  else beginRun(isOwn ? entry.view : usualBeginning(route), isLeft);
  if ("saved" in run && !isReplaced()) places?.compareFingerprint(run.saved.fingerprint);
  return !isLeft();
}

/** The lesson, with the answer that the reader gave to its question before. */
function openLesson({ entry, lesson }: Opening, predict: Prediction | undefined): void {
  beginLesson(entry, lesson, predict);
  const { answer, reason = "" } = entryNote();
  if (answer !== undefined) commitPrediction(answer, reason);
}

/** Whether the address or the link says where in the run to begin. */
function isPlaced({ place, address }: Opening): boolean {
  return (
    place !== undefined || entryNote().atUs !== undefined || (address !== undefined && namesPlace(address))
  );
}

/** Without motion, what is to be built further is shown at work. */
function usualBeginning({ page }: LabRoute): GalleryHead["view"] {
  return page === "build" && prefersReducedMotion() ? { from: "5s" } : undefined;
}

/** Whether the main branch is the run that the lesson was written for. Another seed or value may have another answer. */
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

/** A run that played when the reader left it has gone on from the place in its address. */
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

/** Notices on how this run was opened; those of an earlier run are dismissed. */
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
