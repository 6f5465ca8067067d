import type { ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { Facts, type Fact } from "../../shared/components/facts.tsx";
import { useRun } from "../../run/state/run-store.ts";
import { select, useSelection } from "../../run/state/selection-store.ts";
import { useSide } from "../../run/state/sides.ts";
import {
  cacheLoad,
  clientLatencyBreakdown,
  clientsOf,
  isMeasured,
  residenceTimeBreakdown,
  type CallGroup,
  type RunLoad,
} from "../../../session/index.ts";
import { CallTables, Resources } from "./data/call-tables.tsx";
import { groupFacts } from "./group-facts.ts";
import { LoadDial } from "./load-dial.tsx";
import { IncidentList } from "./incident-list.tsx";
import { CacheReadBreakdown, StackedBar } from "./stacked-bar.tsx";
import { systemAt } from "./data/system-state.ts";
import { useLoad, type LoadNow } from "./data/use-load.ts";
import { describeStopped } from "./data/load-labels.ts";
import { StaleNote } from "../common/stale-frame.tsx";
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
  const facts = groupFacts(load, group, timeUs, window);
  const stopped = describeStopped(load, group.nodes, timeUs).join(", ");
  return (
    <>
      <h2>
        {group.name} <small className="second">{sizeOf(load, group, row)}</small>
      </h2>
      {group.kind !== "store" && stopped !== "" && <p className="look-fault">{stopped}</p>}
      {group.kind === "store" ? <StoreFacts group={group} measured={facts} /> : <Facts facts={facts} />}
      {group.kind === "service" && <Resources group={group} />}
      {group.kind === "service" && group.nodes.length > 1 && <Replicas {...now} group={group} />}
      {group.kind === "stream" && <Partitions group={group} />}
      {group.kind === "cache" && <CacheReadBreakdown now={cacheLoad(load, group, row, window)} />}
      {["service", "cache", "clients"].includes(group.kind) && (
        <LatencyBreakdownBar {...{ load, group, row }} />
      )}
      <CallTables group={group} />
      {isMeasured(group) && <IncidentList {...now} service={group.name} />}
      <LoadDials {...now} group={group} />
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

function sizeOf(load: RunLoad, { kind, nodes }: CallGroup, row: number): string {
  const count = formatInteger(nodes.length);
  if (kind === "clients") return nodes.length === 1 ? "one client" : `${count} clients`;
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
  measured,
}: {
  readonly group: CallGroup;
  readonly measured: readonly Fact[];
}): ReactNode {
  const data = useRun((state) => state.data);
  const nodes = useRun((state) => state.info?.nodes);
  const { playhead } = useSide();
  if (data === undefined || nodes === undefined) return null;
  const { down, status } = systemAt(data, group.nodes, nodes, playhead.getState().timeUs);
  const up = `${group.nodes.length - down} of ${group.nodes.length}`;
  return (
    <Facts
      facts={[
        ...(status === "" ? [] : [{ label: "status", value: status }]),
        { label: "up", value: up },
        ...measured,
      ]}
    />
  );
}

interface GroupProps extends LoadNow {
  readonly group: CallGroup;
}

/** Maximum number of replicas listed, to keep the table readable. */
const MAX_REPLICAS = 12;

/** Shows the load per replica, where a slow replica stands out by its queue length. */
function Replicas({ load, group: { nodes, name }, row, timeUs }: GroupProps): ReactNode {
  const names = useRun((state) => state.info?.nodes);
  const busy = load.levels("active", nodes, row);
  const waiting = load.levels("queued", nodes, row);
  return (
    <table className="replicas" aria-label={`Nodes of ${name}`}>
      <thead>
        <tr>
          <th scope="col">node</th>
          <th scope="col">active</th>
          <th scope="col">queued</th>
        </tr>
      </thead>
      <tbody>
        {nodes.slice(0, MAX_REPLICAS).map((node, index) => (
          <tr key={node}>
            <th scope="row">
              <button type="button" className="textual" onClick={() => select({ kind: "node", node })}>
                {names?.[node]?.name}
              </button>
              {load.statusOf(node, timeUs) !== "up" && (
                <small className="look-fault"> {load.statusOf(node, timeUs)}</small>
              )}
              {load.isEjected(node, row) && <small className="second"> ejected</small>}
            </th>
            <td>{load.isStale([node], timeUs) ? "–" : formatInteger(busy[index] ?? 0)}</td>
            <td>{load.isStale([node], timeUs) ? "–" : formatInteger(waiting[index] ?? 0)}</td>
          </tr>
        ))}
        {nodes.length > MAX_REPLICAS && (
          <tr>
            <td colSpan={3}>and {formatInteger(nodes.length - MAX_REPLICAS)} more</td>
          </tr>
        )}
      </tbody>
    </table>
  );
}

interface Props {
  readonly load: RunLoad;
  readonly group: CallGroup;
  readonly row: number;
}

/**
 * Shows the components of the clients' recent mean latency, such as queueing and network time. That latency covers only
 * successful requests. If none succeeded recently, shows the components of the time that requests spend inside the
 * service instead, including requests that their clients have abandoned.
 */
function LatencyBreakdownBar({ load, group, row }: Props): ReactNode {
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
export function Partitions({ group: { nodes } }: { readonly group: CallGroup }): ReactNode {
  const partitions = useRun((state) => state.frame?.nodes[nodes[0]!]?.partitions) ?? [];
  const readers = partitions[0]?.readers ?? [];
  const tables = readers.map(({ name }, groupIndex) => (
    <table key={name} className="replicas" aria-label={`Partitions of consumer group ${name}`}>
      <thead>
        <tr>
          <th scope="col">{name}</th>
          <th scope="col">committed</th>
          <th scope="col">end</th>
          <th scope="col">lag</th>
        </tr>
      </thead>
      <tbody>
        {partitions.slice(0, MAX_PARTITIONS).map(({ end, readers: all }, partition) => {
          const { consumer, committed, done } = all[groupIndex]!;
          return (
            // A partition is identified by its index.
            // oxlint-disable-next-line react/no-array-index-key
            <tr key={partition}>
              <th scope="row">
                {partition} <small className="second">{consumer ?? "none"}</small>
              </th>
              <td>{formatInteger(committed)}</td>
              <td>{formatInteger(end)}</td>
              <td>{formatInteger(end - done)}</td>
            </tr>
          );
        })}
      </tbody>
    </table>
  ));
  return (
    <>
      <StaleNote />
      {tables}
      {partitions.length > MAX_PARTITIONS && (
        <p className="quiet">and {formatInteger(partitions.length - MAX_PARTITIONS)} more</p>
      )}
    </>
  );
}

/** Maximum number of partitions listed, to keep the table readable. */
const MAX_PARTITIONS = 16;
