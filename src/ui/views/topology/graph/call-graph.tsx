import { memo, useContext, useMemo, useState, type ReactNode } from "react";
import {
  callGraphOf,
  callRate,
  nodeRates,
  type CallGroup,
  type LinkFrame,
  type RunData,
  type RunInfo,
} from "../../../../session/index.ts";
import { isWithheld, useLesson } from "../../../run/state/lesson-store.ts";
import { usePlayhead } from "../../../run/state/playhead-store.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { useSelection } from "../../../run/state/selection-store.ts";
import { useSide } from "../../../run/state/sides.ts";
import { formatInteger, formatMean } from "../../../shared/format/time.ts";
import { useTheme } from "../../../shared/theme/theme-store.ts";
import { useLoad } from "../../services/data/use-load.ts";
import { Canvas, type DrawingProps } from "../canvas.tsx";
import { useTopologyEdit } from "../editing/edit-store.ts";
import type { Line } from "../label.tsx";
import { Arrowhead, Cross } from "../links.tsx";
import type { Partition } from "../partition-sides.ts";
import { IsFigure } from "../pressable.tsx";
import type { Place } from "../scene.ts";
import {
  graphLayouts,
  legendOf,
  QUEUE_WIDTH,
  type Call,
  type GraphGroup,
  type GraphLayout,
} from "./graph-layout.ts";
import { pathOf, type Route } from "./graph-routes.ts";
import { GroupMark, versionColor } from "./group-mark.tsx";
import { groupState, type GroupState } from "./group-state.ts";
import { abridgeGroups } from "./shown-groups.ts";
import "./graph.css";

/** Draws the systems and client groups of a run and the calls between them. A group can be expanded to its nodes. */
export function CallGraph(props: DrawingProps & { readonly partitions: readonly Partition[] }): ReactNode {
  const { info, data, width, height, partitions } = props;
  const isFigure = useContext(IsFigure);
  const { isMain } = useSide();
  const isEditing = useTopologyEdit((state) => state.isEditing) && isMain;
  const preview = useTopologyEdit((state) => (isMain ? state.preview : undefined));
  const isProjector = useTheme((state) => state.isProjector);
  const [toggled, setToggled] = useState<readonly string[]>([]);
  const everyGroup = useMemo(() => callGraphOf(info), [info]);
  const selected = useSelection(({ selection }) => (selection.kind === "group" ? selection.name : ""));
  const all = useMemo(() => abridgeGroups(everyGroup, selected), [everyGroup, selected]);
  // A string changes only when a replica of an expanded replica set appears or disappears.
  const existing = usePlayhead(({ event }) =>
    JSON.stringify(
      all.map(({ name, nodes, controller }) =>
        controller !== undefined && toggled.includes(name) ? data.nodes.existing(nodes, event) : null,
      ),
    ),
  );
  const [layouts, fallback] = useMemo(() => {
    const cells = JSON.parse(existing) as (number[] | null)[];
    const groups = all.map((group, index): GraphGroup => ({
      ...group,
      existing: cells[index] ?? undefined,
      title:
        info.nodes[group.nodes[0]!]!.group === undefined && group.nodes.length === 1
          ? info.nodes[group.nodes[0]!]!.name
          : group.name,
      isExpanded: startsExpanded(info, group, all, isFigure, isEditing) !== toggled.includes(group.name),
    }));
    const added = (preview?.added ?? []).map((one) => ({
      ...one,
      title: one.name,
      nodes: [],
      isExpanded: false,
    }));
    const direct =
      preview?.calls ??
      (info.calls.length > 0
        ? info.calls
        : all.flatMap(({ name, calls: to }) => to.map((one) => ({ from: name, to: one }))));
    const names = new Set([...groups, ...added].map(({ name }) => name));
    const controls = all.flatMap(({ name, controller }) =>
      controller === undefined ? [] : { from: controller, to: name },
    );
    const edges = [...direct, ...controls, ...info.ruleTargets.filter(({ from, to }) => from !== to)].filter(
      ({ from, to }) => names.has(from) && names.has(to),
    );
    const distinct: Call[] = [...new Map(edges.map((call) => [`${call.from} ${call.to}`, call])).values()];
    const layoutsOf = (shown: GraphGroup[]) => graphLayouts([...shown, ...added], distinct, isProjector);
    // A projected lesson collapses its clients before it shrinks its text.
    const collapsed = groups.map((one) => (one.kind === "clients" ? { ...one, isExpanded: false } : one));
    return [layoutsOf(groups), isProjector && isFigure ? layoutsOf(collapsed) : undefined] as const;
  }, [info, all, existing, preview, toggled, isFigure, isEditing, isProjector]);
  const layout = useMemo(() => {
    const full = layouts.fit(width, height, partitions);
    const found =
      full.width > width && fallback !== undefined ? fallback.fit(width, height, partitions) : full;
    return { ...found, places: info.nodes.map((_, node) => found.places[node] ?? OMITTED) };
  }, [info, layouts, fallback, width, height, partitions]);
  const groups = useMemo(() => {
    const toggle = (name: string): void =>
      setToggled((names) => (names.includes(name) ? names.filter((one) => one !== name) : [...names, name]));
    return <Groups {...{ info, data, layout }} onToggle={toggle} />;
  }, [info, data, layout]);
  // Draw only faults within a group. Other faults are marked on the groups' edge, or affect no calls if there is no edge.
  const isFaultShown = ({ from, to }: LinkFrame): boolean =>
    all.some(({ nodes }) => nodes.includes(from) && nodes.includes(to));
  const now = useLoad(isFigure);
  const loadLines = (node: number): Line[] => {
    if (now === undefined || data.samples === undefined) return [];
    const { load, row, window, timeUs } = now;
    if (load.statusOf(node, timeUs) === "stopped") return [];
    const { offered, errors = 0 } = nodeRates(load, node, load.rowsOf(row, window)) ?? {};
    const rate: Line[] = offered === undefined ? [] : [[`${formatMean(offered)} req/s`, "tb"]];
    if (load.isEjected(node, row)) return [...rate, ["ejected", "tf tb"]];
    return errors > (offered ?? 0) / 2 ? [...rate, [`${formatMean(errors)} errors/s`, "tf tb"]] : rate;
  };
  const hasMessages = data.samples === undefined || layout.groups.some(({ group }) => group.isExpanded);
  return (
    <>
      {all.length < everyGroup.length && (
        <p className="topology-note quiet">
          {all.length} of {formatInteger(everyGroup.length)} groups shown. Find the others by name.
        </p>
      )}
      <div
        style={{
          height: (isProjector ? layouts.minHeightFor(width) : layouts.heightFor(width)) * props.unit,
        }}
      />
      <Canvas {...props} scene={layout} isGraph {...{ hasMessages, isFaultShown, loadLines }}>
        {groups}
        {data.samples !== undefined && !isScripted(info) && <Legend {...{ info, layout }} />}
      </Canvas>
    </>
  );
}

/** The place of a node whose group is not shown. */
const OMITTED: Place = { x: 0, y: 0, r: 0, labelWidth: 0, isHidden: true };

const MAX_EXPANDED_NODES = 6;

/** Returns whether a few clients follow a script. Their operations then matter, and rates do not. */
function isScripted({ nodes }: RunInfo): boolean {
  const clients = nodes.filter(({ kind }) => kind === "client");
  return (
    clients.length <= 4 && clients.every(({ hasRate, users }) => hasRate !== true && users === undefined)
  );
}

function startsExpanded(
  info: RunInfo,
  { name, kind, nodes, controller }: CallGroup,
  all: readonly CallGroup[],
  isFigure: boolean,
  isEditing: boolean,
): boolean {
  if (kind === "store" && isEditing) return true;
  if (controller !== undefined || nodes.length > MAX_EXPANDED_NODES || all.length > 5) return false;
  if (kind === "clients") return isScripted(info);
  if (kind === "store") return isScripted(info) || (isFigure && info.measures.length === 0);
  // A lesson with a load balancer is about how its backends differ.
  return isFigure && nodes.length > 1 && all.length <= 4 && all.some(({ through }) => through.has(name));
}

function isOn({ nodes }: RunInfo, { from, to }: Call, link: LinkFrame): boolean {
  const [a, b] = [nodes[link.from]!.group ?? from, nodes[link.to]!.group ?? to];
  return (a === from && b === to) || (a === to && b === from);
}

interface GroupsProps {
  readonly info: RunInfo;
  readonly data: RunData;
  readonly layout: GraphLayout;
  readonly onToggle: (name: string) => void;
}

/** Draws the groups and edges. It rerenders once per metrics sample, and not on every animation frame. */
const Groups = memo(function Groups({ info, data, layout, onToggle }: GroupsProps): ReactNode {
  const now = useLoad(useContext(IsFigure));
  const isQuestionPending = useLesson(isWithheld);
  const diagnosis = useRun((state) => state.report?.diagnosis);
  const links = useRun(({ frame }) => (frame?.links.length === 0 ? undefined : frame?.links)) ?? [];
  if (now === undefined) return null;
  const states = new Map(
    layout.groups.map(({ group }) => [group.name, groupState(info, data, now, group.name)]),
  );
  const saturated = new Set(
    [diagnosis, ...(diagnosis?.others ?? [])].flatMap((one) => one?.bottleneck?.nodes ?? []),
  );
  const isDiagnosed = (nodes: readonly number[]): boolean =>
    nodes.some((node) => saturated.has(info.nodes[node]!.name));
  // The diagnosis describes one time span. At other times, its bottleneck is marked only while it is saturated.
  const isCurrent = diagnosis !== undefined && now.timeUs >= diagnosis.fromUs && now.timeUs <= diagnosis.toUs;
  const bottlenecks = layout.groups.flatMap(({ group: { name, nodes } }) =>
    !isQuestionPending && isDiagnosed(nodes) && (isCurrent || states.get(name)!.isSaturated) ? name : [],
  );
  // The path to the bottleneck leads through the services that are blocked on it.
  const path = new Set(bottlenecks);
  for (const name of path)
    for (const { from, to } of layout.routes)
      if (to === name && states.get(from)!.blocked > 0.5) path.add(from);
  const hasRates = now.row >= 0 && !isScripted(info);
  return (
    <>
      {layout.routes.map((route) => {
        const { from, to, source } = route;
        // The clients of an expanded group have their own lines.
        if (source.group.kind === "clients" && source.group.isExpanded && links.length === 0) return null;
        const isNew = source.group.nodes.length === 0 || route.target.group.nodes.length === 0;
        const isControl = source.group.kind === "controller";
        return (
          <Edge
            key={`${from} ${to}`}
            route={route}
            rate={
              hasRates && !isNew && !isControl
                ? callRate(info, data, from, to, now.row, now.window)
                : undefined
            }
            peak={now.load.peak}
            target={states.get(to)!}
            isVertical={layout.isVertical}
            className={
              isNew ? "new" : isControl ? "control" : path.has(from) && path.has(to) ? "to-bottleneck" : ""
            }
            fault={links.find((link) => isOn(info, route, link))?.kind}
          />
        );
      })}
      {layout.groups.map((place) => (
        <GroupMark
          key={place.group.name}
          place={place}
          state={states.get(place.group.name)!}
          isBottleneck={bottlenecks.includes(place.group.name)}
          sceneWidth={layout.width}
          onToggle={onToggle}
        />
      ))}
    </>
  );
});

interface EdgeProps {
  readonly route: Route;
  readonly rate: ReturnType<typeof callRate>;
  /** The rate that gets the widest line. */
  readonly peak: number;
  readonly target: GroupState;
  readonly isVertical: boolean;
  readonly className: string;
  readonly fault: LinkFrame["kind"] | undefined;
}

const MAX_EDGE_WIDTH = 7;

/** Draws a call. Its width shows its rate, and its amber part the retries. */
function Edge({ route, rate, peak, target, isVertical, className, fault }: EdgeProps): ReactNode {
  const { label } = route;
  const width =
    rate === undefined ? 1.5 : 1.25 + (MAX_EDGE_WIDTH - 1.25) * Math.min(1, rate.sent / (peak || 1));
  const head = 3.5 + width / 2;
  const hasQueue = target.queued > 0 && !isVertical && !route.target.group.isExpanded;
  const { d, base, tip } = pathOf(route, isVertical, head * 1.4, hasQueue ? QUEUE_WIDTH + 2 : 0);
  const retryWidth =
    rate === undefined || rate.sent === 0 ? 0 : width * Math.min(1, rate.retries / rate.sent);
  return (
    <g
      className={`call ${className} ${rate?.sent === 0 ? "idle" : ""}`}
      data-call={`${route.from} ${route.to}`}
    >
      <title>{`${route.from} → ${route.to}${rate ? `: ${formatMean(rate.sent)} req/s` : ""}`}</title>
      <path className="call-line" d={d} strokeWidth={width} />
      {retryWidth > 0.3 && <path className="call-retries" d={d} strokeWidth={retryWidth} />}
      <Arrowhead from={base} to={tip} size={head} />
      {(fault === "cut" || fault === "partition") && <Cross at={route.middle} />}
      {label !== undefined && (
        <text className={fault === undefined ? "mid halo" : "mid tf halo"} x={label.x} y={label.y + 4}>
          {fault ?? (rate && formatMean(rate.sent) + (label.hasUnit ? " req/s" : ""))}
        </text>
      )}
    </g>
  );
}

/** Explains the marks in the lower left corner, if that is free. */
function Legend({ info, layout }: Pick<GroupsProps, "info" | "layout">): ReactNode {
  const { legendScale, groups, height } = layout;
  const hasRings = groups.some(({ group }) => group.kind === "service" && !group.isExpanded);
  if (legendScale === undefined || !hasRings) return null;
  const legend = legendOf(groups);
  const transform = `translate(0 ${height}) scale(${legendScale}) translate(24 ${12 - legend.height})`;
  const repeats = info.nodes.some(({ isHedging }) => isHedging) ? "Retries, hedges" : "Retries";
  const renderReplica = (status: string, text: string, x: number, y: number, version: number): ReactNode => (
    <g key={text} transform={`translate(${x} ${y})`}>
      <rect
        className={`pip replica-pip ${status}`}
        x="7"
        y="-9"
        width="9"
        height="9"
        rx="2"
        style={{ color: versionColor(version) }}
      />
      <text className="t3" x="22">
        {text}
      </text>
    </g>
  );
  return (
    <g className="graph-legend" transform={transform} aria-hidden="true">
      <path className="ring-working" d="M0 -4h16" strokeWidth="6" />
      <path className="legend-blocked" d="M104 -4h16" />
      <path className="call-line" d="M0 14h16" strokeWidth="3" />
      <path className="call-retries" d="M104 14h16" strokeWidth="3" />
      {["Utilization", "Blocked", "Calls (req/s)", repeats].map((text, index) => (
        <text key={text} className="t3" x={22 + (index % 2) * 104} y={index < 2 ? 0 : 18}>
          {text}
        </text>
      ))}
      {legend.hasReplicas && REPLICA_LEGEND.map(([status, text, x]) => renderReplica(status, text, x, 36, 0))}
      {legend.versions.map((name, index) => renderReplica("up", `Version ${name}`, 104 * index, 54, index))}
    </g>
  );
}

const REPLICA_LEGEND = [
  ["up", "Ready replica", 0],
  ["starting", "Starting", 104],
  ["unready", "Failing", 176],
] as const;
