import type { Series, Tone } from "../../../../session/index.ts";

export interface LineStyle {
  readonly tone: Tone;
  readonly dash: NonNullable<Series["dash"]>;
}

/** Each color has its own dash pattern, so that lines differ without color too. */
const STYLES: readonly LineStyle[] = [
  { tone: "ink", dash: "solid" },
  { tone: "ok", dash: "solid" },
  { tone: "blue", dash: "dashed" },
  { tone: "retry", dash: "dotted" },
  { tone: "fault", dash: "dash-dot" },
  { tone: "olive", dash: "dashed" },
  { tone: "muted", dash: "dotted" },
  { tone: "blue", dash: "dash-dot" },
];

/** Returns the style of the series at `index`. A series without a tone is styled by its position. */
export function lineStyleOf(
  { tone, dash, isLimit }: Pick<Series, "tone" | "dash" | "isLimit">,
  index: number,
): LineStyle {
  if (isLimit === true) return { tone: "muted", dash: "dashed" };
  const byPosition = STYLES[index % STYLES.length]!;
  return { tone: tone ?? byPosition.tone, dash: dash ?? (tone === undefined ? byPosition.dash : "solid") };
}

export function lineClass({ tone, dash }: LineStyle): string {
  return `plot-line tone-${tone} ${dash}`;
}
