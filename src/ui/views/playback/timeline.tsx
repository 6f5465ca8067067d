import { useCallback, useMemo, useRef, useState, type PointerEvent, type ReactNode } from "react";
import type { PointerHandlers } from "../../shared/browser/pointer.ts";
import { textWidth } from "../../shared/components/fit-text.ts";
import { useBranchRows } from "../branches/branch-tree.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { onDemand } from "../../shared/components/on-demand.tsx";
import { useIsPhone } from "../../shared/browser/use-media.ts";
import { useSize } from "../../shared/browser/use-size.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { useRun } from "../../run/state/run-store.ts";
import { useTextSize } from "../../shared/theme/theme-store.ts";
import { faultLabels, type FaultLabels } from "./fault-labels.ts";
import { faultMarks, stackBars, thinMarks, type FaultMark } from "./fault-mark-list.ts";
import { KeyEventMarks } from "./key-event-marks.tsx";
import {
  roundedTimeAt,
  timelineEnds,
  timelineRows,
  timeScale,
  type TimelineRows,
  type TimeScale,
  type TimelineLayout,
} from "../common/timeline-scale.ts";
import { pause, seek } from "../../run/state/player.ts";
import { Scrub } from "./scrub.ts";

// Load the drag handles lazily so that the markers render first.
const FaultHandles = onDemand(async () => (await import("./fault-handles.tsx")).FaultHandles);
const BranchNames = onDemand(async () => (await import("../branches/branch-names.tsx")).BranchNames);
const BranchLines = onDemand(async () => (await import("../branches/branch-lines.tsx")).BranchLines);

const NO_LABELS: FaultLabels = new Map();

/**
 * Shows the whole run on one axis: faults, key events, and playback and simulation progress. Other branches appear
 * below it. The compact timeline omits them and the handles for moving faults.
 */
export function Timeline({ compact }: { readonly compact: boolean }): ReactNode {
  const box = useRef<HTMLDivElement>(null);
  const { width } = useSize(box);
  const isPhone = useIsPhone();
  const textSize = useTextSize();
  const untilUs = useRun((state) => state.info?.untilUs ?? 0);
  const marks = useFaultMarks(untilUs).filter(({ isDisabled }) => !compact || !isDisabled);
  const branches = useBranchRows();
  const hasBranches = !compact && !isPhone && branches.count > 0;
  const x = timeScale(Math.max(1, untilUs), timelineEnds(width, hasBranches, textSize));
  const labels = useMemo(
    () => (isPhone || width === 0 ? NO_LABELS : faultLabels(marks, x, textSize, width)),
    // `x` is left out because it is derived from the listed dependencies.
    // oxlint-disable-next-line react/exhaustive-deps
    [marks, untilUs, width, isPhone, hasBranches, textSize],
  );
  const rows = timelineRows(hasBranches ? branches.count : 0, isPhone, textSize);
  const scrub = useScrub(x);
  const isReady = width > 0 && untilUs > 0;
  return (
    <div ref={box} className="timeline-box" style={{ height: rows.height }}>
      <Scrubber untilUs={untilUs} scrub={scrub}>
        {isReady && (
          <>
            <FaultMarks marks={marks} labels={labels} x={x} rows={rows} />
            <SimulationProgress x={x} rows={rows} untilUs={untilUs} isPhone={isPhone} />
            {hasBranches && <BranchLines rows={branches.rows} x={x} heights={rows} />}
            <KeyEventMarks x={x} rows={rows} isPhone={isPhone} onPress={scrub.setPendingJump} />
            <PlayheadMarker x={x} rows={rows} />
          </>
        )}
      </Scrubber>
      {isReady && hasBranches && <BranchNames {...branches} heights={rows} />}
      {isReady && !compact && marks.length > 0 && (
        <FaultHandles marks={marks} x={x} rows={rows} isPhone={isPhone} />
      )}
    </div>
  );
}

function useFaultMarks(untilUs: number): readonly FaultMark[] {
  const spans = useRun((state) => state.data?.faults.spans);
  const faults = useRun((state) => state.info?.faults);
  const computedUs = useRun((state) => state.computedUs);
  const version = useRun((state) => state.version);
  return useMemo(
    () => thinMarks(faultMarks(faults ?? [], spans ?? [], computedUs), untilUs),
    // `spans` is mutated in place, and `version` signals the change.
    // oxlint-disable-next-line react/exhaustive-deps
    [faults, spans, computedUs, untilUs, version],
  );
}

interface ScrubberProps {
  readonly untilUs: number;
  readonly scrub: ScrubHandlers;
  readonly children: ReactNode;
}

/** An SVG that acts as a slider over virtual time. */
function Scrubber({ untilUs, scrub, children }: ScrubberProps): ReactNode {
  const timeUs = usePlayhead((state) => Math.round(state.timeUs));
  const event = usePlayhead((state) => state.event);
  // Once the user has pressed any key, browsers show the focus ring after clicks too. Suppress the ring for clicks,
  // because the moving playhead already gives feedback.
  const [isByPointer, setByPointer] = useState(false);
  return (
    <svg
      className={isByPointer ? "timeline by-pointer" : "timeline"}
      // A native input cannot display faults and key events.
      // oxlint-disable-next-line jsx-a11y/prefer-tag-over-role
      role="slider"
      tabIndex={0}
      data-keys=""
      data-event={event}
      aria-label="Time in the run"
      aria-valuemin={0}
      aria-valuemax={untilUs}
      aria-valuenow={timeUs}
      aria-valuetext={`${formatSeconds(timeUs)} of ${formatSeconds(untilUs, 0)} seconds`}
      onKeyDown={() => setByPointer(false)}
      onBlur={() => setByPointer(false)}
      onPointerDown={(press) => {
        setByPointer(true);
        scrub.onPointerDown(press);
      }}
      onPointerMove={scrub.onPointerMove}
      onPointerUp={scrub.onPointerUp}
      onPointerCancel={scrub.onPointerCancel}
    >
      {children}
    </svg>
  );
}

/** Draws the simulated part of the run as a solid line and the rest as a dotted line. */
function SimulationProgress({
  x,
  rows,
  untilUs,
  isPhone,
}: TimelineLayout & { readonly untilUs: number }): ReactNode {
  const computedUs = useRun((state) => state.computedUs);
  const done = useRun((state) => state.done);
  const y = rows.line;
  const label = `computed to ${formatSeconds(computedUs, 1)}`;
  // Keep the label inside the right edge.
  const labelX = Math.min(x(computedUs) + 8, x(untilUs) - textWidth(label, rows.labelPitch));
  return (
    <>
      <line className="to-compute" x1={x(computedUs)} x2={x(untilUs)} y1={y} y2={y} />
      <line className="computed" x1={x(0)} x2={x(computedUs)} y1={y} y2={y} />
      {!done && <path className="computed" d={`M${x(computedUs)} ${y - 5}v10`} />}
      {!done && !isPhone && (
        <text className="t3" x={labelX} y={rows.labels}>
          {label}
        </text>
      )}
    </>
  );
}

function PlayheadMarker({ x, rows }: Pick<TimelineLayout, "x" | "rows">): ReactNode {
  const at = usePlayhead((state) => Math.round(x(state.timeUs) * 2) / 2);
  // The line from time 0 to the playhead shows playback progress. If the user seeks ahead of the simulation, end that
  // line at the time simulated so far.
  const computedUs = useRun((state) => state.computedUs);
  return (
    <>
      <line className="played" x1={x(0)} x2={Math.min(at, x(computedUs))} y1={rows.line} y2={rows.line} />
      <circle className="head-flag" cx={at} cy={rows.line} r="6" />
    </>
  );
}

interface ScrubHandlers extends PointerHandlers {
  /**
   * Registers the action that seeks to a pressed marker. A marker calls this before its pointer event bubbles up to the
   * timeline.
   */
  readonly setPendingJump: (jump: () => void) => void;
}

/** Returns pointer handlers for scrubbing from anywhere on the timeline. */
function useScrub(x: TimeScale): ScrubHandlers {
  const pendingJump = useRef<() => void>(undefined);
  const scrub = useRef<Scrub>(undefined);
  const setPendingJump = useCallback((jump: () => void) => void (pendingJump.current = jump), []);
  return {
    setPendingJump,
    onPointerDown: (event) => {
      event.currentTarget.setPointerCapture(event.pointerId);
      pause();
      scrub.current = new Scrub(pxOf(event), (px) => seek(roundedTimeAt(x, px)), pendingJump.current);
      pendingJump.current = undefined;
    },
    onPointerMove: (event) => scrub.current?.move(pxOf(event)),
    onPointerUp: () => {
      scrub.current?.release();
      scrub.current = undefined;
    },
    onPointerCancel: () => void (scrub.current = undefined),
  };
}

function pxOf(event: PointerEvent): number {
  return event.clientX - event.currentTarget.getBoundingClientRect().left;
}

interface Props {
  readonly marks: readonly FaultMark[];
  readonly labels: FaultLabels;
  readonly x: TimeScale;
  readonly rows: TimelineRows;
}

const BAR = 8;
const MAX_ROWS = 3;

/**
 * Draws faults as bars if their end is known, and otherwise as ticks. Future faults are included because they are
 * inputs to the run.
 */
function FaultMarks({ marks, labels, x, rows }: Props): ReactNode {
  const rowOf = stackBars(marks);
  const rowCount = Math.min(MAX_ROWS, 1 + Math.max(0, ...rowOf.values()));
  const height = rowCount === 1 ? BAR : BAR / rowCount + 1;
  return marks.map((mark) => {
    const at = x(mark.fromUs);
    const label = labels.get(mark);
    return (
      <g key={mark.key} className={mark.isManual ? "manual-fault" : ""}>
        <title>{mark.text}</title>
        {mark.isDisabled ? (
          <DisabledMark x={at} y={rows.bars + BAR / 2} />
        ) : mark.isOperation ? (
          <path
            className="operation-point"
            d={`M${at} ${rows.bars + BAR + 2}v-${BAR - 1}m-2.5 -2.5a2.5 2.5 0 1 0 5 0a2.5 2.5 0 1 0 -5 0`}
          />
        ) : mark.isInstant ? (
          <path className="fault-point" d={`M${at} ${rows.bars - 2}v${BAR + 4}`} />
        ) : (
          <rect
            className="fault-bar"
            x={at}
            y={rows.bars + ((rowOf.get(mark) ?? 0) % rowCount) * (height + 1)}
            width={Math.max(3, x(mark.toUs) - at)}
            height={height}
            fill="url(#hatch)"
          />
        )}
        {label !== undefined && (
          <text
            className={mark.isDisabled ? "t3 disabled-mark" : mark.isOperation ? "t2" : "tf"}
            x={label.x}
            y={rows.faultLabels}
          >
            {label.text}
          </text>
        )}
      </g>
    );
  });
}

/** Draws a disabled fault as a hollow, struck-through square. */
function DisabledMark({ x, y }: { readonly x: number; readonly y: number }): ReactNode {
  return (
    <path className="fault-disabled" d={`M${x - 4} ${y - 4}h8v8h-8zM${x - 7} ${y + 6}L${x + 7} ${y - 6}`} />
  );
}
