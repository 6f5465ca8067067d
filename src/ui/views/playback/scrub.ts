import { CLICK_PX } from "../../shared/browser/pointer.ts";

/**
 * Tracks one press on the timeline. Dragging moves the playhead. Clicking a marker without dragging jumps to that
 * marker.
 */
export class Scrub {
  readonly #seek: (px: number) => void;
  readonly #fromPx: number;
  #jump: (() => void) | undefined;

  constructor(fromPx: number, seek: (px: number) => void, jump: (() => void) | undefined) {
    this.#seek = seek;
    this.#fromPx = fromPx;
    this.#jump = jump;
    if (jump === undefined) seek(fromPx);
  }

  move(px: number): void {
    if (this.#jump !== undefined && Math.abs(px - this.#fromPx) <= CLICK_PX) return;
    this.#jump = undefined;
    this.#seek(px);
  }

  release(): void {
    this.#jump?.();
  }
}
