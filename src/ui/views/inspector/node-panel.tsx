import type { ReactNode } from "react";
import { useShallow } from "zustand/react/shallow";
import { formatPhase, styleOfRole } from "../common/role-style.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { select } from "../../run/state/selection-store.ts";
import { useSide } from "../../run/state/sides.ts";
import { StaleNote } from "../common/stale-frame.tsx";
import { RowFacts } from "../../shared/components/facts.tsx";
import { MessageList } from "./message-list.tsx";
import { NodeClock } from "./node-clock.tsx";
import { NodeSteps } from "./node-steps.tsx";
import { pluralize } from "../../../base/index.ts";
import type { NodeFrame } from "../../../session/index.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import { formatInteger } from "../../shared/format/time.ts";
import { termColor } from "../../shared/components/term-color.ts";
import { goToEntry } from "./entry-trail.ts";

/**
 * Shows a node's state, log, disk, clock, timers, and messages in flight, as of the latest state snapshot from the
 * engine.
 */
export function NodePanel({ node }: { readonly node: number }): ReactNode {
  const side = useSide();
  const name = useRun((state) => state.info?.nodes[node]?.name);
  const program = useRun((state) => state.info?.nodes[node]?.program);
  const frame = useRun((state) => state.frame?.nodes[node]);
  const data = useRun((state) => state.data);
  usePlayhead((state) => data?.nodes.indexAt(node, state.event));
  const phase = data?.nodes.at(node, side.playhead.getState().event);
  if (phase === undefined) return null;
  const head = (
    <h2>
      {name}{" "}
      <small className={`look-${phase.status === "up" ? styleOfRole(phase.role) : "fault"}`}>
        {formatPhase(phase) || program}
      </small>
    </h2>
  );
  // The name and role come from the trace, so they show immediately. The rest needs a state snapshot (a frame) from the
  // engine.
  if (frame === undefined)
    return (
      <>
        {head}
        <p className="quiet">Loading…</p>
      </>
    );
  return (
    <>
      {head}
      <StaleNote />
      {frame.rows.length > 0 && <RowFacts rows={frame.rows} />}
      {frame.log !== undefined && frame.log.length > 0 && <NodeLog node={node} log={frame.log} />}
      <NodeDisk disk={frame.disk} />
      <NodeClock node={node} frame={frame} />
      <InFlightMessages node={node} />
      <NodeSteps node={node} />
      <Links node={node} />
    </>
  );
}

function InFlightMessages({ node }: { readonly node: number }): ReactNode {
  const inbound = useRun(
    useShallow((state) => state.frame?.messages.filter(({ to }) => to === node) ?? NONE),
  );
  const outbound = useRun(
    useShallow((state) => state.frame?.messages.filter(({ from }) => from === node) ?? NONE),
  );
  return (
    <>
      <MessageList title="In flight to it" messages={inbound} endpoint="from" />
      <MessageList title="In flight from it" messages={outbound} endpoint="to" />
    </>
  );
}

const NONE: readonly never[] = [];
/**
 * Maximum number of peers for which link buttons are listed. With more peers, the user selects a link in the topology
 * view or by the peer's name.
 */
const MAX_LINKS = 24;

function Links({ node }: { readonly node: number }): ReactNode {
  const nodes = useRun((state) => state.info?.nodes ?? NONE);
  const name = nodes[node]?.name ?? "";
  const others = nodes.flatMap((other, id) => (id === node ? [] : [{ name: other.name, id }]));
  if (others.length === 0 || others.length > MAX_LINKS) return null;
  return (
    <>
      <h3>
        <span>Its link to</span>
      </h3>
      <fieldset className="cluster-list" aria-label={`Links of ${name}`}>
        {others.map(({ name: other, id }) => (
          <button
            key={id}
            type="button"
            className="small"
            onClick={() => select({ kind: "link", from: node, to: id })}
          >
            {other}
          </button>
        ))}
      </fieldset>
    </>
  );
}

/** Shows the durable state that survives a restart, and the unsynced writes that might not. */
function NodeDisk({ disk }: { readonly disk: NodeFrame["disk"] }): ReactNode {
  const rows: (readonly [string, string])[] = [
    ...disk.cells,
    ...disk.files.map(([file, length]) => [file, pluralize(length, "entry", "entries")] as const),
  ];
  if (rows.length === 0 && disk.pendingWrites === 0 && disk.pendingSyncs === 0) return null;
  const uniqueKey = createUniqueKeys();
  return (
    <>
      <h3>
        <span>Disk: durable state</span>
        <span className={disk.lying ? "look-fault" : ""}>
          {disk.lying ? "loses acknowledged writes" : formatSyncStatus(disk)}
        </span>
      </h3>
      <ul className="lines">
        {rows.map(([label, value]) => (
          <li key={uniqueKey(label)} className="line">
            <span>{label}</span>
            <span>{value}</span>
          </li>
        ))}
      </ul>
    </>
  );
}

function formatSyncStatus({ pendingWrites, pendingSyncs }: NodeFrame["disk"]): string {
  const writes = pendingWrites === 1 ? "1 write not synced" : `${pendingWrites} writes not synced`;
  if (pendingWrites === 0) return pendingSyncs === 0 ? "all synced" : "sync in progress";
  return pendingSyncs === 0 ? writes : `${writes}, sync in progress`;
}

/** Number of cells per row, for short and long labels respectively. */
const SHORT_CELLS = 9;
const LONG_CELLS = 6;
/** Number of characters that fit in a narrow cell. */
const SHORT_TEXT = 3;

type Cell = NonNullable<NodeFrame["log"]>[number];

/** Shows the newest entries of a node's log. Each links to the event at which the node appended it. */
function NodeLog({ node, log }: { readonly node: number; readonly log: readonly Cell[] }): ReactNode {
  const termLabel = useRun((state) => state.info?.nodes[node]?.termLabel) ?? "term";
  const uncommitted = log.filter((cell) => !cell.committed).length;
  const newest = log.slice(-SHORT_CELLS);
  const isLong = newest.some(({ index, label }) => Math.max(`${index}`.length, label.length) > SHORT_TEXT);
  return (
    <>
      <h3>
        <span>Log: {termLabel} of each entry</span>
        <span>{uncommitted === 0 ? "all committed" : `${formatInteger(uncommitted)} not committed`}</span>
      </h3>
      <ol className={isLong ? "log long" : "log"}>
        {newest.slice(isLong ? -LONG_CELLS : 0).map((cell) => (
          <li key={cell.index} className={cell.committed ? "" : "open"}>
            <button
              type="button"
              title={`${cell.label}: when was it appended?`}
              onClick={() => void goToEntry({ node, index: cell.index, term: cell.term }, "held")}
            >
              <span className="visually-hidden">Entry </span>
              <span className="log-index">{cell.index}</span>
              <span className="visually-hidden">, {termLabel} </span>
              <b style={styleOf(cell)}>{cell.term}</b>
              <span className="visually-hidden">: </span>
              <span>{cell.label}</span>
              <span className="visually-hidden">, {cell.committed ? "committed" : "not committed"}</span>
            </button>
          </li>
        ))}
      </ol>
    </>
  );
}

function styleOf({ term, committed }: Cell): Readonly<Record<string, string>> {
  const { fill, text } = termColor(term);
  return committed
    ? { background: fill, color: text }
    : { borderColor: `color-mix(in srgb, ${fill} 55%, var(--ink))` };
}
