import { expect, test } from "vitest";
import { scenarioJsonSchema, scenarioSchemaText } from "../../../../src/scenario/index.ts";
import { readFormat } from "../../../../src/ui/views/editor/format.ts";

test("the format that the page reads from its file is the engine's", () => {
  const { properties, required } = readFormat(scenarioSchemaText());
  const { properties: made, required: needed } = JSON.parse(
    JSON.stringify(scenarioJsonSchema()),
  ) as ReturnType<typeof scenarioJsonSchema>;
  expect(properties).toEqual(made);
  expect(required).toEqual(needed);
});
