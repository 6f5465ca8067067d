import type { ReactNode } from "react";
import { useShallow } from "zustand/react/shallow";
import { styleOfRole, formatPhase } from "../common/role-style.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { select } from "../../run/state/selection-store.ts";
import { useSide } from "../../run/state/sides.ts";
import { StaleNote } from "../common/stale-frame.tsx";
import { RowFacts } from "../../shared/components/facts.tsx";
import { MessageList } from "./message-list.tsx";
import { NodeClock } from "./node-clock.tsx";
import { NodeDisk } from "./node-disk.tsx";
import { NodeLog } from "./node-log.tsx";
import { NodeSteps } from "./node-steps.tsx";

/** Shows a node just after the frame's event: its state, log, disk, clock, timers, and messages in flight. */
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
  // The name and role come from the trace. Everything else must wait for a frame from the engine.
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
      <MessageList title="In flight to it" messages={inbound} names="from" />
      <MessageList title="In flight from it" messages={outbound} names="to" />
    </>
  );
}

const NONE: readonly never[] = [];
/** With more peers than this, links are selected in the topology view or by the peer's name. */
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
