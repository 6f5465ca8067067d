import { useMemo, type ReactNode } from "react";
import { formatTime, percentile } from "../../../base/index.ts";
import { LinkRecords, type LinkFrame } from "../../../session/index.ts";
import { formatInteger, formatSeconds } from "../../shared/format/time.ts";
import { formatEventLabel } from "../../run/data/event-labels.ts";
import { goToEvent } from "../../run/state/player.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun, useRunData } from "../../run/state/run-store.ts";
import { select } from "../../run/state/selection-store.ts";
import { StaleNote } from "../common/stale-frame.tsx";
import { Facts, type Fact } from "../../shared/components/facts.tsx";
import { Button, TextButton } from "../../shared/components/controls.tsx";
import { MessageList } from "./message-list.tsx";

interface Endpoints {
  readonly from: number;
  readonly to: number;
}

/** Shows the link between two nodes. Each direction has its own messages, delays, and faults. */
export function LinkPanel({ from, to }: Endpoints): ReactNode {
  const names = useRun((state) => state.info?.nodes);
  const [first, second] = [from, to].map((node) => (
    <TextButton key={node} onClick={() => select({ kind: "node", node })}>
      {names?.[node]?.name}
    </TextButton>
  ));
  return (
    <>
      <h2>
        <span>
          {first} – {second}
        </span>
        <small className="quiet">link</small>
      </h2>
      <Settings />
      <Direction from={from} to={to} />
      <Direction from={to} to={from} />
    </>
  );
}

/** Shows the link settings that are exposed as parameters. The others are edited in the scenario. */
function Settings(): ReactNode {
  const params = useRun((state) => state.info?.params);
  const settings = params?.filter(({ path }) => path.startsWith("network.")) ?? [];
  if (settings.length === 0) return null;
  return <Facts facts={settings.map(({ name, value }) => ({ label: `set: ${name}`, value }))} />;
}

const CONDITION_LABELS: Readonly<Record<LinkFrame["kind"], string>> = {
  partition: "partitioned: drops all messages",
  cut: "cut: drops all messages",
  "slow-link": "slow",
  "packet-loss": "loses messages",
  duplicate: "duplicates messages",
  reorder: "reorders messages",
};

function Direction({ from, to }: Endpoints): ReactNode {
  const names = useRun((state) => state.info?.nodes);
  const frame = useRun((state) => state.frame);
  const isOnLink = (one: Endpoints): boolean => one.from === from && one.to === to;
  const conditions = [...new Set(frame?.links.filter(isOnLink).map(({ kind }) => CONDITION_LABELS[kind]))];
  const messages = frame?.messages.filter(isOnLink) ?? [];
  return (
    <section>
      <StaleNote />
      <h3 className="direction">
        <span>
          {names?.[from]?.name} to {names?.[to]?.name}
        </span>
        <span className={conditions.length > 0 ? "look-fault" : ""}>
          {conditions.join("; ") || "healthy"}
        </span>
      </h3>
      <Traffic from={from} to={to} inFlight={messages.length} />
      <MessageList title="In flight" messages={messages} endpoint="to" />
    </section>
  );
}

/** Shows message counts and recent latency for one direction of a link, up to the playhead. */
function Traffic({ from, to, inFlight }: Endpoints & { readonly inFlight: number }): ReactNode {
  const { info, data } = useRunData();
  useRun((state) => state.version);
  const event = usePlayhead((state) => state.event);
  const queued = useRun((state) => state.frame?.nodes[to]?.queuedFrom?.[from] ?? 0);
  const records = useMemo(() => ({ of: data, link: new LinkRecords(from, to) }), [data, from, to]);
  if (info === undefined || data === undefined) return null;
  records.link.extend(data.columns);
  const { arrived, dropped, last } = records.link.countsUntil(event);
  const delays = records.link.delaysUntil(event, data.columns);
  const sent = arrived + dropped + inFlight + queued;
  const facts: Fact[] = [
    { label: "sent", value: formatInteger(sent) },
    { label: "arrived", value: formatInteger(arrived) },
    { label: "dropped", value: formatInteger(dropped) },
    { label: "in flight", value: formatInteger(inFlight) },
  ];
  if (queued > 0) facts.push({ label: "queued at the receiver", value: formatInteger(queued) });
  for (const rank of delays.length > 0 ? [50, 99] : [])
    facts.push({
      label: `p${rank} latency, last ${delays.length}`,
      value: formatTime(percentile(delays, rank / 100)),
    });
  return (
    <>
      <Facts facts={facts} />
      {last >= 0 && (
        <Button className="line" onClick={() => goToEvent(last)}>
          <span>last: {formatEventLabel(info, data, last)}</span>
          <span className="quiet">{formatSeconds(data.columns.timeUs[last]!)}</span>
        </Button>
      )}
    </>
  );
}
