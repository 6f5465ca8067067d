import type { ReactNode } from "react";
import { createUniqueKeys } from "../../../shared/components/unique-keys.ts";
import type { PlacedJoin } from "./witness-layout.ts";
import "./witness.css";

interface LaneProps extends Readonly<Record<"y" | "left" | "width" | "textSize", number>> {
  readonly caller: string;
  /** False for a lane that only gives context. */
  readonly isWitness?: boolean;
}

export function Lane({ caller, y, left, width, textSize, isWitness = true }: LaneProps): ReactNode {
  return (
    <g>
      <line className="hairline" x1={left - 6} x2={width} y1={y} y2={y} />
      <text className={isWitness ? "tb" : "t3"} x={0} y={y + textSize / 3}>
        {caller}
      </text>
    </g>
  );
}

/** Draws relations as arrows or brackets. They go below the bars, and their labels above. */
export function JoinLines({ joins }: { readonly joins: readonly PlacedJoin[] }): ReactNode {
  const uniqueKey = createUniqueKeys();
  return joins.map(({ path, hangers, label }) => (
    <g key={uniqueKey(path)}>
      {hangers === undefined ? (
        <path
          className={`witness-arrow ${label === "" ? "plain" : ""}`}
          d={path}
          markerEnd="url(#arrow-tip)"
        />
      ) : (
        <>
          <path className="witness-hanger" d={hangers} />
          <path className="witness-bracket" d={path} />
        </>
      )}
    </g>
  ));
}

export function JoinLabels({ joins }: { readonly joins: readonly PlacedJoin[] }): ReactNode {
  const uniqueKey = createUniqueKeys();
  return joins
    .filter(({ label }) => label !== "")
    .map(({ label, labelX, labelY }) => (
      <text key={uniqueKey(label)} className="t2 mid halo" x={labelX} y={labelY}>
        {label}
      </text>
    ));
}
