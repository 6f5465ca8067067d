import { countLeading, clamp } from "../../../base/index.ts";
import { useMemo, useState, type KeyboardEvent, type ReactNode } from "react";
import { formatInteger, formatSeconds } from "../../shared/format/time.ts";
import { Button } from "../../shared/components/controls.tsx";
import { formatEventLabel, eventKindLabel } from "../../run/data/event-labels.ts";
import { goToEvent } from "../../run/state/player.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRunData } from "../../run/state/run-store.ts";
import { useSelection } from "../../run/state/selection-store.ts";
import { useSeenEvent } from "../../run/state/use-seen-event.ts";
import { eventFilter } from "./filters.ts";
import { useMatches } from "./use-matches.ts";
import { TableSearch, VirtualTable } from "./virtual-table.tsx";

/** Lists the events played so far. It is a searchable, keyboard-accessible alternative to the diagram. */
export function EventsTable(): ReactNode {
  const { info, data } = useRunData();
  const [search, setSearch] = useState("");
  const seenEvent = useSeenEvent();
  const isMatch = useMemo(() => {
    if (info === undefined || data === undefined) return undefined;
    const filter = eventFilter(info, search, data.faults.texts);
    return filter && ((record: number) => filter(data.columns, record));
  }, [info, data, search]);
  const found = useMatches(isMatch, Math.min(seenEvent + 1, data?.columns.length ?? 0));
  const selected = useSelection(({ selection }) => (selection.kind === "event" ? selection.event : -1));
  const now = usePlayhead((state) => state.event);
  const isPlaying = usePlayhead((state) => state.isPlaying);
  // Rows are sorted by event.
  const selectedRow = countLeading(found.count, (row) => found.at(row) < selected);
  const isSelectedShown = !isPlaying && selected >= 0 && found.at(selectedRow) === selected;
  const shown = isSelectedShown ? selectedRow : isMatch === undefined ? now : -1;
  const onKeyDown = (key: KeyboardEvent): void => {
    const by = { ArrowDown: 1, ArrowUp: -1, PageDown: 12, PageUp: -12 }[key.key];
    if (by === undefined || found.count === 0) return;
    key.preventDefault();
    goToEvent(found.at(clamp(selectedRow + by, 0, found.count - 1)));
  };
  const renderRow = (row: number): ReactNode => {
    const event = found.at(row);
    if (info === undefined || data === undefined || event < 0 || event >= data.columns.length) return null;
    const { columns } = data;
    const kind = eventKindLabel(columns.kind[event]!, data.faults.texts.get(event));
    return (
      <tr
        key={event}
        className={`${event === selected ? "selected" : ""} ${event === now ? "now" : ""}`}
        aria-rowindex={row + 2}
        aria-selected={event === selected}
        onClick={() => goToEvent(event)}
      >
        <td className="number">{formatInteger(event)}</td>
        <td className="number">{formatSeconds(columns.timeUs[event]!, 6)}</td>
        <td>{info.nodes[columns.node[event]!]?.name ?? "–"}</td>
        <td className={kind === "dropped" || kind === "fault" ? "wide fault-label" : "wide second"}>
          {kind}
        </td>
        <td>
          {/* The button gives keyboard access. Its click bubbles to the row. */}
          <Button className="row-button" aria-pressed={event === selected}>
            {formatEventLabel(info, data, event)}
          </Button>
        </td>
      </tr>
    );
  };
  return (
    <div className="table-view pane">
      <div className="table-tools actions">
        <TableSearch noun="event" example="n4 RequestVote dropped" found={found} onSearch={setSearch} />
      </div>
      <VirtualTable
        label="Events"
        count={found.count}
        columns={[["event", "number"], ["s", "number"], "node", ["kind", "wide"], "what happened"]}
        {...{ shown, renderRow, onKeyDown }}
      />
    </div>
  );
}
