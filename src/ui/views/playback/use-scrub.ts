import { useCallback, useRef, type PointerEvent } from "react";
import { pause, seek } from "../../run/state/player.ts";
import { Scrub } from "./scrub.ts";
import { roundedTimeAt, type TimeScale } from "../timeline/timeline-scale.ts";

export interface ScrubHandlers extends Readonly<
  Record<"onPointerDown" | "onPointerMove" | "onPointerUp" | "onPointerCancel", (event: PointerEvent) => void>
> {
  /** Registers a pressed marker's jump action, before the pointer event bubbles to the timeline. */
  readonly offer: (jump: () => void) => void;
}

/** Returns pointer handlers for scrubbing from anywhere on the timeline. */
export function useScrub(x: TimeScale): ScrubHandlers {
  const offered = useRef<() => void>(undefined);
  const scrub = useRef<Scrub>(undefined);
  const offer = useCallback((jump: () => void) => void (offered.current = jump), []);
  return {
    offer,
    onPointerDown: (event) => {
      event.currentTarget.setPointerCapture(event.pointerId);
      pause();
      scrub.current = new Scrub(pxOf(event), (px) => seek(roundedTimeAt(x, px)), offered.current);
      offered.current = undefined;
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
