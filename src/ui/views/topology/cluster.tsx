import { useContext, useMemo, type ReactNode } from "react";
import { faultsAt, usualContactOf, type RunData, type RunInfo } from "../../../session/index.ts";
import { isWithheld, useLesson } from "../../run/state/lesson-store.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { textWidth } from "../../shared/components/fit-text.ts";
import { usePartitioning } from "../inject/partition-store.ts";
import { Canvas, type DrawingProps } from "./canvas.tsx";
import { ClientStack } from "./clients.tsx";
import { layoutCluster } from "./cluster-layout.ts";
import { layoutColumns } from "./column-layout.ts";
import { IsFigure, Pressable } from "./pressable.tsx";
import {
  bridgesOf,
  formatSideCaption,
  homeOf,
  partitionSides,
  type Partition,
  type PartitionSides,
} from "./partition-sides.ts";
import { LOG_HEIGHT, MAX_INSIDE_CHARS } from "./replica.tsx";
import { LINE_HEIGHT, meshOf, NARROW_WIDTH, type Place, type Scene } from "./scene.ts";
import { useAnimatedPoints } from "./use-animated-points.ts";
import { usePress } from "./use-press.ts";

/** Draws every node of a run: a ring or a row for each side of the network partition, with the clients around it. */
export function Cluster(props: DrawingProps & { readonly partitions: readonly Partition[] }): ReactNode {
  const { info, data, width, height, partitions } = props;
  const isFigure = useContext(IsFigure);
  const since = usePlayhead(
    ({ event }) => faultsAt(data.faults, event).findLast(({ groups }) => groups !== undefined)?.event ?? -1,
  );
  // These two are a string and a number, so that the layout is computed again only if new data changes them.
  const contacts = useRun(() =>
    info.nodes.map(({ kind }, node) => (kind === "client" ? usualContactOf(data, node, since) : -1)).join(),
  );
  const valueLines = useRun(() => countValueLines(data));
  const { layout, links, partitioned } = useMemo(() => {
    const idsOf = (wanted: string): number[] =>
      info.nodes.flatMap(({ kind }, node) => (kind === wanted ? [node] : []));
    const replicas = idsOf("replica");
    const split = partitionSides(replicas, partitions);
    const first = contacts.split(",").map(Number);
    const clients = idsOf("client").map((node) => ({
      node,
      home: homeOf(node, first[node]!, split.sides, partitions),
    }));
    const hasLongNames = replicas.some((node) => info.nodes[node]!.name.length > 6);
    const labelHeight =
      (1 + valueLines + Number(hasLongNames)) * LINE_HEIGHT + (isFigure ? 2 : LOG_HEIGHT + 3);
    const hasPositions = Object.keys(info.positions).length > 0 && width >= NARROW_WIDTH;
    const prefersRow = isFigure && !hasPositions && (replicas.length <= 3 || height < 300);
    const input = { ...split, clients, width, height, labelHeight, prefersRow };
    const usual = layoutCluster(input);
    const isMixed = replicas.some((node) => info.nodes[node]!.group !== info.nodes[replicas[0]!]!.group);
    const needsColumns = (node: number): boolean => {
      const [{ name, region }, { label, labelWidth }] = [info.nodes[node]!, usual.places[node]!];
      return region !== undefined || label === undefined || labelWidth < textWidth(name) + 8;
    };
    const found = isMixed && replicas.some(needsColumns) ? layoutColumns(input, info.nodes) : usual;
    const isSameSystem = ([a, b]: readonly [number, number]): boolean =>
      info.nodes[a]!.group === info.nodes[b]!.group;
    const row = split.sides.flat();
    const pairs = found.isRow
      ? row
          .slice(1)
          .map((node, index) => [Math.min(row[index]!, node), Math.max(row[index]!, node)] as const)
          .filter(isSameSystem)
      : [...Map.groupBy(replicas, (node) => info.nodes[node]!.group).values()].flatMap(meshOf);
    return { layout: found, links: pairs, partitioned: split };
  }, [info, partitions, contacts, valueLines, width, height, isFigure]);
  const places = useAnimatedPoints(layout.places, JSON.stringify(partitions));
  const scene = useMemo(() => ({ ...layout, places, links }), [layout, places, links]);
  return (
    <Canvas {...props} scene={scene}>
      {layout.regions?.map(({ name, x0, x1, y0, y1 }) => (
        <g key={x0} className="region">
          <rect x={x0} y={y0} width={x1 - x0} height={y1 - y0} rx="6" />
          <text className="mid t2 tb" x={(x0 + x1) / 2} y={y0 + 13}>
            {name}
          </text>
        </g>
      ))}
      {layout.isRow && partitioned.sides.map((side) => <RowArcs key={side[0]} {...{ info, side, places }} />)}
      {layout.stacks.map((nodes) => (
        <Stack key={nodes[0]} nodes={nodes} place={places[nodes[0]!]!} />
      ))}
      {scene.walls.length > 0 && <SideCaptions {...{ info, data, scene, partitions, ...partitioned }} />}
    </Canvas>
  );
}

/** Links the replicas of a row that are not neighbors. Otherwise the row would look like a chain. */
function RowArcs({
  info,
  side,
  places,
}: Pick<Scene, "places"> & { readonly info: RunInfo; readonly side: readonly number[] }): ReactNode {
  const arcs = meshOf(side).flatMap(([from, to]) => {
    const [a, b, distance] = [places[from]!, places[to]!, Math.abs(side.indexOf(to) - side.indexOf(from))];
    if (distance === 1 || info.nodes[from]!.group !== info.nodes[to]!.group) return [];
    return `M${a.x} ${a.y + a.r}q${(b.x - a.x) / 2} ${Math.max(24, 8 * distance)} ${b.x - a.x} ${b.y - a.y}`;
  });
  return arcs.length > 0 && <path d={arcs.join("")} fill="none" stroke="var(--rule)" />;
}

/** Number of operations from which the size of the replicas' values is estimated. */
const SAMPLED_OPERATIONS = 40;

/** Returns the number of label lines to reserve for values that will not fit inside the replicas. */
function countValueLines({ operations }: RunData): number {
  const updates = operations.all.slice(0, SAMPLED_OPERATIONS).filter(({ f }) => f !== "read");
  const keys = new Set(updates.map(({ key }) => key));
  const isShort = updates.every(
    ({ f, key, input }) =>
      f === "cas" || (f === "write" && `${key} = ${String(input)}`.length <= MAX_INSIDE_CHARS),
  );
  return isShort && keys.size <= 1 ? 0 : keys.has("") ? 2 : Math.min(2, keys.size);
}

/** Draws many clients as one. Pressing it selects the first, and the inspector lists the others. */
function Stack({ nodes, place }: { readonly nodes: readonly number[]; readonly place: Place }): ReactNode {
  const { onPress } = usePress({ kind: "node", node: nodes[0]! }, { kind: "node", node: nodes[0]! });
  return (
    <g transform={`translate(${place.x} ${place.y})`}>
      <Pressable className="client-mark" label={`${nodes.length} clients`} onPress={onPress}>
        <ClientStack count={nodes.length} r={place.r} />{" "}
        <text className="mid tb halo" y={place.r + 17}>
          clients
        </text>
      </Pressable>
    </g>
  );
}

interface CaptionProps extends PartitionSides {
  readonly info: RunInfo;
  readonly data: RunData;
  readonly scene: Scene;
  readonly partitions: readonly Partition[];
}

/** States below each side of a partition how many replicas it reaches, and whether they are a majority. */
function SideCaptions({ info: { nodes }, data, scene, sides, bridges, partitions }: CaptionProps): ReactNode {
  // Naming the majority would often reveal the answer to a lesson's question.
  const isQuestionPending = useLesson(isWithheld);
  const isDrawing = usePartitioning((state) => state.mode === "line");
  const replicas = [...sides.flat(), ...bridges];
  const up = usePlayhead(({ event }) =>
    replicas.filter((node) => data.nodes.at(node, event).status === "up").join(),
  );
  const isUp = (node: number): boolean => up.split(",").includes(String(node));
  // After a membership change, the nodes need not agree on the total.
  const hasNewMembers = usePlayhead(
    ({ event }) => (data.notesOf("configuration")[0]?.event ?? Infinity) <= event,
  );
  if (isDrawing || hasNewMembers || replicas.some((node) => nodes[node]!.group !== nodes[0]!.group))
    return null;
  return sides.map((side, index) => {
    const count = {
      own: side.length,
      ownUp: side.filter(isUp).length,
      bridges: bridgesOf(side, bridges, partitions)
        .filter(isUp)
        .map((node) => nodes[node]!.name),
      total: replicas.length,
      needsMajority: nodes[0]!.needsMajority === true && !isQuestionPending,
    };
    const [left, right] = [scene.walls[index - 1], scene.walls[index]];
    const space = (right?.x ?? scene.width) - (left?.x ?? 0) - (left && right ? 20 : 14);
    return (
      <text
        key={side[0]}
        className={left === undefined ? "side-caption end t2 halo" : "side-caption t2 halo"}
        x={left === undefined ? right!.x - 14 : left.x + 14}
        y={(left ?? right)!.y1 - 3}
      >
        {formatSideCaption(count, space)}
      </text>
    );
  });
}
