import { useContext, type ReactNode } from "react";
import { clamp, formatTime, pluralize } from "../../../../base/index.ts";
import { retryLoopAt, type RetryChain, type RetryLoop } from "../../../../session/index.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { formatInteger, formatMean } from "../../../shared/format/time.ts";
import { describeStopped } from "../../services/data/load-labels.ts";
import { formatWholePercent } from "../../services/data/system-labels.ts";
import { systemAt } from "../../services/data/system-state.ts";
import { useLoad } from "../../services/data/use-load.ts";
import { formatSent, rejectionCause } from "../../services/exchange.ts";
import type { DrawingProps } from "../canvas.tsx";
import { Lines, type Line } from "../label.tsx";
import { IsFigure } from "../pressable.tsx";
import "./graph.css";

const MIN_SIZE = { width: 340, height: 170 };
const MAX_SIZE = { width: 980, height: 300 };

/** The positions that do not depend on the traffic. */
interface Frame {
  readonly width: number;
  readonly isNarrow: boolean;
  /** The top of the three boxes, the bottom of the queue and the server, and the bottom of the clients. */
  readonly top: number;
  readonly boxBottom: number;
  readonly bottom: number;
  readonly clientsRight: number;
  readonly queueLeft: number;
  readonly queueRight: number;
  readonly serverLeft: number;
}

function frameOf(width: number, height: number): Frame {
  const isNarrow = width < 640;
  const [clientsRight, queueLeft, queueRight, serverLeft] = (
    isNarrow ? [0.18, 0.49, 0.765, 0.8] : [0.19, 0.49, 0.8, 0.855]
  ).map((fraction) => fraction * width);
  const boxBottom = 26 + clamp(height * 0.27, 46, 70);
  return {
    width,
    isNarrow,
    top: 26,
    boxBottom,
    bottom: height - 12,
    clientsRight: clientsRight!,
    queueLeft: queueLeft!,
    queueRight: queueRight!,
    serverLeft: serverLeft!,
  };
}

/**
 * Draws the mechanism of a retry storm: requests wait in a queue, time out and return as retries, while the server works
 * on requests that no client waits for. The width of a band is proportional to its rate.
 */
export function RetryLoopFigure({
  info,
  data,
  chain,
  unit,
  ...view
}: DrawingProps & { readonly chain: RetryChain }): ReactNode {
  const now = useLoad(useContext(IsFigure));
  const obstacle = useRun((state) => state.frame?.nodes[chain.clients.nodes[0]!]?.obstacles?.[0]);
  if (now === undefined) return null;
  const { load, row, timeUs } = now;
  const { clients, server, store } = chain;
  const loop = retryLoopAt(info, load, chain, row, now.window);
  const span = load.describeWindow(row, now.window);
  const width = clamp(view.width - (view.width < 640 ? 16 : 48), MIN_SIZE.width, MAX_SIZE.width);
  const height = clamp(view.height - 8, MIN_SIZE.height, Math.min(MAX_SIZE.height, width * 0.55));
  const fit = Math.min(1, view.width / width, view.height / height);
  const frame = frameOf(width, height);
  const { isNarrow, top, boxBottom, bottom, clientsRight, queueLeft, serverLeft } = frame;
  // The scale comes from the run's peak, so a band grows only when its rate does.
  const space = boxBottom - top - 14;
  const scale = Math.min(
    space / Math.max(1, load.peak, loop.first + loop.retries),
    (space * 0.36) / Math.max(1, load.maxLoad(clients.name)),
  );
  const { timeoutUs, maxAttempts = 1 } = load.policyAt(clients.nodes[0]!, timeUs) ?? {};
  const stopped = describeStopped(load, server.nodes, timeUs).join(", ");
  const storeStatus =
    store &&
    [
      ...describeStopped(load, store.nodes, timeUs),
      systemAt(data, store.nodes, info.nodes, timeUs).status,
    ].findLast((text) => text !== "" && text !== "up");
  const first = info.nodes[server.nodes[0]!]!;
  const name = first.group ?? (server.nodes.length === 1 ? `Server ${first.name}` : "Server");
  const repeats = load.repeatsOf(clients.name);
  const summary = `${name}: ${formatMean(loop.first)} new requests and ${formatMean(loop.retries)} ${repeats} per second, ${formatInteger(loop.queued)} queued, goodput ${formatMean(loop.inTime)} per second`;
  const serverBox = { x: serverLeft, y: top, width: width - serverLeft - 1, height: boxBottom - top };
  const serverX = (serverLeft + width) / 2;
  const notesX = queueLeft + (frame.queueRight - queueLeft) * 0.66;
  const middle = (top + boxBottom) / 2;
  const offset = `${((view.width - width * fit) / 2) * unit} ${((view.height - height * fit) / 2) * unit}`;
  return (
    <svg
      className={`topology-drawing retry-loop ${isNarrow ? "narrow" : ""}`}
      role="img"
      aria-label={summary}
    >
      <g transform={`translate(${offset}) scale(${fit * unit})`}>
        <rect className="loop-clients" x="1" y={top} width={clientsRight} height={bottom - top} rx="4" />
        <text className="tb loop-title" x="1" y={top - 10}>
          {pluralize(clients.users ?? clients.nodes.length, "client")}
        </text>
        {!isNarrow && timeoutUs !== undefined && (
          <text className="t2" x="12" y={(top + bottom) / 2 - 6}>
            {timeoutUs < Number.MAX_SAFE_INTEGER ? `Timeout ${formatTime(timeoutUs)}` : "No timeout"}
            <tspan x="12" dy="18">
              {maxAttempts < Number.MAX_SAFE_INTEGER ? pluralize(maxAttempts, "attempt") : "No retry limit"}
            </tspan>
          </text>
        )}
        <Flows {...{ frame, loop, scale, repeats }} idleText={loop.sent === 0 ? obstacle : undefined} />
        <Queue frame={frame} loop={loop} longest={load.maxQueueLength(server.name, row)} />
        <g className={loop.utilization >= 0.95 || stopped !== "" ? "loop-server saturated" : "loop-server"}>
          <text className="tb loop-title" x={serverLeft} y={top - 10}>
            {name}
          </text>
          <rect className="loop-box" {...serverBox} rx="4" />
          {stopped !== "" && <rect {...serverBox} fill="url(#hatch)" opacity="0.45" />}
          <text
            className={stopped.length > 6 ? "mid tb loop-state" : "mid tb loop-state loop-large"}
            x={serverX}
            y={stopped === "" ? middle - 1 : middle + 6}
          >
            {stopped === "" ? `${Math.round(loop.utilization * 100)}%` : stopped}
          </text>
          {stopped === "" && (
            <text className="mid loop-state" x={serverX} y={middle + 16}>
              {storeStatus === undefined || storeStatus.endsWith(" leads")
                ? "utilization"
                : isNarrow
                  ? storeStatus
                  : `${store!.name}: ${storeStatus}`}
            </text>
          )}
        </g>
        {!isNarrow && <Lines lines={[[span, "t3"]]} x={width - 220} y={bottom + 6} />}
        {loop.late > 0 && <LateResponses frame={frame} loop={loop} />}
        {!isNarrow && <Lines lines={queueNotes(loop)} x={notesX} y={boxBottom + 18} />}
      </g>
    </svg>
  );
}

const perSecond = (rate: number): string => `${formatMean(rate)} req/s`;

interface PartProps {
  readonly frame: Frame;
  readonly loop: RetryLoop;
}

/** Draws the bands. Requests run to the right along the top, and their outcomes return along the bottom. */
function Flows(
  props: PartProps & { scale: number; repeats: string; idleText: string | undefined },
): ReactNode {
  const { frame, loop, scale, repeats, idleText = `No ${repeats.replace("and", "or")}` } = props;
  const title = { retries: "Retries", hedges: "Hedges" }[repeats] ?? "Resent";
  const { width, isNarrow, top, boxBottom, bottom, clientsRight, queueLeft, queueRight, serverLeft } = frame;
  const widthOf = (rate: number): number => (rate > 0 ? Math.max(1.5, rate * scale) : 0);
  const [first, retries] = [widthOf(loop.sent - loop.retries), widthOf(loop.retries)];
  const [failed, good] = [widthOf(loop.errors), widthOf(loop.inTime)];
  const left = isNarrow ? 10 : 22;
  const firstY = top + 8 + first / 2;
  const goodY = bottom - 12 - good / 2;
  const failedY = bottom - 12 - good - (good > 0 ? 2 : 0) - failed / 2;
  const [upperY, lowerY] = [top + 9 + first + retries / 2, failedY - failed / 2 - 1 - retries / 2];
  const radius = (lowerY - upperY) / 2;
  const turnX = Math.max(clientsRight + 10, (isNarrow ? 22 : 112) + radius + retries / 2);
  const downX = queueLeft + 10 + retries / 2;
  const corner = Math.min(radius, lowerY - boxBottom);
  /** Returns a path that runs down from a box and turns left. */
  const fall = (x: number, y: number, bend: number): string =>
    `M${x} ${boxBottom}V${y - bend}A${bend} ${bend} 0 0 1 ${x - bend} ${y}`;
  const outer = retries / 2 + 1 + failed / 2;
  const center = { x: (turnX + downX) / 2 - (isNarrow ? 16 : 20), y: (upperY + lowerY) / 2 };
  const labelX = (clientsRight + queueLeft) / 2;
  const chevrons = (y: number, size: number, direction: number): string =>
    (isNarrow ? [0.5] : [0.25, 0.7])
      .map(
        (at) =>
          `M${turnX + (queueLeft - 20 - turnX) * at} ${y - size}l${direction * size} ${size}l${-direction * size} ${size}`,
      )
      .join("");
  const size = Math.min(7, retries / 2 - 2);
  const limited = formatSent(loop);
  const isLocal = loop.sent + loop.timeouts === 0;
  return (
    <>
      <path className="band first" d={`M${left} ${firstY}H${queueLeft}`} strokeWidth={first} />
      {first > 7 && <path className="chevrons on-dark" d={chevrons(firstY, Math.min(4, first / 2 - 2), 1)} />}
      <path
        className="band first"
        d={`M${queueRight} ${(top + boxBottom) / 2}H${serverLeft}`}
        strokeWidth={widthOf(loop.inTime + loop.late)}
      />
      <path
        className={retries > 0 ? "band retries" : "band unused"}
        d={`${fall(downX, lowerY, corner)}H${turnX}A${radius} ${radius} 0 0 1 ${turnX} ${upperY}H${queueLeft}`}
        strokeWidth={Math.max(1, retries)}
      />
      {size > 2 && (
        <path
          className="chevrons"
          d={`${chevrons(upperY, size, 1)}${chevrons(lowerY, size, -1)}M${turnX - radius - size} ${center.y + size / 2}l${size} ${-size}l${size} ${size}M${downX - size} ${boxBottom + 10}l${size} ${size}l${size} ${-size}`}
        />
      )}
      <Return
        className="failed"
        path={isLocal ? `M${clientsRight} ${failedY}` : fall(downX + outer, failedY, corner + outer)}
        left={left}
        y={failedY}
        width={failed}
      />
      <Return
        className="good"
        path={fall(width - 6 - good / 2, goodY, 24)}
        left={left}
        y={goodY}
        width={good}
      />

      <text className="mid" x={labelX} y={top + 1}>
        {isNarrow ? "New" : "New requests"} <tspan className="tb">{perSecond(loop.first)}</tspan>
      </text>
      {loop.retries === 0 ? (
        <Lines lines={[[idleText, props.idleText ? "tf tb" : "t3"]]} x={center.x} y={center.y + 4} />
      ) : isNarrow ? (
        <Lines
          lines={[
            [title, "tc tb"],
            [perSecond(loop.retries), "tc tb"],
          ]}
          x={center.x}
          y={center.y - 3}
        />
      ) : (
        <>
          <text className="mid tc tb loop-large" x={center.x} y={center.y - 1}>
            {title} {perSecond(loop.retries)}
          </text>
          <Lines
            lines={[[`${formatWholePercent(loop.retries / loop.sent)} of all attempts`, "t2"]]}
            x={center.x}
            y={center.y + 18}
          />
        </>
      )}
      {!isNarrow && limited !== undefined && /limited|forwarded/.test(limited) && (
        <Lines lines={[[limited, "t2"]]} x={center.x} y={center.y + 33} />
      )}
      {loop.timeouts > 0 && (
        <text
          className="halo"
          x={downX + outer + failed / 2 + 10}
          y={isNarrow ? boxBottom + 18 : Math.max(boxBottom + 62, center.y + 18)}
        >
          Timeouts {!isNarrow && <tspan className="tb">{perSecond(loop.timeouts)}</tspan>}
        </text>
      )}
      {loop.errors > 0 && (
        <text className="mid" x={isLocal ? clientsRight + 56 : labelX} y={bottom + 6}>
          Failed <tspan className="tb">{perSecond(loop.errors)}</tspan>
        </text>
      )}
      <text
        className={`success-rate end ${loop.inTime > 0 || loop.first === 0 ? "goodput" : "tf"}`}
        x={width - 8}
        y={bottom + 6}
      >
        Goodput <tspan className="tb">{perSecond(loop.inTime)}</tspan>
      </text>
    </>
  );
}

interface ReturnProps {
  readonly className: string;
  readonly path: string;
  readonly left: number;
  readonly y: number;
  readonly width: number;
}

/** Draws a band that ends in an arrow at the clients. */
function Return({ className, path, left, y, width }: ReturnProps): ReactNode {
  if (width === 0) return null;
  const half = width / 2 + 4;
  return (
    <g className={className}>
      <path className="band" d={`${path}H${left + 11}`} strokeWidth={width} />
      <path className="band-tip" d={`M${left} ${y}l12 ${-half}v${2 * half}z`} />
    </g>
  );
}

/** Draws the queue with its head on the right. The oldest requests are there, so they are the ones that timed out. */
function Queue({ frame, loop, longest }: PartProps & { readonly longest: number }): ReactNode {
  const { isNarrow, top, boxBottom, queueLeft, queueRight } = frame;
  const { queued, growth, timedOut } = loop;
  const pitch = isNarrow ? 9 : 12;
  const cells = Math.floor((queueRight - queueLeft - 12) / pitch);
  const filled = Math.ceil((cells * queued) / Math.max(cells, longest, queued));
  const pale = Math.min(Math.round(filled * timedOut), timedOut < 1 ? filled - 1 : filled);
  const trend =
    Math.abs(growth) < Math.max(10, queued * 0.01) ? "" : growth > 0 ? " and growing" : " and shrinking";
  return (
    <>
      <text className="tb loop-title" x={queueLeft} y={top - 10}>
        Queue
      </text>
      <text className="end" x={queueRight} y={top - 10}>
        <tspan className="tb">{queued === 0 ? "empty" : formatInteger(queued)}</tspan>
        {!isNarrow && queued > 0 && trend}
      </text>
      <rect
        className="loop-box"
        x={queueLeft}
        y={top}
        width={queueRight - queueLeft}
        height={boxBottom - top}
        rx="4"
      />
      {Array.from({ length: filled }, (_, index) => (
        <rect
          key={index}
          className={index < pale ? "loop-cell timed-out" : "loop-cell"}
          x={queueRight - 5 - (index + 1) * pitch}
          y={top + 8}
          width={pitch - 4}
          height={boxBottom - top - 16}
          rx="1"
        />
      ))}
    </>
  );
}

function queueNotes(loop: RetryLoop): Line[] {
  const notes = [
    loop.timedOut > 0 && `${formatWholePercent(loop.timedOut)} have already timed out`,
    loop.rejected > 0 && `${perSecond(loop.rejected)} rejected: ${rejectionCause(loop)}`,
  ];
  return notes.flatMap((text): Line[] => (text === false ? [] : [[text, "t2"]]));
}

function LateResponses({ frame, loop }: PartProps): ReactNode {
  const { width, isNarrow, boxBottom, bottom, serverLeft } = frame;
  const x = (serverLeft + width) / 2 - 12;
  const y = boxBottom + clamp(bottom - boxBottom - (isNarrow ? 70 : 86), 16, 60);
  const lines: Line[] = [
    ["Late responses", ""],
    [perSecond(loop.late), "tb"],
    ["all discarded", "t2"],
  ];
  return (
    <>
      <path className="late-line" d={`M${x} ${boxBottom + 2}V${y - 6}`} />
      <path className="late-tip" d={`M${x} ${y}l-4 -7h8z`} />
      <Lines lines={isNarrow ? lines.slice(0, 2) : lines} x={isNarrow ? x - 14 : x} y={y + 16} />
    </>
  );
}
