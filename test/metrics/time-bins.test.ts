import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { TimeBins } from "../../src/metrics/time-bins.ts";

interface Times {
  readonly startUs: number;
  readonly times: readonly number[];
}

const MOST = 8;

function createBins(): TimeBins<{ startUs: number; times: number[] }> {
  return new TimeBins(
    {
      create: (startUs) => ({ startUs, times: [] }),
      join: (earlier, later) => ({ startUs: earlier.startUs, times: [...earlier.times, ...later.times] }),
    },
    10,
  );
}

function fill(bins: ReturnType<typeof createBins>, times: readonly number[]): void {
  for (const timeUs of times) bins.at(timeUs, MOST).times.push(timeUs);
}

const rising = fc.array(fc.integer({ min: 0, max: 5_000 })).map((times) => times.sort((a, b) => a - b));

describe("time bins", () => {
  it("record each time exactly once, in the correct bin, for runs of any length", () => {
    fc.assert(
      fc.property(rising, (times) => {
        const bins = createBins();
        fill(bins, times);
        const all: Times[] = bins.all();
        expect(all.flatMap((bin) => bin.times)).toEqual(times);
        expect(all.length).toBeLessThanOrEqual(MOST);
        for (const bin of all) {
          expect(bin.startUs % bins.widthUs).toBe(0);
          for (const timeUs of bin.times) {
            expect(timeUs).toBeGreaterThanOrEqual(bin.startUs);
            expect(timeUs).toBeLessThan(bin.startUs + bins.widthUs);
          }
        }
      }),
    );
  });

  it("double their width only when necessary", () => {
    const bins = createBins();
    fill(bins, [0, 10 * MOST - 1]);
    expect(bins.widthUs).toBe(10);
    fill(bins, [10 * MOST]);
    expect(bins.widthUs).toBe(20);
  });

  it("resume from a checkpoint without modifying it", () => {
    fc.assert(
      fc.property(rising, fc.nat(), (times, cut) => {
        const half = cut % (times.length + 1);
        const whole = createBins();
        fill(whole, times);
        const first = createBins();
        fill(first, times.slice(0, half));
        const saved = first.checkpoint();
        fill(first, times.slice(half));
        for (let round = 0; round < 2; round++) {
          const rest = createBins();
          rest.restore(saved);
          fill(rest, times.slice(half));
          expect(rest.all()).toEqual(whole.all());
        }
      }),
    );
  });
});
