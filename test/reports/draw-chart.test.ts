import { expect, it } from "vitest";
import { drawChart } from "../../src/reports/draw-chart.ts";

it("names every fault of a band whose faults start close together", () => {
  const faults = [
    { label: "Link cut", fromUs: 3.5e6, toUs: 4.5e6 },
    { label: "Crash", fromUs: 4e6, toUs: 10e6 },
    { label: "Pause", fromUs: 11e6, toUs: 12e6 },
  ];
  const series = [{ label: "Goodput", values: [1, 1] }];
  const svg = drawChart({
    title: "Load",
    unit: "req/s",
    timesUs: [0, 12e6],
    fromUs: 0,
    untilUs: 12e6,
    series,
    faults,
  });
  expect(svg).toMatch(/>Link cut, Crash<.*>Pause</s);
});
