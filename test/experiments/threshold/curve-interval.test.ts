import { expect, it } from "vitest";
import { curveInterval } from "../../../src/experiments/index.ts";

const curve = { point: 100, width: 10 };

function trials(...shares: readonly (readonly [at: number, share: number])[]) {
  return shares.map(([at, share]) => ({ at, passed: Math.round(share * 1000), runs: 1000, undecided: 0 }));
}

it("has the width that the Fisher information of a logistic curve predicts for many runs", () => {
  // Pass rates on `curve`: 1/2 at the midpoint, and 1 / (1 + e^±1) one width to either side.
  const { low, high } = curveInterval(trials([90, 0.731], [100, 0.5], [110, 0.269]), curve, 0.95)!;
  // z · width / √(Σ runs · p (1 − p)) = 2.2414 · 10 / √(1000 · (0.25 + 2 · 0.1966))
  expect(high! - 100).toBeCloseTo(0.884, 1);
  expect(100 - low!).toBeCloseTo(0.884, 1);
});

it("returns no interval if the response is not logistic, does not decrease or has undecided runs", () => {
  expect(curveInterval(trials([85, 1], [95, 0.5], [105, 0.5], [115, 0]), curve, 0.95)).toBeUndefined();
  expect(curveInterval(trials([90, 0.5], [100, 0.5], [110, 0.5]), curve, 0.95)).toBeUndefined();
  const unknown = trials([90, 0.731], [100, 0.5], [110, 0.269]).map((one) => ({ ...one, undecided: 1 }));
  expect(curveInterval(unknown, curve, 0.95)).toBeUndefined();
});
