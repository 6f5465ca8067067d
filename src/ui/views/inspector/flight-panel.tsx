import type { ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { openFaultMenu } from "../inject/fault-menu-store.ts";
import { formatDropReason } from "../../run/data/event-labels.ts";
import { isDrop, NO_CAUSE, flightOf } from "../../../session/index.ts";
import { goToEvent } from "../../run/state/go-to.ts";
import { useRun } from "../../run/state/run-store.ts";
import { Facts } from "../../shared/components/facts.tsx";

/** Shows a message that is in flight at the playhead: sent, but not yet handled or dropped. */
export function FlightPanel({ record }: { readonly record: number }): ReactNode {
  const info = useRun((state) => state.info);
  const data = useRun((state) => state.data);
  const text = useRun(
    (state) => state.frame?.messages.find((message) => matchesRecord(message, data?.columns, record))?.text,
  );
  if (info === undefined || data === undefined) return null;
  const { from, to, tag, sentUs, arrivalUs, endUs, endKind } = flightOf(data.columns, record);
  const cause = data.columns.cause[record]!;
  const names = info.nodes;
  const isLost = isDrop(endKind);
  return (
    <>
      <h2>
        {info.tags[tag]?.name} <small>in flight</small>
      </h2>
      {text !== undefined && text !== "" && <p className="event-text">{text}</p>}
      <Facts
        facts={[
          { label: "from", value: names[from]?.name ?? "" },
          { label: "to", value: names[to]?.name ?? "" },
          { label: "sent at", value: `${formatSeconds(sentUs, 6)} s`, isLong: true },
          {
            label: isLost ? "will be dropped at" : "arrives at",
            value: `${formatSeconds(isLost ? endUs : arrivalUs, 6)} s${isLost ? `: ${formatDropReason(endKind)}` : ""}`,
            isLong: true,
          },
          { label: "takes", value: formatTime(arrivalUs - sentUs), isLong: true },
        ]}
      />
      <p className="panel-actions">
        {cause !== NO_CAUSE && (
          <button type="button" className="textual" onClick={() => goToEvent(cause)}>
            To where it is sent
          </button>
        )}
        <button type="button" className="textual" onClick={() => goToEvent(record)}>
          To where it {isLost ? "ends" : arrivalUs < endUs ? "is handled" : "arrives"}
        </button>
        <button
          type="button"
          className="textual"
          aria-haspopup="menu"
          onClick={({ currentTarget }) =>
            openFaultMenu({ kind: "message", from, to, tag, sentUs }, currentTarget)
          }
        >
          Drop or delay it
        </button>
      </p>
    </>
  );
}

function matchesRecord(
  message: { readonly from: number; readonly to: number; readonly cause: number; readonly arrivesUs: number },
  columns: Parameters<typeof flightOf>[0] | undefined,
  record: number,
): boolean {
  return (
    columns !== undefined &&
    message.cause === columns.cause[record] &&
    message.to === columns.node[record] &&
    message.from === columns.peer[record] &&
    message.arrivesUs === flightOf(columns, record).arrivalUs
  );
}
