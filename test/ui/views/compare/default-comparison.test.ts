import { expect, test } from "vitest";
import { defaultComparisonScenario } from "../../../../src/ui/views/compare/default-comparison.ts";
import { shownEntries } from "../../../../src/ui/views/scenario-list/entries.ts";

test("each lesson is first compared with another one of its topic", () => {
  for (const { name } of shownEntries) {
    const other = defaultComparisonScenario(name);
    expect(other, name).not.toBe(name);
    expect(other.split("/")[0], name).toBe(name.split("/")[0]);
  }
});

test("a scenario from elsewhere is compared with any", () => {
  expect(defaultComparisonScenario(undefined)).toBe(shownEntries[0]!.name);
});
