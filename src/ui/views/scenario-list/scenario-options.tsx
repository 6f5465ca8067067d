import type { ReactNode } from "react";
import { describeTopic, groupByTopic, shownEntries } from "./entries.ts";

/** Renders the gallery's scenarios as options grouped by topic, excluding `without`. */
export function ScenarioOptions({ without }: { readonly without?: string | undefined }): ReactNode {
  return groupByTopic(shownEntries.filter(({ name }) => name !== without)).map(([topic, entries]) => (
    <optgroup key={topic} label={describeTopic(topic).title}>
      {entries.map(({ name, title }) => (
        <option key={name} value={name}>
          {title}
        </option>
      ))}
    </optgroup>
  ));
}
