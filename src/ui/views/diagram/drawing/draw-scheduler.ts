/**
 * Coalesces redraws. A change made during an animation frame, as in playback, is drawn in that frame to stay in sync
 * with the surrounding text. Other changes are drawn in the next frame.
 */
export class DrawScheduler {
  readonly #paint: () => void;
  #request = 0;
  #isDue = false;
  #isStopped = false;

  constructor(paint: () => void) {
    this.#paint = paint;
  }

  draw(): void {
    cancelAnimationFrame(this.#request);
    this.#request = 0;
    this.#isDue = false;
    if (!this.#isStopped) this.#paint();
  }

  drawInNextFrame(): void {
    if (this.#request === 0 && !this.#isDue) this.#request = requestAnimationFrame(() => this.draw());
  }

  /** Schedules a draw in a microtask, after the caller has finished its updates. */
  drawInCurrentFrame(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    queueMicrotask(() => this.draw());
  }

  stop(): void {
    this.#isStopped = true;
    cancelAnimationFrame(this.#request);
  }
}
