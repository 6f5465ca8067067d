import type { ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import { recordOfFlight, type InFlight } from "../../../session/index.ts";
import { playheadNow, usePlayhead } from "../../run/state/playhead-store.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { select } from "../../run/state/selection-store.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import { Button } from "../../shared/components/controls.tsx";

const MAX_MESSAGES = 8;

interface Props {
  readonly title: string;
  readonly messages: readonly InFlight[];
  /** Which end of the message to name in each row: the sender or the receiver. */
  readonly endpoint: "from" | "to";
}

/** Lists messages in flight. Selecting one shows its latency and outcome. */
export function MessageList({ title, messages, endpoint }: Props): ReactNode {
  if (messages.length === 0) return null;
  const soonest = messages.toSorted((a, b) => a.arrivesUs - b.arrivesUs);
  const uniqueKey = createUniqueKeys();
  return (
    <>
      <h3>
        <span>{title}</span>
        <span>{messages.length}</span>
      </h3>
      <ul>
        {soonest.slice(0, MAX_MESSAGES).map((message) => (
          <li key={uniqueKey(`${message.cause} ${message.to} ${message.arrivesUs}`)}>
            <Line message={message} endpoint={endpoint} />
          </li>
        ))}
      </ul>
      {messages.length > MAX_MESSAGES && <p className="quiet">and {messages.length - MAX_MESSAGES} more</p>}
    </>
  );
}

function Line({ message, endpoint }: { message: InFlight; endpoint: Props["endpoint"] }): ReactNode {
  const tag = useRun((state) => state.info?.tags[message.tag]?.name);
  const peer = useRun((state) => state.info?.nodes[message[endpoint]]?.name);
  // Rerender only when the message has advanced by another 1% of its flight time, rather than on every animation frame.
  usePlayhead((state) => percentRemaining(message, state.timeUs));
  const remainingUs = Math.max(0, message.arrivesUs - playheadNow().timeUs);
  return (
    <Button className="line" onClick={() => selectFlight(message)}>
      <span>
        {tag} {endpoint} {peer}
      </span>
      <span className={message.willDrop || message.blocked ? "look-fault" : "quiet"}>
        {message.willDrop
          ? "will be dropped"
          : `${remainingUs > 0 ? `arrives in ${formatTime(remainingUs)}` : "arrived"}${message.blocked ? ", link cut" : ""}`}
      </span>
    </Button>
  );
}

function percentRemaining({ sentUs, arrivesUs }: InFlight, timeUs: number): number {
  return Math.round(((arrivesUs - timeUs) / Math.max(1, arrivesUs - sentUs)) * 100);
}

/**
 * Selects the event that delivers or drops a message. If that event has not been simulated yet, selects the event that
 * sent the message.
 */
function selectFlight(message: InFlight): void {
  const { data } = runNow();
  const record = data === undefined ? -1 : recordOfFlight(data.columns, message);
  select({ kind: "event", event: record < 0 ? message.cause : record });
}
