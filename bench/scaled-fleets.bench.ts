/** Tests the stated errors of scaled runs and searches against full-size runs. See docs/scaling.md. */
import { percentile } from "../src/base/index.ts";
import { findThreshold, runScaled } from "../src/index.ts";
import { scaled } from "./measure.ts";
import { FEATURE_NAMES, generateFleet } from "./models/fleets.ts";
import { reportFigure } from "./row.ts";

/** Loads as fractions of the capacity. An unprotected fleet recovers at the first and collapses at the second. */
const LOADS = { protected: [0.4, 0.8, 1.2], unprotected: [0.25, 0.8] };

await compareRuns(FEATURE_NAMES.slice(0, scaled(FEATURE_NAMES.length)));
await compareThresholds(scaled(30));

async function compareRuns(features: readonly string[]): Promise<void> {
  const misses: string[] = [];
  let [compared, unknown] = [0, 0];
  for (const feature of features) {
    const { scenario, loadPath, loadAt, isProtected } = generateFleet(feature, 0);
    for (const load of isProtected ? LOADS.protected : LOADS.unprotected) {
      const { metrics } = await runScaled(scenario, { set: { [loadPath]: loadAt(load) }, confirm: true });
      for (const [name, { value, error, fullSize }] of Object.entries(metrics)) {
        if (value === undefined) unknown++;
        else compared++;
        if (value !== undefined && !(Math.abs((fullSize ?? Infinity) - value) <= error!))
          misses.push(`${feature} at ${load}: ${name}`);
      }
    }
  }
  reportFigure({
    what: `full-size metrics within the stated error, of ${compared}`,
    value: 100 * (1 - misses.length / compared),
    unit: "%",
    atLeast: 95,
    comparison: [`${unknown} more were unknown`, ...misses].join("; "),
  });
}

async function compareThresholds(count: number): Promise<void> {
  const features = FEATURE_NAMES.filter((feature) => !generateFleet(feature, 0).isProtected);
  const errors: number[] = [];
  const misses: string[] = [];
  for (let seed = 0; seed < count; seed++) {
    const feature = features[seed % features.length]!;
    const { scenario, loadPath, loadAt } = generateFleet(feature, seed);
    const vary = { [loadPath]: `${loadAt(0.2)}..${loadAt(0.95)}` };
    const result = await findThreshold(scenario, {
      vary,
      condition: "recovered",
      scale: "auto",
      confirm: true,
    });
    const { error = Infinity, confirmation } = result.scaled!;
    errors.push(100 * error);
    if (result.kind !== "found" || confirmation?.isConfirmed !== true)
      misses.push(`${feature}, seed ${seed}`);
  }
  errors.sort((a, b) => a - b);
  reportFigure({
    what: `full-size thresholds within the stated error, of ${count}`,
    value: count - misses.length,
    unit: "fleets",
    atLeast: Math.floor((28 * count) / 30),
    comparison: misses.join("; "),
  });
  reportFigure({
    what: "stated error of a scaled threshold",
    value: percentile(errors, 0.5),
    spread: [percentile(errors, 0.25), percentile(errors, 0.75)],
    unit: "%",
    atMost: 5,
  });
}
