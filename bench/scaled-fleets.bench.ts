/** Tests the stated error of scaled threshold searches against full-size runs. See docs/scaling.md. */
import { percentile } from "../src/base/index.ts";
import { findThreshold } from "../src/index.ts";
import { cpuMs, isQuick } from "./measure.ts";
import { FLEET_COUNT, generateFleet } from "./models/fleets.ts";
import { formatFigure, reportFigure } from "./row.ts";

const indexes = Array.from({ length: FLEET_COUNT }, (_, index) => index).filter(
  (index) => !isQuick || index % 4 === 0,
);
const errors: number[] = [];
let confirmed = 0;
for (const index of indexes) {
  const { feature, scenario, vary, condition } = generateFleet(index);
  const startMs = cpuMs();
  const { kind, point, scaled } = await findThreshold(scenario, {
    vary,
    condition,
    scale: "auto",
    confirm: true,
  });
  const { error = Infinity, confirmation } = scaled!;
  errors.push(error);
  if (confirmation?.isConfirmed === true && kind === "found") confirmed++;
  const trials = confirmation?.trials
    .map(({ at, passed, runs }) => `${passed} of ${runs} at ${at}`)
    .join(", ");
  reportFigure({
    what: `stated error of a scaled threshold: ${feature}`,
    value: 100 * error,
    unit: "%",
    comparison: `${point === undefined ? kind : formatFigure(point)}; at full size: ${trials ?? "no runs"}; ${formatFigure((cpuMs() - startMs) / 1000)} s`,
  });
}
reportFigure({
  what: `full-size thresholds within the stated error, of ${indexes.length}`,
  value: confirmed,
  unit: "fleets",
  atLeast: Math.floor((28 / 30) * indexes.length),
});
reportFigure({
  what: "median stated error",
  value:
    100 *
    percentile(
      errors.toSorted((a, b) => a - b),
      0.5,
    ),
  unit: "%",
  atMost: 5,
});
