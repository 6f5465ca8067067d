import { expect, test } from "vitest";
import { scenarioJsonSchema, serializeScenarioSchema } from "../../../../src/scenario/index.ts";
import { keysAt, knownPaths, type JsonSchema } from "../../../../src/scenario/schema/schema-walk.ts";
import { parseScenarioSchema } from "../../../../src/ui/views/editor/scenario-schema.ts";

const published = JSON.parse(serializeScenarioSchema()) as JsonSchema;

test("the published schema allows the same paths as the engine's", () => {
  const data = { cluster: { program: "raft" }, workload: {} };
  const paths = knownPaths(published, data);
  expect(paths).toContain("workload.policy.retry.maxAttempts");
  expect(paths).toEqual(knownPaths(scenarioJsonSchema(), data));
});

test("the editor restores the whole schema from the published one", () => {
  expect(parseScenarioSchema(serializeScenarioSchema())).toEqual(
    JSON.parse(JSON.stringify(scenarioJsonSchema())),
  );
});

test("the keys of a step are known at any depth", () => {
  const path = ["services", "shop", "endpoints", "page", 0, "parallel", 1, "fallback"];
  const data = { services: { shop: { endpoints: { page: [{ parallel: ["a", { fallback: {} }] }] } } } };
  expect(keysAt(published, path, data)).toEqual(expect.arrayContaining(["call", "serviceTime", "lock"]));
  expect(keysAt(published, [...path, "policy"], data)).toContain("timeout");
});
