import { shownEntries } from "../scenario-list/entries.ts";

/**
 * Returns the default scenario to compare with: the next one in the same topic, or the previous one at the end of the
 * topic.
 */
export function defaultComparisonScenario(open = ""): string {
  const at = shownEntries.findIndex(({ name }) => name === open);
  const topic = open.slice(0, open.indexOf("/") + 1);
  const near = [shownEntries[at + 1], shownEntries[at - 1], shownEntries[0]];
  return near.find((entry) => entry?.name.startsWith(topic))?.name ?? "";
}
