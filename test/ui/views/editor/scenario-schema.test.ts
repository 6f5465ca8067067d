import { expect, test } from "vitest";
import { scenarioJsonSchema, serializeScenarioSchema } from "../../../../src/scenario/index.ts";
import { parseScenarioSchema } from "../../../../src/ui/views/editor/scenario-schema.ts";

test("loads the same schema in the UI as the engine generates", () => {
  const { properties, required } = parseScenarioSchema(serializeScenarioSchema());
  const { properties: made, required: needed } = JSON.parse(
    JSON.stringify(scenarioJsonSchema()),
  ) as ReturnType<typeof scenarioJsonSchema>;
  expect(properties).toEqual(made);
  expect(required).toEqual(needed);
});
