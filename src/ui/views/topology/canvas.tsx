import { useContext, useMemo, useState, type ComponentProps, type PointerEvent, type ReactNode } from "react";
import { pluralize } from "../../../base/index.ts";
import type { LinkFrame, RunData, RunInfo } from "../../../session/index.ts";
import { groupsOf } from "../../run/data/groups.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useSide } from "../../run/state/sides.ts";
import { suppressTextSelection } from "../../shared/browser/suppress-selection.ts";
import { formatPhase } from "../common/role-style.ts";
import { useStaleNote } from "../common/stale-frame.tsx";
import { PartitionLine } from "../inject/on-demand.ts";
import { beginPartition, usePartitioning } from "../inject/partition-store.ts";
import { Client } from "./clients.tsx";
import { EditNodes } from "./editing/edit-on-demand.tsx";
import { useTopologyEdit } from "./editing/edit-store.ts";
import { BusyLinks, LinkFaults, Links } from "./links.tsx";
import { Messages } from "./messages.tsx";
import { IsCovered, IsFigure } from "./pressable.tsx";
import { Replica } from "./replica.tsx";
import { isCrowded, NARROW_WIDTH, withPositions, type Scene } from "./scene.ts";
import type { Transform } from "./use-zoom.ts";

/** The run to draw, and the space for it. */
export interface DrawingProps {
  readonly info: RunInfo;
  readonly data: RunData;
  /** The available size, in the units of a scene. */
  readonly width: number;
  readonly height: number;
  /** Pixels per unit of a scene that fits. It is larger on a projector and on a large screen. */
  readonly unit: number;
  readonly zoom: Transform;
}

interface Props extends DrawingProps {
  readonly scene: Scene;
  /** Whether the scene is a call graph, in which nodes appear under the names of their groups. */
  readonly isGraph?: boolean;
  readonly hasMessages?: boolean;
  readonly isFaultShown?: (link: LinkFrame) => boolean;
  readonly loadLines?: ComponentProps<typeof Replica>["loadLines"];
  /** Drawn behind the nodes. */
  readonly children?: ReactNode;
}

const NOTE_HEIGHT = 16;

/** Draws a scene's nodes, links and messages, fitted to the view, with the tools for editing and partitioning. */
export function Canvas(props: Props): ReactNode {
  const { info, data, width, height, unit, zoom } = props;
  const { isGraph = false, hasMessages = true, isFaultShown, loadLines, children } = props;
  const { isMain } = useSide();
  const isFigure = useContext(IsFigure);
  const isEditable = isMain && !isFigure;
  const isEditing = useTopologyEdit((state) => state.isEditing) && isEditable;
  const isPartitioning = usePartitioning((state) => state.mode === "line") && isEditable;
  const moved = useTopologyEdit((state) => (isMain ? state.moved : undefined));
  const scene = useMemo(() => {
    const positions = moved === undefined ? info.positions : { ...info.positions, [moved.name]: moved.at };
    // Custom positions would put nodes on the wrong side of a wall.
    if (props.scene.walls.length > 0 || Object.keys(positions).length === 0) return props.scene;
    const custom = withPositions(props.scene, (node) => positions[info.nodes[node]!.name]);
    return !isEditing && custom.width < NARROW_WIDTH && isCrowded(custom) ? props.scene : custom;
  }, [props.scene, info, moved, isEditing]);
  const staleNote = useStaleNote("Node details and links");
  const lastChange = usePlayhead(({ event }) => data.nodes.lastChange(event));
  const summary = useMemo(() => summaryOf(info, data, lastChange?.event ?? -1), [info, data, lastChange]);

  // Showing the note shrinks the scene. Hide it while editing or partitioning, so that nodes do not move during a drag.
  const hasNote = staleNote !== undefined && !isEditing && !isPartitioning;
  // During playback the note comes and goes, so its space is kept until playback stops.
  const isPlaying = usePlayhead((state) => state.isPlaying);
  const [hasSpace, setHasSpace] = useState(false);
  if (hasSpace !== hasNote && (hasNote || !isPlaying)) setHasSpace(hasNote);
  const free = height - (hasSpace ? NOTE_HEIGHT : 0);
  const fit = Math.min(1, width / scene.width, free / scene.height);
  const k = fit * unit * zoom.k;
  const x = zoom.x + ((width - scene.width * fit) / 2) * unit * zoom.k;
  const y = zoom.y + ((free - scene.height * fit) / 2) * unit * zoom.k;
  const shown = scene.places.flatMap(({ isHidden }, node) => (isHidden === true ? [] : [node]));
  const isReplica = (node: number): boolean => info.nodes[node]?.kind === "replica";
  return (
    <svg
      className={`topology-drawing ${isGraph ? "call-drawing" : ""}`}
      role={isFigure ? "img" : "group"}
      aria-label={summary}
      onPointerDown={isEditable ? beginLine : undefined}
    >
      <g transform={`translate(${x} ${y}) scale(${k})`}>
        {children}
        <Links scene={scene} />
        {!isGraph && scene.links.length === 0 && (
          <BusyLinks scene={scene} replicas={shown.filter(isReplica)} />
        )}
        <LinkFaults scene={scene} isShown={isFaultShown} />
        <g className={isEditing ? "under-handles" : undefined}>
          <IsCovered value={isEditing}>
            {shown.map((node) => !isReplica(node) && <Client key={node} {...{ info, data, node, scene }} />)}
            {hasMessages && (
              <Messages {...{ info, data, scene }} onlyBetweenNodes={isGraph && data.samples !== undefined} />
            )}
            {shown.map(
              (node) =>
                isReplica(node) && (
                  <Replica key={node} {...{ info, data, node, scene, loadLines }} isInGroup={isGraph} />
                ),
            )}
          </IsCovered>
        </g>
        {isEditing && <EditNodes info={info} nodes={shown} scene={scene} scale={k} />}
      </g>
      {hasNote && (
        <text className="tb halo" x="8" y={height - 3} transform={`scale(${unit})`}>
          {staleNote}
        </text>
      )}
      {isPartitioning && (
        <PartitionLine
          nodes={info.nodes.map((_, node) => node)}
          isReplica={isReplica}
          names={info.nodes.map(({ name }) => name)}
          groups={groupsOf(info.nodes)}
          points={scene.places.map((place) => ({ x: x + place.x * k, y: y + place.y * k }))}
          radius={scene.places[0]!.r * k}
          width={width * unit}
          height={height * unit}
        />
      )}
    </svg>
  );
}

/** Starts drawing a partition when the user Shift-drags from the background. */
function beginLine(event: PointerEvent<SVGSVGElement>): void {
  if (!event.shiftKey || event.target !== event.currentTarget) return;
  suppressTextSelection();
  const box = event.currentTarget.getBoundingClientRect();
  beginPartition("line", { x: event.clientX - box.left, y: event.clientY - box.top });
}

const MAX_SPOKEN_NODES = 50;

/** Summarizes the drawing for screen readers. */
function summaryOf({ nodes }: RunInfo, data: RunData, event: number): string {
  const phases = nodes.flatMap(({ name, kind }, node) =>
    kind === "replica" && data.nodes.at(node, event).replica !== "gone"
      ? [[name, formatPhase(data.nodes.at(node, event))]]
      : [],
  );
  const captions = phases.filter(([, phase]) => phase !== "").map((words) => words.join(" "));
  return `${pluralize(phases.length, "node")}. ${captions.slice(0, MAX_SPOKEN_NODES).join("; ")}${captions.length > MAX_SPOKEN_NODES ? "; …" : ""}`;
}
