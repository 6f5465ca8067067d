import { expect, test } from "vitest";
import type { ThresholdResult } from "../../../../src/experiments/index.ts";
import { loadZones } from "../../../../src/ui/pages/threshold/chart-data.ts";

const question = { vary: ["load", { low: 50, high: 200, unit: "/s" }] } as const;

const safeAt = (value: number) => ({ value, probability: 0.95, passed: 80, runs: 80 });

function zones(result: Partial<ThresholdResult> | undefined, high?: number, low = high): string {
  const known = {
    ...(result === undefined ? {} : { result: result as ThresholdResult }),
    ...(high === undefined ? {} : { capacity: { low: low!, high } }),
  };
  return loadZones(question, known, 300)
    .map(({ id, from, to }) => `${id} ${from}-${to}`)
    .join(", ");
}

test("divides loads into zones by the safe load, recovery threshold and capacity", () => {
  const found = { kind: "found", holds: "up-to", point: 120, safe: safeAt(100) } as const;
  expect(zones(found)).toBe("safe 0-100, risky 100-120, nearCapacity 120-300");
  expect(zones(found, 210, 190)).toBe(
    "safe 0-100, risky 100-120, fragile 120-190, nearCapacity 190-210, overCapacity 210-300",
  );
  expect(zones(found, 260)).toBe("safe 0-100, risky 100-120, fragile 120-260, overCapacity 260-300");
  expect(zones(found, Infinity)).toBe("safe 0-100, risky 100-120, fragile 120-300");
  expect(zones({ ...found, holds: "from", safe: safeAt(140) })).toBe(
    "unknown 0-50, fragile 50-120, risky 120-140, safe 140-200, unknown 200-300",
  );
});

test("marks untested loads as unknown", () => {
  expect(zones(undefined)).toBe("unknown 0-300");
  expect(zones({ kind: "undecided" })).toBe("unknown 0-300");
  expect(zones({ kind: "everywhere", safe: safeAt(200) })).toBe("safe 0-200, unknown 200-300");
  expect(zones({ kind: "everywhere" })).toBe("unconfirmed 0-200, unknown 200-300");
  expect(zones({ kind: "nowhere" }, 260)).toBe("unknown 0-50, fragile 50-260, overCapacity 260-300");
  expect(zones({ kind: "nowhere" }, 40)).toBe("unknown 0-40, overCapacity 40-300");
});
