import type { ReactNode } from "react";
import { fitCaptionLines, type SideCaption } from "./partition-sides.ts";
import { FOOT_LINE, type TopologyLayout } from "./layout/topology-layout.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

interface Props {
  readonly layout: TopologyLayout;
  /**
   * The caption under each side of the network partition, from left to right. Empty if captions are not shown: on a
   * phone, with several systems, or while the user is drawing a partition.
   */
  readonly captions: readonly SideCaption[];
  readonly width: number;
  readonly height: number;
  readonly textSize: number;
}

/**
 * Minimum gap, in pixels, between a caption and either the edge of the view or the vertical band that marks the
 * partition.
 */
const CLEARANCE = 12;

/**
 * Draws a partition as hatched walls between the sides, with a caption under each side that states whether it has a
 * majority.
 */
export function Walls({ layout, captions, width, height, textSize }: Props): ReactNode {
  const { walls, columns, footLines } = layout;
  if (walls.length === 0) return null;
  const top = 2;
  const uniqueKey = createUniqueKeys();
  return (
    <g className="walls">
      {walls.map(({ x, halfWidth, y1 }) => (
        <g key={x}>
          <rect
            x={x - halfWidth}
            y={top}
            width={halfWidth * 2}
            height={Math.max(0, y1 - top)}
            fill="url(#hatch)"
            opacity="0.55"
          />
          <path className="wall-edge" d={`M${x - halfWidth} ${top}V${y1}M${x + halfWidth} ${top}V${y1}`} />
        </g>
      ))}
      {captions.map((side, index) => {
        const left = walls[index - 1]?.x ?? 0;
        const right = walls[index]?.x ?? width;
        const lines = fitCaptionLines(side, footLines, right - left - 2 * CLEARANCE, textSize);
        return lines.map((line, at) => (
          <text
            key={uniqueKey(`${columns[index]!.x0} ${line}`)}
            className="mid t2 halo"
            x={(left + right) / 2}
            y={height - 6 - (lines.length - 1 - at) * textSize * FOOT_LINE}
            style={{ fontSize: textSize }}
          >
            {line}
          </text>
        ));
      })}
    </g>
  );
}
