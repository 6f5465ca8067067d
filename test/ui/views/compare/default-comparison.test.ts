import { expect, test } from "vitest";
import { defaultComparisonScenario } from "../../../../src/ui/views/compare/default-comparison.ts";
import { shownEntries } from "../../../../src/ui/views/scenario-list/entries.ts";

test("compares each lesson with another of the same topic by default", () => {
  for (const { name } of shownEntries) {
    const other = defaultComparisonScenario(name);
    expect(other, name).not.toBe(name);
    expect(other.split("/")[0], name).toBe(name.split("/")[0]);
  }
});

test("compares a scenario outside the gallery with the first gallery entry", () => {
  expect(defaultComparisonScenario(undefined)).toBe(shownEntries[0]!.name);
});
