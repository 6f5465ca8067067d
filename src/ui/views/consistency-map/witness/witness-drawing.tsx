import { useId, useRef, type ReactNode } from "react";
import { useSize } from "../../../shared/browser/use-size.ts";
import type { Operation } from "../../../../session/index.ts";
import { clip, useTextWidth } from "../text-width.ts";
import { BAR_HEIGHT, BAR_LABEL_GAP } from "./witness-arrow.ts";
import { layoutWitness, type PlacedBar, type PlacedJoin } from "./witness-layout.ts";
import { barOf, drawnPart, type ResolvedWitness } from "./resolve-witness.ts";
import "./witness.css";

interface Props {
  readonly witness: ResolvedWitness;
  readonly callerOf: (operation: Operation) => string;
}

/** Draws a minimal witness: its operations over time and the relations between them. */
export function WitnessDrawing({ witness, callerOf }: Props): ReactNode {
  const area = useRef<HTMLDivElement>(null);
  const arrow = useId();
  const { width } = useSize(area);
  const text = useTextWidth(area);
  const { shown, joins } = drawnPart(witness);
  const unclippedBars = shown.map((operation) => barOf(operation, callerOf(operation)));
  const widthOf = (content: string): number => text.widthOf(content);
  const bars = unclippedBars.map((bar) => ({ ...bar, label: clip(bar.label, width, widthOf) }));
  const layout = layoutWitness(bars, joins, { width: Math.max(200, width), textSize: text.size, widthOf });
  return (
    <div ref={area} className="witness-drawing">
      {width > 0 && (
        <svg
          width={width}
          height={layout.height}
          // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
          role="img"
          aria-label={`Witness: ${describe(unclippedBars, joins)}`}
        >
          <defs>
            <marker
              id={arrow}
              viewBox="0 0 8 8"
              refX="7"
              refY="4"
              markerWidth="7"
              markerHeight="7"
              orient="auto"
            >
              <path d="M0 0.5L7.5 4L0 7.5z" fill="var(--ink-2)" />
            </marker>
          </defs>
          {layout.lanes.map(({ caller, y }) => (
            <g key={caller}>
              <line className="hairline" x1={layout.left - 6} x2={width} y1={y} y2={y} />
              <text className="tb" x={0} y={y + text.size / 3}>
                {caller}
              </text>
            </g>
          ))}
          {layout.joins.map((join, index) => (
            // Use the array index as the React key. The endpoints and kind are not unique, because two operations can
            // have several relations of the same kind.
            // oxlint-disable-next-line react/no-array-index-key
            <JoinLine key={index} join={join} arrow={arrow} />
          ))}
          {layout.bars.map((bar, index) => (
            <Bar
              key={shown[index]!.index}
              bar={bar}
              label={bars[index]!.label}
              operation={shown[index]!}
              isCulprit={shown[index] === witness.culprit}
            />
          ))}
          {layout.joins.map((join, index) => (
            // oxlint-disable-next-line react/no-array-index-key
            <text key={index} className="t2 mid halo" x={join.labelX} y={join.labelY}>
              {join.label}
            </text>
          ))}
        </svg>
      )}
    </div>
  );
}

/**
 * Draws an operation as a labeled bar. The operation with the anomalous result (`isCulprit`) is filled with the color
 * that the UI uses for violations.
 */
function Bar({
  bar: { x, y, width, labelX },
  label,
  operation: { outcome },
  isCulprit,
}: {
  readonly bar: PlacedBar;
  readonly label: string;
  readonly operation: Operation;
  readonly isCulprit: boolean;
}): ReactNode {
  return (
    <>
      <rect
        className={`witness-bar ${outcome} ${isCulprit ? "culprit" : ""}`}
        x={x}
        y={y - BAR_HEIGHT / 2}
        width={width}
        height={BAR_HEIGHT}
        rx={2}
      />
      <text className={`halo ${isCulprit ? "tf tb" : ""}`} x={labelX} y={y - BAR_HEIGHT / 2 - BAR_LABEL_GAP}>
        {label}
      </text>
    </>
  );
}

function JoinLine({ join, arrow }: { readonly join: PlacedJoin; readonly arrow: string }): ReactNode {
  if (join.hangers === undefined)
    return <path className="witness-arrow" d={join.path} markerEnd={`url(#${arrow})`} />;
  return (
    <>
      <path className="witness-hanger" d={join.hangers} />
      <path className="witness-bracket" d={join.path} />
    </>
  );
}

/** Returns the text alternative for the drawing. */
function describe(
  bars: readonly { readonly caller: string; readonly label: string }[],
  joins: readonly { readonly from: number; readonly to: number; readonly label: string }[],
): string {
  const name = (index: number): string => `${bars[index]!.caller} ${bars[index]!.label}`;
  const calls = bars.map((_, index) => name(index)).join(", ");
  const joined = joins.map(({ from, to, label }) => `from ${name(from)} to ${name(to)}: ${label}`);
  return [calls, ...joined].join("; ");
}
