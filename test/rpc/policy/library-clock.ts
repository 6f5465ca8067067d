import seedrandom from "seedrandom";
import { afterEach, beforeEach, vi } from "vitest";

/**
 * Libraries run on fake timers. Their clock does not begin at 0, which some take for "unset"; and a timer takes 1 ms at least, as
 * in Node.
 */
export function useLibraryClock(): void {
  const real = globalThis.setTimeout;
  beforeEach(() => {
    vi.useFakeTimers({
      now: 1_700_000_000_000,
      toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "Date", "performance", "hrtime"],
    });
    const fake = globalThis.setTimeout;
    const asInNode = (run: () => void, delay = 0): unknown => fake(run, Math.max(1, Math.ceil(delay)));
    globalThis.setTimeout = asInNode as typeof setTimeout;
  });
  afterEach(() => {
    vi.useRealTimers();
    // Other files of this worker need it, and the clock gives back only what it put there itself.
    globalThis.setTimeout = real;
    vi.restoreAllMocks();
  });
}

/** The model's clock beside it, µs. */
export const nowUs = (): number => Date.now() * 1000;

/** Draws of a scenario: a seed in a failure's message gives the same again. */
export class Drawn {
  readonly next: () => number;

  constructor(seed: string) {
    this.next = seedrandom(seed);
  }

  oneOf<T>(values: readonly T[]): T {
    return values[Math.floor(this.next() * values.length)]!;
  }
}
