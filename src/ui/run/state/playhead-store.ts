import { createSided } from "./sided-store.ts";

export type Direction = 1 | -1;

/**
 * The playback position.
 *
 * - `timeUs` is the current simulated time.
 * - `event` is the index of the last trace event that has been played. It tells apart events with the same timestamp,
 *   which the user can step through one at a time.
 * - `seenUs` and `seenEvent` mark the furthest point played. The UI hides everything after that point.
 */
export interface Playhead {
  readonly timeUs: number;
  readonly event: number;
  readonly seenUs: number;
  readonly seenEvent: number;
  readonly isPlaying: boolean;
  /** −1 for reverse playback. */
  readonly direction: Direction;
  /** Virtual seconds per wall-clock second. */
  readonly speed: number;
  /** `auto` slows playback around notable events; `fixed` keeps a constant speed. */
  readonly pace: "auto" | "fixed";
  /**
   * Whether `event` is provisional because the simulation has not reached `timeUs` yet. `event` is recomputed as the
   * simulation advances.
   */
  readonly isProvisional: boolean;
  /**
   * Time at which playback pauses until the user answers the lesson's question. Infinity if no question is waiting for
   * an answer.
   */
  readonly gateUs: number;
}

export const startOfRun: Playhead = {
  timeUs: 0,
  event: -1,
  seenUs: 0,
  seenEvent: -1,
  isPlaying: false,
  direction: 1,
  speed: 0.02,
  pace: "auto",
  isProvisional: false,
  gateUs: Infinity,
};

/** Written only by `state/player.ts`. */
export const usePlayhead = createSided<Playhead>(startOfRun);

export const playheadNow = (): Playhead => usePlayhead.getState();
