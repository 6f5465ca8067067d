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

/** Compares two topics by gallery order. */
export function compareTopics(a: string, b: string): number {
  return rankIn(TOPICS, a) - rankIn(TOPICS, b);
}

function rankIn(known: readonly string[], name: string): number {
  return known.includes(name) ? known.indexOf(name) : known.length;
}
