import seedrandom from "seedrandom";
import { afterEach, beforeEach, vi } from "vitest";

/**
 * Runs the libraries under test on fake timers. The clock does not start at 0, which some libraries treat as unset. As
 * in Node, a timer takes at least 1 ms.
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
    // Other test files in this worker need the real `setTimeout`, and the fake clock restores only functions that it
    // installed itself.
    globalThis.setTimeout = real;
    vi.restoreAllMocks();
  });
}

/** Returns the fake clock's time in microseconds, for use by the model. */
export const nowUs = (): number => Date.now() * 1000;

/** A seeded random source. The seed in a failure message reproduces the test case. */
export class SeededRandom {
  readonly next: () => number;

  constructor(seed: string) {
    this.next = seedrandom(seed);
  }

  oneOf<T>(values: readonly T[]): T {
    return values[Math.floor(this.next() * values.length)]!;
  }
}
