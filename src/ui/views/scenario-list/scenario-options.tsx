import type { ReactNode } from "react";
import { byTopic, shownEntries } from "./entries.ts";
import { topicText } from "./topics.ts";

/** The gallery's scenarios by topic, to choose one from; `without` is not offered. */
export function ScenarioOptions({ without }: { readonly without?: string | undefined }): ReactNode {
  return byTopic(shownEntries.filter(({ name }) => name !== without)).map(([topic, entries]) => (
    <optgroup key={topic} label={topicText(topic).title}>
      {entries.map(({ name, title }) => (
        <option key={name} value={name}>
          {title}
        </option>
      ))}
    </optgroup>
  ));
}
