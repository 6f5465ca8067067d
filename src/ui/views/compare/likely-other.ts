import { shownEntries } from "../scenario-list/entries.ts";

/** What a scenario is most likely to be compared with: the one after it in its topic, or before it at the topic's end. */
export function likelyOther(open = ""): string {
  const at = shownEntries.findIndex(({ name }) => name === open);
  const topic = open.slice(0, open.indexOf("/") + 1);
  const near = [shownEntries[at + 1], shownEntries[at - 1], shownEntries[0]];
  return near.find((entry) => entry?.name.startsWith(topic))?.name ?? "";
}
