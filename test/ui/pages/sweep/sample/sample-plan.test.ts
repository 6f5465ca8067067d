import { expect, test } from "vitest";
import {
  parseVariedFactors,
  parseSamplePlan,
  formatSamplePlan,
  valuesOfFactor,
} from "../../../../../src/ui/pages/sweep/form/parse-plan.ts";
import { sortedUniqueValues } from "../../../../../src/ui/views/charts/kit/parameter-axis.ts";
import { parseSweepUrl, sweepHash } from "../../../../../src/ui/views/experiments/experiment-urls.ts";
import { sweepCommand } from "../../../../../src/ui/pages/sweep/sweep-command.ts";

const vary = [
  ["loss", "linear(0..0.3, 7)"],
  ["order", "fifo, lifo"],
] as const;

test("round-trips a sampling plan through a URL and includes it in the command", () => {
  const sample = "latin:32";
  expect(formatSamplePlan(parseSamplePlan(sample)!)).toBe(sample);
  expect(["latin:1", "latin", "64", "halton:8"].map(parseSamplePlan)).toEqual(Array(4).fill(undefined));
  const urlParams = { of: "x", vary, seeds: 5, sample };
  const [of, query] = sweepHash(urlParams).replace("#/sweep/", "").split("?");
  expect(parseSweepUrl(of!, query!)).toEqual(urlParams);
  expect(sweepCommand({ file: "a.yaml", set: [] }, urlParams, [])).toBe(
    "npx lightcone sweep a.yaml --vary loss=0..0.3 --vary order=fifo,lifo --sample latin:32 --seeds 5",
  );
});

test("requires a range or at least two values for each sampled setting", () => {
  const read = parseVariedFactors([...vary, ["nodes", "3"], ["loss", "0..1"]]);
  expect(read.map((values) => (values.ok ? valuesOfFactor(values.value).join() : values.error))).toEqual([
    "0,0.3",
    "fifo,lifo",
    '"3" is not a range, and a list requires at least two values',
    "loss is already varied",
  ]);
});

test("sorts numeric axis values and keeps other values in order of appearance", () => {
  expect(sortedUniqueValues(["2s", "30ms", "2s", "1ms"])).toEqual(["1ms", "30ms", "2s"]);
  expect(sortedUniqueValues(["lifo", "fifo", "lifo"])).toEqual(["lifo", "fifo"]);
});
