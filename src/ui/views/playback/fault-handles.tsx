import {
  useCallback,
  useEffect,
  useId,
  useRef,
  useState,
  type KeyboardEvent,
  type PointerEvent,
  type ReactNode,
} from "react";
import { edit } from "../../run/engine/run-edits.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { openFaultMenu } from "../inject/fault-menu-store.ts";
import type { FaultMark } from "./fault-mark-list.ts";
import { type TimelineLayout, roundedTimeAt, type TimeScale } from "../common/timeline-scale.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { Button } from "../../shared/components/controls.tsx";
import { CLICK_PX } from "../../shared/browser/pointer.ts";
import "./fault-handles.css";

/** On a phone, only the start of a fault can be dragged. Otherwise, a touch meant to scrub would drag a long fault. */
interface Props extends TimelineLayout {
  readonly marks: readonly FaultMark[];
}

/** A fault marker that can be dragged. */
type Handle = FaultMark & { readonly entry: number };

/** Minimum size of a pointer target, in pixels. */
const MIN_TARGET_PX = 24;
/** Handles end this far above the line of the timeline, so that a click on the line always seeks. */
const LINE_CLEARANCE_PX = 6;
const STEP_US = 1_000;

/** Renders a timeline handle for each scheduled fault, used to move, edit, disable, or delete it. */
export function FaultHandles({ marks, x, rows, isPhone }: Props): ReactNode {
  const handles = marks
    .filter((mark): mark is Handle => mark.entry !== undefined)
    .toSorted((a, b) => a.fromUs - b.fromUs);
  const mover = useMovedFault();
  const [current, setCurrent] = useState(-1);
  const helpId = useId();
  const list = useRef<HTMLDivElement>(null);
  if (handles.length === 0) return null;
  const tabStop = handles.some(({ entry }) => entry === current) ? current : handles[0]!.entry;
  const atOf = ({ entry, fromUs }: Handle): number =>
    mover.moved?.entry === entry ? mover.moved.atUs : fromUs;
  const moveFocus = (from: Handle, by: number): void => {
    const next = handles[handles.indexOf(from) + by];
    list.current?.querySelector<HTMLElement>(`[data-entry="${next?.entry}"]`)?.focus();
  };
  const onKeyDown = (event: KeyboardEvent, handle: Handle): void => {
    const atUs = timeAfterKey(event, atOf(handle), x.domain()[1]!);
    if (atUs !== undefined) mover.nudge({ entry: handle.entry, atUs });
    else if (event.key === "ArrowUp" || event.key === "ArrowDown")
      moveFocus(handle, event.key === "ArrowUp" ? -1 : 1);
    else if (event.key === "Delete") void edit({ do: "fault-delete", fault: handle.entry });
    else if (event.key === "Escape" && mover.moved !== undefined) mover.cancel();
    else return;
    event.preventDefault();
  };
  return (
    <div ref={list} className="fault-handles">
      {handles.map((handle, index) => (
        <HandleButton
          key={handle.entry}
          handle={handle}
          near={overlappingEntries(handle, handles, x)}
          x={x}
          bounds={{
            ...handleExtent(handle, isPhone ? handle.fromUs : handles[index + 1]?.fromUs, x),
            top: rows.line - LINE_CLEARANCE_PX - MIN_TARGET_PX,
          }}
          isTabStop={handle.entry === tabStop}
          helpId={helpId}
          onFocus={() => setCurrent(handle.entry)}
          onMove={(atUs) => mover.move({ entry: handle.entry, atUs })}
          onRelease={mover.commit}
          onCancel={mover.cancel}
          onKeyDown={(event) => onKeyDown(event, handle)}
        />
      ))}
      {mover.moved !== undefined && <Ghost moved={mover.moved} x={x} rows={rows} />}
      <span id={helpId} hidden>
        Left and right move it by 1 ms, with Shift by 10 ms, page keys by 100 ms. Up and down go to other
        faults. Enter opens its menu, Delete removes it from the plan.
      </span>
    </div>
  );
}

interface HandleProps {
  readonly handle: Handle;
  /** Indexes in the scenario's `faults` list of the other faults whose handles overlap this one. */
  readonly near: readonly number[];
  readonly x: TimeScale;
  readonly bounds: { readonly left: number; readonly width: number; readonly top: number };
  readonly isTabStop: boolean;
  readonly helpId: string;
  readonly onFocus: () => void;
  readonly onMove: (atUs: number) => void;
  readonly onRelease: () => void;
  readonly onCancel: () => void;
  readonly onKeyDown: (event: KeyboardEvent) => void;
}

/** A single fault handle. Dragging moves the fault in time, and clicking opens its menu. */
function HandleButton({ handle, near, x, bounds, isTabStop, helpId, ...on }: HandleProps): ReactNode {
  const press = useRef<{ readonly x: number; readonly atUs: number; isDrag: boolean }>(undefined);
  const onPointerDown = (event: PointerEvent): void => {
    if (event.button !== 0) return;
    event.currentTarget.setPointerCapture(event.pointerId);
    press.current = { x: event.clientX, atUs: handle.fromUs, isDrag: false };
  };
  const onPointerMove = (event: PointerEvent): void => {
    const now = press.current;
    if (now === undefined) return;
    const byPx = event.clientX - now.x;
    now.isDrag ||= Math.abs(byPx) > CLICK_PX;
    if (!now.isDrag) return;
    on.onMove(roundedTimeAt(x, x(now.atUs) + byPx));
  };
  const onClick = (event: { readonly currentTarget: Element; readonly detail: number }): void => {
    const wasDrag = press.current?.isDrag === true;
    press.current = undefined;
    if (wasDrag) on.onRelease();
    else openFaultMenu({ kind: "fault", fault: handle.entry, near }, event.currentTarget);
  };
  return (
    <Button
      className="fault-handle"
      data-entry={handle.entry}
      style={{ ...bounds, height: MIN_TARGET_PX }}
      tabIndex={isTabStop ? 0 : -1}
      title={handle.text}
      aria-haspopup="menu"
      aria-label={accessibleName(handle)}
      aria-describedby={helpId}
      onFocus={on.onFocus}
      onBlur={on.onRelease}
      onKeyDown={on.onKeyDown}
      onPointerDown={onPointerDown}
      onPointerMove={onPointerMove}
      onPointerCancel={() => {
        press.current = undefined;
        on.onCancel();
      }}
      onClick={onClick}
    />
  );
}

/** Previews a fault's new position and time while it is being moved. */
function Ghost({ moved, x, rows }: { readonly moved: MovedFault } & Pick<Props, "x" | "rows">): ReactNode {
  return (
    <div
      className="fault-ghost"
      style={{ left: x(moved.atUs), top: rows.top - 2, height: rows.line - rows.top }}
    >
      <output className="xs strong">{formatSeconds(moved.atUs)} s</output>
    </div>
  );
}

/** Returns a handle's horizontal extent. It ends where the next handle begins, so overlapping faults stay clickable. */
function handleExtent(
  { fromUs, toUs }: Handle,
  nextUs: number | undefined,
  x: TimeScale,
): { readonly left: number; readonly width: number } {
  const from = x(fromUs);
  const end = Math.min(x(toUs), nextUs === undefined ? Infinity : x(nextUs) - MIN_TARGET_PX / 2);
  const width = end - from;
  return width > MIN_TARGET_PX
    ? { left: from, width }
    : { left: from - MIN_TARGET_PX / 2, width: MIN_TARGET_PX };
}

function overlappingEntries(handle: Handle, handles: readonly Handle[], x: TimeScale): number[] {
  const isNear = (other: Handle): boolean => Math.abs(x(other.fromUs) - x(handle.fromUs)) < MIN_TARGET_PX;
  return handles.flatMap((other) => (other !== handle && isNear(other) ? [other.entry] : []));
}

function accessibleName({ text, fromUs, isDisabled, isManual, isOperation }: Handle): string {
  const subject = isOperation ? text.replace(/^operation/, "Manual operation:") : `Fault ${text}`;
  const notes = `${isDisabled ? ", disabled" : ""}${isManual && !isOperation ? ", manual" : ""}`;
  return `${subject} at ${formatSeconds(fromUs)} seconds${notes}`;
}

/** Returns the time to which a key press moves a fault, or undefined if the key does not move faults. */
function timeAfterKey(event: KeyboardEvent, atUs: number, untilUs: number): number | undefined {
  const steps: Readonly<Record<string, number>> = {
    ArrowLeft: event.shiftKey ? -10 : -1,
    ArrowRight: event.shiftKey ? 10 : 1,
    PageDown: -100,
    PageUp: 100,
  };
  const by = steps[event.key];
  return by === undefined ? undefined : Math.min(untilUs, Math.max(0, atUs + by * STEP_US));
}

/** A fault being moved, and its new time. */
interface MovedFault {
  readonly entry: number;
  readonly atUs: number;
}

interface Mover {
  readonly moved: MovedFault | undefined;
  /** Previews the fault at a new time without rerunning the simulation. */
  move(moved: MovedFault): void;
  /** Like `move`, but commits automatically after a short pause in key presses. */
  nudge(moved: MovedFault): void;
  /** Commits the move to the fault schedule. */
  commit(): void;
  cancel(): void;
}

/** Debounce delay for key repeat. The simulation reruns once the key presses pause. */
const DEBOUNCE_MS = 600;

/** Tracks a fault while it is being moved. The schedule is edited once, on release. */
function useMovedFault(): Mover {
  const [moved, setMoved] = useState<MovedFault>();
  const latest = useRef<MovedFault>(undefined);
  const timer = useRef(0);
  const move = useCallback((next: MovedFault | undefined) => {
    clearTimeout(timer.current);
    latest.current = next;
    setMoved(next);
  }, []);
  const commit = useCallback(() => {
    const done = latest.current;
    clearTimeout(timer.current);
    latest.current = undefined;
    if (done === undefined) return;
    void edit({ do: "fault-time", fault: done.entry, atUs: done.atUs }).then((errors) => {
      announce(errors[0]?.problem ?? `Moved to ${formatSeconds(done.atUs, 6)} seconds`);
      setMoved((now) => (now === done ? undefined : now));
    });
  }, []);
  const nudge = useCallback(
    (next: MovedFault) => {
      move(next);
      timer.current = window.setTimeout(commit, DEBOUNCE_MS);
    },
    [move, commit],
  );
  useEffect(() => () => clearTimeout(timer.current), []);
  return { moved, move, nudge, commit, cancel: () => move(undefined) };
}
