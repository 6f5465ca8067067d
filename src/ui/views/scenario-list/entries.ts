import { details, type GalleryDetails } from "virtual:gallery-details";
import { gallery } from "virtual:gallery";
import { shownScenarios, type GalleryHead } from "../../shared/catalog/scenarios.ts";
import { matchesSearch } from "./search.ts";
import { compareScenarios, compareTopics } from "./topics.ts";

/** A scenario's gallery entry. */
export type GalleryEntry = GalleryHead & GalleryDetails;

export const shownEntries: readonly GalleryEntry[] = shownScenarios
  .toSorted((a, b) => compareScenarios(a.name, b.name))
  .map(entryOf);

/** Protocols with deliberate bugs, each with a schedule that exposes the bug. */
export const knownBad: readonly GalleryEntry[] = gallery
  .filter(({ name }) => name.startsWith("known-bad/"))
  .map(entryOf);

export function entryOf(head: GalleryHead): GalleryEntry {
  return { ...head, ...details[head.name] };
}

/** Groups entries by topic, in gallery order. */
export function groupByTopic(entries: readonly GalleryEntry[]): [topic: string, entries: GalleryEntry[]][] {
  const topics = new Map<string, GalleryEntry[]>();
  for (const entry of entries) {
    const topic = entry.name.includes("/") ? entry.name.slice(0, entry.name.indexOf("/")) : "";
    const list = topics.get(topic);
    if (list === undefined) topics.set(topic, [entry]);
    else list.push(entry);
  }
  return [...topics].sort(([a], [b]) => compareTopics(a, b));
}

/** Returns whether every search word occurs in the scenario's name, title, keywords, concept, summary, or program. */
export function matches(entry: GalleryEntry, search: string): boolean {
  const { name, title, keywords = [], concept, summary, program } = entry;
  return matchesSearch([name, title, ...keywords, concept, summary, program], search);
}
