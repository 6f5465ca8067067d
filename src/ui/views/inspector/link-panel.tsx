import { useMemo, type ReactNode } from "react";
import { useShallow } from "zustand/react/shallow";
import { pluralize, formatTime, percentile } from "../../../base/index.ts";
import { LinkRecords, type LinkFrame } from "../../../session/index.ts";
import { formatInteger, formatSeconds } from "../../shared/format/time.ts";
import { formatEventLabel } from "../../run/data/event-labels.ts";
import { goToEvent } from "../../run/state/player.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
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
  const names = useRun(useShallow((state) => [from, to].map((id) => state.info?.nodes[id]?.name ?? "")));
  return (
    <>
      <h2>
        <span>
          <TextButton onClick={() => select({ kind: "node", node: from })}>{names[0]}</TextButton>
          {" – "}
          <TextButton onClick={() => select({ kind: "node", node: to })}>{names[1]}</TextButton>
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
  const settings =
    params?.filter(({ path }) => path.startsWith("network.") || path.startsWith("links.")) ?? [];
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
  const conditions = useRun(
    useShallow(
      (state) =>
        state.frame?.links.filter((link) => link.from === from && link.to === to).map(({ kind }) => kind) ??
        [],
    ),
  );
  const messages = useRun(
    useShallow(
      (state) => state.frame?.messages.filter((message) => message.from === from && message.to === to) ?? [],
    ),
  );
  return (
    <section>
      <StaleNote />
      <h3 className="direction">
        <span>
          {names?.[from]?.name} to {names?.[to]?.name}
        </span>
        <span className={conditions.length > 0 ? "look-fault" : ""}>
          {conditions.length === 0
            ? "healthy"
            : [...new Set(conditions)].map((kind) => CONDITION_LABELS[kind]).join("; ")}
        </span>
      </h3>
      <Traffic from={from} to={to} inFlight={messages.length} />
      <MessageList title="In flight" messages={messages} endpoint="to" />
    </section>
  );
}

/** Shows message counts and recent latency for one direction of a link, up to the playhead. */
function Traffic({ from, to, inFlight }: Endpoints & { readonly inFlight: number }): ReactNode {
  const info = useRun((state) => state.info);
  const data = useRun((state) => state.data);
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
  if (delays.length > 0)
    facts.push({
      label: `latency of the last ${pluralize(delays.length, "delivery", "deliveries")}, of ${formatInteger(sent)} sent`,
      value: formatDelays(delays),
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

function formatDelays(delays: readonly number[]): string {
  const [median, high] = [0.5, 0.99].map((fraction) =>
    formatTime(delays.length === 0 ? 0 : percentile(delays, fraction)),
  );
  return `p50 ${median}, p99 ${high}`;
}
