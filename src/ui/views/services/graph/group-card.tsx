import type { ReactNode } from "react";
import { formatInteger, formatMean, formatRate } from "../../../shared/format/time.ts";
import { CHAR_WIDTH_EM, shortName } from "../../../shared/components/fit-text.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { isActiveLeader, type CallGroup, type RunLoad } from "../../../../session/index.ts";
import { LINE, type Card } from "./card-layout.ts";
import { exchangeOf, formatGoodput, type Exchange } from "../exchange.ts";
import { GroupButton } from "../group-button.tsx";
import { OPEN_BUTTON_CHARS, OpenButton } from "../open-button.tsx";
import { formatForScreenReader, packLabels, type LabelVariants } from "./pack-labels.ts";
import { systemAt } from "../data/system-state.ts";
import { describeStopped, NO_COUNTS, withoutTotals } from "../data/load-labels.ts";
import { ServiceRows } from "../charts/service-rows.tsx";
import { SystemDrawing } from "./system-drawing.tsx";
import { formatSystemLabels } from "../data/system-labels.ts";
import type { LoadNow } from "../data/use-load.ts";
import { createUniqueKeys } from "../../../shared/components/unique-keys.ts";
import { CallStart } from "../data/call-start.tsx";
import { scaleTop } from "../charts/scale-top.ts";
import type { Box } from "./graph-layout.ts";
import { crossPath } from "../../../shared/components/glyphs.ts";

interface GroupCardProps extends LoadNow {
  readonly card: Card;
  readonly textSize: number;
}

/** Draws one group in the call graph: its name, a bar for its load, and as many labels as fit. */
export function GroupCard({ card, textSize: size, ...now }: GroupCardProps): ReactNode {
  const { group, box, bar, lines } = card;
  const maxChars = Math.floor((box.x1 - box.x0) / (size * CHAR_WIDTH_EM));
  const { drawing, labels } = useContent(card, now);
  const hasNodes = group.kind !== "clients" && group.kind !== "load-balancer";
  const hasOpen = hasNodes && maxChars >= Math.min(group.name.length, 7) + OPEN_BUTTON_CHARS;
  const style = { fontSize: size };
  const uniqueKey = createUniqueKeys();
  return (
    <>
      <GroupButton
        group={group}
        status={formatForScreenReader(labels)}
        box={{ x0: box.x0 - 4, x1: box.x1 + 4, y0: box.y0, y1: box.y1 }}
      >
        {drawing}
        <text className="tb group-name" x={box.x0} y={box.y0 + size * 1.1} style={style}>
          {shortName(group.name, maxChars - (hasOpen ? OPEN_BUTTON_CHARS : 0))}
        </text>
        {packLabels(labels, maxChars, lines).map((line, index) => (
          <text
            key={uniqueKey(line[0] ?? "")}
            x={box.x0}
            y={bar.y1 + size * (1.15 + index * LINE)}
            style={style}
          >
            {line.join("\u{2002}")}
          </text>
        ))}
      </GroupButton>
      {hasOpen && (
        <OpenButton group={group} x={box.x1} y={box.y0 + size * 1.1} textSize={size} anchor="end" />
      )}
    </>
  );
}

interface Content {
  readonly drawing: ReactNode;
  /** Labels in order of importance. */
  readonly labels: readonly LabelVariants[];
}

function useContent({ group, bar }: Card, { load, row, timeUs }: LoadNow): Content {
  const data = useRun((state) => state.data);
  const names = useRun((state) => state.info?.nodes);
  if (group.kind === "clients") {
    const flows = exchangeOf(load, group, row);
    return {
      drawing: <ClientBars flows={flows} peak={load.peak} box={bar} />,
      labels: formatClientLabels(flows),
    };
  }
  const stopped = describeStopped(load, group.nodes, timeUs);
  const isDown = stopped[0] === "down";
  const status = stopped.map((text) => [text, withoutTotals(text)]);
  const isStale = load.isStale(group.nodes, timeUs);
  if (group.kind === "service") {
    const now = load.service(group.name, row);
    const blocked = load.series(group.name).at("acquire-queue-length", row) ?? 0;
    const degraded = load.rate(group.name, "degraded", row) ?? 0;
    return {
      drawing: <ServiceRows {...{ group, load, row, timeUs, now }} box={bar} />,
      labels: isDown
        ? status
        : [...status, ...(isStale ? [NO_COUNTS] : formatServiceLabels(now, blocked, degraded))],
    };
  }
  if (isStale && !isDown && group.kind !== "store") {
    const marks = group.nodes.map((node) => (load.statusOf(node, timeUs) === "down" ? "out" : "up"));
    return { drawing: <NodeRow marks={marks} box={bar} isCalling />, labels: [...status, NO_COUNTS] };
  }
  const systemLabels = formatSystemLabels(load, group, row);
  if (systemLabels !== undefined) {
    if (isDown)
      return {
        drawing: <NodeRow marks={group.nodes.map(() => "out")} box={bar} isCalling />,
        labels: status,
      };
    return {
      drawing: <SystemDrawing {...{ load, group, row }} box={bar} />,
      labels: [...status, ...systemLabels],
    };
  }
  if (group.kind === "load-balancer") {
    const marks = serversOf(load.groups, group.name).map((node) =>
      load.isEjected(node, row) ? "out" : "up",
    );
    const healthy = formatInteger(load.serversInUse(group.name, row));
    const all = formatInteger(marks.length);
    return {
      drawing: <NodeRow marks={marks} box={bar} isCalling />,
      labels: isDown ? status : [...status, [`${healthy} of ${all} healthy`, `${healthy} of ${all}`]],
    };
  }
  if (data === undefined) return { drawing: null, labels: [] };
  const { phases, status: storeStatus } = systemAt(data, group.nodes, names ?? [], timeUs);
  const marks = phases.map((phase) =>
    phase?.status === "down" ? "out" : isActiveLeader(phase) ? "leader" : "up",
  );
  return {
    drawing: <NodeRow marks={marks} box={bar} isCalling={group.calls.length > 0} />,
    labels: storeStatus === "" ? [] : [[storeStatus, storeStatus.replace(" leads", "")]],
  };
}

/** Returns the nodes behind a load balancer. */
function serversOf(groups: readonly CallGroup[], balancer: string): readonly number[] {
  const behind = new Set(
    groups.flatMap(({ through }) => Array.from(through).flatMap(([to, by]) => (by === balancer ? [to] : []))),
  );
  return groups.flatMap(({ name, nodes }) => (behind.has(name) ? nodes : []));
}

function formatClientLabels(flows: ReturnType<typeof exchangeOf>): readonly LabelVariants[] {
  const { first, retries, inTime, errors } = flows;
  const [newRequests, ok, retriesText, failed] = [first, inTime, retries, errors].map(formatMean);
  return [
    [`${newRequests} requests/s`, `${newRequests} req/s`],
    [formatGoodput(flows), `${ok} ok/s`],
    retries === 0 ? [] : [`${retriesText} retries/s`],
    errors === 0 ? [] : [`${failed} errors/s`, `${failed} err/s`],
  ];
}

function formatServiceLabels(
  { waiting, busy, slots, rejected, failed, capacity }: ReturnType<RunLoad["service"]>,
  blocked: number,
  degraded: number,
): readonly LabelVariants[] {
  const full = `${formatInteger(busy)} of ${formatInteger(slots)}`;
  return [
    waiting < 0.5 ? [] : [`${formatInteger(waiting)} queued`],
    [`${full} active`, full, `${formatInteger(busy)} active`],
    blocked === 0
      ? []
      : [`${formatInteger(blocked)} waiting for a pool or lock`, `${formatInteger(blocked)} blocked`],
    degraded === 0 ? [] : [`${formatRate(degraded)} degraded`],
    rejected === 0 ? [] : [`${formatRate(rejected)} rejected`],
    failed === 0 ? [] : [`${formatMean(failed)} errors/s`, `${formatMean(failed)} err/s`],
    capacity === undefined ? [] : [`capacity ≈ ${formatRate(capacity)}`, `≈ ${formatRate(capacity)}`],
  ];
}

interface ClientBarsProps {
  readonly flows: Exchange;
  /** Highest request rate at any service, which sets the scale. */
  readonly peak: number;
  readonly box: Box;
}

/** Draws bars for the clients' new requests and retries, with goodput below. Length is proportional to rate. */
function ClientBars({ flows, peak, box: { x0, x1, y0, y1 } }: ClientBarsProps): ReactNode {
  const { first, retries, inTime } = flows;
  const scale = (x1 - x0) / scaleTop(peak);
  const thickness = Math.max(3, Math.min(12, (y1 - y0) / 3));
  const middle = (y0 + y1) / 2;
  const bar = (className: string, from: number, rate: number, y: number): ReactNode =>
    rate > 0 && (
      <path className={className} d={`M${x0 + from * scale} ${y}h${rate * scale}`} strokeWidth={thickness} />
    );
  return (
    <>
      <CallStart x0={x0 + (first + retries) * scale} x1={x1} y={middle} />
      {bar("flow", 0, first, middle)}
      {bar("flow retry", first, retries, middle)}
      {bar("flow good", 0, inTime, middle + thickness + 1)}
    </>
  );
}

interface NodeRowProps {
  readonly marks: readonly string[];
  readonly box: Box;
  /**
   * Whether the system that is drawn calls another system. If so, the start of the outgoing edge is drawn to the right
   * of its nodes.
   */
  readonly isCalling?: boolean;
}

/** Maximum radius of a node's circle, in pixels. */
const MAX_RADIUS = 6;

/**
 * Draws a system's nodes as a row of circles, one per entry in `marks`. A `leader` is filled. A node marked `out`,
 * which means down or ejected by a load balancer, is crossed out.
 */
function NodeRow({ marks, box: { x0, x1, y0, y1 }, isCalling = false }: NodeRowProps): ReactNode {
  const pitch = Math.min(MAX_RADIUS * 3, (x1 - x0) / marks.length);
  const radius = Math.min(MAX_RADIUS, pitch * 0.4, (y1 - y0) / 2);
  const middle = (y0 + y1) / 2;
  return (
    <>
      {isCalling && <CallStart x0={x0 + marks.length * pitch} x1={x1} y={middle} />}
      {marks.map((mark, index) => (
        // The index is a safe key, because the order of the nodes never changes.
        // oxlint-disable-next-line react/no-array-index-key
        <g key={index} transform={`translate(${x0 + radius + 1 + index * pitch} ${middle})`}>
          <circle className={`store-node ${mark === "out" ? "down" : ""}`} r={radius} />
          {mark === "leader" && <circle className="store-leader" r={Math.max(1.6, radius - 2)} />}
          {mark === "out" && <path className="ejected" d={crossPath(radius * 0.7)} />}
        </g>
      ))}
    </>
  );
}
