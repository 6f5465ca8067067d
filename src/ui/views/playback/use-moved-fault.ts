import { useCallback, useEffect, useRef, useState } from "react";
import { edit } from "../../run/engine/run-controller.ts";
import { formatSeconds } from "../../shared/format/time.ts";
import { announce } from "../../shared/components/announcer.tsx";

/** A fault being moved, and its new time. */
export interface MovedFault {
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
  settle(): void;
  cancel(): void;
}

/** Debounce delay for key repeat. The simulation reruns once the key presses pause. */
const DEBOUNCE_MS = 600;

/** Tracks a fault while it is being moved. The schedule is edited once, on release. */
export function useMovedFault(): Mover {
  const [moved, setMoved] = useState<MovedFault>();
  const latest = useRef<MovedFault>(undefined);
  const timer = useRef(0);
  const move = useCallback((next: MovedFault | undefined) => {
    clearTimeout(timer.current);
    latest.current = next;
    setMoved(next);
  }, []);
  const settle = useCallback(() => {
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
      timer.current = window.setTimeout(settle, DEBOUNCE_MS);
    },
    [move, settle],
  );
  useEffect(() => () => clearTimeout(timer.current), []);
  return { moved, move, nudge, settle, cancel: () => move(undefined) };
}
