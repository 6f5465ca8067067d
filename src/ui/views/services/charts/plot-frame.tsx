import { scaleLinear } from "d3";
import { useEffect, useRef, type MouseEvent, type ReactNode } from "react";
import { formatFaultLabel } from "../../../../base/index.ts";
import { binOf, isInstant, type TimeBins } from "../../../../session/index.ts";
import { axisDigits, formatSeconds } from "../../../shared/format/time.ts";
import { CHAR_WIDTH_EM, shortName } from "../../../shared/components/fit-text.ts";
import { useIsPhone } from "../../../shared/browser/use-media.ts";
import { useSize } from "../../../shared/browser/use-size.ts";
import { playheadNow, usePlayhead } from "../../../run/state/playhead-store.ts";
import { useRun } from "../../../run/state/run-store.ts";
import { useTheme } from "../../../shared/theme/theme-store.ts";

export type Scale = ReturnType<typeof scaleLinear<number, number>>;

/** The area available to a chart. */
export interface PlotArea {
  readonly x: Scale;
  readonly top: number;
  readonly bottom: number;
  /** Right edge of the plot. Value labels go to the right of it. */
  readonly right: number;
  readonly textSize: number;
  readonly isPhone: boolean;
}

interface Props {
  readonly bins: TimeBins;
  readonly untilUs: number;
  /** Number of bins played so far. */
  readonly shown: number;
  /** The bin under the pointer or keyboard cursor, or -1 if none. */
  readonly pointed: number;
  /** Called when the pointer moves. `height` ranges from 0 at the bottom of the plot to 1 at the top. */
  readonly onPoint: (bin: number, height: number) => void;
  readonly children: (plotArea: PlotArea) => ReactNode;
}

/** Draws the frame shared by all charts: the time axis, fault bands, the playhead, and margins for labels. */
export function PlotFrame({ bins, untilUs, shown, pointed, onPoint, children }: Props): ReactNode {
  const svg = useRef<SVGSVGElement>(null);
  const { width, height } = useSize(svg);
  const isPhone = useIsPhone();
  const textSize = useTheme((state) => (state.isProjector ? 20 : 12));
  const left = isPhone ? 4 : textSize * 8.5;
  const right = Math.max(left + 1, width - textSize * (isPhone ? 10.2 : 10.5));
  const top = textSize * 2;
  const bottom = height - textSize * 1.5;
  const x = scaleLinear([0, Math.max(1, untilUs)], [left, right]).clamp(true);
  const point = (event: MouseEvent): void => {
    const box = event.currentTarget.getBoundingClientRect();
    const up = (box.top + bottom - event.clientY) / (bottom - top);
    onPoint(Math.min(binOf(bins, x.invert(event.clientX - box.left)), shown - 1), up);
  };
  return (
    // The SVG is hidden from screen readers. The enclosing `BinSlider` provides the accessible text, and `onPoint`
    // passes it the bin under the pointer.
    <svg
      ref={svg}
      aria-hidden="true"
      onMouseMove={point}
      onMouseDown={point}
      onMouseLeave={() => onPoint(-1, 0)}
    >
      {width > 0 && (
        <>
          <Faults x={x} top={top} bottom={bottom} textSize={textSize} />
          <TimeAxis x={x} top={top} bottom={bottom} textSize={textSize} />
          {children({ x, top, bottom, right, textSize, isPhone })}
          {pointed >= 0 && pointed < shown && (
            <path className="load-cursor" d={`M${x((pointed + 1) * bins.widthUs)} ${top}V${bottom}`} />
          )}
          <PlayheadLine x={x} top={top} bottom={bottom} textSize={textSize} />
        </>
      )}
    </svg>
  );
}

interface FrameProps {
  readonly x: Scale;
  readonly top: number;
  readonly bottom: number;
  readonly textSize: number;
}

function TimeAxis({ x, top, bottom, textSize }: FrameProps): ReactNode {
  const [from = 0, to = 0] = x.range();
  const times = x.ticks(Math.max(2, Math.floor((to - from) / (textSize * 5))));
  const digits = axisDigits((times[1] ?? 1e6) - (times[0] ?? 0));
  return times.map((us, index) => (
    <g key={us} style={{ fontSize: textSize }}>
      <path className="load-grid" d={`M${Math.round(x(us)) + 0.5} ${top}V${bottom}`} />
      <text className={index === 0 ? "t3" : "t3 mid"} x={x(us)} y={bottom + textSize * 1.25}>
        {formatSeconds(us, digits)}
        {index === 0 ? " s" : ""}
      </text>
    </g>
  ));
}

/** Draws each fault that has started as a labeled band across all rows. */
function Faults({ x, top, bottom, textSize }: FrameProps): ReactNode {
  const data = useRun((state) => state.data);
  useRun((state) => state.version);
  const seenUs = usePlayhead((state) => Math.floor(state.seenUs / 100_000) * 100_000);
  const spans = (data?.faults.spans ?? []).filter((span) => span.startUs <= seenUs && !isInstant(span));
  const marks = spans.map(({ id, startUs, endUs = Infinity, text }) => {
    const label = shortName(formatFaultLabel(text).replace(/ \[.*\]$/, ""), 30);
    return { id, label, x0: x(startUs), x1: x(Math.min(endUs, seenUs)) };
  });
  const labels = placeLabels(marks, x.range()[1] ?? 0, textSize * CHAR_WIDTH_EM);
  return marks.map(({ id, label, x0, x1 }, index) => (
    <g key={id}>
      <rect className="load-fault" x={x0} y={top} width={Math.max(1, x1 - x0)} height={bottom - top} />
      <rect
        className="load-hatch"
        fill="url(#hatch)"
        x={x0}
        y={top - 6}
        width={Math.max(2, x1 - x0)}
        height={6}
      />
      {labels[index] !== undefined && (
        <text className="tf mid" x={labels[index]} y={top - 11} style={{ fontSize: textSize }}>
          {label}
        </text>
      )}
    </g>
  ));
}

interface FaultMark {
  readonly label: string;
  readonly x0: number;
  readonly x1: number;
}

/** Returns the center of each label, or undefined for a label that would overlap an earlier one. */
function placeLabels(
  marks: readonly FaultMark[],
  right: number,
  charWidth: number,
): readonly (number | undefined)[] {
  let freeFrom = 0;
  return marks.map(({ label, x0, x1 }) => {
    const half = (label.length * charWidth) / 2;
    const at = Math.min((x0 + x1) / 2, right - half);
    if (at - half < freeFrom) return undefined;
    freeFrom = at + half + 8;
    return at;
  });
}

/** Draws the playhead, updating the DOM directly to avoid rerendering the curves. */
function PlayheadLine({ x, top, bottom, textSize }: FrameProps): ReactNode {
  const head = useRef<SVGGElement>(null);
  const [from = 0, to = 0] = x.range();
  useEffect(() => {
    const move = (): void => {
      const at = from + ((to - from) * playheadNow().timeUs) / x.domain()[1]!;
      head.current?.setAttribute("transform", `translate(${at} 0)`);
    };
    move();
    return usePlayhead.subscribe((now, before) => {
      if (now.timeUs !== before.timeUs) move();
    });
  }, [x, from, to]);
  return (
    <g ref={head}>
      <path className="load-head" d={`M0 ${top - textSize * 0.5}V${bottom}`} />
    </g>
  );
}
