import { findPath } from "../courses/paths.ts";

/**
 * Topics are folders of `scenarios/`, in the order of the gallery. `courses/` has the title of each and the order of its
 * lessons. A folder that is missing here keeps its own name and comes last.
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

const ORDER = TOPICS.flatMap((topic) => findPath(topic)?.steps.map(({ lesson }) => lesson) ?? []);

/** Negative when the first of two scenarios, given by name, stands before the other. */
export function compareScenarios(a: string, b: string): number {
  return rankIn(ORDER, a) - rankIn(ORDER, b);
}

export function topicText(topic: string): { readonly title: string; readonly says?: string } {
  const ownName = (topic[0] ?? "").toUpperCase() + topic.slice(1).replaceAll("-", " ");
  return findPath(topic) ?? { title: topic === "" ? "Scenarios" : ownName };
}

/** Negative when the first of two topics stands before the other. */
export function compareTopics(a: string, b: string): number {
  return rankIn(TOPICS, a) - rankIn(TOPICS, b);
}

function rankIn(known: readonly string[], name: string): number {
  return known.includes(name) ? known.indexOf(name) : known.length;
}
