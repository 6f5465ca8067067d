import { useRef, useState, type PointerEvent, type ReactNode } from "react";
import { inject } from "../../run/engine/run-edits.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { suppressTextSelection } from "../../shared/browser/suppress-selection.ts";
import type { NodeGroup } from "../../run/data/groups.ts";
import type { Point } from "../../shared/components/glyphs.ts";
import {
  extendLine,
  isLine,
  isPartition,
  partitionYaml,
  sidesOf,
  formatPartitionSides,
  type DrawnLine,
} from "./partition-sides.ts";
import { endPartition, usePartitioning } from "./partition-store.ts";
import { useEscape } from "../../shared/browser/use-window-event.ts";
import "./partition.css";

interface Props {
  readonly nodes: readonly number[];
  readonly isReplica: (node: number) => boolean;
  readonly names: readonly string[];
  readonly groups: readonly NodeGroup[];
  readonly points: readonly Point[];
  readonly radius: number;
  readonly width: number;
  readonly height: number;
}

/**
 * Overlay on the topology view for drawing a partition. Dragging a line previews the two sides, and releasing it
 * injects the fault.
 */
export function PartitionLine(props: Props): ReactNode {
  const { nodes, isReplica, names, groups, points, radius, width, height } = props;
  const start = usePartitioning((state) => state.from);
  const [line, setLine] = useState<DrawnLine | undefined>(start && { from: start, to: start });
  const background = useRef<SVGRectElement>(null);
  useEscape(endPartition);
  const sides = line !== undefined && isLine(line) ? sidesOf(line, nodes, points) : undefined;
  const isReady = sides !== undefined && isPartition(sides, isReplica);
  const ends = line && extendLine(line, width, height);
  const wall = ends && `M${ends.from.x} ${ends.from.y}L${ends.to.x} ${ends.to.y}`;
  const pointOf = (event: PointerEvent): Point => {
    const box = background.current!.getBoundingClientRect();
    return { x: event.clientX - box.left, y: event.clientY - box.top };
  };
  const onPointerDown = (event: PointerEvent): void => {
    event.currentTarget.setPointerCapture(event.pointerId);
    suppressTextSelection();
    setLine({ from: pointOf(event), to: pointOf(event) });
  };
  const onPointerUp = (): void => {
    if (line === undefined) return;
    setLine(undefined);
    if (!isReady) return;
    endPartition();
    const label = formatPartitionSides(sides, names, groups);
    void inject(partitionYaml(sides, names, "", groups)).then((errors) =>
      announce(errors[0]?.problem ?? `Partition ${label}`),
    );
  };
  return (
    <g
      className="partitioning"
      onPointerDown={onPointerDown}
      onPointerMove={(event) => line !== undefined && setLine({ from: line.from, to: pointOf(event) })}
      onPointerUp={onPointerUp}
      onPointerCancel={() => setLine(undefined)}
    >
      <rect ref={background} className="partition-ground" width={width} height={height} />
      {isReady && <path d={wall} className="partition-wall" />}
      {line !== undefined && <path d={wall} className="partition-line" />}
      {sides?.map((side, index) =>
        side.map((node) => (
          <circle
            key={node}
            className={index === 0 ? "partition-side" : "partition-side other"}
            cx={points[node]!.x}
            cy={points[node]!.y}
            r={radius + 7}
          />
        )),
      )}
      <text className="mid tf tb halo" x={width / 2} y={height - 8}>
        {sides === undefined
          ? "Drag a line between the nodes to partition them. Esc cancels."
          : isReady
            ? formatPartitionSides(sides, names, groups)
            : "A partition needs replicas on both sides"}
      </text>
    </g>
  );
}
