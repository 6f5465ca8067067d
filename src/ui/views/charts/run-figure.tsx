import type { ReactNode } from "react";
import {
  declaredVariants,
  overlayVariants,
  runChartOf,
  type CheckView,
  type Figure,
  type HistoryBar,
  type RunChart,
  type RunSoFar,
} from "../../../session/index.ts";
import type { Clock } from "./kit/axes.tsx";
import { HistoryChart } from "./kit/history-chart.tsx";
import { TimeSeriesChart } from "./kit/time-series-chart.tsx";

interface Props {
  readonly run: RunSoFar;
  /** A history or a time series. */
  readonly figure: Figure;
  /** Results after this time are hidden. */
  readonly seenUs: number;
  /** The verdicts, if violations may be marked. */
  readonly checks: readonly CheckView[] | undefined;
  /** The charts of the figure's `variants`. Without them, only `run` is drawn. */
  readonly variants?: readonly RunChart[] | undefined;
  readonly note?: string | undefined;
  /** The minimum extent of the y axis of a time series. */
  readonly minTop?: number | undefined;
  readonly height?: number | undefined;
  readonly playhead?: Clock;
  readonly onSeek?: (timeUs: number, bar?: HistoryBar) => void;
}

/** Draws a figure of a single run. It reads no store, so the run need not be the open one. */
export function RunFigure({ run, figure, seenUs, checks, variants, minTop = 0, ...rest }: Props): ReactNode {
  const own = runChartOf({ ...run, checks }, figure, seenUs);
  const chart = variants === undefined ? own : overlayVariants(own, declaredVariants(run, own, variants));
  if ("lanes" in chart) return <HistoryChart {...chart} {...rest} />;
  return <TimeSeriesChart {...chart} top={Math.max(minTop, chart.top ?? 0)} {...rest} />;
}
