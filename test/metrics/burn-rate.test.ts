import { expect, it } from "vitest";
import { findAlertFirings } from "../../src/metrics/index.ts";

/**
 * Returns cumulative counts, sampled every second, for 100 requests per second of which the fraction `fraction` fails
 * between `from` and `to`.
 */
function responseCounts(seconds: number, fraction: number, [from, to]: readonly [number, number]) {
  const timesUs = Array.from({ length: seconds }, (_, index) => (index + 1) * 1e6);
  const bad = timesUs.map((timeUs) => 100 * fraction * Math.max(0, Math.min(timeUs / 1e6, to) - from));
  return { timesUs, bad, good: timesUs.map((timeUs, index) => timeUs / 1e4 - bad[index]!) };
}

it("fires an alert when both windows reach the burn rate and resolves it when the short window recovers", () => {
  const firings = findAlertFirings(responseCounts(900, 1, [60, 200]), 0.999, () => 100e-6);
  expect(firings.map(({ alert, fromUs, toUs }) => [alert.name, fromUs / 1e6, toUs / 1e6])).toEqual([
    ["1h", 112, 496],
    ["6h", 190, Infinity],
  ]);
});

it("fires no alert while the SLO is met", () => {
  expect(findAlertFirings(responseCounts(900, 0.0005, [0, 900]), 0.999, () => 100e-6)).toEqual([]);
});
