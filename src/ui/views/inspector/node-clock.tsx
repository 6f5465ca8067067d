import type { ReactNode } from "react";
import { formatTime } from "../../../base/index.ts";
import { recordOfTimer, type NodeFrame } from "../../../session/index.ts";
import { formatClock, formatInteger, formatSeconds } from "../../shared/format/time.ts";
import { announce } from "../../shared/components/announcer.tsx";
import { goToEvent } from "../../run/state/go-to.ts";
import { usePlayhead } from "../../run/state/playhead-store.ts";
import { pause, seek } from "../../run/state/player.ts";
import { runNow, useRun } from "../../run/state/run-store.ts";
import { createUniqueKeys } from "../../shared/components/unique-keys.ts";

const MAX_TIMERS = 8;

/** Shows a node's pending timers and its local clock. */
export function NodeClock({ node, frame }: { readonly node: number; readonly frame: NodeFrame }): ReactNode {
  const { driftPpm } = frame.clock;
  const timers = frame.timers.toSorted((a, b) => a.dueUs - b.dueUs);
  const uniqueKey = createUniqueKeys();
  return (
    <>
      <h3>
        <span>Timers and clock</span>
        <span>
          {driftPpm === 0
            ? "no drift"
            : `${formatInteger(Math.abs(driftPpm))} ppm ${driftPpm > 0 ? "fast" : "slow"}`}
        </span>
      </h3>
      <ul className="lines">
        {timers.slice(0, MAX_TIMERS).map(({ name, dueUs }) => (
          <li key={uniqueKey(`${name} ${dueUs}`)}>
            <Timer node={node} name={name} dueUs={dueUs} />
          </li>
        ))}
      </ul>
      {timers.length > MAX_TIMERS && <p className="quiet">and {timers.length - MAX_TIMERS} more timers</p>}
      <LocalTime clock={frame.clock} />
    </>
  );
}

interface TimerProps {
  readonly node: number;
  readonly name: string;
  readonly dueUs: number;
}

function Timer({ node, name, dueUs }: TimerProps): ReactNode {
  const remainingUs = Math.round((dueUs - useShownTimeUs()) / 100) * 100;
  return (
    <button type="button" className="line" onClick={() => goToTimer(node, name, dueUs)}>
      <span>{name}</span>
      <span>
        {remainingUs < 0 ? "was due" : "fires"} at {formatSeconds(dueUs)}
        {remainingUs > 0 && `, in ${formatTime(remainingUs)}`}
      </span>
    </button>
  );
}

/** Seeks to the event at which a timer fires, or to its due time if it was reset or canceled first. */
function goToTimer(node: number, name: string, dueUs: number): void {
  const { info, data } = runNow();
  if (info === undefined || data === undefined) return;
  const tag = info.tags.findIndex((one) => one.name === name);
  const record = recordOfTimer(data.columns, node, tag, dueUs);
  if (record >= 0) {
    goToEvent(record);
    return;
  }
  pause();
  seek(dueUs);
  announce(`The ${name} timer did not fire: it was reset or canceled first`);
}

/**
 * Returns the virtual time that the panel describes, in microseconds.
 *
 * A frame is a snapshot of the state after the last event.
 *
 * - While paused, that state is still valid at the playhead, so this returns the playhead's time.
 * - During playback, the frame lags behind and its timers may already have fired, so this returns the frame's own time.
 */
function useShownTimeUs(): number {
  const frameUs = useRun((state) => state.frame?.timeUs ?? 0);
  return usePlayhead((state) => (state.isPlaying ? frameUs : Math.max(frameUs, Math.round(state.timeUs))));
}

function LocalTime({ clock }: { readonly clock: NodeFrame["clock"] }): ReactNode {
  const frameUs = useRun((state) => state.frame?.timeUs ?? 0);
  const sinceUs = useShownTimeUs() - frameUs;
  const localUs = clock.localUs + sinceUs * (1 + clock.driftPpm / 1e6);
  const offsetUs = localUs - frameUs - sinceUs;
  return (
    <dl className="facts">
      <div className="long">
        <dt>its clock</dt>
        <dd>
          {formatClock(localUs)} s
          {Math.abs(offsetUs) < 1
            ? ""
            : `, ${formatTime(Math.abs(offsetUs))} ${offsetUs > 0 ? "ahead" : "behind"}`}
        </dd>
      </div>
    </dl>
  );
}
