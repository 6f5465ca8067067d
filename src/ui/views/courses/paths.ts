import { details, paths, type LessonPath, type PathStep } from "virtual:gallery-details";
import { findScenario } from "../../shared/catalog/scenarios.ts";
import { runHash } from "../../shared/navigation/route.ts";
import { useView } from "../../run/state/view-store.ts";
import { ownPaths } from "./own-paths.ts";

export type { LessonPath, PathStep } from "virtual:gallery-details";

/** The lesson to go on with. */
export interface Following {
  readonly title: string;
  readonly href: string;
  /** Why it comes after the one before. */
  readonly because?: string | undefined;
}

/** A lesson's place in a path. */
export interface PlaceInPath {
  readonly path: LessonPath;
  /** Counted from 1. */
  readonly step: number;
}

export const START = findPath("start-here");

/** A path of the gallery, or one that this reader has opened or made. */
export function findPath(name: string | undefined): LessonPath | undefined {
  return [...paths, ...ownPaths()].find((path) => path.name === name);
}

/** The title and address of a step; undefined where the gallery has no such lesson. */
export function stepOf({ name }: LessonPath, step: PathStep): Following | undefined {
  const { lesson, title = "A lesson", because } = step;
  if (lesson.startsWith("#")) return { title, href: lesson, because };
  const entry = findScenario(lesson);
  return entry && { title: entry.title ?? lesson, href: lessonHash(lesson, name), because };
}

/** What a teacher has prepared for a class holds in the next lesson as well. */
function lessonHash(name: string, path?: string): string {
  const { hide, group } = useView.getState();
  return runHash({
    name,
    ...(path === undefined ? {} : { path }),
    ...(hide === undefined ? {} : { hide }),
    ...(group === undefined ? {} : { class: group }),
  });
}

/** `lesson` is a scenario's name, or an address. Undefined when it is not part of the path. */
export function placeIn(path: LessonPath | undefined, lesson: string): PlaceInPath | undefined {
  const index = path?.steps.findIndex((step) => step.lesson === lesson) ?? -1;
  return path === undefined || index < 0 ? undefined : { path, step: index + 1 };
}

/** The place of a lesson from elsewhere, whose address names no path. */
export function placeOfAddress(address: string): PlaceInPath | undefined {
  return ownPaths()
    .map((path) => placeIn(path, address))
    .find((place) => place !== undefined);
}

/** The lesson after this one: on the reader's path, or the one that its document names. Undefined at the end. */
export function following(lesson: string, place: PlaceInPath | undefined): Following | undefined {
  if (place !== undefined) {
    // A step whose lesson is missing is passed over.
    const rest = place.path.steps.slice(place.step);
    return rest.map((step) => stepOf(place.path, step)).find((step) => step !== undefined);
  }
  const next = findScenario(details[lesson]?.next ?? "");
  return (
    next && {
      title: next.title ?? next.name,
      href: lessonHash(next.name),
      because: reasonOf(next.name),
    }
  );
}

/** What the lesson's topic says of why it comes. */
function reasonOf(lesson: string): string | undefined {
  const topic = findPath(lesson.slice(0, lesson.indexOf("/")));
  return topic?.steps.find((step) => step.lesson === lesson)?.because;
}
