import type { ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { Facts, type Fact } from "../../shared/components/facts.tsx";
import { TextButton } from "../../shared/components/controls.tsx";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { select, useSelection } from "../../run/state/selection-store.ts";
import {
  cacheLoad,
  clientLatencyBreakdown,
  clientsOf,
  isMeasured,
  readsOf,
  residenceTimeBreakdown,
  type CacheLoad,
  type CallGroup,
  type NodePhase,
  type NodeStatus,
  type RunLoad,
} from "../../../session/index.ts";
import { CallTables, Resources } from "./data/call-tables.tsx";
import { CountTable, MAX_ROWS } from "./count-table.tsx";
import { groupFacts } from "./group-facts.ts";
import { LoadDial } from "./load-dial.tsx";
import { ShardMap } from "./shard-map.tsx";
import { IncidentEvents, IncidentList } from "./incident-list.tsx";
import { systemAt } from "./data/system-state.ts";
import { useLoad, type LoadNow } from "./data/use-load.ts";
import { describeStopped, formatCounts, hasAssumedLimit } from "./data/load-labels.ts";
import { isFaulty } from "../common/role-style.ts";
import { StaleNote } from "../common/stale-frame.tsx";
import { formatWholePercent } from "./data/system-labels.ts";
import "./group-panel.css";

/**
 * Shows a system or client group at the playhead. This is the selected group, or else the first one with load metrics.
 */
export function GroupPanel(): ReactNode {
  const now = useLoad();
  const selected = useSelection(({ selection }) => (selection.kind === "group" ? selection.name : ""));
  const group = now?.load.group(selected) ?? now?.load.groups.find(isMeasured) ?? now?.load.groups[0];
  if (now === undefined || group === undefined) return null;
  const { load, row, window, timeUs } = now;
  const existing = { ...group, nodes: load.existing(group.nodes, timeUs) };
  const replicaSet =
    group.controller === undefined ? load.groups.find((one) => one.controller === group.name) : group;
  const facts = [
    ...groupFacts(load, group, timeUs, window),
    ...(hasAssumedLimit(runNow().info, group.name)
      ? [{ label: "concurrency and capacity", value: "assumed" }]
      : []),
  ];
  const stopped = describeStopped(load, group.nodes, timeUs).join(", ");
  return (
    <>
      <h2>
        {group.name} <small className="second">{sizeOf(load, existing, row)}</small>
      </h2>
      {group.kind !== "store" && stopped !== "" && <p className="look-fault">{stopped}</p>}
      {group.kind === "store" ? (
        <StoreFacts {...now} group={group} measured={facts} />
      ) : (
        <Facts
          facts={[...(replicaSet === undefined ? [] : replicaFacts(load, replicaSet, timeUs)), ...facts]}
        />
      )}
      {group.kind === "service" && <Resources group={group} />}
      {group.kind === "service" && group.nodes.length > 1 && existing.nodes.length > 0 && (
        <Replicas {...now} group={existing} />
      )}
      {(replicaSet !== undefined || group.kind === "controller") && <Decisions {...now} group={group} />}
      <ShardMap node={group.nodes[0]!} />
      {group.kind === "stream" && <Partitions group={group} />}
      {group.kind === "cache" && <CacheReadBreakdown now={cacheLoad(load, group, row, window)} />}
      {["service", "cache", "clients"].includes(group.kind) && <LatencyBreakdownBar {...now} group={group} />}
      <CallTables group={group} />
      {isMeasured(group) && <IncidentList {...now} service={group.name} />}
      <LoadDials {...now} group={group} />
    </>
  );
}

function replicaFacts(load: RunLoad, { nodes }: CallGroup, timeUs: number): Fact[] {
  const phases = load.existing(nodes, timeUs).map((node) => load.replicaPhaseOf(node, timeUs));
  return [
    { label: "desired replicas", value: formatInteger(load.desiredReplicas(nodes, timeUs)) },
    { label: "replicas", value: formatCounts(phases).join(", ") || "none" },
  ];
}

const MAX_DECISIONS = 6;

/**
 * Lists the latest decisions of a rule or of a replica set's controller, newest first. If it has since found no reason
 * to act, its latest observation comes first.
 */
function Decisions({ load, group, timeUs }: GroupProps): ReactNode {
  const data = useRun((state) => state.data);
  const [controller] = load.group(group.controller ?? group.name)!.nodes;
  const latest = (kind: string, count: number) =>
    (data?.notesOf(kind) ?? [])
      .filter((note) => note.node === controller && note.timeUs <= timeUs)
      .slice(-count);
  const decisions = latest("decision", MAX_DECISIONS);
  const observations = latest("observation", 1).filter(
    ({ event }) => event > (decisions.at(-1)?.event ?? -1),
  );
  const events = [...decisions, ...observations].map((note) => ({
    kind: "load" as const,
    timeUs: note.timeUs,
    text: note.text,
  }));
  if (events.length === 0) return null;
  return (
    <>
      <h3>Controller decisions</h3>
      <IncidentEvents events={events.toReversed()} label="Controller decisions" />
    </>
  );
}

const MAX_DIALS = 12;

/** Shows the load sliders for a client group, or for the client groups that call a system. */
function LoadDials({ load, group, row }: GroupProps): ReactNode {
  const all = group.kind === "clients" ? [group] : clientsOf(load, group.name);
  return (
    <>
      {all.slice(0, MAX_DIALS).map((clients) => (
        <LoadDial key={clients.name} {...{ load, clients, row }} />
      ))}
      {all.length > MAX_DIALS && (
        <p className="second">
          and {formatInteger(all.length - MAX_DIALS)} more; select a client group to see its load
        </p>
      )}
    </>
  );
}

function sizeOf(load: RunLoad, { kind, nodes, users = nodes.length }: CallGroup, row: number): string {
  const count = formatInteger(users);
  if (kind === "clients") return users === 1 ? "one client" : `${count} clients`;
  if (kind !== "service") return nodes.length === 1 ? "one node" : `${count} nodes`;
  // A replica that is down has no slots.
  const sizes = [...new Set(load.levels("concurrency", nodes, Math.max(0, row)))].filter(
    (slots) => slots > 0,
  );
  const each = sizes.length === 1 ? `concurrency ${formatInteger(sizes[0]!)}` : "";
  return nodes.length === 1 ? each : `${count} replicas${each === "" ? "" : `, ${each} each`}`;
}

function StoreFacts({
  group,
  timeUs,
  measured,
}: GroupProps & { readonly measured: readonly Fact[] }): ReactNode {
  const { info, data } = useRun((state) => state);
  if (data === undefined || info === undefined) return null;
  const { down, status } = systemAt(data, group.nodes, info.nodes, timeUs);
  const up = { label: "up", value: `${group.nodes.length - down} of ${group.nodes.length}` };
  return <Facts facts={[...(status === "" ? [] : [{ label: "status", value: status }]), up, ...measured]} />;
}

interface GroupProps extends LoadNow {
  readonly group: CallGroup;
}

/** Shows the load per replica, where a slow replica stands out by its queue length. Of a large fleet, it shows the busiest. */
function Replicas({ load, group: { nodes, name }, row, timeUs }: GroupProps): ReactNode {
  const names = useRun((state) => state.info?.nodes);
  const levels = ["active", "queued"].map((measure) => load.levels(measure, nodes, row));
  const inFlight = (index: number): number => (levels[0]![index] ?? 0) + (levels[1]![index] ?? 0);
  const order = [...nodes.entries()];
  if (nodes.length > MAX_ROWS) order.sort(([a], [b]) => inFlight(b) - inFlight(a));
  const rows = order.slice(0, MAX_ROWS).map(([index, node]) => ({
    key: node,
    name: (
      <>
        <TextButton onClick={() => select({ kind: "node", node })}>{names?.[node]?.name}</TextButton>
        <ReplicaState status={load.statusOf(node, timeUs)} replica={load.replicaPhaseOf(node, timeUs)} />
        {load.isEjected(node, row) && <small className="second"> ejected</small>}
      </>
    ),
    counts: levels.map((all) => (load.isStale([node], timeUs) ? "–" : formatInteger(all[index] ?? 0))),
  }));
  return (
    <CountTable
      label={`Nodes of ${name}`}
      columns={[nodes.length > MAX_ROWS ? "busiest nodes" : "node", "active", "queued"]}
      rows={rows}
      total={nodes.length}
    />
  );
}

function ReplicaState({
  status,
  replica,
}: {
  readonly status: NodeStatus;
  readonly replica: NodePhase["replica"];
}): ReactNode {
  if (status === "down" || status === "paused") return <small className="look-fault"> {status}</small>;
  if (replica === undefined || replica === "ready") return null;
  return <small className={isFaulty({ status, replica }) ? "look-fault" : "second"}> {replica}</small>;
}

/**
 * Shows the components of the clients' recent mean latency, such as queueing and network time. That latency covers only
 * successful requests. If none succeeded recently, shows the components of the time that requests spend inside the
 * service instead, including requests that their clients have abandoned.
 */
function LatencyBreakdownBar({ load, group, row }: GroupProps): ReactNode {
  const clientComponents = clientLatencyBreakdown(load, group, row);
  const components =
    clientComponents.length > 0 || group.kind === "clients"
      ? clientComponents
      : residenceTimeBreakdown(load, group, row);
  if (components.length === 0) return null;
  const totalUs = components.reduce((sum, { us }) => sum + us, 0);
  return (
    <>
      <h3>
        <span>
          {components === clientComponents ? "End-to-end latency of clients" : "Breakdown of time in system"}
        </span>
        <span>{formatTime(totalUs)}</span>
      </h3>
      <StackedBar
        parts={components.map(({ name, us }) => ({
          name: name === "pool-wait" ? "pool or lock wait" : name,
          size: us,
          text: formatTime(us),
        }))}
      />
    </>
  );
}

/**
 * Shows a stream's partitions for each consumer group: the assigned consumer, committed offset, end offset, and lag.
 */
function Partitions({ group: { nodes } }: { readonly group: CallGroup }): ReactNode {
  const partitions = useRun((state) => state.frame?.nodes[nodes[0]!]?.partitions) ?? [];
  const readers = partitions[0]?.readers ?? [];
  const tables = readers.map(({ name }, groupIndex) => {
    const rows = partitions.map(({ end, readers: all }, key) => {
      const { consumer, committed, done } = all[groupIndex]!;
      return {
        key,
        name: `${key} ${consumer ?? "none"}`,
        counts: [committed, end, end - done].map(formatInteger),
      };
    });
    const columns = [name, "committed", "end", "lag"];
    return <CountTable key={name} label={`Partitions of consumer group ${name}`} {...{ columns, rows }} />;
  });
  return (
    <>
      <StaleNote />
      {tables}
    </>
  );
}

interface Part {
  readonly name: string;
  readonly size: number;
  readonly text: string;
}

/** Draws a stacked bar with a legend. */
function StackedBar({ parts }: { readonly parts: readonly Part[] }): ReactNode {
  return (
    <>
      <p className="time-bar" aria-hidden="true">
        {parts.map(({ name, size }) => (
          <i key={name} data-part={name} style={{ flexGrow: size }} />
        ))}
      </p>
      <ul className="time-parts actions">
        {parts.map(({ name, text }) => (
          <li key={name}>
            <i data-part={name} aria-hidden="true" />
            {name} {text}
          </li>
        ))}
      </ul>
    </>
  );
}

/** Breaks down a cache's reads into hits, stale hits, and misses. */
function CacheReadBreakdown({ now }: { readonly now: CacheLoad }): ReactNode {
  const reads = readsOf(now);
  const parts = [
    { name: "hits", size: now.hits },
    { name: "stale hits", size: now.stale },
    { name: "misses", size: now.misses },
  ].filter(({ size }) => size > 0);
  if (parts.length === 0) return null;
  return (
    <>
      <h3>Reads by outcome</h3>
      <StackedBar parts={parts.map((part) => ({ ...part, text: formatWholePercent(part.size / reads) }))} />
    </>
  );
}
