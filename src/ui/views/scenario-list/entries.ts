import { details, type GalleryDetails } from "virtual:gallery-details";
import { gallery } from "virtual:gallery";
import { shownScenarios, type GalleryHead } from "../../shared/catalog/scenarios.ts";
import { findCourse } from "../courses/courses.ts";

/**
 * Folders of `scenarios/`, in gallery order. `courses/` defines each topic's title and lesson order. An unlisted folder
 * sorts last and uses its name as the title.
 */
const TOPICS = [
  "consensus",
  "replication",
  "consistency",
  "clocks",
  "transactions",
  "overload",
  "caches",
  "messages",
  "services",
  "storage",
  "network",
  "pairs",
];

const ORDER = TOPICS.flatMap((topic) => findCourse(topic)?.steps.map(({ lesson }) => lesson) ?? []);

/** Compares two scenario names by gallery order. */
export function compareScenarios(a: string, b: string): number {
  return rankIn(ORDER, a) - rankIn(ORDER, b);
}

export function describeTopic(topic: string): { readonly title: string; readonly description?: string } {
  const ownName = (topic[0] ?? "").toUpperCase() + topic.slice(1).replaceAll("-", " ");
  return findCourse(topic) ?? { title: topic === "" ? "Scenarios" : ownName };
}

function rankIn(known: readonly string[], name: string): number {
  return known.includes(name) ? known.indexOf(name) : known.length;
}

/** A scenario's gallery entry. */
export type GalleryEntry = GalleryHead & GalleryDetails;

export const shownEntries: readonly GalleryEntry[] = shownScenarios
  .toSorted((a, b) => compareScenarios(a.name, b.name))
  .map(entryOf);

/** Protocols with deliberate bugs, each with a schedule that exposes the bug. */
export const knownBad: readonly GalleryEntry[] = gallery
  .filter(({ name }) => name.startsWith("known-bad/"))
  .map(entryOf);

/** The worked trade-off studies. */
export const studies: readonly GalleryHead[] = gallery.filter(({ name }) => name.startsWith("studies/"));

export function entryOf(head: GalleryHead): GalleryEntry {
  return { ...head, ...details[head.name] };
}

/** Groups entries by topic, in gallery order. */
export function groupByTopic(entries: readonly GalleryEntry[]): [topic: string, entries: GalleryEntry[]][] {
  const topics = Map.groupBy(entries, ({ name }) =>
    name.includes("/") ? name.slice(0, name.indexOf("/")) : "",
  );
  return [...topics].sort(([a], [b]) => rankIn(TOPICS, a) - rankIn(TOPICS, b));
}
