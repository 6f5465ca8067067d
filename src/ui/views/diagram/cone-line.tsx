import type { ReactNode } from "react";
import type { TagInfo } from "../../../session/index.ts";
import { formatInteger, formatSeconds } from "../../shared/format/time.ts";
import { useReadout } from "./readout.ts";
import { formatNamedVector, useLogicalTimes } from "./use-logical-times.ts";
import { crossPath, glyphPath, type Family } from "../../shared/components/glyphs.ts";
import { useRun, useRunData } from "../../run/state/run-store.ts";
import { useSelection } from "../../run/state/selection-store.ts";
import { formatEventLabel } from "../../run/data/event-labels.ts";

/** Status line below the diagram. Shows the selected or hovered event and the glyph legend. */
export function ConeLine(): ReactNode {
  const selection = useSelection((state) => state.selection);
  const hovered = useSelection((state) => state.hovered);
  const readout = useReadout((state) => state.text);
  const event = hovered >= 0 ? hovered : selection.kind === "event" ? selection.event : -1;
  return (
    <div className={`cone-line row xs second ${event >= 0 || readout !== "" ? "has-event" : ""}`}>
      <p className="cone-event truncate">
        {readout !== "" ? (
          readout
        ) : event >= 0 ? (
          <>
            {hovered < 0 && <b>Selected</b>} <EventLabel event={event} /> <Timestamps event={event} />
          </>
        ) : (
          <span className="quiet">
            Select an event: its light cone
            <span className="cone-hint">. Shift+drag: select a time range</span>
          </span>
        )}
      </p>
      <GlyphLegend />
    </div>
  );
}

/** Shows an event's Lamport and vector timestamps if timestamps are enabled. */
function Timestamps({ event }: { readonly event: number }): ReactNode {
  const times = useLogicalTimes(event);
  if (times === undefined) return null;
  const { lamport, vector } = times;
  if (vector === undefined) return <span className="quiet">· no logical time</span>;
  return (
    <>
      · Lamport {formatInteger(lamport)} · vector{" "}
      <span aria-hidden="true">{vector.map(([, count]) => count).join(" ")}</span>
      <span className="visually-hidden">{formatNamedVector(vector)}</span>
    </>
  );
}

const FAMILIES: readonly Family[] = ["append", "vote", "client", "other"];
/**
 * The legend has only one "reply" entry, although each category of messages has its own symbol. The entry uses the
 * symbol of the first category in this list that has a reply message in this run.
 */
const REPLY_FAMILIES: readonly Family[] = ["append", "other", "vote", "client"];

/** Legend of the message families in this run, each labeled with the name of its first message type. */
function GlyphLegend(): ReactNode {
  const tags = useRun((state) => state.info?.tags);
  if (tags === undefined) return null;
  const reply = REPLY_FAMILIES.flatMap(
    (family) => tags.find((one) => one.reply && one.family === family) ?? [],
  )[0];
  return (
    <ul className="cone-keys" aria-label="Glyphs">
      {FAMILIES.map((family) => {
        const tag = tags.find((one) => one.family === family && !one.reply);
        return tag === undefined ? null : (
          <li key={family}>
            <Glyph tag={tag} />
            {family === "client" ? "client" : tag.name}
          </li>
        );
      })}
      {reply !== undefined && (
        <li>
          <Glyph tag={reply} />
          reply
        </li>
      )}
      <li>
        <svg viewBox="-6 -6 12 12" aria-hidden="true">
          <path stroke="var(--fault)" strokeWidth="2" d={crossPath(4)} />
        </svg>
        dropped
      </li>
    </ul>
  );
}

export function Glyph({ tag }: { readonly tag: TagInfo }): ReactNode {
  return (
    <svg className={`message ${tag.family}`} viewBox="-6 -6 12 12" width="12" height="12" aria-hidden="true">
      <path className={`glyph ${tag.reply ? "reply" : ""}`} d={glyphPath(tag.family, 3.8)} />
    </svg>
  );
}

/** Shows a short event summary without waiting for the engine. The inspector has the full description. */
function EventLabel({ event }: { readonly event: number }): ReactNode {
  const { info, data } = useRunData();
  if (info === undefined || data === undefined || event >= data.columns.length) return null;
  return (
    <>
      <span className="quiet">{formatSeconds(data.columns.timeUs[event]!)}</span>{" "}
      {formatEventLabel(info, data, event)}
    </>
  );
}
