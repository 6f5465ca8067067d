import { expect, it } from "vitest";
import { formatRunMetric } from "../../src/cli/commands/run/run.ts";

it.each([
  ["availability", 0.8729, "0.872"],
  ["availability from 5s", 0.29, "0.29"],
  ["availability", 0.9999, "0.9999"],
  ["utilization", 0.8729, "0.873"],
])("rounds down only availability, as the summary does: %s of %d", (name, value, text) => {
  expect(formatRunMetric(name, value)).toBe(text);
});
