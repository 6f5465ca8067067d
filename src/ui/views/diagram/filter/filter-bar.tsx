import type { KeyboardEvent, ReactNode } from "react";

import { formatInteger } from "../../../shared/format/time.ts";
import { useRetry } from "../../../shared/browser/use-retry.ts";
import { announce } from "../../../shared/components/announcer.tsx";
import { formatEventLabel } from "../../../run/data/event-labels.ts";
import {
  filterNow,
  setFilter,
  toggleName,
  useFilter,
  type DiagramFilter,
} from "../../../run/state/filter-store.ts";
import { playheadNow, usePlayhead } from "../../../run/state/playhead-store.ts";
import { goToEvent } from "../../../run/state/player.ts";
import { runNow, useRun, useRunData } from "../../../run/state/run-store.ts";
import { useSeenEvent } from "../../../run/state/use-seen-event.ts";
import { useLaneWindow } from "../lanes.ts";
import { currentSearch } from "./search.ts";
import { Glyph } from "../cone-line.tsx";
import { Popover } from "../../../shared/components/popover.tsx";
import { Checkbox, Select, TextButton, TextInput, ToolButton } from "../../../shared/components/controls.tsx";
import "./filter-bar.css";

/** Toolbar above the diagram: event search, message and node filters, timestamp kind, and lane height. */
export function FilterBar(): ReactNode {
  return (
    <search className="filter-bar actions" aria-label="Search and filter of the diagram">
      <SearchField />
      <MessageFilter />
      <NodeFilter />
      <Timestamps />
      <LaneHeights />
    </search>
  );
}

function SearchField(): ReactNode {
  const search = useFilter((state) => state.search);
  const found = useSearchStatus();
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.key === "Enter") goToMatch(event.shiftKey ? -1 : 1);
    else if (event.key === "Escape" && filterNow().search !== "") setFilter({ search: "" });
    else return;
    event.preventDefault();
    event.stopPropagation();
  };
  return (
    <div className="filter-search row">
      <TextInput
        type="search"
        value={search}
        placeholder="n4 RequestVote dropped"
        aria-label="Find in the diagram"
        onChange={(value) => setFilter({ search: value })}
        onKeyDown={onKeyDown}
      />
      <ToolButton disabled={!found.hasMatches} onClick={() => goToMatch(-1)}>
        Previous
      </ToolButton>
      <ToolButton disabled={!found.hasMatches} onClick={() => goToMatch(1)}>
        Next
      </ToolButton>
      <output className="quiet">{found.text}</output>
    </div>
  );
}

/** Returns the search status: the number of matches among played events, and which one is at the playhead. */
function useSearchStatus(): { readonly hasMatches: boolean; readonly text: string } {
  const { info, data } = useRunData();
  const event = usePlayhead((state) => (state.isPlaying ? -1 : state.event));
  const seenEvent = useSeenEvent();
  useFilter((state) => state.search);
  useRun((state) => (state.done ? 0 : state.version));
  const now = info === undefined || data === undefined ? undefined : currentSearch(info, data);
  const isComplete = now?.isComplete ?? true;
  useRetry(!isComplete);
  if (now === undefined) return { hasMatches: false, text: "" };
  const count = now.search.count(seenEvent + 1);
  const more = isComplete ? "" : " so far";
  if (count === 0) return { hasMatches: false, text: `nothing found${more}` };
  const at =
    event >= 0 && now.search.isMatch(event) ? `${formatInteger(now.search.count(event + 1))} of ` : "";
  return { hasMatches: true, text: `${at}${formatInteger(count)}${at === "" ? " found" : ""}${more}` };
}

/** Moves the playhead and selection to the next or previous match among played events. */
function goToMatch(direction: 1 | -1): void {
  const { info, data } = runNow();
  if (info === undefined || data === undefined) return;
  const search = currentSearch(info, data)?.search;
  if (search === undefined) return;
  const { event, seenEvent } = playheadNow();
  const found = direction > 0 ? search.next(event + 1, seenEvent + 1) : search.previous(event);
  if (found < 0) return announce(direction > 0 ? "No later match" : "No earlier match");
  goToEvent(found);
  announce(formatEventLabel(info, data, found));
}

type Choices = readonly (readonly [DiagramFilter["timestamps"], string])[];

const COMPUTED: Choices = [
  ["own", "no timestamps"],
  ["lamport", "Lamport"],
  ["vector", "vector"],
];

/**
 * Options in the timestamp dropdown for a run whose nodes record their own timestamps. Computed Lamport and vector
 * timestamps are not offered, because they could contradict the recorded values.
 */
const OWN: Choices = [
  ["own", "node timestamps"],
  ["none", "no timestamps"],
];

function Timestamps(): ReactNode {
  const timestamps = useFilter((state) => state.timestamps);
  const hasStamps = useRun((state) => state.version > 0 && (state.data?.stamps.size ?? 0) > 0);
  const choices = hasStamps ? OWN : COMPUTED;
  return (
    <>
      <Select
        aria-label="Timestamps"
        value={choices.some(([value]) => value === timestamps) ? timestamps : choices[0]![0]}
        options={choices}
        onChange={(kind) => setFilter({ timestamps: kind as DiagramFilter["timestamps"] })}
      />
      {timestamps === "vector" && <VectorOrder />}
    </>
  );
}

/**
 * The lane height selector appears only with more nodes than this. With fewer, every lane is already tall enough for
 * its name.
 */
const MANY_NODES = 12;

function LaneHeights(): ReactNode {
  const isTall = useLaneWindow((state) => state.isTall);
  const isMany = useRun((state) => (state.info?.nodes.length ?? 0) > MANY_NODES);
  if (!isMany) return null;
  return (
    <Select
      aria-label="Lanes"
      value={isTall ? "named" : "all"}
      onChange={(value) => useLaneWindow.setState({ isTall: value === "named", fromPx: undefined })}
    >
      <option value="all">fit all lanes</option>
      <option value="named">label every lane</option>
    </Select>
  );
}

/** Lists the nodes in the order of a vector timestamp's components. */
function VectorOrder(): ReactNode {
  const nodes = useRun((state) => state.info?.nodes);
  const names = nodes?.map(({ name }) => name).join(" ") ?? "";
  return (
    <span className="vector-order second truncate" title={names}>
      counts of {names}
    </span>
  );
}

/** Menu for choosing which message types to draw. */
function MessageFilter(): ReactNode {
  const tags = useRun((state) => state.info?.tags ?? NONE);
  const hiddenTags = useFilter((state) => state.hiddenTags);
  const messages = tags.filter((tag) => tag.family !== "timer");
  const hidden = messages.filter(({ name }) => hiddenTags.includes(name)).length;
  return (
    <Menu label="Messages" hidden={hidden} onShowAll={() => setFilter({ hiddenTags: [] })}>
      {messages.map((tag) => (
        <Checkbox
          key={tag.name}
          className="filter-row"
          checked={!hiddenTags.includes(tag.name)}
          onChange={() => setFilter({ hiddenTags: toggleName(hiddenTags, tag.name) })}
        >
          <Glyph tag={tag} />
          {tag.name}
        </Checkbox>
      ))}
    </Menu>
  );
}

/** Menu for hiding nodes or collapsing their lanes. */
function NodeFilter(): ReactNode {
  const nodes = useRun((state) => state.info?.nodes ?? NONE);
  const hiddenNodes = useFilter((state) => state.hiddenNodes);
  const thinNodes = useFilter((state) => state.thinNodes);
  const hidden = nodes.filter(({ name }) => hiddenNodes.includes(name)).length;
  return (
    <Menu label="Nodes" hidden={hidden} onShowAll={() => setFilter({ hiddenNodes: [], thinNodes: [] })}>
      {nodes.map(({ name }) => (
        <div key={name} className="filter-row row">
          <Checkbox
            checked={!hiddenNodes.includes(name)}
            onChange={() => setFilter({ hiddenNodes: toggleName(hiddenNodes, name) })}
          >
            {name}
          </Checkbox>
          <Checkbox
            className="second"
            aria-label={`${name} thin`}
            disabled={hiddenNodes.includes(name)}
            checked={thinNodes.includes(name)}
            onChange={() => setFilter({ thinNodes: toggleName(thinNodes, name) })}
          >
            thin
          </Checkbox>
        </div>
      ))}
    </Menu>
  );
}

const NONE: readonly never[] = [];

interface MenuProps {
  readonly label: string;
  readonly hidden: number;
  readonly onShowAll: () => void;
  readonly children: ReactNode;
}

/** Popover menu whose button shows the number of hidden items. */
function Menu({ label, hidden, onShowAll, children }: MenuProps): ReactNode {
  const count = hidden > 0 && (
    <span className="filter-hidden">
      {" "}
      − {hidden}
      <span className="visually-hidden"> hidden</span>
    </span>
  );
  return (
    <Popover
      trigger={
        <span>
          {label}
          {count}
        </span>
      }
      triggerClass="small"
      align="end"
      label={`${label} in the diagram`}
    >
      {children}
      <TextButton className="xs" onClick={onShowAll}>
        Show all
      </TextButton>
    </Popover>
  );
}
