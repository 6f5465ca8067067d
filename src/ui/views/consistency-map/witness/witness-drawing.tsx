import { useRef, type ReactNode } from "react";
import { useSize } from "../../../shared/browser/use-size.ts";
import type { Operation } from "../../../../session/index.ts";
import { clip, useTextWidth } from "../text-width.ts";
import { BAR_HEIGHT, BAR_LABEL_GAP } from "./witness-arrow.ts";
import { layoutWitness, type WitnessBar, type WitnessJoin } from "./witness-layout.ts";
import { barOf, drawnPart, type ResolvedWitness } from "./resolve-witness.ts";
import { JoinLabels, JoinLines, Lane } from "./witness-marks.tsx";

interface Props {
  readonly witness: ResolvedWitness;
  readonly callerOf: (operation: Operation) => string;
}

/** Draws a minimal witness: its operations over time and the relations between them. */
export function WitnessDrawing({ witness, callerOf }: Props): ReactNode {
  const area = useRef<HTMLDivElement>(null);

  const { width } = useSize(area);
  const { size: textSize, widthOf } = useTextWidth(area);
  const { shown, joins } = drawnPart(witness);
  const unclippedBars = shown.map((operation) => barOf(operation, callerOf(operation)));

  const bars = unclippedBars.map((bar) => ({ ...bar, label: clip(bar.label, width, widthOf) }));
  const layout = layoutWitness(bars, joins, { width: Math.max(200, width), textSize, widthOf });
  return (
    <div ref={area} className="witness-drawing">
      {width > 0 && (
        <svg
          width={width}
          height={layout.height}
          role="img"
          aria-label={`Witness: ${describe(unclippedBars, joins)}`}
        >
          {layout.lanes.map((lane) => (
            <Lane key={lane.y} {...lane} {...{ width, textSize }} left={layout.left} />
          ))}
          <JoinLines joins={layout.joins} />
          {layout.bars.map(({ x, y, width: length, labelX }, at) => {
            const { index, outcome } = shown[at]!;
            const isCulprit = shown[at] === witness.culprit;
            const box = { x, y: y - BAR_HEIGHT / 2, width: length, height: BAR_HEIGHT };
            return (
              <g key={index}>
                <rect className={`witness-bar ${outcome} ${isCulprit ? "culprit" : ""}`} {...box} rx={2} />
                <text className={isCulprit ? "halo tf tb" : "halo"} x={labelX} y={box.y - BAR_LABEL_GAP}>
                  {bars[at]!.label}
                </text>
              </g>
            );
          })}
          <JoinLabels joins={layout.joins} />
        </svg>
      )}
    </div>
  );
}

/** Returns the text alternative for the drawing. */
function describe(bars: readonly WitnessBar[], joins: readonly WitnessJoin[]): string {
  const name = (index: number): string => `${bars[index]!.caller} ${bars[index]!.label}`;
  const calls = bars.map((_, index) => name(index)).join(", ");
  const joined = joins.map(({ from, to, label }) => `from ${name(from)} to ${name(to)}: ${label}`);
  return [calls, ...joined].join("; ");
}
