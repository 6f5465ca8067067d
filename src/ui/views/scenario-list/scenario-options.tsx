import type { ReactNode } from "react";
import { describeTopic, groupByTopic, shownEntries, type GalleryEntry } from "./entries.ts";
import { Select, Options } from "../../shared/components/controls.tsx";

interface OptionsProps {
  readonly without?: string | undefined;
  /** Default: all lessons. */
  readonly entries?: readonly GalleryEntry[] | undefined;
}

/** Renders the gallery's scenarios as options grouped by topic, excluding `without`. The few pairs come first. */
export function ScenarioOptions({ without, entries = shownEntries }: OptionsProps): ReactNode {
  const topics = groupByTopic(entries.filter(({ name }) => name !== without));
  topics.sort(([a], [b]) => Number(b === "pairs") - Number(a === "pairs"));
  return topics.map(([topic, group]) => (
    <optgroup key={topic} label={describeTopic(topic).title}>
      <Options options={group.map(({ name, title = name }) => [name, title])} />
    </optgroup>
  ));
}

interface ChooserProps {
  /** The name of the tool that the choice opens. */
  readonly tool: string;
  readonly prompt?: string;
  readonly onChoose: (name: string) => void;
  /** The options. The default is every built-in scenario. */
  readonly children?: ReactNode;
}

/** A list that opens a tool for the chosen entry. */
export function ScenarioChooser({
  tool,
  prompt = "Choose a lesson",
  onChoose,
  children,
}: ChooserProps): ReactNode {
  return (
    <Select aria-label={`${tool}: ${prompt}`} value="" onChange={onChoose}>
      <option value="">{prompt}…</option>
      {children ?? <ScenarioOptions />}
    </Select>
  );
}
