import type { ReactNode } from "react";
import { Balancers } from "../data/balancers.tsx";
import { ClientLoop } from "./client-loop.tsx";
import { exchangeOf } from "../exchange.ts";
import { scaleTop } from "../charts/scale-top.ts";
import type { Box, CallLoopLayout, GraphViewport } from "./graph-layout.ts";
import type { LoadNow } from "../data/use-load.ts";
import { formatInteger, formatRate } from "../../../shared/format/time.ts";
import { CHAR_WIDTH_EM, shortName } from "../../../shared/components/fit-text.ts";
import { isActiveLeader, type CallGroup, type NodePhase } from "../../../../session/index.ts";
import { GroupButton } from "../group-button.tsx";
import { OPEN_BUTTON_CHARS, OpenButton } from "../open-button.tsx";
import { describeStopped, NO_COUNTS, withoutTotals } from "../data/load-labels.ts";
import { QUEUE_WIDTH_FRACTION, ServiceRows } from "../charts/service-rows.tsx";
import { crossPath } from "../../../shared/components/glyphs.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { useSide } from "../../../run/state/sides.ts";
import { systemAt } from "../data/system-state.ts";

interface CallLoopProps extends LoadNow, GraphViewport {
  readonly layout: CallLoopLayout;
}

/** Draws a client group and the system that it calls, with flow widths proportional to their rates. */
export function CallLoop({ load, row, timeUs, layout, width, height, textSize }: CallLoopProps): ReactNode {
  const { loop, systems, listed } = layout;
  // Traffic is drawn as bands whose width is the request rate times `scale`. The peak rate is rounded to coarse steps
  // so that `scale` rarely changes. As a result, when a band gets wider, the cause is normally a higher rate and not a
  // new scale.
  const scale = layout.maxFlowWidth / scaleTop(load.peak);
  const target = systems.get(loop.target)!;
  const { sent } = load.service(loop.target, row);
  return (
    <>
      {Array.from(systems, ([name, box]) =>
        box === target ? null : <CallEdge key={name} from={target} to={box} width={sent * scale} />,
      )}
      <ClientLoop
        layout={loop}
        target={target}
        flows={exchangeOf(load, loop.clients, row)}
        scale={scale}
        textSize={textSize}
      />
      <Balancers {...{ load, row, layout, textSize }} />
      {load.groups.map((group) => {
        const box = systems.get(group.name);
        if (box === undefined) return null;
        return group.kind === "service" ? (
          <ServiceMark key={group.name} {...{ group, load, row, timeUs, box, scale, textSize }} />
        ) : (
          <StoreMark key={group.name} group={group} box={box} textSize={textSize} isInLine={false} />
        );
      })}
      {listed !== undefined && (
        <StoreMark
          group={listed}
          box={{ x0: 8, x1: width - 8, y0: height - textSize * 2.2, y1: height }}
          textSize={textSize}
          isInLine
        />
      )}
    </>
  );
}

interface CallEdgeProps {
  readonly from: Box;
  readonly to: Box;
  /** Line width in pixels, or 0 if there is no traffic. */
  readonly width: number;
}

/** Draws the requests from one system to another. The width is proportional to the rate, and an idle edge is dotted. */
function CallEdge({ from, to, width }: CallEdgeProps): ReactNode {
  const tip = width > 0 ? Math.min(10, Math.max(4, width / 2)) : 0;
  const half = Math.max(3, width / 2);
  const [x0, y0] = [from.x1 + 5, (from.y0 + from.y1) / 2];
  const [x1, y1] = [to.x0 - 2 - tip, (to.y0 + to.y1) / 2];
  const bend = (x1 - x0) / 2;
  return (
    <g aria-hidden="true">
      <path
        className={width > 0 ? "flow" : "flow-stuck"}
        d={`M${x0} ${y0}C${x0 + bend} ${y0} ${x1 - bend} ${y1} ${x1} ${y1}`}
        strokeWidth={Math.max(1.5, width)}
      />
      {width > 0 && (
        <path className="flow-tip" d={`M${x1 - 0.5} ${y1 - half}l${tip} ${half}l${-tip} ${half}z`} />
      )}
    </g>
  );
}

interface ServiceMarkProps extends LoadNow {
  readonly group: CallGroup;
  readonly box: Box;
  /** Flow width in pixels per request per second. */
  readonly scale: number;
  readonly textSize: number;
}

/**
 * Draws a service: a gate that represents its capacity, and one row per replica with a queue bar and a cell for each
 * concurrency slot.
 */
function ServiceMark({ group, load, row, timeUs, box, scale, textSize: size }: ServiceMarkProps): ReactNode {
  const now = load.service(group.name, row);
  const { waiting, busy, slots } = now;
  const isStale = load.isStale(group.nodes, timeUs);
  const capacity = isStale ? undefined : now.capacity;
  const queueLabel = isStale ? NO_COUNTS[0] : `${formatInteger(waiting)} queued`;
  const busyLabel = isStale ? "" : `${formatInteger(busy)} of ${formatInteger(slots)} active`;
  const maxChars = (box.x1 - box.x0) / (size * CHAR_WIDTH_EM);
  const capacityLabel = capacity === undefined ? "" : `capacity ≈ ${formatRate(capacity)}`;
  const stopped = describeStopped(load, group.nodes, timeUs).join(", ");
  const isShort = maxChars < 26;
  const name = shortName(group.name, isShort ? maxChars * 0.5 : 16);
  const status = [stopped, withoutTotals(stopped)].find(
    ({ length }) => name.length + length + OPEN_BUTTON_CHARS <= maxChars,
  );
  const slotsX = box.x0 + 8 + (box.x1 - box.x0 - 8) * QUEUE_WIDTH_FRACTION + 8;
  return (
    <>
      <Gate box={box} opening={(capacity ?? (now.served > 0 ? Infinity : 0)) * scale} />
      <GroupButton
        group={group}
        status={[stopped, queueLabel, busyLabel, capacityLabel].filter(Boolean).join(", ")}
        box={{ x0: box.x0 + 3, x1: box.x1 + 4, y0: box.y0 - 4, y1: Math.max(box.y1 + 4, box.y0 + 22) }}
      >
        <ServiceRows {...{ group, load, row, timeUs, now }} box={{ ...box, x0: box.x0 + 8 }} />
        <g style={{ fontSize: size }} className="flow-labels">
          <text x={box.x0 + 8} y={box.y0 - size * 1.95} className="halo">
            <tspan className="tb group-name">{name}</tspan>
            {stopped !== "" ? (
              <tspan dx={size * 0.5} className="tf tb">
                {status}
              </tspan>
            ) : (
              maxChars > 22 && <tspan dx={size * 0.5}>{capacityLabel}</tspan>
            )}
          </text>
          <text x={box.x0 + 8} y={box.y0 - size * 0.65} className="halo">
            {isStale && isShort ? NO_COUNTS[1] : waiting > 0 || !isShort ? queueLabel : ""}
          </text>
          <text
            x={isShort ? box.x1 : slotsX}
            y={box.y0 - size * 0.65}
            className={isShort ? "end halo" : "halo"}
          >
            {isShort
              ? waiting > 0 || isStale
                ? ""
                : `${formatInteger(busy)} of ${formatInteger(slots)}`
              : busyLabel}
          </text>
        </g>
      </GroupButton>
      <OpenButton group={group} x={box.x1} y={box.y0 - size * 1.95} textSize={size} anchor="end" />
    </>
  );
}

/**
 * Draws a gate at the service's entrance. The height of its opening is the service's capacity, on the same scale as the
 * flow widths, so excess traffic visibly turns back. If the capacity is unknown but the service is completing requests,
 * the gate is fully open.
 */
function Gate({ box: { x0, y0, y1 }, opening }: { readonly box: Box; readonly opening: number }): ReactNode {
  const to = Math.min(y1 + 4, Math.max(y0 + 4, y0 + opening));
  return (
    <path className="gate" d={`M${x0} ${y0 - 11}V${y0 - 1}M${x0} ${to + 1}V${y1 + 12}`} aria-hidden="true" />
  );
}

interface StoreMarkProps {
  readonly group: CallGroup;
  readonly box: Box;
  readonly textSize: number;
  /**
   * Whether to use the compact, one-line form: a small ring of the system's nodes, with its name and status to the
   * right. Otherwise, the name and status go below a full-size ring.
   */
  readonly isInLine: boolean;
}

/** Larger clusters are drawn as a plain circle. */
const MAX_NODES = 9;

/** Draws a system without load metrics as a ring of nodes. The leader is filled, and down nodes are crossed out. */
function StoreMark({ group, box, textSize: size, isInLine }: StoreMarkProps): ReactNode {
  const data = useRun((state) => state.data);
  const nodes = useRun((state) => state.info?.nodes);
  const { playhead } = useSide();
  const { timeUs } = playhead.getState();
  if (data === undefined) return null;
  const { phases, leader, status: state } = systemAt(data, group.nodes, nodes ?? [], timeUs);
  const [x, y] = [isInLine ? box.x0 + size : (box.x0 + box.x1) / 2, (box.y0 + box.y1) / 2];
  const radius = isInLine ? size * 0.7 : Math.min((box.y1 - box.y0) / 2, (box.x1 - box.x0) / 2 - 8);
  const statusClass = leader !== undefined ? "tl" : "tf";
  const line = size * 1.3;
  return (
    <>
      <GroupButton
        group={group}
        status={state}
        box={
          isInLine
            ? { x0: box.x0 - 4, x1: box.x1 - size * 3.4, y0: y - 14, y1: y + 14 }
            : { x0: box.x0, x1: box.x1, y0: y - radius - 12, y1: y + radius + 10 + line * 2.2 }
        }
      >
        {phases.length <= MAX_NODES ? (
          <Ring
            phases={phases}
            x={x}
            y={y}
            radius={radius}
            mark={isInLine ? 2.4 : Math.max(4, radius * 0.24)}
          />
        ) : (
          <circle className="store-node" cx={x} cy={y} r={radius} />
        )}
        <text
          className={isInLine ? "halo" : "mid halo"}
          x={isInLine ? x + size * 1.4 : x}
          y={isInLine ? y + size * 0.35 : y + radius + 12 + size}
          style={{ fontSize: size }}
        >
          <tspan className="tb group-name">{shortName(group.name, 14)}</tspan>
          <tspan className={statusClass} {...(isInLine ? { dx: size * 0.6 } : { x, dy: line })}>
            {state}
          </tspan>
        </text>
      </GroupButton>
      {isInLine ? (
        <OpenButton group={group} x={box.x1} y={y + size * 0.35} textSize={size} anchor="end" />
      ) : (
        <OpenButton
          group={group}
          x={x}
          y={y + radius + 14 + size + line * 2.1}
          textSize={size}
          anchor="mid"
        />
      )}
    </>
  );
}

interface RingProps {
  readonly phases: readonly (NodePhase | undefined)[];
  readonly x: number;
  readonly y: number;
  readonly radius: number;
  readonly mark: number;
}

function Ring({ phases, x, y, radius, mark }: RingProps): ReactNode {
  const points = phases.map((_, index) => {
    const angle = (index / phases.length) * 2 * Math.PI - Math.PI / 2;
    return { x: x + radius * Math.cos(angle), y: y + radius * Math.sin(angle) };
  });
  const leader = phases.findIndex(isActiveLeader);
  return (
    <>
      {leader >= 0 && (
        <path
          className="store-link"
          d={points.map((to) => `M${points[leader]!.x} ${points[leader]!.y}L${to.x} ${to.y}`).join("")}
        />
      )}
      {points.map((point, index) => {
        const phase = phases[index];
        const isDown = phase?.status === "down";
        return (
          // The index is a safe key, because the order of the nodes never changes.
          // oxlint-disable-next-line react/no-array-index-key
          <g key={index} transform={`translate(${point.x} ${point.y})`}>
            <circle className={`store-node ${isDown ? "down" : ""}`} r={mark} />
            {index === leader && <circle className="store-leader" r={Math.max(1.6, mark - 2)} />}
            {isDown && <path className="node-cross" d={crossPath(mark)} />}
          </g>
        );
      })}
    </>
  );
}
