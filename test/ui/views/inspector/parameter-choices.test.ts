import { expect, it } from "vitest";
import { listChoices } from "../../../../src/ui/views/inspector/parameters/parameter-choices.ts";

it.each([
  ["5", ["1", "5"]],
  ["3", ["3", "1", "5"]],
  ["", ["not set", "1", "5"]],
])("offers the current value %j exactly once", (current, texts) => {
  const options = listChoices(["1", "5"], current);
  expect(options.map(({ text }) => text)).toEqual(texts);
  expect(options.filter(({ value }) => value === current)).toHaveLength(1);
});
