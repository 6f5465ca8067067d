import { CHAR_WIDTH_EM } from "../../../shared/components/fit-text.ts";
import { useTheme } from "../../../shared/theme/theme-store.ts";

/** Gap between a y-axis label and the plot, in pixels. */
export const LABEL_GAP = 8;
/** Minimum left margin, so that the plots of charts with short labels line up. */
const MIN_LEFT = 48;

/** Returns the font size of chart labels (`--text-xs`), in pixels. */
export function useTextSize(): number {
  return useTheme((state) => (state.isProjector ? 20 : 12));
}

/** Returns the estimated width of a label, in pixels. */
export function labelWidth(label: string, textSize: number): number {
  return label.length * CHAR_WIDTH_EM * textSize;
}

/** Returns a left margin that fits the longest y-axis label, in pixels. */
export function leftMargin(labels: readonly string[], textSize: number): number {
  return Math.max(
    MIN_LEFT,
    ...labels.map((label) => Math.ceil(labelWidth(label, textSize)) + 1.5 * LABEL_GAP),
  );
}

/** Returns a bottom margin that fits the x-axis labels and the axis title, in pixels. */
export function bottomMargin(textSize: number): number {
  return labelOffset(textSize) + 2 * textSize;
}

/** Returns the distance from the bottom of the plot to the baseline of the x-axis labels, in pixels. */
export function labelOffset(textSize: number): number {
  return Math.ceil(1.6 * textSize);
}
