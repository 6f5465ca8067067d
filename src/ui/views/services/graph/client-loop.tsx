import type { ReactNode } from "react";
import { formatInteger, formatMean, formatRate } from "../../../shared/format/time.ts";
import { CHAR_WIDTH_EM, shortName } from "../../../shared/components/fit-text.ts";
import { balancerX } from "../data/balancers.tsx";
import { GroupButton } from "../group-button.tsx";
import { formatGoodput, formatSent, rejectionCause, roundAttempts, type Exchange } from "../exchange.ts";
import type { Box, ClientLoopLayout } from "./graph-layout.ts";

interface Props {
  readonly layout: ClientLoopLayout;
  readonly target: Box;
  /** Request rates, per second. */
  readonly flows: Exchange;
  /**
   * Factor that converts a rate, in requests per second, to the width in pixels of the band that represents that
   * traffic.
   */
  readonly scale: number;
  readonly textSize: number;
}

/**
 * Draws the request and response flows between clients and a system. A flow's width shows its rate. Useful traffic is
 * solid, and wasted traffic (late responses, rejections and errors) is drawn as an outline.
 */
export function ClientLoop({ layout, target, flows, scale, textSize }: Props): ReactNode {
  const widths = widthsOf(flows, scale, balancerX(layout.box));
  const paths = loopPaths(layout.box, widths, target.x1, target.y1 + 4);
  return (
    <>
      <g aria-hidden="true">
        <Solid flow={paths.first[0]} variant="flow" />
        <Solid flow={paths.first[1]} variant="flow" />
        <Solid flow={paths.first[2]} variant="flow" />
        <Solid flow={paths.retries[0]} variant="flow retry" />
        <Solid flow={paths.retries[1]} variant="flow retry" />
        <Hollow flow={paths.late} variant="late" />
        <Solid flow={paths.inTime} variant="flow good" />
        {/* Rejections and errors are drawn as an outlined band with × marks along it. If the band is too narrow, omit the outline and draw only the marks. */}
        {paths.rejected.width >= NARROW && <Hollow flow={paths.rejected} variant="" />}
        {paths.errors.width >= NARROW && <Hollow flow={paths.errors} variant="" />}
        <path className="crosses" d={paths.crosses.map(({ x, y }) => cross(x, y)).join("")} />
      </g>
      <FlowLabels layout={layout} target={target} flows={flows} paths={paths} textSize={textSize} />
      <Clients layout={layout} flows={flows} paths={paths} textSize={textSize} />
    </>
  );
}

/** Width in pixels below which a flow of rejections or errors is drawn without an outline. */
const NARROW = 8;

/** Converts rates to widths, with a minimum that keeps any nonzero flow visible. */
function widthsOf(flows: Exchange, scale: number, x: number): LoopWidths {
  const { forwarded } = flows;
  const width = (rate: number): number => (rate < 1e-9 ? 0 : Math.max(1.5, rate * scale));
  return {
    first: width(flows.first),
    retries: width(flows.retries),
    sent: width(flows.sent - flows.retries),
    forwarded: forwarded && {
      x,
      first: width(forwarded.sent - forwarded.retries),
      retries: width(forwarded.retries),
    },
    rejected: width(flows.rejected),
    late: width(flows.late),
    inTime: width(flows.inTime),
    errors: width(flows.errors),
  };
}

function Solid({ flow, variant }: { readonly flow: Flow; readonly variant: string }): ReactNode {
  return flow.width > 0 && <path className={variant} d={flow.path} strokeWidth={flow.width} />;
}

/** Draws a flow as an outline, which represents wasted traffic. */
function Hollow({ flow, variant }: { readonly flow: Flow; readonly variant: string }): ReactNode {
  if (flow.width === 0) return null;
  return (
    <>
      <path className={`flow-edge ${variant}`} d={flow.path} strokeWidth={flow.width} />
      {flow.width > 2 && <path className="flow-hollow" d={flow.path} strokeWidth={flow.width - 2} />}
    </>
  );
}

const cross = (x: number, y: number): string => `M${x - 2.6} ${y - 2.6}l5.2 5.2m0-5.2l-5.2 5.2`;

interface FlowLabelsProps extends Omit<Props, "scale"> {
  readonly paths: LoopPaths;
}

function FlowLabels({ layout: { box }, target, flows, paths, textSize: size }: FlowLabelsProps): ReactNode {
  const { first, rejected, late, inTime, errors } = flows;
  const isWide = box.x1 - box.x0 > size * CHAR_WIDTH_EM * 48;
  const sent = formatSent(flows, isWide);
  const line = size * 1.25;
  const over = box.y0 - size * 0.6;
  const under = box.y1 + size * 1.15;
  const gap = target.y1 + 4;
  return (
    <g style={{ fontSize: size }} className="flow-labels">
      <text x={box.x0} y={over} className="tb">
        {sent === undefined || first < 0.5 ? formatMean(first) : formatInteger(first)}{" "}
        {isWide ? "requests/s" : "req/s"}
      </text>
      {sent !== undefined && (
        <text x={box.x1 - 10} y={over} className="tb end">
          {sent}
        </text>
      )}
      <text x={box.x0} y={under}>
        {inTime > 0 && <tspan className="goodput-label">{formatGoodput(flows)}</tspan>}
        {errors > 0 && <tspan dx={inTime > 0 ? size : 0}>{formatMean(errors)} errors/s</tspan>}
      </text>
      {rejected > 0 && (
        <text x={paths.turnsAt.x + 12} y={gap + line} className="halo">
          {formatRate(rejected)} rejected
          {isWide && (
            <tspan className="t2" x={paths.turnsAt.x + 12} dy={line}>
              {rejectionCause(flows)}
            </tspan>
          )}
        </text>
      )}
      {late > 0 && (
        <text x={paths.fallsAt.x - 8} y={paths.interior.y1 - size * 1.5} className="end halo">
          {formatMean(late)} responses/s
          <tspan className="t2" x={paths.fallsAt.x - 8} dy={line}>
            late or duplicate
          </tspan>
        </text>
      )}
    </g>
  );
}

/** Maximum length of a client group's name that is centered under its square icon. */
const MAX_CENTERED_CHARS = 12;

function Clients({ layout, flows, paths, textSize: size }: Omit<FlowLabelsProps, "target">): ReactNode {
  const { name, nodes } = layout.clients;
  const { x, y } = paths.clients;
  const side = size * 2;
  const freeWidth = paths.interior.x1 - x - side;
  const isSpacious = paths.interior.y1 - paths.interior.y0 > side + size * 2;
  const top = y - side / 2 - (isSpacious ? size * 0.6 : 0);
  const left = x - side / 2;
  // The group's name is normally centered under its square icon. A long name starts at the icon's left edge instead,
  // because there is more space on the right.
  const isLong = name.length > MAX_CENTERED_CHARS;
  const maxChars = Math.max(MAX_CENTERED_CHARS, (paths.interior.x1 - left) / (size * CHAR_WIDTH_EM));
  const { retries } = roundAttempts(flows);
  const hasRetryLabel = retries > 0 && freeWidth > size * CHAR_WIDTH_EM * 16;
  const status = `${formatMean(flows.first)} requests per second, ${formatGoodput(flows)}`;
  return (
    <GroupButton
      group={layout.clients}
      status={status}
      box={{ x0: left - 6, y0: top - 10, x1: left + side + 10, y1: top + side + size * 1.6 }}
    >
      {nodes.length > 1 && (
        <path
          className="client-stack"
          d={`M${left + 6} ${top - 6}h${side}v${side}M${left + 3} ${top - 3}h${side}v${side}`}
        />
      )}
      <rect className="client-square" x={left} y={top} width={side} height={side} />
      <text className="mid tb" x={x} y={top + side / 2 + size * 0.35} style={{ fontSize: size }}>
        {name.slice(0, 1)}
      </text>
      {isSpacious && (
        <text
          className={isLong ? "t2 halo" : "mid t2 halo"}
          x={isLong ? left : x}
          y={top + side + size * 1.15}
          style={{ fontSize: size }}
        >
          {shortName(name, maxChars)}
        </text>
      )}
      {hasRetryLabel && (
        <text className="halo" x={left + side + size} y={top + side / 2} style={{ fontSize: size }}>
          <tspan className="tb">{formatInteger(retries)} retries/s</tspan>
        </text>
      )}
    </GroupButton>
  );
}

/** Widths of the flows between clients and the system that they call, in pixels. */
interface LoopWidths {
  /** Widths of the bands for new requests (`first`) and for retries, in pixels. */
  readonly first: number;
  readonly retries: number;
  /** Width of the band for the requests that the clients actually send, excluding retries, in pixels. */
  readonly sent: number;
  /** Traffic forwarded by a load balancer at `x`. */
  readonly forwarded: { readonly x: number; readonly first: number; readonly retries: number } | undefined;
  readonly rejected: number;
  /**
   * Widths of the bands for successful responses, in pixels. `late` is for responses that arrived after their request
   * had ended, and `inTime` is for the others.
   */
  readonly late: number;
  readonly inTime: number;
  /** Width of the band for operations that end without a successful response, in pixels. */
  readonly errors: number;
}

interface Flow {
  readonly path: string;
  readonly width: number;
}

interface Point {
  readonly x: number;
  readonly y: number;
}

interface LoopPaths {
  /**
   * The stroke that represents first attempts (as opposed to retries). Its width is proportional to the request rate.
   * It has three pieces, from left to right:
   *
   * 1. The requests that the workload generates, from the left edge to the clients' icon.
   * 2. The requests that the clients actually send.
   * 3. The requests that the load balancer forwards, if there is one.
   */
  readonly first: readonly [Flow, Flow, Flow];
  readonly retries: readonly [Flow, Flow];
  readonly rejected: Flow;
  readonly late: Flow;
  readonly inTime: Flow;
  readonly errors: Flow;
  /** Positions of the × marks that are drawn along the `rejected` and `errors` paths to mark that traffic as failed. */
  readonly crosses: readonly Point[];
  /** Position of the clients, where responses arrive and retries leave. */
  readonly clients: Point;
  /**
   * The empty area to the right of the clients' icon, between the request paths at the top and the response paths at
   * the bottom.
   */
  readonly interior: Box;
  /** A point just right of where rejected requests turn back. */
  readonly turnsAt: Point;
  /**
   * Position of the "late or duplicate" label. The response paths run down from the system and then turn left toward
   * the clients. This point is on the left edge of their vertical part, halfway down.
   */
  readonly fallsAt: Point;
}

/** Radius of the corner where responses turn toward the clients, in pixels. */
const CORNER = 20;
const CROSS_SPACING = 13;

/**
 * Computes the SVG paths of the request and response flows, which form a loop:
 *
 * 1. Requests enter at the top left and flow right. Rejected requests turn back at the system's entrance.
 * 2. Responses leave the system's far end at `exitX`, descend from `exitY`, and return along the bottom.
 * 3. At the clients, some responses exit to the left and others loop around as retries.
 */
function loopPaths({ x0, y0, x1, y1 }: Box, widths: LoopWidths, exitX: number, exitY: number): LoopPaths {
  const { retries, sent, forwarded, rejected, late, inTime, errors } = widths;
  const first = Math.max(widths.first, sent);
  // Traffic returns to the clients along the bottom of the loop, as a stack of horizontal bands. These are the y
  // coordinates of the bands' center lines, starting with the lowest.
  const inTimeY = y1 - inTime / 2;
  const lateY = y1 - inTime - late / 2;
  const rejectedY = y1 - inTime - late - rejected / 2;
  const errorsY = y1 - inTime - errors / 2;
  const retryBottomY = Math.min(rejectedY - rejected / 2, errorsY - errors / 2 - retries) + retries / 2;
  const retryTopY = y0 + first + retries / 2;
  const round = Math.max(4, (retryBottomY - retryTopY) / 2);
  const clientsX = x0 + 6 + round + retries / 2;

  const endX = forwarded?.x ?? x1;
  const atGate = forwarded === undefined ? first + retries : forwarded.first + forwarded.retries;
  // Sections overlap by half a pixel, so that no seam shows.
  const section = (fromX: number, toX: number, width: number, y = y0): Flow => ({
    path: `M${Math.max(x0, fromX - 0.5)} ${y + width / 2}H${toX}`,
    width,
  });

  const turnY = y0 + atGate - rejected / 2;
  const turn = Math.max(4, (rejectedY - turnY) / 2);
  const turnX = Math.max(clientsX + 8, x1 - 7 - turn - rejected / 2);

  const inTimeX = exitX - inTime / 2;
  const lateX = exitX - inTime - late / 2;
  // The bands for timely and late responses run down from the system and then turn left. Their arcs are concentric, so
  // that the two bands stay adjacent through the turn.
  const fall = (y: number, x: number): string => {
    const radius = CORNER + x - lateX;
    return `M${x} ${exitY}V${y - radius}A${radius} ${radius} 0 0 1 ${x - radius} ${y}`;
  };
  return {
    first: [
      section(x0, Math.min(clientsX, endX), widths.first),
      section(Math.min(clientsX, endX), endX, sent),
      section(endX, x1, forwarded?.first ?? 0),
    ],
    retries: [
      {
        path: `M${clientsX} ${retryBottomY}A${round} ${round} 0 0 1 ${clientsX} ${retryTopY}H${endX}`,
        width: retries,
      },
      section(endX, x1, forwarded?.retries ?? 0, y0 + (forwarded?.first ?? 0)),
    ],
    rejected: {
      path: `M${turnX} ${turnY}A${turn} ${turn} 0 0 1 ${turnX} ${rejectedY}H${clientsX}`,
      width: rejected,
    },
    late: { path: `${fall(lateY, lateX)}H${clientsX}`, width: late },
    inTime: { path: `${fall(inTimeY, inTimeX)}H${x0}`, width: inTime },
    errors: { path: `M${clientsX} ${errorsY}H${x0}`, width: errors },
    crosses: [
      ...(rejected > 0 ? crossesOn({ x: turnX, y: turnY }, turn, clientsX) : []),
      ...(errors > 0 ? crossesBetween(clientsX - CROSS_SPACING / 2, x0, errorsY) : []),
    ],
    clients: { x: clientsX, y: (retryTopY + retries / 2 + retryBottomY - retries / 2) / 2 },
    interior: {
      x0: clientsX,
      x1: turnX + (rejected > 0 ? turn * 0.6 : 0),
      y0: y0 + first + retries,
      y1: rejectedY - rejected / 2,
    },
    turnsAt: { x: turnX + turn + rejected / 2, y: (turnY + rejectedY) / 2 },
    fallsAt: { x: lateX - late / 2, y: (exitY + lateY) / 2 },
  };
}

/**
 * Returns the positions of the × marks along the path of rejected requests. Those requests turn around in front of the
 * system, so their path is a semicircle that starts at the given point, followed by a horizontal line back to `toX`.
 */
function crossesOn({ x, y }: Point, radius: number, toX: number): Point[] {
  const round = Math.PI * radius;
  const crosses: Point[] = [];
  for (let distance = round * 0.2; distance < round; distance += CROSS_SPACING) {
    const angle = distance / radius - Math.PI / 2;
    crosses.push({ x: x + radius * Math.cos(angle), y: y + radius + radius * Math.sin(angle) });
  }
  return [...crosses, ...crossesBetween(x, toX, y + 2 * radius)];
}

function crossesBetween(from: number, to: number, y: number): Point[] {
  const count = Math.max(0, Math.floor((from - to) / CROSS_SPACING));
  return Array.from({ length: count }, (_, index) => ({ x: from - (index + 0.5) * CROSS_SPACING, y }));
}
