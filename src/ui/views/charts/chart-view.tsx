import {
  memo,
  useEffect,
  useMemo,
  useRef,
  useState,
  type KeyboardEvent,
  type MouseEvent,
  type ReactNode,
} from "react";
import { curveStepAfter, line, scaleLinear } from "d3";
import { axisDigits, formatSeconds } from "../../shared/format/time.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { playheadNow, usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import type { Chart, Series } from "./chart.ts";
import { binOf, type TimeBins } from "../../../session/index.ts";
import { useSize } from "../../shared/browser/use-size.ts";
import { useTheme } from "../../shared/theme/theme-store.ts";
import { isolatedBins } from "../common/isolated-bins.ts";

interface ChartViewProps {
  readonly chart: Chart;
  readonly bins: TimeBins;
  readonly shown: number;
}

/** Shows a chart with a readout of one bin. A click or Enter navigates to the event behind that bin. */
export function ChartView({ chart, bins, shown }: ChartViewProps): ReactNode {
  const [activeBin, setActiveBin] = useState(-1);
  const untilUs = useRun((state) => state.info?.untilUs ?? 0);
  const nowBin = usePlayhead((state) => binOf(bins, state.timeUs));
  const bin = Math.min(activeBin >= 0 ? activeBin : nowBin, Math.max(0, shown - 1));
  const goToBin = (at: number): void => {
    if (at >= shown || !chart.goTo(at)) announce("No such event in this interval");
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const delta = { ArrowLeft: -1, ArrowRight: 1, PageUp: -10, PageDown: 10 }[event.key];
    if (delta !== undefined) {
      event.preventDefault();
      setActiveBin(Math.min(Math.max(0, bin + delta), Math.max(0, shown - 1)));
    } else if (event.key === "Enter") {
      event.preventDefault();
      goToBin(bin);
    }
  };
  return (
    <figure className="chart">
      <figcaption>
        <span className="chart-title">{chart.title}</span>
        <Readout chart={chart} bins={bins} bin={bin} shown={shown} />
      </figcaption>
      {/* A native input cannot draw a curve, so this is an ARIA slider. Arrow keys move between bins. */}
      <div
        className="chart-plot"
        // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
        role="slider"
        tabIndex={0}
        aria-label={`${chart.title}: events`}
        aria-valuemin={0}
        aria-valuemax={bins.count - 1}
        aria-valuenow={bin}
        aria-valuetext={valueText(chart, bins, bin)}
        onKeyDown={onKeyDown}
        onBlur={() => setActiveBin(-1)}
        onClick={() => activeBin >= 0 && goToBin(activeBin)}
      >
        <Plot
          chart={chart}
          bins={bins}
          untilUs={untilUs}
          shown={shown}
          activeBin={activeBin}
          onPoint={setActiveBin}
        />
      </div>
    </figure>
  );
}

/** Legend that also shows the value of each series at the given bin. */
function Readout({ chart, bins, bin, shown }: ChartViewProps & { readonly bin: number }): ReactNode {
  return (
    <span className="chart-readout">
      <span className="quiet">{formatSeconds(bin * bins.widthUs, 2)}</span>
      {chart.series.map(({ label, color, dash, values }) => {
        const value = bin < shown ? (values[bin] ?? null) : null;
        return (
          <span key={label} className="chart-value">
            <svg width="18" height="8" aria-hidden="true">
              <path
                d="M0 4h18"
                style={{ stroke: `var(${color})` }}
                strokeWidth="1.75"
                strokeDasharray={dash?.join(" ")}
              />
            </svg>
            {label} <b>{value === null ? "–" : chart.formatValue(value)}</b>
          </span>
        );
      })}
      {chart.note !== undefined && bin < shown && <span>{chart.note(bin)}</span>}
    </span>
  );
}

function valueText(chart: Chart, { widthUs }: TimeBins, bin: number): string {
  const values = chart.series.map(({ label, values: all }) => {
    const value = all[bin] ?? null;
    return `${label} ${value === null ? "none" : chart.formatValue(value)}`;
  });
  const note = chart.note?.(bin) ?? "";
  return `${formatSeconds(bin * widthUs, 2)} s: ${[...values, note].filter(Boolean).join(", ")}`;
}

interface PlotProps {
  readonly chart: Chart;
  readonly bins: TimeBins;
  readonly untilUs: number;
  readonly shown: number;
  /** Bin under the pointer or keyboard cursor, or -1 if none. */
  readonly activeBin: number;
  readonly onPoint: (bin: number) => void;
}

type Scale = ReturnType<typeof scaleLinear<number, number>>;

/** Draws the series of one chart. The axis spans the whole run, but only the played part is drawn. */
function Plot({ chart, bins, untilUs, shown, activeBin, onPoint }: PlotProps): ReactNode {
  const svg = useRef<SVGSVGElement>(null);
  const { width, height } = useSize(svg);
  const textSize = useTheme((state) => (state.isProjector ? 20 : 12));
  const left = textSize * 4.4;
  const bottom = height - textSize - 6;
  const x = useMemo(
    () => scaleLinear([0, Math.max(1, untilUs)], [left, Math.max(left + 1, width - 8)]),
    [untilUs, left, width],
  );
  const top = useMemo(() => axisMaximum(chart, shown), [chart, shown]);
  const y = useMemo(() => scaleLinear([0, top], [bottom, textSize * 0.7]).nice(2), [top, bottom, textSize]);
  const binAt = (event: MouseEvent): number =>
    binOf(bins, x.invert(event.clientX - event.currentTarget.getBoundingClientRect().left));
  const at = activeBin >= 0 && activeBin < shown ? x((activeBin + 0.5) * bins.widthUs) : undefined;
  return (
    // The enclosing slider provides the accessible text and receives the hovered bin.
    <svg
      ref={svg}
      className="chart-drawing"
      aria-hidden="true"
      onMouseMove={(event) => onPoint(Math.min(binAt(event), shown - 1))}
      onMouseLeave={() => onPoint(-1)}
    >
      {width > 0 && (
        <>
          <Axes x={x} y={y} bottom={bottom} textSize={textSize} formatValue={chart.formatValue} />
          {chart.series.map((series) => (
            <Line key={series.label} series={series} chart={chart} bins={bins} shown={shown} x={x} y={y} />
          ))}
          {at !== undefined && (
            <>
              <path className="chart-cursor" d={`M${at} 2V${bottom}`} />
              <Dots chart={chart} bin={activeBin} x={at} y={y} />
            </>
          )}
          <PlayheadLine x={x} bottom={bottom} />
        </>
      )}
    </svg>
  );
}

interface AxesProps {
  readonly x: Scale;
  readonly y: Scale;
  readonly bottom: number;
  readonly textSize: number;
  readonly formatValue: (value: number) => string;
}

const Axes = memo(function Axes({ x, y, bottom, textSize, formatValue }: AxesProps): ReactNode {
  const [from = 0, to = 0] = x.range();
  const times = x.ticks(Math.max(2, Math.floor((to - from) / (textSize * 6))));
  const digits = axisDigits((times[1] ?? 1e6) - (times[0] ?? 0));
  const values = y.ticks(2);
  return (
    <g>
      {values.map((value) => (
        <g key={value}>
          <path className="chart-grid" d={`M${from} ${Math.round(y(value)) + 0.5}H${to}`} />
          <text className="t3" x={from - 6} y={y(value) + textSize / 3} textAnchor="end">
            {formatValue(value)}
          </text>
        </g>
      ))}
      {times.map((us) => (
        <text
          key={us}
          className="t3"
          x={x(us)}
          y={bottom + textSize + 3}
          textAnchor={anchorOf(x(us), from, to)}
        >
          {formatSeconds(us, digits)}
        </text>
      ))}
    </g>
  );
});

/** Returns a text anchor that keeps labels near the edges inside the plot. */
function anchorOf(at: number, from: number, to: number): "start" | "middle" | "end" {
  if (at - from < EDGE) return "start";
  return to - at < EDGE ? "end" : "middle";
}

const EDGE = 12;

interface LineProps {
  readonly series: Series;
  readonly chart: Chart;
  readonly bins: TimeBins;
  readonly shown: number;
  readonly x: Scale;
  readonly y: Scale;
}

const Line = memo(function Line({ series, chart, bins, shown, x, y }: LineProps): ReactNode {
  const { values, color, dash } = series;
  const all = Array.from({ length: shown }, (_, bin) => bin);
  const xOf = (bin: number): number => x((bin + (chart.isStepped === true ? 1 : 0.5)) * bins.widthUs);
  const draw = line<number>()
    .defined((bin) => (values[bin] ?? null) !== null)
    .x(xOf)
    .y((bin) => y(values[bin] ?? 0));
  if (chart.isStepped === true) draw.curve(curveStepAfter);
  const stroke = `var(${color})`;
  return (
    <>
      <path className="chart-line" d={draw(all) ?? ""} style={{ stroke }} strokeDasharray={dash?.join(" ")} />
      {isolatedBins(values, shown).map((bin) => (
        <circle key={bin} cx={xOf(bin)} cy={y(values[bin] ?? 0)} r="2" style={{ fill: stroke }} />
      ))}
    </>
  );
});

interface DotsProps {
  readonly chart: Chart;
  readonly bin: number;
  readonly x: number;
  readonly y: Scale;
}

function Dots({ chart, bin, x, y }: DotsProps): ReactNode {
  return chart.series.map(({ label, color, values }) => {
    const value = values[bin] ?? null;
    return value === null ? null : (
      <circle
        key={label}
        className="chart-dot"
        cx={x}
        cy={y(value)}
        r="3.5"
        style={{ fill: `var(${color})` }}
      />
    );
  });
}

/** Draws the playhead. Updates the DOM directly so that moving it does not rerender the lines. */
function PlayheadLine({ x, bottom }: { readonly x: Scale; readonly bottom: number }): ReactNode {
  const head = useRef<SVGPathElement>(null);
  useEffect(() => {
    const move = (): void =>
      head.current?.setAttribute("transform", `translate(${x(playheadNow().timeUs)} 0)`);
    move();
    return usePlayhead.subscribe((now, before) => {
      if (now.timeUs !== before.timeUs) move();
    });
  }, [x]);
  return <path ref={head} className="chart-head" d={`M0 2V${bottom}`} />;
}

/** Returns the maximum of the y-axis. The axis starts at 0 so that differences are not exaggerated. */
function axisMaximum({ series }: Chart, shown: number): number {
  let top = 0;
  for (const { values } of series) {
    for (let bin = 0; bin < shown; bin++) top = Math.max(top, values[bin] ?? 0);
  }
  return top > 0 ? top : 1;
}
