import { pluralize } from "../../../base/index.ts";
import { Suspense, useMemo, useRef, type PointerEvent, type ReactNode } from "react";
import { useShallow } from "zustand/react/shallow";
import { partitionsAt, type LinkFrame, type RunInfo, type RunData } from "../../../session/index.ts";
import { openFaultMenu } from "../inject/fault-menu-store.ts";
import { PartitionLine } from "../inject/on-demand.ts";
import { beginPartition, usePartitioning } from "../inject/partition-store.ts";
import { isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { suppressTextSelection } from "../../shared/browser/suppress-selection.ts";
import { onDemandWithoutSuspense } from "../../shared/components/on-demand.tsx";
import { useIsPhone } from "../../shared/browser/use-media.ts";
import { shortName } from "../../shared/components/fit-text.ts";
import { useSize } from "../../shared/browser/use-size.ts";
import { formatPhase } from "../common/role-style.ts";
import { groupsOf, isSystem, nameInGroup, type NodeGroup } from "../../run/data/groups.ts";
import { useDifference } from "../../run/state/difference-store.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { select, selectionNow, useSelection } from "../../run/state/selection-store.ts";
import { useSide } from "../../run/state/sides.ts";
import { useTheme } from "../../shared/theme/theme-store.ts";
import { useStaleNote } from "../common/stale-frame.tsx";
import { Clients } from "./clients.tsx";
import { Links, MAX_FULL_MESH_REPLICAS } from "./links.tsx";
import { Messages } from "./messages.tsx";
import { NameAbove, NodeLabel, NodeMark } from "./node-mark.tsx";
import { EditNodes } from "./editing/edit-on-demand.tsx";
import { withPositions } from "./editing/edit-positions.ts";
import { useTopologyEdit } from "./editing/edit-store.ts";
import { bridgesOf, clientSides, formatSideCaption, partitionSides } from "./partition-sides.ts";
import { FOOT_LINE, layoutTopology } from "./layout/topology-layout.ts";
import { TopologyHeader } from "./topology-header.tsx";
import { useAnimatedPoints } from "./use-animated-points.ts";
import { useGroupTopology } from "./use-group-topology.ts";
import { Walls } from "./walls.tsx";
import "./topology-view.css";

/** Shows the cluster at the playhead: roles, partitions, and messages in flight. */
export function TopologyView(): ReactNode {
  const info = useRun((state) => state.info);
  const data = useRun((state) => state.data);
  return (
    <section className="topology" aria-label="Topology">
      <TopologyHeader />
      {info !== undefined && data !== undefined ? (
        <TopologyDrawing info={info} data={data} />
      ) : (
        <p className="topology-opening quiet">Starting the engine…</p>
      )}
    </section>
  );
}

const NO_GROUPS: readonly NodeGroup[] = [];
const NO_LINKS: readonly LinkFrame[] = [];
/** Views narrower than this multiple of the font size, such as in a side-by-side comparison, use the phone layout. */
const NARROW = 37;

interface DrawingProps {
  readonly info: RunInfo;
  readonly data: RunData;
}

const ServicesTopology = onDemandWithoutSuspense(
  async () => (await import("../services/services-topology.tsx")).ServicesTopology,
);

const QueuedMessages = onDemandWithoutSuspense(
  async () => (await import("./queued-messages.tsx")).QueuedMessages,
);

/**
 * Draws the topology view without its header. During a comparison, it draws the run (A or B) that the React context
 * provides.
 */
export function TopologyDrawing(props: DrawingProps): ReactNode {
  return props.data.samples === undefined ? <ClusterDrawing {...props} /> : <ServicesTopology {...props} />;
}

/** Draws nodes, links, and messages. `only` limits the drawing to the nodes of one system. */
export function ClusterDrawing({
  info,
  data,
  only,
}: DrawingProps & { readonly only?: readonly number[] }): ReactNode {
  const svg = useRef<SVGSVGElement>(null);
  const { width, height } = useSize(svg);
  const isOnPhone = useIsPhone();
  // Font size in pixels. Client labels are one pixel smaller.
  const textSize = useTheme((state) => state.isProjector) ? 21 : isOnPhone ? 12 : 13;
  const isPhone = isOnPhone || (width > 0 && width < textSize * NARROW);
  const replicas = useMemo(() => only ?? idsOf(info, "replica"), [info, only]);
  const clients = useMemo(() => (only === undefined ? idsOf(info, "client") : []), [info, only]);
  const names = useMemo(() => info.nodes.map((node) => node.name), [info]);
  const all = useMemo(() => (only === undefined ? groupsOf(info.nodes) : NO_GROUPS), [info, only]);
  const groupTopology = useGroupTopology(all.length > 0);
  const groups = groupTopology === undefined ? NO_GROUPS : all;
  const marks = useMemo(
    () => (groups.length === 0 ? names : info.nodes.map(nameInGroup)),
    [groups, names, info],
  );
  // Avoid rerendering on every playhead move. The drawing depends on each node's role, term, and status, and on the
  // network partitions, all of which rarely change. Subscribe to two strings that change only when those do: `phaseKey`
  // for the nodes and `groupKey` for the partitions.
  useRun((state) => state.version);
  const phaseKey = usePlayhead((state) =>
    info.nodes.map((_, id) => data.nodes.indexAt(id, state.event)).join(),
  );
  const groupKey = usePlayhead((state) => JSON.stringify(partitionsAt(data.faults, state.event)));
  const { playhead, isMain } = useSide();
  const { event } = playhead.getState();
  const isEditing = useTopologyEdit((state) => state.isEditing) && isMain;
  const isPartitioning = usePartitioning((state) => state.mode === "line") && isMain;
  // While a lesson's question is unanswered, captions do not say which side has a majority, because that would often
  // reveal the answer.
  const isQuestionPending = useLesson(isWithheld);
  const isLargeCluster = replicas.length > MAX_FULL_MESH_REPLICAS;
  const { frames, links, messages } = useRun(
    useShallow(({ frame }) => ({
      frames: frame?.nodes,
      links: frame?.links ?? NO_LINKS,
      messages: isLargeCluster ? frame?.messages : undefined,
    })),
  );
  const staleNote = useStaleNote("Node details and links");
  const differing = useDifference((state) => state.nodes);
  const selection = useSelection((state) => state.selection);
  const selectedNode = selection.kind === "node" ? selection.node : -1;
  const selectedLink = selection.kind === "link" ? `${selection.from}-${selection.to}` : "";

  const partitions = useMemo(() => JSON.parse(groupKey) as number[][][], [groupKey]);
  // Ignore partitions while the cluster is being edited.
  const partitioned = useMemo(
    () =>
      partitionSides(groups.length === 0 ? replicas : [...replicas, ...clients], isEditing ? [] : partitions),
    [isEditing, groups, replicas, clients, partitions],
  );
  const { sides, bridges } = partitioned;
  const clientsOf = useMemo(() => clientSides(clients, sides, partitions), [clients, sides, partitions]);
  const input = useMemo(() => {
    const maxNameLength = Math.max(0, ...replicas.map((id) => marks[id]!.length));
    const size = { width, height, isPhone, textSize, maxNameLength };
    return { groups, replicas, clients, clientsOf, ...partitioned, ...size };
  }, [groups, replicas, clients, clientsOf, partitioned, width, height, isPhone, textSize, marks]);
  const moved = useTopologyEdit((state) => (isMain ? state.moved : undefined));
  const layout = useMemo(() => {
    const positions = moved === undefined ? info.positions : { ...info.positions, [moved.name]: moved.at };
    const defaultLayout =
      groupTopology === undefined
        ? { ...layoutTopology(input), parts: [] }
        : groupTopology.layoutGroups(input);
    return { ...defaultLayout, ...withPositions(defaultLayout, input, names, positions) };
  }, [groupTopology, input, names, info, moved]);
  const points = useAnimatedPoints(layout.points, `${info.file} ${groupKey}`);
  const phases = useMemo(
    () => (phaseKey === "" ? [] : info.nodes.map((_, id) => data.nodes.at(id, event))),
    // `event` is left out of the dependencies, because most events change no node's role, term, or status. `phaseKey`
    // changes only when one of those does.
    // oxlint-disable-next-line react/exhaustive-deps
    [phaseKey, info, data],
  );
  const sideOf = (node: number): number => sides.findIndex((side) => side.includes(node));
  const isUp = (node: number): boolean => phases[node]?.status === "up";
  const needsMajority = info.nodes.some((node) => node.needsMajority);
  const captions = sides.map((side) =>
    formatSideCaption({
      own: side.length,
      ownUp: side.filter(isUp).length,
      bridges: bridgesOf(side, bridges, partitions)
        .filter(isUp)
        .map((id) => names[id]!),
      total: replicas.length,
      needsMajority: needsMajority && !isQuestionPending,
    }),
  );

  return (
    // The label summarizes the drawing for screen readers.
    <svg
      ref={svg}
      className="topology-drawing"
      // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
      role="group"
      aria-label={summaryOf(names, replicas, phases)}
      onPointerDown={isMain ? beginLine : undefined}
    >
      {(groups.length === 0 ? [replicas] : groups.filter(isSystem).map(({ nodes }) => nodes)).map(
        (linked) => (
          <Links
            key={linked[0]}
            replicas={linked}
            points={points}
            radius={layout.radius}
            conditions={links}
            messages={messages}
            sideOf={sideOf}
            selected={selectedLink}
            onOpen={isMain ? openLink : selectLink}
          />
        ),
      )}
      <Walls
        layout={layout}
        // While the user is drawing a partition, the drawing tool shows its own caption in this space.
        captions={isPhone || isPartitioning || groups.length > 0 ? [] : captions}
        width={width}
        height={height}
        textSize={textSize}
      />
      <Messages
        layout={layout}
        points={points}
        isClient={(node) => info.nodes[node]?.kind === "client"}
        isPhone={isPhone}
        textSize={textSize}
        width={width}
        height={height}
      />
      {replicas.map((id) => {
        const point = points[id];
        const phase = phases[id];
        if (point === undefined || phase === undefined) return null;
        return (
          <g key={id} transform={`translate(${point.x} ${point.y})`}>
            {layout.hasLabels && (
              <NodeLabel
                name={layout.nameSize === undefined ? shortName(marks[id]!, layout.labelLetters) : undefined}
                phase={phase}
                brief={frames?.[id]?.brief}
                log={frames?.[id]?.log}
                side={layout.labelSides[id] ?? "above"}
                radius={layout.radius}
                isShort={layout.isShort}
                textSize={textSize}
              />
            )}
            <NodeMark
              id={id}
              name={names[id]!}
              mark={marks[id]!}
              phase={phase}
              radius={layout.radius}
              nameSize={
                groupTopology === undefined
                  ? layout.nameSize
                  : groupTopology.nameSizeOf(layout.radius, marks[id]!.length)
              }
              isSelected={selectedNode === id}
              isDifferent={differing.includes(id)}
              onOpen={isEditing ? undefined : isMain ? openNode : selectNode}
            />
          </g>
        );
      })}
      {!layout.hasLabels &&
        layout.nameSize === undefined &&
        groups.length === 0 &&
        replicas.map((id) => (
          <NameAbove
            key={id}
            point={points[id]}
            mark={marks[id]!}
            phase={phases[id]}
            radius={layout.radius}
            isSelected={selectedNode === id}
          />
        ))}
      <Clients
        side={layout.clientSide}
        clients={clients}
        names={names}
        marks={marks}
        points={points}
        selected={selectedNode}
        isPhone={isPhone}
        isGrouped={groups.length > 0}
        width={width}
        height={height - layout.footLines * textSize * FOOT_LINE}
        textSize={textSize}
        onOpen={isEditing ? undefined : isMain ? openNode : selectNode}
      />
      {groupTopology !== undefined && (
        <groupTopology.CrossLinks
          groups={groups}
          points={points}
          radius={layout.radius}
          conditions={links}
          sideOf={sideOf}
        />
      )}
      {frames?.some(({ queuedFrom }) => queuedFrom) && (
        <QueuedMessages frames={frames} layout={layout} points={points} textSize={textSize} />
      )}
      {groupTopology !== undefined && (
        <groupTopology.GroupTitles
          layout={layout}
          points={points}
          phases={phases}
          frames={frames}
          marks={marks}
          nodes={info.nodes}
          isQuestionPending={isQuestionPending}
          textSize={textSize}
          onOpen={isMain && !isEditing ? openSystem : undefined}
        />
      )}
      {staleNote !== undefined && (
        <text className="stale halo" x={8} y={height - 3} style={{ fontSize: textSize }}>
          {staleNote}
        </text>
      )}
      {isEditing && (
        <Suspense fallback={null}>
          <EditNodes names={names} layout={layout} input={input} selected={selectedNode} />
        </Suspense>
      )}
      {isPartitioning && (
        <Suspense fallback={null}>
          <PartitionLine
            nodes={[...replicas, ...clients]}
            isReplica={(node) => info.nodes[node]?.kind === "replica"}
            names={names}
            groups={groups}
            points={points}
            radius={layout.radius}
            width={width}
            height={height}
          />
        </Suspense>
      )}
    </svg>
  );
}

function idsOf(info: RunInfo, kind: "replica" | "client"): number[] {
  return info.nodes.flatMap((node, id) => (node.kind === kind ? [id] : []));
}

function selectNode(node: number): void {
  select({ kind: "node", node });
}

/** Selects a node on the first click, leaving the inspector visible. Clicking a selected node opens its fault menu. */
function openNode(node: number, target: Element): void {
  const selection = selectionNow();
  if (selection.kind === "node" && selection.node === node) openFaultMenu({ kind: "node", node }, target);
  else selectNode(node);
}

function openSystem(name: string, target: Element): void {
  openFaultMenu({ kind: "system", name }, target);
}

function selectLink(from: number, to: number): void {
  select({ kind: "link", from, to });
}

/** Starts drawing a partition when the user Shift-drags from the background. */
function beginLine(event: PointerEvent<SVGSVGElement>): void {
  if (!event.shiftKey || event.target !== event.currentTarget) return;
  suppressTextSelection();
  const box = event.currentTarget.getBoundingClientRect();
  beginPartition("line", { x: event.clientX - box.left, y: event.clientY - box.top });
}

function openLink(from: number, to: number, target: Element): void {
  const selection = selectionNow();
  const isSelected = selection.kind === "link" && selection.from === from && selection.to === to;
  if (isSelected) openFaultMenu({ kind: "link", from, to }, target);
  else selectLink(from, to);
}

function summaryOf(
  names: readonly string[],
  replicas: readonly number[],
  phases: readonly Parameters<typeof formatPhase>[0][],
): string {
  const captions = replicas.flatMap((id) => {
    const phase = phases[id];
    return phase === undefined || formatPhase(phase) === "" ? [] : [`${names[id]} ${formatPhase(phase)}`];
  });
  return `${pluralize(replicas.length, "node")}. ${captions.join("; ")}`;
}
