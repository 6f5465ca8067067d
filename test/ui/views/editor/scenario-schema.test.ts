import { expect, test } from "vitest";
import { scenarioJsonSchema, serializeScenarioSchema } from "../../../../src/scenario/index.ts";
import { parseScenarioSchema } from "../../../../src/ui/views/editor/scenario-schema.ts";

test("the format that the page reads from its file is the engine's", () => {
  const { properties, required } = parseScenarioSchema(serializeScenarioSchema());
  const { properties: made, required: needed } = JSON.parse(
    JSON.stringify(scenarioJsonSchema()),
  ) as ReturnType<typeof scenarioJsonSchema>;
  expect(properties).toEqual(made);
  expect(required).toEqual(needed);
});
