import type { ReactNode } from "react";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";
import { LINE_HEIGHT } from "./scene.ts";

export type Line = readonly [text: string, className: string];

/** Draws centered lines of text. `y` is the baseline of the first. */
export function Lines({
  lines,
  x = 0,
  y,
}: {
  readonly lines: readonly Line[];
  readonly x?: number;
  readonly y: number;
}): ReactNode {
  const uniqueKey = createUniqueKeys();
  return lines.map(([text, className], index) => (
    <text key={uniqueKey(className)} className={`mid halo ${className}`} x={x} y={y + index * LINE_HEIGHT}>
      {text}
    </text>
  ));
}
