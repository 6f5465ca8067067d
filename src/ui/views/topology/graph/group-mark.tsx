import { useContext, type ReactNode } from "react";
import { pluralize } from "../../../../base/index.ts";
import { sumResources, type CallGroup } from "../../../../session/index.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { crossPath } from "../../../shared/components/glyphs.ts";
import { formatInteger, formatSeconds } from "../../../shared/format/time.ts";
import { textWidth } from "../../../shared/components/fit-text.ts";
import { ClientStack } from "../clients.tsx";
import { Lines, type Line } from "../label.tsx";
import { IsFigure, Pressable } from "../pressable.tsx";
import { LINE_HEIGHT } from "../scene.ts";
import { usePress } from "../use-press.ts";
import { QUEUE_WIDTH, TITLE_HEIGHT, type GroupPlace } from "./graph-layout.ts";
import type { GroupState } from "./group-state.ts";

interface Props {
  readonly place: GroupPlace;
  readonly state: GroupState;
  readonly isBottleneck: boolean;
  /** The width of the drawing. */
  readonly sceneWidth: number;
  readonly onToggle: (name: string) => void;
}

/** More nodes are counted instead of drawn. */
const MAX_DRAWN_NODES = 9;
/** The squares of a replica set narrow to this distance before they are counted instead. */
const MIN_PIP_PITCH = 5;

/** Draws a system or a client group: a mark with its name and captions, or the frame around its nodes. */
export function GroupMark({ place, state, isBottleneck, sceneWidth, onToggle }: Props): ReactNode {
  const { group, x, y, r, width, height } = place;
  const { name, title, kind, nodes, isExpanded } = group;
  const isFigure = useContext(IsFigure);
  const { isSelected, ...press } = usePress(
    { kind: "group", name },
    kind === "clients" ? undefined : { kind: "system", name },
  );
  // A caption may use the gaps on both sides, which are each about a third of the mark's width.
  const fits = (text: string): boolean => textWidth(text) <= 2 * Math.min(x, sceneWidth - x, 0.85 * width);
  // A string changes less often than the frame that it comes from.
  const obstacles = useRun(({ frame }) =>
    [
      ...new Set(nodes.flatMap((node) => frame?.nodes[node]?.obstacles ?? []).filter(fits)),
      ...sumResources(nodes.flatMap((node) => frame?.nodes[node]?.resources ?? []))
        .filter(({ waiting }) => waiting > 0)
        .map((one) => `${one.name}: ${formatInteger(one.waiting)} waiting`),
    ].join("\n"),
  );
  const captions = [
    ...obstacles
      .split("\n")
      .filter(Boolean)
      .map((text): Line => [text, "tf"]),
    ...state.captions,
  ];
  const description = [
    title,
    isBottleneck && "bottleneck",
    kind === "service" && `utilization ${Math.round(state.working * 100)}%`,
    state.queued > 0 && `${formatInteger(state.queued)} queued`,
    ...captions.map(([text]) => text),
  ].filter(Boolean);
  // The replicas of a replica set take precedence over the badge and the captions.
  const reserved = group.controller !== undefined && state.nodes.length > 0 ? 1 : 0;
  const badges = isBottleneck ? Math.min(1, place.captions - reserved) : 0;
  const lines = captions.slice(0, Math.max(0, place.captions - badges - reserved));
  const hasReplicas = kind === "service" && nodes.length > 1 && badges + lines.length < place.captions;
  const top = r + TITLE_HEIGHT;
  const corner = isExpanded ? { x: width / 2 - 13, y: 13 - height / 2 } : { x: r * 0.8 + 4, y: -r * 0.8 };
  const className = [
    "call-group",
    isSelected && "selected",
    isBottleneck && "bottleneck",
    nodes.length === 0 && "new",
    isExpanded && "expanded",
    kind === "controller" && kind,
  ];
  return (
    <g className={className.filter(Boolean).join(" ")} data-group={name} transform={`translate(${x} ${y})`}>
      <g aria-hidden="true">{!isExpanded && <Shape kind={kind} users={group.users} state={state} r={r} />}</g>
      <Pressable
        className="call-press"
        label={description.join(", ") + (press.hasMenu ? ": faults" : "")}
        {...press}
      >
        <title>
          {description.join(", ") +
            (state.sampledUs === undefined ? "" : ` (sampled at ${formatSeconds(state.sampledUs)} s)`)}
        </title>
        {isExpanded ? (
          <>
            <rect
              className="group-frame"
              x={-width / 2}
              y={-height / 2}
              width={width}
              height={height}
              rx="8"
            />
            <rect className="hit" x={-width / 2} y={-height / 2} width={width - 26} height="26" rx="6" />
            <text className="tb group-name" x={10 - width / 2} y={18 - height / 2}>
              {title}
            </text>
          </>
        ) : (
          <>
            <circle className="hit" r={r + 4} />
            {isSelected && <circle className="node-selected" r={r + (kind === "clients" ? 6 : 3)} />}
            <text className="mid tb halo group-name" y={top - 3}>
              {title}
            </text>
          </>
        )}
      </Pressable>
      {!isExpanded && (
        <g aria-hidden="true">
          {state.queued > 0 && <Queue state={state} place={place} />}
          {badges > 0 && (
            <g className="bottleneck-badge" transform={`translate(0 ${top + 1})`}>
              <rect x="-38" width="76" height="16" rx="3" />
              <text className="mid tb" y="12">
                Bottleneck
              </text>
            </g>
          )}
          <Lines lines={lines} y={top + 12 + badges * (LINE_HEIGHT + 2)} />
          {hasReplicas && (
            <Replicas
              nodes={state.nodes}
              max={reserved > 0 ? Math.floor(width / MIN_PIP_PITCH) : MAX_DRAWN_NODES}
              width={width}
              y={top + 3 + (badges + lines.length) * LINE_HEIGHT}
            />
          )}
        </g>
      )}
      {!isFigure && nodes.length > 0 && (kind !== "clients" || nodes.length <= MAX_DRAWN_NODES) && (
        <g transform={`translate(${corner.x} ${corner.y})`}>
          <Pressable
            className="call-open"
            label={`${isExpanded ? "Hide" : "Show"} nodes of ${title}`}
            onPress={() => onToggle(name)}
          >
            <title>{isExpanded ? "Hide nodes" : "Show nodes"}</title>
            <circle className="hit" r="12" />
            <circle className="call-open-disc" r="8" />
            <path d={isExpanded ? "M-4 0h8" : "M-4 0h8M0 -4v8"} />
          </Pressable>
        </g>
      )}
    </g>
  );
}

/** Icons in a box of 24 by 24 around the origin. */
export const ICONS: Readonly<Record<CallGroup["kind"], string>> = {
  clients: "M-10 -6H6V10H-10ZM-6 -6V-10H10V6H6",
  service: "M0 -10a10 10 0 1 0 10 10a10 10 0 0 0 -10 -10v3a7 7 0 0 1 7 7h3",
  "load-balancer": "M-11 0H11M11 -7H3L-3 0L3 7H11",
  router: "M-11 0H11M11 -7H3L-3 0L3 7H11",
  pooler: "M-11 -7H-3L3 0H11M-11 0H3M-11 7H-3L3 0",
  "push-server": "M-11 0H11M-3 0L11 -8M-3 0L11 8",
  subscribers: "M-6 -10H6V10H-6ZM-2 6H2",
  registry: "M-9 -10H9V10H-9ZM-5 -5H5M-5 0H5M-5 5H1",
  cache: "M2 -11L-7 2H0L-2 11L7 -2H0Z",
  queue: "M-11 -7H11V7H-11M6 -7V7M1 -7V7M-4 -7V7",
  stream: "M-11 -7H11M-11 0H11M-11 7H11M5 -10V-4M-3 -3V3M2 4V10",
  controller: "M-9 -2A9 9 0 0 1 8 -5M9 -11V-4H2M9 2A9 9 0 0 1 -8 5M-9 11V4H-2",
  store: "M-9 -7a9 4 0 0 0 18 0a9 4 0 0 0 -18 0V7a9 4 0 0 0 18 0V-7",
};

function Shape({
  kind,
  users,
  state,
  r,
}: {
  readonly kind: CallGroup["kind"];
  readonly users: CallGroup["users"];
  readonly state: GroupState;
  readonly r: number;
}): ReactNode {
  const { nodes, working, blocked } = state;
  if (kind === "clients") return <ClientStack count={users ?? nodes.length} r={r * 0.8} />;
  const isAll = (status: string): boolean => nodes.length > 0 && nodes.every((one) => one.status === status);
  const thickness = r > 24 ? 6 : r > 20 ? 4 : 3;
  const ring = r - thickness / 2;
  return (
    <>
      <circle className={kind === "service" && !isAll("paused") ? "ring-face" : "group-disc"} r={r} />
      {isAll("down") ? (
        <path className="cross" d={crossPath(r * 0.6)} />
      ) : isAll("paused") ? (
        <path className="pause-icon" d="M-5 -9v18M5 -9v18" />
      ) : kind === "service" ? (
        <>
          <circle className="ring-idle" r={ring} strokeWidth={thickness} />
          <path className="ring-working" d={arc(ring, 0, working)} strokeWidth={thickness} />
          <path className="ring-blocked" d={arc(ring, working, working + blocked)} strokeWidth={thickness} />
          <text className="mid tb ring-text" y="4" letterSpacing={r < 20 && working > 0.99 ? -1 : undefined}>
            {state.sampledUs !== 0 && `${Math.round(working * 100)}%`}
          </text>
        </>
      ) : kind === "store" && nodes.length > 1 && nodes.length <= MAX_DRAWN_NODES ? (
        nodes.map(({ id, status }, index) => {
          const angle = (index / nodes.length) * 2 * Math.PI;
          return (
            <circle
              key={id}
              className={`pip ${status}`}
              cx={r * 0.56 * Math.sin(angle)}
              cy={-r * 0.56 * Math.cos(angle)}
              r={r * 0.17}
            />
          );
        })
      ) : (
        <path className="group-icon" d={ICONS[kind]} />
      )}
    </>
  );
}

/** Returns the path of an arc between two fractions of a circle, clockwise from the top. */
function arc(r: number, from: number, to: number): string {
  if (to - from < 0.005) return "";
  const at = (fraction: number): string =>
    `${r * Math.sin(fraction * 2 * Math.PI)} ${-r * Math.cos(fraction * 2 * Math.PI)}`;
  // Two halves, because one arc cannot describe a full circle.
  return `M${at(from)}A${r} ${r} 0 0 1 ${at((from + to) / 2)}A${r} ${r} 0 0 1 ${at(to)}`;
}

function Queue({ state, place: { y, r, group } }: Pick<Props, "state" | "place">): ReactNode {
  const x = -r - 8 - QUEUE_WIDTH / 2;
  return (
    <>
      <path className="queue-cells" d={`M${-r - 4} 0h${-QUEUE_WIDTH}`} />
      <Lines lines={[[formatInteger(state.queued), "tf tb"]]} x={x} y={Math.max(-15, 9 - y)} />
      {r > 24 && <Lines lines={[[group.kind === "stream" ? "Lag" : "Queue", "tf"]]} x={x} y={24} />}
    </>
  );
}

const VERSION_COLORS = ["var(--ink-2)", "var(--leader)", "var(--ok)", "var(--accent)"];

/** Returns the CSS color for an index into the versions of a replica set. */
export function versionColor(index: number): string {
  return VERSION_COLORS[index % VERSION_COLORS.length]!;
}

interface ReplicasProps extends Pick<GroupState, "nodes"> {
  /** More replicas are counted instead of drawn. */
  readonly max: number;
  readonly width: number;
  readonly y: number;
}

/** A longer name of a zone does not fit between the squares, and leaves only a gap. */
const MAX_ZONE_NAME = 1;

/**
 * Draws a small square per replica of a service, in the color of its version and after the name of its zone. Only a
 * ready replica is filled, unless it fails nearly all of its requests.
 */
function Replicas({ nodes, max, width, y }: ReplicasProps): ReactNode {
  if (nodes.length > max) {
    // As in the metric `replicas`, a draining replica no longer counts.
    const kept = nodes.filter(({ status }) => status !== "draining");
    const started = kept.filter(({ status }) => status !== "starting").length;
    const text =
      started < kept.length
        ? `${formatInteger(started)} of ${formatInteger(kept.length)} started`
        : pluralize(started, "replica");
    return <Lines lines={[[text, "t2"]]} y={y + 9} />;
  }
  const zones = Map.groupBy(nodes, ({ zone }) => zone);
  const hasZones = zones.size > 1 && nodes.length + zones.size <= max;
  const cells = hasZones ? [...zones].flatMap(([zone = "", members]) => [zone, ...members]) : nodes;
  const pitch = Math.min(12, width / cells.length);
  return cells.map((cell, index) => {
    const x = (index - cells.length / 2) * pitch;
    return typeof cell === "string" ? (
      <text key={`zone ${cell}`} className="mid t2" x={x + pitch / 2 + 1} y={y + 8}>
        {cell.length <= MAX_ZONE_NAME && cell}
      </text>
    ) : (
      <rect
        key={cell.id}
        className={`pip replica-pip ${cell.status}`}
        x={x + 1.5}
        y={y}
        width={pitch - 3}
        style={{ color: versionColor(cell.version) }}
        height="9"
        rx="2"
      />
    );
  });
}
