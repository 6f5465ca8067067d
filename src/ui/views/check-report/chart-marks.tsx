import type { ReactNode } from "react";
import { BAR_HEIGHT, BAR_LABEL_GAP } from "../consistency-map/witness/witness-arrow.ts";
import type { ChartArrow, ChartBar, ChartLayout } from "./chart-layout.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

interface Props {
  readonly layout: ChartLayout;
  readonly textSize: number;
}

type Part<K extends keyof ChartLayout> = Omit<Props, "layout"> & { readonly layout: Pick<ChartLayout, K> };

const NEIGHBOR_HEIGHT = 6;

export function Ticks({
  layout: { ticks, top, height },
  textSize,
}: Part<"ticks" | "top" | "height">): ReactNode {
  return ticks.map(({ x, position, text }) => (
    <g key={position}>
      <line className="chart-tick" x1={x} x2={x} y1={textSize * 1.4} y2={height} />
      <text className="t3 mid" x={x} y={Math.min(textSize, top)}>
        {text}
      </text>
    </g>
  ));
}

export function Faults({ layout: { faults, height }, textSize }: Part<"faults" | "height">): ReactNode {
  const uniqueKey = createUniqueKeys();
  return faults.map(({ fault, x, width, label }) => (
    <g key={uniqueKey(`${fault.fromLine} ${fault.name}`)}>
      <title>{fault.text === undefined ? fault.name : `${fault.name}: ${fault.text}`}</title>
      <rect className="chart-fault" x={x} y={textSize * 1.6} width={width} height={height} />
      <rect x={x} y={textSize * 1.6} width={width} height={4} fill="url(#hatch)" />
      <text className="tf halo" x={x} y={textSize * 3.1}>
        {label}
      </text>
    </g>
  ));
}

export function Lanes({ layout, width, textSize }: Props & { readonly width: number }): ReactNode {
  return layout.lanes.map(({ caller, y, isWitness }) => (
    <g key={y}>
      <line className="hairline" x1={layout.left - 6} x2={width} y1={y} y2={y} />
      <text className={isWitness ? "tb" : "t3"} x={0} y={y + textSize / 3}>
        {caller}
      </text>
    </g>
  ));
}

/** Draws an operation's bar. An incorrect result is highlighted, and neighboring operations are dimmed. */
export function BarMark({
  bar,
  isSelected,
}: {
  readonly bar: ChartBar;
  readonly isSelected: boolean;
}): ReactNode {
  const { x, y, width, label, labelX } = bar;
  const { operation, isWitness, isWrong } = bar.drawn;
  const height = isWitness ? BAR_HEIGHT : NEIGHBOR_HEIGHT;
  const classNames = `${operation.type} ${isWitness ? "" : "near"} ${isWrong ? "culprit" : ""}`;
  const isAbove = labelX < x + width;
  return (
    <g data-operation={operation.index} className="chart-operation">
      <title>{`${operation.caller}: ${operation.text}`}</title>
      <rect className="chart-target" x={x - 4} y={y - 12} width={width + 8} height={24} />
      <text
        className={`halo ${isWitness ? "" : "t3"} ${isWrong ? "tf tb" : ""}`}
        x={labelX}
        y={isAbove ? y - height / 2 - BAR_LABEL_GAP : y + 4}
      >
        {label}
      </text>
      {isSelected && (
        <rect
          className="chart-selected"
          x={x - 3}
          y={y - height / 2 - 3}
          width={width + 6}
          height={height + 6}
          rx={4}
        />
      )}
      <rect
        className={`witness-bar ${classNames}`}
        x={x}
        y={y - height / 2}
        width={width}
        height={height}
        rx={2}
      />
    </g>
  );
}

export function ArrowLine({
  arrow,
  marker,
}: {
  readonly arrow: ChartArrow;
  readonly marker: string;
}): ReactNode {
  const isPlain = arrow.label === "";
  return (
    <path
      className={`witness-arrow ${isPlain ? "plain" : ""}`}
      d={arrow.path}
      markerEnd={`url(#${marker})`}
    />
  );
}

export function ArrowLabel({ arrow: { label, labelX, labelY } }: { readonly arrow: ChartArrow }): ReactNode {
  return label === "" ? null : (
    <text className="t2 mid halo" x={labelX} y={labelY}>
      {label}
    </text>
  );
}
