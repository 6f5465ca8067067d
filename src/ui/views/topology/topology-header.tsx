import { useRef, type ReactNode } from "react";
import { formatSeconds, formatTimestamp } from "../../shared/format/time.ts";
import { faultsAt, NARRATED_KINDS } from "../../../session/index.ts";
import { goToEvent } from "../../run/state/player.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useSide } from "../../run/state/sides.ts";
import { EditTools } from "./editing/edit-on-demand.tsx";
import { useTopologyEdit } from "./editing/edit-store.ts";
import { RivalLeaders } from "./rival-leaders.tsx";
import { formatFaultLabel } from "../../../base/index.ts";
import { fitNames } from "../../shared/components/fit-text.ts";
import { Popover } from "../../shared/components/popover.tsx";
import { useSize } from "../../shared/browser/use-size.ts";
import { useTheme } from "../../shared/theme/theme-store.ts";
import { Button } from "../../shared/components/controls.tsx";

/** Header of the topology view, with the latest key event and the active faults. */
export function TopologyHeader({
  children,
  tools,
}: {
  readonly children?: ReactNode;
  readonly tools?: ReactNode;
}): ReactNode {
  const { isMain } = useSide();
  const isEditing = useTopologyEdit((state) => state.isEditing) && isMain;
  return (
    <div className="topology-header row">
      <div className="topology-now row xs">
        {children ??
          (!isEditing && (
            <>
              <LatestKeyEvent />
              <ActiveFaults />
            </>
          ))}
      </div>
      {isEditing && <EditTools />} {tools}
    </div>
  );
}

/**
 * Node lists longer than this many characters are omitted from the header. The topology view and the event panel still
 * show the nodes.
 */
const MAX_LIST_CHARS = 40;

/**
 * Removes a long trailing list of affected nodes from a fault's text, as in `partition store | rest [store1 store2 |
 * …]`.
 */
function withoutLongList(text: string): string {
  const from = text.lastIndexOf(" [");
  return from > 0 && text.endsWith("]") && text.length - from > MAX_LIST_CHARS ? text.slice(0, from) : text;
}

/** Shows the latest key event at or before the playhead. */
function LatestKeyEvent(): ReactNode {
  const data = useRun((state) => state.data);
  useRun((state) => state.version);
  usePlayhead((state) => data?.keyEvents.countUntil(state.event, NARRATED_KINDS));
  const { isMain, playhead } = useSide();
  const keyEvent = data?.keyEvents.last(playhead.getState().event, NARRATED_KINDS);
  if (keyEvent === undefined) return null;
  const content = (
    <>
      <span className="quiet">{formatSeconds(keyEvent.timeUs)}</span> {withoutLongList(keyEvent.text)}
    </>
  );
  // The playhead uses the main run's event numbers, so it cannot seek to an event of a compared run.
  return (
    <p className={`last-key-event second ${keyEvent.kind === "violation" ? "broken" : ""}`}>
      <RivalLeaders />
      {isMain ? (
        <Button title="Go to this event" onClick={() => goToEvent(keyEvent.event)}>
          {content}
        </Button>
      ) : (
        content
      )}
    </p>
  );
}

/** Lists the faults active at the playhead, newest first. Those that do not fit in one line go in a popover. */
function ActiveFaults(): ReactNode {
  const data = useRun((state) => state.data);
  useRun((state) => state.version);
  const line = useRef<HTMLDivElement>(null);
  const { width } = useSize(line);
  const letterWidth = useTheme((state) => (state.isProjector ? 10 : 6.4));
  const { playhead } = useSide();
  // Faults rarely change, so rerender only when this key does.
  const spansAt = (event: number) => (data === undefined ? [] : faultsAt(data.faults, event).toReversed());
  usePlayhead(({ event }) => String(spansAt(event).map(({ id }) => id)));
  const spans = spansAt(playhead.getState().event);
  const names = spans.map(({ text, groups }) =>
    groups === undefined ? formatFaultLabel(text) : "partition",
  );
  const shown = fitNames(names, width / letterWidth);
  const hidden = spans.length - shown;
  return (
    <div className="topology-faults" ref={line}>
      {names.slice(0, shown).map((name, index) => (
        <span key={spans[index]!.id}>
          {name}
          {(index < shown - 1 || hidden > 0) && " · "}
        </span>
      ))}
      {hidden > 0 && (
        <Popover
          label="Active faults"
          triggerClass="topology-more"
          trigger={shown === 0 ? `${hidden} active` : `+${hidden} more`}
        >
          <ul className="topology-all-faults">
            {spans.map(({ id, text, startUs }) => (
              <li key={id}>
                {formatFaultLabel(text)} <span className="quiet">since {formatTimestamp(startUs)}</span>
              </li>
            ))}
          </ul>
        </Popover>
      )}
    </div>
  );
}
