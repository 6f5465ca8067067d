import type { ReactNode } from "react";
import { formatInteger, formatMean } from "../../../shared/format/time.ts";
import { CHAR_WIDTH_EM, shortName } from "../../../shared/components/short-name.ts";
import { balancerX } from "../data/balancers.tsx";
import { GroupButton } from "../group-button.tsx";
import { loopPaths, type Flow, type LoopPaths, type LoopWidths } from "./loop-paths.ts";
import { formatGoodput, formatSent, rejectionCause, roundAttempts, type Exchange } from "../exchange.ts";
import type { Box, ClientLoopLayout } from "./graph-layout.ts";

interface Props {
  readonly layout: ClientLoopLayout;
  readonly target: Box;
  /** Request rates, per second. */
  readonly flows: Exchange;
  /** Flow width in pixels per request per second. */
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
        {/* A narrow flow is drawn as crosses only. */}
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
  const isWide = box.x1 - box.x0 > size * CHAR_WIDTH_EM * 44;
  const sent = formatSent(flows, isWide);
  const line = size * 1.25;
  const over = box.y0 - size * 0.6;
  const under = box.y1 + size * 1.15;
  const gap = target.y1 + 4;
  return (
    <g style={{ fontSize: size }} className="flow-labels">
      <text x={box.x0} y={over} className="tb">
        {sent === undefined || first < 0.5 ? formatMean(first) : formatInteger(first)}{" "}
        {isWide ? "new per second" : "new"}
      </text>
      {sent !== undefined && (
        <text x={box.x1 - 10} y={over} className="tb end">
          {sent}
        </text>
      )}
      <text x={box.x0} y={under}>
        {inTime > 0 && <tspan className="goodput-label">{formatGoodput(flows, isWide)}</tspan>}
        {errors > 0 && (
          <tspan dx={inTime > 0 ? size : 0}>
            {formatMean(errors)} {isWide ? "unsuccessful" : "errors"}
          </tspan>
        )}
      </text>
      {rejected > 0 && (
        <text x={paths.turnsAt.x + 12} y={gap + line} className="halo">
          {formatMean(rejected)} rejected
          {isWide && (
            <tspan className="t2" x={paths.turnsAt.x + 12} dy={line}>
              {rejectionCause(flows)}
            </tspan>
          )}
        </text>
      )}
      {late > 0 && (
        <text x={paths.fallsAt.x - 8} y={paths.interior.y1 - size * 1.5} className="end halo">
          {formatMean(late)} responses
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
  // Left-align a long name with its square, because there is more space on the right.
  const isLong = name.length > MAX_CENTERED_CHARS;
  const maxChars = Math.max(MAX_CENTERED_CHARS, (paths.interior.x1 - left) / (size * CHAR_WIDTH_EM));
  const { retries } = roundAttempts(flows);
  const hasRetryLabel = retries > 0 && freeWidth > size * CHAR_WIDTH_EM * 14;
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
          <tspan className="tb">{formatInteger(retries)} retries</tspan>
        </text>
      )}
    </GroupButton>
  );
}
